import { randomFillSync } from "node:crypto";

import koffi from "koffi";
import { expect, test } from "vitest";

import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { ProcessMemory } from "../../memory/process-memory.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { BulkThreads } from "../../native/bulk-threads.ts";
import { encodeRecordHeader, readRecords } from "../../stream/records.ts";
import { senderInto } from "../../stream/testing/kept-sender.ts";
import { PageCopier } from "./page-copier.ts";
import { PageLedger } from "./page-ledger.ts";
import { decodePageRun, PAGE_RUN_HEAD_BYTES } from "./page-run.ts";
import { PageWriter } from "./page-writer.ts";

const PAGES = 2_000;

/** Applies the records to a copy of the memory that begins at `base`. */
async function apply(pieces: readonly Uint8Array[], copy: Buffer, base: number): Promise<void> {
  const stream = ReadableStream.from([...pieces, encodeRecordHeader({ kind: RecordKind.END })]);
  for await (const { body, header } of readRecords(stream)) {
    const whole = Buffer.concat(await Array.fromAsync(body));
    const run = decodePageRun(whole.subarray(0, PAGE_RUN_HEAD_BYTES), header.length - PAGE_RUN_HEAD_BYTES);
    if (run !== undefined) whole.copy(copy, run.address - base, PAGE_RUN_HEAD_BYTES);
  }
}

test.each([0, 1, 4])("with %i threads, changed pages are sent and unreadable ones named", async (threads) => {
  const room = randomFillSync(Buffer.allocUnsafeSlow((PAGES + 1) * PAGE_BYTES));
  const start = Number(koffi.address(room));
  const base = Math.ceil(start / PAGE_BYTES) * PAGE_BYTES;
  const content = room.subarray(base - start, base - start + PAGES * PAGE_BYTES);
  // No process has memory at the lowest addresses.
  const nowhere = { address: PAGE_BYTES, pages: 2 };
  const runs = [
    { address: base, pages: 300 },
    nowhere,
    { address: base + 300 * PAGE_BYTES, pages: PAGES - 300 },
  ];
  using memory = ProcessMemory.open(process.pid);
  const pieces: Uint8Array[] = [];
  const copier = new PageCopier(senderInto(pieces), undefined, new PageLedger(), new BulkThreads(threads));
  const copy = Buffer.alloc(content.byteLength);
  const round = async (): Promise<number> => {
    const writer = new PageWriter(copier.sender);
    expect(await copier.send(memory!, runs, writer, new AbortController().signal)).toEqual([nowhere]);
    await apply(pieces.splice(0), copy, base);
    expect(copy.equals(content)).toBe(true);
    return writer.contentPages;
  };
  expect([await round(), await round()]).toEqual([PAGES, 0]);
  for (const page of [0, 255, 256, 299, 300, PAGES - 1]) content[page * PAGE_BYTES + 4_095]! ^= 1;
  expect(await round()).toBe(6);
});
