/** Sends a volume to another host in rounds. Each round takes a snapshot and sends what differs from the last one. */

import { randomBytes } from "node:crypto";

import type { NatsConnection } from "@nats-io/transport-node";

import { GodwitError, messageOf } from "../../proto/contract/error.ts";
import { LONGEST_WORDS, shorten } from "../../proto/contract/shorten.ts";
import { probeAnswerSubject, snapshotsSubject } from "../../proto/contract/subjects.ts";
import { RecordKind } from "../../proto/gen/godwit/v1/stream.ts";
import { SnapshotAnswer, SnapshotQuestion, VolumeRound } from "../../proto/gen/godwit/v1/volume.ts";
import { RecordWriter } from "../migration/files/record-writer.ts";
import type { Output } from "../../proto/contract/piped-command.ts";
import type { ImageSender } from "../stream/sender.ts";
import type { LocalVolume } from "./local-volume.ts";
import { describe, planRound, type RoundPlan } from "./snapshot-names.ts";

/** The other host may have to make the file system first. */
const ANSWER_WITHIN_MS = 30_000;

/** Returns the names of the snapshots that another host has. A wrong answer can only make the transfer fail. */
export async function askForSnapshots(
  connection: NatsConnection,
  node: string,
  question: SnapshotQuestion,
): Promise<Set<string>> {
  const reply = probeAnswerSubject(randomBytes(12).toString("hex"));
  const { error, snapshots } = await connection
    .request(snapshotsSubject(node), SnapshotQuestion.encode(question).finish(), {
      timeout: ANSWER_WITHIN_MS,
      noMux: true,
      reply,
    })
    .then(({ data }) => SnapshotAnswer.decode(data))
    .catch((cause: unknown) => ({ error: messageOf(cause), snapshots: [] }));
  if (error === "") return new Set(snapshots);
  throw new GodwitError("unavailable", `${node} cannot take the volume: ${shorten(error, LONGEST_WORDS)}`);
}

/** A snapshot that is taken, and whose differences are being read. */
export interface Round extends AsyncDisposable {
  readonly plan: RoundPlan;
  readonly atMs: number;
  readonly first: Output | undefined;
}

export class VolumeSender {
  readonly #volume: LocalVolume;
  readonly #stream: ImageSender;
  readonly #writer: RecordWriter;
  readonly #kind: "move" | "replica";
  #theirs: ReadonlySet<string>;
  /** The last mark that was sent. */
  #mark: string | undefined;
  /** Which live files the last mark was taken of, and when they were last changed. */
  #version = "";

  constructor(
    volume: LocalVolume,
    stream: ImageSender,
    kind: "move" | "replica",
    theirs: ReadonlySet<string>,
  ) {
    this.#volume = volume;
    this.#stream = stream;
    this.#writer = new RecordWriter(stream);
    this.#kind = kind;
    this.#theirs = theirs;
  }

  /** Sends a round, and waits until it is on the other host's disk. Returns its size in bytes. */
  async round(signal: AbortSignal): Promise<number> {
    const before = this.#mark;
    await using round = await this.begin(signal);
    const bytes = await this.send(round, signal);
    // A drain says nothing about the last chunk, so one more follows that has no effect.
    await this.#stream.flush();
    await this.#tell(round.plan.kept, round.atMs);
    await this.#stream.drain();
    const { files } = this.#volume;
    const isOutdated = (name: string): boolean =>
      name !== this.#mark &&
      (name === before || (this.#kind === "replica" && describe(name).kind === "replica"));
    await this.#volume.change(async () => {
      for (const name of files.snapshots().filter(isOutdated)) await files.drop(name);
    });
    return bytes;
  }

  /** Does the part of a round that does not need the stream. */
  async begin(signal: AbortSignal): Promise<Round> {
    const { files } = this.#volume;
    const atMs = Date.now();
    const mark = (await this.#unchangedMark()) ?? (await this.#newMark());
    const plan = planRound(files.snapshots(), this.#theirs, mark);
    const [one] = plan.sends;
    const first = one === undefined ? undefined : files.send(one.name, one.parent, signal);
    return { plan, atMs, first, [Symbol.asyncDispose]: async () => await first?.[Symbol.asyncDispose]() };
  }

  async #newMark(): Promise<string> {
    const { files } = this.#volume;
    const liveId = files.liveId;
    const mark = await this.#volume.takeSnapshot(this.#kind);
    this.#version = `${liveId}.${files.changedIn(files.pathOf(mark))}`;
    return mark;
  }

  /** Keeps the replication of an idle volume from writing to two disks every other second. */
  async #unchangedMark(): Promise<string | undefined> {
    const [mark, { files }] = [this.#mark, this.#volume];
    if (this.#kind === "move" || mark === undefined || files.snapshots().at(-1) !== mark) return undefined;
    await files.sync();
    return `${files.liveId}.${files.changedIn(files.live)}` === this.#version ? mark : undefined;
  }

  async send({ atMs, first, plan }: Round, signal: AbortSignal): Promise<number> {
    const { files, order } = this.#volume;
    // Snapshots that this host no longer has would only take up room there.
    if (this.#mark === undefined)
      await this.#tell(
        files.snapshots().filter((name) => this.#theirs.has(name)),
        0,
      );
    let bytes = 0;
    for (const [at, { name, parent }] of plan.sends.entries()) {
      await using output = (at === 0 ? first : undefined) ?? files.send(name, parent, signal);
      bytes += await this.#writer.writePieces(RecordKind.VOLUME_SNAPSHOT, output, `${order.id}:${name}`);
    }
    await this.#tell(plan.kept, atMs);
    this.#theirs = new Set(plan.kept);
    this.#mark = plan.kept.at(-1);
    return bytes;
  }

  async #tell(snapshots: readonly string[], atMs: number): Promise<void> {
    const body = VolumeRound.encode({ snapshots: [...snapshots], atMs }).finish();
    await this.#writer.write(RecordKind.VOLUME_ROUND, body, this.#volume.order.id);
  }
}
