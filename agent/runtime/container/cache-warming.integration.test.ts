import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempDisposableSync, symlinkSync, writeFileSync } from "node:fs";

import fc from "fast-check";
import { afterAll, beforeAll, beforeEach, expect, test, vi } from "vitest";

import { cachedPages, dropCached, pagesFrom, pinCached } from "../../../test/support/cached-pages.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { CacheWarming, WARM_PROGRAM, type WarmingJob } from "./cache-warming.ts";
import { CgroupTree } from "./cgroup.ts";

const [MIB, PAGES] = [2 ** 20, 2048];
// /tmp may be a tmpfs, whose pages are always cached.
const folder = mkdtempDisposableSync("/var/tmp/godwit-warm-");
const at = (path: string): string => `${folder.path}/${path}`;
const [trees, files] = [["one", "two"].map(at), ["one/a", "one/below/b\n", "two/a"].map(at)];
const cgroup = CgroupTree.detect().container(`godwit-test-warming-${process.pid}`);
const logger = { info: vi.fn<() => void>(), warn: vi.fn<() => void>() };
const warming = new CacheWarming(cgroup, logger);
const JOB: WarmingJob = { trees, initPid: 0, limitBytes: 0, hostBytes: 1024 * MIB };

const evict = (): void => files.forEach(dropCached);
const warmed = (file: string): number[] => cachedPages(file, { orEvicted: true });
const ended = (): Promise<void> => vi.waitFor(() => expect(warming.list).toBeUndefined(), 30_000);

beforeAll(() => {
  cgroup.create();
  for (const path of ["one/below", "two"]) mkdirSync(at(path), { recursive: true });
  for (const file of files) writeFileSync(file, Buffer.alloc(PAGES * PAGE_BYTES - 100, 1));
  symlinkSync("../two", at("one/link"));
  execFileSync("mkfifo", [at("one/pipe")]);
});
beforeEach(evict);
afterAll(async () => {
  await warming.end();
  folder.remove();
  await cgroup.remove();
});

async function warm(list: Buffer, job: Partial<WarmingJob> = {}): Promise<void> {
  warming.list = list;
  warming.begin({ ...JOB, ...job });
  await ended();
}

function entry(path: string, { first = 0n, pages = 2 ** 32 - 1, tree = 0 } = {}): Buffer {
  const head = Buffer.alloc(16);
  head.writeBigUInt64LE(first);
  head.writeUInt32LE(pages, 8);
  head.writeUInt16LE(tree, 12);
  head.writeUInt16LE(path.length, 14);
  return Buffer.concat([head, Buffer.from(path)]);
}

test("exactly the pages that were cached are cached again", async () => {
  const runs = fc.array(fc.tuple(fc.nat(PAGES), fc.nat(300)), { maxLength: 3 });
  await fc.assert(
    fc.asyncProperty(fc.tuple(runs, runs, runs), async (chosen) => {
      evict();
      using pinned = new DisposableStack();
      for (const [index, file] of files.entries())
        pinned.use(pinCached(file, chosen[index]?.flatMap((run) => pagesFrom(...run)) ?? []));
      const before = files.map((file) => cachedPages(file));
      const list = execFileSync(WARM_PROGRAM, ["list", ...trees]);
      pinned.dispose();
      evict();
      await warm(list);
      expect(files.map(warmed)).toEqual(before);
    }),
    { numRuns: 8, examples: [[[[[0, PAGES]], [], [[PAGES - 1, 1]]]]] },
  );
});

test("the pages count for the container, and stay within its limit and the host's memory", async () => {
  await warm(entry("a"), { hostBytes: 2 * MIB });
  expect(warmed(at("one/a"))).toEqual(pagesFrom(0, MIB / PAGE_BYTES));
  await warm(entry("a"), { limitBytes: 7 * MIB });
  const bytes = cachedPages(at("one/a")).length * PAGE_BYTES;
  expect(bytes).toBeGreaterThan(2 * MIB);
  expect(bytes).toBeLessThan(7 * MIB);
  expect(cgroup.memoryBytes()).toBeGreaterThanOrEqual(bytes);
});

test("a list reaches only regular files of its trees", async () => {
  const paths = ["", "../two/a", at("two/a"), "link/a", "pipe", "below", "gone"];
  const beyond = entry("a", { first: 2n ** 64n - 1n });
  const cutOff = entry("a-longer-name").subarray(0, 17);
  await warm(Buffer.concat([...paths.map((path) => entry(path)), beyond, entry("", { pages: 1 }), cutOff]));
  expect(logger.warn).not.toHaveBeenCalled();
  for (const malformed of [entry("a", { tree: 2 }), entry("a".repeat(5000))]) await warm(malformed);
  expect(logger.warn).toHaveBeenCalledTimes(2);
  expect(files.map(warmed)).toEqual([[0], [], []]);
});

test("the reader is gone during a pause, and goes on afterwards", async () => {
  warming.list = entry("a");
  warming.begin(JOB);
  const { visitorPid = 0 } = cgroup;
  {
    using _ = await warming.pause();
    expect(() => process.kill(visitorPid, 0)).toThrow("ESRCH");
    evict();
  }
  await ended();
  expect(warmed(at("one/a"))).toHaveLength(PAGES);
});
