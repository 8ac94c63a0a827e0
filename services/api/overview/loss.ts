/** Finds the consequences of lost hosts, so that the web UI can group them under one cause. */

import { setImmediate as turn } from "node:timers/promises";

import { type ConsequenceKind, CONSEQUENCES } from "../../../proto/contract/consequences.ts";
import { DEFAULT_PROJECT, projectOfSpec } from "../../../proto/contract/rights.ts";
import { AllocationState, DesiredState, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { HostLoss, WorkloadRow } from "../../../proto/gen/godwit/v1/overview.ts";
import { isDown, lacksCopyWithout, type Scheduler } from "../../../scheduler/mod.ts";
import { sight } from "../access/scope.ts";
import { proxyOf } from "../ingress/proxy.ts";
import type { StateContainer } from "../view/container.ts";
import type { Explained } from "../warnings.ts";
import { byNumbers, type Census, SLICE } from "./census.ts";

const MAX_NAMED = 4;

interface Affected {
  readonly kind: ConsequenceKind;
  readonly name: string;
  /** Undefined means that it belongs to the whole cluster. */
  readonly project: string | undefined;
}

export interface Loss {
  readonly explained: Explained;
  readonly affected: readonly Affected[];
  readonly notices: readonly string[];
  readonly isEmpty: boolean;
}

/** Returns undefined for a container that nobody needs any more. */
function ofContainer({ failover }: Scheduler, container: StateContainer): ConsequenceKind | undefined {
  const { allocation, desired, id, job, placementFailure, removing } = container;
  const stranding = failover.strandingOf(id);
  if (stranding !== undefined) return stranding.onlyCopy ? `needs-${stranding.onlyCopy}` : "container-waits";
  const isOver = desired !== DesiredState.RUNNING || allocation?.state === AllocationState.EXITED;
  if (removing || (isOver && job !== undefined)) return undefined;
  if (placementFailure !== "") return "needs-room";
  return isOver ? "container-stopped" : "container-waits";
}

/** Returns false for a service that has another fault as well, so that it is reported separately. */
function suffersOnlyFrom(nodes: ReadonlySet<string>, scheduler: Scheduler, name: string): boolean {
  const [{ services }, state] = [scheduler, scheduler.state()];
  const wait = services.waitOf(name);
  if (state.services[name]?.rollout?.failure || (wait?.needsAttention && !wait.overdue)) return false;
  const down = services.containersOf(name).filter((id) => !services.isAvailable(id));
  return down.length > 0 && down.every((id) => nodes.has(state.containers[id]?.allocation?.node ?? ""));
}

/** Returns undefined if no host is lost. It works in slices, between which the scheduler does its own work. */
export async function takeLoss(
  scheduler: Scheduler,
  census: Census,
  workloads: readonly WorkloadRow[],
): Promise<Loss | undefined> {
  const state = scheduler.state();
  const lost = census.nodes.filter(
    (name) => state.nodes[name]?.state === NodeState.LOST && !isDown(state.nodes[name]),
  );
  if (lost.length === 0) return undefined;
  const nodes = new Set(lost);
  const affected: Affected[] = [];
  const jobsThere = new Set<string | undefined>();
  for (const [at, container] of lost.flatMap((node) => census.onNode.get(node) ?? []).entries()) {
    if ((at + 1) % SLICE === 0) await turn();
    const kind = ofContainer(scheduler, container);
    if (kind === undefined) continue;
    affected.push({ kind, name: container.spec?.name ?? "", project: projectOfSpec(container.spec) });
    jobsThere.add(container.job);
  }
  for (const { available, kind, name, project, state: word } of workloads.filter(
    ({ troubled }) => troubled,
  )) {
    await turn();
    if (kind === "job" && word !== "failed" && jobsThere.has(name))
      affected.push({ kind: "job-held", name, project });
    if (kind === "service" && suffersOnlyFrom(nodes, scheduler, name))
      affected.push({ kind: available === 0 ? "service-down" : "service-short", name, project });
  }
  const volumes = Object.values(state.volumes).filter((volume) => lacksCopyWithout(nodes, volume));
  for (const { name, node, project } of volumes)
    affected.push({
      kind: nodes.has(node) ? "volume-away" : "replica-away",
      name,
      project: project || DEFAULT_PROJECT,
    });
  if (nodes.has(proxyOf(state)?.allocation?.node ?? ""))
    for (const { host, path, project } of scheduler.ingress.routes())
      affected.push({ kind: "route-down", name: host + path, project });
  for (const { id, role } of scheduler.schedulersOn(lost))
    if (role === "silent") affected.push({ kind: "scheduler-silent", name: id, project: undefined });

  const namesOf = (...kinds: ConsequenceKind[]): Set<string> =>
    new Set(affected.filter(({ kind }) => kinds.includes(kind)).map(({ name }) => name));
  return {
    affected,
    isEmpty: !lost.some((node) => census.onNode.has(node)) && !volumes.some(({ node }) => nodes.has(node)),
    explained: {
      nodes,
      services: namesOf("service-down", "service-short"),
      routes: namesOf("route-down"),
      jobs: namesOf("job-held"),
      schedulers: namesOf("scheduler-silent"),
    },
    notices: lost
      .filter((name) => !state.nodes[name]?.fenced)
      .slice(0, MAX_NAMED)
      .flatMap((name) => scheduler.lostWarning(name) ?? []),
  };
}

/** Returns the part that the caller may see. */
export function visibleLoss({
  affected,
  explained: { nodes },
  isEmpty,
  notices,
}: Loss): HostLoss | undefined {
  const sees = sight();
  const own = Map.groupBy(
    affected.filter(({ project }) => sees(project)),
    ({ kind }) => kind,
  );
  if (own.size === 0 && !sees(undefined)) return undefined;
  return {
    hosts: [...nodes].slice(0, MAX_NAMED),
    hostsTotal: nodes.size,
    empty: isEmpty && sees(undefined),
    notices: sees(undefined) ? [...notices] : [],
    consequences: CONSEQUENCES.flatMap((kind) => {
      const all = own.get(kind) ?? [];
      const names = all.slice(0, MAX_NAMED).map(({ name }) => name);
      return all.length === 0 ? [] : { kind, names: names.sort(byNumbers), total: all.length };
    }),
  };
}
