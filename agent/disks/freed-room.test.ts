import { expect, test } from "vitest";

import { FreedRoom, keptBytesFor } from "./freed-room.ts";

const MIB = 2 ** 20;
const room = (fileMib: number, usedMib: number): { fileBytes: number; usedBytes: number } => ({
  fileBytes: fileMib * MIB,
  usedBytes: usedMib * MIB,
});

test("a file keeps less freed room as the host fills", () => {
  expect([1_000_000, 1_600, 0].map((mib) => keptBytesFor(mib * MIB) / MIB)).toEqual([2_048, 100, 0]);
});

test("room that a program has reserved and not written does not hide freed room", () => {
  const freed = new FreedRoom();
  expect(freed.exceeds(100 * MIB, room(500, 5_500))).toBe(false);
  expect(freed.exceeds(100 * MIB, room(500, 5_400))).toBe(false);
  expect(freed.exceeds(100 * MIB, room(500, 5_399))).toBe(true);
});

test("a surplus that a trim cannot remove causes no further trims", () => {
  const freed = new FreedRoom();
  expect(freed.exceeds(0, room(150, 100))).toBe(true);
  freed.trimmed(room(150, 100));
  expect(freed.exceeds(0, room(152, 100))).toBe(false);
  expect(freed.exceeds(0, room(152, 90))).toBe(true);
});
