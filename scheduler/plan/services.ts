/**
 * Plans the next steps of each service: containers to create, retire and replace, roll-outs to end or give
 * up. Pure functions. All their inputs are in the log, so that another leader can continue at any point.
 */

import { shortName } from "../../proto/contract/full-names.ts";
import {
  AllocationState,
  DesiredState,
  RolloutState,
  type Command,
  type Container,
  type Service,
} from "../../proto/gen/godwit/v1/log.ts";
import { HealthState } from "../../proto/gen/godwit/v1/spec.ts";
import { formatSeconds } from "../model/quantity.ts";
import { budgetOf, TRIAL_MS, updateRules, type UpdateRules } from "../model/service-policy.ts";
import { isAvailable } from "../state/availability.ts";
import { byName, nameOf, type Cluster } from "../state/cluster.ts";
import { hasCompleted, hasEnded, isReviving } from "../state/ended.ts";
import { hasOwnData } from "../state/own-data.ts";
import { command } from "../state/command.ts";
import { disruptionCheck, needsStandIn, type PlannedDisruptions } from "./disruption.ts";
import { planGate } from "./service-gate.ts";
import { followNodes, nodesOfGlobal } from "./service-global.ts";
import { membersOf, type Members } from "./service-members.ts";
import {
  creationRefusal,
  freeNames,
  hasVolumes,
  holdUpOf,
  isOnLostNode,
  isOverdue,
  isRollingOut,
} from "./service-waits.ts";
import { isVolume } from "../../proto/contract/volumes.ts";

/** Number of containers created in one round. Keeps a log entry well below the maximum message size. */
const CREATED_A_ROUND = 200;
/** A failed container stays for at most this long while its last lines are being read. */
const OUTPUT_WAIT_MS = 5_000;

/** With `likeCompose`, a container may crash this often (about 90 s of backoff) while its database starts. */
const CRASHES_ALLOWED = 8;

export interface ServiceOptions {
  readonly planned: PlannedDisruptions;
  readonly nowMs: number;
  /** Time limits start here at the earliest, because the leader does not know what happened before. */
  readonly leaderSinceMs: number;
  readonly newId: () => string;
}

interface Look {
  readonly cluster: Cluster;
  readonly options: ServiceOptions;
  readonly name: string;
  readonly service: Service;
  readonly rules: UpdateRules;
  readonly members: Members;
  /** Number of containers to have; 0 for a service that is being removed. */
  readonly wanted: number;
  /** Whether a roll-out is in progress, forward or back. */
  readonly isRolling: boolean;
  /** True in a roll-out without a `monitor` time, until one new container has been available for TRIAL_MS. */
  readonly isOnTrial: boolean;
}

const hasLasted = (cluster: Cluster, container: Container, ms: number, nowMs: number): boolean =>
  hasCompleted(cluster, container) ||
  (isAvailable(cluster, container) && nowMs - (container.allocation?.readyAtMs ?? 0) >= ms);

/** Whether the container has been available for long enough to count. */
const isGood = ({ cluster, isOnTrial, options, rules }: Look, container: Container): boolean =>
  !isOnTrial && hasLasted(cluster, container, rules.monitorMs, options.nowMs);

const isLost = ({ cluster }: Look, container: Container): boolean => isOnLostNode(cluster, container);

/** Since when a container of the present revision has had the chance to become available. */
const waitedSinceMs = ({ options, service }: Look, { allocation, createdAtMs }: Container): number =>
  Math.max(
    createdAtMs,
    allocation?.placedAtMs ?? 0,
    service.rollout?.startedAtMs ?? 0,
    options.leaderSinceMs,
  );

const overdue = (look: Look, container: Container): string | undefined => {
  const { options, rules } = look;
  // A lost node is not the revision's fault.
  if (isLost(look, container)) return undefined;
  const isUp = hasLasted(look.cluster, container, rules.monitorMs, options.nowMs);
  if (isUp || options.nowMs - waitedSinceMs(look, container) < rules.timeoutMs) return undefined;
  const { allocation, desired, placementFailure } = container;
  const why =
    desired === DesiredState.STOPPED
      ? "it was stopped by a user"
      : allocation === undefined
        ? placementFailure
        : allocation.health === HealthState.STARTING
          ? "its health check has not succeeded"
          : allocation.state === AllocationState.EXITED
            ? `it exited with code ${allocation.exitCode}`
            : allocation.message;
  return `${nameOf(container)} was not up after ${formatSeconds(rules.timeoutMs)}${why === "" ? "" : `: ${why}`}`;
};

