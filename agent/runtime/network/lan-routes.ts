/**
 * Routes the addresses that containers have on the LAN, and answers ARP for those whose containers are here.
 *
 * Every host can deliver to every such address over the container network. So a packet that still comes to the
 * former host after a move is not lost, and the announcement need not be made within the blackout.
 */

import { readFileSync, writeFileSync } from "node:fs";

import { SERVICE_CIDR } from "../../../proto/contract/network.ts";
import type { LanAddress } from "../../../proto/gen/godwit/v1/network.ts";
import { announcementOf } from "../../model/addresses.ts";
import { mustRun } from "../../native/command.ts";
import { PacketSocket } from "../../native/packet-socket.ts";
import { BRIDGE } from "./names.ts";

/** Protocol number of the routes to addresses that this host owns. A routing daemon picks them by it. */
const OWNED = "77";
/** Protocol number of Godwit's other routes. */
const PASSED_ON = "78";
/** An announcement may be lost, so it is repeated each second for this long, and then now and again. */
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
  const { stdout } = await mustRun("ip", ["-4", "-json", "-Numeric", ...words]);
  return JSON.parse(stdout || "[]") as Record<string, string>[];
}

export class LanRoutes {
  #applied: string | undefined;
  /** When each address came here, and when it was last announced; by performance.now(). */
  #answered = new Map<string, { readonly external: string; readonly sinceMs: number; saidAtMs: number }>();

  /** Call this when the bridge was down, because the kernel has then removed all routes through it. */
  forget(): void {
    this.#applied = undefined;
    this.#answered.clear();
  }

  /** One call at a time. */
  async apply(routes: readonly LanRoute[], hasServices: boolean): Promise<void> {
    const wanted = new Map(
      routes.map(({ isOwned, lan, via }) => [
        lan.address,
        `via ${via} dev ${BRIDGE} proto ${isOwned ? OWNED : PASSED_ON}`,
      ]),
    );
    if (hasServices) wanted.set(SERVICE_CIDR, `dev ${BRIDGE} proto ${PASSED_ON}`);
    const answered = routes
      .filter(({ isOwned, lan }) => isOwned && lan.external !== "")
      .map(({ lan }) => lan);
    const text = JSON.stringify([[...wanted], answered]);
    if (text === this.#applied) return this.#announce();
    this.#applied = undefined;
    const proxies = new Set(answered.map(({ address, external }) => `proxy ${address} dev ${external}`));
    // By default, the kernel waits up to 0.8 s before it answers for somebody else.
    for (const { external } of answered)
      writeFileSync(`/proc/sys/net/ipv4/neigh/${external}/proxy_delay`, "0");
    const [oldRoutes, oldProxies] = await Promise.all([
      listed("route", "show", "dev", BRIDGE),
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
        .map(({ dst }) => `route del ${dst} dev ${BRIDGE}`),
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
    this.#announce();
  }

  /** Whether `apply` would announce an address. Look at this every second. */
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
        socket.send(announcementOf(address, mac));
        one.saidAtMs = nowMs;
      }
    }
  }
}
