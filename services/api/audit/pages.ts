/** Makes, thins out and searches the pages in which audit records are stored and sent. Pure. */

import { createHash } from "node:crypto";

import { BinaryReader } from "@bufbuild/protobuf/wire";

import {
  type AuditFilter,
  isWantedGap,
  isWantedRecord,
  joinedGaps,
} from "../../../proto/contract/audit-trail.ts";
import { encoded, type EncodedPart } from "../../../proto/encoded.ts";
import { AuditGap, AuditPage, AuditRecord, type AuditSegment } from "../../../proto/gen/godwit/v1/access.ts";
import { type Rewrite, SEGMENT_BYTES } from "./retention.ts";

/** Protobuf tag of AuditPage.records: field 1, length-delimited. */
const RECORDS_TAG = (1 << 3) | 2;

const bytesOf = (record: AuditRecord): number => encoded(AuditRecord, record).length;

export const digestOf = (bytes: Uint8Array): string => createHash("sha256").update(bytes).digest("hex");

/** Returns as many of the first records as fill a page. */
export function pageful(records: readonly AuditRecord[]): AuditRecord[] {
  let bytes = 0;
  const filling = records.findIndex((record) => (bytes += bytesOf(record)) >= SEGMENT_BYTES);
  return records.slice(0, filling < 0 ? undefined : filling + 1);
}

/** Makes the page that follows record `number`. It begins with a gap if records were dropped before there was an archive. */
export function pageAfter(number: number, records: AuditRecord[]): AuditPage {
  const [next] = records;
  if (next === undefined || next.number <= number + 1) return { records, gaps: [] };
  const gap = { first: number + 1, last: next.number - 1, reason: "age", names: [], untilMs: next.endedAtMs };
  return { records, gaps: [gap] };
}

/** Joins neighbouring pages, with gaps in place of the records that are dropped. */
export function rewritten(pages: readonly AuditPage[], { keepBytes, sinceMs }: Rewrite): AuditPage {
  const left = new Map(keepBytes);
  const records: AuditRecord[] = [];
  const gaps = pages.flatMap((page) => page.gaps);
  for (const record of pages.flatMap((page) => page.records).reverse()) {
    const { endedAtMs, number, who } = record;
    const room = left.get(who);
    if (room !== undefined) left.set(who, room - bytesOf(record));
    if (endedAtMs >= sinceMs && (left.get(who) ?? 0) >= 0) records.push(record);
    else gaps.push({ first: number, last: number, reason: "share", names: [who], untilMs: endedAtMs });
  }
  const joined: AuditGap[] = [];
  for (const one of gaps.sort((a, b) => a.first - b.first)) {
    // Expired gaps lose their names and reasons, so that they merge into one gap.
    const gap = one.untilMs < sinceMs ? { ...one, reason: "age", names: [] } : one;
    const both = joinedGaps(joined.at(-1), gap);
    if (both === undefined) joined.push(gap);
    else joined[joined.length - 1] = both;
  }
  return { records: records.reverse(), gaps: joined };
}

/** Encodes a page that is not empty, and describes it for the archive's index. */
export function segmentOf(
  { gaps, records }: AuditPage,
  revision: number,
): { segment: AuditSegment; bytes: Uint8Array } {
  const usage = new Map(gaps.flatMap(({ names }) => names.map((name) => [name, 0])));
  const parts = records.map((record) => {
    const bytes = encoded(AuditRecord, record);
    usage.set(record.who, (usage.get(record.who) ?? 0) + bytes.length);
    return { tag: RECORDS_TAG, bytes };
  });
  const bytes = encoded(AuditPage, { records: [], gaps }, parts);
  const times = records.map(({ endedAtMs }) => endedAtMs);
  const segment = {
    first: Math.min(records[0]?.number ?? Infinity, gaps[0]?.first ?? Infinity),
    last: Math.max(records.at(-1)?.number ?? 0, gaps.at(-1)?.last ?? 0),
    revision,
    digest: digestOf(bytes),
    bytes: bytes.length,
    oldestMs: times.length === 0 ? 0 : Math.min(...times),
    newestMs: Math.max(...times, ...gaps.map(({ untilMs }) => untilMs)),
    usage: Array.from(usage, ([name, bytes]) => ({ name, bytes })),
  };
  return { segment, bytes };
}

export interface Range extends AuditFilter {
  readonly untilNumber: number;
}

/** Returns the part of an encoded page that a filter asks for. It decodes only records that contain the filter's texts. */
export function wantedOf(page: Uint8Array, filter: Range): Uint8Array {
  const { afterNumber, untilNumber } = filter;
  const isWanted = (record: AuditRecord): boolean =>
    record.number <= untilNumber && isWantedRecord(record, filter);
  const texts = [filter.who, filter.call, filter.result, filter.about].flatMap((text) =>
    text === undefined ? [] : [Buffer.from(text)],
  );
  const reader = new BinaryReader(Buffer.from(page.buffer, page.byteOffset, page.length));
  const gaps: AuditGap[] = [];
  const parts: EncodedPart[] = [];
  while (reader.pos < reader.len) {
    const tag = reader.uint32();
    const bytes = reader.bytes() as Buffer;
    if (tag !== RECORDS_TAG) gaps.push(AuditGap.decode(bytes));
    else if (texts.every((text) => bytes.includes(text)) && isWanted(AuditRecord.decode(bytes)))
      parts.push({ tag, bytes });
  }
  const wanted = gaps
    .filter((gap) => gap.first <= untilNumber && isWantedGap(gap, filter))
    .map((gap) => ({
      ...gap,
      first: Math.max(gap.first, afterNumber + 1),
      last: Math.min(gap.last, untilNumber),
    }));
  return encoded(AuditPage, { records: [], gaps: wanted }, parts);
}