/**
 * Returns the fault of a new container; undefined when it has none. A container from before the roll-out says
 * nothing about the change.
 */
const faultOf = ({ cluster, service }: Look, container: Container): string | undefined => {
  const { allocation, createdAtMs, desired, restartGeneration } = container;
  const name = nameOf(container);
  if (allocation === undefined || desired !== DesiredState.RUNNING) return undefined;
  const { restarts, restartsWhenRevived } = allocation;
  if (createdAtMs < (service.rollout?.startedAtMs ?? 0) && restartsWhenRevived === undefined)
    return undefined;
  if (isReviving(container) || hasCompleted(cluster, container)) return undefined;
  const mayCrash =
    service.spec?.likeCompose === true &&
    !hasEnded(container) &&
    restarts - (restartsWhenRevived ?? restartGeneration) <= CRASHES_ALLOWED;
  const said = allocation.message === "" ? "" : `: ${allocation.message}`;
  if (allocation.state === AllocationState.FAILED) return `${name} failed${said}`;
  if (allocation.state === AllocationState.EXITED && !mayCrash)
    return `${name} exited with code ${allocation.exitCode}${said}`;
  if (allocation.health === HealthState.UNHEALTHY) return `${name} is unhealthy${said}`;
  return restarts > restartGeneration && !mayCrash ? `${name} ended and was restarted` : undefined;
};

/**
 * Why the roll-out has failed. A roll-back fails only when it takes too long, because there is no other
 * revision to go to.
 */
const failureOf = (look: Look): { failure: string; failedContainer: string } | undefined => {
  const { isRolling, members, service } = look;
  if (!isRolling) return undefined;
  for (const container of members.current.toSorted(byName)) {
    const fault = service.rollout?.state === RolloutState.RUNNING ? faultOf(look, container) : undefined;
    const failure = fault ?? overdue(look, container);
    if (failure !== undefined) return { failure, failedContainer: container.id };
  }
  return undefined;
};

/** Gives up a roll-out that has had nothing to do for too long, if the revision may be the cause. */
const stallOf = ({ cluster, isRolling, members, options, service }: Look): string | undefined => {
  const holdUp =
    isRolling && isOverdue(service, members, options) ? holdUpOf(cluster, service, members) : undefined;
  return holdUp?.isOfRevision === true ? holdUp.reason : undefined;
};

const isDone = (look: Look): boolean => {
  const { members, service, wanted } = look;
  const state = service.rollout?.state;
  if (state === RolloutState.DONE || state === RolloutState.ROLLED_BACK) return false;
  const { active, current, leaving, retiring } = members;
  return (
    current.length === wanted &&
    active.length === wanted &&
    [...retiring, ...leaving].every((container) => isLost(look, container)) &&
    current.every((container) => isGood(look, container))
  );
};

type Rank = readonly (number | string)[];
const compare = (a: Rank, b: Rank): number => {
  for (const [at, left] of a.entries()) {
    const right = b[at] ?? 0;
    if (left !== right) return left < right ? -1 : 1;
  }
  return 0;
};

/** Retires up to `count` of the candidates that may go now, in their order. */
const retire = (look: Look, candidates: readonly Container[], count: number): Command[] => {
  const { cluster, options } = look;
  const commands: Command[] = [];
  for (const container of candidates) {
    if (commands.length >= count) break;
    // Leave moving containers alone, and those on lost nodes, which cannot be told.
    if (container.migrationId !== "" || isLost(look, container)) continue;
    if (disruptionCheck(cluster, options.planned, container) !== undefined) continue;
    options.planned.add(container);
    commands.push(command("serviceContainerRetired", { id: container.id }));
  }
  return commands;
};

/**
 * Retires surplus containers: unavailable ones first, then outdated ones, then the newest. During a
 * start-first update the outdated ones come first.
 */
