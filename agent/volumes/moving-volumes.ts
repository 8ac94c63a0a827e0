/** Sends and receives all volumes of a container that moves. */

import { setTimeout as delay } from "node:timers/promises";

import { isVolume } from "../../proto/contract/volumes.ts";
import type { MigrationOrder } from "../../proto/gen/godwit/v1/agent.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import type { VolumeHost } from "./volume-host.ts";
import type { ImageSender } from "../stream/sender.ts";
import type { Gathering, Stage } from "./gathering.ts";
import { ImagePass } from "./image/format.ts";
import { OutgoingImage } from "./image/outgoing-image.ts";
import type { LocalVolume } from "./local-volume.ts";
import { describe, ofKind } from "./snapshot-names.ts";
import { type PreparedSnapshot, prepareSnapshot, takeSnapshot } from "./taking.ts";
import { VolumeReceiver } from "./volume-receiver.ts";
import { askForSnapshots, type Round, VolumeSender } from "./volume-sender.ts";

/** Sending this much takes about as long as the fixed overhead of another round. */
const SMALL_ROUND_BYTES = 2 ** 20;
const MAX_ROUNDS = 8;
const FOLLOWS_WITHIN_MS = 5_000;
const LOOK_MS = 50;

export const volumesOf = (
  host: Pick<VolumeHost, "volumes">,
  spec: ContainerSpec,
  ...roles: VolumeRole[]
): LocalVolume[] => spec.volumes.filter(isVolume).map(({ name }) => host.volumes.find({ name }, ...roles));

type Order = Pick<MigrationOrder, "group" | "id" | "peerNode" | "verify">;

interface Move {
  readonly host: VolumeHost;
  readonly record: { readonly spec: ContainerSpec };
  readonly order: Order;
}

/** Whether the volumes travel in the stream of this move. In a group, the first one's has them all. */
export const carriesVolumes = ({ group, id }: Order): boolean => (group?.migrationIds[0] ?? id) === id;

function carriedBy({ host, order, record }: Move, role: VolumeRole): LocalVolume[] {
  if (order.group === undefined) return volumesOf(host, record.spec, role);
  return carriesVolumes(order) ? order.group.volumes.map((name) => host.volumes.find({ name }, role)) : [];
}

/** The receiver is complete when the volumes are, also if they travel with another container. */
export async function receiveVolumes(move: Move, signal: AbortSignal): Promise<VolumeReceiver> {
  const { host, order } = move;
  const receiver = await VolumeReceiver.forMove(carriedBy(move, VolumeRole.ARRIVING), signal);
  const gathering = host.volumes.gatheringOf(order);
  if (gathering === undefined) return receiver;
  const reach = (): void => gathering.reach(order.id, order.verify ? "arrived" : "verified");
  if (!carriesVolumes(order)) reach();
  receiver.whenComplete = () => {
    reach();
    return gathering.meet(order.id, "arrived", signal);
  };
  return receiver;
}

async function giveUp({ logger }: LocalVolume, prepared: PreparedSnapshot): Promise<void> {
  try {
    await prepared[Symbol.asyncDispose]();
  } catch (error) {
    logger.warn({ err: error }, "could not delete the draft of a snapshot");
  }
}

/** The last round of all volumes, whose snapshots were taken while the container was frozen. */
export interface LastVolumeRound extends AsyncDisposable {
  send(): Promise<void>;
}

/**
 * Sends a container's volumes to the target of its move, while their replication continues. If the replica is on the
 * target, the replication stream keeps updating it until shortly before the freeze.
 */
export class OutgoingVolumes implements Disposable {
  /** Bytes sent so far, before compression. */
  bytes = 0;
  /** Undefined unless the container moves in a group. */
  readonly gathering: Gathering | undefined;
  readonly #move: Move;
  readonly #stream: ImageSender;
  readonly #volumes: readonly LocalVolume[];
  readonly #senders = new Map<LocalVolume, VolumeSender>();
  /** The volumes that travel as images, and not as snapshots. */
  readonly #images = new Map<LocalVolume, OutgoingImage>();
  readonly #lastMarks = new Map<LocalVolume, PreparedSnapshot>();
  readonly #transfers: DisposableStack;
  readonly #signal: AbortSignal;
  #isSent = false;

  private constructor(move: Move, stream: ImageSender, transfers: DisposableStack, signal: AbortSignal) {
    this.#move = move;
    this.#stream = stream;
    this.#volumes = carriedBy(move, VolumeRole.HOME);
    this.gathering = move.host.volumes.gatheringOf(move.order);
    this.#transfers = transfers;
    this.#signal = signal;
  }

