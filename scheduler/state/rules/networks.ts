/** Commands of networks and of the entry address. */

import { overlap, rangeOf } from "../../../shared/net/ipv4.ts";
import { isName } from "../../../proto/contract/ids.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import { Feature } from "../../../proto/contract/sandbox.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import {
  type ConnectivitySet,
  EncryptionStage,
  type EncryptionStaged,
  type Entry,
  type EntryMoved,
  type NetworkCreated,
  type NetworkRemoved,
  type NetworkShared,
} from "../../../proto/gen/godwit/v1/network.ts";
import type { ContainerSpec, Membership } from "../../../proto/gen/godwit/v1/spec.ts";
import { checkMembership, checkNetwork, isLan } from "../../../proto/settings/check/networks.ts";
import { someOf } from "../../model/quantity.ts";
import { ENTRY_USER, indexAddresses } from "../address-index.ts";
import { addressCheck, noSuchNetwork, takeLanAddress } from "../addresses.ts";
import type { Cluster } from "../cluster.ts";
import { disown } from "../ownership.ts";
import { noSuchNode, outcomeOf, reject, type ApplyContext, type Outcome } from "../rejection.ts";

const MAX_NETWORKS = 10_000;

export const networkCreated = (
  { state }: Cluster,
  { network }: NetworkCreated,
  { atMs }: ApplyContext,
): Outcome => {
  if (network === undefined) return reject("invalid", "no network given");
  const invalid = outcomeOf(() => checkNetwork(network));
  if (invalid !== undefined) return invalid;
  if (state.networks[network.name] !== undefined)
    return reject("exists", `there is a network named ${network.name} already`);
  const others = Object.values(state.networks);
  if (others.length >= MAX_NETWORKS)
    return reject("exhausted", `a cluster can have at most ${MAX_NETWORKS} networks`);
  const [clash] = others
    .filter(
      (other) => isLan(network) && isLan(other) && overlap(rangeOf(other.range), rangeOf(network.range)),
    )
    .map(({ name }) => name)
    .sort();
  if (clash !== undefined) return reject("exists", `${network.range} overlaps the LAN ${clash}`);
  const taken = new Set(others.map((other) => other.number));
  let number = 1;
  while (taken.has(number)) number += 1;
  state.networks[network.name] = { ...network, number, next: 0, createdAtMs: atMs };
  return undefined;
};

/** Refuses while the network has users. If `project` is given, only that project's users count. */
const unusedCheck = ({ index, state }: Cluster, name: string, project?: string): Outcome => {
  const counts = (spec: ContainerSpec | undefined): boolean =>
    project === undefined || projectOfSpec(spec) === project;
  const containers = [...(index.addresses.get(name)?.values() ?? [])]
    .map((id) => state.containers[id]?.spec)
    .flatMap((spec) => (counts(spec) ? (spec?.name ?? "the entry address") : []));
  const templates = (["service", "job"] as const).flatMap((kind) =>
    Object.entries(state[`${kind}s`]).flatMap(([user, { spec }]) => {
      const { lan, networks = [] } = spec?.template?.networking ?? {};
      return counts(spec?.template) && [...networks, lan].some((one) => one?.network === name)
        ? `the ${kind} ${user}`
        : [];
    }),
  );
  const users = [...containers, ...templates].sort();
  return users.length > 0
    ? reject("refused", `the network ${name} is in use by ${someOf(users)}`)
    : undefined;
};

export const networkShared = (cluster: Cluster, { ends, name, project }: NetworkShared): Outcome => {
  const network = cluster.state.networks[name];
  if (network === undefined) return noSuchNetwork(name);
  if (isLan(network)) return reject("invalid", `${name} is a LAN, and only private networks are shared`);
  if (!isName(project) || project === network.project)
    return reject("invalid", `name another project than ${network.project}`);
  const refused = ends ? unusedCheck(cluster, name, project) : undefined;
  if (refused !== undefined) return refused;
  const others = network.guests?.projects.filter((one) => one !== project) ?? [];
  // Replace the record instead of mutating it, because a dry run shares it with the real state.
  cluster.state.networks[name] = {
    ...network,
    guests: { projects: ends ? others : [...others, project].sort() },
  };
  return undefined;
};

