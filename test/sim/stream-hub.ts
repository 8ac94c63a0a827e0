/** The migration streams between hosts. Their data arrives complete and in order, or not at all. */

import type { Sleep } from "../../agent/model/record.ts";
import { GodwitError } from "../../shared/error.ts";
import type { Conditions } from "./conditions.ts";
import type { SleepFiles } from "./machine.ts";
import type { Random } from "./random.ts";
import { sleep } from "./replaced/timers.ts";
import type { Process, World } from "./world.ts";

const TRY_MS = 100;
/** Has the same value as in the agent (agent/migration/stream-ends.ts). */
const IDLE_MS = 300_000;

interface ReceivingEnd {
  /** Process that is notified. */
  readonly owner: Process | undefined;
  readonly isReachable: () => boolean;
  readonly begun: PromiseWithResolvers<void>;
  readonly whole: PromiseWithResolvers<number>;
}

/** How long one end waits for the other. */
interface Patience {
  readonly signal: AbortSignal;
  readonly idleMs?: number;
}

export class StreamHub {
  readonly #world: World;
  readonly #conditions: Conditions;
  readonly #random: Random;
  readonly #receivers = new Map<string, ReceivingEnd>();
  /** The stream of a sleeper's move carries this, by the move's id. */
  readonly sleeps = new Map<string, { readonly sleep: Sleep; readonly files: SleepFiles }>();

  constructor(world: World, conditions: Conditions) {
    this.#world = world;
    this.#conditions = conditions;
    this.#random = world.random.fork("streams");
  }

  /** @param isReachable Returns true if this end can be reached now. */
  receive(migrationId: string, isReachable: () => boolean): ReceivingEnd & Disposable {
    const end: ReceivingEnd = {
      owner: this.#world.current,
      isReachable,
      begun: Promise.withResolvers(),
      whole: Promise.withResolvers(),
    };
    end.begun.promise.catch(() => undefined);
    end.whole.promise.catch(() => undefined);
    this.#receivers.set(migrationId, end);
    return {
      ...end,
      [Symbol.dispose]: () => {
        if (this.#receivers.get(migrationId) === end) this.#receivers.delete(migrationId);
      },
    };
  }

  async #reach(
    migrationId: string,
    isReachable: () => boolean,
    { signal, idleMs = IDLE_MS }: Patience,
  ): Promise<ReceivingEnd> {
    for (let waitedMs = 0; waitedMs < idleMs; waitedMs += TRY_MS) {
      signal.throwIfAborted();
      const end = this.#receivers.get(migrationId);
      if (end !== undefined && end.isReachable() && isReachable()) return end;
      await sleep(TRY_MS, signal);
    }
    throw new GodwitError("unavailable", "the target does not answer");
  }

  async begin(migrationId: string, isReachable: () => boolean, patience: Patience): Promise<void> {
    const end = await this.#reach(migrationId, isReachable, patience);
    this.#world.after(0, end.owner, end.begun.resolve);
    if (this.#random.chance(this.#conditions.troubles.streamFailure))
      throw new GodwitError("unavailable", "the stream broke");
  }

  /** Sends the last piece, and resolves when the target has confirmed that it has everything. */
  async finish(
    migrationId: string,
    life: number,
    isReachable: () => boolean,
    patience: Patience,
  ): Promise<void> {
    const { idleMs = IDLE_MS, signal } = patience;
    const end = await this.#reach(migrationId, isReachable, patience);
    this.#world.after(0, end.owner, () => end.whole.resolve(life));
    await sleep(this.#random.between(1, 20), signal);
    if (this.#random.chance(this.#conditions.troubles.streamFailure))
      throw new GodwitError("unavailable", "the target's answer was lost");
    for (let waitedMs = 0; waitedMs < idleMs && end.owner?.alive !== false; waitedMs += TRY_MS) {
      if (end.isReachable() && isReachable()) return;
      await sleep(TRY_MS, signal);
    }
    throw new GodwitError("unavailable", "the target does not answer any more");
  }

  /** Tells the target that the source sends nothing more. */
  abort(migrationId: string, reason: string, isReachable: () => boolean): void {
    const end = this.#receivers.get(migrationId);
    if (end === undefined || !end.isReachable() || !isReachable()) return;
    const failure = new GodwitError("unavailable", `the source gave up: ${reason}`);
    this.#world.after(0, end.owner, () => {
      end.begun.reject(failure);
      end.whole.reject(failure);
    });
  }
}
