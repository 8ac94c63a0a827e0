/** Copies real segments with the real program, and compares every byte and hole of the two. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { fstatSync, ftruncateSync, closeSync, readlinkSync, writeSync } from "node:fs";
import { createInterface } from "node:readline";

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";

import { RecordKind, SharedSegment } from "../../../proto/gen/godwit/v1/stream.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { punchHole } from "../../native/files.ts";
import { makeMemfd } from "../../native/memfd.ts";
import { listSystemV, makeSystemV, openSystemV, removeSystemV } from "../../native/system-v.ts";
import { withinIpc } from "../../native/within-namespace.ts";
import { encodePageRun } from "../pages/page-run.ts";
import { contentOf, copyFrozen, give, handOver, newSource, newTarget } from "./testing/both-ends.ts";

/** This is more than two of the program's chunks. */
const PAGES = 5_000;
/** Maps its descriptor 3. On a line of input, it forbids further seals. */
const MAPPER = `import fcntl, mmap, sys
area = mmap.mmap(3, 4096)
print(flush=True)
for _ in sys.stdin: print(fcntl.fcntl(3, 1033, 1), flush=True)`;

/** A segment that a process has mapped, and both ends of its copy. */
async function setUp() {
  await using stack = new AsyncDisposableStack();
  const descriptor = stack.adopt(makeMemfd(Buffer.from("buffers"), true), closeSync);
  ftruncateSync(descriptor, PAGES * PAGE_BYTES);
  const mapper = spawn("unshare", ["--ipc", "python3", "-c", MAPPER], {
    stdio: ["pipe", "pipe", "inherit", descriptor],
  });
  stack.defer(() => void mapper.kill());
  const lines = createInterface(mapper.stdout as NodeJS.ReadableStream);
  await once(lines, "line");
  const target = stack.use(newTarget());
  const pids = (): number[] => [mapper.pid ?? 0];
  const source = stack.use(newSource(target, { pids }));
  const opened = stack.move();
  return {
    ...{ descriptor, pids, source, target, inode: fstatSync(descriptor).ino },
    round: () => source.copyRunning(),
    seal: async () => {
      mapper.stdin?.write("\n");
      await once(lines, "line");
    },
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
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
    await copyFrozen(source);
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

test("a segment that the target would have had to make otherwise is left to CRIU", async () => {
  await using copy = await setUp();
  await copy.round();
  await copy.seal();
  await copyFrozen(copy.source);
  expect(copy.source.leavesOut(copy.inode)).toBe(false);
  expect(() => handOver(copy.target, copy.inode, 0)).toThrow("did not arrive");
});

test("a last page that has become incomplete is left empty for CRIU", async () => {
  await using copy = await setUp();
  const { descriptor, inode, source, target } = copy;
  writeSync(descriptor, Buffer.alloc(2 * PAGE_BYTES, 1), 0, 2 * PAGE_BYTES, 0);
  await copy.round();
  ftruncateSync(descriptor, PAGE_BYTES + 1);
  await copyFrozen(source);
  await target.complete();
  expect(source.leavesOut(inode)).toBe(true);
  expect(contentOf(handOver(target, inode, PAGE_BYTES + 1))).toEqual(
    Buffer.alloc(PAGE_BYTES + 1).fill(1, 0, PAGE_BYTES),
  );
});

test("a checkpoint stores only what has changed since the one that it builds upon", async () => {
  await using copy = await setUp();
  const { descriptor, inode, pids, target } = copy;
  writeSync(descriptor, Buffer.alloc(PAGES * PAGE_BYTES, 1), 0, PAGES * PAGE_BYTES, 0);
  await copy.round();
  const base = await copy.source.stored();
  writeSync(descriptor, "x", 4_321 * PAGE_BYTES);
  punchHole(descriptor, PAGE_BYTES, PAGE_BYTES);
  using next = newSource(target, { pids, base });
  expect(await next.copyRunning()).toBe(1);
  await target.complete();
  expect(contentOf(handOver(target, inode, PAGES * PAGE_BYTES)).equals(contentOf(descriptor))).toBe(true);
});

test("a checkpoint drops the segments of the one before that no longer exist", async () => {
  await using copy = await setUp();
  await copy.round();
  using next = newSource(copy.target, { pids: () => [], base: await copy.source.stored() });
  await next.copyRunning();
  expect(() => handOver(copy.target, copy.inode, PAGES * PAGE_BYTES)).toThrow("did not arrive");
});

// A restored IPC namespace counts its ids from zero again, so it soon gives out those of the segments that came with it.
describe.each([32, 48])("a System V segment of %i pages that gets the id of a removed one of 32", (pages) => {
  test.each(["freeze", "round", "checkpoint"])("is not taken for that one by the next %s", async (next) => {
    await using here = await setUp();
    await using there = await setUp();
    using stack = new DisposableStack();
    const [from = "", to = ""] = [here, there].map(({ pids }) => `/proc/${pids()[0]}/ns/ipc`);
    const make = (content: Buffer): void => {
      const segment = { id: 0, key: 0, sizeBytes: content.length };
      withinIpc(from, () => {
        makeSystemV(segment);
        writeSync(stack.adopt(openSystemV(segment, "r+"), closeSync), content);
      });
    };
    const target = stack.use(newTarget(to));
    let source = stack.use(newSource(target, { pids: here.pids }));
    make(Buffer.alloc(32 * PAGE_BYTES, "old"));
    await source.copyRunning();
    const content = Buffer.alloc(pages * PAGE_BYTES, "new");
    withinIpc(from, () => removeSystemV(0));
    make(content);

    if (next === "checkpoint")
      source = stack.use(newSource(target, { pids: here.pids, base: await source.stored() }));
    // One round drops the old segment, and the next one finds the new.
    if (next === "round") await source.copyRunning();
    if (next !== "freeze") await source.copyRunning();
    await copyFrozen(source);
    await target.complete();
    const arrived = withinIpc(to, () =>
      listSystemV().map((one) => stack.adopt(openSystemV(one, "r"), closeSync)),
    );
    expect(arrived.map((one) => contentOf(one).equals(content))).toEqual(next === "freeze" ? [] : [true]);
    expect(source.leavesOut(0)).toBe(next !== "freeze");
  });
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
