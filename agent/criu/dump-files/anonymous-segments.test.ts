import { expect, test } from "vitest";

import { messageOf } from "./edited-message.ts";
import { anonymousSegments } from "./anonymous-segments.ts";
import { FILES_MAGIC, FileType, imageOf, MEMFD_MAGIC } from "./image-entries.ts";
import { MM_MAGIC } from "./pagemap-image.ts";

const SIZE = 0x10_0000;
const START = 0x7f00_0000_0000;
type Fields = Record<number, number | Uint8Array>;

/** Process 1 maps the segment plainly, and process 2 with these mappings. */
function segmentsWith(inode: Fields, ...mappings: Fields[]): ReturnType<typeof anonymousSegments> {
  const plain = { 1: START, 2: START + SIZE, 3: 0, 4: 9, 6: 0x01, 7: 1 << 14 };
  const memory = (own: Fields[]): Buffer =>
    imageOf(MM_MAGIC, [Buffer.concat(own.map((one) => messageOf({ 14: messageOf({ ...plain, ...one }) })))]);
  return anonymousSegments(
    imageOf(MEMFD_MAGIC, [messageOf({ 1: Buffer.from("/dev/zero"), 4: SIZE, 5: 77, 7: 3, ...inode })]),
    imageOf(FILES_MAGIC, [messageOf({ 1: FileType.memfd, 2: 9, 20: messageOf({ 5: 3 }) })]),
    new Map([
      [1, memory([{}])],
      [2, memory(mappings)],
    ]),
  );
}

test("an anonymous segment is found with the address at which each process maps it", () => {
  const mappers = [
    [1, START],
    [2, SIZE],
  ];
  expect(segmentsWith({}, { 1: SIZE, 2: 2 * SIZE })).toEqual([{ inode: 77, sizeBytes: SIZE, mappers }]);
});

test.for<[string, Fields, ...Fields[]]>([
  ["has a name", { 1: Buffer.from("pool") }, {}],
  ["has huge pages", { 8: 4 }, {}],
  ["is mapped in part", {}, { 2: START + SIZE / 2 }],
  ["is mapped from an offset", {}, { 3: 4096 }],
  ["is mapped twice by a process", {}, {}, { 1: SIZE, 2: 2 * SIZE }],
  ["is mapped privately", {}, { 6: 0x02 }],
  ["is locked", {}, { 6: 0x2001 }],
  ["is kept from children", {}, { 9: 1 << 10 }],
])("a segment is left to CRIU if it %s", ([, inode, ...mappings]) => {
  expect(segmentsWith(inode, ...mappings)).toEqual([]);
});
