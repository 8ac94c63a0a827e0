/** Packs a folder of plain files into a tar stream, which is how an OCI layout is sent to the API. */

import { open, readdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { BLOCK_BYTES, paddingOf } from "../../shared/tar/block.ts";
import { PLAIN_FILE, TAR_END, writeMember } from "../../shared/tar/write.ts";
import { toByteString } from "../../shared/text/byte-string.ts";

/**
 * Follows symbolic links, because some tools fill a layout with links into a cache.
 * @param only The paths of the files to pack, by default all.
 */
export async function tarOfFolder(
  root: string,
  only?: readonly string[],
): Promise<{ chunks: AsyncIterable<Buffer>; totalBytes: number }> {
  const files: { name: string; size: number }[] = [];
  for (const name of new Set(only ?? (await readdir(root, { recursive: true })))) {
    const found = await stat(join(root, name));
    if (found.isFile()) files.push({ name, size: found.size });
  }
  const totalBytes = files.reduce(
    (sum, { size }) => sum + BLOCK_BYTES + size + paddingOf(size),
    TAR_END.length,
  );
  async function* packed(): AsyncGenerator<Buffer> {
    for (const { name, size } of files) {
      await using file = await open(join(root, name));
      yield* writeMember(
        { ...PLAIN_FILE, name: toByteString(name), bodyBytes: size },
        file.createReadStream(),
      );
    }
    yield TAR_END;
  }
  return { chunks: packed(), totalBytes };
}
