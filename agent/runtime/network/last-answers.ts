/**
 * Lets the connections of a container finish after its processes have ended.
 *
 * The kernel keeps sending what a process has written and closed, but only while the namespace is on the network. A
 * client that lacks the end of its answer has nothing to send, so it would never notice that the namespace is gone.
 */

import { existsSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import { isInside } from "../../model/tcp-socket.ts";
import { flowsOf, isLive } from "../../native/conntrack.ts";
import { Connections, type TcpConnection, tcpConnectionsOf } from "../../native/tcp-connections.ts";
import type { Attachment } from "./attachment.ts";
import { groupOf, LinkGroup } from "./container-links.ts";
import { runNft } from "./packet-filter.ts";
import { type DeadConnection, endpointOf, keyOf, resetPeers } from "./resets.ts";

/** Even without any time left, a distant peer gets this long to acknowledge the end. */
const LEAST_MS = 1_000;
/** The wait ends when no peer has acknowledged anything for this long. It allows for three retransmissions. */
const STALLED_MS = 3_000;
const LOOK_MS = 10;
/** After a slow look, the next one waits this many times as long as it took. */
const PAUSE_FACTOR = 10;
/** The probe, its answer or the reset may be lost. */
const RESET_TRIES = 3;
const RESET_EVERY_MS = 550;
/** The container decides how many connections there are, so only this many are looked at. */
const MOST = 50_000;

/** New clients retry until the container is back, as they do when it has no namespace. */
const NO_NEW_CLIENTS = `table inet godwit-ended {
  chain in { type filter hook input priority filter; tcp flags & (syn | ack) == syn drop; }
}\n`;

/** The peer has closed first and has all data. If it does not answer, it is most likely gone, as a stopped container is. */
const lacksOnlyFin = ({ hasPeerClosed, unsentBytes }: TcpConnection): boolean =>
  hasPeerClosed && unsentBytes <= 1;

const keyOfOwn = ({ own, peer }: TcpConnection): string => keyOf({ gone: own, peer });

/** A copy that is unplugged or asleep has no connections: they have moved, or are saved. */
function connectionsOf({ hostInterface, namespacePath }: Attachment, states: number): TcpConnection[] {
  const group = groupOf(hostInterface);
  if (group !== LinkGroup.plugged || !existsSync(namespacePath)) return [];
  const external = tcpConnectionsOf(namespacePath, states).filter(
    ({ own, peer }) => !isInside({ ownAddress: own.address, peerAddress: peer.address }),
  );
  return [...external.take(MOST)];
}

/** Returns a key for each connection that a stop would end. */
export const openConnections = (attachment: Attachment): string[] =>
  connectionsOf(attachment, Connections.open).map(keyOfOwn);

/**
 * Waits for the closed connections while they make progress, and resets the rest. Returns the keys of those. Call this
 * when the container has no process, and remove the namespace afterwards. Idempotent.
 *
 * @param untilMs when the wait ends at the latest, by performance.now()
 * @param hurry ends the wait early
 */
export async function deliverLastAnswers(
  attachment: Attachment,
  untilMs: number,
  hurry?: AbortSignal,
): Promise<string[]> {
  const beganMs = performance.now();
  let left = connectionsOf(attachment, Connections.closing);
  if (left.length === 0) return [];
  await runNft(NO_NEW_CLIENTS, attachment.namespacePath);
  for (let [leastBytes, progressAtMs] = [Infinity, beganMs]; ;) {
    const nowMs = performance.now();
    left = connectionsOf(attachment, Connections.closing);
    if (left.length === 0) return [];
    const bytes = left.reduce((sum, { unsentBytes }) => sum + unsentBytes, 0);
    if (bytes < leastBytes) [leastBytes, progressAtMs] = [bytes, nowMs];
    const isOver = hurry?.aborted === true || nowMs >= Math.min(untilMs, progressAtMs + STALLED_MS);
    if (nowMs >= beganMs + LEAST_MS && left.every(lacksOnlyFin)) return [];
    if (nowMs >= beganMs + LEAST_MS && isOver) break;
    await delay(Math.max(LOOK_MS, PAUSE_FACTOR * (performance.now() - nowMs)));
  }
  const dead = withDirections(attachment.namespacePath, left);
  for (let tries = 0; tries < RESET_TRIES; tries += 1) {
    await resetPeers(attachment.namespacePath, dead);
    await delay(RESET_EVERY_MS);
  }
  return dead.map(keyOf);
}

/** Only conntrack knows who has opened a connection. It has all that go through a gateway. */
function withDirections(namespacePath: string, connections: readonly TcpConnection[]): DeadConnection[] {
  const outgoing = new Set(
    flowsOf(namespacePath, isLive).map(({ original: { from, fromPort, to, toPort } }) =>
      keyOf({ gone: endpointOf(from, fromPort), peer: endpointOf(to, toPort) }),
    ),
  );
  return connections.map((one) => ({
    gone: one.own,
    peer: one.peer,
    isOutgoing: outgoing.has(keyOfOwn(one)),
  }));
}
