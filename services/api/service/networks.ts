/** Handles the API's calls about networks. */

import { lookUp, type LookUpOptions } from "../../../proto/contract/lookup.ts";
import {
  Connectivity,
  type ConnectivitySet,
  type ListNetworksResponse,
  type Network,
  type NetworkInfo,
  type NetworkRef,
} from "../../../proto/gen/godwit/v1/network.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";

export class NetworkService {
  readonly #scheduler: Scheduler;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  #all(): Network[] {
    return Object.values(this.#scheduler.state().networks);
  }

  #info(network: Network): NetworkInfo {
    return { network: { ...network }, members: this.#scheduler.networks.membersOf(network.name) };
  }

  #connectivity(): Connectivity {
    return Connectivity.fromPartial(this.#scheduler.state().connectivity ?? {});
  }

  inspect(name: string, options?: LookUpOptions): NetworkInfo {
    return this.#info(lookUp(this.#all(), name, "network", "'godwit network ls' lists them", options));
  }

  list(): ListNetworksResponse {
    const all = this.#all().sort((a, b) => (a.name < b.name ? -1 : 1));
    return { networks: all.map((network) => this.#info(network)), connectivity: this.#connectivity() };
  }

  async create(network: Network): Promise<NetworkInfo> {
    await this.#scheduler.networks.create(network);
    return this.inspect(network.name);
  }

  async remove({ name }: NetworkRef): Promise<NetworkRef> {
    this.inspect(name);
    await this.#scheduler.networks.remove(name);
    return { name };
  }

  async set(change: ConnectivitySet): Promise<Connectivity> {
    if (change.entry?.network) this.inspect(change.entry.network);
    await this.#scheduler.networks.set(change);
    return this.#connectivity();
  }
}
