/** Writes records to the stream of a migration or checkpoint. */

import { closeSync, openSync, readSync } from "node:fs";

import { RecordKind } from "../../proto/gen/godwit/v1/stream.ts";
import { encodeRecordHeader } from "./records.ts";
import type { ImageSender } from "./sender.ts";

/** The target stores one piece while the next is read, so a small one lets it begin early. */
const PIECE_BYTES = 128 * 1024;

type Body = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

/** Writes a body of unknown length in pieces, ended by an empty record. Returns the size of the body in bytes. */
export async function writePieces(
  writer: Pick<RecordWriter, "write">,
  kind: RecordKind,
  pieces: Body,
  name = "",
): Promise<number> {
  let bytes = 0;
  for await (const piece of pieces) {
    if (piece.byteLength === 0) continue;
    bytes += piece.byteLength;
    await writer.write(kind, piece, name);
  }
  await writer.write(kind, new Uint8Array(0), name);
  return bytes;
}

export class RecordWriter {
  readonly #sender: ImageSender;
  #piece: Buffer | undefined;

  constructor(sender: ImageSender) {
    this.#sender = sender;
  }

  async write(kind: RecordKind, body: Uint8Array, name = ""): Promise<void> {
    await this.#sender.write(encodeRecordHeader({ kind, length: body.byteLength, name }));
    if (body.byteLength > 0) await this.#sender.write(body);
  }

  /** Writes one record whose body is all of the pieces. */
  async writeTogether(kind: RecordKind, pieces: readonly Uint8Array[], name: string): Promise<void> {
    const length = pieces.reduce((sum, { byteLength }) => sum + byteLength, 0);
    for (const piece of [encodeRecordHeader({ kind, length, name }), ...pieces])
      await this.#sender.write(piece);
  }

  writePieces(kind: RecordKind, pieces: Body, name = ""): Promise<number> {
    return writePieces(this, kind, pieces, name);
  }

  /**
   * Writes the files of a dump, which lie on a tmpfs. CRIU makes one for each TCP connection, and clients are
   * waiting, so small files are joined before they are sent.
   */
  async writeFiles(folder: string, names: readonly string[]): Promise<void> {
    const piece = (this.#piece ??= Buffer.allocUnsafe(PIECE_BYTES));
    const kind = RecordKind.IMAGE_FILE;
    let together: Uint8Array[] = [];
    let bytes = 0;
    const send = async (): Promise<void> => {
      await this.#sender.write(Buffer.concat(together));
      [together, bytes] = [[], 0];
    };
    for (const name of names) {
      const file = openSync(`${folder}/${name}`, "r");
      try {
        // On a tmpfs only the last read of a file is short.
        for (let length = PIECE_BYTES; length === PIECE_BYTES;) {
          length = readSync(file, piece);
          if (length === 0) break;
          together.push(encodeRecordHeader({ kind, length, name }), Buffer.from(piece.subarray(0, length)));
          if ((bytes += length) >= PIECE_BYTES) await send();
        }
      } finally {
        closeSync(file);
      }
      together.push(encodeRecordHeader({ kind, name }));
    }
    await send();
  }

  async end(): Promise<void> {
    await this.write(RecordKind.END, new Uint8Array(0));
  }
}
