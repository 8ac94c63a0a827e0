import { expect, test } from "vitest";

import { paddingOf } from "../../../shared/tar/block.ts";
import { entryOf } from "./entries.ts";
import { encodeTarHeader, TAR_END, type TarMember } from "../../../shared/tar/write.ts";
import { readTar } from "../../../shared/tar/read.ts";

const ROOM = { size: 124, mtime: 136, devmajor: 329 } as const;
const PLAIN: TarMember = {
  name: "a",
  type: "file",
  mode: 0o644,
  uid: 0,
  gid: 0,
  mtimeNs: 0n,
  bodyBytes: 0,
  pax: {},
};

/** Returns the last block of the member's header, with other bytes in one field and a correct checksum. */
function changed(member: Partial<TarMember>, at: number, bytes: Buffer | string): Buffer {
  const header = encodeTarHeader({ ...PLAIN, ...member }).subarray(-512);
  header.set(Buffer.from(bytes as string, "latin1"), at);
  header.fill(0x20, 148, 156);
  const sum = header.reduce((total, byte) => total + byte, 0);
  header.write(`${sum.toString(8).padStart(6, "0")}\0 `, 148, "latin1");
  return header;
}

async function read(tar: Buffer): Promise<string[]> {
  async function* once(): AsyncGenerator<Buffer> {
    yield tar;
  }
  const seen: string[] = [];
  for await (const { body, header } of readTar(once())) {
    const entry = entryOf(header);
    let bytes = 0;
    for await (const piece of body) bytes += piece.byteLength;
    seen.push(`${entry.kind} ${header.name} ${bytes}`);
  }
  return seen;
}

test("a folder with a size has no content, as some archivers write it", async () => {
  const file = Buffer.concat([
    encodeTarHeader({ ...PLAIN, name: "b", bodyBytes: 3 }),
    Buffer.from("abc"),
    Buffer.alloc(paddingOf(3)),
  ]);
  const folder = changed({ type: "directory" }, ROOM.size, "00000001000\0");
  expect(await read(Buffer.concat([folder, file, TAR_END]))).toEqual(["directory a/ 0", "file b 3"]);
});

test.each<[string, Buffer]>([
  ["a size that is no number", changed({}, ROOM.size, "\xc2\xef1234567890")],
  ["a time that is no number", changed({}, ROOM.mtime, "never\0")],
  ["a time beyond all calendars", changed({}, ROOM.mtime, "\x80\0\0\0\xff\xff\xff\xff\xff\xff\xff\xff")],
  ["a device without a number", changed({ type: "character" }, ROOM.devmajor, "\xc2\0\0\0\0\0\0\0")],
])("%s is refused at once", async (_, header) => {
  await expect(read(Buffer.concat([header, Buffer.alloc(4_096, 1), TAR_END]))).rejects.toMatchObject({
    name: "GodwitError",
    code: "corrupt",
  });
});
