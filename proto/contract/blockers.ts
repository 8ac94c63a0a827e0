/** Kind of a blocker that CRIU reported in a dump. A later rehearsal may show that the blocker is gone. */
export const FOUND_BY_TRYING = "criu";

/** Kind of a blocker that stalls the container itself, and also blocks cold moves. */
export const SILENT_STORAGE = "storage-silent";

export const silentStorageBlocker = (name: string) => ({
  kind: SILENT_STORAGE,
  reason: `it waits for the storage ${name}, which does not answer`,
  passing: true,
});
