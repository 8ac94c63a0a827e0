/** Locks a volume against conflicting transfers, and aborts transfers. */

import { GodwitError } from "../../shared/error.ts";
import { ConcurrencyLimit } from "../../shared/async/concurrency-limit.ts";

/** Each lane is a lock. They are taken in this order, so that work that waits for a move does not block the replica. */
const LANES = ["move", "replica"] as const;
/** A volume can be sent to its replica and to the target of a move at the same time. All other work needs both lanes. */
export type Lane = (typeof LANES)[number];

export interface Transfer extends Disposable {
  readonly signal: AbortSignal;
}

interface Entry {
  readonly lanes: readonly Lane[];
  readonly end: AbortController;
  /** The volume's free bytes when the transfer began; undefined while the transfer waits. */
  roomBytes?: number;
}

export class Transfers {
  readonly #lanes = { replica: new ConcurrencyLimit(1), move: new ConcurrencyLimit(1) };
  readonly #entries = new Set<Entry>();

  get isIdle(): boolean {
    return this.#entries.size === 0;
  }

  /** Whether a move or a round of the replication is under way. */
  get isSending(): boolean {
    return this.#entries.values().some(({ lanes }) => lanes.length === 1);
  }

  /** @param room returns the volume's free bytes; 0 means that the transfer may use up all of them */
  async begin(given: AbortSignal, lane: Lane | undefined, room: () => Promise<number>): Promise<Transfer> {
    const entry: Entry = { lanes: lane === undefined ? LANES : [lane], end: new AbortController() };
    const signal = AbortSignal.any([given, entry.end.signal]);
    using undo = new DisposableStack();
    this.#entries.add(entry);
    undo.defer(() => this.#entries.delete(entry));
    // The volume is made ready first, which may need the lanes itself.
    const roomBytes = await room();
    undo.use(await this.#take(entry.lanes, signal));
    entry.roomBytes = roomBytes;
    const held = undo.move();
    return { signal, [Symbol.dispose]: () => held.dispose() };
  }

  /** Waits until no transfer is under way, and lets none begin until the result is disposed of. */
  exclude(signal: AbortSignal): Promise<Disposable> {
    return this.#take(LANES, signal);
  }

  async #take(lanes: readonly Lane[], signal: AbortSignal): Promise<Disposable> {
    using turns = new DisposableStack();
    for (const lane of lanes) turns.use(await this.#lanes[lane].take(signal));
    return turns.move();
  }

  /** Aborts running and waiting transfers; if `lane` is given, only those that use just that lane. */
  end(why: string, lane?: Lane): void {
    this.#end(why, ({ lanes }) => lane === undefined || lanes.every((one) => one === lane));
  }

  /** Aborts the transfers during which the volume has lost more than half of its free space. */
  endGreedy(freeBytes: number, why: string): void {
    this.#end(why, ({ roomBytes = 0 }) => freeBytes < roomBytes / 2);
  }

  #end(why: string, isMeant: (entry: Entry) => boolean): void {
    for (const entry of this.#entries) if (isMeant(entry)) entry.end.abort(new GodwitError("cancelled", why));
  }
}
