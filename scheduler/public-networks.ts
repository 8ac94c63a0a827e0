/** The scheduler's interface for networks. */

import type { ConnectivitySet, Network, NetworkMember } from "../proto/gen/godwit/v1/network.ts";

export interface Networks {
  /** A private network without a range gets a free one. */
  create(network: Network): Promise<void>;
  remove(name: string): Promise<void>;
  set(change: ConnectivitySet): Promise<void>;
  /** Lists the containers with an address in the network, in the order of their addresses. */
  membersOf(name: string): NetworkMember[];
}
