/** A container's networks, and whom it may speak to. */

import { GodwitError } from "../../shared/error.ts";
import { type Allowance, type Membership, Networking } from "../../proto/gen/godwit/v1/spec.ts";
import {
  bareFlag,
  flag,
  flagsOf,
  fromKeys,
  type GivenFlags,
  key,
  keyNamesOf,
  toKeys,
  type Field,
  type Table,
} from "./field.ts";
import { listKey } from "./keys.ts";
import { compact, type Fields } from "./plain.ts";

/** Parses "NAME" or "NAME:ADDRESS". */
export const parseMembership = (text: string): Membership => {
  const [, network, address = ""] = /^([^:]+)(?::(.+))?$/.exec(text) ?? [];
  if (network === undefined)
    throw new GodwitError("invalid", `invalid network ${JSON.stringify(text)}; use NAME or NAME:ADDRESS`);
  return { network, address };
};
const membershipText = ({ address, network }: Membership): string =>
  address === "" ? network : `${network}:${address}`;

const RULE =
  /^(?:from=(any|(?:project|service|container):[^,]+)|(to=hosts))(?:,port=([1-9]\d{0,4})(?:-([1-9]\d{0,4}))?(?:\/(tcp|udp|TCP|UDP))?)?$/;

const parseAllowance = (text: string): Allowance => {
  const match = RULE.exec(text);
  if (match === null)
    throw new GodwitError(
      "invalid",
      `invalid rule ${JSON.stringify(text)}; use from=project:NAME, from=service:NAME, from=container:NAME, from=any or to=hosts, and perhaps a port, such as from=project:web,port=5432`,
    );
  const [, from = "", hosts, port = 0, lastPort = 0, protocol = ""] = match;
  return {
    from,
    toHosts: hosts !== undefined,
    port: Number(port),
    lastPort: Number(lastPort),
    protocol: protocol.toLowerCase() === "udp" ? "udp" : "",
  };
};
export const allowanceText = ({ from, lastPort, port, protocol, toHosts }: Allowance): string => {
  const ports = `,port=${port}${lastPort === 0 ? "" : `-${lastPort}`}${protocol === "udp" ? "/udp" : ""}`;
  return `${toHosts ? "to=hosts" : `from=${from}`}${port === 0 ? "" : ports}`;
};

const addMembership = (text: string, before: readonly Membership[] = []): Membership[] => [
  ...before,
  parseMembership(text),
];
const addAllowance = (text: string, before: readonly Allowance[] = []): Allowance[] => [
  ...before,
  parseAllowance(text),
];

const addAlias = (text: string, before: readonly string[] = []): string[] => [...before, text.toLowerCase()];

const NETWORKING: Table<Networking> = {
  networks: {
    flag: flag<Membership[]>(
      "--network <name[:address]>",
      "join a private network, and leave the project's unless 'default' is given too; can be repeated",
      addMembership,
    ),
    key: listKey("networks", "a list of networks", addMembership, membershipText),
    absent: [],
  },
  lan: {
    flag: flag(
      "--address <lan[:address]>",
      "give it an address of this LAN, which moves with it",
      parseMembership,
    ),
    key: key<Membership | undefined>(
      "address",
      (map, name) => map.parsed(name, "the name of a LAN", parseMembership),
      (lan) => lan && membershipText(lan),
    ),
    absent: undefined,
  },
  noOutbound: {
    flag: bareFlag("--no-outbound", "let it open no connections to the outside", true),
    key: key<boolean>(
      "outbound",
      (map, name) => map.flag(name) === false,
      (noOutbound) => (noOutbound ? false : undefined),
    ),
    absent: false,
  },
  allow: {
    flag: flag<Allowance[]>(
      "--allow <rule>",
      "let others in, such as from=project:web,port=5432, or let it reach the hosts: to=hosts,port=22; can be repeated",
      addAllowance,
    ),
    key: listKey("allow", "a list of rules such as from=project:web,port=5432", addAllowance, allowanceText),
    absent: [],
  },
  aliases: {
    flag: flag<string[]>(
      "--network-alias <name>",
      "a further name under which its project finds it; can be repeated",
      addAlias,
    ),
    key: listKey("aliases", "a list of names", addAlias, String),
    absent: [],
  },
};

/** Returns the settings that differ from the defaults, as a file has them; undefined if there are none. */
export const networkingFields = (given = Networking.create()): Fields | undefined =>
  compact(toKeys(NETWORKING, given));

/** Default settings are not sent, so that clusters which know no networks accept the container. */
const unlessDefault = (given: Networking): Networking | undefined =>
  networkingFields(given) === undefined ? undefined : given;

export const networking: Field<Networking | undefined> = {
  flag: flagsOf(NETWORKING, unlessDefault),
  key: {
    names: keyNamesOf(NETWORKING),
    read: (map) => unlessDefault(fromKeys(NETWORKING, map)),
    write: (given) => networkingFields(given) ?? {},
  },
  absent: undefined,
};

const OUTBOUND = bareFlag("--outbound", "let it open connections to the outside again", true);
const DISALLOW = flag<Allowance[]>(
  "--disallow <rule>",
  "remove a rule of --allow; can be repeated",
  addAllowance,
);
const NO_ADDRESS = bareFlag("--unset-address", "take its address of a LAN away", true);

/** The flags that only `update` has. */
export const networkingChanges = [OUTBOUND, DISALLOW, NO_ADDRESS];

/** Returns the settings with the changes that the flags of `update` ask for. Networks and aliases are replaced, rules added. */
export function changedNetworking(before: Networking | undefined, given: GivenFlags): Networking | undefined {
  const asked = networking.flag?.value(given);
  if (asked === undefined && networkingChanges.every((one) => one.value(given) === undefined)) return before;
  const now = before ?? Networking.create();
  const rules = new Map([...now.allow, ...(asked?.allow ?? [])].map((rule) => [allowanceText(rule), rule]));
  for (const text of (DISALLOW.value(given) ?? []).map(allowanceText))
    if (!rules.delete(text)) throw new GodwitError("not-found", `the container has no rule ${text}`);
  return {
    networks: NETWORKING.networks.flag?.value(given) ?? now.networks,
    lan: NO_ADDRESS.value(given) ? undefined : (asked?.lan ?? now.lan),
    noOutbound: OUTBOUND.value(given) ? false : asked?.noOutbound === true || now.noOutbound,
    allow: [...rules.values()],
    aliases: NETWORKING.aliases.flag?.value(given) ?? now.aliases,
  };
}
