/** Keeps the container network open on hosts where other firewalls (Docker, ufw, firewalld) forward nothing. */

import { closeSync } from "node:fs";
import { readFile } from "node:fs/promises";

import type { Logger } from "pino";

import { GodwitError } from "../../../shared/error.ts";
import { ignoreMissing } from "../../../shared/files/missing.ts";
import { mustRun, runCommand } from "../../../shared/programs/command.ts";
import { NETLINK_NETFILTER } from "../../../shared/linux/kernel-constants.ts";
import { joinNetlinkGroups, openNetlink, takeNotifications } from "../../native/netlink-socket.ts";
import { runTool } from "../../native/run-tool.ts";
import { ensureZone } from "./firewalld/zone.ts";
import { type Chain, forwardChains, isOfFirewalld, openingOf } from "./forward-chains.ts";
import { BRIDGE, HOST_TABLE } from "./names.ts";
import { runNft } from "./packet-filter.ts";
import { LINK_TABLE } from "./rules/link-table.ts";
import { SHARE_TABLE } from "./rules/share-tables.ts";
import { PORTS } from "../../../proto/contract/ports.ts";

/**
 * Interval between checks for changed rules. A connection that has just lost a packet sends it again after a
 * second, and the rules should be corrected by then.
 */
const LOOK_MS = 500;
/** Interval between checks without a notification, since iptables-legacy sends none. */
const LOOK_ANYWAY_MS = 30_000;
const NFNLGRP_NFTABLES = 7;
const DATAGRAM_BYTES = 64 * 1024;
/** Largest length of `fault` in characters, because it is sent with every report. */
const MAX_FAULT = 300;

/** Two nftables message types, and the offset of the table's name in every notification except NEWGEN. */
const [NFT_MSG_DELTABLE, NFT_MSG_NEWGEN, TABLE_NAME_AT] = [2, 15, 24];

/** Ignores changes to the agent's own tables, which it edits whenever a container comes or goes. */
function isForeignChange(datagram: Buffer): boolean {
  for (
    let at = 0;
    at + TABLE_NAME_AT < datagram.length;
    at += Math.max(TABLE_NAME_AT, datagram.readUInt32LE(at))
  ) {
    const type = datagram[at + 4];
    const table = datagram.toString("latin1", at + TABLE_NAME_AT, datagram.indexOf(0, at + TABLE_NAME_AT));
    if (
      type === NFT_MSG_DELTABLE ||
      (type !== NFT_MSG_NEWGEN && ![HOST_TABLE, LINK_TABLE, SHARE_TABLE].includes(table))
    )
      return true;
  }
  return false;
}

export class HostFirewalls implements Disposable {
  /** Why containers may be cut off. Empty when no reason is known. */
  fault = "";
  readonly #logger: Logger;
  /** Called when Godwit's own rules are gone, for example after somebody's `nft flush ruleset`. */
  readonly #onOwnRulesLost: () => void;
  /** Called when other rules may have changed. */
  readonly #onLook: () => void;
  readonly #descriptor = openNetlink(NETLINK_NETFILTER);
  readonly #buffer = Buffer.alloc(DATAGRAM_BYTES);
  readonly #timer: NodeJS.Timeout;
  #looking = false;
  #lookedAtMs = -Infinity;

  constructor(logger: Logger, onOwnRulesLost: () => void, onLook: () => void) {
    this.#logger = logger;
    this.#onOwnRulesLost = onOwnRulesLost;
    this.#onLook = onLook;
    joinNetlinkGroups(this.#descriptor, [NFNLGRP_NFTABLES]);
    this.#timer = setInterval(() => {
      // Leave notifications queued during a check, because it may have listed the rules before they changed.
      if (this.#looking) return;
      const haveChanged = takeNotifications(this.#descriptor, this.#buffer, isForeignChange);
      if (haveChanged || performance.now() - this.#lookedAtMs > LOOK_ANYWAY_MS) void this.#look();
    }, LOOK_MS);
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    closeSync(this.#descriptor);
  }

  async #look(): Promise<void> {
    this.#looking = true;
    this.#onLook();
    try {
      const stdout = await runTool("nft", ["-j", "list", "chains"]);
      if (![HOST_TABLE, LINK_TABLE].every((name) => stdout.includes(`"${name}"`))) this.#onOwnRulesLost();
      const chains = forwardChains(stdout, HOST_TABLE);
      await this.#openNftables(chains.filter((chain) => !isOfFirewalld(chain)));
      await this.#openLegacy();
      if (chains.some(isOfFirewalld) && (await ensureZone()))
        this.#logger.info("gave the container network a zone in firewalld");
      this.fault = "";
    } catch (error) {
      const fault = `its firewall may block containers: ${GodwitError.from(error).message}`.slice(
        0,
        MAX_FAULT,
      );
      if (fault !== this.fault)
        this.#logger.warn({ err: error }, "could not check or open the host's firewall; trying again");
      this.fault = fault;
    } finally {
      this.#lookedAtMs = performance.now();
      this.#looking = false;
    }
  }

  async #openNftables(chains: readonly Chain[]): Promise<void> {
    for (const chain of chains) {
      const { family, name, table } = chain;
      const listing = await mustRun("nft", ["-a", "list", "chain", family, table, name]);
      const commands = openingOf(chain, listing.stdout, BRIDGE);
      if (commands.length === 0) continue;
      await runNft(`${commands.join("\n")}\n`);
      this.#logger.info(
        { family, table, chain: name },
        "the host's firewall drops packets of the container network; added rules that accept them",
      );
    }
  }

  /** iptables-legacy has its own tables, which nft does not see. */
  async #openLegacy(): Promise<void> {
    const tables = await readFile("/proc/net/ip_tables_names", "utf8").catch(ignoreMissing);
    if (!tables?.split("\n").includes("filter")) return;
    const iptables = (...args: string[]) => runCommand("iptables-legacy", ["-w", "5", ...args]);
    const { stdout } = await iptables("-S");
    const rules = [
      ...["-i", "-o"].map((side) => ["FORWARD", side, BRIDGE]),
      ...["udp", "tcp"].map((protocol) => [
        "INPUT",
        "-i",
        BRIDGE,
        "-p",
        protocol,
        "--dport",
        String(PORTS.resolver),
      ]),
    ];
    for (const match of rules.filter(([chain]) => stdout.includes(`-P ${chain} DROP`))) {
      const rule = [...match, "-j", "ACCEPT"];
      if ((await iptables("-C", ...rule)).code === 0) continue;
      await mustRun("iptables-legacy", ["-w", "5", "-A", ...rule]);
    }
  }
}
