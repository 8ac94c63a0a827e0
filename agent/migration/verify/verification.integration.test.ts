import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  cpSync,
  linkSync,
  mkdirSync,
  mkdtempDisposableSync,
  readdirSync,
  rmSync,
  symlinkSync,
  truncateSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { createInterface } from "node:readline";

import { expect, test } from "vitest";

import { Digests } from "../../../proto/gen/godwit/v1/stream.ts";
import { setAttribute, setModified } from "../../native/files.ts";
import { fileDifference, memoryDifference } from "./differences.ts";
import { digestFiles } from "./file-digests.ts";
import { MemoryDigester } from "./memory-digests.ts";

const { signal } = new AbortController();

/** Its memory stands still between commands. Each command is a statement of Python. */
const PROGRAM = `
import ctypes, mmap, os, sys
libc, PAGE = ctypes.CDLL(None), 4096
libc.mmap.restype = ctypes.c_void_p
def area(at, flags, file=-1):
    start = 0x3000_0000_0000 + at * 0x10_0000
    assert libc.mmap(ctypes.c_void_p(start), 16 * PAGE, 3, flags | 0x10, file, 0) == start
    return start
def put(address, byte): ctypes.memset(address, byte, 1)
def call(name, address, pages, value): assert getattr(libc, name)(ctypes.c_void_p(address), pages * PAGE, value) == 0
file, unmapped = os.memfd_create("mapped"), os.memfd_create("unmapped")
os.write(file, b"f" * 16 * PAGE)
private, shared, copied = area(0, 0x22), area(1, 0x21), area(2, 0x02, file)
for start in private, shared: put(start + 3 * PAGE, 1)
print(flush=True)
for line in sys.stdin:
    exec(line)
    print(flush=True)
`;
const AREAS = { start: 0x3000_0000_0000, end: 0x3000_0100_0000 };

/** Compares the program's areas before and after a command. */
async function differenceAfter(
  command: string,
  droppedPages = 0,
  first = "pass",
): Promise<string | undefined> {
  using child = spawn("python3", ["-c", PROGRAM], { stdio: ["pipe", "pipe", "inherit"] });
  const lines = createInterface({ input: child.stdout });
  await once(lines, "line");
  const digestAfter = async (statement: string): Promise<Digests> => {
    child.stdin.write(`${statement}\n`);
    await once(lines, "line");
    const digester = new MemoryDigester({
      volatileOf: () => undefined,
      rewrittenOf: () => [],
      isForeign: () => false,
      signal,
    });
    const all = await digester.digest(child.pid ?? 0);
    const regions = all.regions.filter(({ start }) => start >= AREAS.start && start < AREAS.end);
    const processes = [{ ...all, pid: 7, regions }];
    return Digests.decode(
      Digests.encode({ processes, contents: digester.contents, files: [], droppedPages, state: {} }).finish(),
    );
  };
  return memoryDifference(await digestAfter(first), await digestAfter(command));
}

test.each([
  ["put(private + 3 * PAGE + 4095, 9)", "differs at 0x300000003000: 1 page has other content"],
  [
    "put(private + 5 * PAGE, 9)",
    "differs at 0x300000005000: 1 page has other content; this one is unwritten on the source",
  ],
  [
    "call('madvise', private, 16, 4)",
    "differs at 0x300000003000: 1 page has other content; this one is unwritten on the target",
  ],
  ["put(shared + 9 * PAGE, 9)", "differs at 0x300000109000 (/dev/zero (deleted)): 1 page has other content"],
  [
    "os.pwrite(file, b'x', 2 * PAGE)",
    "differs at 0x300000202000 (/memfd:mapped (deleted)): 1 page has other content",
  ],
  [
    "ctypes.memset(copied, 0, PAGE)",
    "differs at 0x300000200000 (/memfd:mapped (deleted)): 1 page has other content; this one is unwritten on the source",
  ],
  [
    "put(copied, ord('f'))",
    "differs at 0x300000200000 (/memfd:mapped (deleted)): 1 page has other content; this one is unwritten on the source",
  ],
  ["call('mprotect', private, 16, 7)", "differs at 0x300000000000: it is mapped rwxp instead of rw-p"],
  [
    "call('mprotect', private + 8 * PAGE, 1, 1)",
    "differs at 0x300000008000: a mapping ends on one host only",
  ],
  ["call('munmap', private, 1, 0)", "differs at 0x300000000000: nothing is mapped"],
  ["os.write(unmapped, b'x')", "differs in the deleted file that it has open as descriptor 4"],
])("memory differs after %s", async (command, words) => {
  expect(await differenceAfter(command)).toBe(`process 7 ${words}`);
});

