/**
 * Routes the addresses that containers have on the LAN, and answers ARP and NDP for those whose containers are here.
 *
 * Every host can deliver to every such address over the container network. So a packet that still comes to the
 * former host after a move is not lost, and the announcement need not be made within the blackout.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { isIP } from "node:net";

import { macOfAddress, SERVICE_CIDR } from "../../../proto/contract/network.ts";
import type { LanAddress } from "../../../proto/gen/godwit/v1/network.ts";
import { announcementOf, announcementOf6 } from "../../model/addresses.ts";
import { mustRun } from "../../../shared/programs/command.ts";
import { PacketSocket } from "../../native/packet-socket.ts";
import { addressFact, type Fact, neighbourFact, proxyFact, routeFact } from "./facts.ts";
import { HAS_IPV6, routerOf } from "./ipv6.ts";
import { BRIDGE, OWNED, PASSED_ON } from "./names.ts";

/** An announcement may be lost, so it is repeated each second for this long, and every REPEAT_MS afterwards. */
const EAGER_MS = 3_500;
const EAGER_REPEAT_MS = 500;
const REPEAT_MS = 30_000;

export interface LanRoute {
  readonly lan: LanAddress;
  /** Address of its container on the container network. */
  readonly via: string;
  readonly isOwned: boolean;
}

async function listed(...words: string[]): Promise<Record<string, string>[]> {
  const { stdout } = await mustRun("ip", ["-json", "-Numeric", ...words]);
  return JSON.parse(stdout || "[]") as Record<string, string>[];
}

/** forwarding/forwarding.ts turns on the forwarding itself. */
function allowIpv6(): void {
  writeFileSync(`/proc/sys/net/ipv6/conf/${BRIDGE}/disable_ipv6`, "0");
  writeFileSync("/proc/sys/net/ipv6/conf/all/proxy_ndp", "1");
}

export class LanRoutes {
  /** The repair compares the kernel with these facts, which `apply` has set up. */
  facts: readonly Fact[] = [];
  #applied: string | undefined;
  /** When each address came here, and when it was last announced; by performance.now(). */
  #answered = new Map<string, { readonly external: string; readonly sinceMs: number; saidAtMs: number }>();

  /** Call this when the bridge was down, because the kernel has then removed all routes through it. */
  forget(): void {
    this.#applied = undefined;
    this.#answered.clear();
  }

  /** Calls must not overlap. */
  async apply(routes: readonly LanRoute[], hasServices: boolean, nodeAddress = ""): Promise<void> {
    const wanted = new Map<string, string>();
    // An IPv6 route cannot have an IPv4 next hop, so add a neighbour entry with the container's MAC address.
    const neighbours = new Map<string, string>();
    const answered: { address: string; external: string }[] = [];
    for (const { isOwned, lan, via } of routes) {
      const way = `dev ${BRIDGE} proto ${isOwned ? OWNED : PASSED_ON}`;
      const addresses6 = HAS_IPV6 && lan.address6 !== undefined ? [lan.address6] : [];
      wanted.set(lan.address, `via ${via} ${way}`);
      for (const address of addresses6) {
        wanted.set(address, way);
        neighbours.set(address, macOfAddress(via));
      }
      if (isOwned && lan.external !== "")
        for (const address of [lan.address, ...addresses6])
          answered.push({ address, external: lan.external });
    }
    if (hasServices) wanted.set(SERVICE_CIDR, `dev ${BRIDGE} proto ${PASSED_ON}`);
    const text = JSON.stringify([[...wanted], [...neighbours], answered]);
    if (text === this.#applied) return this.#announce();
    this.#applied = undefined;
    this.facts = [];
    const proxies = new Set(answered.map(({ address, external }) => `proxy ${address} dev ${external}`));
    // By default, the kernel delays proxy ARP and NDP replies by up to 0.8 s.
    for (const { address, external } of answered)
      writeFileSync(`/proc/sys/net/ipv${isIP(address)}/neigh/${external}/proxy_delay`, "0");
    if (neighbours.size > 0) allowIpv6();
    const [oldRoutes, oldProxies] = await Promise.all([
      // With all tables, ip lists both IPv4 and IPv6.
      listed("route", "show", "table", "all", "dev", BRIDGE),
      listed("neigh", "show", "proxy"),
    ]);
    const commands = [
      ...oldProxies
        .filter(({ protocol }) => protocol === OWNED)
        .map(({ dev, dst }) => `proxy ${dst} dev ${dev}`)
        .flatMap((proxy) => (proxies.has(proxy) ? [] : `neigh del ${proxy}`)),
      ...oldRoutes
        .filter(
          ({ dst = "", protocol }) => (protocol === OWNED || protocol === PASSED_ON) && !wanted.has(dst),
        )
        .flatMap(({ dst = "" }) => [
          `route del ${dst} dev ${BRIDGE}`,
          ...(isIP(dst) === 6 ? [`neigh flush to ${dst} dev ${BRIDGE} nud permanent`] : []),
        ]),
      ...Array.from(
        neighbours,
        ([to, mac]) => `neigh replace ${to} lladdr ${mac} dev ${BRIDGE} nud permanent`,
      ),
      ...(neighbours.size === 0 ? [] : [`addr replace ${routerOf(nodeAddress)}/64 dev ${BRIDGE} nodad`]),
      ...Array.from(wanted, ([to, way]) => `route replace ${to} ${way}`),
      ...Array.from(proxies, (proxy) => `neigh replace ${proxy} protocol ${OWNED}`),
    ];
    if (commands.length > 0) await mustRun("ip", ["-batch", "-"], { input: commands.join("\n") });
    const fresh = { sinceMs: performance.now(), saidAtMs: -Infinity };
    this.#answered = new Map(
      answered.map(({ address, external }) => [
        address,
        this.#answered.get(address) ?? { external, ...fresh },
      ]),
    );
    this.#applied = text;
    const gateways = new Map(routes.map(({ lan, via }) => [lan.address, via]));
    this.facts = [
      ...Array.from(wanted.keys(), (to) => routeFact(to, { dev: BRIDGE, gateway: gateways.get(to) })),
      ...Array.from(neighbours, ([to, mac]) => neighbourFact(BRIDGE, to, mac)),
      ...(neighbours.size === 0 ? [] : [addressFact(BRIDGE, `${routerOf(nodeAddress)}/64`)]),
      ...answered.map(({ address, external }) => proxyFact(external, address)),
    ];
    this.#announce();
  }

  /** Whether `apply` would announce an address. Poll this every second. */
  get isDue(): boolean {
    return this.#due(performance.now()).length > 0;
  }

  #due(nowMs: number) {
    return [...this.#answered].filter(
      ([, { saidAtMs, sinceMs }]) =>
        nowMs - saidAtMs > (nowMs - sinceMs < EAGER_MS ? EAGER_REPEAT_MS : REPEAT_MS),
    );
  }

  #announce(): void {
    const nowMs = performance.now();
    for (const [external, all] of Map.groupBy(this.#due(nowMs), ([, one]) => one.external)) {
      const read = (name: string): string =>
        readFileSync(`/sys/class/net/${external}/${name}`, "utf8").trim();
      const mac = read("address");
      using socket = PacketSocket.open(Number(read("ifindex")), 0);
      for (const [address, one] of all) {
        socket.send((isIP(address) === 6 ? announcementOf6 : announcementOf)(address, mac));
        one.saidAtMs = nowMs;
      }
    }
  }
}
