/** Copies real segments with the real program, and compares every byte and hole of the two. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  fstatSync,
  ftruncateSync,
  mkdtempDisposableSync,
  openSync,
  closeSync,
  readFileSync,
  readlinkSync,
  writeFileSync,
  writeSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { createInterface } from "node:readline";

import * as fc from "fast-check";
import { expect, test } from "vitest";

import { RecordKind, SharedSegment } from "../../../proto/gen/godwit/v1/stream.ts";
import { findOwnProgram } from "../../config.ts";
import { edited } from "../../criu/dump-files/edited-message.ts";
import { imageOf, MEMFD_MAGIC } from "../../criu/dump-files/image-entries.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { punchHole } from "../../native/files.ts";
import { makeMemfd } from "../../native/memfd.ts";
import { encodePageRun } from "../pages/page-run.ts";
import { IncomingSegments } from "./incoming-segments.ts";
import { OutgoingSegments } from "./outgoing-segments.ts";

const path = findOwnProgram("segments") ?? "";
const signal = new AbortController().signal;
/** This is more than two of the program's chunks. */
const PAGES = 5_000;
/** Maps its descriptor 3. On a line of input, it seals it against growing. */
const MAPPER = `import fcntl, mmap, sys
area = mmap.mmap(3, 4096)
print(flush=True)
for _ in sys.stdin: print(fcntl.fcntl(3, 1033, 4), flush=True)`;

const newTarget = (): IncomingSegments => new IncomingSegments({ path, cgroupProcs: [], rootId: 0, signal });

async function give(target: IncomingSegments, kind: RecordKind, body: Uint8Array, name = ""): Promise<void> {
  await target.take({ header: { kind, length: body.length, name }, body: ReadableStream.from([body]) });
}

/** A segment that a process has mapped, and both ends of its copy. */
async function setUp() {
  await using stack = new AsyncDisposableStack();
  const descriptor = stack.adopt(makeMemfd(Buffer.from("buffers"), true), closeSync);
  ftruncateSync(descriptor, PAGES * PAGE_BYTES);
  const mapper = spawn("python3", ["-c", MAPPER], { stdio: ["pipe", "pipe", "inherit", descriptor] });
  stack.defer(() => void mapper.kill());
  const lines = createInterface(mapper.stdout as NodeJS.ReadableStream);
  await once(lines, "line");
  const target = stack.use(newTarget());
  const source = stack.use(
    new OutgoingSegments(path, { write: (...record) => give(target, ...record) }, signal),
  );
  const opened = stack.move();
  return {
    ...{ descriptor, source, target, inode: fstatSync(descriptor).ino },
    round: () => source.copyRunning([mapper.pid ?? 0]),
    seal: async () => {
      mapper.stdin?.write("\n");
      await once(lines, "line");
    },
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}

/** Returns the target's descriptor, as CRIU would get it with a dump that has a segment of this size. */
function handOver(target: IncomingSegments, inode: number, sizeBytes: number): number {
  using dump = mkdtempDisposableSync(`${tmpdir()}/godwit-segments-`);
  const entry = edited(edited(new Uint8Array(0), [4], sizeBytes), [5], inode);
  writeFileSync(`${dump.path}/memfd.img`, imageOf(MEMFD_MAGIC, [entry]));
  return target.handOver(dump.path, [inode])[0] ?? -1;
}

function contentOf(descriptor: number): Buffer {
  using stack = new DisposableStack();
  return readFileSync(stack.adopt(openSync(`/proc/self/fd/${descriptor}`, "r"), closeSync));
}

const steps = fc.array(
  fc.record({
    what: fc.constantFrom("write", "write", "punch", "resize", "round", "round"),
    first: fc.integer({ min: 1, max: PAGES }),
    pages: fc.oneof(fc.integer({ min: 1, max: 3 }), fc.integer({ min: 1, max: 2_500 })),
    byte: fc.integer({ min: 0, max: 2 }),
  }),
  { maxLength: 14 },
);

test("a segment arrives with its bytes, its holes and its name, whatever happens to it between the rounds", async () => {
  const property = fc.asyncProperty(steps, async (all) => {
    await using copy = await setUp();
    const { descriptor, inode, source, target } = copy;
    await copy.round();
    for (const { byte, first, pages, what } of all) {
      const [offset, length] = [first * PAGE_BYTES, pages * PAGE_BYTES];
      if (what === "write") writeSync(descriptor, Buffer.alloc(length, byte), 0, length, offset);
      else if (what === "punch") punchHole(descriptor, offset, length);
      else if (what === "resize") ftruncateSync(descriptor, offset);
      else await copy.round();
    }
    await source.copyFrozen((work) => work());
    await target.complete();
    const { blocks, size } = fstatSync(descriptor);
    expect(source.leavesOut(inode)).toBe(true);
    expect(source.describe()).toEqual({ inodes: [inode], contentBytes: blocks * 512 });
    const arrived = handOver(target, inode, size);
    expect(fstatSync(arrived)).toMatchObject({ blocks, size });
    expect(contentOf(arrived).equals(contentOf(descriptor))).toBe(true);
    expect(readlinkSync(`/proc/self/fd/${arrived}`)).toBe("/memfd:buffers (deleted)");
  });
  await fc.assert(property, { numRuns: 25, seed: 48 });
});

test("a round sends only what has changed", async () => {
  await using copy = await setUp();
  writeSync(copy.descriptor, Buffer.alloc(PAGES * PAGE_BYTES, 1), 0, PAGES * PAGE_BYTES, 0);
  expect(await copy.round()).toBe(PAGES);
  writeSync(copy.descriptor, "x", 4_321 * PAGE_BYTES + 7);
  expect([await copy.round(), await copy.round()]).toEqual([1, 0]);
});

test("a segment that gets a seal or an odd size during the copy is left to CRIU", async () => {
  await using sealed = await setUp();
  await using odd = await setUp();
  for (const { round } of [sealed, odd]) await round();
  await sealed.seal();
  ftruncateSync(odd.descriptor, PAGE_BYTES + 1);
  for (const { inode, source, target } of [sealed, odd]) {
    await source.copyFrozen((work) => work());
    expect(source.leavesOut(inode)).toBe(false);
    expect(() => handOver(target, inode, 0)).toThrow("did not arrive");
  }
});

test("pages outside of their segment, and a dump of another size, are refused", async () => {
  using target = newTarget();
  const segment = SharedSegment.fromPartial({ sizeBytes: PAGE_BYTES });
  await give(target, RecordKind.SEGMENT, SharedSegment.encode(segment).finish(), "7");
  const head = encodePageRun({ address: PAGE_BYTES, pages: 1, kind: "content" });
  await give(target, RecordKind.SEGMENT_PAGES, Buffer.concat([head, Buffer.alloc(PAGE_BYTES)]), "7");
  await expect(target.complete()).rejects.toThrow("outside of its segment");
  expect(() => handOver(target, 7, 2 * PAGE_BYTES)).toThrow("does not fit");
});