const shrink = (look: Look): Command[] => {
  const { cluster, isRolling, members, rules, wanted } = look;
  const { active, current, old } = members;
  const isSurge = isRolling && rules.startFirst && old.length > 0;
  const unproven = isSurge ? current.filter((container) => !isGood(look, container)).length : 0;
  const excess = active.length - wanted - unproven;
  if (excess <= 0) return [];
  if (hasVolumes(look.service))
    return retire(
      look,
      active.filter((one) => Number(shortName(nameOf(one)).split("-").at(-1)) > wanted),
      excess,
    );
  if (look.service.spec?.global) {
    const nodes = nodesOfGlobal(cluster, look.service.spec);
    return retire(
      look,
      active.filter(({ allocation }) => !nodes.has(allocation?.node ?? "")),
      excess,
    );
  }
  const outdated = new Set(old);
  const rank = (container: Container): Rank => {
    const works = isAvailable(cluster, container) ? 1 : 0;
    const isPresent = outdated.has(container) ? 0 : 1;
    const first = isSurge ? [isPresent, works] : [works, isPresent];
    return [...first, -container.createdAtMs, container.id];
  };
  return retire(
    look,
    active.toSorted((a, b) => compare(rank(a), rank(b))),
    excess,
  );
};

const create = (look: Look, count: number): Command[] => {
  const { cluster, name, options, service } = look;
  const commands: Command[] = [];
  if (count <= 0 || creationRefusal(cluster, name, service.spec?.template) !== undefined) return commands;
  for (const free of freeNames(cluster, name)) {
    if (commands.length === Math.min(count, CREATED_A_ROUND)) break;
    const { revision } = service;
    commands.push(
      command("serviceContainerCreated", { id: options.newId(), service: name, revision, name: free }),
    );
  }
  return commands;
};

/** Creates missing containers. With stop-first, leaving containers must be gone first: their room may be needed. */
const grow = (look: Look): Command[] => {
  const { members, rules, wanted } = look;
  const { active, leaving, retiring } = members;
  const held = rules.startFirst
    ? 0
    : [...retiring, ...leaving].filter((container) => hasVolumes(look.service) || !isLost(look, container))
        .length;
  return create(look, wanted - active.length - held);
};

/** Starts the next batch of a roll-out when the last one is up and the pause is over. */
const nextBatch = (look: Look): Command[] => {
  const { cluster, members, options, rules, service, wanted } = look;
  const { active, current, old, retiring } = members;
  const replaceable = old.filter((container) => container.migrationId === "" && !isLost(look, container));
  const isInFlight =
    active.length !== wanted || retiring.length > 0 || !current.every((container) => isGood(look, container));
  if (replaceable.length === 0 || isInFlight) return [];
  const startedAtMs = service.rollout?.startedAtMs ?? 0;
  const replaced = current.filter(({ createdAtMs }) => createdAtMs >= startedAtMs);
  const lastMs = Math.max(-Infinity, ...replaced.map(({ allocation }) => allocation?.readyAtMs ?? 0));
  const isBack = service.rollout?.state === RolloutState.ROLLING_BACK;
  if (!isBack && options.nowMs < lastMs + rules.monitorMs + rules.pauseMs) return [];
  if (rules.startFirst) return create(look, Math.min(rules.batch, replaceable.length));
  const rank = (container: Container): Rank => [
    isAvailable(cluster, container) ? 1 : 0,
    container.createdAtMs,
    container.id,
  ];
  return retire(
    look,
    replaceable.toSorted((a, b) => compare(rank(a), rank(b))),
    rules.batch,
  );
};

const isOutputAwaited = ({ options, service }: Look, { id }: Container): boolean =>
  service.history.some(
    ({ awaitedContainer, failure }) =>
      awaitedContainer === id &&
      options.nowMs - Math.max(failure?.atMs ?? 0, options.leaderSinceMs) < OUTPUT_WAIT_MS,
  );

/** Removes retired containers that have stopped. */
const removeRetired = (look: Look): Command[] =>
  look.members.retiring
    .filter((container) => {
      const state = container.allocation?.state;
      const mayRun =
        state === AllocationState.RUNNING ||
        state === AllocationState.STARTING ||
        state === AllocationState.ASLEEP ||
        state === AllocationState.FROZEN;
      return !mayRun && !isLost(look, container) && container.migrationId === "";
    })
    .filter((container) => !isOutputAwaited(look, container))
    .map(({ id }) => command("containerRemoveRequested", { id, force: false }));

/** Whether a service that has to stop before this one still has a container. */
const hasDependents = (look: Look): boolean =>
  (look.service.dependents?.services ?? []).some((name) => {
    const other = look.cluster.state.services[name];
    if (other?.removing !== true) return false;
    const { active, retiring } = membersOf(look.cluster, name, other);
    return [...active, ...retiring].some((container) => !isLost(look, container));
  });

