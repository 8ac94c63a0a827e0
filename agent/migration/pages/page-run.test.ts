import { describe, expect, test } from "vitest";

import { decodePageRun, encodePageRun, pagemapFileOf, type PageRun } from "./page-run.ts";

describe("an encoded run of pages", () => {
  test.each<[PageRun, number]>([
    [{ address: 0x7ffc_1234_5000, pages: 3, kind: "content" }, 3 * 4096],
    [{ address: 0x1000, pages: 500_000, kind: "gone" }, 0],
    [{ address: 0, pages: 0, kind: "gone" }, 0],
  ])("decodes to the same run: %j", (run, bodyBytes) => {
    expect(decodePageRun(encodePageRun(run), bodyBytes)).toEqual(run);
  });

  test.each<[string, PageRun, number]>([
    ["less content than announced", { address: 0x1000, pages: 2, kind: "content" }, 4096],
    ["content where none belongs", { address: 0x1000, pages: 2, kind: "gone" }, 8192],
    ["an address within a page", { address: 0x1001, pages: 1, kind: "content" }, 4096],
  ])("is refused if it has %s", (_, run, bodyBytes) => {
    expect(decodePageRun(encodePageRun(run), bodyBytes)).toBeUndefined();
  });

  test.each([
    ["1-17", "pagemap-17.img"],
    ["2-1234567890123", "pagemap-shmem-1234567890123.img"],
    ["1-../../etc/passwd", undefined],
    ["3-1", undefined],
    ["", undefined],
  ])("of the address space %j belongs to the file %j", (space, file) => {
    expect(pagemapFileOf(space)).toBe(file);
  });
});