export const networkRemoved = (cluster: Cluster, { name }: NetworkRemoved): Outcome => {
  const { state } = cluster;
  if (state.networks[name] === undefined) return noSuchNetwork(name);
  const refused = unusedCheck(cluster, name);
  if (refused !== undefined) return refused;
  disown({ state }, state.networks[name].project, { kind: "network", name });
  delete state.networks[name];
  return undefined;
};

const entryCheck = (cluster: Cluster, wish: Membership): Outcome => {
  const invalid = outcomeOf(() => checkMembership(wish));
  if (invalid !== undefined) return invalid;
  const network = cluster.state.networks[wish.network];
  if (network === undefined) return noSuchNetwork(wish.network);
  if (!isLan(network)) return reject("invalid", `${network.name} is not a LAN`);
  return addressCheck(cluster, network, wish, ENTRY_USER);
};

/** A new address has no node until the planner chooses one. */
const changedEntry = (cluster: Cluster, wish: Membership): Entry | undefined => {
  const { index, state } = cluster;
  const before = state.connectivity?.entry;
  const network = state.networks[wish.network];
  const lan = network && takeLanAddress(cluster, network, wish, ENTRY_USER);
  if (lan?.address === before?.lan?.address) return before;
  indexAddresses(index.addresses, ENTRY_USER, { lan: before?.lan }, -1);
  indexAddresses(index.addresses, ENTRY_USER, { lan }, 1);
  return lan && { lan, node: "", previousNode: "", id: "" };
};

/** A node that cannot encrypt would be cut off from the others. */
export const encryptionCheck = ({ state }: Cluster): Outcome => {
  const unable = Object.keys(state.nodes)
    .filter((name) => state.nodes[name]?.info?.features.includes(Feature.encryption) !== true)
    .sort();
  if (unable.length === 0) return undefined;
  return reject(
    "refused",
    `${someOf(unable)} cannot encrypt: each node needs this version of Godwit, wireguard-tools and a kernel with WireGuard`,
  );
};

export const connectivitySet = (cluster: Cluster, change: ConnectivitySet): Outcome => {
  const before = cluster.state.connectivity;
  const { encryption = before?.encryption, entry, isolation } = change;
  const refused =
    (entry?.network ? entryCheck(cluster, entry) : undefined) ??
    (change.encryption === true ? encryptionCheck(cluster) : undefined);
  if (refused !== undefined) return refused;
  // Containers may have waited for a node that can encrypt.
  if (change.encryption === false)
    for (const name of Object.keys(cluster.state.nodes)) cluster.news.freed.add(name);
  const chosen = change.encryption === false && change.declines ? EncryptionStage.DECLINED : undefined;
  const stage = change.encryption === undefined ? before?.stage : chosen;
  cluster.state.connectivity = {
    ...(encryption === true && { encryption }),
    ...(stage !== undefined && { stage }),
    isolation: isolation ?? before?.isolation ?? false,
    entry: entry === undefined ? before?.entry : changedEntry(cluster, entry),
  };
  cluster.relisted.connectivity = true;
  return undefined;
};

export const encryptionStaged = (cluster: Cluster, { stage }: EncryptionStaged): Outcome => {
  const before = cluster.state.connectivity;
  if (before?.encryption === true || before?.stage === EncryptionStage.DECLINED)
    return reject("refused", "encryption has been turned on or off meanwhile");
  if (stage === EncryptionStage.ON) return connectivitySet(cluster, { encryption: true, entry: undefined });
  cluster.state.connectivity = { isolation: before?.isolation ?? false, entry: before?.entry, stage };
  cluster.relisted.connectivity = true;
  return undefined;
};

export const entryMoved = (cluster: Cluster, { id, node }: EntryMoved): Outcome => {
  const { connectivity, nodes } = cluster.state;
  const entry = connectivity?.entry;
  if (connectivity === undefined || entry === undefined)
    return reject("not-found", "there is no entry address");
  if (nodes[node] === undefined) return noSuchNode(node);
  if (entry.node === node) return reject("refused", `node ${node} has the entry address already`);
  const previousNode = nodes[entry.node]?.state === NodeState.READY ? entry.node : "";
  connectivity.entry = { ...entry, id, node, previousNode };
  cluster.relisted.connectivity = true;
  return undefined;
};
