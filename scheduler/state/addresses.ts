/** Gives containers their addresses in networks, and services theirs. */

import { DEFAULT_PROJECT } from "../../proto/contract/rights.ts";
import { contains, dotted, numberOf, overlap, rangeOf, type Range } from "../../shared/net/ipv4.ts";
import { DEFAULT_NETWORK, privateMacOf, SERVICE_CIDR } from "../../proto/contract/network.ts";
import type { Container } from "../../proto/gen/godwit/v1/log.ts";
import type { Addresses, LanAddress, Network } from "../../proto/gen/godwit/v1/network.ts";
import type { ContainerSpec, Membership } from "../../proto/gen/godwit/v1/spec.ts";
import { isLan } from "../../proto/settings/check/networks.ts";
import type { Cluster } from "./cluster.ts";
import { reject, type Outcome } from "./rejection.ts";

export const noSuchNetwork = (name: string): Outcome =>
  reject("not-found", `there is no network ${name}: "godwit network ls" lists them`);

/** Leaves out the first and the last address of a prefix, unless it is routed and so has no broadcasts. */
export const usableRange = ({ range, routed }: Network): Range => {
  const { first, last } = rangeOf(range);
  return range.includes("/") && !routed ? { first: first + 1, last: last - 1 } : { first, last };
};

/** Returns the address that `user` would get, preferring its current one. Undefined means that all are taken. */
const chosen = (
  { index }: Cluster,
  network: Network,
  { address }: Membership,
  user: string,
): number | undefined => {
  if (address !== "") return numberOf(address);
  const taken = index.addresses.get(network.name);
  const own = user === "" ? undefined : taken?.entries().find(([, id]) => id === user);
  if (own !== undefined) return own[0];
  const { first, last } = usableRange(network);
  const size = last - first + 1;
  for (let step = 0; step < size; step += 1) {
    const number = first + ((network.next + step) % size);
    if (taken?.has(number) !== true) return number;
  }
  return undefined;
};

/** @param user id of the container if it exists already, or ENTRY_USER */
export const addressCheck = (cluster: Cluster, network: Network, wish: Membership, user: string): Outcome => {
  const number = chosen(cluster, network, wish, user);
  if (number === undefined)
    return reject("exhausted", `all addresses of the network ${network.name} are in use`);
  if (!contains(usableRange(network), number))
    return reject(
      "invalid",
      `${wish.address} is not an address of the network ${network.name} (${network.range})`,
    );
  const holder = cluster.index.addresses.get(network.name)?.get(number) ?? user;
  if (holder === user) return undefined;
  const name = cluster.state.containers[holder]?.spec?.name ?? "the cluster's entry";
  return reject("exists", `${wish.address} is the address of ${name} already`);
};

const privateWishes = ({ networking }: ContainerSpec): Membership[] =>
  networking?.networks.filter(({ network }) => network !== DEFAULT_NETWORK) ?? [];

const wishesOf = (spec: ContainerSpec): Membership[] => {
  const lan = spec.networking?.lan;
  return lan === undefined ? privateWishes(spec) : [...privateWishes(spec), lan];
};

const clash = (a: Network, b: Network): boolean =>
  overlap(rangeOf(a.range), rangeOf(b.range)) || (a.range6 !== "" && a.range6 === b.range6);

/** Returns why a container like this cannot be in its networks, however many addresses are free there. */
export const networksCheck = ({ state }: Cluster, spec: ContainerSpec): Outcome => {
  const earlier: Network[] = [];
  for (const wish of wishesOf(spec)) {
    const network = state.networks[wish.network];
    if (network === undefined) return noSuchNetwork(wish.network);
    const { name, project } = network;
    if (isLan(network) !== (wish === spec.networking?.lan))
      return reject(
        "invalid",
        isLan(network) ? `${name} is a LAN: use --address` : `${name} is not a LAN: use --network`,
      );
    if (
      project !== "" &&
      ![project, ...(network.guests?.projects ?? [])].includes(spec.project || DEFAULT_PROJECT)
    )
      return reject("refused", `the network ${name} belongs to the project ${project}`);
    const other = earlier.find((one) => clash(one, network));
    if (other !== undefined)
      return reject(
        "invalid",
        `a container cannot be in both ${other.name} and ${name}: their ranges overlap`,
      );
    earlier.push(network);
  }
  return undefined;
};

