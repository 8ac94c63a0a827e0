/** Follows the leader's orders about this host's volumes, and deletes copies that nobody needs any more. */

import { mkdirSync, readdirSync } from "node:fs";

import type { Logger } from "pino";

import { GodwitError } from "../../proto/contract/error.ts";
import { isId } from "../../proto/contract/ids.ts";
import { isVolume } from "../../proto/contract/volumes.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import {
  type ReplicaReport,
  type VolumeMoveReport,
  type VolumeOrders,
  VolumeRole,
} from "../../proto/gen/godwit/v1/volume.ts";
import { roomIn } from "../native/disk-room.ts";
import { unmountAndRemove, unmountBelow } from "../native/remove-tree.ts";
import { LocalVolume } from "./local-volume.ts";
import { SPARE_MS } from "./snapshot-names.ts";
import { readNotes, writeNotes } from "./volume-notes.ts";

const TIDY_MS = 1_000;
/** Spare copies give way when less than this share of the disk is free. */
const SPARE_UNTIL_SHARE = 0.1;

export class VolumeStore implements Disposable {
  /** How long files are kept that were replaced elsewhere; 0 means that no leader has said so yet. */
  keepSeconds = 0;
  /** Called after new orders. */
  changed = (): void => undefined;
  readonly #folder: string;
  readonly #logger: Logger;
  readonly #volumes = new Map<string, LocalVolume>();
  /** Folders that are being closed or deleted. Nothing else may touch them meanwhile. */
  readonly #leaving = new Map<string, Promise<void>>();
  readonly #tidying = new Set<LocalVolume>();
  readonly #faults = new WeakMap<object, string>();
  readonly #timer: NodeJS.Timeout;
  #orders: VolumeOrders | undefined;

  constructor(folder: string, logger: Logger) {
    this.#folder = folder;
    this.#logger = logger;
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    this.#timer = setInterval(() => this.#tidy(), TIDY_MS);
  }

  get all(): Iterable<LocalVolume> {
    return this.#volumes.values();
  }

  follow(orders: VolumeOrders | undefined): void {
    if (orders === undefined || orders === this.#orders) return;
    this.#orders = orders;
    const listed = new Map(orders.list.filter(({ id }) => isId(id)).map((order) => [order.id, order]));
    for (const [id, volume] of this.#volumes) {
      if (listed.has(id)) continue;
      this.#volumes.delete(id);
      void this.#leave(id, () => volume.close());
    }
    for (const [id, order] of listed) {
      const known = this.#volumes.get(id);
      if (known !== undefined) known.follow(order);
      else
        this.#volumes.set(
          id,
          new LocalVolume(`${this.#folder}/${id}`, order, this.#logger, this.#leaving.get(id)),
        );
    }
    this.#tidy();
    this.changed();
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

  /** Estimates what a move has to send of a container's volumes. A replica has most of it already. */
  bytesToMove(spec: ContainerSpec | undefined, to: string): number {
    const names = new Set(spec?.volumes.filter(isVolume).map(({ name }) => name));
    return [...this.all]
      .filter(({ order }) => names.has(order.name) && order.replicaNode !== to)
      .reduce((sum, volume) => sum + (volume.usedBytes() ?? 0), 0);
  }

  replicas(): ReplicaReport[] {
    return [...this.all].flatMap(({ copiedAtMs, isReady, order: { generation, id, role } }) =>
      role === VolumeRole.REPLICA && isReady && copiedAtMs > 0
        ? { volumeId: id, generation, copiedAtMs }
        : [],
    );
  }

  moveReports(): VolumeMoveReport[] {
    return [...this.all].flatMap(({ moveReport }) => moveReport ?? []);
  }

  readOnlyIds(): string[] {
    return [...this.all].filter((volume) => volume.isReadOnly).map(({ order }) => order.id);
  }

  /** Deletes everything that this host has of a volume that was removed. */
  async erase(id: string): Promise<void> {
    if (!isId(id) || this.#volumes.has(id))
      throw new GodwitError("unavailable", "this host has not heard of the removal yet");
    for (const name of readdirSync(this.#folder).filter((one) => one.startsWith(id)))
      await this.#leave(name, () => unmountAndRemove(`${this.#folder}/${name}`));
  }

  #leave(name: string, work: () => Promise<void>): Promise<void> {
    const done = (this.#leaving.get(name) ?? Promise.resolve()).then(work);
    const over = done
      .catch((error: unknown) => this.#warn(this, error))
      .finally(() => this.#leaving.get(name) === over && this.#leaving.delete(name));
    this.#leaving.set(name, over);
    return done;
  }

  #tidy(): void {
    for (const volume of this.all) {
      if (this.#tidying.has(volume)) continue;
      this.#tidying.add(volume);
      void volume
        .tidy()
        .catch((error: unknown) => this.#warn(volume, error))
        .finally(() => this.#tidying.delete(volume));
    }
    if (this.#orders === undefined) return;
    try {
      for (const name of readdirSync(this.#folder))
        if (!this.#volumes.has(name) && !this.#leaving.has(name)) this.#expire(name);
    } catch (error) {
      this.#warn(this, error);
    }
  }

  #expire(name: string): void {
    const folder = `${this.#folder}/${name}`;
    const notes = readNotes(folder);
    if (notes === undefined) return;
    if (notes.unlistedAtMs === undefined) {
      void this.#leave(name, () => unmountBelow(folder));
      return writeNotes(folder, { ...notes, unlistedAtMs: Date.now() });
    }
    const ageMs = Date.now() - notes.unlistedAtMs;
    const { freeBytes, sizeBytes } = roomIn(folder);
    const isOver = notes.isCopy
      ? ageMs > SPARE_MS || freeBytes < SPARE_UNTIL_SHARE * sizeBytes
      : this.keepSeconds > 0 && ageMs > this.keepSeconds * 1_000;
    if (!isOver) return;
    this.#logger.info({ volume: notes.name, folder }, "deleting an old copy of a volume");
    void this.#leave(name, () => unmountAndRemove(folder));
  }

  /** Everything is tried again each second, but the same failure is logged only once. */
  #warn(subject: LocalVolume | this, error: unknown): void {
    const { message } = GodwitError.from(error);
    if (this.#faults.get(subject) === message) return;
    this.#faults.set(subject, message);
    (subject instanceof LocalVolume ? subject.logger : this.#logger).warn(
      { err: error },
      "could not look after a volume",
    );
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    for (const volume of this.all) volume.endTransfers("the agent is stopping");
  }
}
