/**
 * Manages the network namespaces of a cluster with the `ip` program. It configures nothing in
 * the namespace that it runs in.
 */

import type { Distances } from "./distance.ts";
import {
  CLIENT,
  CLIENT_ADDRESS,
  CLIENT_GATEWAY,
  type ClusterPlan,
  CONTROL_ADDRESS,
  ENTRY_ADDRESS,
  netnsPrefix,
  UNDERLAY_MTU,
  UNDERLAY_PREFIX_LENGTH,
  WIRE_MTU,
} from "./plan.ts";
import { readText } from "../../shared/linux/proc.ts";
import { mustRun } from "../../shared/programs/command.ts";

export async function listNetns(key: string, signal?: AbortSignal): Promise<string[]> {
  const { stdout: text } = await mustRun("ip", ["netns", "list"], { signal });
  return text
    .split("\n")
    .map((line) => line.split(" ")[0] ?? "")
    .filter((name) => name.startsWith(netnsPrefix(key)));
}

/**
 * Makes a control namespace with a bridge, and a namespace for each host. A veth connects each host to the bridge,
 * or a wire if the hosts are apart. Wires carry nothing until they are started (wires.ts).
 */
export async function createNetwork(
  plan: ClusterPlan,
  { clientDistance, hostDistance }: Distances,
  signal: AbortSignal,
): Promise<void> {
  for (const name of [plan.controlNetns, ...plan.nodes.map(({ netns }) => netns)]) {
    await mustRun("ip", ["netns", "add", name], { signal });
  }
  const mtu = hostDistance === undefined ? UNDERLAY_MTU : WIRE_MTU;
  await batch(
    plan.controlNetns,
    [
      "link set lo up",
      // A bridge without an address of its own takes that of a port, and changes it when the port goes.
      "link add underlay address 02:67:77:00:00:01 type bridge",
      ...plan.nodes.flatMap(({ name, netns }) => [
        ...(hostDistance === undefined ? [veth(`to-${name}`, netns, mtu)] : wireDevices(name, netns)),
        `link set to-${name} master underlay up`,
      ]),
      `link set underlay mtu ${mtu} up`,
      ...plan.servers.map(({ address }) => `addr add ${address}/${UNDERLAY_PREFIX_LENGTH} dev underlay`),
    ],
    signal,
  );
  // A new namespace inherits this setting from the machine, but a new host forwards nothing.
  const isInherited = readText("/proc/sys/net/ipv4/ip_forward").trim() === "1";
  for (const { netns, underlayAddress } of plan.nodes) {
    await configure(netns, underlayAddress, CONTROL_ADDRESS, signal);
    if (isInherited) await setForwarding(netns, 0);
  }
  if (clientDistance !== undefined) await createClient(plan, signal);
}

async function createClient(plan: ClusterPlan, signal: AbortSignal): Promise<void> {
  await mustRun("ip", ["netns", "add", plan.clientNetns], { signal });
  await batch(
    plan.controlNetns,
    [
      ...wireDevices(CLIENT, plan.clientNetns),
      `addr add ${CLIENT_GATEWAY}/${UNDERLAY_PREFIX_LENGTH} dev to-${CLIENT}`,
      `link set to-${CLIENT} up`,
    ],
    signal,
  );
  await configure(plan.clientNetns, CLIENT_ADDRESS, CLIENT_GATEWAY, signal);
  await setForwarding(plan.controlNetns, 1);
}

const veth = (name: string, netns: string, mtu: number): string =>
  `link add ${name} mtu ${mtu} type veth peer name eth0 mtu ${mtu} netns ${netns}`;

/** wires.ts has a picture. The taps' queues hold a burst of a whole window. */
const wireDevices = (name: string, netns: string): string[] => [
  ...[`to-${name}`, `far-${name}`].flatMap((tap) => [
    `tuntap add ${tap} mode tap`,
    `link set ${tap} mtu ${WIRE_MTU} txqueuelen 20000`,
  ]),
  veth(`end-${name}`, netns, WIRE_MTU),
  `link add link-${name} type bridge`,
  `link set far-${name} master link-${name} up`,
  `link set end-${name} master link-${name} up`,
  `link set link-${name} arp off up`,
];

const configure = (netns: string, address: string, gateway: string, signal: AbortSignal): Promise<void> =>
  batch(
    netns,
    [
      "link set lo up",
      `addr add ${address}/${UNDERLAY_PREFIX_LENGTH} dev eth0`,
      "link set eth0 up",
      `route add default via ${gateway}`,
    ],
    signal,
  );

async function setForwarding(netns: string, value: 0 | 1): Promise<void> {
  await mustRun("ip", ["netns", "exec", netns, "sysctl", "-q", "-w", `net.ipv4.ip_forward=${value}`]);
}

/** Makes the control namespace route the hosts' traffic out through tap0, and forward inbound traffic to the entry address. */
export async function routeOutwards(plan: ClusterPlan): Promise<void> {
  const rules = `table ip uplink
    delete table ip uplink
    table ip uplink {
      chain arriving { type nat hook prerouting priority dstnat; iifname "tap0" dnat to ${ENTRY_ADDRESS}; }
      chain leaving { type nat hook postrouting priority srcnat; oifname "tap0" masquerade; }
    }\n`;
  await mustRun("ip", ["netns", "exec", plan.controlNetns, "nft", "-f", "-"], { input: rules });
  await setForwarding(plan.controlNetns, 1);
}

/** Takes a host off the bridge, or puts it back. Its link stays up, so its packets vanish without an error. */
export async function setPlugged(
  { controlNetns }: ClusterPlan,
  node: string,
  isPlugged: boolean,
): Promise<void> {
  await mustRun("ip", [
    "-netns",
    controlNetns,
    "link",
    "set",
    `to-${node}`,
    // Off the bridge, the port would answer ARP for the control plane's addresses, and then take packets for them.
    ...(isPlugged ? ["master", "underlay", "arp", "on"] : ["nomaster", "arp", "off"]),
  ]);
}

export async function processesInNetns(name: string): Promise<number[]> {
  const { stdout: text } = await mustRun("ip", ["netns", "pids", name]);
  return text
    .split("\n")
    .map(Number)
    .filter((pid) => pid > 0);
}

export async function deleteNetns(name: string): Promise<void> {
  await mustRun("ip", ["netns", "delete", name]);
}

async function batch(netns: string, commands: readonly string[], signal: AbortSignal): Promise<void> {
  await mustRun("ip", ["-netns", netns, "-batch", "-"], { signal, input: `${commands.join("\n")}\n` });
}
