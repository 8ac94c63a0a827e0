/**
 * Decides how the tunnel's packets travel to each host: through WireGuard if encryption is on, and within the path MTU.
 * Both are set by routes in a table that only those packets use.
 *
 * When a container's packet exceeds a route's MTU, the kernel answers with "fragmentation needed" from the tunnel, as a
 * router would. So containers keep their MTU wherever they move.
 */

import type { Logger } from "pino";

import { mustRun, runCommand } from "../../../shared/programs/command.ts";
import { type Fact, routeFact, ruleFact, type Way } from "./facts.ts";
import { LASTING_RULE, WIREGUARD } from "./names.ts";
import { findPathMtu, pinging } from "./path-mtu.ts";
import { WIREGUARD_OVERHEAD_BYTES } from "./wireguard.ts";
import { PORTS } from "../../../proto/contract/ports.ts";

/** Number of the routing table, and the priority of its rule. */
const TABLE = String(PORTS.vxlan);
const PROBE_EVERY_MS = 60_000;
/** WireGuard pads packets to a multiple of this. */
const PADDING_BYTES = 16;

export interface Paths {
  /** Addresses of the other hosts. */
  readonly hosts: readonly string[];
  readonly isEncrypted: boolean;
  readonly underlayMtu: number;
}

interface Route {
  readonly dst: string;
  readonly dev: string;
  readonly gateway?: string;
  readonly metrics?: readonly { readonly mtu?: number }[];
}

async function routes(...words: string[]): Promise<Route[]> {
  // This fails for a table that never had a route, and for a host that there is no route to.
  const { code, stdout } = await runCommand("ip", ["-4", "-json", "route", ...words]);
  return code === 0 ? (JSON.parse(stdout || "[]") as Route[]) : [];
}

const insideWireGuard = (mtu: number): number =>
  Math.floor((mtu - WIREGUARD_OVERHEAD_BYTES) / PADDING_BYTES) * PADDING_BYTES;

const wordsOf = ({ dev, gateway, mtu }: Way): string =>
  `${gateway === undefined ? "" : `via ${gateway} onlink `}dev ${dev}${mtu === undefined ? "" : ` mtu ${mtu}`}`;

export class TunnelPaths {
  /** The repair compares the kernel with these facts, which `apply` has set up. */
  facts: readonly Fact[] = [];
  readonly #address: string;
  readonly #logger: Logger;
  /** Each path MTU that is below the interface's MTU. Undefined until the previous agent's values have been read. */
  #limits: Map<string, number> | undefined;
  /** By performance.now(). */
  readonly #probedAtMs = new Map<string, number>();
  #lastFound = 1_500;
  #applied: string | undefined;

  /** @param address this host's end of the tunnel */
  constructor(address: string, logger: Logger) {
    this.#address = address;
    this.#logger = logger;
  }

  /** Makes the next `apply` set all routes again. */
  forget(): void {
    this.#applied = undefined;
  }

  /** Calls must not overlap. */
  async apply(paths: Paths): Promise<void> {
    const stateOf = (): string => JSON.stringify([paths, [...(this.#limits ?? [])]]);
    if (stateOf() === this.#applied) return;
    this.facts = [];
    const old = await routes("show", "table", TABLE);
    const limits = (this.#limits ??= new Map(
      old.flatMap(({ dev, dst, metrics: [{ mtu } = {}] = [] }) =>
        mtu === undefined ? [] : [[dst, mtu + (dev === WIREGUARD ? WIREGUARD_OVERHEAD_BYTES : 0)]],
      ),
    ));
    const hosts = new Set(paths.hosts);
    for (const known of [limits, this.#probedAtMs])
      for (const host of known.keys()) if (!hosts.has(host)) known.delete(host);
    const state = stateOf();
    const wanted = new Map<string, Way>();
    for (const host of hosts) {
      const way = await this.#wayTo(host, paths.isEncrypted, limits.get(host));
      if (way !== undefined) wanted.set(host, way);
    }
    const commands = [
      ...Array.from(wanted, ([host, way]) => `route replace ${host} ${wordsOf(way)} table ${TABLE}`),
      ...old.flatMap(({ dst }) => (wanted.has(dst) ? [] : `route del ${dst} table ${TABLE}`)),
    ];
    if (commands.length > 0) await mustRun("ip", ["-batch", "-"], { input: commands.join("\n") });
    const rule = `priority ${TABLE} from ${this.#address} ipproto 17 dport ${PORTS.vxlan} table ${TABLE}`;
    const { stdout: present } = await mustRun("ip", ["rule", "show", "table", TABLE]);
    if (present === "" ? wanted.size > 0 : wanted.size === 0)
      await mustRun("ip", [
        "rule",
        ...(present === "" ? `add ${rule} ${LASTING_RULE}` : `del ${rule}`).split(" "),
      ]);
    this.facts = [
      ...(wanted.size > 0 ? [ruleFact(TABLE)] : []),
      ...Array.from(wanted, ([host, way]) => routeFact(host, way, TABLE)),
    ];
    this.#applied = state;
  }

  async #wayTo(host: string, isEncrypted: boolean, limit: number | undefined): Promise<Way | undefined> {
    if (limit === undefined) return isEncrypted ? { dev: WIREGUARD } : undefined;
    if (isEncrypted) return { dev: WIREGUARD, mtu: insideWireGuard(limit) };
    const [usual] = await routes("get", host, "from", this.#address);
    return usual && { dev: usual.dev, gateway: usual.gateway, mtu: limit };
  }

  /** Returns the size of the largest packet of the tunnel that reaches every host. Call `apply` first. */
  smallestMtu({ isEncrypted, underlayMtu }: Paths): number {
    const limits = [...(this.#limits?.values() ?? [])];
    return isEncrypted
      ? Math.min(underlayMtu - WIREGUARD_OVERHEAD_BYTES, ...limits.map(insideWireGuard))
      : Math.min(underlayMtu, ...limits);
  }

  /** Probes the path that has waited longest, if one is due. Returns true if `apply` should follow. */
  async probe({ hosts, underlayMtu }: Paths): Promise<boolean> {
    const limits = this.#limits;
    const atMs = (one: string): number => this.#probedAtMs.get(one) ?? -Infinity;
    const host = hosts.reduce((best, one) => (atMs(one) < atMs(best) ? one : best), hosts[0] ?? "");
    if (limits === undefined || host === "" || performance.now() - atMs(host) < PROBE_EVERY_MS) return false;
    this.#probedAtMs.set(host, performance.now());
    const before = limits.get(host);
    const mtu = await findPathMtu(pinging(this.#address, host), underlayMtu, before ?? this.#lastFound);
    if (mtu === undefined || (mtu === underlayMtu && before === undefined)) return false;
    if (mtu !== before)
      this.#logger.warn({ host, mtu, underlayMtu }, "the MTU of the path to a host has changed");
    if (mtu === underlayMtu) limits.delete(host);
    else limits.set(host, (this.#lastFound = mtu));
    // The route is a copy of the host's own, which may have changed.
    this.forget();
    return true;
  }
}
