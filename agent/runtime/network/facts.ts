/**
 * Describes links, addresses, rules and routes as facts with a name and a value, so that what the agent has set up can
 * be compared with what the kernel has now. Pure.
 */

import { isIPv6, SocketAddress } from "node:net";

export type Fact = readonly [name: string, value: string];

export interface Difference {
  readonly what: string;
  readonly expected: string;
  readonly found: string;
}

const PRESENT = "present";
const MISSING = "missing";
/** Facts with this prefix are files below /proc/sys. */
export const SETTING = "/proc/sys/";

const spelled = (address: string): string =>
  isIPv6(address) ? new SocketAddress({ address, family: "ipv6" }).address : address;

export interface LinkState {
  readonly state?: "up" | "down";
  readonly mac?: string | undefined;
  readonly mtu?: number;
  readonly master?: string;
  readonly arp?: "on" | "off";
}

export interface Way {
  readonly dev: string;
  readonly gateway?: string | undefined;
  readonly mtu?: number | undefined;
}

export const linkFacts = (link: string, state: LinkState): Fact[] =>
  Object.entries(state).map(([name, value]) => [`${name} of ${link}`, String(value)]);

export const addressFact = (link: string, withPrefix: string): Fact => [
  `address ${withPrefix.replace(/^[^/]+/, spelled)} of ${link}`,
  PRESENT,
];

/** Godwit's rules have their table's number as their priority. */
export const ruleFact = (table: number | string, priority = table): Fact => [
  `rule ${priority} for table ${table}`,
  PRESENT,
];

export const routeFact = (to: string, { dev, gateway, mtu }: Way, table: number | string = "main"): Fact => [
  `route to ${spelled(to)} in table ${table}`,
  `${gateway === undefined ? "" : `via ${gateway} `}dev ${dev}${mtu === undefined ? "" : ` mtu ${mtu}`}`,
];

/** The connected route that comes with a link's address. Other links may have one to the same network. */
export const networkFact = (link: string, network: string): Fact => [
  `route of ${link} to ${network}`,
  PRESENT,
];

export const proxyFact = (link: string, address: string): Fact => [
  `proxy entry for ${spelled(address)} on ${link}`,
  PRESENT,
];

export const neighbourFact = (link: string, address: string, mac: string): Fact => [
  `neighbour ${spelled(address)} on ${link}`,
  mac,
];

export const floodFact = (host: string): Fact => [`forwarding entry for ${host}`, PRESENT];

export const settingFact = (path: string, value: string): Fact => [`${SETTING}${path}`, value];

export const differencesOf = (expected: Iterable<Fact>, found: ReadonlyMap<string, string>): Difference[] =>
  [...expected].flatMap(([what, value]) =>
    found.get(what) === value ? [] : { what, expected: value, found: found.get(what) ?? MISSING },
  );
