/** Reads a checkpoint together with those that it builds upon. */

import { RecordKind } from "../../proto/gen/godwit/v1/stream.ts";
import { PAGE_RUN_HEAD_BYTES } from "../migration/pages/page-run.ts";
import { readRecords, type StreamRecord } from "../stream/records.ts";
import { NO_BASE, readSealedFile, type SealedFile } from "./sealed-file.ts";

/**
 * Joins the files of a checkpoint, beginning with the full one, into one stream. Every file contributes the
 * container's files and memory that were new at its time, as rounds. What CRIU and the agent recorded about
 * the moment of the checkpoint comes from the last file only.
 *
 * Earlier files' records of removed pages are left out: the last file lists every page again that was once
 * sent and no longer exists.
 */
export async function* readChain(
  files: readonly Omit<SealedFile, "base">[],
): AsyncGenerator<StreamRecord, void, undefined> {
  let base: Uint8Array = NO_BASE;
  for (const [at, file] of files.entries()) {
    let salt: Uint8Array = NO_BASE;
    const records = readRecords(readSealedFile({ ...file, base }, (own) => void (salt = own)));
    if (at === files.length - 1) yield* records;
    else yield* roundsOf(records);
    base = salt;
  }
}

/** Passes on only those records of an earlier checkpoint that later ones build upon. */
async function* roundsOf(
  records: AsyncIterable<StreamRecord>,
): AsyncGenerator<StreamRecord, void, undefined> {
  let hasPages = false;
  for await (const record of records) {
    const { kind, length } = record.header;
    switch (kind) {
      case RecordKind.LAYER:
      case RecordKind.LAYER_DELETIONS:
      case RecordKind.LOG:
      case RecordKind.SEGMENT:
      case RecordKind.SEGMENT_PAGES:
        yield record;
        break;
      case RecordKind.PAGES:
        if (length === PAGE_RUN_HEAD_BYTES) break;
        hasPages = true;
        yield record;
        break;
      case RecordKind.ROUND_END:
        // The name is removed, since only the last file may mark a round as the last one of the whole stream.
        if (hasPages) yield { ...record, header: { ...record.header, name: "" } };
        hasPages = false;
        break;
      default:
        break;
    }
  }
}
