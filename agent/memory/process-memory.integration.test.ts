import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";

import { afterEach, expect, test } from "vitest";

import { canScanPagemap } from "../native/pagemap-scan.ts";
import { parseMapping } from "./mappings.ts";
import { between, type Pages } from "./page-runs.ts";
import { checkReserved, readSteps } from "./pagemap-read.ts";
import { ProcessMemory } from "./process-memory.ts";
import { testIf } from "../../test/ci/test-if.ts";

/** Reserves as much memory as it is told to, writes 300 pages in the middle of it, and only reads the next 100. */
const PROGRAM = `
import ctypes, sys
libc = ctypes.CDLL(None)
libc.mmap.restype = ctypes.c_void_p
libc.mmap.argtypes = [ctypes.c_void_p, ctypes.c_size_t, ctypes.c_int, ctypes.c_int, ctypes.c_int, ctypes.c_long]
size = int(sys.argv[1]) << 30
start = libc.mmap(None, size, 3, 0x4022, -1, 0)  # private, anonymous, MAP_NORESERVE
assert start != 2**64 - 1
ctypes.memset(start + size // 2, 1, 300 * 4096)
ctypes.string_at(start + size // 2, 400 * 4096)
print(start + size // 2, flush=True)
sys.stdin.read()
`;

let child: ChildProcess | undefined;
afterEach(async () => {
  if (child?.exitCode === null && child.signalCode === null) {
    child.kill("SIGKILL");
    await once(child, "exit");
  }
});

async function reserve(gibibytes: number): Promise<{ pid: number; written: number }> {
  const started = spawn("python3", ["-c", PROGRAM, String(gibibytes)], {
    stdio: ["pipe", "pipe", "inherit"],
  });
  child = started;
  const [line] = (await once(started.stdout, "data")) as [Buffer];
  return { pid: started.pid ?? 0, written: Number(line.toString()) };
}

/** Counts how many of those 400 pages are in the runs. */
const found = (runs: readonly Pages[], written: number): number =>
  runs
    .filter(({ address }) => address >= written && address < written + 400 * 4096)
    .reduce((sum, { pages }) => sum + pages, 0);

testIf(canScanPagemap(), "the kernel has no PAGEMAP_SCAN")(
  "reading a process's memory skips address space that is only reserved",
  async () => {
    const { pid, written } = await reserve(60 * 1024);
    using memory = ProcessMemory.open(pid);
    const runs = [...(memory?.runs() ?? [])];
    expect(found(runs, written)).toBe(300);
    // One look at each 128 MiB would make 480,000 runs.
    expect(runs.length).toBeLessThan(20_000);
  },
);

test("reading without PAGEMAP_SCAN searches reserved address space too, up to 256 GiB", async () => {
  const small = await reserve(1);
  using memory = ProcessMemory.open(small.pid);
  const mappings = memory?.mappings() ?? [];
  const runs: Pages[] = [];
  for (const mapping of mappings)
    Array.from(readSteps(memory?.pagemap ?? -1, mapping, (start, end) => runs.push(between(start, end))));
  expect(found(runs, small.written)).toBe(300);
  child?.kill("SIGKILL");
  const large = await reserve(1024);
  using other = ProcessMemory.open(large.pid);
  expect(() => checkReserved(large.pid, other?.mappings() ?? [])).toThrow(/has reserved more than 256 GiB/);
});

test.each([
  ["7f00-7f10 rw-p 00000000 00:00 0 ", { anonymous: true, executable: false, own: true }],
  ["7f00-7f10 r-xp 00000000 fe:00 12   /bin/a b", { anonymous: false, executable: true, own: true }],
  [
    "7f00-7f10 rw-s 00000000 00:01 7    /dev/zero (deleted)",
    { anonymous: false, executable: false, own: false },
  ],
  ["7f00-7f10 r-xp 00000000 00:00 0    [vdso]", { anonymous: true, executable: true, own: false }],
  ["7f00-7f10 r--p 00000000 fe:00 12   /tmp/[vdso]", { anonymous: false, executable: false, own: true }],
])("parseMapping reads the mapping %s", (line, kind) => {
  expect(parseMapping(line)).toMatchObject({ start: 0x7f00, end: 0x7f10, ...kind });
});

test("parseMapping ignores mappings above user space", () => {
  expect(parseMapping("ffffffffff600000-ffffffffff601000 --xp 00000000 00:00 0  [vsyscall]")).toBeUndefined();
});
