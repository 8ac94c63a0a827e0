/**
 * Receives the records of volumes from another host's stream.
 *
 * At any moment, a replica may become the only copy of its volume. So it keeps the snapshots of its current state until
 * those of the next state have arrived for its whole group.
 */

import { GodwitError } from "../../shared/error.ts";
import { RecordKind } from "../../proto/gen/godwit/v1/stream.ts";
import { VolumeRound } from "../../proto/gen/godwit/v1/volume.ts";
import { collect, joinedBodies } from "../stream/record-bodies.ts";
import { roomIn, whileRoom } from "../../shared/files/disk-room.ts";
import type { StreamRecord } from "../stream/records.ts";
import { ImagePass } from "./image/format.ts";
import { IncomingImage } from "./image/incoming-image.ts";
import type { LocalVolume } from "./local-volume.ts";
import { commonMoment, isSnapshotName, ofKind, snapshotAt } from "./snapshot-names.ts";

const NO_ROOM = "the receiving host's disk has no room for the volume";
/** During the freeze, up to this much of the stream is buffered ahead of the program that applies it. */
const AHEAD_BYTES = 32 * 2 ** 20;

export class VolumeReceiver implements Disposable {
  readonly #volumes: readonly LocalVolume[];
  readonly #kind: "move" | "replica";
  readonly #transfers = new DisposableStack();
  readonly #opened = new Set<LocalVolume>();
  /** Volumes that an image may replace whole. Their old files are deleted only if a snapshot arrives instead. */
  readonly #uncleared = new Set<LocalVolume>();
  readonly #images = new Map<LocalVolume, IncomingImage>();
  readonly #given: AbortSignal;
  readonly #ended = new AbortController();
  /** The queue of steps that run in the background while the stream is read, and how many are unfinished. */
  #behind = Promise.resolve();
  #stepsBehind = 0;
  #signal: AbortSignal;
  /** How each volume's last round has ended. */
  readonly #rounds = new Map<LocalVolume, VolumeRound>();
  /** Replicas whose current state the sender has said it cannot use as a base. */
  readonly #unrelated = new Set<LocalVolume>();
  /** The snapshot from which each volume is ready to receive differences. */
  readonly #prepared = new Map<LocalVolume, string>();
  /** The snapshot that each volume's live files were made of. */
  readonly #live = new Map<LocalVolume, string>();
  /**
   * Set this when the container is frozen. Each round is then made live at once, while the source is still dumping.
   * `take` stops waiting for the disk, so that it does not delay the dump's records; `complete` waits instead.
   */
  isFrozen = false;
  /** `complete` calls and awaits this as its last step. */
  whenComplete: (() => Promise<void>) | undefined;

  private constructor(volumes: readonly LocalVolume[], kind: "move" | "replica", signal: AbortSignal) {
    this.#volumes = volumes;
    this.#kind = kind;
    this.#given = this.#signal = AbortSignal.any([signal, this.#ended.signal]);
  }

