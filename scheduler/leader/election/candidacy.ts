/**
 * Decides when a scheduler stands for election. A leader has a lease: nobody else stands while its beats are
 * heard or its entries appear in the log. Standing is safe at any time, whatever clocks and messages do: when
 * several schedulers stand at once, the log accepts only one of their elections. The lease merely avoids
 * needless elections.
 */

import type { Logger } from "pino";
import { GodwitError } from "../../../shared/error.ts";
import type { SchedulerBeat } from "../../../proto/gen/godwit/v1/scheduler.ts";
import type { Committer } from "../../log/committer.ts";
import { pauseOn, type Machine } from "../../log/machine.ts";
import type { Beats } from "./beats.ts";

export interface CandidacyOptions {
  readonly id: string;
  /** Lease of a leader. */
  readonly leaseMs: number;
  readonly beatMs: number;
  readonly committer: Committer;
  readonly askLeader: Beats["askLeader"];
  readonly machine: Machine;
  readonly logger: Logger;
  /** Called when this scheduler has been elected, and then repeatedly for as long as it leads. */
  readonly onElected: () => void;
}

/**
 * Number of requests in a row that must find no leader before this scheduler stands. One is not enough, because
 * a leader that reconnects is gone for a moment too.
 */
const NOBODY_TIMES = 3;
const LOOK_MS = 300;

export class Candidacy implements AsyncDisposable {
  readonly #options: CandidacyOptions;
  readonly #stop = new AbortController();
  /** Ends the present pause early. */
  #hurry = new AbortController();
  #signOfLifeMs: number;
  #mayLiveAtMs = -Infinity;
  /** Random time added to the lease, so that two schedulers rarely stand at the same moment. */
  #delayMs = 0;
  #nobody = 0;
  /** True once a leader has been heard of since this process started. */
  #isHeard = false;
  #loop: Promise<void> = Promise.resolve();

  constructor(options: CandidacyOptions) {
    this.#options = options;
    this.#signOfLifeMs = options.machine.monotonicMs();
    this.#drawDelay();
  }

  /** Resolves once this scheduler leads or has heard of one that does; from then on it watches the leader. */
  async begin(): Promise<void> {
    const { committer, id } = this.#options;
    const { leaderId } = committer.replica.cluster.state;
    // There was no leader yet, or it was this scheduler before its process was restarted:
    // there is no lease to wait for.
    if (leaderId === "" || leaderId === id) await this.#stand();
    while (!this.#stop.signal.aborted && !committer.leading && !this.#isHeard) {
      await this.#look();
      if (!this.#isHeard) await this.#pause();
    }
    this.#loop = this.#run();
  }

  /** Notes that there is a leader: its beat was heard, or an entry of it is in the log. */
  signOfLife(): void {
    this.#signOfLifeMs = this.#options.machine.monotonicMs();
    this.#nobody = 0;
    this.#isHeard = true;
  }

  /** Notes that the leader may be alive: its process has sent a message, or none could be received until now. */
  leaderMayLive(): void {
    this.#mayLiveAtMs = this.#options.machine.monotonicMs();
  }

  heard({ epoch, leading, leaving, schedulerId }: SchedulerBeat): void {
    const { epoch: known, leaderId } = this.#options.committer.replica.cluster.state;
    if (leading && epoch >= known) this.signOfLife();
    if (schedulerId === leaderId) this.leaderMayLive();
    if (leaving && epoch >= known && schedulerId === leaderId) {
      this.#nobody = NOBODY_TIMES;
      this.#hurry.abort();
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    await this.#loop;
  }

  async #run(): Promise<void> {
    const { committer, logger, onElected } = this.#options;
    while (!this.#stop.signal.aborted) {
      await this.#pause();
      if (this.#stop.signal.aborted || committer.failure !== undefined) return;
      if (committer.leading) {
        this.signOfLife();
        // An election whose request timed out may still get into the log, so this scheduler may lead without
        // having noticed.
        onElected();
        continue;
      }
      try {
        await this.#look();
      } catch (error) {
        const failure = GodwitError.from(error);
        if (failure.code !== "unavailable") logger.error({ err: failure }, "election failed");
      }
    }
  }

  async #pause(): Promise<void> {
    const { beatMs, machine } = this.#options;
    await pauseOn(
      machine,
      Math.min(beatMs, LOOK_MS),
      AbortSignal.any([this.#stop.signal, this.#hurry.signal]),
    );
    if (this.#hurry.signal.aborted) this.#hurry = new AbortController();
  }

  #drawDelay(): void {
    const { leaseMs, machine } = this.#options;
    this.#delayMs = (machine.randomFraction() * leaseMs) / 4;
  }

  async #look(): Promise<void> {
    const { askLeader, beatMs, leaseMs, machine } = this.#options;
    const silentMs = (): number => machine.monotonicMs() - this.#signOfLifeMs;
    if (this.#nobody < NOBODY_TIMES) {
      if (this.#isHeard && silentMs() < 1.5 * beatMs) return;
      const answer = await askLeader(Math.min(beatMs, LOOK_MS));
      if (answer === "nobody") this.#nobody += 1;
      else if (answer === "silence") this.#nobody = 0;
      else return; // askLeader() has passed the beat on to heard()
    }
    if (this.#nobody >= NOBODY_TIMES || silentMs() > leaseMs + this.#delayMs) await this.#stand();
  }

  async #stand(): Promise<void> {
    const { committer, id, leaseMs, logger, machine, onElected } = this.#options;
    const { replica } = committer;
    const [sequence, beganMs] = [replica.sequence, machine.monotonicMs()];
    this.#drawDelay();
    await committer.synchronize();
    // Either a living leader has written entries, or the log could not be read for a whole lease. In the second
    // case the leader could not write either, so it gets a new lease if it may be alive.
    const nowMs = machine.monotonicMs();
    const isExcused = nowMs - beganMs > leaseMs && nowMs - this.#mayLiveAtMs < leaseMs;
    if (replica.sequence !== sequence || isExcused) {
      this.signOfLife();
      return;
    }
    logger.info({ epoch: replica.cluster.state.epoch, sequence }, `${id} is a candidate in an election`);
    const elected = await committer.stand();
    this.signOfLife();
    if (elected) onElected();
  }
}
