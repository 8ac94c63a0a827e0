/**
 * Replaces agent/stream/sender.ts and receiver.ts for the code of volumes. Chunks arrive complete and in order for as long
 * as both hosts can be reached.
 */

import { GodwitError } from "../../../shared/error.ts";
import type { StreamEnds } from "../../../agent/stream/handshake.ts";
import { context, isReachable, machineOf } from "../context.ts";
import type { Process } from "../world.ts";
import { sleep } from "./timers.ts";

const TRY_MS = 250;

interface Options {
  readonly ends: Pick<StreamEnds, "migration" | "node" | "peerNode">;
  readonly signal: AbortSignal;
  readonly idleTimeoutMs: number;
}

/** One end of a stream. */
export class StreamEnd implements AsyncDisposable {
  readonly #options: Options;
  readonly #owner: Process | undefined = context().world.current;
  /** For the sender, what it has not flushed. For the receiver, the chunks that it has not taken. */
  readonly #pending: Uint8Array[] = [];
  #wake = (): void => undefined;
  #failure: GodwitError | undefined;

  constructor(options: Options) {
    this.#options = options;
    const { migration, node, peerNode } = options.ends;
    context().streams.set(`${migration} ${node} ${peerNode}`, this);
  }

  /** Returns the other end if a message would reach it now. */
  get #peer(): StreamEnd | undefined {
    const { migration, node, peerNode } = this.#options.ends;
    const peer = context().streams.get(`${migration} ${peerNode} ${node}`);
    const isThere = (name: string): boolean => isReachable(machineOf({ config: { node: name } }));
    return peer !== undefined && peer.#owner?.alive === true && isThere(node) && isThere(peerNode)
      ? peer
      : undefined;
  }

  #nudge(peer: StreamEnd): void {
    context().world.after(1, peer.#owner, () => peer.#wake());
  }

  async #until<T>(found: () => T | undefined | false): Promise<T> {
    const { idleTimeoutMs, signal } = this.#options;
    for (const untilMs = performance.now() + idleTimeoutMs; performance.now() < untilMs;) {
      signal.throwIfAborted();
      if (this.#failure !== undefined) throw this.#failure;
      const value = found();
      if (value !== undefined && value !== false) return value;
      const { promise, resolve } = Promise.withResolvers<void>();
      const wake: () => void = (this.#wake = resolve);
      using _ = setTimeout(resolve, this.#peer === undefined ? TRY_MS : 10 * TRY_MS);
      signal.addEventListener("abort", wake);
      await promise;
      signal.removeEventListener("abort", wake);
    }
    throw new GodwitError("unavailable", "the other end of the stream is silent");
  }

  async write(bytes: Uint8Array): Promise<void> {
    this.#pending.push(Buffer.from(bytes));
    await Promise.resolve();
  }

  async flush(): Promise<void> {
    if (this.#pending.length === 0) return;
    const { conditions, random } = context();
    await sleep(random.between(1, 10), this.#options.signal);
    if (random.chance(conditions.troubles.streamFailure / 10))
      throw new GodwitError("unavailable", "the stream broke");
    const peer = await this.#until(() => this.#peer);
    peer.#pending.push(Buffer.concat(this.#pending.splice(0)));
    this.#nudge(peer);
  }

  /** Like the real one, this says nothing about the work on the last chunk. */
  async drain(): Promise<void> {
    await this.flush();
    await this.#until(() => {
      const peer = this.#peer;
      return peer !== undefined && peer.#pending.length === 0;
    });
  }

  async *chunks(): AsyncGenerator<Uint8Array> {
    for (;;) {
      const chunk = await this.#until(() => this.#pending.shift());
      const peer = this.#peer;
      if (peer !== undefined) this.#nudge(peer);
      yield chunk;
    }
  }

  abort(reason: string): void {
    const peer = this.#peer;
    if (peer === undefined) return;
    peer.#failure ??= new GodwitError("cancelled", `the other end gave up: ${reason}`);
    this.#nudge(peer);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.abort("it closed the stream");
    const { migration, node, peerNode } = this.#options.ends;
    const key = `${migration} ${node} ${peerNode}`;
    if (context().streams.get(key) === this) context().streams.delete(key);
    await Promise.resolve();
  }
}

export const openSender = (options: Options): Promise<StreamEnd> => Promise.resolve(new StreamEnd(options));
export const openReceiver = (options: Options): Promise<StreamEnd> => openSender(options);
