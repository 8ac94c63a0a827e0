/** Describes containers, services, projects and nodes as every host must know them. Pure functions. */

import { isIsolated } from "../../proto/contract/isolation.ts";
import { DEFAULT_PROJECT } from "../../proto/contract/rights.ts";
import { withoutPrefix } from "../../shared/net/ipv4.ts";
import { type Container, DesiredState, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import type { Listing } from "../../proto/gen/godwit/v1/network.ts";
import { Allowance, type Networking } from "../../proto/gen/godwit/v1/spec.ts";
import { nodeAddress } from "../model/network.ts";
import { addressesOf } from "../state/addresses.ts";
import { isAvailable } from "../state/availability.ts";
import { nameOf, publisherOf, type Cluster } from "../state/cluster.ts";
import { projectOf } from "../state/placement-index.ts";
import { grantedParts } from "../state/port-owners.ts";
import { domainFault } from "../state/routes.ts";
import type { Relisted } from "../state/touched.ts";

/** Returns the present name of the cluster's proxy. When it changes, all containers have to be listed again. */
export const proxyNameOf = ({ state }: Cluster): string | undefined =>
  state.containers[state.ingress?.containerId ?? ""]?.spec?.name;

/** Adds the rules that let the proxy in. A replica of any revision gets the requests for its service's present routes. */
function networkingOf(cluster: Cluster, container: Container): Networking | undefined {
  const { state } = cluster;
  const { service, spec } = container;
  const routing = (service === "" ? spec : state.services[service]?.spec?.template)?.routing;
  const [networking, proxy] = [spec?.networking, proxyNameOf(cluster)];
  if (routing === undefined || networking === undefined || proxy === undefined) return networking;
  const served = routing.routes.filter(
    ({ host }) => domainFault(state, projectOf(container), host) === undefined,
  );
  const ports = new Set(served.map(({ port }) => port));
  const rules = Array.from(ports, (port) => Allowance.create({ from: `container:${proxy}`, port }));
  return { ...networking, allow: [...networking.allow, ...rules] };
}

/** Returns the marked containers, and those whose rules for the proxy follow from a marked service or project. */
function containersOf(cluster: Cluster, { containers, projects, services }: Relisted): ReadonlySet<string> {
  if (proxyNameOf(cluster) === undefined || projects.size + services.size === 0) return containers;
  const { index, state } = cluster;
  const routed =
    projects.size === 0
      ? []
      : Object.keys(state.services).filter((name) => state.services[name]?.spec?.template?.routing);
  const replicas = [...services, ...routed].flatMap((name) => [...(index.ofService.get(name) ?? [])]);
  return new Set([...containers, ...replicas, ...(projects.size === 0 ? [] : index.routed)]);
}

const containerItem = (cluster: Cluster, id: string): Listing["item"] => {
  const container = cluster.state.containers[id];
  if (container?.spec === undefined) return undefined;
  const { address, createdAtMs, desired, removing, service, spec } = container;
  // Nobody can reach a replica that waits for a node, and one project's thousands of them would keep all hosts busy.
  if (service !== "" && container.allocation === undefined) return undefined;
  const withheld = cluster.state.withheldPorts?.list ?? [];
  const claimant = { publisher: publisherOf(container), project: projectOf(container) };
  const granted = spec.ports.flatMap((port) => grantedParts(withheld, { ...claimant, port }));
  const value = {
    ...{ id, name: nameOf(container), project: projectOf(container), service, address, createdAtMs },
    networking: networkingOf(cluster, container),
    addresses: addressesOf(cluster, container),
    ports: desired === DesiredState.RUNNING && !removing ? granted : [],
    ...(spec.ports.some((port) => !granted.includes(port)) && { hasWithheldPorts: true }),
    ...(isIsolated(spec) && { isolated: true }),
    serves: service !== "" && isAvailable(cluster, container),
  };
  return { $case: "container", value };
};

const serviceItem = ({ state }: Cluster, name: string): Listing["item"] => {
  const service = state.services[name];
  const project = service?.spec?.template?.project || DEFAULT_PROJECT;
  return service && { $case: "service", value: { name, project, address: service.address ?? "" } };
};

const projectItem = ({ state }: Cluster, name: string): Listing["item"] =>
  state.projects[name]?.noOutbound === true ? { $case: "closedProject", value: name } : undefined;

const nodeItem = ({ state }: Cluster, name: string): Listing["item"] => {
  const node = state.nodes[name];
  if (node?.state !== NodeState.LOST) return undefined;
  return { $case: "lostNode", value: withoutPrefix(nodeAddress(node.index)) };
};

/** Yields the listings of everything that is marked as changed. A listing without an item is a deletion. */
export function* listingsOf(cluster: Cluster, marks: Relisted): Generator<Listing> {
  for (const id of containersOf(cluster, marks))
    yield { key: `container/${id}`, item: containerItem(cluster, id) };
  for (const name of marks.services) yield { key: `service/${name}`, item: serviceItem(cluster, name) };
  for (const name of marks.projects) yield { key: `project/${name}`, item: projectItem(cluster, name) };
  for (const name of marks.nodes) {
    yield { key: `node/${name}`, item: nodeItem(cluster, name) };
    // Replicas on a lost node do not serve.
    for (const id of cluster.index.onNode.get(name) ?? [])
      yield { key: `container/${id}`, item: containerItem(cluster, id) };
  }
  for (const id of marks.severed) {
    const value = cluster.severed.get(id);
    yield { key: `severed/${id}`, item: value && { $case: "severed", value } };
  }
  const value = cluster.state.connectivity;
  if (marks.connectivity) yield { key: "connectivity", item: value && { $case: "connectivity", value } };
}

export const everything = ({ severed, state }: Cluster): Relisted => ({
  containers: new Set(Object.keys(state.containers)),
  services: new Set(Object.keys(state.services)),
  projects: new Set(Object.keys(state.projects)),
  nodes: new Set(Object.keys(state.nodes)),
  severed: new Set(severed.keys()),
  connectivity: true,
});
