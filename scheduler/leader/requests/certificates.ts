/** Gathers what schedulers and nodes report of their certificates, and warns of those that expire. */

import type { Expiries } from "../../../shared/net/certificate-expiry.ts";
import { expiryText, HOW_TO_RENEW, WARN_BEFORE_MS } from "../../../shared/net/expiry-words.ts";
import { someOf } from "../../model/quantity.ts";
import type { ObservedMoves } from "../../plan/observed-cluster.ts";
import type { Cluster } from "../../state/cluster.ts";

export interface Certificate {
  /** Such as "node n1", "scheduler s1 (/etc/godwit/tls/api.crt)" or "nats-server 10.0.0.1:4222". */
  readonly holder: string;
  readonly expiresAtMs: number;
}

/** @param schedulers what each scheduler reports, by its id */
export function certificatesOf(
  { state }: Cluster,
  seen: ObservedMoves,
  schedulers: ReadonlyMap<string, Expiries>,
): Certificate[] {
  const all = new Map<string, number>();
  for (const [id, expiries] of schedulers)
    for (const [name, atMs] of Object.entries(expiries))
      // Every scheduler reports the same nats-servers.
      all.set(name.startsWith("/") ? `scheduler ${id} (${name})` : name, atMs);
  for (const name of Object.keys(state.nodes)) {
    const atMs = seen.nodes.get(name)?.report.certificateExpiresAtMs;
    if (atMs !== undefined) all.set(`node ${name}`, atMs);
  }
  return Array.from(all, ([holder, expiresAtMs]) => ({ holder, expiresAtMs }));
}

/** Makes one warning for the certificates that have expired, and one for those that soon will. */
export function certificateWarnings(certificates: readonly Certificate[], nowMs: number): string[] {
  const due = certificates
    .filter(({ expiresAtMs }) => expiresAtMs < nowMs + WARN_BEFORE_MS)
    .toSorted((a, b) => a.expiresAtMs - b.expiresAtMs || (a.holder < b.holder ? -1 : 1));
  return Array.from(Map.groupBy(due, ({ expiresAtMs }) => expiresAtMs <= nowMs).values(), (group) => {
    const holders = someOf(group.map(({ holder }) => holder));
    const when = expiryText(group[0]?.expiresAtMs ?? 0, nowMs);
    const what =
      group.length === 1
        ? `the certificate of ${holders} ${when}`
        : `the certificates of ${holders} need renewing, and the first ${when}`;
    return `${what}: ${HOW_TO_RENEW}`;
  });
}
