/** The command that changes the settings of an existing container. */

import { interfaceFeature } from "../../../proto/contract/network.ts";
import { featuresFor } from "../../../proto/contract/rates.ts";
import { isIsolated } from "../../../proto/contract/isolation.ts";
import { Feature } from "../../../proto/contract/sandbox.ts";
import { type Container, type ContainerUpdated, DesiredState } from "../../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { labelText } from "../../model/labels.ts";
import { checkSpec } from "../../model/spec-check.ts";
import { changedSettings } from "../../model/spec-update.ts";
import { addressesCheck, takeAddresses } from "../addresses.ts";
import { slotFor } from "../id-slots.ts";
import { containerDesiredSet } from "./containers.ts";
import { limitsOf, nameOf, publisherOf, reindex, type Cluster } from "../cluster.ts";
import { CPUSET } from "../fit/cpuset.ts";
import { demandOf, hasLabel } from "../fit/demand.ts";
import { spotOf } from "../fit/fit.ts";
import { ANTI_AFFINITY, OWN_IDS, PORTS } from "../fit/neighbours.ts";
import { ROOM } from "../fit/room.ts";
import { missingFeatures } from "../host-match.ts";
import { portsCheck } from "../port-owners.ts";
import { quotaCheck } from "../quota.ts";
import { outcomeOf, reject, type ApplyContext, type Outcome } from "../rejection.ts";
import { conditionCheck } from "../conditions.ts";
import { changeCheck, isolationCheck } from "../isolation-rule.ts";
import { routesCheck } from "../route-owners.ts";
import { oldUpdateCheck } from "../old-rules.ts";

const specCheck = ({ index }: Cluster, before: ContainerSpec, after: ContainerSpec): Outcome => {
  const invalid = outcomeOf(() => checkSpec(after));
  if (invalid !== undefined) return invalid;
  const fixed = changedSettings(before, after, "never");
  if (fixed.length > 0) return reject("invalid", `these settings cannot be changed: ${fixed.join(", ")}`);
  if (after.name !== before.name && index.idByName.has(after.name))
    return reject("exists", `there is a container named ${after.name} already: choose another name`);
  return undefined;
};

/** Checks that the container's node can take what is added: room, ports and labels. */
const nodeCheck = (cluster: Cluster, container: Container, after: ContainerSpec): Outcome => {
  const name = container.allocation?.node ?? "";
  const node = cluster.state.nodes[name];
  if (node === undefined) return undefined;
  const ofOldAgent = oldUpdateCheck(cluster, name, after);
  if (ofOldAgent !== undefined) return ofOldAgent;
  const external = cluster.state.networks[after.networking?.lan?.network ?? ""]?.external;
  const needs = [
    ...featuresFor(after.limits),
    ...(isIsolated(after) ? [Feature.isolated] : []),
    ...(external ? [interfaceFeature(external)] : []),
  ];
  const [missing] = node.info === undefined ? [] : missingFeatures(needs, node.info);
  if (missing !== undefined) return reject("refused", missing);
  const limits = { ...limitsOf(container), cpuset: after.limits?.cpuset };
  for (const measure of ["memoryBytes", "cpuMillis", "pids", "diskBytes"] as const)
    limits[measure] = Math.max(0, (after.limits?.[measure] ?? 0) - limits[measure]);
  const shunned = Object.entries(after.labels)
    .map(([key, value]) => labelText(key, value))
    .filter((label) => !hasLabel(container, label))
    .map((label) => ({ label, nodes: cluster.index.placement.repelling.get(label) }));
  const othersPorts = new Map(
    cluster.index.placement.ports
      .get(name)
      ?.entries()
      .filter(([, id]) => id !== container.id),
  );
  const ports = { ports: after.ports, portsOf: () => othersPorts };
  const needsIds = isIsolated(after) && container.idSlot === undefined;
  const demand = { ...demandOf(cluster, container), limits, ...ports, shunned, apart: [], needsIds };
  const [obstacle] = [ROOM, CPUSET, PORTS, OWN_IDS, ANTI_AFFINITY].flatMap((filter) =>
    filter.obstacles(demand, spotOf(cluster, name, node)),
  );
  return obstacle === undefined
    ? undefined
    : reject(obstacle.code, `${obstacle.message}: move ${nameOf(container)} first`);
};

const checkpointsCheck = (cluster: Cluster, id: string, after: ContainerSpec, what: string): Outcome =>
  cluster.index.checkpointsOf.has(id)
    ? reject("refused", `the checkpoints of ${after.name} depend on its ${what}: remove them first`)
    : undefined;

export const containerUpdated = (
  cluster: Cluster,
  { after, before, checksPorts, id, restart, solePorts }: ContainerUpdated,
  context: ApplyContext,
): Outcome => {
  const container = cluster.state.containers[id];
  if (container?.spec === undefined) return reject("not-found", `there is no container ${id}`);
  if (before === undefined || after === undefined) return reject("invalid", "no specification given");
  if (changedSettings(container.spec, before).length > 0)
    return reject("refused", `${nameOf(container)} was changed by somebody else just now: try again`);
  const atStart = changedSettings(before, after, "restart");
  const hasOtherNetworks = atStart.includes("networks");
  const refused =
    conditionCheck(cluster, container, "update") ??
    specCheck(cluster, before, after) ??
    changeCheck(cluster, container, after) ??
    isolationCheck(cluster, after) ??
    quotaCheck(cluster, after, before) ??
    routesCheck(cluster, { ...publisherOf(container), spec: after }) ??
    (checksPorts ? portsCheck(cluster, publisherOf(container), after, { solePorts }) : undefined) ??
    (hasOtherNetworks
      ? (checkpointsCheck(cluster, id, after, "networks") ?? addressesCheck(cluster, after, id))
      : undefined) ??
    (atStart.includes("isolated") ? checkpointsCheck(cluster, id, after, "user ids") : undefined) ??
    nodeCheck(cluster, container, after);
  if (refused !== undefined) return refused;
  const { desired, restartGeneration } = container;
  const isWanted = desired === DesiredState.RUNNING;
  if (isWanted && !restart && atStart.length > 0)
    return reject(
      "refused",
      `a change of ${atStart.join(", ")} needs a restart: add --restart, which keeps the files of ${before.name}`,
    );
  const addresses = hasOtherNetworks
    ? takeAddresses(cluster, after, container.address, id)
    : container.addresses;
  reindex(cluster, container, () => {
    container.addresses = addresses;
    container.spec = cluster.index.templates.compact(after);
    container.idSlot = slotFor(cluster, container);
  });
  if (!isWanted || !restart) return undefined;
  return containerDesiredSet(cluster, { id, desired, restartGeneration: restartGeneration + 1 }, context);
};
