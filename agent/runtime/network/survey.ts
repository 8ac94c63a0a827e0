/** Reads this host's network configuration from the kernel, and listens for netlink notifications of changes. */

import { closeSync } from "node:fs";

import { joinNetlinkGroups, openNetlink, takeNotifications } from "../../native/netlink-socket.ts";
import { readText } from "../../../shared/linux/proc.ts";
import { runTool } from "../../native/run-tool.ts";
import { hostIndexOf } from "./container-links.ts";
import {
  addressFact,
  type Fact,
  floodFact,
  linkFacts,
  neighbourFact,
  networkFact,
  proxyFact,
  routeFact,
  ruleFact,
  SETTING,
} from "./facts.ts";
import { FLOOD, OWNED, PASSED_ON, TUNNEL } from "./names.ts";

interface Link {
  readonly ifname: string;
  readonly flags: readonly string[];
  readonly mtu: number;
  readonly group: string;
  readonly master?: string;
  readonly address?: string;
  readonly addr_info: readonly { readonly local: string; readonly prefixlen: number }[];
}

interface Entry {
  readonly dst: string;
  readonly dev: string;
  readonly table?: string;
  readonly gateway?: string;
  readonly priority?: number;
  readonly lladdr?: string;
  readonly metrics?: readonly { readonly mtu?: number }[];
}

const ofRoute = ({ dev, dst, gateway, metrics, table }: Entry): Fact =>
  routeFact(dst, { dev, gateway, mtu: metrics?.[0]?.mtu }, table);

/** Routes are queried by protocol, because a routing daemon may have a million others. */
const QUESTIONS: readonly (readonly [command: string, factOf: (entry: Entry) => Fact])[] = [
  ["rule show", ({ priority, table = "" }) => ruleFact(table, priority)],
  ...["boot", OWNED, PASSED_ON].map(
    (protocol) => [`route show table all proto ${protocol}`, ofRoute] as const,
  ),
  ["route show proto kernel", ({ dev, dst }) => networkFact(dev, dst)],
  ["neigh show proxy", ({ dev, dst }) => proxyFact(dev, dst)],
  ["neigh show nud permanent", ({ dev, dst, lladdr = "" }) => neighbourFact(dev, dst, lladdr)],
];

export interface Survey {
  readonly facts: ReadonlyMap<string, string>;
  readonly links: ReadonlyMap<string, Link>;
}

/** Returns the hosts to which the tunnel sends broadcasts; none if there is no tunnel. */
export async function floodedHosts(): Promise<string[]> {
  if (hostIndexOf(TUNNEL) === 0) return [];
  const stdout = await runTool("bridge", ["fdb", "show", "dev", TUNNEL, "state", "permanent"]);
  return Array.from(stdout.matchAll(new RegExp(`^${FLOOD} dst (\\S+)`, "gm")), ([, host = ""]) => host);
}

/** @param names names of facts; those that are settings of the kernel are read too */
export async function survey(names: Iterable<string>): Promise<Survey> {
  const stdout = await runTool("ip", ["-json", "-Numeric", "-batch", "-"], {
    input: ["address show", ...QUESTIONS.map(([command]) => command)].join("\n"),
  });
  const [first = "", ...answers] = stdout.split("\n");
  const links = JSON.parse(first) as Link[];
  const facts = [
    ...links.flatMap(({ addr_info: addresses, address: mac, flags, ifname, master = "none", mtu }) => [
      ...linkFacts(ifname, {
        state: flags.includes("UP") ? "up" : "down",
        arp: flags.includes("NOARP") ? "off" : "on",
        ...{ mac, master, mtu },
      }),
      ...addresses.map(({ local, prefixlen }) => addressFact(ifname, `${local}/${prefixlen}`)),
    ]),
    ...QUESTIONS.flatMap(([, factOf], at) => (JSON.parse(answers[at] ?? "") as Entry[]).map(factOf)),
    ...(await floodedHosts()).map(floodFact),
    ...[...names]
      .filter((name) => name.startsWith(SETTING))
      .map((name): Fact => [name, readText(name).trim()]),
  ];
  return { facts: new Map(facts), links: new Map(links.map((link) => [link.ifname, link])) };
}

const NETLINK_ROUTE = 0;
/** RTNLGRP_LINK, NEIGH, IPV4_IFADDR, IPV4_ROUTE, IPV4_RULE, IPV6_IFADDR and IPV6_ROUTE (linux/rtnetlink.h). */
const GROUPS = [1, 3, 5, 7, 8, 9, 11];
const [RTM_NEWNEIGH, RTM_DELNEIGH] = [28, 29];
const NEIGHBOUR_STATE_AT = 24;
const NUD_PERMANENT = 0x80;

/** Learned neighbours come and go all the time, so they are no news. */
const isNews = (datagram: Buffer): boolean =>
  ![RTM_NEWNEIGH, RTM_DELNEIGH].includes(datagram.readUInt16LE(4)) ||
  (datagram.readUInt16LE(NEIGHBOUR_STATE_AT) & NUD_PERMANENT) !== 0;

/** Hears the kernel's notifications about links, addresses, rules, routes and permanent neighbours. */
export class NetworkNews implements Disposable {
  readonly #descriptor = openNetlink(NETLINK_ROUTE);
  readonly #buffer = Buffer.alloc(64);

  constructor() {
    joinNetlinkGroups(this.#descriptor, GROUPS);
  }

  /** Returns whether there were any since the last call. */
  take(): boolean {
    return takeNotifications(this.#descriptor, this.#buffer, isNews);
  }

  [Symbol.dispose](): void {
    closeSync(this.#descriptor);
  }
}
