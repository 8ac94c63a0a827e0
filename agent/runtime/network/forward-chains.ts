/**
 * Finds other firewalls of the host that drop packets between interfaces, and makes rules that let the
 * container network through. In nftables, a packet must pass every chain of the forward hook, so it is not
 * enough that Godwit's own table accepts it. Docker and ufw set the policy of their chains to drop; others
 * end theirs with a reject. Pure.
 */

import { PORTS } from "../../../proto/contract/ports.ts";

export interface Chain {
  readonly family: string;
  readonly table: string;
  readonly name: string;
  readonly hook: "forward" | "input";
  readonly drops: boolean;
}

/** With br_netfilter, the IPv6 packets of private networks pass the forward hook too. */
const FAMILIES = { forward: ["ip", "ip6", "inet"], input: ["ip", "inet"] };
const NAME = /^[\w./-]+$/;

/**
 * Returns all chains of the forward and input hooks that containers' packets pass, without those of the table `own`. `json` is
 * the output of `nft -j list chains`.
 */
export function forwardChains(json: string, own: string): Chain[] {
  const parsed = JSON.parse(json) as {
    readonly nftables?: readonly { readonly chain?: Record<string, unknown> }[];
  };
  return (parsed.nftables ?? []).flatMap(({ chain }) => {
    const hook = chain?.["hook"];
    if ((hook !== "forward" && hook !== "input") || chain?.["type"] !== "filter") return [];
    const [family, table, name] = ["family", "table", "name"].map((field) => String(chain[field]));
    if (family === undefined || table === undefined || name === undefined) return [];
    // The names become part of commands for nft, which parses its arguments as one text.
    if (!FAMILIES[hook].includes(family) || table === own || !NAME.test(table) || !NAME.test(name)) return [];
    return { family, table, name, hook, drops: chain["policy"] === "drop" };
  });
}

/** firewalld lets nobody else change its tables. It has the second one while it reloads. */
export const isOfFirewalld = ({ table }: Pick<Chain, "table">): boolean =>
  ["firewalld", "firewalld_policy_drop"].includes(table);

const FINAL = /^\s*(?:counter packets \d+ bytes \d+ )?(?:drop|reject(?: with .*)?) # handle (\d+)$/;

const rulesIn = (listing: string): string[] =>
  listing.split("\n").filter((line) => / # handle \d+$/.test(line) && !/\{ # handle \d+$/.test(line));
const finalHandle = (listing: string): string | undefined => FINAL.exec(rulesIn(listing).at(-1) ?? "")?.[1];

/** Tells whether the chain drops what no rule accepts, by its policy or by its last rule. */
export const isClosed = ({ drops }: Chain, listing: string): boolean =>
  drops || finalHandle(listing) !== undefined;

/**
 * Returns the nft commands that let the bridge's packets through this chain, or none when they pass already.
 * An input chain is opened only for the resolver's port. `listing` is the output of `nft -a list chain`.
 *
 * The rules come last, so what the chain's owner forbids by a rule stays forbidden. Godwit's own table still
 * decides what may enter or leave the container network. The rules have the form that iptables gives them,
 * because iptables refuses to work with a table that contains others.
 */
export function openingOf(chain: Chain, listing: string, bridge: string): string[] {
  if (!isClosed(chain, listing)) return [];
  const { family, hook, name, table } = chain;
  const [rules, handle] = [rulesIn(listing), finalHandle(listing)];
  const verb = handle === undefined ? "add" : "insert";
  const place = handle === undefined ? "" : ` position ${handle}`;
  const matches =
    hook === "forward"
      ? [`iifname "${bridge}"`, `oifname "${bridge}"`]
      : ["udp", "tcp"].map((protocol) => `iifname "${bridge}" ${protocol} dport ${PORTS.resolver}`);
  return matches
    .filter((match) => !rules.some((rule) => rule.includes(`${match} counter`) && rule.includes("accept")))
    .map((match) => `${verb} rule ${family} ${table} ${name}${place} ${match} counter accept`);
}
