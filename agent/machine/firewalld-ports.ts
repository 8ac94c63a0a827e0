/** Decides which of Godwit's ports a zone of firewalld keeps closed. Pure. */

import type { Port, Settings } from "../runtime/network/firewalld/settings.ts";
import { PORTS } from "../../proto/contract/ports.ts";
import { contains, numberOf, rangeOf } from "../../shared/net/ipv4.ts";

export const TUNNEL_PORT = `${PORTS.vxlan}/udp`;
export const HOST_PORTS = [
  `${PORTS.direct}/tcp`,
  `${PORTS.lease}/udp`,
  `${PORTS.wireGuard}/udp`,
  TUNNEL_PORT,
  `${PORTS.machine}/tcp`,
];
export const CONTROL_PORTS = [PORTS.nats, PORTS.natsRoutes, PORTS.api, PORTS.join, PORTS.webUi].map(
  (port) => `${port}/tcp`,
);

export const covers = (source: string, address: string): boolean =>
  source === address || contains(rangeOf(source), numberOf(address));

/** Matches the rich rules that accept a source, a port, or a port for a source. */
const ACCEPTING_RULE =
  /^rule (?:priority="\S+" )?(?:family="ipv4" )?(?:source address="(\S+)" )?(?:port port="(\S+)" protocol="(\w+)" )?accept$/;

/**
 * @param zone its ports include those of its services
 * @param peer the address of one other host; the firewall is assumed to treat all hosts alike
 */
export function closedPorts(wanted: readonly string[], zone: Settings, peer: string): string[] {
  if (zone.target === "ACCEPT") return [];
  const open: Port[] = [...(zone.ports ?? [])];
  for (const rule of zone.rules_str ?? []) {
    const [match, source, range, protocol = ""] = ACCEPTING_RULE.exec(rule) ?? [];
    if (match === undefined || (source !== undefined && !covers(source, peer))) continue;
    if (range === undefined) return [];
    open.push([range, protocol]);
  }
  return wanted.filter((port) => {
    const number = Number.parseInt(port);
    return !open.some(([range, protocol]) => {
      const [first = 0, last = first] = range.split("-").map(Number);
      return port.endsWith(`/${protocol}`) && contains({ first, last }, number);
    });
  });
}

export const openingCommand = (zone: string, ports: readonly string[]): string =>
  `firewall-cmd --permanent --zone=${zone} ${ports.map((port) => `--add-port=${port}`).join(" ")}`;
