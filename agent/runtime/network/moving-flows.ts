/** Moves the conntrack entries (flows) of a network namespace to its successor on another host. */

import { readFileSync, statSync, writeFileSync } from "node:fs";

import { GodwitError } from "../../../shared/error.ts";
import {
  addFlows,
  type Flow,
  flowsOf,
  FlowState,
  hasOtherDestination,
  hasOtherSource,
  type Tuple,
} from "../../native/conntrack.ts";
import { IPPROTO_TCP, IPPROTO_UDP } from "../../../shared/linux/kernel-constants.ts";
import { rangeOf } from "../../../shared/net/ipv4.ts";
import { CONTAINER_CIDR } from "../../../proto/contract/network.ts";
import { addressBytes } from "../../model/addresses.ts";
import { portsOf } from "../../model/tcp-socket.ts";
import { withinNetwork } from "../../native/within-namespace.ts";

/** File with a container's flows in the folder of its dump. */
export const FLOWS_FILE = "godwit-flows.img";
/** A flow is stored as 13 numbers of four bytes each. */
const FLOW_BYTES = 52;
/** The default of nf_conntrack_max on hosts with more than 4 GB of memory. */
const MAX_FLOWS = 262_144;
export const MAX_FLOW_BYTES = MAX_FLOWS * FLOW_BYTES;

/** The default of nf_conntrack_tcp_timeout_time_wait. Each packet begins it anew. */
const TIME_WAIT_SECONDS = 120;
const RECENT_SECONDS = 10;

/**
 * Conntrack takes a connection for finished at any ACK after both FINs, even if bytes are still missing. So this tells whether
 * such a flow may be needed all the same.
 */
type MayGoOn = (flow: Flow) => boolean;
const hadRecentPacket: MayGoOn = ({ timeoutSeconds }) => timeoutSeconds > TIME_WAIT_SECONDS - RECENT_SECONDS;

/** Only live flows with a mark or NAT need to move. Conntrack recreates any other from its next packet. */
const isWorthMoving = (flow: Flow, mayGoOn: MayGoOn): boolean =>
  (flow.mark !== 0 || hasOtherSource(flow) || hasOtherDestination(flow)) &&
  ((flow.tcpState !== FlowState.timeWait && flow.tcpState !== FlowState.reset) || mayGoOn(flow));

const CONTAINERS = rangeOf(CONTAINER_CIDR);

/**
 * A flow gets its gateway from the first answer, and leaves through the present host until then. But the peer of a SYN may have
 * answered this host's address already, so such a flow must keep this gateway.
 */
const awaitsAnswer = (flow: Flow): boolean =>
  flow.tcpState === FlowState.synSent &&
  flow.mark === 0 &&
  !hasOtherDestination(flow) &&
  (flow.original.to < CONTAINERS.first || flow.original.to > CONTAINERS.last);

const numbersOf = ({ from, fromPort, to, toPort }: Tuple): number[] => [from, fromPort, to, toPort];

/** @throws GodwitError `refused` when there are too many */
export function exportFlows(namespacePath: string, mayGoOn = hadRecentPacket, gateway = 0): Buffer {
  // Listing takes some milliseconds even if there is nothing, because the kernel has one table for all namespaces.
  const count = withinNetwork(namespacePath, () =>
    readFileSync("/proc/sys/net/netfilter/nf_conntrack_count", "utf8"),
  );
  const flows =
    Number(count) === 0
      ? []
      : [
          ...flowsOf(namespacePath)
            .map((flow) => (awaitsAnswer(flow) ? { ...flow, mark: gateway } : flow))
            .filter((flow) => isWorthMoving(flow, mayGoOn))
            .take(MAX_FLOWS + 1),
        ];
  if (flows.length > MAX_FLOWS)
    throw new GodwitError("refused", `there are more than ${MAX_FLOWS} connections to other networks`);
  const numbers = flows.flatMap(({ mark, original, protocol, reply, status, tcpState, timeoutSeconds }) => [
    ...[protocol, mark, timeoutSeconds, status, tcpState],
    ...numbersOf(original),
    ...numbersOf(reply),
  ]);
  return Buffer.from(Uint32Array.from(numbers).buffer);
}

/** @throws GodwitError `corrupt` when the bytes, which come from another host, are not those of `exportFlows` */
export function importFlows(namespacePath: string, bytes: Buffer): void {
  const corrupt = new GodwitError("corrupt", "the list of tracked connections is damaged");
  if (bytes.byteLength % FLOW_BYTES !== 0) throw corrupt;
  let at = -4;
  const next = (most = Infinity): number => {
    const number = bytes.readUInt32LE((at += 4));
    if (number > most) throw corrupt;
    return number;
  };
  const tuple = (): Tuple => ({ from: next(), fromPort: next(0xffff), to: next(), toPort: next(0xffff) });
  const flows = Array.from({ length: bytes.byteLength / FLOW_BYTES }, (): Flow => ({
    ...{ protocol: next(), mark: next(), timeoutSeconds: next(), status: next(), tcpState: next(0xff) },
    ...{ original: tuple(), reply: tuple() },
  }));
  if (flows.some(({ protocol }) => protocol !== IPPROTO_TCP && protocol !== IPPROTO_UDP)) throw corrupt;
  addFlows(namespacePath, flows);
}

/**
 * Saves a container's flows in the folder of its dump. Call this when no packet reaches it any more.
 * @param connections the `portsOf` of the TCP connections that are in the dump
 */
export function saveFlows(
  imagesDir: string,
  namespacePath: string,
  connections: ReadonlySet<number>,
  nodeAddress: string | undefined,
): void {
  const bytes = exportFlows(
    namespacePath,
    ({ original: { fromPort, toPort } }) =>
      connections.has(portsOf(toPort, fromPort)) || connections.has(portsOf(fromPort, toPort)),
    nodeAddress === undefined ? 0 : addressBytes(nodeAddress).readUInt32BE(),
  );
  if (bytes.byteLength > 0) writeFileSync(`${imagesDir}/${FLOWS_FILE}`, bytes, { mode: 0o600 });
}

/** Call this before the container's sockets exist, or their packets would create conntrack entries without a mark. */
export function restoreFlows(imagesDir: string, namespacePath: string): void {
  const path = `${imagesDir}/${FLOWS_FILE}`;
  const size = statSync(path, { throwIfNoEntry: false })?.size ?? 0;
  if (size > MAX_FLOW_BYTES) throw new GodwitError("corrupt", "the list of tracked connections is too long");
  if (size > 0) importFlows(namespacePath, readFileSync(path));
}