  /** A replica on this host is updated by its own stream until the move's first record for it arrives. */
  static async forMove(volumes: readonly LocalVolume[], signal: AbortSignal): Promise<VolumeReceiver> {
    return await new VolumeReceiver(volumes, "move", signal).#withOpen(
      volumes.filter((one) => !one.isReplica),
    );
  }

  static async forReplica(group: readonly LocalVolume[], signal: AbortSignal): Promise<VolumeReceiver> {
    return await new VolumeReceiver(group, "replica", signal).#withOpen(group);
  }

  /** Aborts when one of the volumes gets other orders. */
  get signal(): AbortSignal {
    return this.#signal;
  }

  async #withOpen(volumes: readonly LocalVolume[]): Promise<this> {
    using undo = new DisposableStack();
    undo.use(this);
    for (const volume of volumes) await this.#open(volume);
    undo.move();
    return this;
  }

  /** Another host has the valid files of the volume, so its live files here are deleted. */
  async #open(volume: LocalVolume): Promise<void> {
    const { files, order } = volume;
    if (this.#kind === "move") volume.transfers.end(`${order.name} is being moved to this host`);
    const { signal } = this.#transfers.use(await volume.beginTransfer(this.#given));
    this.#signal = AbortSignal.any([this.#signal, signal]);
    signal.throwIfAborted();
    if (this.#kind === "move") volume.noteArrival();
    else if (volume.hasArrived)
      throw new GodwitError("refused", `a move has brought ${order.name} to this host`);
    else volume.note({ group: order.group });
    await files.recover();
    const canWait = this.#kind === "move" && mayGetImage(volume);
    await files.dropLive();
    if (canWait) this.#uncleared.add(volume);
    else await volume.makeRoom();
    this.#opened.add(volume);
  }

  /** Takes a record of a volume, and those that continue it. */
  async take({ body, header }: StreamRecord, rest: AsyncIterator<StreamRecord>): Promise<void> {
    const [id, snapshot = ""] = header.name.split(":");
    const volume = this.#volumes.find(({ order }) => order.id === id);
    if (volume === undefined)
      throw new GodwitError("corrupt", `unexpected record of a volume ('${header.name}')`);
    if (!this.#opened.has(volume)) await this.#open(volume);
    const isImage = this.#kind === "move" && (snapshot === ImagePass.early || snapshot === ImagePass.last);
    if (this.#uncleared.delete(volume) && !isImage) await volume.makeRoom();
    // A round has two steps for each volume. This backpressure bounds the memory that another host can make us use.
    if (this.#stepsBehind >= 2 * this.#volumes.length) await this.#behind;
    this.signal.throwIfAborted();
    if (header.kind === RecordKind.VOLUME_ROUND) {
      const round = VolumeRound.decode(await collect(body));
      if (!this.isFrozen) {
        await this.#endRound(volume, round);
        return await this.#prepareFreeze(volume);
      }
      return this.#later(async () => {
        await this.#endRound(volume, round);
        if (this.#rounds.has(volume)) await this.#makeLive(volume);
      });
    }
    if (!isImage && !isSnapshotName(snapshot))
      throw new GodwitError("corrupt", `invalid name of a snapshot ('${header.name}')`);
    if (this.#kind === "replica" && volume.order.isSwitched) volume.note({ filledBy: volume.order.peerNode });
    const inner = isImage ? undefined : volume.files;
    const stream = whileRoom(joinedBodies({ body, header }, rest), volume.folder, NO_ROOM, inner);
    if (!this.isFrozen) return await this.#receive(volume, snapshot, stream);
    const { isWhole, pieces } = await readAhead(stream);
    this.#later(() => this.#receive(volume, snapshot, pieces));
    if (isWhole) return;
    await this.#behind;
    this.signal.throwIfAborted();
  }

  /** The next round of a move may be the final one, which is taken during the freeze. */
  async #prepareFreeze(volume: LocalVolume): Promise<void> {
    const state = this.#rounds.get(volume)?.snapshots.at(-1);
    if (this.#kind !== "move" || state === undefined || this.#prepared.get(volume) === state) return;
    this.#prepared.set(volume, state);
    await volume.room.prepareArrival();
    this.#transfers.use(await volume.files.prepareReceive(state));
  }

  /** Runs a step after the earlier ones. If it fails, `signal` aborts with its error, and no further step runs. */
  #later(step: () => Promise<void>): void {
    this.#stepsBehind += 1;
    this.#behind = this.#behind
      .then(() => (this.signal.aborted ? undefined : step()))
      .catch((error: unknown) => this.#ended.abort(error))
      .finally(() => (this.#stepsBehind -= 1));
  }

  async #receive(volume: LocalVolume, snapshot: string, stream: AsyncIterable<Uint8Array>): Promise<void> {
    if (!isSnapshotName(snapshot)) return await this.#receiveImage(volume, snapshot, stream);
    await volume.files
      .receive(snapshot, volume.room.receiving(stream), this.signal)
      .catch((error: unknown) => {
        const { code, message } = GodwitError.from(error);
        if (code === "exhausted" && message !== NO_ROOM && this.#unrelated.has(volume))
          this.#beginAnew(volume);
        throw error;
      });
  }

  async #receiveImage(volume: LocalVolume, pass: string, stream: AsyncIterable<Uint8Array>): Promise<void> {
    const image = this.#images.get(volume) ?? (await IncomingImage.open(volume));
    this.#images.set(volume, image);
    if (this.#transfers.disposed) await this.#closeImages();
    await image.take(stream);
    if (pass === ImagePass.last) await image.makeLive(this.signal);
  }

  async #closeImages(): Promise<void> {
    for (const [{ logger }, image] of this.#images)
      await image[Symbol.asyncDispose]().catch((err: unknown) =>
        logger.warn({ err }, "could not delete the draft of an image"),
      );
  }

  /** Starts the replica over when its old state and the new one do not both fit. The old one becomes a kept copy. */
  #beginAnew(volume: LocalVolume): void {
    volume
      .change(() => (volume.isReplica ? volume.beginAnew() : undefined))
      .catch((error: unknown) => volume.logger.warn({ err: error }, "could not begin the replica anew"));
  }

  async #endRound(volume: LocalVolume, round: VolumeRound): Promise<void> {
    const { atMs, snapshots } = round;
    const present = volume.files.snapshots();
    if (!snapshots.every((name) => present.includes(name)))
      throw new GodwitError("corrupt", `a snapshot of the volume ${volume.order.name} did not arrive`);
    if (atMs !== 0) this.#rounds.set(volume, round);
    const group = this.#volumes.filter((one) => one === volume || (volume.isReplica && one.isReplica));
    const rounds = group.map((one) => this.#rounds.get(one)?.snapshots ?? []);
    const momentMs = atMs === 0 ? undefined : commonMoment(rounds.map((names) => names.slice(-1)));
    if (momentMs === undefined) {
      const state = volume.isReplica ? presentState(volume, group) : undefined;
      if (state !== undefined && !snapshots.includes(state)) this.#unrelated.add(volume);
      return await keepOnly(volume, [...snapshots, ...(state === undefined ? [] : [state])]);
    }
    // Update all volumes before the first await, so that a report sees the new snapshots in the whole group.
    for (const one of group) one.copied = one.files.snapshots();
    for (const [at, one] of group.entries()) {
      await keepOnly(one, rounds[at] ?? []);
      one.unchanged = { momentMs, atMs };
      this.#unrelated.delete(one);
    }
  }

  /** Makes the last round's files the live ones. Resolves when they are on the disk. */
  async complete(): Promise<void> {
    if (this.#stepsBehind > 0) await this.#behind;
    this.signal.throwIfAborted();
    for (const volume of this.#volumes) await this.#makeLive(volume);
    await this.whenComplete?.();
  }

  async #makeLive(volume: LocalVolume): Promise<void> {
    if (this.#images.get(volume)?.isLive === true) return;
    const { snapshots, topModifiedNs = "" } = this.#rounds.get(volume) ?? {};
    const state = snapshots?.at(-1);
    if (state === undefined)
      throw new GodwitError("corrupt", `the volume ${volume.order.name} did not arrive`);
    this.signal.throwIfAborted();
    if (this.#live.get(volume) !== state) await volume.files.revertTo(state);
    if (/^\d{1,19}$/.test(topModifiedNs)) volume.files.setTopModified(BigInt(topModifiedNs));
    this.#live.set(volume, state);
  }

  [Symbol.dispose](): void {
    if (this.#stepsBehind === 0 && this.#images.size === 0) return this.#transfers.dispose();
    // Nothing else may work on the volumes before the last step has ended.
    this.#ended.abort(new GodwitError("cancelled", "the move has ended"));
    void this.#behind.then(() => this.#closeImages()).then(() => this.#transfers.dispose());
  }
}

/** Whether a move may replace this host's old copy by an image, and the disk has ample room for both. */
const mayGetImage = ({ disk, files, folder, order }: LocalVolume): boolean =>
  files.hasLive &&
  disk.xfsFeatures !== undefined &&
  order.copies <= 1 &&
  ofKind(files.snapshots(), "move").length === 0 &&
  roomIn(folder).freeBytes > 2 * order.sizeBytes;

/** Returns the snapshot from which the volume would continue if its replica took over now. */
function presentState(volume: LocalVolume, group: readonly LocalVolume[]): string | undefined {
  const snapshots = volume.files.snapshots();
  return snapshotAt(snapshots, commonMoment(group.map(({ files }) => files.snapshots()))) ?? snapshots.at(-1);
}

async function keepOnly(volume: LocalVolume, snapshots: readonly string[]): Promise<void> {
  await volume.files.keepOnly(snapshots);
  volume.copied = volume.files.snapshots();
}

/** Reads up to AHEAD_BYTES. `pieces` yields those, and then reads the rest, if there is any. */
async function readAhead(
  stream: AsyncIterable<Uint8Array>,
): Promise<{ isWhole: boolean; pieces: AsyncIterable<Uint8Array> }> {
  const rest = stream[Symbol.asyncIterator]();
  const read: Uint8Array[] = [];
  let isWhole = false;
  for (let bytes = 0; bytes < AHEAD_BYTES;) {
    const next = await rest.next();
    if (next.done === true) {
      isWhole = true;
      break;
    }
    read.push(next.value);
    bytes += next.value.byteLength;
  }
  async function* all(): AsyncGenerator<Uint8Array> {
    yield* read;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  return { isWhole, pieces: all() };
}
