import { execFileSync } from "node:child_process";
import { randomBytes } from "node:crypto";
import { mkdtempSync, openSync, closeSync, readFileSync, rmSync, truncateSync, writeSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";

import type { TarHeader } from "../../../shared/tar/header.ts";
import { SPARSE_MAP, SPARSE_SIZE } from "../../../shared/tar/pax.ts";
import { readTar } from "../../../shared/tar/read.ts";
import { rewriteTar } from "./tar-rewrite.ts";

const SIZE = 64 * 2 ** 20;

async function* pieces(data: Buffer, size: number): AsyncGenerator<Buffer> {
  for (let from = 0; from < data.length; from += size) yield data.subarray(from, from + size);
}

test.each([
  ["GNU's own format", ["--format=gnu"]],
  ["PAX format 0.1", ["--format=posix", "--sparse-version=0.1"]],
  ["PAX format 1.0, as vzdump writes it", ["--format=posix", "--sparse-version=1.0"]],
])("sparse files of GNU tar keep their holes: %s", async (_, options) => {
  const folder = mkdtempSync(join(tmpdir(), "godwit-sparse-"));
  try {
    const file = openSync(join(folder, "lastlog"), "w");
    const data = randomBytes(4096);
    // More runs than fit into one header block of either format.
    const offsets = Array.from({ length: 40 }, (_, index) => (index + 1) * 2 ** 20);
    for (const offset of offsets) writeSync(file, data, 0, data.length, offset);
    closeSync(file);
    truncateSync(join(folder, "lastlog"), SIZE);
    execFileSync("tar", ["-C", folder, "--sparse", ...options, "-cf", join(folder, "tar"), "lastlog"]);
    const tar = readFileSync(join(folder, "tar"));
    for (const size of [700, tar.length]) {
      const changed = Buffer.concat(await Array.fromAsync(rewriteTar(pieces(tar, size), "the archive")));
      const [first, ...others] = await Array.fromAsync(readTar(pieces(changed, 10_000)));
      const [byteOffset, { bodyBytes, name, pax } = {} as Partial<TarHeader>] = [
        first?.byteOffset,
        first?.header,
      ];
      expect([name, others, pax?.[SPARSE_SIZE]]).toEqual(["lastlog", [], String(SIZE)]);
      const found = Buffer.alloc(SIZE);
      const numbers = (pax?.[SPARSE_MAP] ?? "").split(",").map(Number);
      let at = byteOffset ?? 0;
      for (let index = 0; index < numbers.length; index += 2) {
        const [offset = 0, length = 0] = numbers.slice(index, index + 2);
        changed.copy(found, offset, at, at + length);
        at += length;
      }
      expect(at - (byteOffset ?? 0)).toBe(bodyBytes);
      expect(bodyBytes).toBeLessThan(2 ** 20);
      const expected = Buffer.alloc(SIZE);
      for (const offset of offsets) data.copy(expected, offset);
      expect(found.equals(expected)).toBe(true);
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
});
