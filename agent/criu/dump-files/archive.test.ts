import { expect, test } from "vitest";

import { filesInArchive } from "./archive.ts";
import { words } from "./image-entries.ts";

const part = (kind: number, number: number, text: string, bytes = text.length, high = 0): Buffer =>
  Buffer.concat([words(kind, number, bytes, high), Buffer.from(text)]);

test("parts have the names that CRIU gives their files", () => {
  const parts = filesInArchive(Buffer.concat([part(1, 26, "thread"), part(2, 26, "")]));
  expect(Array.from(parts, ([name, content]) => `${name} ${content.toString()}`)).toEqual([
    "core-26.img thread",
    "tcp-stream-1a.img ",
  ]);
});

test.for([
  ["twice", Buffer.concat([part(1, 2, "a"), part(1, 2, "b")])],
  ["cut short", part(1, 2, "a", 2)],
  ["cut short", part(1, 2, "a", 1, 0xffff_ffff)],
  ["cut short", part(1, 2, "").subarray(0, 15)],
  ["unknown kind", part(0, 0, "")],
] as const)("an archive that CRIU could read otherwise is refused: %s", ([why, archive]) => {
  expect(() => filesInArchive(archive)).toThrow(why);
});
