/** Names a mount that CRIU leaves to the agent. Pure. */

import { GodwitError } from "../../shared/error.ts";

/**
 * CRIU has no escapes here. Before 4.3.1 it takes a second "]:" for the end of the mount point, and would bind another
 * folder of the host than it was given (CVE-2026-119614). An empty mount point makes it bind whatever the dump names.
 */
export function externalMount(path: string, value: string): string {
  if (path === "" || value === "" || path.includes("]") || value.includes("]:"))
    throw new GodwitError("refused", `CRIU cannot be given the mount at ${JSON.stringify(path)}`);
  return `mnt[${path}]:${value}`;
}
