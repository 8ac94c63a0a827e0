import { describe, expect, it } from "vitest";
import { periodFilter } from "./log-period.ts";

const at = (second: number): string => `2026-01-31T12:00:0${second}.000Z`;
const PIECES = [`${at(1)} one\n${at(2)} two, `, `${at(9)} is text\nno time\n`, `${at(3)} three\n`];
const through = (flags: Parameters<typeof periodFilter>[0]): string => {
  const filter = periodFilter(flags);
  return PIECES.map((piece) => filter(Buffer.from(piece)).toString()).join("");
};

describe("the period of a log", () => {
  it("begins at --since, and keeps a long line whole", () => {
    expect(through({ since: Date.parse(at(2)), timestamps: false })).toBe(
      `two, ${at(9)} is text\nno time\nthree\n`,
    );
  });
  it("ends before --until, and keeps the times on request", () => {
    expect(through({ until: Date.parse(at(2)), timestamps: true })).toBe(`${at(1)} one\n`);
  });
});
