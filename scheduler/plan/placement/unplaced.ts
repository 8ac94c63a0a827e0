/**
 * Places containers that have no node. A container is tried on all nodes once, and after that only on nodes
 * that have changed.
 */

import {
  AllocationState,
  DesiredState,
  NodeState,
  type Command,
  type Container,
} from "../../../proto/gen/godwit/v1/log.ts";
import { HealthState } from "../../../proto/gen/godwit/v1/spec.ts";
import { nextEpoch, type Cluster } from "../../state/cluster.ts";
import { isResting } from "../../state/failover.ts";
import { priorityOf } from "../../state/placement-index.ts";
import { obstaclesToResume } from "../../state/resting.ts";
import { failoverCheckpoints } from "../../state/checkpoint-schedule.ts";
import { placeWithCheckpoint } from "../checkpoints.ts";
import { command, LONGEST_REASON } from "../../state/command.ts";
import { holdingOf } from "../held-back.ts";
import { explainFailure, placeOne, type PlacementOptions, type PlannedUse } from "./choose-node.ts";
import { pinOf, TELL_AGAIN_MS, TOLD_AGAIN, type Kind, type WaitingRoom } from "./waiting-room.ts";
import { roomIsMadeFor } from "./preemption.ts";
import { keepsItsFiles, strandingOf } from "../stranded.ts";
import type { ObservedNodes } from "../observed-cluster.ts";
import { hasHadItsRun } from "../../state/jobs.ts";

export const optionsFor = (
  container: Container,
  common: Pick<PlacementOptions, "planned" | "seen" | "among">,
): PlacementOptions => {
  const only = pinOf(container);
  return only === undefined ? common : { ...common, only };
};

const pending = (containerId: string, message: string): Command =>
  command("allocationObserved", {
    containerId,
    node: "",
    epoch: 0,
    state: AllocationState.PENDING,
    exitCode: 0,
    restarts: 0,
    message,
    health: HealthState.UNSPECIFIED,
  });

const reasonOf = ({ preemption }: Container, failure: string): string =>
  (preemption?.endedAtMs === 0
    ? `stopped on ${preemption.node} to make room for ${preemption.forName} (priority ${preemption.forPriority}); ${failure}`
    : failure
  ).slice(0, LONGEST_REASON);

/** Sorts the more important containers first, then the older ones. */
const inOrder = (a: Container, b: Container): number =>
  priorityOf(b) - priorityOf(a) || a.createdAtMs - b.createdAtMs || (a.id < b.id ? -1 : 1);

interface Job {
  readonly priority: number;
  readonly run: () => void;
}

export interface PlacementPlanning {
  /** Placements of this round are added here. */
  readonly planned: PlannedUse;
  readonly room: WaitingRoom;
  readonly nowMs: number;
}

class PlacementRound {
  readonly commands: Command[] = [];
  readonly #planned: PlannedUse;
  readonly #cluster: Cluster;
  readonly #seen: ObservedNodes;
  readonly #room: WaitingRoom;
  readonly #nowMs: number;

  constructor(cluster: Cluster, seen: ObservedNodes, planning: PlacementPlanning) {
    this.#cluster = cluster;
    this.#seen = seen;
    this.#room = planning.room;
    this.#nowMs = planning.nowMs;
    this.#planned = planning.planned;
  }

