import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";

import { pino } from "pino";
import { afterEach, expect, test } from "vitest";

import { testIf } from "../../../test/ci/test-if.ts";
import { ProcessMemory } from "../process-memory.ts";
import { PagemapScanner } from "../../native/pagemap-scan.ts";
import { processStat } from "../../../shared/linux/process.ts";
import { clipped, type Pages } from "../page-runs.ts";
import { changeablePages, collectPages, type FoundMapping } from "./look.ts";
import { possibleTracking } from "./support.ts";
import { TrackedProcess } from "./tracked-process.ts";
import { Tracer } from "./tracer.ts";
import { WriteProtection } from "./write-protection.ts";
import { WriteTracker } from "./write-tracker.ts";

/**
 * Holds 64 MiB, has threads, waits in system calls that have to be restarted, and writes when it is told to.
 */
const PROGRAM = `
import ctypes, mmap, sys, threading, time, os
memory = mmap.mmap(-1, 64 << 20, flags=mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS)
for page in range(0, len(memory), 4096): memory[page] = 1
libc = ctypes.CDLL(None)
mapped, moved = libc.mmap, libc.mremap
mapped.restype = moved.restype = ctypes.c_void_p
mapped.argtypes = [ctypes.c_void_p, ctypes.c_size_t, ctypes.c_int, ctypes.c_int, ctypes.c_int, ctypes.c_long]
moved.argtypes = [ctypes.c_void_p, ctypes.c_size_t, ctypes.c_size_t, ctypes.c_int, ctypes.c_void_p]
MIDDLE = 1024 * 4096
def middle():
    return ctypes.addressof(ctypes.c_char.from_buffer(memory)) + MIDDLE
def sleeper():
    while True: time.sleep(0.001)
for _ in range(4): threading.Thread(target=sleeper, daemon=True).start()
print("ready", flush=True)
for line in sys.stdin:
    word, *numbers = line.split()
    if word == "write":
        for number in numbers: memory[int(number) * 4096] = 2
    if word == "drop": memory.madvise(mmap.MADV_DONTNEED, int(numbers[0]) * 4096, int(numbers[1]) * 4096)
    if word == "read":
        for number in numbers: assert memory[int(number) * 4096] == 0
    if word == "aside":
        aside = mapped(None, MIDDLE, 0, 0x22, -1, 0)
        assert moved(middle(), MIDDLE, MIDDLE, 3, aside) == aside
    if word == "back": assert moved(aside, MIDDLE, MIDDLE, 3, middle()) == middle()
    if word == "droppable":  # MAP_DROPPABLE and MAP_FIXED; kernels before 6.11 refuse it and change nothing
        mapped(middle(), 4096, 3, 0x38, -1, 0)
    if word == "resize": memory.resize(int(numbers[0]) << 20)
    if word == "exec": os.execv(sys.executable, [sys.executable, "-c", "import sys; print('again', flush=True); sys.stdin.read()"])
    print(middle() - MIDDLE + int(numbers[0]) * 4096 if word == "where" else "done", flush=True)
`;

let child: ChildProcess | undefined;
afterEach(async () => {
  if (child?.exitCode === null && child.signalCode === null) {
    child.kill("SIGKILL");
    await once(child, "exit");
  }
});

async function start(): Promise<{ pid: number; say: (line: string) => Promise<string> }> {
  const started = spawn("python3", ["-c", PROGRAM], { stdio: ["pipe", "pipe", "inherit"] });
  child = started;
  const lines = createInterface({ input: started.stdout })[Symbol.asyncIterator]();
  expect((await lines.next()).value).toBe("ready");
  return {
    pid: started.pid ?? 0,
    say: async (line) => {
      started.stdin.write(`${line}\n`);
      return (await lines.next()).value ?? "";
    },
  };
}

function open(pid: number): ProcessMemory {
  const memory = ProcessMemory.open(pid);
  if (memory === undefined) throw new Error(`process ${pid} has no memory`);
  return memory;
}

const mustTrack = async (memory: ProcessMemory, tracer: Tracer): Promise<TrackedProcess> =>
  new TrackedProcess(memory, new WriteProtection((await tracer.userfaultfdOf(memory.pid)).descriptor));

const atOnce = (): Promise<void> => Promise.resolve();

/** Returns the pages of a round, as if all of them had been read. */
async function round(
  tracked: TrackedProcess,
  memory: ProcessMemory,
  turn = atOnce,
): Promise<readonly Pages[]> {
  const runs = await tracked.beginRound(memory, turn);
  tracked.endRound([]);
  return runs;
}

const has = (runs: readonly Pages[], address: number): boolean =>
  clipped(runs, address, address + 4096).length > 0;

/** Counts the pages of all runs. */
function count(runs: Iterable<{ pages: number }>): number {
  return [...runs].reduce((sum, { pages }) => sum + pages, 0);
}

/**
 * Counts pages that are not all zeros. Kernels differ in whether their shared page of zeros counts as the
 * process's own.
 */
