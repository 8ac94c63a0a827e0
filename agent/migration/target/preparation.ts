/** Prepares the target of a move. If it lacks the OCI image, it takes files and volumes while it fetches that. */

import { GodwitError } from "../../../shared/error.ts";
import type { MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { messageForPeer } from "../../stream/peer-message.ts";
import { type ImageReceiver, openReceiver, type ReceiverOptions } from "../../stream/receiver.ts";
import { readRecords, type StreamRecord } from "../../stream/records.ts";
import { STREAM_IDLE_MS, streamEnds } from "../stream-ends.ts";
import type { TargetInputs } from "./restore-job.ts";

const TELL_EVERY_MS = 1_000;

/** The work calls `needsImage` when it cannot go on without the image, and puts the resources that it acquires on `owned`. */
type Work<T> = (signal: AbortSignal, needsImage: () => void, owned: AsyncDisposableStack) => Promise<T>;

/** The files of tmpfs mounts wait, because runc makes mount points among them. */
const needsNoImage = ({ header: { kind, name } }: StreamRecord): boolean =>
  kind === RecordKind.LAYER || kind === RecordKind.LAYER_DELETIONS ? name === "" : EARLY_KINDS.has(kind);
const EARLY_KINDS: ReadonlySet<RecordKind> = new Set([
  RecordKind.VOLUME_SNAPSHOT,
  RecordKind.VOLUME_ROUND,
  RecordKind.LOG,
  RecordKind.SLEEP,
  RecordKind.SLEEP_FILE,
]);

export class Preparation<T> implements AsyncDisposable {
  readonly #inputs: TargetInputs;
  readonly #over = new AbortController();
  readonly #owned = new AsyncDisposableStack();
  readonly #needsImage = Promise.withResolvers<void>();
  readonly #done: Promise<void>;
  #made: { readonly value: T } | undefined;
  #failure: unknown;

  constructor(inputs: TargetInputs, work: Work<T>) {
    this.#inputs = inputs;
    this.#done = this.#run(work);
    this.#done.catch((error: unknown) => (this.#failure = error));
  }

  async #run(work: Work<T>): Promise<void> {
    const { host, progress, signal } = this.#inputs;
    // An image may take minutes. The leader waits as long as bytes arrive.
    using _telling = setInterval(() => progress.sent(host.images.bytesRead), TELL_EVERY_MS);
    const either = AbortSignal.any([signal, this.#over.signal]);
    this.#made = { value: await work(either, this.#needsImage.resolve, this.#owned) };
  }

  get isDone(): boolean {
    return this.#made !== undefined;
  }

  get result(): T {
    if (this.#made === undefined) throw new GodwitError("internal", "the target is not prepared yet");
    return this.#made.value;
  }

  /** Resolves when the stream may be opened. That is early if the image has to be fetched first. */
  async untilFilesMayCome(): Promise<void> {
    const { host, record } = this.#inputs;
    const isEarly = !(await host.images.has(record.image.digest));
    await (isEarly ? Promise.race([this.#needsImage.promise, this.#done]) : this.#done);
  }

  openStream(order: MigrationOrder, abilities?: Partial<ReceiverOptions>): Promise<ImageReceiver> {
    const { host, signal } = this.#inputs;
    return openReceiver({
      streams: host.streams,
      ends: streamEnds(host, "target", order),
      signal,
      idleTimeoutMs: STREAM_IDLE_MS,
      isPreparing: !this.isDone,
      ...abilities,
    });
  }

  /** Gives `take` the stream's records, each when this host is ready for it, and tells the source when it is prepared. */
  async receive<R>(
    receiver: ImageReceiver,
    take: (records: AsyncIterable<StreamRecord>) => Promise<R>,
  ): Promise<R> {
    void this.#done
      .then(() => receiver.prepared())
      .catch((error: unknown) => receiver.abort(messageForPeer(error)));
    const records = readRecords(receiver.chunks());
    try {
      return await take(this.isDone ? records : this.#heldBack(records));
    } catch (error) {
      const failure = this.#failure ?? error;
      // The source may report first, and would only know that the stream was closed.
      receiver.abort(messageForPeer(failure));
      throw failure;
    }
  }

  async *#heldBack(records: AsyncIterable<StreamRecord>): AsyncGenerator<StreamRecord> {
    for await (const record of records) {
      if (!needsNoImage(record)) await this.#done;
      yield record;
    }
  }

  /** Resolves when the work has ended, so that a clean-up cannot race with it. */
  async [Symbol.asyncDispose](): Promise<void> {
    if (!this.isDone) this.#over.abort(new GodwitError("cancelled", "the move has failed"));
    await Promise.allSettled([this.#done]);
    await this.#owned.disposeAsync();
  }
}
