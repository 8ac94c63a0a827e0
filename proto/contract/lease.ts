/** The lengths that a host's lease can have. */

/** A cluster whose log has never set a lease has this one. */
export const LONG_LEASE_MS = 15_000;
/** The lease of a new cluster: the shortest that survives a network outage of three seconds. */
export const SHORT_LEASE_MS = 6_000;
export const LONGEST_LEASE_MS = 3_600_000;
