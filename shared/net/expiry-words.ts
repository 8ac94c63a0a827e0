/** Formats messages about expiring certificates. Pure. */

export const DAY_MS = 24 * 3_600_000;
/** `status` and `doctor` warn this long before a certificate expires. deploy/monitoring/alerts.yml has the same time. */
export const WARN_BEFORE_MS = 30 * DAY_MS;
export const HOW_TO_RENEW = 'see "Certificates" in docs/upgrades.md';

/** Returns "expires in 12 days", "expires within a day" or "expired on 2026-05-01". */
export function expiryText(expiresAtMs: number, nowMs: number): string {
  if (expiresAtMs <= nowMs) return `expired on ${new Date(expiresAtMs).toISOString().slice(0, 10)}`;
  const days = Math.floor((expiresAtMs - nowMs) / DAY_MS);
  return days === 0 ? "expires within a day" : `expires in ${days} day${days === 1 ? "" : "s"}`;
}

/** Returns the reason for a failed connection, in clear words if TLS has found the server's certificate expired. */
export const withExpiryExplained = (reason: string): string =>
  /certificate has expired/.test(reason)
    ? `its certificate or the authority's has expired, or this machine's clock is wrong: ${HOW_TO_RENEW}`
    : reason;
