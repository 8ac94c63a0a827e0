/** Names programs that can be moved, but are known to notice it. */

import { readText } from "../../native/proc.ts";

const NOTICED_BY: ReadonlyMap<string, string> = new Map([
  ["runsvdir", "runit's runsvdir will restart its services, because inode numbers change"],
  ["dovecot", "dovecot may fail a command in sessions that are open"],
]);
/** These programs start early, so they are among the first processes. */
const MOST_PROCESSES = 1_000;

/** Returns a sentence for the operator; empty if there is nothing to say. */
export function warningFor(pids: readonly number[]): string {
  const names = new Set(pids.slice(0, MOST_PROCESSES).map((pid) => readText(`/proc/${pid}/comm`).trim()));
  return [...NOTICED_BY].flatMap(([name, warning]) => (names.has(name) ? warning : [])).join("; ");
}
