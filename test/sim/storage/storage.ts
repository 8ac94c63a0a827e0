/** Adds storage to a seed: containers that write, disks that fail, and the checks of what `status` says. */

import { commonMoment, snapshotAt } from "../../../agent/volumes/snapshot-names.ts";
import type { Volume } from "../../../proto/gen/godwit/v1/volume.ts";
import { STALE_MS } from "../../../scheduler/plan/volume-warnings.ts";
import { newReplicaCheck } from "../../../scheduler/state/rules/volumes.ts";
import type { Cluster } from "../../../scheduler/state/cluster.ts";
import { groupOf } from "../../../scheduler/state/volumes.ts";
import type { SimCluster } from "../cluster.ts";
import type { Machine } from "../machine.ts";
import type { Random } from "../random.ts";
import { scheduleBackups } from "./backups.ts";
import { DataReferee, oldestMissing } from "./data-referee.ts";
import { type Content, covers } from "./disks.ts";

const STATUS_MS = 1_009;

export class Storage {
  readonly referee: DataReferee;
  readonly #cluster: SimCluster;
  readonly #random: Random;
  readonly #places = new Map<string, { readonly place: string; readonly sinceMs: number }>();

  constructor(cluster: SimCluster) {
    this.#cluster = cluster;
    this.#random = cluster.world.random.fork("storage");
    this.referee = new DataReferee(cluster);
  }