  static async open(move: Move, stream: ImageSender, given: AbortSignal): Promise<OutgoingVolumes> {
    using transfers = new DisposableStack();
    const signals = [given];
    for (const volume of carriedBy(move, VolumeRole.HOME))
      signals.push(transfers.use(await volume.beginTransfer(given, { lane: "move" })).signal);
    return new OutgoingVolumes(move, stream, transfers.move(), AbortSignal.any(signals));
  }

  /** Waits until the containers that move with this one have all reached this stage. */
  async meet(stage: Stage): Promise<void> {
    await this.gathering?.meet(this.#move.order.id, stage, this.#signal);
  }

  /**
   * Call this after the dump. Returns whether the volumes have to be sent again, because CRIU has linked a removed
   * file under a new name. Call `hasSent` afterwards.
   */
  async haveNewLinks(hasOwn: boolean): Promise<boolean> {
    const { gathering } = this;
    if (gathering === undefined) return hasOwn;
    gathering.hasNewLinks ||= hasOwn;
    if (!carriesVolumes(this.#move.order)) return false;
    await this.meet("dumped");
    return gathering.hasNewLinks;
  }

  /** Reports the stage "sent". With new links it waits for the whole group, because CRIU removes them when the move goes on. */
  async hasSent(hasNewLinks = false): Promise<void> {
    if (hasNewLinks) await this.meet("sent");
    else this.gathering?.reach(this.#move.order.id, "sent");
  }

  /** Sends the last round in a cold move. The container must have stopped. */
  async sendAfterStop(): Promise<void> {
    await this.haveNewLinks(false);
    await using round = await this.beginLast();
    await round.send();
    await this.endImages();
    await this.hasSent();
  }

  /** Sends one round while the container runs. A second would be stale by the time that the memory has been copied. */
  async sendAll(): Promise<void> {
    const follows = await this.#replicasFollow();
    await this.#converge(
      this.#volumes.filter((volume) => !(follows && this.#isOnTarget(volume))),
      1,
    );
  }

  /** A replica that the move fills goes stale while memory is copied, so wait briefly for its own stream to start. */
  async #replicasFollow(): Promise<boolean> {
    const onTarget = this.#volumes.filter((volume) => this.#isOnTarget(volume));
    const follow = (): boolean => onTarget.every(({ link }) => link.follows);
    const mayFollow = onTarget.every(({ order }) => order.peerNode !== "");
    for (let ms = 0; mayFollow && !follow() && ms < FOLLOWS_WITHIN_MS; ms += LOOK_MS)
      await delay(LOOK_MS, undefined, { signal: this.#signal });
    return follow();
  }

  /** Sends the changes since the last round. The freeze should follow soon. */
  async catchUp(): Promise<void> {
    await this.#converge(this.#volumes);
  }

  /** Call this right before the freeze. It pauses replication and does all work that does not need the freeze. */
  async prepareLast(): Promise<void> {
    for (const { link } of this.#volumes) link.isPaused = true;
    const marked = this.#volumes.filter((volume) => !this.#images.has(volume));
    for (const volume of marked) await this.#lastMarkOf(volume);
    for (const { files } of marked) this.#transfers.use(files.prepareSend());
  }

  async #lastMarkOf(volume: LocalVolume): Promise<PreparedSnapshot> {
    const known = this.#lastMarks.get(volume);
    if (known !== undefined) return known;
    const theirs = this.#senders.get(volume)?.theirs;
    const prepared = await prepareSnapshot(
      volume,
      volume.files.snapshots().findLast((name) => theirs?.has(name)),
    );
    this.#transfers.defer(() => void giveUp(volume, prepared));
    this.#lastMarks.set(volume, prepared);
    return prepared;
  }

  #isOnTarget({ order }: LocalVolume): boolean {
    return order.replicaNode === this.#move.order.peerNode;
  }

  /** Sends rounds until they are small or no longer get smaller. */
  async #converge(volumes: readonly LocalVolume[], rounds = MAX_ROUNDS): Promise<void> {
    for (let round = 0, before = Infinity; round < rounds; round += 1) {
      let bytes = 0;
      for (const volume of volumes) bytes += await this.#unlessEnded(this.#round(volume));
      this.bytes += bytes;
      if (bytes < SMALL_ROUND_BYTES || bytes > 0.8 * before) return;
      before = bytes;
    }
  }

  async #senderOf(volume: LocalVolume): Promise<VolumeSender> {
    const known = this.#senders.get(volume);
    if (known !== undefined) return known;
    const { host, order } = this.#move;
    const { id: volumeId, name } = volume.order;
    if (this.#isOnTarget(volume)) {
      volume.link.isPaused = true;
      volume.transfers.end(`the move of ${name} updates its replica now`, "replica");
    }
    const { theirsOf, xfsFeatures } = await askForSnapshots(host.connection, order.peerNode, {
      volumeId,
      session: "",
      group: [],
      node: "",
      hasLargeSectors: volume.disk.hasLargeSectors,
    });
    const sender = new VolumeSender(volume, this.#stream, theirsOf(volumeId));
    this.#senders.set(volume, sender);
    if (
      xfsFeatures.length === 0 ||
      volume.files.snapshots().some((one) => sender.theirs.has(one) && describe(one).kind !== "user")
    )
      return sender;
    const image = await OutgoingImage.open(volume, xfsFeatures);
    if (this.#transfers.disposed) image?.[Symbol.dispose]();
    else if (image !== undefined) this.#images.set(volume, this.#transfers.use(image));
    return sender;
  }

  async #round(volume: LocalVolume): Promise<number> {
    const sender = await this.#senderOf(volume);
    const image = this.#images.get(volume);
    if (image !== undefined) {
      await image.settle();
      const bytes = await sender.sendImage(ImagePass.early, image.pass(this.#signal));
      await sender.confirm();
      return bytes;
    }
    const { files, link } = volume;
    const before = ofKind(sender.theirs, "move");
    const atMs = Date.now();
    const mark = await takeSnapshot(volume, "move");
    // If the target also has the replica's mark, it can continue the replication without a full copy.
    const marks = ofKind(files.snapshots(), "replica").filter((name) => name < mark);
    const anchors = this.#isOnTarget(volume) ? [] : marks.filter((name) => (link.mark ?? name) === name);
    link.anchors = [...anchors, ...marks.filter((name) => sender.theirs.has(name))];
    await using round = sender.begin(mark, anchors.length > 0 ? anchors : link.anchors, this.#signal);
    const bytes = await this.#send(sender, round, atMs);
    await sender.confirm();
    link.anchors = ofKind(sender.theirs, "replica");
    await volume.change(async () => {
      for (const name of files.snapshots()) if (before.includes(name)) await files.drop(name);
    });
    return bytes;
  }

  async #send(sender: VolumeSender, round: Round, atMs: number): Promise<number> {
    const bytes = await sender.send(round, this.#signal);
    await sender.end(round.plan.kept, atMs);
    return bytes;
  }

  /** Call this when all users of the volumes are frozen or stopped. Nothing is written to the stream until `send`. */
  async beginLast(): Promise<LastVolumeRound> {
    await using undo = new AsyncDisposableStack();
    const rounds: (readonly [VolumeSender, Round])[] = [];
    const atMs = Date.now();
    for (const volume of this.#volumes) {
      volume.link.isPaused = true;
      const sender = await this.#senderOf(volume);
      if (this.#images.has(volume)) {
        await volume.files.sync();
        continue;
      }
      const mark = await (await this.#lastMarkOf(volume)).take("move", "", atMs);
      rounds.push([sender, undo.use(sender.begin(mark, ofKind(sender.theirs, "replica"), this.#signal))]);
    }
    const opened = undo.move();
    return {
      send: async () => {
        for (const [sender, round] of rounds)
          this.bytes += await this.#unlessEnded(this.#send(sender, round, atMs));
        await this.#sendImages(ImagePass.early, (image) => image.pass(this.#signal));
        this.#isSent = true;
      },
      [Symbol.asyncDispose]: () => opened.disposeAsync(),
    };
  }

  get hasImages(): boolean {
    return this.#images.size > 0;
  }

  /** Call this after the last round, when not even CRIU changes the volumes any more. The target then mounts the images. */
  async endImages(): Promise<void> {
    await this.#sendImages(ImagePass.last, (image) => image.lastPass(this.#signal));
  }

  async #sendImages(name: string, passOf: (image: OutgoingImage) => AsyncIterable<Buffer>): Promise<void> {
    for (const [volume, image] of this.#images)
      this.bytes += await this.#unlessEnded((await this.#senderOf(volume)).sendImage(name, passOf(image)));
    if (this.hasImages) await this.#stream.flush();
  }

  /** If the transfer was aborted, throws the abort reason instead of the error of the killed child process. */
  async #unlessEnded(work: Promise<number>): Promise<number> {
    try {
      return await work;
    } finally {
      this.#signal.throwIfAborted();
    }
  }

  [Symbol.dispose](): void {
    // Once the target may run the container, these files may be stale, so only new orders resume replication.
    if (!this.#isSent) for (const { link } of this.#volumes) link.goOn();
    this.#transfers.dispose();
  }
}