/** Returns why a container like this cannot have its addresses; undefined means that it can. */
export const addressesCheck = (cluster: Cluster, spec: ContainerSpec, user = ""): Outcome => {
  let refused = networksCheck(cluster, spec);
  for (const wish of wishesOf(spec)) {
    const network = cluster.state.networks[wish.network];
    if (network !== undefined) refused ??= addressCheck(cluster, network, wish, user);
  }
  return refused;
};

const take = (cluster: Cluster, network: Network, wish: Membership, user: string): number => {
  const number = chosen(cluster, network, wish, user) ?? 0;
  if (wish.address === "") network.next = number - usableRange(network).first + 1;
  return number;
};

/** Call this after `addressCheck` has found nothing. */
export const takeLanAddress = (
  cluster: Cluster,
  network: Network,
  wish: Membership,
  user: string,
): LanAddress => ({
  network: network.name,
  address: dotted(take(cluster, network, wish, user)),
  external: network.external,
});

/** The IPv6 address ends with the IPv4 address, which no other machine on the LAN has. */
const withAddress6 = (lan: LanAddress, { range6 }: Network): LanAddress => {
  if (range6 === "") return lan;
  const number = numberOf(lan.address);
  const end = [number >>> 16, number & 0xffff].map((group) => group.toString(16)).join(":");
  // Only the first of the longest runs of zeros may be left out, and tools print addresses that way.
  return { ...lan, address6: new URL(`http://[${range6.replace("/64", end)}]`).hostname.slice(1, -1) };
};

/** Chooses the addresses that a spec asks for. Call this after `addressesCheck` has found nothing. */
export const takeAddresses = (
  cluster: Cluster,
  spec: ContainerSpec,
  containerAddress: string,
  user = "",
): Addresses | undefined => {
  const { networks } = cluster.state;
  const links = privateWishes(spec).flatMap((wish) => {
    const network = networks[wish.network];
    if (network === undefined) return [];
    const { name, range, range6 } = network;
    const number = take(cluster, network, wish, user);
    return {
      network: name,
      address: `${dotted(number)}${range.slice(range.indexOf("/"))}`,
      address6: range6.replace("/", `${(number - rangeOf(range).first).toString(16)}/`),
      mac: privateMacOf(network.number, containerAddress),
    };
  });
  const wish = spec.networking?.lan;
  const network = networks[wish?.network ?? ""];
  const lan = wish && network && withAddress6(takeLanAddress(cluster, network, wish, user), network);
  return links.length === 0 && lan === undefined ? undefined : { links, lan, service: "" };
};

/** Returns all further addresses of a container, including that of its service. */
export const addressesOf = (
  { state }: Cluster,
  { addresses, service, spec }: Container,
): Addresses | undefined => {
  const address = spec?.networking === undefined ? undefined : state.services[service]?.address;
  return address === undefined ? addresses : { links: [], lan: undefined, ...addresses, service: address };
};

/** Gives a service its address, once its containers can answer there. There are more addresses than services. */
export const giveServiceAddress = ({ state }: Cluster, name: string): void => {
  const service = state.services[name];
  if (service?.spec?.template?.networking === undefined || service.address !== undefined) return;
  const { first, last } = rangeOf(SERVICE_CIDR);
  const taken = new Set(Object.values(state.services).map(({ address }) => address));
  const isFree = (address: string): boolean => !taken.has(address) && !/\.(0|255)$/.test(address);
  do state.lastServiceAddress = (state.lastServiceAddress + 1) % (last - first);
  while (!isFree(dotted(first + state.lastServiceAddress)));
  service.address = dotted(first + state.lastServiceAddress);
};
