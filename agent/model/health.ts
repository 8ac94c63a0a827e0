/** Derives a container's health from single checks. No I/O. */

import { HealthState, type HealthCheck } from "../../proto/gen/godwit/v1/spec.ts";

const INTERVAL_MS = 10_000;
const TIMEOUT_MS = 5_000;
const RETRIES = 3;
/** Interval while the container starts: shorter, since others may be waiting for the first success. */
const STARTING_INTERVAL_MS = 1_000;
const FIRST_AFTER_MS = 500;

export interface HealthOptions {
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly retries: number;
  readonly startPeriodMs: number;
}

export const healthOptionsOf = (check: HealthCheck): HealthOptions => ({
  intervalMs: check.intervalMs || INTERVAL_MS,
  timeoutMs: check.timeoutMs || TIMEOUT_MS,
  retries: check.retries || RETRIES,
  startPeriodMs: check.startPeriodMs,
});

export interface HealthTally {
  readonly state: HealthState;
  /** Failed checks in a row. */
  readonly failures: number;
}

/**
 * The tally of a running container when its checks begin here. It keeps the state from another host or an
 * earlier agent.
 */
export const tallyFrom = (state: HealthState): HealthTally => ({
  state: state === HealthState.UNSPECIFIED ? HealthState.STARTING : state,
  failures: 0,
});

/** Counts a check. A failure does not count during the start period. */
export const afterCheck = (
  tally: HealthTally,
  succeeded: boolean,
  ranMs: number,
  options: HealthOptions,
): HealthTally => {
  if (succeeded) return { state: HealthState.HEALTHY, failures: 0 };
  if (tally.state === HealthState.STARTING && ranMs < options.startPeriodMs) return tally;
  const failures = tally.failures + 1;
  return { state: failures >= options.retries ? HealthState.UNHEALTHY : tally.state, failures };
};

/**
 * Milliseconds until the next check.
 *
 * @param isFirst whether no check has been made since the container runs here
 */
export const nextCheckInMs = (
  tally: HealthTally,
  ranMs: number,
  options: HealthOptions,
  isFirst: boolean,
): number => {
  if (isFirst && tally.state === HealthState.STARTING) return Math.min(FIRST_AFTER_MS, options.intervalMs);
  const isQuick = tally.state === HealthState.STARTING && ranMs < options.startPeriodMs;
  return isQuick ? Math.min(STARTING_INTERVAL_MS, options.intervalMs) : options.intervalMs;
};
