/** A global service is an ordinary one with anti-affinity to itself, scaled to the number of its nodes. Pure. */

import { type Command, Container, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import type { ServiceSpec } from "../../proto/gen/godwit/v1/service.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import type { Cluster } from "../state/cluster.ts";
import { isFenced } from "../state/failover.ts";
import { underRule } from "../state/isolation-rule.ts";
import { demandOf } from "../state/fit/demand.ts";
import { firstBlocking, lastingFiltersFor, spotOf } from "../state/fit/fit.ts";
import { command } from "../state/command.ts";
import type { Members } from "./service-members.ts";

const LABEL = "godwit.global";

export const oneOnEachNode = (template: ContainerSpec, service: string): ContainerSpec => ({
  ...template,
  labels: { ...template.labels, [LABEL]: service },
  antiAffinity: [...template.antiAffinity.filter(({ key }) => key !== LABEL), { key: LABEL, value: service }],
});

/** Returns the nodes that are to have a container. A cordoned node keeps the one that it has, until it is drained. */
export function nodesOfGlobal(cluster: Cluster, { name, template }: ServiceSpec): Set<string> {
  const { index, state } = cluster;
  const demand = demandOf(
    cluster,
    Container.create({ spec: template && underRule(state, template), service: name }),
  );
  const filters = lastingFiltersFor(demand).filter(({ kind }) => kind !== "node-state");
  const members = [...(index.ofService.get(name) ?? [])].flatMap((id) => state.containers[id] ?? []);
  const occupied = new Set(
    members.flatMap(({ allocation, retiring }) => (!retiring && allocation?.node) || []),
  );
  const nodes = Object.entries(state.nodes)
    .filter(([, node]) => node.state === NodeState.READY)
    .filter(([one, node]) => node.schedulable || (occupied.has(one) && !index.draining.has(one)))
    .filter(([one, node]) => firstBlocking(filters, demand, spotOf(cluster, one, node)) === undefined);
  return new Set(nodes.map(([one]) => one));
}

/** Scales the service to its nodes, and removes containers of fenced nodes, which would block every roll-out. */
export function followNodes(cluster: Cluster, spec: ServiceSpec, { active, retiring }: Members): Command[] {
  const replicas = nodesOfGlobal(cluster, spec).size;
  if (replicas !== spec.replicas) return [command("serviceScaled", { name: spec.name, replicas })];
  return [...active, ...retiring].flatMap(({ allocation, id }) => {
    const node = cluster.state.nodes[allocation?.node ?? ""];
    return node !== undefined && isFenced(node)
      ? command("containerRemoveRequested", { id, force: true })
      : [];
  });
}
