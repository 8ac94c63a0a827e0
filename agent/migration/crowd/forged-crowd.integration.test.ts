/** Gives agent/c/criu/crowd/restore/steps.c the files that a dishonest source could send. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";

import fc from "fast-check";
import { afterAll, beforeAll, expect, test } from "vitest";

import { PageIndex } from "../../pager/page-index.ts";
import { writePieces } from "./sibling-pages.ts";

/** These follow agent/c/crowd/format.h. */
const Kind = {
  process: 1,
  place: 2,
  thread: 4,
  sibling: 5,
  unmap: 8,
  content: 14,
  read: 15,
  open: 18,
  become: 22,
  connection: 23,
};
const [HEAD_BYTES, THREAD_BYTES, CONNECTION_BYTES, UNREAD_BYTES_AT, AF_INET] = [48, 400, 144, 128, 2];
const SIBLING = 7;

function step(kind: number, number = 0, following = Buffer.alloc(0)): Buffer {
  const head = Buffer.alloc(HEAD_BYTES);
  head.set(new Uint8Array(Uint32Array.of(kind, HEAD_BYTES + following.length, number).buffer));
  return Buffer.concat([head, following]);
}

function connection(unreadBytes: number): Buffer {
  const following = Buffer.alloc(CONNECTION_BYTES + 8);
  following.writeUInt16LE(AF_INET);
  following.writeUInt32LE(unreadBytes, UNREAD_BYTES_AT);
  return step(Kind.connection, 0, following);
}

const [owner, place] = [step(Kind.process, 1), step(Kind.place, 3)];
const thread = (kind: number): Buffer => step(kind, 0, Buffer.alloc(THREAD_BYTES));
const sibling = (...steps: Buffer[]): Buffer[] => [
  step(Kind.sibling, SIBLING),
  ...steps,
  thread(Kind.become),
];
const opening = (path: string): Buffer => step(Kind.open, 4, Buffer.from(path));
const HONEST = [
  owner,
  place,
  thread(Kind.thread),
  ...sibling(step(Kind.content), opening("/a/file\0")),
  connection(8),
];

const folder = mkdtempSync(`${tmpdir()}/godwit-forged-crowd-`);

beforeAll(() => {
  const sources = ["criu/crowd/restore/test/reads-plan.c", "criu/crowd/restore/steps.c", "crowd/tcp.c"];
  const flags = ["-fsanitize=address,undefined", "-fno-sanitize-recover", "-Wl,--wrap=mmap"];
  execFileSync("gcc", [...flags, "-o", `${folder}/reads-plan`, ...sources], {
    cwd: `${import.meta.dirname}/../../c`,
    timeout: 60_000,
  });
  const index = new PageIndex();
  const there = [{ address: 0x1_0000, pages: 2 }];
  index.add({ folder: ".", pagesId: 1, runs: there });
  writePieces(folder, [{ innerPid: SIBLING, model: 2, there }], () => index);
});
afterAll(() => rmSync(folder, { recursive: true }));

function read(...steps: Buffer[]): string {
  writeFileSync(`${folder}/godwit-crowd.img`, Buffer.concat(steps));
  return execFileSync(`${folder}/reads-plan`, { cwd: folder, encoding: "utf8", timeout: 10_000 });
}

test("an honest crowd is read", () => {
  expect(read(...HONEST)).toBe("7 steps, 2 tasks, 1 connections");
});

test.each<[string, Buffer[], string]>([
  ["begins with no process", [thread(Kind.thread)], "invalid (kind 4)"],
  ["changes a process that is no sibling", [owner, step(Kind.unmap)], "invalid (kind 8)"],
  ["reads the target's files by itself", [owner, ...sibling(step(Kind.read))], "invalid (kind 15)"],
  ["has a path without an end", [owner, ...sibling(opening("/a/files"))], "invalid (kind 18)"],
  ["has a sibling within a sibling", [owner, ...sibling(...sibling())], "invalid (kind 5)"],
  ["has a sibling that never becomes a process", [owner, step(Kind.sibling, SIBLING)], "cut short"],
  [
    "has a sibling whose pages were not sent",
    [owner, step(Kind.sibling, 8), thread(Kind.become)],
    "cut short",
  ],
  ["claims more unread bytes than it has", [owner, place, connection(9)], "invalid (kind 23)"],
  ["has a descriptor without a connection", [owner, place], "as many connections"],
])("a crowd is refused if it %s", (_, steps, reason) => {
  expect(read(...steps)).toContain(reason);
});

test("whatever is changed in a crowd or cut off, nothing is read outside of it", () => {
  const whole = Buffer.concat(HONEST);
  const starts = HONEST.map((_, at) => Buffer.concat(HONEST.slice(0, at)).length);
  // Lengths and kinds are in the heads of steps, and at the end of a connection.
  const offset = fc.oneof(
    fc.tuple(fc.constantFrom(...starts), fc.nat(2)).map(([start, word]) => start + word * 4),
    fc.nat(7).map((word) => whole.length - 4 - word * 4),
  );
  const value = fc.oneof(
    fc.nat(24),
    fc.nat(80).map((words) => words * 8),
    fc.constantFrom(2 ** 28, 2 ** 31, 2 ** 32 - 8),
  );
  fc.assert(
    fc.property(
      fc.array(fc.tuple(offset, value), { maxLength: 3 }),
      fc.option(fc.nat(whole.length), { freq: 2 }),
      (changes, end) => {
        const forged = Buffer.from(whole);
        for (const [at, word] of changes) forged.writeUInt32LE(word, at);
        expect(read(forged.subarray(0, end ?? undefined))).toMatch(/^refused: |^\d+ steps/);
      },
    ),
    { numRuns: 200 },
  );
});
