/** Follows the leader's orders about this host's volumes, and reports on them. */

import type { Logger } from "pino";

import { GodwitError } from "../../shared/error.ts";
import { isId } from "../../proto/contract/ids.ts";
import { isVolume } from "../../proto/contract/volumes.ts";
import type { MigrationOrder, Report, ReportReply } from "../../proto/gen/godwit/v1/agent.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { type ReplicaReport, type VolumeOrders, VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import { Gathering } from "./gathering.ts";
import { KeptVolumes } from "./kept-volumes.ts";
import { LocalVolume, type VolumeSurroundings } from "./local-volume.ts";
import { commonMoment } from "./snapshot-names.ts";
import { tidyVolume } from "./tidy-volume.ts";
import { makeFolder } from "./volume-folders.ts";

const TIDY_MS = 1_000;

type VolumesReport = Pick<
  Report,
  "expiredVolumes" | "readOnlyVolumes" | "replicas" | "volumeFaults" | "volumeMoves"
>;

export class VolumeStore implements Disposable {
  readonly kept: KeptVolumes;
  /** Called after new orders. */
  changed = (): void => undefined;
  /** The agent sets this once it knows its containers. */
  whileStill: VolumeSurroundings["whileStill"] = () =>
    Promise.reject(new GodwitError("unavailable", "the agent is starting"));
  readonly #folder: string;
  readonly #host: VolumeSurroundings;
  readonly #volumes = new Map<string, LocalVolume>();
  /** Folders that are being closed, renamed or deleted. Nothing else may touch them meanwhile. */
  readonly #leaving = new Map<string, Promise<void>>();
  readonly #gatherings = new Map<string, Gathering>();
  /** Volumes that have had no orders since they were closed, and may still lack their last note. */
  readonly #closed = new Map<string, LocalVolume>();
  readonly #tidying = new Set<LocalVolume>();
  readonly #faults = new WeakMap<object, string>();
  readonly #shouldChoresWait: () => boolean;
  readonly #timer: NodeJS.Timeout;
  #orders: VolumeOrders | undefined;

