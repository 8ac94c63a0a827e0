/** Names snapshots for which the user gives no name. Pure. */

/** Returns the time in UTC, such as "20260131-235900". */
export const defaultSnapshotName = (nowMs: number): string =>
  new Date(nowMs).toISOString().slice(0, 19).replaceAll(/[-:]/g, "").replace("T", "-");