test.each([
  ["a page of zeros appears", "put(private + 9 * PAGE, 0); put(shared + 9 * PAGE, 0)"],
  ["a mapping is split", "call('madvise', private + 4 * PAGE, 2, 16); call('madvise', copied + PAGE, 1, 16)"],
])("memory is the same when %s", async (_, command) => {
  expect(await differenceAfter(command)).toBeUndefined();
});

test("memory that cannot be read by its process is compared too", async () => {
  const [hide, change] = [
    "call('mprotect', private, 16, 0)",
    "call('mprotect', private, 16, 3); put(private + 3 * PAGE, 2)",
  ];
  expect(await differenceAfter(`${change}; ${hide}`, 0, hide)).toMatch(/0x300000003000: 1 page/);
});

test("pages that the source's kernel has dropped excuse only as many pages of zeros", async () => {
  expect(await differenceAfter("put(private, 9)", 1)).toBeUndefined();
  expect(await differenceAfter("put(private, 9); put(private + PAGE, 9)", 1)).toMatch(/2 pages have/);
  expect(await differenceAfter("put(private + 3 * PAGE, 9)", 1)).toMatch(/1 page has/);
});

test.each<[string | undefined, (folder: string) => void]>([
  [undefined, () => undefined],
  [undefined, (folder) => writeFileSync(`${folder}/sparse`, Buffer.alloc(1 << 20))],
  ["/data/sub/file differs in its content", (folder) => writeFileSync(`${folder}/sub/file`, "conTent")],
  ["/data/sparse differs in its size", (folder) => truncateSync(`${folder}/sparse`, 5)],
  ["/data/sub differs in its mode", (folder) => chmodSync(`${folder}/sub`, 0o700)],
  [
    "/data/sub differs in its attributes",
    (folder) => setAttribute(Buffer.from(`${folder}/sub`), "trusted.a", Buffer.of(1)),
  ],
  ["/data/link is missing", (folder) => rmSync(`${folder}/link`)],
  ["/data/new exists only on the target", (folder) => writeFileSync(`${folder}/new`, "")],
  [
    "/data/twin differs in its hard links",
    (folder) => {
      rmSync(`${folder}/twin`);
      cpSync(`${folder}/sub/file`, `${folder}/twin`);
    },
  ],
])("two trees of files: %s", async (words, change) => {
  using scratch = mkdtempDisposableSync(`${tmpdir()}/godwit-verify-`);
  const digestsOf = (name: string, then: (folder: string) => void) => {
    const folder = `${scratch.path}/${name}`;
    mkdirSync(`${folder}/sub`, { recursive: true });
    writeFileSync(`${folder}/sub/file`, "content");
    linkSync(`${folder}/sub/file`, `${folder}/twin`);
    symlinkSync("sub/file", `${folder}/link`);
    writeFileSync(`${folder}/sparse`, "");
    truncateSync(`${folder}/sparse`, 1 << 20);
    then(folder);
    for (const path of [".", ...readdirSync(folder, { recursive: true, encoding: "utf8" })])
      setModified(Buffer.from(`${folder}/${path}`), 1n);
    return digestFiles([{ folder, place: "/data" }], signal);
  };
  expect(fileDifference(await digestsOf("source", () => undefined), await digestsOf("target", change))).toBe(
    words,
  );
});
