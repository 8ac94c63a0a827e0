import { randomBytes } from "node:crypto";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { open } from "node:fs/promises";
import { tmpdir } from "node:os";

import { expect, test } from "vitest";

import { hashBlocks, hashFileBlocks } from "./block-hash.ts";
import { PageHasher } from "./page-hash.ts";

const content = randomBytes(300_001);

test.each([4096, 65_536, 200_000])("blocks of %i bytes have the digests of xxHash itself", async (size) => {
  const expected = [];
  for (let at = 0; at < content.byteLength; at += size)
    expected.push(
      ...Object.values(new PageHasher(content).digest(at, Math.min(size, content.byteLength - at))),
    );
  expect([...hashBlocks(content, size)]).toEqual(expected);
});

test.each([4096, 200_000])("a file is hashed in blocks of %i bytes, up to its end", async (size) => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-hash-`);
  writeFileSync(`${folder.path}/file`, content);
  await using file = await open(`${folder.path}/file`);
  const part = { descriptor: file.fd, position: 1000, length: 1_000_000 };
  const rest = content.subarray(1000);
  const expected = { digests: hashBlocks(rest, size), bytesRead: rest.byteLength };
  expect(await hashFileBlocks(part, size)).toEqual(expected);
  const into = Buffer.alloc(part.length);
  expect(await hashFileBlocks(part, size, into)).toEqual(expected);
  expect(into.subarray(0, rest.byteLength).equals(rest)).toBe(true);
});

test("a read that fails is an error", async () => {
  await expect(hashFileBlocks({ descriptor: -1, position: 0, length: 1 }, 4096)).rejects.toThrow("EBADF");
});
