/** Times that are derived from the length of a lease. */

/**
 * Time from the end of a lease until its host's containers are certainly frozen. It allows for clocks that
 * run at different speeds, a fence that had to be restarted, and tasks that freeze slowly.
 */
export const fenceMarginMs = (leaseMs: number): number =>
  Math.min(5_000, Math.max(1_000, Math.ceil(leaseMs / 3)));

/**
 * How long hosts may need to reconnect after an outage: a NATS client notices only by unanswered
 * pings that its server is gone, which can take up to 15 s. Until then, a host's silence proves nothing.
 */
export const wayBackMs = (leaseMs: number): number => Math.min(15_000, leaseMs);

/** After this much silence from a host, the leader asks the voters not to vouch for it. */
export const withholdAfterMs = (leaseMs: number): number => Math.ceil(leaseMs / 2);

const REPORT_EVERY_MS = 1_000;
/**
 * Number of reports that a leader handles each second, from all nodes together. Each costs it some 200 µs,
 * most of it for the resource usage of twenty containers (measured at 1,000 nodes).
 */
const REPORTS_PER_SECOND = 1_000;
/**
 * Interval at which a node without news reports: as often as the leader can process reports of all nodes, but
 * at least three times within a lease.
 */
export const reportIntervalMs = (nodes: number, leaseMs: number): number =>
  Math.round(Math.max(REPORT_EVERY_MS, Math.min((1_000 * nodes) / REPORTS_PER_SECOND, leaseMs / 3)));

/** Largest number of voters; no more hosts need to agree on whether one of them may go on without a leader. */
export const MAX_VOTERS = 5;

/** Largest fence time that a node may report. */
export const LONGEST_FENCE_MS = 3_600_000;
