/** Reads the audit trail: first from the archive, then what still waits in the state. */

import { GodwitError } from "../../../shared/error.ts";
import { lastArchived, lastNumber, type Segment } from "../../../proto/contract/audit-trail.ts";
import { encoded } from "../../../proto/encoded.ts";
import { AuditPage, AuditRecord, type AuditRequest } from "../../../proto/gen/godwit/v1/access.ts";
import { type Changing, follow } from "../follow.ts";
import type { AuditArchive } from "./archive.ts";
import { pageAfter, pageful, type Range, wantedOf } from "./pages.ts";

const READ_AHEAD = 8;

type Source = Pick<AuditArchive, "read" | "trail">;

/** A filter by caller never skips the first segment, because it has the gap of expired records, which lists no callers. */
const mayMatch = ({ first, last, newestMs, usage }: Segment, range: Range): boolean =>
  last > range.afterNumber &&
  first <= range.untilNumber &&
  newestMs >= range.sinceMs &&
  (range.who === undefined || first === 1 || usage.some(({ name }) => name === range.who));

const matchesWhole = ({ first, last, oldestMs }: Segment, range: Range): boolean =>
  first > range.afterNumber &&
  last <= range.untilNumber &&
  oldestMs >= range.sinceMs &&
  (range.who ?? range.call ?? range.result ?? range.about) === undefined;

const unreadable = (cause: unknown): never => {
  if (cause instanceof GodwitError) throw cause;
  throw new GodwitError("unavailable", "cannot read the audit trail: check nats-server and try again", {
    cause,
  });
};

/** Yields encoded pages. The archive changes meanwhile, so each step looks up where the next number is by now. */
async function* pagesIn(source: Source, range: Range): AsyncGenerator<Uint8Array> {
  let rest = range;
  const passed = (afterNumber: number): Range => ({ ...range, afterNumber });
  while (rest.afterNumber < range.untilNumber) {
    const { trail } = source;
    const after = rest.afterNumber;
    if (after >= lastArchived(trail)) {
      const records = pageful(trail.ended.slice(Math.max(0, after + 1 - (trail.ended[0]?.number ?? 0))));
      yield wantedOf(encoded(AuditPage, pageAfter(after, records)), rest);
      rest = passed(records.at(-1)?.number ?? range.untilNumber);
      continue;
    }
    const segments = (trail.archive?.segments ?? []).values().filter((one) => mayMatch(one, rest));
    const next = segments.take(READ_AHEAD).toArray();
    if (next.length === 0) rest = passed(lastArchived(trail));
    const pages = await Promise.all(next.map((segment) => source.read(segment))).catch(unreadable);
    for (const [at, segment] of next.entries()) {
      const page = pages[at];
      if (page === undefined) break;
      yield matchesWhole(segment, rest) ? page : wantedOf(page, rest);
      rest = passed(segment.last);
    }
  }
}

async function* pagesOf(
  source: Source,
  scheduler: Changing,
  request: AuditRequest,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array> {
  let { afterNumber } = request;
  const newest = (): number => lastNumber(source.trail);
  if (afterNumber > newest()) yield encoded(AuditPage, { records: [], gaps: [], endsAt: newest() });
  for await (const _ of follow(scheduler, signal, newest, { key: String, last: () => !request.follow })) {
    // The range and the open calls are read in the same tick, so each call is listed once, as open or as ended.
    const range = { ...request, afterNumber, untilNumber: newest() };
    let open = request.follow ? [] : [...source.trail.open];
    yield* pagesIn(source, range);
    afterNumber = Math.max(afterNumber, range.untilNumber);
    while (open.length > 0) {
      const records = pageful(open);
      yield wantedOf(encoded(AuditPage, { records, gaps: [] }), range);
      open = open.slice(records.length);
    }
  }
}

/** Answers the call `Audit`. */
export async function* readTrail(
  source: Source,
  scheduler: Changing,
  request: AuditRequest,
  signal: AbortSignal,
): AsyncGenerator<AuditRecord> {
  for await (const page of pagesOf(source, scheduler, request, signal)) {
    if (request.pages !== true) yield* AuditPage.decode(page).records;
    else if (page.length > 0)
      yield AuditRecord.create({ page: Buffer.from(page.buffer, page.byteOffset, page.length) });
  }
}
