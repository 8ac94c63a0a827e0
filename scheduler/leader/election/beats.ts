/** Heartbeats between schedulers. No decision rests on them: they only say when to look at the log. */

import { SCHEDULER_BEAT_SUBJECT, SCHEDULER_LEADER_SUBJECT } from "../../../proto/contract/subjects.ts";
import { isName } from "../../../proto/contract/ids.ts";
import { SchedulerBeat } from "../../../proto/gen/godwit/v1/scheduler.ts";
import { orUndefined } from "../../../shared/or-undefined.ts";
import type { Link } from "../../log/link.ts";
import type { Machine } from "../../log/machine.ts";

export interface Peer {
  readonly beat: SchedulerBeat;
  readonly heardAtMs: number;
}

export interface BeatsOptions {
  readonly link: Link;
  readonly machine: Machine;
  readonly everyMs: number;
  /** Returns this scheduler's present beat. */
  readonly own: () => SchedulerBeat;
  readonly onHeard: (beat: SchedulerBeat) => void;
}

/** Largest number of schedulers that are remembered. Real clusters have far fewer. */
const MAX_PEERS = 64;
/** A scheduler that has been silent for this long is forgotten. */
const FORGET_MS = 600_000;

export class Beats implements Disposable {
  readonly #options: BeatsOptions;
  /** The last beat of each scheduler, by its id. */
  readonly #peers = new Map<string, Peer>();
  readonly #cleanup = new DisposableStack();

  constructor(options: BeatsOptions) {
    this.#options = options;
    const { everyMs, link, machine } = options;
    this.#cleanup.use(link.subscribe(SCHEDULER_BEAT_SUBJECT, ({ data }) => this.#hear(data)));
    this.#cleanup.use(machine.every(everyMs, () => this.publish()));
    this.#cleanup.use(link.onReconnect(() => this.publish()));
    this.publish();
  }

  get peers(): ReadonlyMap<string, Peer> {
    return this.#peers;
  }

  publish(): void {
    const { link, own } = this.#options;
    if (link.connected) link.publish(SCHEDULER_BEAT_SUBJECT, SchedulerBeat.encode(own()).finish());
  }

  /**
   * Asks who leads. Returns the leader's beat, "nobody" when it is certain that no leader listens, or "silence"
   * when no usable answer came in time.
   */
  async askLeader(withinMs: number): Promise<SchedulerBeat | "nobody" | "silence"> {
    const answer = await this.#options.link.ask(SCHEDULER_LEADER_SUBJECT, new Uint8Array(), withinMs);
    if (answer.kind !== "answer") return answer.kind;
    return this.#hear(answer.data) ?? "silence";
  }

  [Symbol.dispose](): void {
    this.#cleanup.dispose();
  }

  #hear(data: Uint8Array): SchedulerBeat | undefined {
    const { machine, onHeard, own } = this.#options;
    const beat = orUndefined(() => SchedulerBeat.decode(data));
    if (beat === undefined) return undefined; // the answer came from a scheduler of an incompatible version
    if (!isName(beat.schedulerId) || beat.instance === own().instance) return undefined;
    const now = machine.nowMs();
    for (const [id, { heardAtMs }] of this.#peers) if (now - heardAtMs > FORGET_MS) this.#peers.delete(id);
    if (this.#peers.size >= MAX_PEERS && !this.#peers.has(beat.schedulerId)) return undefined;
    this.#peers.set(beat.schedulerId, { beat, heardAtMs: now });
    onHeard(beat);
    return beat;
  }
}

/**
 * Answers the question "who leads?" until it is disposed of. `answer` returns undefined when
 * this scheduler does not lead.
 */
export const answerForLeading = (link: Link, answer: () => SchedulerBeat | undefined): Disposable =>
  link.subscribe(SCHEDULER_LEADER_SUBJECT, (message) => {
    const beat = answer();
    if (beat !== undefined) message.respond(SchedulerBeat.encode(beat).finish());
  });
