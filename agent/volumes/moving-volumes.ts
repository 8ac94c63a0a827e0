/** Sends and receives all volumes of a container that moves. */

import { isVolume } from "../../proto/contract/volumes.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { VolumeRole } from "../../proto/gen/godwit/v1/volume.ts";
import type { AgentContext } from "../agent-context.ts";
import type { ImageSender } from "../stream/sender.ts";
import type { LocalVolume } from "./local-volume.ts";
import { VolumeReceiver } from "./volume-receiver.ts";
import { askForSnapshots, type Round, VolumeSender } from "./volume-sender.ts";

/** Another round would take about as long for itself as it takes to send this. */
const SMALL_ROUND_BYTES = 2 ** 20;
const MOST_ROUNDS = 8;

export const volumesOf = (
  host: Pick<AgentContext, "volumes">,
  spec: ContainerSpec,
  ...roles: VolumeRole[]
): LocalVolume[] => spec.volumes.filter(isVolume).map(({ name }) => host.volumes.find({ name }, ...roles));

export async function receiveVolumes(
  host: AgentContext,
  spec: ContainerSpec,
  signal: AbortSignal,
): Promise<VolumeReceiver> {
  return await VolumeReceiver.open(volumesOf(host, spec, VolumeRole.ARRIVING), signal);
}

/** The last round of all volumes, whose snapshots were taken while the container was frozen. */
export interface LastVolumeRound extends AsyncDisposable {
  send(): Promise<void>;
}

export class OutgoingVolumes implements Disposable {
  /** Bytes sent so far, before compression. */
  bytes = 0;
  readonly #senders: readonly VolumeSender[];
  readonly #transfers: DisposableStack;
  readonly #signal: AbortSignal;

  private constructor(senders: readonly VolumeSender[], transfers: DisposableStack, signal: AbortSignal) {
    this.#senders = senders;
    this.#transfers = transfers;
    this.#signal = signal;
  }

  static async open(
    {
      host,
      record,
      order,
    }: { host: AgentContext; record: { spec: ContainerSpec }; order: { peerNode: string } },
    stream: ImageSender,
    given: AbortSignal,
  ): Promise<OutgoingVolumes> {
    using transfers = new DisposableStack();
    const signals = [given];
    const senders: VolumeSender[] = [];
    for (const volume of volumesOf(host, record.spec, VolumeRole.HOME)) {
      signals.push(transfers.use(await volume.beginTransfer(given)).signal);
      const theirs = await askForSnapshots(host.connection, order.peerNode, {
        volumeId: volume.order.id,
        session: "",
      });
      senders.push(new VolumeSender(volume, stream, "move", theirs));
    }
    return new OutgoingVolumes(senders, transfers.move(), AbortSignal.any(signals));
  }

  /** Sends rounds while the container runs, until they are small or no longer get smaller. */
  async converge(): Promise<void> {
    for (let round = 0, before = Infinity; round < MOST_ROUNDS; round += 1) {
      const bytes = await this.round();
      if (bytes < SMALL_ROUND_BYTES || bytes > 0.8 * before) return;
      before = bytes;
    }
  }

  async round(): Promise<number> {
    let bytes = 0;
    for (const sender of this.#senders) bytes += await this.#unlessEnded(sender.round(this.#signal));
    this.bytes += bytes;
    return bytes;
  }

  /** Call this when the container is frozen or stopped. It leaves the stream alone until `send`. */
  async beginLast(): Promise<LastVolumeRound> {
    await using undo = new AsyncDisposableStack();
    const rounds: (readonly [VolumeSender, Round])[] = [];
    for (const sender of this.#senders) rounds.push([sender, undo.use(await sender.begin(this.#signal))]);
    const opened = undo.move();
    return {
      send: async () => {
        for (const [sender, round] of rounds)
          this.bytes += await this.#unlessEnded(sender.send(round, this.#signal));
      },
      [Symbol.asyncDispose]: () => opened.disposeAsync(),
    };
  }

  /** Reports why a transfer was ended, and not what a killed program has said. */
  async #unlessEnded(work: Promise<number>): Promise<number> {
    try {
      return await work;
    } finally {
      this.#signal.throwIfAborted();
    }
  }

  [Symbol.dispose](): void {
    this.#transfers.dispose();
  }
}
