/** Networks and the entry address. */

import { GodwitError } from "../../../shared/error.ts";
import { dotted, overlap, rangeOf, withoutPrefix } from "../../../shared/net/ipv4.ts";
import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import type {
  ConnectivitySet,
  Network,
  NetworkMember,
  NetworkShared,
} from "../../../proto/gen/godwit/v1/network.ts";
import { checkMembership, checkNetwork, isLan } from "../../../proto/settings/check/networks.ts";
import { command } from "../../state/command.ts";
import { nameOf } from "../../state/cluster.ts";
import { wireGuardPortFault } from "../../state/port-owners.ts";
import { Operations } from "../operations.ts";

/** A private network that specifies no range gets one of these. */
const USUAL_RANGES = Array.from({ length: 256 }, (_, at) => `10.78.${at}.0/24`);

export class NetworkOperations extends Operations {
  /** A private network without a range gets a free one. */
  async create(given: Network): Promise<void> {
    const network = isLan(given)
      ? given
      : { ...given, project: given.project || DEFAULT_PROJECT, range: given.range || this.#freeRange() };
    checkNetwork(network);
    await this.propose(command("networkCreated", { network }));
  }

  #freeRange(): string {
    const taken = Object.values(this.cluster.state.networks).map(({ range }) => rangeOf(range));
    const free = USUAL_RANGES.find((text) => !taken.some((other) => overlap(other, rangeOf(text))));
    if (free === undefined) throw new GodwitError("exhausted", "10.78.0.0/16 is used up: give a --range");
    return free;
  }

  async remove(name: string): Promise<void> {
    await this.propose(command("networkRemoved", { name }));
  }

  async share(change: NetworkShared): Promise<void> {
    await this.propose(command("networkShared", change));
  }

  async set(change: ConnectivitySet): Promise<void> {
    if (change.entry?.network) checkMembership(change.entry);
    const isTurnedOn = change.encryption === true && this.cluster.state.connectivity?.encryption !== true;
    const fault = isTurnedOn ? wireGuardPortFault(this.cluster) : undefined;
    if (fault !== undefined) throw new GodwitError("refused", `${fault}: publish another one first`);
    await this.propose(
      command("connectivitySet", { ...change, declines: change.encryption === false || undefined }),
    );
  }

  /** Lists the containers with an address in the network, in the order of their addresses. */
  membersOf(name: string): NetworkMember[] {
    const { index, state } = this.cluster;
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
