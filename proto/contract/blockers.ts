/** Kind of a blocker that CRIU reported when a dump was tried. Another try may show that it is gone. */
export const FOUND_BY_TRYING = "criu";

/** Kind of a blocker that stalls the container itself, and also blocks cold moves. */
export const SILENT_STORAGE = "storage-silent";

export const silentStorageBlocker = (name: string) => ({
  kind: SILENT_STORAGE,
  reason: `it waits for the storage ${name}, which does not answer`,
  passing: true,
});
