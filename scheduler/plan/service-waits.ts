/** Explains what a service waits for, and says when that has lasted too long. Pure. */

import { derivedName } from "../../proto/contract/full-names.ts";
import { stopGraceMs } from "../../proto/contract/stop-grace.ts";
import { isOwnVolume } from "../../proto/contract/volumes.ts";
import { type Container, NodeState, RolloutState, type Service } from "../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { updateRules } from "../model/service-policy.ts";
import { creationCheck } from "../state/rules/containers.ts";
import { isAvailable } from "../state/availability.ts";
import { byName, type Cluster, nameOf } from "../state/cluster.ts";
import { disruptionCheck, PlannedDisruptions } from "./disruption.ts";
import type { Members } from "./service-members.ts";

export interface HoldUp {
  readonly reason: string;
  /** False if going back to the last revision would not help. */
  readonly isOfRevision: boolean;
}

export const isOnLostNode = ({ state }: Cluster, { allocation }: Container): boolean =>
  allocation !== undefined && state.nodes[allocation.node]?.state === NodeState.LOST;

/** Whether replicas have their own volumes. Those are named after them, so the replicas must be numbered from 1 up. */
export const hasVolumes = ({ spec }: Service): boolean => spec?.template?.volumes.some(isOwnVolume) === true;

export const isRollingOut = ({ rollout }: Service): boolean =>
  rollout?.state === RolloutState.RUNNING || rollout?.state === RolloutState.ROLLING_BACK;

/** Yields the names for new containers, lowest number first. */
export function* freeNames({ index }: Cluster, service: string): Generator<string> {
  for (let number = 1; ; number += 1)
    if (!index.idByName.has(derivedName(service, number))) yield derivedName(service, number);
}

/** Why no container of the service can be created at all; undefined when one can. The reason may pass. */
export function creationRefusal(
  cluster: Cluster,
  service: string,
  template: ContainerSpec | undefined,
): string | undefined {
  if (template === undefined) return undefined;
  const [name = ""] = freeNames(cluster, service);
  return creationCheck(cluster, { ...template, name }, service)?.message;
}

const first = (containers: readonly Container[]): Container | undefined =>
  containers.reduce<Container | undefined>(
    (a, b) => (a !== undefined && byName(a, b) < 0 ? a : b),
    undefined,
  );

/** Says why none of the outdated containers can be replaced now. */
function replacementWait(cluster: Cluster, { amendable, old }: Members): string | undefined {
  const planned = new PlannedDisruptions(cluster);
  const reasonOf = (container: Container): string | undefined =>
    container.migrationId === ""
      ? disruptionCheck(cluster, planned, container)?.message
      : `${nameOf(container)} is being moved`;
  const moving = first(amendable.filter(({ migrationId }) => migrationId !== ""));
  const waiting = old.length === 0 ? moving : old.every(reasonOf) ? first(old) : undefined;
  return waiting && reasonOf(waiting);
}

/**
 * Returns what keeps the service from its next step. It is undefined if nothing does, or if new containers only have
 * to come up: those have their own timeout.
 */
export function holdUpOf(cluster: Cluster, service: Service, members: Members): HoldUp | undefined {
  const { removing, spec } = service;
  if (spec === undefined) return undefined;
  const { active, current, leaving, old, retiring } = members;
  const outside = (reason: string | undefined): HoldUp | undefined =>
    reason === undefined ? undefined : { reason, isOfRevision: false };
  const isLost = (container: Container): boolean => isOnLostNode(cluster, container);
  const lostAmong = (containers: readonly Container[]): string | undefined => {
    const one = first(containers.filter(isLost));
    return one && `${nameOf(one)} is on ${one.allocation?.node}, which is lost`;
  };
  const going = [...retiring, ...leaving];
  if (removing) return outside(lostAmong([...active, ...going]));

  const isRolling = isRollingOut(service);
  const stopping = first(going.filter((container) => !isLost(container)));
  if (stopping !== undefined)
    return outside(isRolling ? `${nameOf(stopping)} has not stopped yet` : undefined);
  const { startFirst } = updateRules(spec);
  const isComingUp = current.some((container) => !isAvailable(cluster, container) && !isLost(container));
  const isSurgeDue =
    isRolling && startFirst && active.length === spec.replicas && !isComingUp && !old.every(isLost);
  if (active.length < spec.replicas || isSurgeDue) {
    const refusal = creationRefusal(cluster, spec.name, spec.template);
    const what = isSurgeDue ? "start-first needs room for one more container" : "no container can be made";
    if (refusal !== undefined) return { reason: `${what}: ${refusal}`, isOfRevision: true };
  }
  if (!isRolling || isComingUp) return undefined;
  // Without a volume, a container on a lost node holds up only the next batch, and not the end of the roll-out.
  const lost = lostAmong(old.length > 0 || hasVolumes(service) ? [...active, ...going] : active);
  return outside(lost ?? (isSurgeDue ? undefined : replacementWait(cluster, members)));
}

/**
 * Whether the roll-out's next step has been due for longer than its timeout. The log does not record when a
 * container was retired, so that time is derived from when the last new one became ready.
 */
export function isOverdue(
  { rollout, spec }: Service,
  { current, leaving, old, retiring }: Members,
  { leaderSinceMs, nowMs }: { readonly leaderSinceMs: number; readonly nowMs: number },
): boolean {
  const { monitorMs, pauseMs, timeoutMs } = updateRules(spec ?? {});
  const going = [...retiring, ...leaving];
  const restMs = monitorMs + (old.length + going.length > 0 ? pauseMs : 0);
  const dueAtMs = current.reduce(
    (last, { allocation, createdAtMs }) => Math.max(last, createdAtMs, (allocation?.readyAtMs ?? 0) + restMs),
    Math.max(rollout?.startedAtMs ?? 0, leaderSinceMs),
  );
  const graceMs = going.reduce((most, one) => Math.max(most, stopGraceMs(one.spec)), 0);
  return nowMs - dueAtMs - graceMs >= timeoutMs;
}
