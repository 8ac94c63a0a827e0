/** Lets real processes change an anonymous segment in every way that could escape the marks, and compares every byte. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

import * as fc from "fast-check";
import { expect } from "vitest";

import { testIf } from "../../../test/ci/test-if.ts";
import { findSegments } from "../../memory/segments.ts";
import { Tracer } from "../../memory/tracking/tracer.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { canScanPagemap } from "../../native/pagemap-scan.ts";
import { readText } from "../../../shared/linux/proc.ts";
import { contentOf, copyFrozen, handOver, newSource, newTarget } from "./testing/both-ends.ts";

const PAGES = 8_192;
const WAYS = [
  "own",
  "worker",
  "worker-ends",
  "child",
  "second-mapping",
  "remove",
  "drop",
  "page-out",
  "unmap",
] as const;
/** Each line is a way and a page. The worker lives beside its parent, as a database's processes do. */
const WRITER = `import ctypes, mmap, os, sys
from ctypes import c_size_t, c_void_p
libc = ctypes.CDLL(None)
libc.mremap.restype = c_void_p
area = mmap.mmap(-1, ${PAGES} * 4096)
area.write(b"a" * len(area))
start = ctypes.addressof(ctypes.c_char.from_buffer(area))
def write(at): ctypes.memmove(at, os.urandom(8), 8)
def begin_worker():
    (orders, order), (answers, answer) = os.pipe(), os.pipe()
    if (pid := os.fork()) != 0: return pid, order, answers
    os.close(order)
    for line in open(orders):
        way, at = line.split()
        write(int(at))
        if way == "unmap": libc.munmap(c_void_p(start), c_size_t(len(area)))
        os.write(answer, b".")
        if way == "worker-ends": break
    os._exit(0)
worker = begin_worker()
print(flush=True)
for line in sys.stdin:
    way, page = line.split()
    offset = int(page) * 4096
    at = start + offset
    if way in ("worker", "worker-ends", "unmap") and worker:
        os.write(worker[1], f"{way} {at}\\n".encode()), os.read(worker[2], 1)
        if way == "worker-ends": os.waitpid(worker[0], 0)
        if way != "worker": worker = None
    elif way == "child":
        if (pid := os.fork()) == 0: write(at), os._exit(0)
        os.waitpid(pid, 0)
    elif way == "second-mapping":
        other = libc.mremap(c_void_p(at), c_size_t(0), c_size_t(4096), 1)
        write(other), libc.munmap(c_void_p(other), c_size_t(4096))
    elif way == "remove": area.madvise(mmap.MADV_REMOVE, offset, 4096), area[offset]
    else:
        write(at)
        if way == "drop": area.madvise(mmap.MADV_DONTNEED)
        if way == "page-out": area.madvise(21)
    print(flush=True)`;

async function setUp(tracer: Tracer) {
  using stack = new DisposableStack();
  const writer = spawn("unshare", ["--ipc", "python3", "-c", WRITER], { stdio: ["pipe", "pipe", "inherit"] });
  stack.defer(() => void writer.kill());
  const lines = createInterface(writer.stdout);
  await once(lines, "line");
  const pid = writer.pid ?? 0;
  const pids = (): number[] => [
    pid,
    ...(readText(`/proc/${pid}/task/${pid}/children`).match(/\d+/g) ?? []).map(Number),
  ];
  const [[inode, found] = [0, undefined]] = findSegments([pid]);
  const segment = stack.use(found?.open());
  const target = stack.use(newTarget());
  const source = stack.use(newSource(target, { pids, watch: { tracer, logger: { info: () => undefined } } }));
  const opened = stack.move();
  return {
    source,
    write: async (way: string, page: number) => {
      writer.stdin.write(`${way} ${page}\n`);
      await once(lines, "line");
    },
    hasArrived: async () => {
      await copyFrozen(source);
      await target.complete();
      return contentOf(handOver(target, inode, PAGES * PAGE_BYTES)).equals(
        contentOf(segment?.descriptor ?? -1),
      );
    },
    [Symbol.dispose]: () => opened.dispose(),
  };
}

const NO_PROTECTION = "this kernel has no asynchronous write protection";

testIf(canScanPagemap(), NO_PROTECTION)(
  "processes that only write keep their watch, so that the freeze hashes next to nothing",
  async () => {
    using tracer = new Tracer();
    using copy = await setUp(tracer);
    expect(await copy.source.copyRunning()).toBe(PAGES);
    await copy.write("worker", 5);
    expect(await copy.source.copyRunning()).toBe(1);
    await copy.write("own", 5);
    await copy.write("worker", PAGES - 1);
    expect(await copy.hasArrived()).toBe(true);
    expect(copy.source.hashedPages).toBeLessThan(PAGES / 10);
  },
);

testIf(canScanPagemap(), NO_PROTECTION)("no way of writing escapes the watch", async () => {
  using tracer = new Tracer();
  const step = fc.tuple(fc.constantFrom("round", "round", "round", ...WAYS), fc.nat(PAGES - 1));
  const property = fc.asyncProperty(fc.array(step, { maxLength: 6 }), async (steps) => {
    using copy = await setUp(tracer);
    await copy.source.copyRunning();
    for (const [way, page] of steps)
      await (way === "round" ? copy.source.copyRunning() : copy.write(way, page));
    expect(await copy.hasArrived()).toBe(true);
  });
  const examples = WAYS.map((way): [[typeof way, number][]] => [[[way, 77]]]);
  await fc.assert(property, { examples, numRuns: 20, seed: 48 });
});