  #container(id: string): Container | undefined {
    const container = this.#cluster.index.unplaced.has(id) ? this.#cluster.state.containers[id] : undefined;
    // A container that is being moved seeks a node again when its migration has ended.
    return container?.migrationId === "" && !hasHadItsRun(container) ? container : undefined;
  }

  run(): void {
    const { fresh, freed, gained } = this.#room.takeNews(this.#cluster);
    const jobs: Job[] = [];
    // Waiting containers come before new ones of the same priority.
    if (freed.size > 0 || gained.size > 0)
      for (const kind of this.#room.kinds) {
        const among = kind.hasAffinity ? undefined : freed;
        if (among?.size === 0) continue;
        kind.stale = true;
        jobs.push({ priority: kind.priority, run: () => this.#retry(kind, among) });
      }
    if (freed.size > 0)
      for (const id of this.#room.resumable) {
        const container = this.#container(id);
        if (container === undefined) this.#room.resumable.delete(id);
        else jobs.push({ priority: priorityOf(container), run: () => this.#resume(container) });
      }
    this.#reserve(jobs);
    this.#wake(jobs);
    const containers = [...fresh, ...this.#released()]
      .flatMap((id) => this.#container(id) ?? [])
      .filter((container) => !this.#holdBack(container))
      .sort(inOrder);
    for (const container of containers)
      jobs.push({
        priority: priorityOf(container),
        run: () => (keepsItsFiles(this.#cluster, container) ? this.#resume(container) : this.#try(container)),
      });
    jobs.sort((a, b) => b.priority - a.priority);
    for (const job of jobs) job.run();
    for (const kind of this.#room.kinds) this.#tell(kind);
  }

  /** Containers that have been held back for long enough. */
  #released(): string[] {
    const { held } = this.#room;
    const released = [...held].flatMap(([id, untilMs]) => (untilMs <= this.#nowMs ? id : []));
    for (const id of released) held.delete(id);
    return released;
  }

  #holdBack(container: Container): boolean {
    const holding = holdingOf(this.#cluster, container, this.#nowMs);
    if (holding === undefined) return false;
    this.#room.held.set(container.id, holding.untilMs);
    if (holding.command !== undefined) this.commands.push(holding.command);
    return true;
  }

  /** Reserves the room that others are making for a container, so that no less important one takes it meanwhile. */
  #reserve(jobs: Job[]): void {
    const awaited = roomIsMadeFor(this.#cluster);
    for (const id of awaited) {
      const container = this.#container(id);
      if (container !== undefined)
        jobs.push({
          priority: priorityOf(container),
          run: () => {
            if (!this.#room.planned.has(id)) this.#planned.add(container.nominatedNode, container);
          },
        });
    }
  }

  /**
   * Resumes containers that were stopped to make room, on the nodes that have their files. More important
   * ones come first.
   */
  #wake(jobs: Job[]): void {
    const { index, state } = this.#cluster;
    for (const id of index.placement.preempted) {
      const container = state.containers[id];
      if (container === undefined || !isResting(container) || container.removing) continue;
      const { epoch = 0, node = "" } = container.allocation ?? {};
      if (container.desired !== DesiredState.RUNNING || state.nodes[node]?.state !== NodeState.READY)
        continue;
      jobs.push({
        priority: priorityOf(container),
        run: () => {
          if (obstaclesToResume(this.#cluster, container, this.#planned).length > 0) return;
          this.#planned.add(node, container);
          this.commands.push(command("containerResumed", { containerId: id, node, epoch }));
        },
      });
    }
  }

  #try(container: Container): void {
    // If one container of a kind finds no node in a round, no other container of that kind does.
    if (this.#room.waitingLike(this.#cluster, container) === undefined && this.#place(container, undefined))
      return;
    this.#room.wait(this.#cluster, container);
  }

  /** Places a container whose files were not given up: from its checkpoint, or not now. */
  #resume(container: Container): void {
    const common = { planned: this.#planned, seen: this.#seen };
    const resumed = placeWithCheckpoint(this.#cluster, container, common, this.#nowMs);
    if (resumed !== undefined) {
      this.#put(container, resumed);
      return;
    }
    if (failoverCheckpoints(this.#cluster, container, this.#nowMs).length > 0)
      this.#room.resumable.add(container.id);
    else if (this.#cluster.state.nodes[container.allocation?.node ?? ""] !== undefined) return;
    const reason = strandingOf(this.#cluster, container)?.reason.slice(0, LONGEST_REASON) ?? "";
    if (reason !== container.placementFailure) this.commands.push(pending(container.id, reason));
  }

  #put(container: Container, place: { readonly node: string; readonly checkpointId?: string }): void {
    this.#planned.add(place.node, container);
    this.#room.planned.set(container.id, place.node);
    this.commands.push(
      command("allocationPlaced", {
        containerId: container.id,
        epoch: nextEpoch(container),
        ...place,
        ...(container.allocation && { notesLoss: true }),
      }),
    );
  }

  #retry(kind: Kind, among: ReadonlySet<string> | undefined): void {
    for (const id of [...kind.waiting]) {
      const container = this.#container(id);
      if (container === undefined) this.#room.forget(id);
      else if (!this.#place(container, among)) return;
      else this.#room.forget(id);
    }
  }

  #place(container: Container, among: Iterable<string> | undefined): boolean {
    const common = { planned: this.#planned, seen: this.#seen };
    const options = optionsFor(container, among === undefined ? common : { ...common, among });
    const resumed = placeWithCheckpoint(this.#cluster, container, common, this.#nowMs);
    const node = resumed?.node ?? placeOne(this.#cluster, container, options);
    if (node === undefined) return false;
    this.#put(container, resumed ?? { node });
    return true;
  }

  /**
   * Records why containers of a kind wait, if that is not recorded yet. From time to time, also updates the
   * reason of some of the others.
   */
  #tell(kind: Kind): void {
    const again = kind.stale && this.#nowMs - kind.toldAtMs >= TELL_AGAIN_MS;
    if (kind.untold.size === 0 && !again) return;
    let failure: string | undefined;
    let told = 0;
    for (const id of again ? kind.waiting : kind.untold.keys()) {
      const container = this.#container(id);
      if (container === undefined) {
        this.#room.forget(id);
        continue;
      }
      const sent = kind.untold.get(id);
      if (sent !== undefined && sent !== "" && sent === container.placementFailure) {
        kind.untold.delete(id);
        if (!again) continue;
      } else if (sent === undefined && told >= TOLD_AGAIN) continue;
      told += 1;
      const options = optionsFor(container, { planned: this.#planned, seen: this.#seen });
      failure ??= explainFailure(this.#cluster, container, options);
      const message = reasonOf(container, failure);
      if (message === container.placementFailure) {
        kind.untold.delete(id);
        continue;
      }
      kind.untold.set(id, message);
      this.commands.push(pending(id, message));
    }
    if (told > 0) kind.toldAtMs = this.#nowMs;
    if (again) kind.stale = false;
  }
}

export const planPlacements = (
  cluster: Cluster,
  seen: ObservedNodes,
  planning: PlacementPlanning,
): Command[] => {
  const round = new PlacementRound(cluster, seen, planning);
  round.run();
  return round.commands;
};
