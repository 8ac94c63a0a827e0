/** Commands of the audit trail. A call is open from its beginning, and joins the chain when it ends. */

import { hashOfRecord } from "../../../proto/contract/audit-chain.ts";
import type { AuditRecord, AuditTrail, CallBegun, CallEnded } from "../../../proto/gen/godwit/v1/access.ts";
import type { Cluster } from "../../state/cluster.ts";
import { type ApplyContext, type Outcome, reject } from "../../state/rejection.ts";

/** The trail is part of every log snapshot. This many records take about 3 MB. */
const KEPT_RECORDS = 10_000;
const MAX_OPEN = 5_000;

const chain = ({ ended }: AuditTrail, call: AuditRecord, endedAtMs: number): void => {
  const last = ended.at(-1);
  const record = { ...call, endedAtMs, number: (last?.number ?? 0) + 1, previousHash: last?.hash ?? "" };
  ended.push({ ...record, hash: hashOfRecord(record) });
  if (ended.length > KEPT_RECORDS) ended.shift();
};

const giveUp = (trail: AuditTrail, count: number, error: string, atMs: number): void => {
  for (const call of trail.open.splice(0, count)) chain(trail, { ...call, result: "unknown", error }, atMs);
};

export const callBegun = ({ state }: Cluster, { record }: CallBegun, { atMs }: ApplyContext): Outcome => {
  if (record === undefined) return reject("invalid", "no record given");
  const trail = (state.audit ??= { ended: [], open: [] });
  if (record.result === "") trail.open.push({ ...record, atMs });
  else chain(trail, { ...record, atMs }, atMs);
  if (trail.open.length > MAX_OPEN) giveUp(trail, 1, "too many calls were open", atMs);
  return undefined;
};

export const callEnded = (
  { state }: Cluster,
  { error, id, result }: CallEnded,
  { atMs }: ApplyContext,
): Outcome => {
  const trail = state.audit;
  const at = trail?.open.findIndex((call) => call.id === id) ?? -1;
  if (trail === undefined || at < 0) return reject("not-found", `the call ${id} is not open`);
  for (const call of trail.open.splice(at, 1)) chain(trail, { ...call, result, error }, atMs);
  return undefined;
};

/** The former leader can no longer record the results of its open calls. */
export const closeOpenCalls = ({ state }: Cluster, atMs: number): void => {
  if (state.audit !== undefined)
    giveUp(state.audit, Infinity, "the leader changed before the call ended", atMs);
};