/** Ends a roll-out that has failed. It does not return to a revision whose containers would begin without their data. */
const giveUp = (
  { cluster, name, service }: Look,
  how: { failure: string; failedContainer: string },
): Command => {
  const stable = service.history.find(({ revision }) => revision === service.stableRevision)?.template;
  const pauses = hasOwnData(cluster, stable);
  return command("serviceRolloutEnded", {
    name,
    revision: service.revision,
    ...how,
    ...(pauses && { pauses }),
  });
};

const planService = (look: Look): Command[] => {
  const { isRolling, members, name, service, wanted } = look;
  const cleared = removeRetired(look);
  if (service.removing) {
    if (members.count === 0) return [command("serviceRemoved", { name })];
    return hasDependents(look)
      ? cleared
      : [...cleared, ...retire(look, members.active, members.active.length)];
  }
  const following = service.spec?.global ? followNodes(look.cluster, service.spec, members) : [];
  if (following.length > 0) return following;
  const gated = planGate(look.cluster, service, look.options);
  if (gated !== undefined) return [...cleared, ...gated];
  const { revision } = service;
  const failed = failureOf(look);
  if (failed !== undefined) return [...cleared, giveUp(look, failed)];
  if (isDone(look)) return [...cleared, command("serviceRolloutEnded", { name, revision, failure: "" })];
  const amended = isRolling
    ? members.amendable
        .filter(({ migrationId }) => migrationId === "")
        .map(({ id }) => command("serviceContainerAmended", { id, revision, amendsVolumes: true }))
    : [];
  const fitted = members.active.length > wanted ? shrink(look) : grow(look);
  const replaced = isRolling && fitted.length === 0 ? nextBatch(look) : [];
  const steps = [...cleared, ...amended, ...fitted, ...replaced];
  const stall = steps.length === 0 ? stallOf(look) : undefined;
  return stall === undefined ? steps : [giveUp(look, { failure: stall, failedContainer: "" })];
};

/**
 * Number of extra containers for a drain. A service that allows none to be missing gets one more while one of
 * its containers has to be stopped to leave a node that is being drained.
 */
const standIns = (cluster: Cluster, service: Service, { active }: Members, nowMs: number): number => {
  if (service.removing || service.spec === undefined || budgetOf(service.spec) > 0) return 0;
  // A stand-in would need the volumes or the data on another node.
  const { template } = service.spec;
  if (template?.volumes.some(isVolume) === true || hasOwnData(cluster, template)) return 0;
  return active.some((container) => needsStandIn(cluster, container, nowMs)) ? 1 : 0;
};

/** Whether the container's node is being drained. It may then still need a stand-in at the deadline. */
const isLeaving = (cluster: Cluster, { allocation }: Container): boolean =>
  cluster.index.draining.has(allocation?.node ?? "");

/**
 * Plans the next steps of all services that have changed. A service that needs nothing, now or later, is not
 * looked at again until it changes.
 */
export const planServices = (cluster: Cluster, options: ServiceOptions): Command[] => {
  const commands: Command[] = [];
  for (const name of [...cluster.unsettled].toSorted()) {
    const service = cluster.state.services[name];
    if (service?.spec === undefined) {
      cluster.unsettled.delete(name);
      continue;
    }
    const state = service.rollout?.state;
    const isRolling = isRollingOut(service);
    const members = membersOf(cluster, name, service);
    const extra = isRolling ? 0 : standIns(cluster, service, members, options.nowMs);
    const wanted = service.removing ? 0 : service.spec.replicas + extra;
    const rules = updateRules(service.spec);
    const isOnTrial =
      rules.monitorMs === 0 &&
      (state === RolloutState.RUNNING || state === RolloutState.PAUSED) &&
      !members.current.some((container) => hasLasted(cluster, container, TRIAL_MS, options.nowMs));
    const next = planService({
      cluster,
      options,
      name,
      service,
      rules,
      members,
      wanted,
      isRolling,
      isOnTrial,
    });
    commands.push(...next);
    const { active, retiring } = members;
    const isSettled =
      next.length === 0 &&
      extra === 0 &&
      !active.some((container) => isLeaving(cluster, container)) &&
      retiring.length === 0 &&
      service.history.every(({ awaitedContainer }) => awaitedContainer === undefined) &&
      active.length === wanted &&
      (state === RolloutState.DONE || state === RolloutState.ROLLED_BACK);
    if (isSettled) cluster.unsettled.delete(name);
    if (isSettled && service.spec.global) cluster.settledGlobals.add(name);
  }
  return commands;
};
