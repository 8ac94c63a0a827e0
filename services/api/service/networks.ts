/** Handles the API's calls about networks. */

import { fullName } from "../access/own-names.ts";
import { lookUp, type LookUpOptions } from "../../../proto/contract/lookup.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import {
  Connectivity,
  type ConnectivitySet,
  type ListNetworksResponse,
  type Network,
  type NetworkInfo,
  type NetworkRef,
  type NetworkShared,
} from "../../../proto/gen/godwit/v1/network.ts";
import { isLan, type Scheduler } from "../../../scheduler/mod.ts";
import { demand, may, ownName, projectFor, sight } from "../access/scope.ts";
import { type Handlers, inCluster, inProject } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

export class NetworkService {
  readonly #scheduler: Scheduler;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  #all(): Network[] {
    // A LAN without a project is shared by all projects.
    return (Object.values(this.#scheduler.state().networks) as Network[]).filter(
      ({ guests, project }) =>
        !project || [project, ...(guests?.projects ?? [])].some((one) => may("view", one)),
    );
  }

  #info(network: Network): NetworkInfo {
    const members = this.#scheduler.networks.membersOf(network.name);
    if (may("view", (network.guests === undefined && network.project) || undefined))
      return { network: { ...network }, members };
    const sees = sight();
    const own = Object.values(this.#scheduler.state().containers).filter(({ spec }) =>
      sees(projectOfSpec(spec)),
    );
    const names = new Set(own.map(({ spec }) => spec?.name));
    return { network: { ...network }, members: members.filter(({ container }) => names.has(container)) };
  }

  #connectivity(): Connectivity {
    return Connectivity.fromPartial(this.#scheduler.state().connectivity ?? {});
  }

  inspect(name: string, options?: LookUpOptions): NetworkInfo {
    const wanted = ownName(name, (own) => this.#scheduler.state().networks[own] !== undefined);
    return this.#info(lookUp(this.#all(), wanted, "network", "'godwit network ls' lists them", options));
  }

  list(): ListNetworksResponse {
    const all = this.#all().sort((a, b) => (a.name < b.name ? -1 : 1));
    return { networks: all.map((network) => this.#info(network)), connectivity: this.#connectivity() };
  }

  async create(network: Network): Promise<NetworkInfo> {
    if (isLan(network)) demand(undefined, "hosts", "a range of the LAN");
    if (network.guests !== undefined) demand(undefined, "admin", "sharing a network");
    const project = isLan(network) ? network.project : projectFor(network.project, "run", network.name);
    const name = fullName(this.#scheduler, "network", network.name, project);
    await this.#scheduler.networks.create({ ...network, name, project });
    return this.inspect(name);
  }

  async remove({ name }: NetworkRef): Promise<NetworkRef> {
    const { network } = this.inspect(name);
    if (network === undefined || isLan(network)) demand(undefined, "hosts", "a range of the LAN");
    else demand(network.project);
    await this.#scheduler.networks.remove(network?.name ?? name);
    return { name };
  }

  async share(change: NetworkShared): Promise<NetworkInfo> {
    const name = this.inspect(change.name).network?.name ?? "";
    await this.#scheduler.networks.share({ ...change, name });
    return this.inspect(name);
  }

  async set(change: ConnectivitySet): Promise<Connectivity> {
    if (change.entry?.network) this.inspect(change.entry.network);
    await this.#scheduler.networks.set(change);
    return this.#connectivity();
  }
}

export const networkHandlers = (calls: Calls, networks: NetworkService) =>
  ({
    createNetwork: [inProject("run"), calls.change((request) => networks.create(request))],
    listNetworks: [inProject("view"), calls.unary(async () => networks.list())],
    inspectNetwork: [
      inProject("view"),
      calls.unary(async ({ name }) => networks.inspect(name, { byPrefix: true })),
    ],
    removeNetwork: [inProject("run"), calls.change((request) => networks.remove(request))],
    shareNetwork: [inCluster("admin"), calls.change((request) => networks.share(request))],
    setConnectivity: [inCluster("admin"), calls.change((request) => networks.set(request))],
  }) satisfies Handlers;
