/** Joins both ends of a copy of shared memory, for tests. */

import { closeSync, mkdtempDisposableSync, openSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";

import type { RecordKind } from "../../../../proto/gen/godwit/v1/stream.ts";
import { findOwnProgram } from "../../../../shared/programs/installed.ts";
import { edited } from "../../../criu/dump-files/edited-message.ts";
import { imageOf, MEMFD_MAGIC } from "../../../criu/dump-files/image-entries.ts";
import { IncomingSegments } from "../incoming-segments.ts";
import { OutgoingSegments, type SegmentsMeans } from "../outgoing-segments.ts";

const path = findOwnProgram("segments") ?? "";
const signal = new AbortController().signal;

export const newTarget = (ipcNamespace = ""): IncomingSegments =>
  new IncomingSegments({ path, cgroupProcs: [], rootId: 0, ipcNamespace, signal });

export const newSource = (
  target: IncomingSegments,
  means: Pick<SegmentsMeans, "base" | "pids" | "watch">,
): OutgoingSegments =>
  new OutgoingSegments({ ...means, path, signal, writer: { write: (...record) => give(target, ...record) } });

export const copyFrozen = (source: OutgoingSegments): Promise<number> => source.copyFrozen((work) => work());

export async function give(
  target: IncomingSegments,
  kind: RecordKind,
  body: Uint8Array,
  name = "",
): Promise<void> {
  await target.take({ header: { kind, length: body.length, name }, body: ReadableStream.from([body]) });
}

/** Returns the target's descriptor, as CRIU would get it with a dump that has a memfd of this size. */
export function handOver(target: IncomingSegments, inode: number, sizeBytes: number): number {
  using dump = mkdtempDisposableSync(`${tmpdir()}/godwit-segments-`);
  const entry = edited(edited(new Uint8Array(0), [4], sizeBytes), [5], inode);
  writeFileSync(`${dump.path}/memfd.img`, imageOf(MEMFD_MAGIC, [entry]));
  return target.handOver(dump.path, [inode]).memfds[0] ?? -1;
}

export function contentOf(descriptor: number): Buffer {
  using stack = new DisposableStack();
  return readFileSync(stack.adopt(openSync(`/proc/self/fd/${descriptor}`, "r"), closeSync));
}