function countWithContent(memory: ProcessMemory): number {
  const page = Buffer.alloc(4096);
  let found = 0;
  for (const { address, pages } of memory.runs()) {
    for (let index = 0; index < pages; index += 1) {
      memory.readPages(page, 0, address + index * 4096, 1);
      if (page.some((byte) => byte !== 0)) found += 1;
    }
  }
  return found;
}

const PAGES = (64 << 20) / 4096;

const CAN_PROTECT = possibleTracking().includes("write-protect");
const LACKS = "the kernel cannot track writes with userfaultfd's write protection";

testIf(CAN_PROTECT, LACKS)("tracking finds written pages without disturbing the process", async () => {
  const { pid, say } = await start();
  using tracer = new Tracer();
  using memory = open(pid);
  using tracked = await mustTrack(memory, tracer);
  expect(tracked.knowsWrites).toBe(true);
  expect(count(await round(tracked, memory))).toBeGreaterThanOrEqual(PAGES);
  expect(await say("write 5 6 7 9000")).toBe("done");
  const second = count(await round(tracked, memory));
  expect(second).toBeGreaterThanOrEqual(4);
  expect(second).toBeLessThan(PAGES / 2);
  expect(await say("write 100")).toBe("done");
  const looked = await tracked.look(memory, atOnce);
  const last = count(looked.flatMap(({ written }) => written ?? []));
  expect(last).toBeGreaterThanOrEqual(1);
  expect(last).toBeLessThan(PAGES / 2);
  expect(looked.some(({ written }) => written === undefined)).toBe(true);
  const there = count(looked.flatMap((mapping) => mapping.there));
  expect(there).toBeGreaterThanOrEqual(countWithContent(memory));
  expect(there).toBeLessThanOrEqual(count(memory.runs()));
  expect(processStat(pid)?.state).toMatch(/[SR]/);
});

testIf(CAN_PROTECT, LACKS)(
  "a move that waits for the tracer is served although the one before it fails",
  async () => {
    const { pid } = await start();
    using failing = new Tracer();
    using other = new Tracer();
    const failure = failing.userfaultfdOf(2 ** 30).finally(() => failing[Symbol.dispose]());
    const answer = other.userfaultfdOf(pid);
    await expect(failure).rejects.toMatchObject({ code: "unavailable" });
    using marks = new WriteProtection((await answer).descriptor);
    expect(marks.areRight()).toBe(true);
  },
);

testIf(CAN_PROTECT, LACKS)("tracking keeps a mapping in one piece when it grows during a round", async () => {
  const { pid, say } = await start();
  using tracer = new Tracer();
  using memory = open(pid);
  using tracked = await mustTrack(memory, tracer);
  // There is free space behind the mapping now, so it grows in place.
  expect(await say("resize 16")).toBe("done");
  let grown: Promise<string> | undefined;
  await round(tracked, memory, async () => void (await (grown ??= say("resize 32"))));
  expect(await grown).toBe("done");
  // Growing works only while it is a single mapping: the kernel does not move or cut two with one call.
  expect(await say("resize 48")).toBe("done");
  expect(await say("write 9000 12000")).toBe("done");
  expect(count(await round(tracked, memory))).toBeGreaterThanOrEqual(2);
  expect(await say("resize 8")).toBe("done");
});

testIf(CAN_PROTECT, LACKS)(
  "tracking finds writes to pages beside some that were moved away and back",
  async () => {
    const { pid, say } = await start();
    using tracer = new Tracer();
    using memory = open(pid);
    using tracked = await mustTrack(memory, tracer);
    count(await round(tracked, memory));
    expect(await say("aside")).toBe("done");
    count(await round(tracked, memory));
    // The pages merge with the neighbouring mapping, which loses its tracking but keeps its marks.
    expect(await say("back")).toBe("done");
    expect(await say("write 9000")).toBe("done");
    const isTold = (mapping: FoundMapping, page: number): boolean =>
      (mapping.written ?? mapping.there).some(
        ({ address, pages }) => address <= page && page < address + pages * 4096,
      );
    const looked = await tracked.look(memory, atOnce);
    const [largest] = looked.toSorted((a, b) => count(b.there) - count(a.there));
    const written = Number(await say("where 9000"));
    expect(looked.some((mapping) => isTold(mapping, written))).toBe(true);
    expect(largest?.start).toBeLessThanOrEqual(written);
    count(await round(tracked, memory));
    expect(await say("write 9001")).toBe("done");
    const again = await tracked.look(memory, atOnce);
    expect(again.some((mapping) => isTold(mapping, written + 4096))).toBe(true);
    // This page was written while it had its old mark and no tracking. It has to be protected anew.
    await round(tracked, memory);
    expect(has(changeablePages(await tracked.look(memory, atOnce)), written)).toBe(false);
    expect(await say("write 9000")).toBe("done");
    expect(has(await round(tracked, memory), written)).toBe(true);
  },
);

testIf(CAN_PROTECT, LACKS)("tracking counts all memory as written after an exec", async () => {
  const { pid, say } = await start();
  using tracer = new Tracer();
  using before = open(pid);
  using tracked = await mustTrack(before, tracer);
  count(await round(tracked, before));
  expect(await say("exec")).toBe("again");
  using after = open(pid);
  const all = countWithContent(after);
  const looked = await tracked.look(after, atOnce);
  expect(count(looked.flatMap(({ there, written }) => written ?? there))).toBeGreaterThanOrEqual(all);
});

