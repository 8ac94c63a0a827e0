import { randomBytes } from "node:crypto";
import { mkdtempDisposableSync, readFileSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";

import fc from "fast-check";
import { expect, test } from "vitest";

import { RecordKind } from "../../proto/gen/godwit/v1/stream.ts";
import { readSealedFile } from "../checkpoints/sealed-file.ts";
import { encodePageRun, LAST_ROUND, type PageKind } from "../migration/pages/page-run.ts";
import { PAGE_BYTES } from "../model/page-size.ts";
import { SealedPages, SealedPagesWriter } from "../pager/sealed-pages.ts";
import { collect } from "../stream/record-bodies.ts";
import { RecordWriter } from "../stream/record-writer.ts";
import { readRecords } from "../stream/records.ts";
import { SealedKind, Sealer } from "../stream/sealing.ts";
import { type SleepFiles, sleepFilesOf } from "./sleep-files.ts";
import { SleepSink } from "./sleep-sink.ts";
import { decodeSlotIndex, SlotIndexWriter } from "./slot-index.ts";

const KEY = Buffer.alloc(32, 7);
const SPACE = "1-1";

/** Each page of a run is filled with the byte `fill`. */
interface Run {
  readonly first: number;
  readonly pages: number;
  readonly fill: number;
}

async function save(
  files: SleepFiles,
  rounds: readonly (readonly Run[])[],
  gone: readonly number[] = [],
): Promise<void> {
  await using sink = new SleepSink(files);
  const writer = new RecordWriter(sink);
  const send = (space: string, kind: PageKind, { fill, first, pages }: Run): Promise<void> => {
    const content = Buffer.alloc(kind === "content" ? pages * PAGE_BYTES : 0, fill);
    const head = encodePageRun({ address: first * PAGE_BYTES, pages, kind });
    return writer.write(RecordKind.PAGES, Buffer.concat([head, content]), space);
  };
  // This process ends before the freeze.
  await send("1-2", "content", { first: 0, pages: 1, fill: 1 });
  for (const runs of rounds) {
    for (const run of runs) await send(SPACE, "content", run);
    await writer.write(RecordKind.ROUND_END, new Uint8Array(0));
  }
  await send(SPACE, "gone", { first: 0, pages: 0, fill: 0 });
  for (const first of gone) await send(SPACE, "gone", { first, pages: 1, fill: 0 });
  await writer.write(RecordKind.ROUND_END, new Uint8Array(0), LAST_ROUND);
  await writer.write(RecordKind.IMAGE_FILE, Buffer.from("dumped"), "core-1.img");
  await writer.end();
  await sink.finish();
}

/** Returns the byte that fills each page, by the page's number. */
async function pagesIn(files: SleepFiles): Promise<Map<number, number | undefined>> {
  const spaces = decodeSlotIndex(await collect(readSealedFile(files.index)));
  expect([...spaces.keys()]).toEqual([SPACE]);
  const { runs = [], slots = [] } = spaces.get(SPACE) ?? {};
  using sealed = new SealedPages(files.pages);
  const found = new Map<number, number | undefined>();
  runs.forEach(({ address, pages }, at) => {
    const content = Buffer.alloc(pages * PAGE_BYTES);
    sealed.read((slots[at] ?? 0) * PAGE_BYTES, content);
    for (let page = 0; page < pages; page += 1) {
      const [first, last] = [content[page * PAGE_BYTES], content[(page + 1) * PAGE_BYTES - 1]];
      found.set(address / PAGE_BYTES + page, first === last ? first : undefined);
    }
  });
  return found;
}

const aRun = fc.record({ first: fc.nat(100), pages: fc.integer({ min: 1, max: 40 }), fill: fc.nat(255) });

test("each page has the content that was sent last, and pages that are gone are left out", async () => {
  const rounds = fc.array(fc.array(aRun, { maxLength: 5 }), { minLength: 1, maxLength: 3 });
  await fc.assert(
    fc.asyncProperty(rounds, fc.uniqueArray(fc.nat(140)), async (sent, gone) => {
      using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-sleep-`);
      const files = sleepFilesOf(folder.path, KEY, "one");
      await save(files, sent, gone);
      const expected = new Map<number, number>();
      for (const { fill, first, pages } of sent.flat())
        for (let page = first; page < first + pages; page += 1) expected.set(page, fill);
      for (const page of gone) expected.delete(page);
      expect(await pagesIn(files)).toEqual(expected);
    }),
    { numRuns: 25 },
  );
});

const LARGE = [0, 256].map((first) => ({ first, pages: 256, fill: 0x61 }));

test("the stream keeps all records but those of pages, and no file has plain content", async () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-sleep-`);
  const files = sleepFilesOf(folder.path, KEY, "one");
  await save(files, [LARGE]);
  const kinds = await Array.fromAsync(readRecords(readSealedFile(files.stream)), ({ header }) => header.kind);
  expect(kinds).toEqual([RecordKind.IMAGE_FILE, RecordKind.END]);
  expect((await pagesIn(files)).size).toBe(512);
  expect(readFileSync(files.pages.path).includes("aaaaaaaa")).toBe(false);
  expect(readFileSync(files.stream.path).includes("dumped")).toBe(false);
});

test("pages that threads write in many batches are sealed as Node's own cipher does it", async () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-sleep-`);
  const [path, content, bytes] = [`${folder.path}/pages`, randomBytes(2_501 * PAGE_BYTES), 16 * PAGE_BYTES];
  await using writer = new SealedPagesWriter({ path, key: KEY }, { threads: 2 });
  for (let at = 0; at < content.length; at += 300_001) writer.append(content.subarray(at, at + 300_001));
  await writer.end();
  const sealer = new Sealer(KEY);
  const blocks = Array.from({ length: Math.ceil(content.length / bytes) }, (_, at) =>
    sealer.seal(SealedKind.chunk, at, Buffer.concat([content.subarray(at * bytes)], bytes)),
  );
  expect(readFileSync(path).equals(Buffer.concat(blocks))).toBe(true);
});

const BLOCK_BYTES = 16 * PAGE_BYTES + 25;

test.each<[string, (files: SleepFiles, folder: string) => SleepFiles | void]>([
  [
    "a changed byte",
    ({ pages: { path } }) => {
      const bytes = readFileSync(path);
      writeFileSync(path, bytes.fill(bytes.readUInt8(100_000) ^ 1, 100_000, 100_001));
    },
  ],
  [
    "a block in the place of another",
    ({ pages: { path } }) => {
      const bytes = readFileSync(path);
      bytes.copy(bytes, BLOCK_BYTES, 2 * BLOCK_BYTES, 3 * BLOCK_BYTES);
      writeFileSync(path, bytes);
    },
  ],
  ["a file that is cut short", ({ pages }) => truncateSync(pages.path, 20 * BLOCK_BYTES)],
  ["the index of another sleep", (_, folder) => sleepFilesOf(folder, KEY, "other")],
  [
    "the pages of another sleep",
    (files, folder) => ({ ...files, pages: sleepFilesOf(folder, KEY, "other").pages }),
  ],
])("%s is noticed", async (_, spoil) => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-sleep-`);
  const files = sleepFilesOf(folder.path, KEY, "one");
  await save(files, [LARGE]);
  await expect(pagesIn(spoil(files, folder.path) ?? files)).rejects.toMatchObject({ code: "corrupt" });
});

test("pages that a process inherits share the slots of the process before it", () => {
  const index = new SlotIndexWriter();
  const run = (first: number, pages: number) => ({ address: first * PAGE_BYTES, pages });
  index.add("1-1", run(10, 2), 0);
  index.add("1-1", run(12, 2), 7);
  index.inherit("1-2", run(11, 2));
  index.add("1-2", run(13, 1), 20);
  index.inherit("1-3", run(12, 2));
  expect(JSON.parse(String(index.encode()))).toEqual({
    "1-1": [10, 2, 0, 12, 2, 7],
    "1-2": [11, 1, 1, 12, 1, 7, 13, 1, 20],
    "1-3": [12, 1, 7, 13, 1, 20],
  });
});

test("a full disk fails the copy, which does not wait for ever", async () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-sleep-`);
  const files = sleepFilesOf(folder.path, KEY, "one");
  const full = { ...files, index: { ...files.index, path: "/dev/full" } };
  await expect(save(full, [LARGE])).rejects.toMatchObject({ code: "ENOSPC" });
});

test.each([
  "no JSON",
  '{"../file":[]}',
  '{"1-1":[1,2]}',
  '{"1-1":[1,-2,0]}',
  '{"1-1":[1,0.5,0]}',
  '{"1-1":[4,2,0,5,1,9]}',
  '{"1-1":"123"}',
])("the index %s is refused", (text) => {
  expect(() => decodeSlotIndex(Buffer.from(text))).toThrow("malformed");
});
