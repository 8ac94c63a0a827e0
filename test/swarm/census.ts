/** Lists the TCP sockets of a container at the moment of its freeze, as the kernel sees them. */

import { existsSync, readFileSync } from "node:fs";

import { orUndefined } from "../../shared/or-undefined.ts";
import type { TestCluster } from "../e2e/cluster.ts";

const STATES =
  "? ESTABLISHED SYN_SENT SYN_RECV FIN_WAIT1 FIN_WAIT2 TIME_WAIT CLOSE CLOSE_WAIT LAST_ACK LISTEN CLOSING".split(
    " ",
  );
const LOOK_EVERY_MS = 10;

export interface SocketRow {
  readonly ports: readonly number[];
  readonly state: string;
  /** A FIN counts as one byte in these. */
  readonly unsentBytes: number;
  readonly unreadBytes: number;
  readonly hasProcess: boolean;
}

export interface Census {
  readonly atMs: number;
  /** The kernel does not list sockets that were reset or refused. */
  readonly sockets: readonly SocketRow[];
}

const hex = (text = ""): number => Number.parseInt(text, 16);

function parseSockets(table: string): SocketRow[] {
  const rows = table.trim().split("\n").slice(1);
  return rows
    .map((row) => {
      const [, local = "", remote = "", state, queues = "", , , , , inode] = row.trim().split(/\s+/);
      const [unsent, unread] = queues.split(":");
      return {
        ports: [local, remote].map((address) => hex(address.split(":")[1])),
        state: STATES[hex(state)] ?? "?",
        unsentBytes: hex(unsent),
        unreadBytes: hex(unread),
        hasProcess: inode !== "0",
      };
    })
    .filter(({ state }) => state !== "LISTEN");
}

export const stateWords = ({ hasProcess, state, unreadBytes, unsentBytes }: SocketRow): string =>
  [state, unsentBytes > 1 && "unsent", unreadBytes > 1 && "unread", !hasProcess && "no process"]
    .filter(Boolean)
    .join(", ");

/** Watches the container on its present host until it is disposed of. A very short freeze may go unseen. */
export async function watchFreezer(
  cluster: TestCluster,
  name: string,
  onFrozen: (census: Census) => void,
): Promise<Disposable> {
  const { id, node } = await cluster.container(name);
  const [pid] = cluster.processesOn(node, id);
  const groups = cluster.dev.node(node).cgroupDirs.map((folder) => `${folder}/godwit/${id}`);
  const file = ["freezer.state", "cgroup.events"]
    .flatMap((one) => groups.map((group) => `${group}/${one}`))
    .find((path) => existsSync(path));
  if (pid === undefined || file === undefined) throw new Error(`${name} does not run on ${node}`);
  let wasFrozen = false;
  return setInterval(() => {
    const isFrozen = /^(FROZEN|frozen 1)$/m.test(orUndefined(() => readFileSync(file, "utf8")) ?? "");
    const table =
      isFrozen && !wasFrozen ? orUndefined(() => readFileSync(`/proc/${pid}/net/tcp`, "utf8")) : undefined;
    if (table !== undefined) onFrozen({ atMs: Date.now(), sockets: parseSockets(table) });
    wasFrozen = isFrozen;
  }, LOOK_EVERY_MS);
}
