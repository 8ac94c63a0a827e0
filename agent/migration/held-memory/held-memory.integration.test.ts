import { randomBytes } from "node:crypto";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { type FileHandle, open as openFile } from "node:fs/promises";
import { join } from "node:path";
import { tmpdir } from "node:os";

import fc from "fast-check";
import { pino } from "pino";
import { afterEach, beforeEach, expect, test, vi } from "vitest";

import { hashBlocks } from "../../native/block-hash.ts";
import { HeldMemory, type Loan } from "./held-memory.ts";

const PAGE = 4096;
const sealedBytes = (pages: number): number => Math.ceil(pages / 16) * (16 * PAGE + 25);
let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "godwit-held-"));
});
afterEach(() => {
  vi.useRealTimers();
  rmSync(folder, { recursive: true });
});

const open = (options: { limitBytes?: number; ageMs?: number } = {}): Promise<HeldMemory> =>
  HeldMemory.open({ folder: join(folder, "held"), logger: pino({ level: "silent" }), ...options });

/** Records pages like a move does, and waits until all of them are held, however slow the disk is. */
async function leave(
  store: HeldMemory,
  id: string,
  pieces: { address: number; bytes: Buffer }[],
): Promise<void> {
  // A recording leaves pages out once it has waited too long for the disk, so its clock stands still here.
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout", "performance"] });
  const recording = store.record(id);
  for (const { address, bytes } of pieces)
    await recording.add("1-1", address, bytes, hashBlocks(bytes, PAGE));
  vi.useRealTimers();
  await recording.close();
  store.keep(recording);
  await vi.waitFor(async () => {
    await using loan = store.lend(id);
    expect(loan).toBeDefined();
  }, 60_000);
}

async function contentOf({ memory }: Loan, first: number, pages: number): Promise<Buffer> {
  const pieces: Buffer[] = [];
  for await (const piece of memory.read({ space: "1-1", first, pages })) pieces.push(Buffer.from(piece));
  return Buffer.concat(pieces);
}

test("held memory returns the latest content of each page, and encrypts its files", async () => {
  await using store = await open();
  const [early, late] = [randomBytes(700 * PAGE), randomBytes(3 * PAGE)];
  await leave(store, "a", [
    { address: 10 * PAGE, bytes: early },
    { address: 12 * PAGE, bytes: late },
  ]);
  const expected = Buffer.from(early);
  late.copy(expected, 2 * PAGE);
  await using loan = store.lend("a");
  if (loan === undefined) throw new Error("nothing is held");
  const content = await contentOf(loan, 10, 700);
  expect(content.equals(expected)).toBe(true);
  const digests = hashBlocks(content, PAGE);
  expect(loan.memory.index.holds("1-1", 10, digests, 0)).toBe(true);
  expect(loan.memory.index.holds("1-1", 11, digests, 0)).toBe(false);
  await expect(contentOf(loan, 709, 2)).rejects.toMatchObject({ code: "corrupt" });

  const held = join(folder, "held");
  expect(statSync(held).mode & 0o777).toBe(0o700);
  const [file = ""] = readdirSync(held);
  expect(statSync(join(held, file)).mode & 0o777).toBe(0o600);
  const onDisk = readFileSync(join(held, file));
  expect(onDisk.byteLength).toBe(sealedBytes(703));
  expect(onDisk.includes(early.subarray(0, 32))).toBe(false);
});

test("any runs that were recorded can be read in any order", async () => {
  const run = fc.record({ first: fc.nat(400), pages: fc.integer({ min: 1, max: 256 }) });
  await fc.assert(
    fc.asyncProperty(fc.array(run), fc.array(run, { minLength: 1 }), async (written, wanted) => {
      await using store = await open();
      const pieces = [{ first: 0, pages: 656 }, ...written].map(({ first, pages }) => ({
        address: first * PAGE,
        bytes: randomBytes(pages * PAGE),
      }));
      const memory = Buffer.alloc(656 * PAGE);
      for (const { address, bytes } of pieces) bytes.copy(memory, address);
      await leave(store, "a", pieces);
      await using loan = store.lend("a")!;
      loan.settle();
      for (const { first, pages } of wanted)
        expect(
          (await contentOf(loan, first, pages)).compare(memory, first * PAGE, (first + pages) * PAGE),
        ).toBe(0);
    }),
    // The test's own timeout would hide the input, and whether it hangs or is being shrunk after a failure.
    { numRuns: 15, interruptAfterTimeLimit: 120_000, markInterruptAsFailure: true },
  );
});

