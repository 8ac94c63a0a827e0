/** Keeps a list of a sleeper's TCP connections in a file, so that its host can answer their keepalive probes. */

import { readFileSync } from "node:fs";

import { replaceFileSync } from "../../../shared/files/replace-file.ts";
import { connectionKey, type SleepingConnection } from "../../model/wake-rule.ts";
import { connectionsOf } from "../../native/socket-repair.ts";

/** A probe on a connection beyond this number wakes the container. */
const MOST = 100_000;

/** Call this when the processes are frozen for good, and no packet reaches them any more. */
export function noteConnections(path: string, pids: readonly number[]): void {
  replaceFileSync(path, JSON.stringify([...connectionsOf(pids).take(MOST)]), "unsynced");
}

/** Returns the connections by their keys. If the list is lost or damaged, the probes wake the container. */
export function readConnections(path: string): Map<string, SleepingConnection> {
  try {
    const all = JSON.parse(readFileSync(path, "utf8")) as SleepingConnection[];
    return new Map(all.filter(isUsable).map((one) => [connectionKey(one), one]));
  } catch {
    return new Map();
  }
}

/** The list may have come from another host. */
const isUsable = ({ nextSequence, window }: SleepingConnection): boolean =>
  nextSequence === nextSequence >>> 0 && window === (window & 0xffff);
