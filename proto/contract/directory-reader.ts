/** This host's copy of the directory: all containers and services of the cluster. No I/O. */

import { withoutPrefix } from "../../shared/net/ipv4.ts";
import { shortName } from "./full-names.ts";
import { isInDefaultNetwork, macOfAddress } from "./network.ts";
import {
  Connectivity,
  type DirectoryPage,
  DirectoryPosition,
  type ListedContainer,
  type ListedService,
  type Listing,
  type SeveredContainer,
} from "../gen/godwit/v1/network.ts";

/** Returns the lookup key of a private address, which is unique only within its network. */
export const privateKey = (network: string, address: string): string =>
  `${network}/${withoutPrefix(address)}`;

/** An alias is valid only within its project. */
export const aliasKey = (project: string, alias: string): string => `${project}/${alias}`;

/** The members of a private network know each other's names also across projects. */
export const memberKey = (network: string, name: string): string => `${network}:${name}`;

/** Names with dots are left out. Otherwise one project could shadow an external DNS name for another. */
const namesOf = ({ name, networking, service }: ListedContainer): string[] =>
  [shortName(service || name), ...(networking?.aliases ?? [])].filter((one) => !one.includes("."));

const addressKeysOf = ({ address, addresses }: ListedContainer): string[] => [
  address,
  ...(addresses?.links ?? []).flatMap((link) =>
    [link.address, link.address6].filter(Boolean).map((one) => privateKey(link.network, one)),
  ),
];

/** Returns the groups whose members accept all connections from each other. */
export const groupsOf = ({ addresses, networking, project }: ListedContainer): string[] => [
  ...(isInDefaultNetwork(networking) ? [`project_${project}`] : []),
  ...(addresses?.links ?? []).map(({ network }) => `network_${network}`),
];

/** Returns the group of all containers of a project, including those that are only in private networks. */
export const wholeProject = (project: string): string => `all_of_${project}`;

/** Whether a container matches the `from` of a rule. */
export const isMeantBy = (from: string, { name, project, service }: ListedContainer): boolean =>
  from === "any" ||
  from === `project:${project}` ||
  from === `container:${name}` ||
  from === `service:${service}`;

/** Sets or deletes a key. It is deleted only if it still maps to `value`, because a name may have been reused. */
const file = <T>(map: Map<string, T>, key: string, value: T, isThere: boolean): void => {
  if (isThere) map.set(key, value);
  else if (map.get(key) === value) map.delete(key);
};

const join = <T>(sets: Map<string, Set<T>>, key: string, member: T, isThere: boolean): void => {
  const members = sets.get(key) ?? new Set();
  members[isThere ? "add" : "delete"](member);
  file(sets, key, members, members.size > 0);
};

const isNotable = ({ addresses, networking, ports }: ListedContainer): boolean =>
  networking === undefined ||
  networking.allow.some(({ toHosts }) => toHosts) ||
  addresses?.lan !== undefined ||
  ports.length > 0;

export class Directory {
  readonly listings = new Map<string, Listing>();
  /** By id. */
  readonly containers = new Map<string, ListedContainer>();
  readonly byName = new Map<string, ListedContainer>();
  /** By their addresses on the container network, and by `privateKey`. */
  readonly byAddress = new Map<string, ListedContainer>();
  /** By `aliasKey` and by `memberKey`. */
  readonly byAlias = new Map<string, Set<ListedContainer>>();
  readonly services = new Map<string, ListedService>();
  readonly servicesByAddress = new Map<string, ListedService>();
  /** The containers of each service. */
  readonly replicas = new Map<string, Set<ListedContainer>>();
  /** The MAC addresses of the members of each group, by `groupsOf` and `wholeProject`. */
  readonly groups = new Map<string, Set<string>>();
  /**
   * The containers that appear in the rules or routes of every host, by id: those with published ports, an address of
   * the LAN or access to the hosts, and those of earlier versions. A change need not look at all the others.
   */
  readonly notable = new Map<string, ListedContainer>();
  readonly #isolated = new Map<string, ListedContainer>();
  /** Projects without outbound access. */
  readonly closedProjects = new Set<string>();
  /** Addresses of lost nodes on the container network. */
  readonly lostNodes = new Set<string>();
  /** By id. */
  readonly severed = new Map<string, SeveredContainer>();
  connectivity = Connectivity.create();

