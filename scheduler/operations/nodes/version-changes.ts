/** Names the versions on a host that have changed, for its events. Pure functions. */

import type { NodeInfo } from "../../../proto/gen/godwit/v1/log.ts";

const VERSIONS = [
  ["Godwit", "godwitVersion"],
  ["runc", "runcVersion"],
  ["CRIU", "criuVersion"],
  ["Linux", "kernel"],
] as const;

/**
 * Returns for example "runc 1.3.6 instead of 1.1.5, …", or an empty string when something other than a
 * version has changed.
 */
export const versionChanges = (before: NodeInfo | undefined, after: NodeInfo | undefined): string =>
  VERSIONS.flatMap(([name, field]) => {
    const [was, is] = [before?.[field] ?? "", after?.[field] ?? ""];
    return was === is || was === "" || is === "" ? [] : `${name} ${is} instead of ${was}`;
  }).join(", ");
