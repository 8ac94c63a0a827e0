/** Keeps the tables of nftables in a network namespace as they should be, and changes only what differs. */

import { contains, numberOf } from "../../../shared/net/ipv4.ts";
import { lastHostPortOf } from "../../../proto/contract/network.ts";
import { runTool } from "../../native/run-tool.ts";
import { type Flow, flowsOf, removeFlows } from "../../native/conntrack.ts";
import { IPPROTO_UDP } from "../../../shared/linux/kernel-constants.ts";
import { type Forward, protocolOf } from "./rules/ports.ts";
import { changesOf, replacementOf, type Table } from "./rules/table.ts";

/** Runs commands of nft as one transaction. Without a namespace, they apply to the host's own. */
export async function runNft(input: string, namespacePath?: string): Promise<void> {
  if (input !== "") await runTool("nft", ["-f", "-"], { input, network: namespacePath });
}

export class PacketFilter {
  readonly #namespacePath: string | undefined;
  /** The tables in force. Undefined when they are not known, because somebody else has set or removed them. */
  #applied: readonly Table[] | undefined;
  #udpForwards: string | undefined;

  /** @param namespacePath undefined stands for the host's own */
  constructor(namespacePath?: string) {
    this.#namespacePath = namespacePath;
  }

  forget(): void {
    this.#applied = undefined;
  }

  /** Calls must not overlap, and must always pass the same tables in the same order. */
  async apply(tables: readonly Table[]): Promise<void> {
    const before = this.#applied;
    this.#applied = tables;
    try {
      const changes = tables.map((table, at) =>
        before?.[at] ? changesOf(before[at], table) : replacementOf(table),
      );
      await runNft(changes.join(""), this.#namespacePath);
    } catch (error) {
      this.#applied = undefined;
      if (before === undefined) throw error;
      // Somebody may have changed the tables, or the kernel has removed a chain together with its interface.
      await this.apply(tables);
    }
  }

  /**
   * Deletes the conntrack entries of UDP flows to published ports whose target has changed. Conntrack sees no end of a
   * UDP flow, so a client that keeps sending from the same port would reach the old target for ever.
   *
   * @param addresses returns the addresses on which the ports are published
   */
  redirectDatagrams(forwards: readonly Forward[], addresses: () => readonly string[]): void {
    const udp = forwards.filter(({ port }) => protocolOf(port) === "udp");
    const text = JSON.stringify(udp);
    if (text === this.#udpForwards) return;
    const own = new Set(addresses().map(numberOf));
    const isStale = ({ original, protocol, reply }: Flow): boolean => {
      if (protocol !== IPPROTO_UDP || !own.has(original.to)) return false;
      const now = udp.filter(({ port }) =>
        contains({ first: port.hostPort, last: lastHostPortOf(port) }, original.toPort),
      );
      const leadsThere = ({ targets }: Forward): boolean =>
        targets.some(({ address }) => numberOf(address) === reply.from);
      return now.length > 0 && !now.some(leadsThere);
    };
    if (udp.length > 0) removeFlows(this.#namespacePath, [...flowsOf(this.#namespacePath).filter(isStale)]);
    this.#udpForwards = text;
  }
}