  constructor(folder: string, node: string, logger: Logger, shouldChoresWait = (): boolean => false) {
    this.#shouldChoresWait = shouldChoresWait;
    this.#folder = folder;
    this.kept = new KeptVolumes({
      folder,
      logger,
      isTaken: (name) => this.#volumes.has(name) || this.#leaving.has(name),
      inTurn: (name, work) => this.#leave(name, work),
    });
    this.#host = {
      node,
      logger,
      byId: (id) => this.#volumes.get(id),
      giveBack: (keptCopy, to) => this.kept.giveBack(keptCopy, to),
      whileStill: (names, work) => this.whileStill(names, work),
    };
    makeFolder(folder);
    this.#timer = setInterval(() => this.#tidy(), TIDY_MS);
  }

  get all(): LocalVolume[] {
    return [...this.#volumes.values()];
  }

  follow(orders: VolumeOrders | undefined): void {
    if (orders === undefined || orders === this.#orders) return;
    this.#orders = orders;
    const listed = new Map(orders.list.filter(({ id }) => isId(id)).map((order) => [order.id, order]));
    for (const [id, volume] of this.#volumes) {
      if (listed.has(id)) continue;
      this.#volumes.delete(id);
      this.#closed.set(id, volume);
      void this.#leave(id, () => volume.close());
    }
    for (const [id, order] of listed) {
      const known = this.#volumes.get(id);
      this.kept.forget(id);
      const closed = this.#closed.get(id);
      // This is the last chance for its note, because new orders may let the copy change.
      if (this.#closed.delete(id)) void this.#leave(id, async () => void closed?.writeLastNote());
      if (known !== undefined) known.follow(order);
      else
        this.#volumes.set(
          id,
          new LocalVolume(`${this.#folder}/${id}`, order, this.#host, this.#leaving.get(id)),
        );
    }
    for (const id of this.#gatherings.keys())
      if (!orders.list.some(({ migrationId }) => migrationId === id)) this.#gatherings.delete(id);
    this.#tidy();
    this.changed();
  }

  /** Returns the place where this move meets the others of its group; undefined if the container moves alone. */
  gatheringOf({ group }: Pick<MigrationOrder, "group">): Gathering | undefined {
    const [id] = group?.migrationIds ?? [];
    if (group === undefined || id === undefined) return undefined;
    const gathering = this.#gatherings.get(id) ?? new Gathering(group.migrationIds);
    this.#gatherings.set(id, gathering);
    return gathering;
  }

  /** @throws GodwitError `unavailable` unless this host has the volume in one of these roles */
  find(nameOrId: { readonly name: string } | { readonly id: string }, ...roles: VolumeRole[]): LocalVolume {
    const volume =
      "id" in nameOrId
        ? this.#volumes.get(nameOrId.id)
        : this.#volumes.values().find(({ order }) => order.name === nameOrId.name);
    if (volume !== undefined && roles.includes(volume.order.role)) return volume;
    const which = "id" in nameOrId ? nameOrId.id : nameOrId.name;
    throw new GodwitError("unavailable", `this host has no such orders for the volume ${which}; try again`);
  }

  /**
   * Returns the volumes that are replicated together with this one, and itself. Undefined means that not all of them
   * have the same replica yet.
   */
  groupOf(volume: LocalVolume): LocalVolume[] | undefined {
    const { group, replicaNode } = volume.order;
    if (group.length === 0) return [volume];
    const members = group.flatMap((id) => this.#volumes.get(id) ?? []);
    const isWhole = members.filter(({ order }) => order.replicaNode === replicaNode).length === group.length;
    return isWhole ? members : undefined;
  }

  /** Whether a replica that can be reached still lacks writes from before this moment, by performance.now(). */
  owesWritesOf(atMs: number): boolean {
    return this.all.some((volume) => {
      const { link, order } = volume;
      const isSent =
        order.role === VolumeRole.HOME && order.peerNode !== "" && this.groupOf(volume) !== undefined;
      return isSent && link.owesWritesOf(atMs);
    });
  }

  usedBy(spec: ContainerSpec | undefined): LocalVolume[] {
    const names = new Set(spec?.volumes.filter(isVolume).map(({ name }) => name));
    return this.all.filter(({ order }) => names.has(order.name));
  }

  report(): VolumesReport {
    const { all } = this;
    return {
      replicas: all.flatMap((volume) => this.#replicaOf(volume) ?? []),
      volumeMoves: all.flatMap(({ moveReport }) => moveReport ?? []),
      readOnlyVolumes: all.filter(({ isReadOnly }) => isReadOnly).map(({ order }) => order.id),
      volumeFaults: all
        .filter(({ order }) => order.role === VolumeRole.HOME)
        .map(({ fault: files, link, order: { generation, id: volumeId, peerNode } }) => ({
          ...{ volumeId, generation, files },
          replication: peerNode === "" ? "" : link.fault,
        }))
        .filter(({ files, replication }) => files !== "" || replication !== ""),
      expiredVolumes: this.kept.expired(),
    };
  }

  #replicaOf(volume: LocalVolume): ReplicaReport | undefined {
    const members = volume.isReplica ? this.groupOf(volume) : undefined;
    if (members?.every(({ hasReplicaFiles }) => hasReplicaFiles) !== true) return undefined;
    const momentMs = commonMoment(members.map(({ copied }) => copied));
    if (momentMs === undefined) return undefined;
    const { generation, group, id: volumeId } = volume.order;
    const copiedAtMs = volume.unchanged?.momentMs === momentMs ? volume.unchanged.atMs : momentMs;
    return { volumeId, generation, group, copiedAtMs };
  }

  hear({ keepSeconds, volumeFates }: ReportReply): void {
    this.kept.keepMs = keepSeconds * 1_000;
    if (volumeFates !== undefined) this.kept.hear(volumeFates);
  }

  /** @throws GodwitError `unavailable` unless this host has orders, and these do not name the volume */
  checkGone(id: string): void {
    if (!isId(id) || this.#orders === undefined || this.#volumes.has(id))
      throw new GodwitError("unavailable", "this host has not heard of the removal yet");
  }

  /** Brings the list of kept copies up to date. */
  async lookAtKept(): Promise<void> {
    if (this.#orders === undefined)
      throw new GodwitError("unavailable", `${this.#host.node} has not got its orders yet; try again`);
    await Promise.all(this.#leaving.values());
    this.kept.look();
  }

  #leave(name: string, work: () => Promise<void>): Promise<void> {
    const done = (this.#leaving.get(name) ?? Promise.resolve()).then(work);
    const over: Promise<void> = done
      .catch((error: unknown) => this.#warn(this, error))
      .finally(() => this.#leaving.get(name) === over && this.#leaving.delete(name));
    this.#leaving.set(name, over);
    const result = over.then(() => done);
    result.catch(() => undefined); // it has been logged, so callers need not wait for it
    return result;
  }

  #tidy(): void {
    if (this.#shouldChoresWait()) return;
    for (const volume of this.all) {
      volume.trim();
      if (this.#tidying.has(volume)) continue;
      this.#tidying.add(volume);
      void tidyVolume(volume, this.kept.keepMs)
        .catch((error: unknown) => this.#warn(volume, error))
        .finally(() => this.#tidying.delete(volume));
    }
    try {
      if (this.#orders !== undefined) this.kept.look();
      this.#writeLastNotes();
    } catch (error) {
      this.#warn(this, error);
    }
  }

  #writeLastNotes(): void {
    for (const [id, volume] of this.#closed) {
      if (this.#leaving.has(id)) continue;
      if (volume.writeLastNote()) this.kept.forget(id);
      this.#closed.delete(id);
    }
  }

  /** Everything is tried again each second, but the same failure is logged only once. */
  #warn(subject: LocalVolume | this, error: unknown): void {
    const { message } = GodwitError.from(error);
    if (this.#faults.get(subject) === message) return;
    this.#faults.set(subject, message);
    (subject instanceof LocalVolume ? subject : this.#host).logger.warn(
      { err: error },
      "could not look after a volume",
    );
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    for (const { transfers } of this.all) transfers.end("the agent is stopping");
  }
}
