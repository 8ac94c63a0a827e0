/** Answers a container's DNS query for a name of the cluster. No I/O. */

import { isIPv6, SocketAddress } from "node:net";

import type { Answer, Question } from "dns-packet";

import { shortName } from "../../../../proto/contract/full-names.ts";
import { contains, isIpv4, numberOf, rangeOf, withoutPrefix } from "../../../../shared/net/ipv4.ts";
import { CONTAINER_CIDR, SERVICE_CIDR } from "../../../../proto/contract/network.ts";
import type { ListedContainer } from "../../../../proto/gen/godwit/v1/network.ts";
import {
  aliasKey,
  type Directory,
  memberKey,
  privateKey,
} from "../../../../proto/contract/directory-reader.ts";

/** A short TTL: a container keeps its addresses for life, but its name may soon belong to another container. */
const TTL_SECONDS = 5;
const OWN_RANGES = [CONTAINER_CIDR, SERVICE_CIDR].map(rangeOf);

/** "outside" means that the name is not one of the cluster. */
export type Verdict = readonly Answer[] | "no such name" | "outside";

/** If two containers share a private network, they resolve each other to their addresses in that network. */
function addressesFor(asker: ListedContainer, { address, addresses }: ListedContainer): string[] {
  const isShared = (network: string): boolean =>
    asker.addresses?.links.some((link) => link.network === network) === true;
  const link = addresses?.links.find(({ network }) => isShared(network));
  return link === undefined ? [address] : [link.address, link.address6].filter(Boolean).map(withoutPrefix);
}

/** Returns undefined unless there is such a name, and the asker may connect to it. */
function addressesOf(
  directory: Directory,
  asker: ListedContainer,
  name: string,
  project?: string,
): string[] | undefined {
  const service = directory.services.get(name);
  if (service !== undefined && (project ?? service.project) === service.project) {
    const replicas = [...(directory.replicas.get(name) ?? [])].filter((one) =>
      directory.mayReach(asker, one),
    );
    // Replicas without `networking` cannot answer at the service's address.
    if (replicas.some(({ networking }) => networking)) return [service.address];
    if (replicas.length > 0) return replicas.filter(({ serves }) => serves).map(({ address }) => address);
  }
  const container = directory.byName.get(name);
  if (container === undefined || (project ?? container.project) !== container.project) return undefined;
  return directory.mayReach(asker, container) ? addressesFor(asker, container) : undefined;
}

/** Several containers and services of a project may have the same alias. */
function addressesOfAlias(directory: Directory, asker: ListedContainer, alias: string): string[] | undefined {
  const bearers = directory.byAlias.get(aliasKey(asker.project, alias)) ?? [];
  const names = new Set(Array.from(bearers, ({ name, service }) => service || name));
  const found = [...names].flatMap((name) => addressesOf(directory, asker, name, asker.project) ?? []);
  return found.length === 0 ? undefined : found;
}

/** Resolves another project's alias on a shared network. A service of the asker's project shadows it, even without replicas. */
function addressesOfGuest(directory: Directory, asker: ListedContainer, name: string): string[] | undefined {
  if (directory.services.has(`${name}.${asker.project}`)) return undefined;
  const bearers = (asker.addresses?.links ?? []).flatMap(({ network }) => [
    ...(directory.byAlias.get(memberKey(network, name)) ?? []),
  ]);
  const names = new Set(
    bearers.flatMap((one) => (one.project === asker.project ? [] : one.service || one.name)),
  );
  const found = [...names].flatMap((one) => addressesOf(directory, asker, one) ?? []);
  return found.length === 0 ? undefined : found;
}

/** Returns the address that a reverse name stands for, in its shortest form. */
function reversed(labels: readonly string[]): string | undefined {
  const zone = labels.slice(-2).join(".");
  const parts = labels.slice(0, -2).reverse();
  if (zone === "in-addr.arpa" && isIpv4(parts.join("."))) return parts.join(".");
  const address = parts.join("").replace(/(.{4})(?=.)/g, "$1:");
  return zone === "ip6.arpa" && isIPv6(address)
    ? new SocketAddress({ address, family: "ipv6" }).address
    : undefined;
}

function nameOf(directory: Directory, asker: ListedContainer, address: string): string | undefined {
  const keys = [
    address,
    ...(asker.addresses?.links ?? []).map(({ network }) => privateKey(network, address)),
  ];
  const service = directory.servicesByAddress.get(address);
  const [container] = keys.flatMap((key) => directory.byAddress.get(key) ?? []);
  // A server may also look up its clients.
  const isKnown = container && (directory.mayReach(asker, container) || directory.mayReach(container, asker));
  const found = isKnown ? container : service && addressesOf(directory, asker, service.name) && service;
  return found && `${shortName(found.name)}.${found.project}`;
}

export function answersTo(directory: Directory, asker: ListedContainer, { name, type }: Question): Verdict {
  const labels = name.toLowerCase().split(".");
  const address = reversed(labels);
  if (address !== undefined) {
    const data = nameOf(directory, asker, address);
    if (data !== undefined) return type === "PTR" ? [{ name, type, ttl: TTL_SECONDS, data }] : [];
    return isIpv4(address) && OWN_RANGES.some((range) => contains(range, numberOf(address)))
      ? "no such name"
      : "outside";
  }
  const [short = "", project] = labels;
  const named = (full: string, owner?: string): string[] | undefined =>
    labels.length > 2 ? undefined : addressesOf(directory, asker, full, owner);
  // A plain name comes last, because it may belong to any project.
  const found =
    named(`${short}.${project ?? asker.project}`) ??
    addressesOfAlias(directory, asker, labels.join(".")) ??
    named(short, project) ??
    addressesOfGuest(directory, asker, labels.join("."));
  if (type !== "A" && type !== "AAAA") return found === undefined ? "outside" : [];
  // A name without a dot was meant for a container, so it is not forwarded upstream.
  if (found === undefined) return labels.length === 1 ? "no such name" : "outside";
  return found
    .filter((data) => isIpv4(data) === (type === "A"))
    .map((data) => ({ name, type, ttl: TTL_SECONDS, data }));
}
