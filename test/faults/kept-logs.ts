/** Keeps the logs of a cluster that is taken down. */

import { cpSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import type { DevCluster } from "../../services/dev/mod.ts";

/**
 * Keeps a cluster's logs, which would be removed with it, for whoever looks for the cause of a failure.
 * Returns their folder.
 */
export function keepLogs({ dev }: { readonly dev: DevCluster }, name: string): string {
  const folder = join(tmpdir(), `godwit-${name.replaceAll(/[^\w.-]+/g, "-")}-${process.pid}`);
  cpSync(join(dev.dataDir, "logs"), folder, { recursive: true });
  return folder;
}
