/** Finds out from the rules of a host's other firewalls what their programs want it to forward. Pure. */

import { isOfFirewalld } from "../forward-chains.ts";

export type Family = "ip" | "ip6";

export interface Rule {
  /** As nftables names it, such as "inet". */
  readonly family: string;
  readonly table: string;
  readonly chain: string;
  /** Whether its chain is at the forward hook. */
  readonly isAtHook: boolean;
  /** In the words of nft, as far as this file looks at them. */
  readonly text: string;
}

/** Names become part of commands for nft. A final star matches all interfaces that begin like that. */
const INTERFACE = /^[\w.@-]{1,15}\*?$/;
/** The names that Docker and libvirt give to their bridges. */
const GUESTS_BRIDGE = /\b(docker\d+|docker_gwbridge|br-[0-9a-f]{12}|virbr\d+)\b/;

export const isInterfaceName = (name: string): boolean => INTERFACE.test(name);
export const isGuestsBridge = (name: string): boolean => GUESTS_BRIDGE.test(name);

/** @param listing the output of `nft list table`, or of `nft list ruleset` */
export function rulesOfNft(listing: string): Rule[] {
  const rules: Rule[] = [];
  let [family, table, chain, isAtHook] = ["", "", "", false];
  for (const line of listing.split("\n")) {
    const [kind, first = "", second = ""] = line.trim().split(" ");
    if (line.startsWith("table ")) [family, table] = [first, second];
    else if (!line.startsWith("\t\t")) [chain, isAtHook] = [kind === "chain" ? first : "", false];
    else if (kind === "type") isAtHook = line.includes(" hook forward ");
    else if (chain !== "")
      rules.push({ family, table, chain, isAtHook, text: line.trim().replace(/ comment ".*"$/, "") });
  }
  return rules;
}

/** @param listing the output of `iptables -S` */
export const rulesOfIptables = (family: Family, table: string, listing: string): Rule[] =>
  Array.from(listing.matchAll(/^-A (\S+) (.*)$/gm), ([, chain = "", words = ""]) => ({
    family,
    table: `legacy ${table}`,
    chain,
    isAtHook: chain === "FORWARD",
    text: words
      .replace(/--comment ("[^"]*"|\S+)/, "")
      .replace(
        /(! )?(?<!\S)-([io]) (\S+)/g,
        (_, not: string | undefined, side: string, name: string) =>
          `${side}ifname ${not === undefined ? "" : "!= "}"${name.replace(/\+$/, "*")}"`,
      )
      .replace(/(?<!! )(?<!\S)-([sd]) /g, `${family} $1addr `)
      .replace(/(?<!! )(?<!\S)-p (\S+)/, "meta l4proto $1")
      .replace(
        /-m (tcp|udp) --dport (\S+)/,
        (_, protocol: string, ports: string) => `${protocol} dport ${ports.replace(":", "-")}`,
      )
      .replace("-j ACCEPT", "accept")
      .replace(/(?<!\S)-[jg] /, "jump "),
  }));

/** Returns undefined if the rule is not limited to certain interfaces on that side. */
function interfacesOf(text: string, side: "i" | "o"): string[] | undefined {
  const [, names] = new RegExp(`\\b${side}if(?:name)? ("[^"]*"|\\{[^}]*\\})`).exec(text) ?? [];
  return names?.match(/(?<=")[^", ]+(?=")/g)?.filter(isInterfaceName);
}

const ADDRESS = {
  ip: /\bip [sd]addr [\d.]+(\/\d+)?(?= )/g,
  ip6: /\bip6 [sd]addr [\da-f]*:[\da-f:.]+(\/\d+)?(?= )/g,
};

/** Returns undefined if the rule is for the other family. */
const addressesOf = (text: string, family: Family): string[] | undefined =>
  (family === "ip" ? /\bip6 [sd]addr/ : /\bip [sd]addr/).test(text)
    ? undefined
    : (text.match(ADDRESS[family]) ?? []);

const PORTS = /\b(tcp|udp) [sd]port (\d+(-\d+)?|\{ [\d, -]+ \})(?= )/g;
const PROTOCOL =
  /\b(?:meta l4proto|ip protocol) (tcp|udp|sctp|icmp|ipv6-icmp|esp|gre) |\b(icmp|icmpv6) type /;

/** Returns the matches for the ports, or else for the protocol, to which the rule is limited. */
function trafficOf(text: string): string[] {
  const [, named, byType] = PROTOCOL.exec(text) ?? [];
  const protocol = named ?? byType;
  return text.match(PORTS) ?? (protocol === undefined ? [] : [`meta l4proto ${protocol}`]);
}

/** Godwit's own chain accepts these packets anyway. */
const isForReplies = (text: string): boolean => /established/i.test(text) && !/\bnew\b/i.test(text);

/**
 * Returns a match for the interfaces, addresses and ports for which a firewall expressly accepts something. Other conditions
 * are up to that firewall. firewalld does not count, because it accepts within each zone without being asked.
 */
export function passagesOf(all: readonly Rule[], family: Family): string[] {
  const rules = all.filter((rule) => [family, "inet"].includes(rule.family) && !isOfFirewalld(rule));
  const chains = Map.groupBy(rules, (rule) => `${rule.family} ${rule.table} ${rule.chain}`);
  const passages = new Set<string>();
  const visited = new Set<string>();
  const follow = (rule: Rule, outerFrom: string, outerTo: string): void => {
    const addresses = addressesOf(rule.text, family);
    if (addresses === undefined || isForReplies(rule.text)) return;
    const [, target] = /\b(?:jump|goto) (\S+)/.exec(rule.text) ?? [];
    for (const from of interfacesOf(rule.text, "i") ?? [outerFrom])
      for (const to of interfacesOf(rule.text, "o") ?? [outerTo]) {
        const match = [from && `iifname "${from}"`, to && `oifname "${to}"`, ...addresses]
          .filter(Boolean)
          .join(" ");
        if (match !== "" && /\baccept$/.test(rule.text))
          passages.add([match, ...trafficOf(rule.text)].join(" "));
        const chain = `${rule.family} ${rule.table} ${target}`;
        if (target === undefined || visited.has(`${chain} ${match}`)) continue;
        visited.add(`${chain} ${match}`);
        for (const inner of chains.get(chain) ?? []) follow(inner, from, to);
      }
  };
  for (const rule of rules) if (rule.isAtHook) follow(rule, "", "");
  return [...passages].sort();
}

/** Whether the host masquerades for other machines, as a router does. Its own guests have their passages. */
export const masqueradesForOthers = (rules: readonly Rule[], family: Family): boolean =>
  rules.some(
    ({ chain, family: own, table, text }) =>
      [family, "inet"].includes(own) &&
      /(\b|_)(masquerade|snat)\b/i.test(text) &&
      !GUESTS_BRIDGE.test(text) &&
      !/godwit|docker|libvirt/i.test(`${table} ${chain}`),
  );
