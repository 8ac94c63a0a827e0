/** Applies a plan's edits to its volume, and records the listing of the source. */

import { createReadStream, readlinkSync } from "node:fs";
import { gzipSync } from "node:zlib";

import { MAX_REQUEST_BYTES } from "../../../proto/contract/request-size.ts";
import { type FileEdit, type SourceFile, SourceFiles } from "../../../proto/gen/godwit/v1/source.ts";
import { GodwitError } from "../../../shared/error.ts";
import { kindOfContent } from "../../../shared/files/source-file.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { PATIENCE_MS, type SourcePlan } from "./compare.ts";
import type { Edit } from "./merge.ts";
import { localPath } from "./scan.ts";

/** A call carries less than twice this many bytes, and must fit into a NATS message. */
const PIECE_BYTES = 384 * 1024;
const BYTES_OF_AN_EDIT = 512;

async function* piecesOf(folder: string, edit: Edit): AsyncGenerator<FileEdit> {
  const { content, path, size } = edit.file;
  const [local, kind] = [localPath(folder, path), content === edit.expected ? "" : kindOfContent(content)];
  if (kind !== "file" || size === 0)
    return yield {
      ...edit,
      offset: 0,
      data: kind === "link" ? readlinkSync(local, "buffer") : Buffer.alloc(0),
    };
  let offset = 0;
  for await (const data of createReadStream(local, { highWaterMark: PIECE_BYTES, end: size - 1 })) {
    yield { ...edit, offset, data: data as Buffer };
    offset += (data as Buffer).length;
  }
  if (offset < size) throw new GodwitError("refused", `${local.toString()} has changed while it was sent`);
}

export async function sendEdits(
  api: ApiClient,
  { edits, folder, name }: SourcePlan,
  signal: AbortSignal,
): Promise<void> {
  const waiting: FileEdit[] = [];
  let bytes = 0;
  const flush = async (): Promise<void> => {
    signal.throwIfAborted();
    bytes = 0;
    if (waiting.length > 0) await api.call("editVolume", { name, edits: waiting.splice(0) }, PATIENCE_MS);
  };
  for (const edit of edits)
    for await (const piece of piecesOf(folder, edit)) {
      waiting.push(piece);
      bytes += piece.data.length + edit.file.path.length + BYTES_OF_AN_EDIT;
      if (bytes >= PIECE_BYTES) await flush();
    }
  await flush();
}

/** A listing that is too long is recorded as unknown, which loses nothing; see `guessedBase`. */
export async function recordSource(
  api: ApiClient,
  name: string,
  files: Iterable<SourceFile>,
  tell?: (line: string) => void,
): Promise<void> {
  const whole = gzipSync(SourceFiles.encode({ files: [...files] }).finish());
  const listing = whole.length < MAX_REQUEST_BYTES - 1_024 ? whole : Buffer.alloc(0);
  await api.call("setVolumeSource", { name, listing, createdAtMs: 0 });
  if (listing.length === 0)
    tell?.(
      `the list of files for the volume ${name} is too long to be stored: later applies delete nothing there, and may need --overwrite for your edits`,
    );
}
