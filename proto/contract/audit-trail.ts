/** Rules of the audit trail that the state machine, the API and the command share. Pure. */

import type { AuditGap, AuditRecord, AuditRequest, AuditSegment } from "../gen/godwit/v1/access.ts";

/** A read-only view of the audit trail. */
export interface Trail {
  readonly ended: readonly AuditRecord[];
  readonly open: readonly AuditRecord[];
  readonly archive?: { readonly revision: number; readonly segments: readonly Segment[] } | undefined;
}
export interface Segment extends Readonly<Omit<AuditSegment, "usage">> {
  readonly usage: readonly Readonly<AuditSegment["usage"][number]>[];
}

export const EMPTY_TRAIL: Trail = { ended: [], open: [] };

export const lastArchived = ({ archive }: Trail): number => archive?.segments.at(-1)?.last ?? 0;
export const lastNumber = (trail: Trail): number => trail.ended.at(-1)?.number ?? lastArchived(trail);

/** The two hashes, the times and the other short fields of a record take about this many bytes. */
const FIXED_BYTES = 220;

/** Estimates the size of a record without encoding it. */
export const weightOf = ({ about, error }: AuditRecord): number => FIXED_BYTES + about.length + error.length;

export type AuditFilter = Pick<AuditRequest, "about" | "afterNumber" | "call" | "result" | "sinceMs" | "who">;

/** A call that has not ended has no number yet, so it comes after every record. */
export const isWantedRecord = (record: AuditRecord, filter: AuditFilter): boolean =>
  (record.number === 0 || record.number > filter.afterNumber) &&
  (record.number === 0 || Math.max(record.atMs, record.endedAtMs) >= filter.sinceMs) &&
  record.who === (filter.who ?? record.who) &&
  record.call === (filter.call ?? record.call) &&
  record.result === (filter.result ?? record.result) &&
  record.about.includes(filter.about ?? "");

/** Whether the gap may have held records that the filter asks for. */
export const isWantedGap = ({ last, names, untilMs }: AuditGap, filter: AuditFilter): boolean =>
  last > filter.afterNumber &&
  untilMs >= filter.sinceMs &&
  (filter.who === undefined || names.length === 0 || names.includes(filter.who));

/** Joins two gaps that follow each other and have the same reason. Undefined means that they stay apart. */
export function joinedGaps(before: AuditGap | undefined, gap: AuditGap): AuditGap | undefined {
  if (before?.reason !== gap.reason || before.last + 1 !== gap.first) return undefined;
  const names = [...new Set([...before.names, ...gap.names])];
  return { ...gap, first: before.first, names, untilMs: Math.max(before.untilMs, gap.untilMs) };
}
