/** Takes one file out of a tar. */

import { GodwitError } from "../../../shared/error.ts";
import { type TarMember, TarScanner } from "../image/tar-members.ts";
import { pathOf } from "../image/tar-rewrite.ts";

const ZEROS = Buffer.alloc(2 ** 20);

function* zeros(bytes: number): Generator<Buffer> {
  for (let left = bytes; left > 0; left -= ZEROS.length)
    yield ZEROS.subarray(0, Math.min(left, ZEROS.length));
}

/** Yields the member with this name, and then its content with the padding. */
async function* memberOf(tar: AsyncIterable<Buffer>, name: string): AsyncGenerator<TarMember | Buffer> {
  const scanner = new TarScanner(Infinity);
  let isFound = false;
  for await (const chunk of tar)
    for (const { isContent, member, raw } of scanner.push(chunk)) {
      if (isFound && !isContent) return;
      if (isFound) yield raw;
      else if (member !== undefined && pathOf(member.name) === name) {
        isFound = true;
        yield member;
      }
    }
}

/** Yields the content of a regular file, with zeros for its holes. */
async function* contentOf(
  { bodyBytes, sparse }: TarMember,
  pieces: AsyncIterator<unknown>,
): AsyncGenerator<Buffer> {
  let [at, piece]: [number, Buffer] = [0, Buffer.alloc(0)];
  for (const { length, offset } of sparse?.runs ?? [{ offset: 0, length: bodyBytes }]) {
    yield* zeros(offset - at);
    for (at = offset; at < offset + length;) {
      if (piece.length === 0) {
        const next = await pieces.next();
        if (next.done === true) throw new GodwitError("refused", "the backup ends in the middle of the file");
        piece = next.value as Buffer;
      }
      const part = piece.subarray(0, offset + length - at);
      yield part;
      at += part.length;
      piece = piece.subarray(part.length);
    }
  }
  yield* zeros((sparse?.sizeBytes ?? at) - at);
}

/**
 * Yields a file's content, and returns false if the tar does not have it.
 * @param open is called a second time for a hard link, whose content is stored under an earlier name
 */
export async function* fileOf(
  open: () => AsyncIterable<Buffer>,
  path: string,
): AsyncGenerator<Buffer, boolean> {
  let name = pathOf(Buffer.from(path).toString("latin1"));
  for (const followsLink of [true, false]) {
    const pieces = memberOf(open(), name);
    try {
      const first = await pieces.next();
      if (first.done === true) return false;
      const member = first.value as TarMember;
      if (member.type === "0" || member.sparse !== undefined) {
        yield* contentOf(member, pieces);
        return true;
      }
      if (member.type !== "1" || !followsLink) break;
      name = pathOf(member.link);
    } finally {
      await pieces.return(undefined);
    }
  }
  throw new GodwitError(
    "invalid",
    "that is not a regular file; restore the container under another name to get it",
  );
}
