/** Lists a process's open folders or sockets. This runs in the blackout, for thousands of descriptors. */

import { constants } from "node:fs";

import { listFolder, readText } from "../../shared/linux/proc.ts";
import { statOf } from "./cached-status.ts";
import { Listing } from "./listing.ts";

const PATHS = ["fd", "f_inode.i_mode", "f_inode.i_ino", "f_pos"];
const FILES = new Listing("files", PATHS);
const TYPES = { folder: constants.S_IFDIR, socket: constants.S_IFSOCK };

type OpenFile = readonly [descriptor: number, inode: number, position: string];

export function openFilesOf(pid: number, kind: keyof typeof TYPES): OpenFile[] {
  if (!FILES.isAvailable)
    return listFolder(`/proc/${pid}/fd`).flatMap((number): OpenFile[] => {
      const file = statOf(`/proc/${pid}/fd/${number}`);
      if (file?.kind !== kind) return [];
      const position = /\d+/.exec(readText(`/proc/${pid}/fdinfo/${number}`))?.[0] ?? "0";
      return [[Number(number), Number(file.ino), position]];
    });
  const words = FILES.words(pid);
  // Reading half of a word makes no bigint.
  const halves = new Uint32Array(words.buffer, 0, 2 * words.length);
  const found: OpenFile[] = [];
  for (let at = 0; at < words.length; at += PATHS.length)
    if (((halves[2 * at + 2] ?? 0) & constants.S_IFMT) === TYPES[kind])
      found.push([Number(words[at]), Number(words[at + 2]), String(words[at + 3])]);
  return found;
}
