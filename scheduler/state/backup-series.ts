/** Keeps the backups of a container's earlier files from expiring. */

import type { Container } from "../../proto/gen/godwit/v1/log.ts";

/** Call this when a container's files are replaced, so that its next backups get a new identity. */
export function endBackupSeries(container: Container): void {
  const { series, ...rest } = container.lastBackup ?? { endedAtMs: 0, error: "" };
  if (series !== undefined) container.lastBackup = rest;
}
