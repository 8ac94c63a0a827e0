import { buffer } from "node:stream/consumers";

import * as fc from "fast-check";
import { extract, pack } from "tar-stream";
import { expect, test } from "vitest";

import { fromByteString, toByteString } from "../text/byte-string.ts";
import { checksumOf, type Field, FIELDS, putNumber, putText } from "./block.ts";
import { parseTime } from "./pax.ts";
import { readTar, TarScanner } from "./read.ts";
import { encodeTarHeader, PLAIN_FILE, TAR_END, type TarMember, writeMember } from "./write.ts";

async function* inChunks(tar: Buffer, bytes: number): AsyncGenerator<Buffer> {
  for (let at = 0; at < tar.length; at += bytes) yield Buffer.from(tar.subarray(at, at + bytes));
}

async function read(tar: Buffer, chunkBytes = 4_096) {
  const found = [];
  for await (const { body, header } of readTar(inChunks(tar, chunkBytes))) {
    const { mtime = String(header.mtimeSeconds) } = header.pax;
    found.push({ ...header, mtimeNs: parseTime(mtime), body: await buffer(body) });
  }
  return found;
}

const written = (file: Partial<TarMember> & { name: string; body: Buffer }): Promise<Buffer> =>
  buffer(writeMember({ ...PLAIN_FILE, ...file, bodyBytes: file.body.length }, [file.body]));

const bytes = (maxLength: number) => fc.uint8Array({ maxLength, size: "max" }).map((all) => Buffer.from(all));
const byteString = bytes(200).map((all) => `${all.toString("latin1")}x`);
const file = fc.record({
  name: byteString,
  linkName: byteString,
  mode: fc.nat(0o7777),
  uid: fc.nat(),
  gid: fc.nat(),
  mtimeNs: fc.oneof(
    fc.bigInt(-(2n ** 65n), 2n ** 65n),
    fc.integer().map((seconds) => BigInt(seconds) * 10n ** 9n),
  ),
  pax: fc.record({ "SCHILY.xattr.user.a": byteString }, { requiredKeys: [] }),
  body: bytes(1_100),
});

test("what is written is read again in chunks of any size, and the pieces are the archive", () =>
  fc.assert(
    fc.asyncProperty(
      fc.array(file, { maxLength: 3 }),
      fc.integer({ min: 1, max: 3_000 }),
      async (files, chunkBytes) => {
        const tar = Buffer.concat([...(await Promise.all(files.map(written))), TAR_END]);
        expect(await read(tar, chunkBytes)).toMatchObject(files);
        const [scanner, chunks] = [
          new TarScanner("the tar"),
          await Array.fromAsync(inChunks(tar, chunkBytes)),
        ];
        const pieces = chunks.flatMap((chunk) => Array.from(scanner.push(chunk), ({ raw }) => raw));
        expect(Buffer.concat(pieces).equals(tar)).toBe(true);
      },
    ),
  ));

test("a tar that ends anywhere within a member is refused", () =>
  fc.assert(
    fc.asyncProperty(file, fc.nat(), async (one, place) => {
      const tar = await written(one);
      await expect(read(tar.subarray(0, 1 + (place % (tar.length - 1))))).rejects.toThrow("truncated");
    }),
  ));

test("tar-stream, which earlier versions use, reads what is written here, and the other way round", () =>
  fc.assert(
    fc.asyncProperty(
      fc.array(fc.constantFrom("a", "b/", "ä", "long/".repeat(9)), { maxLength: 9 }),
      bytes(600),
      async (parts, body) => {
        const [name, packer, parser] = [`${parts.join("")}x`, pack(), extract()];
        packer.entry({ name }, body);
        packer.finalize();
        const ours = await read(await buffer(packer as AsyncIterable<Buffer>));
        expect(ours.map((one) => [fromByteString(one.name), one.body])).toEqual([[name, body]]);
        parser.end(await written({ name: toByteString(name), body }));
        const theirs = [];
        for await (const entry of parser)
          theirs.push([entry.header.name, await buffer(entry as AsyncIterable<Buffer>)]);
        expect(theirs).toEqual([[name, body]]);
      },
    ),
  ));

function blockWith(...changes: (readonly [Field, string])[]): Buffer {
  const block = encodeTarHeader({ ...PLAIN_FILE, name: "a", bodyBytes: 0 });
  for (const [field, text] of changes) putText(block, field, text);
  putNumber(block, FIELDS.checksum, checksumOf(block));
  return block;
}

test("a file stays a file if its long name is cut at a slash in the block", async () => {
  const one = { name: `${"a".repeat(99)}/b`, body: Buffer.alloc(0) };
  expect(await read(await written(one))).toMatchObject([{ ...one, type: "file" }]);
});

test("GNU's binary numbers are read, also negative ones", async () => {
  const block = blockWith([FIELDS.uid, "\x80\0\0\0\x01\0\0\0"], [FIELDS.mtime, "\xff".repeat(12)]);
  expect(await read(block)).toMatchObject([{ uid: 2 ** 24, mtimeSeconds: -1 }]);
});

test.each([
  ["size of a tar entry is not a number", blockWith([FIELDS.size, "\xc2\xef1234567890"])],
  ["size of a tar entry is not a number", blockWith([FIELDS.size, "-1000"])],
  ["unknown format", blockWith([FIELDS.magic, ""])],
  ["too large", blockWith([FIELDS.flag, "x"], [FIELDS.size, "77777777777"])],
  ["too large", Buffer.alloc(100 * 512, blockWith([FIELDS.flag, "L"]))],
])("a hostile header is refused at once: %s", async (message, tar) => {
  await expect(read(tar)).rejects.toThrow(message);
});
