/** Checks what the log does with sleepers, and how they settle. */

import { decodeRecord } from "../../../agent/model/record.ts";
import {
  AllocationState,
  type Command,
  type Container,
  DesiredState,
  type State,
} from "../../../proto/gen/godwit/v1/log.ts";
import { FailoverPolicy, MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import type { SimCluster } from "../cluster.ts";
import type { Machine } from "../machine.ts";

const mayBeginAnew = ({ allocation, givenUpEpoch, service, spec }: Container): boolean =>
  service !== "" ||
  spec?.failover === FailoverPolicy.AUTO ||
  givenUpEpoch === allocation?.epoch ||
  allocation?.asleep?.wakesAfterBoot === true;

/** Returns the resource of which the node lacks enough for the container beside those that are awake and wanted there. */
function lackOf(
  { containers, migrations, nodes }: State,
  container: Container,
  node: string,
): string | undefined {
  const others = Object.values(containers).filter(
    (one) =>
      one !== container &&
      one.allocation?.asleep === undefined &&
      one.desired === DesiredState.RUNNING &&
      one.preemption?.endedAtMs !== 0 &&
      [one.allocation?.node, migrations[one.migrationId]?.to].includes(node),
  );
  return (["memoryBytes", "cpuMillis"] as const).find((of) => {
    const wanted = container.spec?.limits?.[of] ?? 0;
    const promised = others.reduce((sum, { spec }) => sum + (spec?.limits?.[of] ?? 0), 0);
    return wanted > 0 && promised + wanted > (nodes[node]?.info?.[of] ?? Infinity);
  });
}

/** Returns the rule that the command would break. Only wakes may overcommit a node, and they are no commands. */
export function sleepBreach(state: State, { command }: Command): string | undefined {
  if (state.sleepSecret === undefined || command === undefined || !("containerId" in command.value))
    return undefined;
  const container = state.containers[command.value.containerId];
  if (container === undefined) return undefined;
  const { allocation, id } = container;
  const sleeps = allocation?.asleep !== undefined;
  const overcommit = (node: string): string | undefined => {
    const lack = lackOf(state, container, node);
    return lack && `${id} comes to ${node}, which lacks ${lack} for it`;
  };
  switch (command.$case) {
    case "allocationPlaced":
      return sleeps && state.nodes[allocation.node] !== undefined && !mayBeginAnew(container)
        ? `${id} is placed on ${command.value.node}, and only ${allocation.node} has its sleeping memory`
        : overcommit(command.value.node);
    case "migrationStarted":
      if (!sleeps) return overcommit(command.value.to);
      return command.value.mode === MigrationMode.COLD ? `${id} sleeps, and is moved cold` : undefined;
    case "containerPreempted":
      return sleeps ? `${id} sleeps, and is stopped to make room` : undefined;
    default:
      return undefined;
  }
}

/** Returns what is still missing of a container that the log calls asleep. */
export function sleeperFault({ kernel, referee }: SimCluster, container: Container): string | undefined {
  const { allocation, id, sleepRequests } = container;
  const machine = kernel.machines.get(allocation?.node ?? "");
  const record = machine?.record(id);
  if (allocation?.state !== AllocationState.ASLEEP || machine === undefined) return undefined;
  if (record?.status.kind !== "asleep" || record.epoch !== allocation.epoch)
    return `${id} is said to be asleep, and its record says ${record?.status.kind ?? "nothing"}`;
  if (machine.copies.has(id)) return `${id} is asleep, and has processes`;
  if (kernel.sleepOn(machine, id) === undefined)
    return `${id} is asleep, and ${machine.name} lacks its memory`;
  const link = machine.links.get(id);
  if (link === undefined) return `${id} is asleep, and no packet could wake it`;
  const isWanted =
    link.isCalled || sleepRequests?.open === true || allocation.asleep?.wakesAfterBoot === true;
  if (!isWanted && !allocation.asleep?.lacks) return undefined;
  if (lackOf(referee.state, container, machine.name) === undefined) return `${id} should wake, and has room`;
  return allocation.asleep?.lacks ? undefined : `${id} should wake, and the log does not say why it cannot`;
}

/** Marks the saved memories that no longer fit their volumes if this container runs. */
export function disturbSleepers(machine: Machine, containerId: string): void {
  const record = machine.records.get(containerId);
  if (record === undefined || machine.copies.get(containerId)?.state !== "running") return;
  for (const [id, files] of machine.sleeps)
    for (const { isExclusive, volume } of id === containerId ? [] : files.holds) {
      const mount = decodeRecord(record).spec.volumes.find(({ name }) => name === volume);
      if (mount !== undefined && (isExclusive || !mount.readOnly)) files.disturbedBy = containerId;
    }
}