  take(listings: Iterable<Listing>): this {
    for (const listing of listings) {
      this.#file(this.listings.get(listing.key)?.item, false);
      this.#file(listing.item, true);
      if (listing.item === undefined) this.listings.delete(listing.key);
      else this.listings.set(listing.key, listing);
    }
    return this;
  }

  #file(item: Listing["item"], isThere: boolean): void {
    switch (item?.$case) {
      case "container":
        return this.#fileContainer(item.value, isThere);
      case "service":
        file(this.services, item.value.name, item.value, isThere);
        return file(this.servicesByAddress, item.value.address, item.value, isThere);
      case "closedProject":
        return void this.closedProjects[isThere ? "add" : "delete"](item.value);
      case "lostNode":
        return void this.lostNodes[isThere ? "add" : "delete"](item.value);
      case "severed":
        return file(this.severed, item.value.id, item.value, isThere);
      case "connectivity":
        this.connectivity = isThere ? item.value : Connectivity.create();
    }
  }

  #fileContainer(container: ListedContainer, isThere: boolean): void {
    file(this.containers, container.id, container, isThere);
    file(this.byName, container.name, container, isThere);
    for (const key of addressKeysOf(container)) file(this.byAddress, key, container, isThere);
    for (const alias of container.networking?.aliases ?? [])
      join(this.byAlias, aliasKey(container.project, alias), container, isThere);
    for (const { network } of container.addresses?.links ?? [])
      for (const name of namesOf(container)) join(this.byAlias, memberKey(network, name), container, isThere);
    file(this.notable, container.id, container, isThere && isNotable(container));
    file(this.#isolated, container.id, container, isThere && container.isolated === true);
    if (container.service !== "") join(this.replicas, container.service, container, isThere);
    for (const group of [...groupsOf(container), wholeProject(container.project)])
      join(this.groups, group, macOfAddress(container.address), isThere);
  }

  /** Returns all addresses with which isolated containers can send to a gateway. */
  get isolatedAddresses(): string[] {
    return [...this.#isolated.values()].flatMap(({ address, addresses }) =>
      [address, addresses?.lan?.address, addresses?.service].flatMap((one) => one || []),
    );
  }

  get hasPrivateNetworks(): boolean {
    return this.groups.keys().some((group) => group.startsWith("network_"));
  }

  hasWayOut({ networking, project }: ListedContainer): boolean {
    return networking !== undefined && !networking.noOutbound && !this.closedProjects.has(project);
  }

  /** Whether a container accepts every connection on the container network. */
  isOpen({ networking }: ListedContainer): boolean {
    if (networking === undefined || (!this.connectivity.isolation && isInDefaultNetwork(networking)))
      return true;
    return networking.allow.some(({ from, port }) => from === "any" && port === 0);
  }

  /** Whether `client` may connect to at least one port of `server`. */
  mayReach(client: ListedContainer, server: ListedContainer): boolean {
    if (this.isOpen(server) || server.networking?.allow.some(({ from }) => isMeantBy(from, client)))
      return true;
    const groups = groupsOf(client);
    return groupsOf(server).some((group) => groups.includes(group));
  }
}

/** Assembles the directory from the leader's slices. The previous edition stays in use until the next is complete. */
export class DirectoryReader {
  directory: Directory;
  position = DirectoryPosition.create();
  /** Whether `directory` has come from a leader, and not from the disk. */
  isFresh = false;
  #next: Directory | undefined;

  constructor(stored = new Directory()) {
    this.directory = stored;
  }

  /** "more" means that the node has to report, so that the leader sends what is missing. */
  take({ base, last, listings, position = this.position }: DirectoryPage): "older" | "more" | "complete" {
    const known = this.position;
    const newer = position.leaderEpoch - known.leaderEpoch || position.edition - known.edition;
    if (newer < 0 || (newer === 0 && position.revision <= known.revision)) return "older";
    if (base > (newer === 0 ? known.revision : 0)) return "more";
    if (newer > 0) this.#next = new Directory();
    (this.#next ?? this.directory).take(listings);
    this.position = position;
    if (!last) return "more";
    this.directory = this.#next ?? this.directory;
    this.#next = undefined;
    this.isFresh = true;
    return "complete";
  }
}
