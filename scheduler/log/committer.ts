/**
 * Turns proposed commands into log entries and applies what is in the log, one entry at a time.
 *
 * A single loop owns the replica: it either catches up with the log or appends the next entry. An append names the
 * last sequence that it follows, so if two schedulers believe that they lead, one append fails, and that scheduler
 * learns from the log what happened. When no answer comes, the same append is repeated. If the first attempt did
 * get in, the repetition is a conflict, and the entry that is found in its place carries our id.
 */

import { BinaryWriter } from "@bufbuild/protobuf/wire";
import type { Logger } from "pino";
import { encoded } from "../../proto/encoded.ts";
import { GodwitError } from "../../shared/error.ts";
import { Command, LogEntry } from "../../proto/gen/godwit/v1/log.ts";
import { command } from "../state/command.ts";
import { reject, type Outcome } from "../state/rejection.ts";
import { Appender, backOff, type Fate } from "./appender.ts";
import { Confirmation } from "./confirmation.ts";
import type { LogStore } from "./log-store.ts";
import type { LinkState } from "./link.ts";
import type { Machine } from "./machine.ts";
import { Proposal, ProposalQueue } from "./proposals.ts";
import type { Applied, Replica, ReplicaStart } from "./replica.ts";

const PROPOSAL_DEADLINE_MS = 15_000;
/**
 * A log that is too short counts as corrupt only after this time: a server that was cut off from the others
 * may show an old end of the log until it notices.
 */
const SHORT_LOG_MS = 30_000;
/** Protobuf tag of LogEntry.commands: field 5, length-delimited. */
const COMMANDS_TAG = (5 << 3) | 2;

export interface CommitterOptions {
  readonly schedulerId: string;
  readonly log: LogStore;
  readonly replica: Replica;
  readonly link: Pick<LinkState, "closed" | "connected" | "onReconnect">;
  readonly machine: Machine;
  readonly logger: Logger;
  readonly deadlineMs?: number;
  /**
   * How a leader makes sure that it still leads. "read" suffices where a single server has the log, as its
   * answer is authoritative. "append" is needed where several servers have it: one that was cut off from the
   * others would still answer from its old copy.
   */
  readonly confirmBy?: "read" | "append";
  /** Loads the newest snapshot, for when the log was trimmed beyond this replica's last entry. */
  readonly reload?: () => Promise<ReplicaStart | undefined>;
  /**
   * Used by a leader: returns the commands that follow from those about to be committed. They go into the
   * same entry.
   */
  readonly together?: (commands: readonly Command[]) => readonly Command[];
  /** Returns the commands that set the initial settings of a new cluster. */
  readonly settings?: () => readonly Command[];
  /** Returns a command as the log is to have it. */
  readonly shape?: (command: Command) => Command;
  /** Called with each command before it is applied. */
  readonly onCommand?: (command: Command) => void;
  readonly onApplied?: (applied: Applied) => void;
  /** Called with the time that it took to store an entry. */
  readonly onAppended?: ((ms: number) => void) | undefined;
}

const NOT_KNOWN = new GodwitError(
  "unavailable",
  "the log was trimmed beyond the change, so it is not known whether it was made: check before you repeat it",
);

const newEntryId = (atMs: number, machine: Machine): string =>
  `${atMs.toString(16).padStart(12, "0")}${machine.randomHex(8)}`;

export class Committer implements AsyncDisposable {
  readonly #options: CommitterOptions;
  readonly #queue = new ProposalQueue();
  readonly #stop = new AbortController();
  #behind = false;
  #awaitingLog: PromiseWithResolvers<void>[] = [];
  /** Callers of `confirm` that the next append answers. */
  #awaitingAppend: PromiseWithResolvers<void>[] = [];
  readonly #confirmation: Confirmation;
  /** Reused for all entries, so that its buffer is kept. */
  readonly #writer = new BinaryWriter();
  readonly #appender: Appender;
  #shortSinceMs: number | undefined;
  #wake = Promise.withResolvers<void>();
  #epoch: number | undefined;
  #failure: GodwitError | undefined;
  readonly #loop: Promise<void>;

  constructor(options: CommitterOptions) {
    this.#options = options;
    this.#confirmation = new Confirmation(options.machine);
    this.#appender = new Appender(options, this.#stop.signal);
    this.#loop = this.#run();
  }

