/** Lists the parts of a container. The copy and its forecast both go through this list, so neither can miss one. */

import { Files } from "./files.ts";
import { Output } from "./output.ts";
import type { Part, PartKind } from "./part.ts";
import { PrivateMemory } from "./private-memory.ts";
import { Processes } from "./processes.ts";
import { SharedMemory } from "./shared-memory.ts";
import { Sockets } from "./sockets.ts";
import { Volumes } from "./volumes.ts";
import type { Copy } from "../copy/copy-job.ts";

export const PARTS = {
  "private memory": PrivateMemory,
  "shared memory": SharedMemory,
  volumes: Volumes,
  files: Files,
  output: Output,
  sockets: Sockets,
  processes: Processes,
} satisfies Record<string, PartKind>;

export type PartName = keyof typeof PARTS;
export type Parts = { readonly [Name in PartName]: Awaited<ReturnType<(typeof PARTS)[Name]["open"]>> };

export const PART_NAMES = Object.keys(PARTS) as PartName[];

export async function openParts(copy: Copy, undo: AsyncDisposableStack): Promise<Parts> {
  const parts: Partial<Record<PartName, Part>> = {};
  for (const name of PART_NAMES) {
    const part: Part = await PARTS[name].open(copy);
    undo.defer(() => part.undo?.());
    parts[name] = part;
  }
  return parts as Parts;
}
