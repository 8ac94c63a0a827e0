/** Takes one file out of a tar. */

import { GodwitError } from "../../../shared/error.ts";
import type { TarHeader } from "../../../shared/tar/header.ts";
import { readTar, type TarEntry } from "../../../shared/tar/read.ts";
import { toByteString } from "../../../shared/text/byte-string.ts";
import { pathOf } from "../image/tar-rewrite.ts";

const ZEROS = Buffer.alloc(2 ** 20);

function* zeros(bytes: number): Generator<Buffer> {
  for (let left = bytes; left > 0; left -= ZEROS.length)
    yield ZEROS.subarray(0, Math.min(left, ZEROS.length));
}

/** Yields the content of a regular file, with zeros for its holes. */
async function* contentOf({ body, header: { sparse } }: TarEntry): AsyncGenerator<Buffer> {
  if (sparse === undefined) return yield* body;
  const runs = sparse.runs.values();
  let [at, runEnd] = [0, 0];
  for await (let piece of body)
    while (piece.length > 0) {
      const run = at === runEnd ? runs.next().value : undefined;
      if (run !== undefined) {
        yield* zeros(run.offset - at);
        [at, runEnd] = [run.offset, run.offset + run.length];
      }
      const part = piece.subarray(0, runEnd - at);
      yield part;
      at += part.length;
      piece = piece.subarray(part.length);
    }
  yield* zeros(sparse.sizeBytes - at);
}

/** Returns the header of the member with this name, after it has yielded the content if that is a regular file. */
async function* memberOf(
  tar: AsyncIterable<Buffer>,
  name: string,
): AsyncGenerator<Buffer, TarHeader | undefined> {
  for await (const entry of readTar(tar, { where: "the backup", maxRuns: Infinity })) {
    if (pathOf(entry.header.name) !== name) continue;
    if (entry.header.type === "file") yield* contentOf(entry);
    return entry.header;
  }
  return undefined;
}

/**
 * Yields a file's content, and returns false if the tar does not have it.
 * @param open is called a second time for a hard link, whose content is stored under an earlier name
 */
export async function* fileOf(
  open: () => AsyncIterable<Buffer>,
  path: string,
): AsyncGenerator<Buffer, boolean> {
  let found = yield* memberOf(open(), pathOf(toByteString(path)));
  if (found?.type === "link") found = yield* memberOf(open(), pathOf(found.linkName));
  if (found === undefined) return false;
  if (found.type === "file") return true;
  throw new GodwitError(
    "invalid",
    "that is not a regular file; restore the container under another name to get it",
  );
}
