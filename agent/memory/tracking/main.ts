/**
 * Creates userfaultfds inside other processes (see inject.ts).
 *
 * This is a process of its own, so that nobody ends it in the middle of its work. It ends when its standard
 * input does, also when the agent dies. It reads lines with a pid, and with the inodes of segments to register
 * if there are any. It answers each with one line of JSON (TracerAnswer). The agent takes a copy of the descriptor, which
 * stays open here until the next line.
 */
import { closeSync } from "node:fs";
import { createInterface } from "node:readline";

import { GodwitError } from "../../../shared/error.ts";
import { enableWriteTrackingWithEvents, trackWrites } from "../../native/userfaultfd.ts";
import { type SegmentMapping, segmentMappings } from "../segments.ts";
import { makeUserfaultfdIn } from "./inject.ts";
import type { TracerAnswer } from "./tracer.ts";

// Ignore the signals that end a whole group of processes, such as Ctrl-C in a terminal or the stop of a
// service.
for (const signal of ["SIGINT", "SIGTERM", "SIGHUP"] as const) process.on(signal, () => undefined);

let descriptor: number | undefined;

for await (const line of createInterface({ input: process.stdin })) {
  if (descriptor !== undefined) closeSync(descriptor);
  descriptor = undefined;
  if (line === "") continue;
  const [pid = 0, ...inodes] = line.split(" ").map(Number);
  let answer: TracerAnswer;
  let stuck = false;
  try {
    let mappings: SegmentMapping[] = [];
    descriptor = makeUserfaultfdIn(pid, (userfaultfd) => {
      if (inodes.length === 0) return;
      enableWriteTrackingWithEvents(userfaultfd);
      mappings = segmentMappings(pid)?.filter(({ inode }) => inodes.includes(inode)) ?? [];
      if (!mappings.every((mapping) => trackWrites(userfaultfd, mapping)))
        throw new GodwitError("refused", `the kernel does not track the shared memory of process ${pid}`);
    });
    answer = { pid, descriptor, mappings };
  } catch (error) {
    const failure = GodwitError.from(error);
    answer = { pid, error: failure.message };
    stuck = failure.code === "unavailable";
  }
  process.stdout.write(`${JSON.stringify(answer)}\n`);
  // The kernel releases all traced threads when their tracer ends.
  if (stuck) process.exit(1);
}
