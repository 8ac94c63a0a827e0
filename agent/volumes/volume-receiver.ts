/** Takes in the records of volumes from another host's stream. */

import { GodwitError } from "../../proto/contract/error.ts";
import { RecordKind } from "../../proto/gen/godwit/v1/stream.ts";
import { VolumeRound } from "../../proto/gen/godwit/v1/volume.ts";
import { collect, joinedBodies } from "../migration/files/record-bodies.ts";
import { whileRoom } from "../native/disk-room.ts";
import type { StreamRecord } from "../stream/records.ts";
import type { LocalVolume } from "./local-volume.ts";
import { isSnapshotName } from "./snapshot-names.ts";

const NO_ROOM = "the receiving host's disk has no room for the volume";

export class VolumeReceiver implements Disposable {
  readonly #transfers: DisposableStack;
  readonly #volumes: readonly LocalVolume[];
  /** Aborts when one of the volumes gets other orders. */
  readonly signal: AbortSignal;
  /** The snapshot with which each volume's last round ended. */
  readonly #states = new Map<LocalVolume, string>();

  private constructor(volumes: readonly LocalVolume[], transfers: DisposableStack, signal: AbortSignal) {
    this.#volumes = volumes;
    this.#transfers = transfers;
    this.signal = signal;
  }

  /** Another host has the valid files of these volumes, so their live files here are deleted. */
  static async open(volumes: readonly LocalVolume[], given: AbortSignal): Promise<VolumeReceiver> {
    using transfers = new DisposableStack();
    const signals = [given];
    for (const volume of volumes) {
      const { signal } = transfers.use(await volume.beginTransfer(given));
      signals.push(signal);
      signal.throwIfAborted();
      await volume.files.recover();
      await volume.files.dropLive();
      await volume.makeRoom();
    }
    return new VolumeReceiver(volumes, transfers.move(), AbortSignal.any(signals));
  }

  /** Takes a record of a volume, and those that continue it. */
  async take({ body, header }: StreamRecord, rest: AsyncIterator<StreamRecord>): Promise<void> {
    this.signal.throwIfAborted();
    const [id, snapshot = ""] = header.name.split(":");
    const volume = this.#volumes.find(({ order }) => order.id === id);
    if (volume === undefined)
      throw new GodwitError("corrupt", `unexpected record of a volume ('${header.name}')`);
    if (header.kind === RecordKind.VOLUME_ROUND)
      return await this.#endRound(volume, VolumeRound.decode(await collect(body)));
    if (!isSnapshotName(snapshot))
      throw new GodwitError("corrupt", `invalid name of a snapshot ('${header.name}')`);
    const stream = whileRoom(joinedBodies({ body, header }, rest), volume.folder, NO_ROOM);
    await volume.files.receive(snapshot, stream, this.signal);
  }

  async #endRound(volume: LocalVolume, { atMs, snapshots }: VolumeRound): Promise<void> {
    const present = volume.files.snapshots();
    if (!snapshots.every((name) => present.includes(name)))
      throw new GodwitError("corrupt", `a snapshot of the volume ${volume.order.name} did not arrive`);
    await volume.files.keepOnly(snapshots);
    const state = snapshots.at(-1);
    if (atMs === 0 || state === undefined) return volume.countCopy();
    volume.copiedAtMs = atMs;
    this.#states.set(volume, state);
  }

  /** Makes the last round's files the live ones. Resolves when they are on the disk. */
  async complete(): Promise<void> {
    for (const volume of this.#volumes) {
      const state = this.#states.get(volume);
      if (state === undefined)
        throw new GodwitError("corrupt", `the volume ${volume.order.name} did not arrive`);
      this.signal.throwIfAborted();
      await volume.files.revertTo(state);
    }
  }

  [Symbol.dispose](): void {
    this.#transfers.dispose();
  }
}