testIf(CAN_PROTECT, LACKS)(
  "tracking can begin again and again in a process that is in the middle of system calls",
  async () => {
    const { pid, say } = await start();
    for (let turn = 0; turn < 20; turn += 1) {
      using tracer = new Tracer();
      using memory = open(pid);
      using tracked = await mustTrack(memory, tracer);
      count(await round(tracked, memory));
      expect(await say(`write ${turn}`)).toBe("done");
    }
  },
);

test("tracking falls back to comparing pages, with a reason, if the process has ended", async () => {
  const { pid } = await start();
  using memory = open(pid);
  const lines: string[] = [];
  const logger = pino({}, { write: (line) => void lines.push(line) });
  using tracker = new WriteTracker({ kind: "write-protect" }, logger);
  child?.kill("SIGKILL");
  await once(child as ChildProcess, "exit");
  expect((await tracker.track(memory)).knowsWrites).toBe(false);
  expect(lines).toEqual([expect.stringMatching(/"reason":".+cannot track/)]);
});

testIf(CAN_PROTECT, LACKS)(
  "a page that may have been read too early is read again until a round is sure of it",
  async () => {
    const { pid, say } = await start();
    using tracer = new Tracer();
    using memory = open(pid);
    using tracked = await mustTrack(memory, tracer);
    await round(tracked, memory);
    await say("write 7000 7001");
    const [kept, dropped] = [Number(await say("where 7000")), Number(await say("where 7001"))];
    tracked.endRound(await tracked.beginRound(memory, atOnce));
    await say("drop 7001 1");
    const changeable = changeablePages(await tracked.look(memory, atOnce));
    expect([has(changeable, kept), has(changeable, dropped)]).toEqual([true, false]);
    const again = await round(tracked, memory);
    expect([has(again, kept), has(again, dropped)]).toEqual([true, false]);
    expect(has(await round(tracked, memory), kept)).toBe(false);
  },
);

testIf(CAN_PROTECT, LACKS)(
  "a mapping that the kernel may drop does not keep those around it from being tracked",
  async () => {
    const { pid, say } = await start();
    await say("droppable");
    using tracer = new Tracer();
    using memory = open(pid);
    using tracked = await mustTrack(memory, tracer);
    await round(tracked, memory);
    expect(count(await round(tracked, memory))).toBeLessThan(PAGES / 4);
  },
);

const IN_VFORK = `
import ctypes, os, signal, sys, time
libc = ctypes.CDLL(None)
print("ready", flush=True)
if libc.syscall(56, 0x4000 | signal.SIGCHLD, 0, 0, 0, 0) == 0:  # CLONE_VFORK: the parent waits for the child's end
    # Tracers take a while to start; this one then gives the parent up long before it waits no longer.
    while "TracerPid:\\t0\\n" in open(f"/proc/{os.getppid()}/status").read(): time.sleep(0.01)
    time.sleep(1)
    os._exit(0)
sys.stdin.read()
`;

testIf(CAN_PROTECT, LACKS)("tracking lets go of a process that does not stop in time", async () => {
  const started = spawn("python3", ["-c", IN_VFORK], { stdio: ["pipe", "pipe", "inherit"] });
  child = started;
  await once(started.stdout, "data");
  const pid = started.pid ?? 0;
  const waits = () => readFileSync(`/proc/${pid}/syscall`, "utf8").startsWith("56 ");
  await expect.poll(waits).toBe(true);
  using tracer = new Tracer();
  await expect(tracer.userfaultfdOf(pid)).rejects.toThrow(/does not stop within/);
  expect(readFileSync(`/proc/${pid}/status`, "utf8")).toMatch(/^TracerPid:\s*0$/m);
  await expect.poll(() => processStat(pid)?.state).toBe("S");
});

testIf(CAN_PROTECT, LACKS)(
  "the quick look at tracked memory finds the same pages as the thorough one",
  async () => {
    const { pid, say } = await start();
    using tracer = new Tracer();
    using memory = open(pid);
    using tracked = await mustTrack(memory, tracer);
    // The new half has no page tables.
    await say("resize 128");
    count(await round(tracked, memory));
    await say("drop 100 3");
    await say("drop 2048 2048");
    await say("read 101 3000 30000");
    // These are more runs than one call of the kernel returns.
    const scattered = Array.from({ length: 5_000 }, (_, at) => 5_000 + 2 * at);
    await say(`write 0 3001 ${2 * PAGES - 1} ${scattered.join(" ")}`);
    const first = Number(await say("where 0"));
    const range = { start: first, end: first + 2 * PAGES * 4096 };
    const look = (pages: "all" | "all-tracked") =>
      collectPages((tell) => new PagemapScanner().steps(memory.pagemap, { ...range, pages }, tell), atOnce);
    const quick = await look("all-tracked");
    expect(quick).toEqual(await look("all"));
    expect([count(quick.there), count(quick.written)]).toEqual([PAGES - 3 - 2048 + 2, 5_003]);
  },
);
