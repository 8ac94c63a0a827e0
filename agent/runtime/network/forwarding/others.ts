/** Reads what else a host forwards: the rules of its other firewalls, and its bridges. */

import { existsSync, readdirSync } from "node:fs";

import { readText } from "../../../../shared/linux/proc.ts";
import { mustRun } from "../../../../shared/programs/command.ts";
import { runTool } from "../../../native/run-tool.ts";
import { forwardChains, isOfFirewalld } from "../forward-chains.ts";
import { BRIDGE, HOST_TABLE } from "../names.ts";
import {
  type Family,
  isGuestsBridge,
  isInterfaceName,
  type Rule,
  rulesOfIptables,
  rulesOfNft,
} from "./passages.ts";

const LINKS = "/sys/class/net";

/** iptables-legacy has its own tables, which nft does not see. */
async function legacyRules(table: string): Promise<Rule[]> {
  const rules: Rule[][] = [];
  for (const family of ["ip", "ip6"] satisfies Family[]) {
    if (!readText(`/proc/net/${family}_tables_names`).split("\n").includes(table)) continue;
    const { stdout } = await mustRun(`${family}tables-legacy`, ["-w", "5", "-t", table, "-S"]);
    rules.push(rulesOfIptables(family, table, stdout));
  }
  return rules.flat();
}

/** Returns the rules of all other tables that filter forwarded packets. */
export async function readForwardRules(): Promise<Rule[]> {
  const chains = forwardChains(await runTool("nft", ["-j", "list", "chains"]), HOST_TABLE).filter(
    (chain) => chain.hook === "forward" && !isOfFirewalld(chain),
  );
  const rules = [await legacyRules("filter")];
  for (const table of new Set(chains.map(({ family, table: name }) => `${family} ${name}`)))
    rules.push(rulesOfNft(await runTool("nft", ["-t", `list table ${table}`])));
  return rules.flat();
}

/** Returns rules among which are all that translate addresses. */
export const readNatRules = async (): Promise<Rule[]> => [
  ...rulesOfNft(await runTool("nft", ["-t", "list", "ruleset"])),
  // Without the program, nobody on this host has set such rules.
  ...(await legacyRules("nat").catch(() => [])),
];

export const hasGuestsBridge = (): boolean => readdirSync(LINKS).some(isGuestsBridge);

/**
 * Returns matches for all packets of Docker's and libvirt's bridges, and for frames that only cross another bridge.
 * With br_netfilter, which Docker loads, those pass the forward hook too.
 */
export const bridgePassages = (): string[] =>
  readdirSync(LINKS)
    // A host can have thousands of containers' links.
    .filter((name) => name !== BRIDGE && !/^(gv|veth)/.test(name) && isInterfaceName(name))
    .filter((name) => existsSync(`${LINKS}/${name}/bridge`))
    .sort()
    .flatMap((name) => {
      const [from, to] = [`iifname "${name}"`, `oifname "${name}"`];
      if (isGuestsBridge(name)) return [from, to];
      const mac = readText(`${LINKS}/${name}/address`).trim();
      return mac === "" ? [] : `${from} ${to} ether daddr != ${mac}`;
    });