test.each(["hangs", "fails"])("a move goes on when the disk %s", async (trouble) => {
  await using store = await open();
  await using anyFile = await openFile(folder);
  const disk = Promise.withResolvers<void>();
  using _ = vi
    .spyOn(Object.getPrototypeOf(anyFile) as FileHandle, "datasync")
    .mockImplementation(() => (trouble === "hangs" ? disk.promise : Promise.reject(new Error("EIO"))));
  await using recording = store.record("a");
  const bytes = randomBytes(256 * PAGE);
  for (let at = 0; at < 40; at += 1)
    await recording.add("1-1", at * bytes.length, bytes, hashBlocks(bytes, PAGE));
  await recording.close();
  disk.resolve();
  const memory = await recording.memory();
  expect(readdirSync(join(folder, "held"))).toHaveLength(trouble === "hangs" ? 1 : 0);
  expect(memory !== undefined).toBe(trouble === "hangs");
  // The pages that the disk could not take have not piled up in memory.
  expect(memory?.sizeBytes ?? 0).toBeLessThan(30 * bytes.length);
});

test("held memory gives its pages up where the link is faster", async () => {
  await using store = await open();
  await leave(store, "a", [{ address: 0, bytes: randomBytes(PAGE) }]);
  expect(store.lend("a", 100e9)).toBeUndefined();
  await vi.waitFor(() => expect(readdirSync(join(folder, "held"))).toEqual([]));
});

test("held memory detects a damaged file and deletes it", async () => {
  await using store = await open();
  await leave(store, "a", [{ address: 0, bytes: randomBytes(400 * PAGE) }]);
  const [file = ""] = readdirSync(join(folder, "held"));
  const bytes = readFileSync(join(folder, "held", file));
  bytes[390 * PAGE + 5]! ^= 1;
  writeFileSync(join(folder, "held", file), bytes);
  {
    await using loan = store.lend("a");
    if (loan === undefined) throw new Error("nothing is held");
    expect(await contentOf(loan, 0, 1)).toHaveLength(PAGE);
    await expect(contentOf(loan, 0, 400)).rejects.toMatchObject({ code: "corrupt" });
  }
  expect(store.lend("a")).toBeUndefined();
  expect(readdirSync(join(folder, "held"))).toEqual([]);
});

test("held memory drops pages that are too old, beyond its size limit, or of a removed container", async () => {
  const held = join(folder, "held");
  await using store = await open({ ageMs: 300, limitBytes: 3 * 1024 * PAGE });
  await leave(store, "old", [{ address: 0, bytes: randomBytes(PAGE) }]);
  await vi.waitFor(() => expect(readdirSync(held)).toEqual([]), 60_000);
  expect(store.lend("old")).toBeUndefined();

  await using lasting = await open({ limitBytes: 1024 * PAGE });
  await leave(lasting, "first", [{ address: 0, bytes: randomBytes(600 * PAGE) }]);
  await leave(lasting, "second", [{ address: 0, bytes: randomBytes(600 * PAGE) }]);
  expect(lasting.lend("first")).toBeUndefined();
  // This is more than the limit, so only a part of it is kept.
  await leave(lasting, "third", [{ address: 0, bytes: randomBytes(3000 * PAGE) }]);
  expect(readdirSync(held).map((file) => statSync(join(held, file)).size)).toEqual([sealedBytes(1024)]);

  const loan = lasting.lend("third");
  await lasting.forget("third");
  expect(readdirSync(held)).toHaveLength(1);
  expect(await contentOf(loan!, 0, 1)).toHaveLength(PAGE);
  await loan![Symbol.asyncDispose]();
  expect(readdirSync(held)).toEqual([]);
});

test("held memory deletes what an earlier agent left, and its own files when it closes", async () => {
  mkdirSync(join(folder, "held"));
  writeFileSync(join(folder, "held", "a-1.pages"), "x");
  const store = await open();
  expect(readdirSync(join(folder, "held"))).toEqual([]);
  for (const isClosed of [true, false]) {
    await using recording = store.record("b");
    await recording.add("1-1", 0, randomBytes(PAGE), Uint32Array.of(1, 2, 3, 4));
    if (isClosed) await recording.close();
  }
  // The file of this recording is not even open yet.
  await store.record("c")[Symbol.asyncDispose]();
  expect(readdirSync(join(folder, "held"))).toEqual([]);
  await store[Symbol.asyncDispose]();
  expect(existsSync(join(folder, "held"))).toBe(false);
});
