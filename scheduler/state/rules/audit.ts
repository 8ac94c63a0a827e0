/**
 * Commands of the audit trail. A call is open from its beginning, and joins the chain when it ends. Its record stays in
 * the state until the leader has written it to the archive (services/api/audit). The state keeps only the archive's index.
 */

import { hashOfRecord } from "../../../proto/contract/audit-chain.ts";
import { lastArchived, lastNumber, weightOf } from "../../../proto/contract/audit-trail.ts";
import type {
  AuditArchive,
  AuditArchived,
  AuditRecord,
  AuditTrail,
  CallBegun,
  CallEnded,
} from "../../../proto/gen/godwit/v1/access.ts";
import type { Cluster } from "../cluster.ts";
import { type ApplyContext, type Outcome, reject } from "../rejection.ts";
import { AUDIT_RECORDS_WITHOUT_ARCHIVE } from "../old-rules.ts";

const MAX_OPEN = 5_000;
/** A working archive leaves far less than this in the state. */
const WORRYING_BYTES = 4 * 2 ** 20;

const emptyArchive = (): AuditArchive => ({ revision: 0, segments: [], lastHash: "" });

const chain = (trail: AuditTrail, call: AuditRecord, endedAtMs: number): void => {
  const { archive, ended } = trail;
  const previousHash = ended.at(-1)?.hash ?? archive?.lastHash ?? "";
  const record = { ...call, endedAtMs, number: lastNumber(trail) + 1, previousHash };
  ended.push({ ...record, hash: hashOfRecord(record) });
  if (archive === undefined && ended.length > AUDIT_RECORDS_WITHOUT_ARCHIVE) ended.shift();
};

const giveUp = (trail: AuditTrail, calls: readonly AuditRecord[], error: string, atMs: number): void => {
  for (const call of calls) chain(trail, { ...call, result: "unknown", error }, atMs);
};

/** Finds the oldest open call of the caller with the most, so that one caller cannot evict the open calls of others. */
const oldestOfBusiest = (open: readonly AuditRecord[]): number => {
  const byName = [...Map.groupBy(open, ({ who }) => who).values()];
  const [oldest] = byName.reduce((most, one) => (one.length > most.length ? one : most));
  return open.findIndex((call) => call === oldest);
};

export const callBegun = (
  { state }: Cluster,
  { archives, record }: CallBegun,
  { atMs }: ApplyContext,
): Outcome => {
  if (record === undefined) return reject("invalid", "no record given");
  const trail = (state.audit ??= { ended: [], open: [] });
  if (archives === true) trail.archive ??= emptyArchive();
  if (record.result === "") trail.open.push({ ...record, atMs });
  else chain(trail, { ...record, atMs }, atMs);
  if (trail.open.length <= MAX_OPEN) return undefined;
  const at = trail.archive === undefined ? 0 : oldestOfBusiest(trail.open);
  giveUp(trail, trail.open.splice(at, 1), "too many calls were open", atMs);
  return undefined;
};

export const callEnded = (
  { state }: Cluster,
  { error, id, result, withdrawn }: CallEnded,
  { atMs }: ApplyContext,
): Outcome => {
  const trail = state.audit;
  const at = trail?.open.findIndex((call) => call.id === id) ?? -1;
  if (trail === undefined || at < 0) return reject("not-found", `the call ${id} is not open`);
  const [call] = trail.open.splice(at, 1);
  if (call !== undefined && withdrawn !== true) chain(trail, { ...call, result, error }, atMs);
  return undefined;
};

/** The former leader can no longer record the results of its open calls. */
export const closeOpenCalls = ({ state: { audit } }: Cluster, atMs: number): void => {
  if (audit !== undefined)
    giveUp(audit, audit.open.splice(0), "the leader changed before the call ended", atMs);
};

/** Each revision is accepted only once, so a segment that was made from an outdated index is rejected. */
export const auditArchived = ({ state }: Cluster, { segment }: AuditArchived): Outcome => {
  const trail = state.audit;
  if (segment === undefined || trail === undefined) return reject("invalid", "there is nothing to archive");
  const { first, last, revision } = segment;
  const archive = trail.archive ?? emptyArchive();
  if (revision !== archive.revision + 1)
    return reject(
      "refused",
      `the audit archive has revision ${archive.revision}, which ${revision} does not follow`,
    );
  const { segments } = archive;
  if (first === lastArchived(trail) + 1 && first <= last && last <= lastNumber(trail)) {
    const archived = trail.ended.splice(0, trail.ended.findLastIndex(({ number }) => number <= last) + 1);
    archive.lastHash = archived.at(-1)?.hash ?? "";
    segments.push(segment);
  } else {
    const from = segments.findIndex((one) => one.first === first);
    const to = segments.findIndex((one) => one.last === last);
    if (from < 0 || to < from)
      return reject("invalid", `the records ${first} to ${last} are not whole segments of the audit archive`);
    segments.splice(from, to - from + 1, segment);
  }
  trail.archive = { ...archive, revision };
  return undefined;
};

export const auditWarnings = ({ state }: Cluster): string[] => {
  const waiting = state.audit?.ended ?? [];
  if (waiting.reduce((sum, one) => sum + weightOf(one), 0) < WORRYING_BYTES) return [];
  return [
    `${waiting.length} audit records wait to be archived, and their callers will soon be refused: see the journal of godwit-api`,
  ];
};