  get replica(): Replica {
    return this.#options.replica;
  }
  /** The reason why this replica has stopped for good; undefined while it runs. */
  get failure(): GodwitError | undefined {
    return this.#failure;
  }
  get leading(): boolean {
    return (
      this.#epoch !== undefined &&
      this.#epoch === this.replica.cluster.state.epoch &&
      this.#failure === undefined
    );
  }

  /** Whether it was certain within the last `ms` milliseconds that this scheduler leads. */
  confirmedWithin(ms: number): boolean {
    return this.leading && this.#confirmation.within(ms);
  }

  /**
   * Takes leadership, even from a scheduler that leads. Resolves once an entry with a new epoch is in the log
   * and applied.
   */
  async lead(signal?: AbortSignal): Promise<void> {
    for (;;) {
      signal?.throwIfAborted();
      // If another scheduler was faster, the state has moved on from the epoch that was proposed here, so try
      // the next.
      if ((await this.#elect()) === undefined) return;
    }
  }

  /**
   * Takes leadership unless another entry gets into the log first, which shows that another scheduler leads.
   * Returns whether it was taken.
   */
  async stand(): Promise<boolean> {
    return (await this.#elect(this.replica.sequence)) === undefined;
  }

  #elect(after?: number): Promise<Outcome> {
    const epoch = this.replica.cluster.state.epoch + 1;
    const { schedulerId } = this.#options;
    return this.#enqueue(command("leaderElected", { schedulerId, epoch }), after);
  }

  /**
   * Resolves when it was certain, at some moment since the call, that this scheduler leads.
   * @throws GodwitError `unavailable` when it does not lead
   */
  async confirm(): Promise<void> {
    if (!this.leading) throw this.#notLeading();
    if (this.#options.confirmBy === "append") {
      const waiter = Promise.withResolvers<void>();
      this.#awaitingAppend.push(waiter);
      this.#wake.resolve();
      await waiter.promise;
    } else await this.synchronize();
    if (!this.leading) throw this.#notLeading();
  }

  /**
   * Resolves with the outcome once the command is in the log and applied.
   * @throws GodwitError `unavailable` when this scheduler does not lead or the log does not answer in time
   */
  async propose(proposed: Command): Promise<Outcome> {
    if (!this.leading) throw this.#notLeading();
    return this.#enqueue(this.#shaped(proposed));
  }

  /** Makes the loop look for entries of other schedulers soon. */
  catchUp(): void {
    this.#behind = true;
    this.#wake.resolve();
  }

  /**
   * Resolves when everything that is in the log by now has been applied. Rejects with the failure that stops
   * this replica.
   */
  async synchronize(): Promise<void> {
    if (this.#failure !== undefined) throw this.#failure;
    const waiter = Promise.withResolvers<void>();
    this.#awaitingLog.push(waiter);
    this.catchUp();
    await waiter.promise;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#stop.abort();
    this.#wake.resolve();
    await this.#loop;
  }

  async #enqueue(proposed: Command, after?: number): Promise<Outcome> {
    if (this.#failure !== undefined) throw this.#failure;
    if (this.#stop.signal.aborted) throw new GodwitError("unavailable", "the scheduler is shutting down");
    const { deadlineMs = PROPOSAL_DEADLINE_MS, machine } = this.#options;
    const proposal = new Proposal(proposed, deadlineMs, machine, () => this.#wake.resolve());
    if (after !== undefined) proposal.onlyAfter = after;
    this.#queue.push(proposal);
    this.#wake.resolve();
    return proposal.outcome;
  }

  #notLeading(): GodwitError {
    if (this.#failure !== undefined) return this.#failure;
    const { leaderId, epoch } = this.replica.cluster.state;
    return new GodwitError(
      "unavailable",
      `${this.#options.schedulerId} is not the leader: the log names ${leaderId || "nobody"} (epoch ${epoch})`,
    );
  }

  async #run(): Promise<void> {
    const { signal } = this.#stop;
    let failures = 0;
    while (!signal.aborted) {
      if (!this.#behind && this.#queue.size === 0 && this.#awaitingAppend.length === 0) {
        await this.#wake.promise;
        this.#wake = Promise.withResolvers<void>();
        continue;
      }
      try {
        if (this.#behind) {
          this.#behind = false;
          const waiters = [...this.#awaitingLog];
          await this.#readNew();
          this.#awaitingLog = this.#awaitingLog.filter((waiter) => !waiters.includes(waiter));
          for (const waiter of waiters) waiter.resolve();
        }
        const batch = this.#dropUnlessLeading(this.#queue.takeBatch());
        if (batch.length > 0 || this.#awaitingAppend.length > 0) await this.#commit(batch);
        failures = 0;
      } catch (error) {
        const failure = GodwitError.from(error, "unavailable");
        if (failure.code === "corrupt" || failure.code === "internal" || this.#options.link.closed) {
          this.#fail(failure);
          return;
        }
        this.#behind = true;
        if (failures === 0) this.#options.logger.warn({ err: error }, "cannot read the log; trying again");
        await backOff(this.#options.machine, failures, signal);
        failures += 1;
      }
    }
    this.#rejectAll(new GodwitError("unavailable", "the scheduler is shutting down"));
  }

  #rejectAll(error: GodwitError): void {
    this.#queue.rejectAll(error);
    for (const waiter of [...this.#awaitingLog.splice(0), ...this.#awaitingAppend.splice(0)])
      waiter.reject(error);
  }

  #fail(failure: GodwitError): void {
    this.#failure = failure;
    this.#rejectAll(failure);
    this.#options.logger.error({ err: failure }, "the scheduler has stopped following the log");
  }

  /**
   * How long nothing could be stored although nats-server was connected; 0 means that the last append succeeded.
   */
  get stuckMs(): number {
    return this.#options.link.connected ? this.#appender.stuckMs : 0;
  }

  /** Anybody may propose an election, but only the leader may propose anything else. */
  #dropUnlessLeading(batch: Proposal[]): Proposal[] {
    if (this.leading) return batch;
    for (const waiter of this.#awaitingAppend.splice(0)) waiter.reject(this.#notLeading());
    return batch.filter((proposal) => {
      const { command: one } = proposal.command;
      if (proposal.onlyAfter !== undefined && proposal.onlyAfter !== this.replica.sequence) {
        proposal.resolve(reject("refused", "another scheduler leads: it has appended an entry meanwhile"));
        return false;
      }
      if (one?.$case === "leaderElected") {
        if (one.value.epoch > this.replica.cluster.state.epoch) return true;
        proposal.resolve(reject("refused", "another scheduler was elected meanwhile"));
        return false;
      }
      proposal.reject(this.#notLeading());
      return false;
    });
  }

  async #readNew(): Promise<void> {
    const { confirmBy, log, replica } = this.#options;
    const moment = this.#confirmation.moment();
    const { first, last } = await log.bounds();
    if (last < replica.sequence) throw this.#shortLog(last, moment.monotonicMs);
    this.#shortSinceMs = undefined;
    if (first > replica.sequence + 1 && last > replica.sequence) await this.#reload();
    for await (const stored of log.read(replica.sequence + 1, last))
      this.#apply(stored.sequence, stored.bytes);
    if (confirmBy !== "append" && this.leading) this.#confirmation.note(moment);
  }

  #shortLog(last: number, monotonicMs: number): GodwitError {
    const { confirmBy, replica } = this.#options;
    this.#shortSinceMs ??= monotonicMs;
    const mayPass = confirmBy === "append" && monotonicMs - this.#shortSinceMs < SHORT_LOG_MS;
    return new GodwitError(
      mayPass ? "unavailable" : "corrupt",
      `the log ends with entry ${last}, but entry ${replica.sequence} was applied: it lost entries or was replaced by an older copy`,
    );
  }

  /** Continues from the newest snapshot, which covers the entries that were trimmed away. */
  async #reload(): Promise<void> {
    const { logger, reload, replica } = this.#options;
    const before = replica.sequence;
    const start = await reload?.();
    if (start === undefined || start.sequence <= before)
      throw new GodwitError(
        "corrupt",
        `the log was trimmed beyond entry ${before}, and there is no newer snapshot`,
      );
    replica.restart(start);
    logger.warn(
      { before, sequence: start.sequence },
      "the log was trimmed beyond the last applied entry; continuing from the newest snapshot",
    );
  }

  #apply(sequence: number, bytes: Uint8Array): Applied {
    const { onCommand, onApplied, replica, schedulerId, logger } = this.#options;
    const wasLeading = this.leading;
    let applied: Applied;
    try {
      applied = replica.apply({ sequence, bytes }, (one) => onCommand?.(one));
    } catch (error) {
      // An unexpected error may have left the state half changed; `internal` stops this replica.
      throw GodwitError.from(error, "internal");
    }
    if (wasLeading && !this.leading) {
      const { leaderId, epoch } = replica.cluster.state;
      logger.warn({ leaderId, epoch }, `${schedulerId} steps down: the log names another leader`);
    }
    onApplied?.(applied);
    return applied;
  }

  #shaped(command: Command): Command {
    return this.#options.shape?.(command) ?? command;
  }

  #together(members: readonly Proposal[]): readonly Uint8Array[] {
    const { logger, together } = this.#options;
    if (members.length === 0) return [];
    try {
      const commands = together?.(members.map((proposal) => proposal.command)) ?? [];
      return commands.map((one) => encoded(Command, this.#shaped(one)));
    } catch (error) {
      // A failure to plan what follows must not keep the proposed commands out of the log.
      logger.error(
        { err: error },
        "cannot plan the commands that follow from the proposed ones; planning them later",
      );
      return [];
    }
  }

  /**
   * Returns the encoded initial settings. They go into the cluster's first entry, so that nobody ever sees
   * the cluster without them.
   */
  #settings(): readonly Uint8Array[] {
    return (this.#options.settings?.() ?? []).map((one) => encoded(Command, one));
  }

  async #commit(batch: readonly Proposal[]): Promise<void> {
    const { machine, replica } = this.#options;
    const election = batch.find((proposal) => proposal.command.command?.$case === "leaderElected");
    // An election gets an entry of its own, as commands beside it would belong to another epoch.
    const members = election === undefined ? batch : [election];
    if (election !== undefined) this.#queue.putBack(batch.filter((proposal) => proposal !== election));
    const elected =
      election?.command.command?.$case === "leaderElected" ? election.command.command.value.epoch : undefined;
    const atMs = Math.max(machine.nowMs(), replica.lastAtMs);
    const entry: LogEntry = {
      id: newEntryId(atMs, machine),
      epoch: elected ?? this.#epoch ?? 0,
      atMs,
      prevHash: replica.chainHash,
      commands: [],
    };
    const isFirst = replica.sequence === 0 && elected !== undefined;
    const follows = election === undefined ? this.#together(members) : isFirst ? this.#settings() : [];
    // The members are already encoded, because their size had to be known.
    const parts = [...members.map((proposal) => proposal.encoded), ...follows];
    const writer = LogEntry.encode(entry, this.#writer);
    for (const part of parts) writer.uint32(COMMANDS_TAG).bytes(part);
    const bytes = writer.finish();
    const sequence = replica.sequence + 1;
    for (const proposal of members) proposal.inFlight = true;
    const waiters = this.#awaitingAppend.splice(0);
    const moment = this.#confirmation.moment();
    let fate: Fate;
    try {
      fate = await this.#appender.append(entry.id, bytes, sequence, members);
    } catch (error) {
      const failure = GodwitError.from(error, "unavailable");
      for (const waiter of waiters) waiter.reject(failure);
      for (const proposal of members) if (!proposal.settled) proposal.reject(failure);
      throw error;
    }
    if (fate !== "stored") {
      this.#awaitingAppend.unshift(...waiters);
      if (fate === "unknown") for (const proposal of members) proposal.reject(NOT_KNOWN);
      this.#queue.putBack(members);
      this.#behind = true;
      return;
    }
    this.#options.onAppended?.(this.#confirmation.moment().monotonicMs - moment.monotonicMs);
    const epochBefore = this.#epoch;
    if (elected !== undefined) this.#epoch = elected;
    const { outcomes } = this.#apply(sequence, bytes);
    if (elected !== undefined && outcomes[0] !== undefined) this.#epoch = epochBefore;
    if (this.leading) this.#confirmation.note(moment);
    for (const waiter of waiters) waiter.resolve();
    for (const [at, proposal] of members.entries()) if (!proposal.settled) proposal.resolve(outcomes[at]);
  }
}
