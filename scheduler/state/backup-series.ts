/** Keeps the backups of a container's earlier files from expiring. */

import type { Container } from "../../proto/gen/godwit/v1/log.ts";

/** The container is about to begin with other files than it had, so its next backups get another identity. */
export function endBackupSeries(container: Container): void {
  const { series, ...rest } = container.lastBackup ?? { endedAtMs: 0, error: "" };
  if (series !== undefined) container.lastBackup = rest;
}