  begin(untilMs: number): void {
    const { kernel, machines, referee, world } = this.#cluster;
    const random = this.#random;
    const repeat = (mostMs: () => number, work: () => void): void => {
      world.after(mostMs(), undefined, () => {
        if (world.nowMs > untilMs) return;
        work();
        repeat(mostMs, work);
      });
    };
    referee.onLogged = (commands) => this.referee.logged(commands);
    // The first write comes at once, before the agent has noted anything about the start.
    kernel.onRun = (machine, id) => this.#write(machine, id);
    // Bursts of writes fall between the snapshots of a container's volumes.
    repeat(
      () => random.pick([5, 15, 30, 1_500]) * random.next(),
      () => {
        for (const machine of machines) this.writeOn(machine);
      },
    );
    repeat(
      () => STATUS_MS,
      () => this.#checkStatus(),
    );
    repeat(
      () => random.between(0, 40_000),
      () => {
        const homes = Object.values(referee.state.volumes).flatMap(({ node, replicaNode }) =>
          replicaNode === "" ? [] : (kernel.machines.get(node) ?? []),
        );
        this.#strike((random.chance(0.7) ? random.maybe(homes) : undefined) ?? random.pick(machines));
      },
    );
    scheduleBackups(this.#cluster, untilMs);
  }

  writeOn(machine: Machine): void {
    for (const id of machine.volumes.mounts.keys()) this.#write(machine, id);
  }

  /** Checks that the replicas of a host's volumes have every write. */
  checkReplicasOf({ name }: Machine): void {
    const { referee, world } = this.#cluster;
    for (const volume of Object.values(referee.state.volumes).filter(({ node }) => node === name)) {
      const [live, replica] = [this.referee.liveOf(volume), this.#replicaOf(volume)];
      if (live === undefined || replica === undefined) continue;
      this.#cluster.count("last writes checked");
      if (!covers(replica, live))
        world.violated(`${name} may be switched off, and the replica of ${volume.name} lacks writes`);
    }
  }

  #write(machine: Machine, id: string): void {
    const mounts = machine.volumes.mounts.get(id);
    if (mounts === undefined || machine.isFenced || machine.copies.get(id)?.state !== "running") return;
    this.referee.write(id, mounts, this.#random.pick([...mounts.keys()]));
  }

  #strike(machine: Machine): void {
    const cluster = this.#cluster;
    const { world } = cluster;
    const { volumes } = machine;
    const fault = cluster.isCalm
      ? "full"
      : this.#random.pick(["full", "low", "unmounted", "away", "away"] as const);
    const [id] = this.#random.maybe([...volumes.folders]) ?? [];
    const forMs = this.#random.pick([5_000, 20_000, 70_000]);
    world.trace(`storage of ${machine.name}: ${fault}`);
    const setFull = (isFull: boolean): void => {
      for (const other of cluster.machines) {
        const fileSystem = other.volumes.folders.get(id ?? "")?.fileSystem;
        if (fileSystem !== undefined) fileSystem.isFull = isFull;
      }
    };
    if (fault === "full") setFull(true);
    else if (fault === "low") volumes.isLow = true;
    else cluster.powerOff(machine);
    if (fault === "unmounted") volumes.replace(world.nowMs);
    // Spare copies would give way now, when they may be all that is left.
    if (fault === "away" && forMs > 60_000) world.after(60_000, undefined, () => this.#runLow(5_000));
    world.after(fault === "unmounted" ? 1_000 : forMs, undefined, () => {
      if (fault === "full") setFull(false);
      else if (fault !== "low") cluster.powerOn(machine, false);
    });
  }

  #runLow(forMs: number): void {
    const { machines, world } = this.#cluster;
    for (const { volumes } of machines.filter((one) => !one.volumes.isLow)) {
      volumes.isLow = true;
      world.after(forMs, undefined, () => (volumes.isLow = false));
    }
  }

  /** Checks that the replicas of a container's volumes have no write without those that came before it. */
  #checkOneMoment(volume: Volume): void {
    const { referee, world } = this.#cluster;
    const group = groupOf(referee.replica.cluster, volume);
    const before = this.#replicaOf(volume)?.after;
    if (
      group.some(({ id, replicaNode }) => this.referee.rewound.has(id) || replicaNode !== volume.replicaNode)
    )
      return;
    for (const other of group) {
      const write = before?.get(other.id);
      if (
        write !== undefined &&
        covers(this.referee.liveOf(other), write) &&
        !covers(this.#replicaOf(other), write)
      )
        world.violated(
          `the replica of ${volume.name} has a write that followed one which that of ${other.name} lacks`,
        );
    }
  }

  /** Returns the files with which the volume would continue if its replica took over now. */
  #replicaOf(volume: Volume): Content | undefined {
    const disk = this.#cluster.kernel.machines.get(volume.replicaNode)?.volumes;
    const snapshotsOf = ({ id }: Volume) => disk?.folders.get(id)?.fileSystem?.snapshots;
    const namesOf = (one: Volume): string[] => [...(snapshotsOf(one)?.keys() ?? [])].sort();
    const moment = commonMoment(groupOf(this.#cluster.referee.replica.cluster, volume).map(namesOf));
    return snapshotsOf(volume)?.get(snapshotAt(namesOf(volume), moment) ?? "")?.content;
  }

  /** Returns the leader's warnings; undefined if no leader knows the whole log. */
  get #warnings(): readonly string[] | undefined {
    const { leader, server, world } = this.#cluster;
    if (leader?.replica?.sequence !== server.last) return undefined;
    const { current } = world;
    world.current = leader.process;
    const warnings = leader.running?.status().warnings;
    world.current = current;
    return warnings;
  }

  #checkStatus(): void {
    const { isCalm, kernel, referee, world } = this.#cluster;
    const warnings = this.#warnings;
    if (warnings === undefined || !world.hasTrueClocks) return;
    for (const volume of Object.values(referee.state.volumes)) {
      const isSettled = this.#placedForMs(volume) > STALE_MS;
      const stale = warnings.find((text) =>
        new RegExp(`^the replica of the volume ${volume.name} .* old`).test(text),
      );
      if (isCalm && isSettled && stale !== undefined)
        world.violated(`nothing is broken, and ${stale} (${volume.id})`);
      const live = this.referee.liveOf(volume);
      if (volume.copies < 2 || !volume.made || live === undefined || isWarnedOf(volume, warnings)) continue;
      // A host may have lost its disk since its last report.
      const sinceMs = kernel.machines.get(volume.replicaNode)?.volumes.sinceMs ?? -Infinity;
      const missing = this.referee.rewound.has(volume.id)
        ? undefined
        : oldestMissing(live, this.#replicaOf(volume));
      this.#cluster.count("replica called fresh");
      this.#checkOneMoment(volume);
      if (missing === undefined || world.nowMs - Math.max(missing.atMs, sinceMs) <= STALE_MS + 1) continue;
      if (this.#wasSetAside(volume)) continue;
      world.violated(
        `the replica of ${volume.name} lacks a write of ${Math.round(world.nowMs - missing.atMs)} ms ago, and status says nothing`,
      );
    }
  }

  /** Returns for how long all volumes of the group have had their replicas on the same node as now. */
  #placedForMs(volume: Volume): number {
    const { referee, world } = this.#cluster;
    const nodes = new Set(groupOf(referee.replica.cluster, volume).map(({ replicaNode }) => replicaNode));
    const place = nodes.size === 1 ? volume.replicaNode : "";
    const known = this.#places.get(volume.id);
    if (known?.place === place && place !== "") return world.nowMs - known.sinceMs;
    this.#places.set(volume.id, { place, sinceMs: world.nowMs });
    return 0;
  }

  /** Whether the replica has begun anew since the last report that the leader can have heard. */
  #wasSetAside(volume: Volume): boolean {
    const { kernel, referee, world } = this.#cluster;
    const renamedAtMs = kernel.machines.get(volume.replicaNode)?.volumes.renamedAtMs;
    return groupOf(referee.replica.cluster, volume).some(
      ({ id }) => world.nowMs - (renamedAtMs?.get(id) ?? -Infinity) <= STALE_MS,
    );
  }

