/** Fuzzes the records of a migration stream and a stored checkpoint, with the body of each kind. */

import { decodePaths, encodePaths, splitPath } from "../../../agent/runtime/layer/paths.ts";
import { HeldIndex } from "../../../agent/migration/held-memory/held-index.ts";
import { decodePageRun, encodePageRun, pagemapFileOf } from "../../../agent/migration/pages/page-run.ts";
import { decodeWanted, encodeWanted } from "../../../agent/migration/postcopy/wanted-pages.ts";
import { encodeRecordHeader, readRecords } from "../../../agent/stream/records.ts";
import { CheckpointDescription, RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { atOnce, awaitOrRefuse, holds, inPieces, readOrRefuse, sameText, type Target } from "../target.ts";

const HEAD_BYTES = 16;

function checkBody(kind: RecordKind, name: string, body: Buffer): void {
  switch (kind) {
    case RecordKind.PAGES: {
      const head = body.subarray(0, HEAD_BYTES);
      const run = decodePageRun(head, body.byteLength - head.byteLength);
      if (run !== undefined)
        holds(encodePageRun(run).equals(head), "a run of pages is written as it was read");
      holds(!/[/\0]/.test(pagemapFileOf(name) ?? ""), "a page map is a file of the image's folder");
      break;
    }
    case RecordKind.HELD_PAGES: {
      const index = new HeldIndex();
      if (!index.decode("1-7", body)) break;
      const again = new HeldIndex();
      for (const run of index.runs())
        holds(again.decode(run.space, index.encode(run)), "an offer is read again");
      sameText([...again.runs()], [...index.runs()], "an offer is written as it was read");
      break;
    }
    case RecordKind.MISSING_PAGES:
    case RecordKind.AWAITED_PAGES: {
      const runs = readOrRefuse(() => decodeWanted(body));
      if (runs !== undefined)
        holds(encodeWanted(runs).equals(body), "a page request is written as it was read");
      break;
    }
    case RecordKind.LAYER_DELETIONS:
      holds(encodePaths(decodePaths(body)).equals(body), "paths are written as they were read");
      for (const path of decodePaths(body)) readOrRefuse(() => splitPath(path));
      break;
    default:
      break;
  }
}

const record = (kind: RecordKind, name: string, body: Uint8Array): Buffer =>
  Buffer.concat([encodeRecordHeader({ kind, name, length: body.byteLength }), body]);

export const target: Target = {
  check: async (input) => {
    await awaitOrRefuse(async () => {
      for await (const { body, header } of readRecords(inPieces(input))) {
        const pieces: Uint8Array[] = [];
        for await (const piece of body) pieces.push(piece);
        const whole = Buffer.concat(pieces);
        holds(whole.byteLength === header.length, "a record is as long as it says");
        holds(!/[/\0]/.test(header.name) && header.name !== "..", "a name leads out of no folder");
        checkBody(header.kind, header.name, whole);
      }
    });
  },
  seeds: () => {
    const end = encodeRecordHeader({ kind: RecordKind.END });
    const offer = new HeldIndex();
    for (const page of [3, 4, 700]) offer.set("1-7", page, Uint32Array.of(1, 2, 3, page), 0, page);
    const held = [...offer.runs()].map((run) => record(RecordKind.HELD_PAGES, run.space, offer.encode(run)));
    const description = CheckpointDescription.encode(CheckpointDescription.fromPartial({})).finish();
    const run = (kind: "content" | "following" | "gone" | "held", pages: number): Buffer =>
      encodePageRun({ address: 0x7f00_0000_0000, pages, kind });
    const all = [
      record(RecordKind.PAGES, "1-7", Buffer.concat([run("content", 1), Buffer.alloc(4_096, 1)])),
      record(RecordKind.PAGES, "1-7", run("held", 9)),
      record(RecordKind.PAGES, "2-7", run("gone", 9)),
      record(RecordKind.ROUND_END, "last", Buffer.alloc(0)),
      record(RecordKind.LAYER_DELETIONS, "", encodePaths(["etc/old", "var/n\xff"])),
      record(RecordKind.MISSING_PAGES, "1-7", encodeWanted([{ address: 4_096, pages: 3 }])),
      record(RecordKind.DESCRIPTION, "", description),
      ...held,
    ];
    return [...all, Buffer.concat(all)].map((some) => atOnce(Buffer.concat([some, end])));
  },
};
