/** Membership among the schedulers: sends heartbeats, tracks the other schedulers, and stands for election. */

import type { Expiries } from "../../../shared/net/certificate-expiry.ts";
import type { Logger } from "pino";
import type { Disk, SchedulerBeat } from "../../../proto/gen/godwit/v1/scheduler.ts";
import type { Committer } from "../../log/committer.ts";
import type { Link } from "../../log/link.ts";
import type { Machine } from "../../log/machine.ts";
import type { SchedulerMember } from "../../public.ts";
import { answerForLeading, Beats } from "./beats.ts";
import { Candidacy } from "./candidacy.ts";
import { OLDEST_PEER, SPEAKS } from "../../../proto/contract/speaks.ts";

/** Number of beats in a leader's lease. */
const BEATS = 6;
/** A scheduler that was not heard for this many beats is shown as silent. */
const SILENT_BEATS = 5;

export interface MembershipOptions {
  readonly id: string;
  readonly addresses: readonly string[];
  readonly disks: () => readonly Disk[];
  readonly expiries: () => Expiries;
  readonly version?: string | undefined;
  readonly leaderLeaseMs: number;
  readonly committer: Committer;
  readonly link: Link;
  readonly machine: Machine;
  readonly logger: Logger;
  readonly onElected: () => void;
}

export class Membership implements AsyncDisposable {
  readonly #options: MembershipOptions;
  readonly #instance: string;
  readonly #beatMs: number;
  readonly #beats: Beats;
  readonly #candidacy: Candidacy;
  readonly #onReconnect: Disposable;
  /**
   * Answers requests that ask for the leader. Exists only while this scheduler leads: when nobody answers
   * such requests, NATS says so at once, and the other schedulers need not wait for a timeout.
   */
  #answering: Disposable | undefined;
  #leaving = false;

  constructor(options: MembershipOptions) {
    const { committer, id, leaderLeaseMs, link, logger, machine, onElected } = options;
    this.#options = options;
    this.#instance = machine.randomHex(8);
    this.#beatMs = Math.max(10, Math.floor(leaderLeaseMs / BEATS));
    this.#candidacy = new Candidacy({
      id,
      leaseMs: leaderLeaseMs,
      beatMs: this.#beatMs,
      committer,
      askLeader: (withinMs) => this.#beats.askLeader(withinMs),
      machine,
      logger,
      onElected,
    });
    this.#beats = new Beats({
      link,
      machine,
      everyMs: this.#beatMs,
      own: () => this.#own(),
      onHeard: (beat) => this.#candidacy.heard(beat),
    });
    this.#onReconnect = link.onReconnect(() => this.#candidacy.leaderMayLive());
  }

  /** Tells the other schedulers that this one has begun or stopped leading. */
  setLeading(leading: boolean): void {
    this.#answering?.[Symbol.dispose]();
    this.#answering = leading
      ? answerForLeading(this.#options.link, () => {
          const beat = this.#own();
          return beat.leading ? beat : undefined;
        })
      : undefined;
    this.#beats.publish();
  }

  begin(): Promise<void> {
    return this.#candidacy.begin();
  }
  /** Must be called for each log entry of another scheduler. */
  signOfLife(): void {
    this.#candidacy.signOfLife();
  }

  /** Lists all schedulers that are known, sorted by id. */
  schedulers(): SchedulerMember[] {
    const { id, machine } = this.#options;
    const nowMs = machine.nowMs();
    const others = [...this.#beats.peers].filter(([peer]) => peer !== id);
    const all = [
      this.#member(this.#own(), 0),
      ...others.map(([, { beat, heardAtMs }]) => this.#member(beat, Math.max(0, nowMs - heardAtMs))),
    ];
    return all.toSorted((a, b) => (a.id < b.id ? -1 : 1));
  }

  /** Whether a scheduler of an earlier release has been heard from lately. */
  get isUpgrading(): boolean {
    return this.#beats.peers.values().some(({ beat }) => beat.logVersion < SPEAKS);
  }

  /** Lists the running schedulers that are too old to work with this one. */
  outdated(): string[] {
    const running = this.schedulers().filter(({ role }) => role !== "silent");
    return running.flatMap(({ id }) =>
      (this.#beats.peers.get(id)?.beat.logVersion ?? SPEAKS) < OLDEST_PEER ? id : [],
    );
  }

  /** Returns the disks of each scheduler's machine, as it reports them, by scheduler id. */
  disks(): ReadonlyMap<string, readonly Disk[]> {
    const heard = [...this.#beats.peers].map(([id, { beat }]) => [id, beat.disks] as const);
    return new Map([...heard, [this.#options.id, this.#options.disks()]]);
  }

  /** Returns when the certificates of each scheduler expire, as it reports them, by scheduler id. */
  expiries(): ReadonlyMap<string, Expiries> {
    const heard = [...this.#beats.peers].map(([id, { beat }]) => [id, beat.certificateExpiries] as const);
    return new Map([...heard, [this.#options.id, this.#options.expiries()]]);
  }

  /** Finds the leader, to which calls go that only it can answer; undefined while it is not known. */
  leader(): SchedulerMember | undefined {
    return this.schedulers().find(({ role }) => role === "leader");
  }

  /**
   * Tells the other schedulers that this one ends, so that another may lead at once. Call this only after the
   * last write.
   */
  async leave(): Promise<void> {
    const { link } = this.#options;
    this.#leaving = true;
    this.setLeading(false);
    if (!link.connected) return;
    await link.flush().catch(() => undefined); // without the message, the others notice by themselves
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#answering?.[Symbol.dispose]();
    this.#beats[Symbol.dispose]();
    this.#onReconnect[Symbol.dispose]();
    await this.#candidacy[Symbol.asyncDispose]();
  }

  #own(): SchedulerBeat {
    const { addresses, committer, disks, id, leaderLeaseMs, link } = this.#options;
    const { replica } = committer;
    return {
      schedulerId: id,
      instance: this.#instance,
      epoch: replica.cluster.state.epoch,
      sequence: replica.sequence,
      leading: !this.#leaving && committer.confirmedWithin(leaderLeaseMs),
      leaving: this.#leaving,
      addresses: [...addresses],
      server: link.serverName,
      logVersion: SPEAKS,
      disks: [...disks()],
      certificateExpiries: this.#options.expiries(),
      version: this.#options.version,
    };
  }

  #member(beat: SchedulerBeat, silentMs: number): SchedulerMember {
    const { epoch } = this.#options.committer.replica.cluster.state;
    const silent = beat.leaving || silentMs > SILENT_BEATS * this.#beatMs;
    return {
      id: beat.schedulerId,
      role: silent ? "silent" : beat.leading && beat.epoch >= epoch ? "leader" : "standby",
      logSequence: beat.sequence,
      addresses: beat.addresses,
      server: beat.server,
      silentMs,
      version: beat.version,
    };
  }
}
