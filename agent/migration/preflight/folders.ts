/**
 * Finds folders that a process has read in part. A position in a folder means something else on every file system, so after a
 * move it would skip some files and see others twice. The start and the end can be kept (agent/c/sockets/files.h).
 */

import { closeSync, constants } from "node:fs";

import koffi from "koffi";

import type { VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { listFolder, readLink, readText } from "../../../shared/linux/proc.ts";
import { statOf } from "../../native/cached-status.ts";
import { takeDescriptor } from "../../native/descriptors.ts";
import { Listing } from "../../native/listing.ts";
import { isOnStorage } from "../../volumes/shared-storage.ts";
import { type Obstacle, obstacle } from "./hidden-state.ts";

const getdents = koffi.load("libc.so.6").func("long getdents64(int fd, void *entries, size_t bytes)");
const TOO_SMALL = Buffer.alloc(1);

const PATHS = ["fd", "f_inode.i_mode", "f_pos"];
const FILES = new Listing("files", PATHS);
/** The kernel lists these in the same order everywhere. */
const OF_KERNEL = /^\/(proc|sys)(\/|$)/;

type Opened = readonly [descriptor: number, position: string];

/** This runs in the blackout, for thousands of descriptors, so it makes no bigint of each. */
function foldersOf(pid: number): Opened[] {
  if (!FILES.isAvailable)
    return listFolder(`/proc/${pid}/fd`)
      .filter((number) => statOf(`/proc/${pid}/fd/${number}`)?.kind === "folder")
      .map((number) => [Number(number), /\d+/.exec(readText(`/proc/${pid}/fdinfo/${number}`))?.[0] ?? "0"]);
  const words = FILES.words(pid);
  const halves = new Uint32Array(words.buffer, 0, 2 * words.length);
  const found: Opened[] = [];
  for (let at = 0; at < words.length; at += PATHS.length)
    if (((halves[2 * at + 2] ?? 0) & constants.S_IFMT) === constants.S_IFDIR)
      found.push([Number(words[at]), String(words[at + 2])]);
  return found;
}

/** Tests for unread entries with a buffer too small for any: getdents then fails without moving the position. */
function hasMore(pid: number, descriptor: number): boolean {
  using taken = new DisposableStack();
  try {
    const folder = taken.adopt(takeDescriptor(pid, descriptor), closeSync);
    return getdents(folder, TOO_SMALL, 1) < 0 && koffi.errno() === koffi.os.errno["EINVAL"];
  } catch {
    return false; // it was closed meanwhile
  }
}

export function halfReadFolder(pid: number, volumes: readonly VolumeMount[]): Obstacle | undefined {
  for (const [descriptor, position] of foldersOf(pid)) {
    if (position === "0") continue;
    const path = readLink(`/proc/${pid}/fd/${descriptor}`);
    if (OF_KERNEL.test(path) || isOnStorage(`${path}/`, volumes) || !hasMore(pid, descriptor)) continue;
    const advice =
      "another host lists the files in another order; try again when it has read on or closed the folder";
    return obstacle(pid, "folder", `has read a part of the folder ${path}`, advice, position);
  }
  return undefined;
}
