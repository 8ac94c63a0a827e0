/** Rules about voters on which hosts and schedulers must agree; see Voters in agent.proto. Pure. */

/**
 * Returns how long a vouch lets a host continue, from the moment it asked.
 * @param leaseMs The lease that this host was granted.
 */
export const vouchMs = (leaseMs: number): number => Math.floor(leaseMs / 3);

/**
 * A third of a short lease cannot bridge a network outage of seconds, so voters from 0.4 on vouch for up to this long.
 * The leader still waits only for `vouchMs`, because a voter delays its confirmation by the difference.
 */
export const LONG_VOUCH_MS = 5_000;

/** Returns how many voters must vouch for a host, including the host itself if it is a voter. */
export const quorum = (voters: number): number => Math.floor(voters / 2) + 1;

/**
 * Returns how many voters other than the host must withhold their vouch, so that the remaining ones are too
 * few.
 */
export const withholders = (voters: number): number => voters + 1 - quorum(voters);
