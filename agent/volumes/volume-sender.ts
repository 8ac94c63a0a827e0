/** Sends a volume to another host in rounds. Each is an incremental send from a snapshot that both hosts have. */

import { randomBytes } from "node:crypto";

import type { NatsConnection } from "@nats-io/transport-node";

import { GodwitError, messageOf } from "../../shared/error.ts";
import { LONGEST_WORDS, shorten } from "../../shared/text/shorten.ts";
import { probeAnswerSubject, snapshotsSubject } from "../../proto/contract/subjects.ts";
import { RecordKind } from "../../proto/gen/godwit/v1/stream.ts";
import { SnapshotAnswer, SnapshotQuestion, VolumeRound } from "../../proto/gen/godwit/v1/volume.ts";
import { RecordWriter } from "../stream/record-writer.ts";
import type { Output } from "../../shared/programs/piped-command.ts";
import type { ImageSender } from "../stream/sender.ts";
import type { LocalVolume } from "./local-volume.ts";
import { planRound, type RoundPlan } from "./snapshot-names.ts";

/** The other host may have to make the file system first. */
const ANSWER_WITHIN_MS = 30_000;

/** A slow stream is flushed this often, so that the receiver does not time out. */
const FLUSH_MS = 2_000;
/** Output is collected into records of this size, because a pipe gives small pieces and each record has an overhead. */
const RECORD_BYTES = 2 ** 20;

/**
 * Returns the names of the snapshots that another host has, for the volume of each id. A wrong answer can only make the
 * transfer fail.
 */
export async function askForSnapshots(
  connection: NatsConnection,
  node: string,
  question: SnapshotQuestion,
): Promise<{ theirsOf: (volumeId: string) => Set<string>; xfsFeatures: Uint8Array }> {
  const reply = probeAnswerSubject(randomBytes(12).toString("hex"));
  const { error, others, snapshots, xfsFeatures } = await connection
    .request(snapshotsSubject(node), SnapshotQuestion.encode(question).finish(), {
      timeout: ANSWER_WITHIN_MS,
      noMux: true,
      reply,
    })
    .then(({ data }) => SnapshotAnswer.decode(data))
    .catch((cause: unknown) => SnapshotAnswer.create({ error: messageOf(cause) }));
  if (error !== "")
    throw new GodwitError("unavailable", `${node} cannot take the volume: ${shorten(error, LONGEST_WORDS)}`);
  const theirsOf = (id: string): Set<string> =>
    new Set(
      id === question.volumeId
        ? snapshots
        : others.flatMap((one) => (one.startsWith(`${id}:`) ? one.slice(id.length + 1) : [])),
    );
  return { theirsOf, xfsFeatures };
}

/** A round whose first send has been started. */
export interface Round extends AsyncDisposable {
  readonly plan: RoundPlan;
  readonly first: Output | undefined;
}

export class VolumeSender {
  readonly volume: LocalVolume;
  /** The snapshots that the other host has. */
  theirs: ReadonlySet<string>;
  readonly #stream: ImageSender;
  readonly #writer: RecordWriter;
  /** The message that ended the last round; undefined before the first round. */
  #told: VolumeRound | undefined;

  constructor(volume: LocalVolume, stream: ImageSender, theirs: ReadonlySet<string>) {
    this.volume = volume;
    this.#stream = stream;
    this.#writer = new RecordWriter(stream);
    this.theirs = theirs;
  }

  /** Does the part of a round that does not need the stream; see `planRound`. */
  begin(mark: string, alongside: readonly string[], signal: AbortSignal): Round {
    const { files } = this.volume;
    const plan = planRound(files.snapshots(), this.theirs, mark, alongside);
    const [one] = plan.sends;
    const first = one === undefined ? undefined : files.send(one.name, one.parent, signal);
    return { plan, first, [Symbol.asyncDispose]: async () => await first?.[Symbol.asyncDispose]() };
  }

  /** Sends the round's snapshots. Returns their size in bytes. */
  async send({ first, plan }: Round, signal: AbortSignal): Promise<number> {
    const { files } = this.volume;
    // Snapshots that this host no longer has would only take up room there.
    if (this.#told === undefined)
      await this.end(
        files.snapshots().filter((name) => this.theirs.has(name)),
        0,
      );
    let bytes = 0;
    for (const [at, { name, parent }] of plan.sends.entries()) {
      await using output = (at === 0 ? first : undefined) ?? files.send(name, parent, signal);
      bytes += await this.#write(name, output);
    }
    return bytes;
  }

  /** Sends a pass over the volume's image, after which the other host needs none of its snapshots. Returns its size in bytes. */
  async sendImage(name: string, pass: AsyncIterable<Buffer>): Promise<number> {
    if (this.#told === undefined) await this.end([], 0);
    return await this.#write(name, pass);
  }

  /** Returns the size in bytes. */
  async #write(name: string, output: AsyncIterable<Buffer>): Promise<number> {
    const pieces: Buffer[] = [];
    let [bytes, sentBytes, flushedAtMs] = [0, 0, performance.now()];
    const send = (): Promise<void> => {
      sentBytes = bytes;
      return this.#writer.writeTogether(
        RecordKind.VOLUME_SNAPSHOT,
        pieces.splice(0),
        `${this.volume.order.id}:${name}`,
      );
    };
    for await (const piece of output) {
      pieces.push(piece);
      bytes += piece.length;
      const isDue = performance.now() - flushedAtMs >= FLUSH_MS;
      if (bytes - sentBytes >= (isDue ? 1 : RECORD_BYTES)) await send();
      if (!isDue) continue;
      await this.#stream.flush();
      flushedAtMs = performance.now();
    }
    if (bytes > sentBytes) await send();
    await send(); // an empty record ends the snapshot
    return bytes;
  }

  /** Ends a round; see VolumeRound. */
  async end(snapshots: readonly string[], atMs: number): Promise<void> {
    this.theirs = new Set(snapshots);
    const state = atMs === 0 ? undefined : snapshots.at(-1);
    const topModifiedNs = state === undefined ? "" : this.volume.files.topModifiedNs(state);
    await this.#tell((this.#told = { snapshots: [...snapshots], atMs, topModifiedNs }));
  }

  /** Waits until everything that was sent on the stream is on the other host's disk. Call it after `end`. */
  async confirm(): Promise<void> {
    // `drain` does not confirm the last chunk, so repeat the round's message as one more chunk without effect.
    await this.#stream.flush();
    if (this.#told !== undefined) await this.#tell(this.#told);
    await this.#stream.drain();
  }

  async #tell(round: VolumeRound): Promise<void> {
    await this.#writer.write(
      RecordKind.VOLUME_ROUND,
      VolumeRound.encode(round).finish(),
      this.volume.order.id,
    );
  }
}
