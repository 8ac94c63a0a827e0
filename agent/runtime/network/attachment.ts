/** Makes and removes the network namespaces of containers. */

import { stat } from "node:fs/promises";

import { mustRun, runCommand } from "../../native/command.ts";

/** A container's network namespace. eth0 in it is one end of a veth pair, and the host has the other. */
export interface Attachment {
  readonly namespace: string;
  readonly namespacePath: string;
  readonly hostInterface: string;
}

export interface AttachmentAddress {
  /** IPv4 address with prefix length. */
  readonly address: string;
  readonly mac: string;
  readonly mtu: number;
}

export function attachmentOf(containerId: string): Attachment {
  const namespace = `gwc-${containerId}`;
  return {
    namespace,
    namespacePath: `/run/netns/${namespace}`,
    // Interface names have at most 15 characters.
    hostInterface: `gv${containerId.slice(0, 12)}`,
  };
}

const SETTINGS = [
  // The kernel itself announces the address when the link is plugged in (plug.ts).
  "net.ipv4.conf.eth0.arp_notify=1",
  "net.ipv6.conf.eth0.disable_ipv6=1",
  // As in other container engines, all users may listen on every port, and ping without a raw socket. All
  // ports of the namespace belong to the one container.
  "net.ipv4.ip_unprivileged_port_start=0",
  "net.ipv4.ping_group_range=0 2147483647",
];

/**
 * Makes the namespace with its address, but without a link to the container network. Sockets can be restored in it
 * (they need a route) while no packet comes in or goes out. Idempotent: what an earlier attempt left is replaced.
 *
 * @param makeNamespace Makes an empty network namespace with this name.
 */
export async function prepareAttachment(
  attachment: Attachment,
  address: AttachmentAddress,
  makeNamespace = (name: string): Promise<unknown> => mustRun("ip", ["netns", "add", name]),
): Promise<void> {
  await removeAttachment(attachment);
  await makeNamespace(attachment.namespace);
  await mustRun("ip", ["-batch", "-"], {
    input: [
      `link add ${attachment.hostInterface} mtu ${address.mtu} type veth peer name eth0 netns ${attachment.namespace}`,
      // The host itself must not answer on this link. When it is unplugged from the bridge, what the
      // container sends (a reset by a copy that is being removed, for example) must end here and not in the
      // host's own sockets.
      `link set ${attachment.hostInterface} addrgenmode none arp off`,
      `link set ${attachment.hostInterface} up`,
    ].join("\n"),
  });
  // `ip netns exec` would copy all mounts of the host, which takes longer with each container.
  const inside = `--net=${attachment.namespacePath}`;
  await mustRun("nsenter", [inside, "sysctl", "-q", "-w", ...SETTINGS]);
  await mustRun("nsenter", [inside, "ip", "-batch", "-"], {
    input: [
      "link set lo up",
      `link set eth0 address ${address.mac} mtu ${address.mtu}`,
      `addr add ${address.address} dev eth0`,
      "link set eth0 up",
      // Multicast goes to the container network, because there is no route to any other network.
      "route add 224.0.0.0/4 dev eth0",
    ].join("\n"),
  });
}

export async function removeAttachment(attachment: Attachment): Promise<void> {
  if (await isThere(`/proc/sys/net/ipv4/conf/${attachment.hostInterface}`))
    await runCommand("ip", ["link", "del", attachment.hostInterface]);
  if (await isThere(attachment.namespacePath)) await mustRun("ip", ["netns", "del", attachment.namespace]);
}

async function isThere(path: string): Promise<boolean> {
  return stat(path).then(
    () => true,
    () => false,
  );
}