  /** Whether the container cannot run because its volume is lost, and `status` says so. */
  excuses(containerId: string): boolean {
    const { index, state } = this.#cluster.referee.replica.cluster;
    return Object.values(state.volumes).some(
      (volume) =>
        index.volumes.users.get(volume.name)?.has(containerId) === true &&
        this.referee.liveOf(volume) === undefined &&
        isWarnedOf(volume, this.#warnings ?? []),
    );
  }

  heal(): void {
    for (const { volumes } of this.#cluster.machines)
      for (const { fileSystem } of volumes.folders.values())
        if (fileSystem !== undefined) fileSystem.isFull = false;
  }

  /** Returns what has not come to rest yet. */
  unsettled(): string | undefined {
    const { cluster } = this.#cluster.referee.replica;
    for (const volume of Object.values(cluster.state.volumes)) {
      const { move, name, replicaNode } = volume;
      if (move !== undefined) return `the volume ${name} is still moving`;
      const group = groupOf(cluster, volume);
      const live = this.referee.liveOf(volume);
      if (live !== undefined && group.length === 1 && isLeftOnDrainedNode(cluster, volume))
        return `the replica of ${name} stays on ${replicaNode}, which was drained`;
      const isWhole = group.every(
        (one) => one.replicaNode === replicaNode && this.referee.liveOf(one) !== undefined,
      );
      if (replicaNode !== "" && live !== undefined && isWhole && !covers(this.#replicaOf(volume), live))
        return `the replica of ${name} on ${replicaNode} does not catch up`;
    }
    return undefined;
  }
}

function isLeftOnDrainedNode(cluster: Cluster, volume: Volume): boolean {
  const { nodes } = cluster.state;
  const { drain, schedulable } = nodes[volume.replicaNode] ?? {};
  const isDrained = schedulable === false && drain !== undefined && drain.outcome !== "cancelled";
  return isDrained && Object.keys(nodes).some((node) => newReplicaCheck(cluster, volume, node) === undefined);
}

const isWarnedOf = ({ name }: Volume, warnings: readonly string[]): boolean =>
  warnings.some(
    (text) =>
      text.includes(`volume ${name} `) ||
      text.includes(`volume ${name}:`) ||
      text.includes("have warnings too"),
  );
