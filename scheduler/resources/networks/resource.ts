/** Carries out the API's calls about networks; `apply` makes the final decision. */

import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import { GodwitError } from "../../../shared/error.ts";
import { dotted, overlap, rangeOf, withoutPrefix } from "../../../shared/net/ipv4.ts";
import type { Command } from "../../../proto/gen/godwit/v1/log.ts";
import type { ConnectivitySet, Network, NetworkMember } from "../../../proto/gen/godwit/v1/network.ts";
import { checkMembership, checkNetwork, isLan } from "../../model/network-check.ts";
import { command } from "../../plan/command.ts";
import type { Networks } from "../../public-networks.ts";
import { nameOf, type Cluster } from "../../state/cluster.ts";
import type { Outcome } from "../../state/rejection.ts";
import { allow } from "../allow.ts";
import { checkUpgraded, SINCE } from "../../state/log-version.ts";
import { asRequested } from "../../leader/requests/request.ts";

/** The ranges of private networks that name none. */
const USUAL_RANGES = Array.from({ length: 256 }, (_, at) => `10.78.${at}.0/24`);

interface NetworkOperationsOptions {
  readonly cluster: Cluster;
  readonly propose: (command: Command) => Promise<Outcome>;
  readonly logVersion: () => number;
}

export class NetworkOperations implements Networks {
  readonly #options: NetworkOperationsOptions;

  constructor(options: NetworkOperationsOptions) {
    this.#options = options;
  }

  async #propose(proposed: Command): Promise<void> {
    checkUpgraded(this.#options.logVersion(), SINCE.v0_2);
    allow(await this.#options.propose(asRequested(proposed)));
  }

  async create(given: Network): Promise<void> {
    const network = isLan(given)
      ? given
      : { ...given, project: given.project || DEFAULT_PROJECT, range: given.range || this.#freeRange() };
    checkNetwork(network);
    await this.#propose(command("networkCreated", { network }));
  }

  #freeRange(): string {
    const taken = Object.values(this.#options.cluster.state.networks).map(({ range }) => rangeOf(range));
    const free = USUAL_RANGES.find((text) => !taken.some((other) => overlap(other, rangeOf(text))));
    if (free === undefined) throw new GodwitError("exhausted", "10.78.0.0/16 is used up: give a --range");
    return free;
  }

  async remove(name: string): Promise<void> {
    await this.#propose(command("networkRemoved", { name }));
  }

  async set(change: ConnectivitySet): Promise<void> {
    if (change.entry?.network) checkMembership(change.entry);
    await this.#propose(command("connectivitySet", change));
  }

  membersOf(name: string): NetworkMember[] {
    const { index, state } = this.#options.cluster;
    return [...(index.addresses.get(name) ?? [])]
      .sort(([a], [b]) => a - b)
      .flatMap(([number, id]) => {
        const container = state.containers[id];
        if (container === undefined) return [];
        const { lan, links = [] } = container.addresses ?? {};
        const address6 = [lan, ...links].find((one) => one?.network === name)?.address6 ?? "";
        return { container: nameOf(container), address: dotted(number), address6: withoutPrefix(address6) };
      });
  }
}
