/** Checks whether the other hosts get through this machine's firewalls. */

import { existsSync } from "node:fs";

import {
  activeZones,
  call,
  defaultZone,
  RUNTIME,
  zoneOfInterface,
  zoneSettings,
} from "../runtime/network/firewalld/bus.ts";
import type { Settings } from "../runtime/network/firewalld/settings.ts";
import { HOW_TO_LOAD, isZoneInForce } from "../runtime/network/firewalld/zone.ts";
import { type Chain, forwardChains, isClosed, isOfFirewalld } from "../runtime/network/forward-chains.ts";
import { BRIDGE, HOST_TABLE, WIREGUARD } from "../runtime/network/names.ts";
import { PORTS } from "../../proto/contract/ports.ts";
import { messageOf } from "../../shared/error.ts";
import { mustRun } from "../../shared/programs/command.ts";
import {
  closedPorts,
  CONTROL_PORTS,
  covers,
  HOST_PORTS,
  openingCommand,
  TUNNEL_PORT,
} from "./firewalld-ports.ts";
import { addressToOutside, interfaceWith } from "../../shared/net/own-address.ts";
import { ok, type Surroundings, type Verdict, warning } from "../../proto/contract/verdict.ts";

const PORTS_TO_OPEN = `accept UDP ${PORTS.lease}, ${PORTS.wireGuard} and ${PORTS.vxlan} and TCP ${PORTS.machine} from the other hosts (and TCP ${PORTS.direct} for direct moves), and on control machines TCP ${PORTS.nats}, ${PORTS.natsRoutes}, ${PORTS.api}, ${PORTS.join} and ${PORTS.webUi}`;

/** firewalld chooses a packet's zone by its source, or else by its interface. */
async function zoneOf(peer: string, link: string | undefined): Promise<string> {
  for (const [name, { sources = [] }] of Object.entries(await activeZones()))
    if (sources.some((source) => covers(source, peer))) return name;
  return (link === undefined ? "" : await zoneOfInterface(link)) || (await defaultZone());
}

async function withPortsOfServices(zone: Settings): Promise<Settings> {
  const ports = [...(zone.ports ?? [])];
  for (const name of zone.services ?? [])
    ports.push(...((await call<Settings>(RUNTIME, "getServiceSettings2", "s", name)).ports ?? []));
  return { ...zone, ports };
}

const hasLink = (name: string): boolean => existsSync(`/sys/class/net/${name}`);

async function firewalld({ address, controlAddress, isOnlyHost }: Surroundings): Promise<Verdict> {
  const own = address ?? (await addressToOutside());
  const peer = controlAddress ?? own;
  const zone = await zoneOf(peer, interfaceWith(own));
  const wanted = new Map<string, readonly string[]>();
  if (hasLink(WIREGUARD)) wanted.set(await zoneOf(peer, WIREGUARD), [TUNNEL_PORT]);
  wanted.set(zone, isOnlyHost === true ? HOST_PORTS : [...HOST_PORTS, ...CONTROL_PORTS]);
  const closed: { name: string; ports: string[] }[] = [];
  for (const [name, all] of wanted) {
    const ports = closedPorts(all, await withPortsOfServices(await zoneSettings(name)), peer);
    if (ports.length > 0) closed.push({ name, ports });
  }
  if (closed.length > 0)
    return warning(
      `firewalld closes ${closed.map(({ name, ports }) => `${ports.join(", ")} in the zone ${name}`).join(", and ")}`,
      [...closed.map(({ name, ports }) => openingCommand(name, ports)), "firewall-cmd --reload"].join(" && "),
    );
  return hasLink(BRIDGE) && !(await isZoneInForce())
    ? warning("firewalld has not loaded the containers' zone, and blocks them", HOW_TO_LOAD)
    : ok(`firewalld accepts Godwit's ports in the zone ${zone}`);
}

async function closedAmong(chains: readonly Chain[]): Promise<string[]> {
  const closed: string[] = [];
  for (const chain of chains) {
    const { stdout } = await mustRun("nft", ["-a", "list", "chain", chain.family, chain.table, chain.name]);
    if (isClosed(chain, stdout)) closed.push(`${chain.table} ${chain.name}`);
  }
  return closed;
}

export async function firewall(around: Surroundings): Promise<Verdict> {
  const { stdout } = await mustRun("nft", ["-j", "list", "chains"]);
  const chains = forwardChains(stdout, HOST_TABLE).filter(({ hook }) => hook === "input");
  const verdict = chains.some(isOfFirewalld)
    ? await firewalld(around).catch((error: unknown) => warning(messageOf(error), PORTS_TO_OPEN))
    : ok("no chain drops incoming packets by default");
  if (verdict.result !== "ok") return verdict;
  const closed = await closedAmong(chains.filter((chain) => !isOfFirewalld(chain)));
  return closed.length === 0
    ? verdict
    : warning(`${closed.join(", ")} drops what no rule accepts`, PORTS_TO_OPEN);
}
