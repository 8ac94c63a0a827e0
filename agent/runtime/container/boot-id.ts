/**
 * Gives a container its own boot id, which is new at each start and survives moves and checkpoints. Programs such as
 * systemd remember it, and treat a change as a reboot. It is a host file, out of the container's reach, that is
 * bind-mounted over the kernel's. If the file is missing or empty, the container sees its host's boot id.
 */

import { randomUUID } from "node:crypto";
import { chmodSync, writeFileSync } from "node:fs";

import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { readText } from "../../../shared/linux/proc.ts";
import { hasUserNamespace } from "../../model/user-ids.ts";
import { stage } from "../../native/bind-mount.ts";
import { runTool } from "../../native/run-tool.ts";
import { BOOT_ID } from "./bundle.ts";
import type { ContainerPaths } from "./paths.ts";

/** Returns undefined if the container sees its host's boot id. */
export const bootIdOf = (paths: ContainerPaths): string | undefined =>
  readText(paths.bootId).trim() || undefined;

function write(paths: ContainerPaths, text: string): void {
  writeFileSync(paths.bootId, text);
  chmodSync(paths.bootId, 0o444);
}

/**
 * Gives a new boot id to a container that has been created and does not run yet.
 *
 * @param bindProgram the program built from agent/c/platform/bind.c; without it, the container sees its host's
 */
export async function renewBootId(
  paths: ContainerPaths,
  initPid: number,
  bindProgram: string | undefined,
): Promise<void> {
  write(paths, bindProgram === undefined ? "" : `${randomUUID()}\n`);
  if (bindProgram !== undefined) await runTool(bindProgram, [String(initPid), paths.bootId, BOOT_ID]);
}

/** Creates an empty file from which CRIU can bind-mount the boot id of an incoming container. */
export function expectBootId(spec: ContainerSpec, paths: ContainerPaths): void {
  write(paths, "");
  if (hasUserNamespace(spec)) stage(paths, paths.bootId);
}

/** Keeps the boot id that came with a dump. Call `expectBootId` first. */
export function keepBootId(paths: ContainerPaths, id: string | undefined): void {
  // Do not truncate: ext4 would then start writeback at once, while the container is frozen.
  if (id !== undefined) writeFileSync(paths.bootId, `${id}\n`, { flag: "r+" });
}
