/** A container's networks, and the connections that it is allowed. */

import { malformed } from "../../../shared/error.ts";
import { isAlias } from "../../contract/network.ts";
import { type Allowance, type Membership, Networking } from "../../gen/godwit/v1/spec.ts";
import { checkAllowance, checkMembership } from "../check/networks.ts";
import { bareFlag, flag, isAnyGiven, listFlag, oneOf } from "../flag.ts";
import { group, list, merged, optOut, removable, replacedBy } from "../forms.ts";
import { invalid, quoted } from "../invalid.ts";
import { key } from "../key.ts";
import { unlessEmpty } from "../plain.ts";
import { type Members, SET_BY_HOST, type Settings } from "../setting.ts";
import { checkFields, hasNewField, rowsOf, sectionOf, updateOf } from "../table.ts";

const MAX_NETWORKS = 8;
const MAX_ALLOWANCES = 64;
const MAX_ALIASES = 32;

/** Parses "NAME" or "NAME:ADDRESS". */
export const parseMembership = (text: string): Membership => {
  const [, network, address = ""] = /^([^:]+)(?::(.+))?$/.exec(text) ?? [];
  if (network === undefined) throw malformed("network", text, "NAME or NAME:ADDRESS");
  return { network, address };
};
const membershipText = ({ address, network }: Membership): string =>
  address === "" ? network : `${network}:${address}`;

const RULE =
  /^(?:from=(any|(?:project|service|container):[^,]+)|(to=hosts))(?:,port=([1-9]\d{0,4})(?:-([1-9]\d{0,4}))?(?:\/(tcp|udp|TCP|UDP))?)?$/;

const parseAllowance = (text: string): Allowance => {
  const match = RULE.exec(text);
  if (match === null)
    throw malformed(
      "rule",
      text,
      "from=project:NAME, from=service:NAME, from=container:NAME, from=any or to=hosts, and perhaps a port, such as from=project:web,port=5432",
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
const allowanceText = ({ from, lastPort, port, protocol, toHosts }: Allowance): string => {
  const ports = `,port=${port}${lastPort === 0 ? "" : `-${lastPort}`}${protocol === "udp" ? "/udp" : ""}`;
  return `${toHosts ? "to=hosts" : `from=${from}`}${port === 0 ? "" : ports}`;
};

const ADDRESS = flag(
  "--address <lan[:address]>",
  "give it an address of this LAN, which moves with it",
  parseMembership,
);
const NO_OUTBOUND = optOut("outbound", "let it open no connections to the outside");
const OUTBOUND = oneOf(
  // If --no-outbound came first, commander would take --outbound as given by default.
  bareFlag("--outbound", "let it open connections to the outside again", false),
  NO_OUTBOUND.flag,
);
const ALLOW = list(
  ["allow", "a list of rules such as from=project:web,port=5432"],
  "--allow <rule>",
  "let others in, such as from=project:web,port=5432, or let it reach the hosts: to=hosts,port=22",
  parseAllowance,
  allowanceText,
);
const DISALLOW = listFlag("--disallow <rule>", "remove a rule of --allow", parseAllowance);

const NETWORKING: Members<Networking> = {
  networks: {
    ...list(
      ["networks", "a list of networks"],
      "--network <name[:address]>",
      "join a private network, and leave the project's unless 'default' is given too",
      parseMembership,
      membershipText,
    ),
    check: (networks) => {
      if (networks.length > MAX_NETWORKS)
        throw invalid(`a container can be in at most ${MAX_NETWORKS} networks`);
      networks.forEach(checkMembership);
      const twice = networks.find(
        ({ network }, at) => networks.findIndex((one) => one.network === network) < at,
      );
      if (twice !== undefined) throw invalid(`the network ${twice.network} is given twice`);
    },
  },
  lan: {
    flag: ADDRESS,
    key: key(
      "address",
      (map, name) => map.parsed(name, "the name of a LAN", parseMembership),
      membershipText,
    ),
    update: removable(ADDRESS, bareFlag("--unset-address", "take its address of a LAN away", true)),
    check: checkMembership,
  },
  noOutbound: {
    ...NO_OUTBOUND,
    meaning: "false lets it open no connections to the outside",
    update: replacedBy(OUTBOUND),
    check: (noOutbound, { lan }) => {
      if (lan !== undefined && noOutbound)
        throw invalid("a container with an address of a LAN is a part of that LAN: leave out --no-outbound");
    },
    rows: (isOff) => ({ Outbound: isOff ? "no" : undefined }),
  },
  allow: {
    ...ALLOW,
    update: {
      options: [...DISALLOW.options, ...ALLOW.flag.options],
      apply: (before, given) => {
        const rules = [...before, ...(ALLOW.flag.value(given) ?? [])];
        return merged("rule", allowanceText, rules, DISALLOW.value(given)?.map(allowanceText));
      },
    },
    check: (allow) => {
      if (allow.length > MAX_ALLOWANCES)
        throw invalid(`a container can have at most ${MAX_ALLOWANCES} rules`);
      allow.forEach(checkAllowance);
    },
    rows: (rules) => ({ Allowed: unlessEmpty(rules.map(allowanceText).join("; ")) }),
  },
  aliases: {
    ...list(
      ["aliases", "a list of names"],
      "--network-alias <name>",
      "a further name under which its project finds it",
      (text) => text.toLowerCase(),
    ),
    check: (aliases) => {
      if (aliases.length > MAX_ALIASES) throw invalid(`a container can have at most ${MAX_ALIASES} aliases`);
      const wrong = aliases.find((alias) => !isAlias(alias));
      if (wrong !== undefined)
        throw invalid(
          `${quoted(wrong)} is not a valid alias: use lower-case letters, digits, "-", "_" and "."`,
        );
    },
    rows: (aliases) => ({ Aliases: unlessEmpty(aliases.join(", ")) }),
  },
};
const { apply, options } = updateOf(NETWORKING);

export const networking: Settings["networking"] = {
  ...group(NETWORKING, Networking),
  update: {
    options,
    // A container of an earlier version stays without these settings unless one is asked for.
    apply: (before, given) =>
      isAnyGiven(options, given) ? apply(before ?? Networking.create(), given) : before,
  },
  isNew: (given) => hasNewField(NETWORKING, given, Networking.create()),
  change: {
    ...SET_BY_HOST,
    restartParts: { networks: ({ networking: given }) => given && [given.networks, given.lan] },
  },
  check: (given) => checkFields(NETWORKING, given),
  json: (given) => ({ networking: given ? (sectionOf(NETWORKING, given) ?? {}) : null }),
  rows: (given = Networking.create()) => rowsOf(NETWORKING, given),
};
