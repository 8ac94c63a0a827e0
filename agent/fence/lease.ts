/**
 * The lease of a host: until when its containers may run. No I/O, no clock and no random numbers in here.
 *
 * Each answer of a leader renews the lease. When no leader answers, the host asks the voters: up to five hosts that the
 * log names. Its containers keep running as long as a majority of the voters vouch for it. Before a leader restarts a
 * host's containers elsewhere, it forbids enough voters to vouch for that host (it "withholds" the host) that the
 * others cannot form a quorum. Then it waits until their earlier vouches have expired. So no container stops because
 * the control plane is down, and no container runs twice.
 *
 * Times are in milliseconds of this host's monotonic clock, which keeps running while the machine is suspended.
 */

import { quorum, vouchMs, LONG_VOUCH_MS } from "../../proto/contract/vouching.ts";
import type { LeaseKnown, ReportReply, Voters } from "../../proto/gen/godwit/v1/agent.ts";

/**
 * A host asks the voters after this fraction of its lease without an answer from a leader. It is more than a third,
 * because in a large cluster the leader asks for a report only every third of the lease.
 */
const QUIET_PART = 0.4;
/** After an outage, the next attempt to connect and the next beat may each be a second away. */
const RECONNECT_MS = 2_000;
/** A host whose reports are answered every second needs no beats. */
const OVERDUE_MS = 1_200;
/**
 * At least this many questions are sent while one vouch lasts, and all of them have to get lost before a host
 * is frozen.
 */
const QUESTIONS_PER_VOUCH = 5;
const LONGEST_PAUSE_MS = 1_000;
/**
 * A host's "clearance" is the newest list of withheld hosts, if that does not name the host. The host shows
 * it to voters that may still have an older list. It does so only for this long after a leader's last answer,
 * which must not exceed NEW_LOG_MS: by then, others may follow a new log whose epochs are lower, and the
 * clearance would belong to the old log.
 */
const CLEARED_MS = 60_000;
/**
 * A deposed leader finds out within seconds. When only leaders of lower epochs have answered for this long,
 * the cluster has begun a new log.
 */
const NEW_LOG_MS = 60_000;

/** The part of the lease's state that must survive a restart of the agent. */
export interface LeaseMemory {
  /** 0 means that no lease was granted, or that this host's containers are never frozen. */
  readonly leaseMs: number;
  /** Highest epoch of a leader that has answered this host. */
  readonly leaderEpoch: number;
  /** Undefined means that this host has no voters to ask. */
  readonly voters?: Voters | undefined;
  /** Hosts that this one must not vouch for. Undefined means that it vouches for none. */
  readonly withheld?: WithheldHosts | undefined;
}

const NOTHING: LeaseMemory = { leaseMs: 0, leaderEpoch: 0 };

/** Identifies a list of withheld hosts: the epoch of the leader that made it, and its version. */
export interface ListVersion {
  readonly epoch: number;
  readonly version: number;
}
const NO_LIST: ListVersion = { epoch: 0, version: 0 };
const isNewer = (one: ListVersion, other: ListVersion): boolean =>
  one.epoch > other.epoch || (one.epoch === other.epoch && one.version > other.version);

interface WithheldHosts extends ListVersion {
  readonly nodes: readonly string[];
}

/** A leader's answer to an accepted report or beat. */
export type Grant = Pick<ReportReply, "answeredAt" | "fencing" | "lease" | "leaderEpoch" | "leaseMs">;

export interface Question {
  readonly round: number;
  /** All voters but this host itself. */
  readonly voters: readonly string[];
  /**
   * The host's clearance: version of the newest list of withheld hosts, if that does not name this host. It
   * overrides older lists that do.
   */
  readonly clearedBy: ListVersion;
}

interface Round {
  readonly askedMs: number;
  /** For how long each voter has vouched. */
  readonly vouched: Map<string, number>;
}

export class Lease {
  readonly #node: string;
  #memory: LeaseMemory;
  /** The state that is on disk. Only that is confirmed to a leader. */
  #stored: LeaseMemory;
  #deadlineMs: number | undefined;
  /**
   * Whether the deadline comes from the fence and not from a leader. A new fence may be open for longer than
   * a lease, so the first lease may shorten it.
   */
  #isInherited = false;
  #answeredMs = -Infinity;
  #askedMs = -Infinity;
  /** Since when only leaders with stale (lower) epochs have answered. */
  #deposedSinceMs: number | undefined;
  /** The time of the first call of `ask`, and of the last. An earlier agent may have vouched for any host until the first. */
  #firstTurnMs = Infinity;
  #turnMs = -Infinity;
  /** When this host last vouched for others. Infinity stands for the time of the next call of `ask`. */
  readonly #vouchedForMs = new Map<string, number>();
  #round = 0;
  readonly #rounds = new Map<number, Round>();

  /**
   * @param memory the state on disk; undefined if there is none
   * @param isSameBoot whether the machine has not been rebooted since that was written. After a reboot the
   *   last changes may be missing on disk, so this host vouches for none until a leader has told it again
   *   which hosts it must withhold.
   */
  constructor(node: string, memory: LeaseMemory | undefined, isSameBoot: boolean) {
    this.#node = node;
    const kept = memory ?? NOTHING;
    this.#memory = isSameBoot ? kept : { ...kept, withheld: undefined };
    this.#stored = this.#memory;
  }

  /**
   * Until when containers may run; Infinity means without limit. Undefined means that this agent does not know yet.
   */
  get deadlineMs(): number | undefined {
    return this.#deadlineMs;
  }
  get leaseMs(): number {
    return this.#memory.leaseMs;
  }

  /** State to be written to disk before a leader is told of it; undefined if the disk has everything. */
  get unstored(): LeaseMemory | undefined {
    return this.#memory === this.#stored ? undefined : this.#memory;
  }
  /** Records that this state is safely on disk. */
  stored(memory: LeaseMemory): void {
    this.#stored = memory;
  }
  /** Returns the versions that the next report or beat confirms to the leader: only those that are on disk. */
  get known(): LeaseKnown {
    const { voters, withheld } = this.#stored;
    const isConfirmed = this.#memory.withheld !== undefined && !this.#isBoundByVouch;
    return {
      votersVersion: this.#memory.voters === undefined ? 0 : (voters?.version ?? 0),
      withheldEpoch: isConfirmed ? (withheld?.epoch ?? 0) : 0,
      withheldVersion: isConfirmed ? (withheld?.version ?? 0) : 0,
    };
  }

  /** Whether this host may have given a withheld host a vouch that lasts longer than a leader would wait from now on. */
  get #isBoundByVouch(): boolean {
    const { leaseMs, withheld } = this.#stored;
    const longerMs = LONG_VOUCH_MS - vouchMs(leaseMs);
    const isRecent = (node: string): boolean =>
      (this.#vouchedForMs.get(node) ?? this.#firstTurnMs) + longerMs > this.#turnMs;
    return longerMs > 0 && withheld?.nodes.some(isRecent) === true;
  }

  /** Takes over the deadline that the host's fence still has from an earlier agent. */
  inherit(deadlineMs: number): void {
    if (this.#deadlineMs !== undefined) return;
    this.#deadlineMs = deadlineMs;
    this.#isInherited = true;
  }

  /**
   * Takes a leader's answer. Returns false if it must be ignored, since that leader was deposed and does not
   * know it yet.
   */
  granted(sentMs: number, grant: Grant): boolean {
    if (grant.leaderEpoch !== 0 && grant.leaderEpoch < this.#memory.leaderEpoch) {
      this.#deposedSinceMs ??= sentMs;
      if (sentMs - this.#deposedSinceMs < NEW_LOG_MS) return false;
      this.#memory = NOTHING;
    }
    this.#deposedSinceMs = undefined;
    const leaseMs = grant.fencing ? grant.leaseMs : 0;
    const untilMs = leaseMs === 0 ? Infinity : sentMs + leaseMs;
    // A lease that has become shorter takes effect at once, as it does for the leader.
    const isSame = leaseMs === this.#memory.leaseMs && this.#deadlineMs !== Infinity && !this.#isInherited;
    this.#isInherited = false;
    this.#deadlineMs = isSame ? Math.max(untilMs, this.#deadlineMs ?? -Infinity) : untilMs;
    this.#answeredMs = Math.max(this.#answeredMs, sentMs);
    const next = this.#learn(grant, leaseMs);
    // Vouches of former voters must not be added to those of the new ones.
    if (next.voters?.version !== this.#memory.voters?.version) this.#rounds.clear();
    if (!isEqual(next, this.#memory)) this.#memory = next;
    return true;
  }

  #learn({ leaderEpoch, lease }: Grant, leaseMs: number): LeaseMemory {
    // A leader that knows no voters restarts containers elsewhere without asking them.
    if (lease === undefined) return { leaseMs, leaderEpoch };
    const { voters: told, votersVersion, withheld, withheldListed, withheldVersion } = lease;
    const known = this.#memory;
    const list = { epoch: leaderEpoch, version: withheldVersion, nodes: withheld };
    let { voters } = known;
    if (votersVersion === 0) voters = undefined;
    else if (told !== undefined && told.version > (voters?.version ?? 0)) voters = told;
    return {
      leaseMs,
      leaderEpoch,
      voters,
      withheld: withheldListed && isNewer(list, known.withheld ?? NO_LIST) ? list : known.withheld,
    };
  }

  /** Whether this host must send beats, so that an outage of half the lease could still begin now and do no harm. */
  needsBeat(nowMs: number): boolean {
    const { leaseMs } = this.#memory;
    const afterMs = Math.max(OVERDUE_MS, leaseMs / 2 - RECONNECT_MS);
    return this.#isQuiet(nowMs) || (leaseMs > 0 && nowMs - this.#answeredMs >= afterMs);
  }

  /** Whether no leader has answered for so long that this host asks the voters. */
  #isQuiet(nowMs: number): boolean {
    const { leaseMs } = this.#memory;
    return leaseMs > 0 && nowMs - this.#answeredMs >= leaseMs * QUIET_PART;
  }

  /**
   * Returns a question when one is due, to be sent to each of its voters; their answers name its round. Call
   * this several times a second.
   */
  ask(nowMs: number): Question | undefined {
    this.#turnMs = nowMs;
    this.#firstTurnMs = Math.min(this.#firstTurnMs, nowMs);
    for (const [node, atMs] of this.#vouchedForMs)
      if (atMs === Infinity) this.#vouchedForMs.set(node, nowMs);
      else if (nowMs - atMs > LONG_VOUCH_MS) this.#vouchedForMs.delete(node);
    const { leaseMs } = this.#memory;
    const voters = this.#memory.voters?.nodes ?? [];
    const pauseMs = Math.min(LONGEST_PAUSE_MS, vouchMs(leaseMs) / QUESTIONS_PER_VOUCH);
    if (!this.#isQuiet(nowMs) || voters.length === 0 || nowMs - this.#askedMs < pauseMs) return undefined;
    this.#askedMs = nowMs;
    this.#round += 1;
    for (const [round, { askedMs }] of this.#rounds)
      if (nowMs - askedMs >= vouchMs(leaseMs)) this.#rounds.delete(round);
    this.#rounds.set(this.#round, { askedMs: nowMs, vouched: new Map() });
    // A voter may vouch for itself. Before a leader restarts its containers elsewhere, it forbids so many of
    // the other voters to vouch that this one vouch is not enough.
    if (voters.includes(this.#node)) this.vouched(this.#round, this.#node, true);
    return {
      round: this.#round,
      voters: voters.filter((name) => name !== this.#node),
      clearedBy: this.#clearedBy(nowMs),
    };
  }

  #clearedBy(nowMs: number): ListVersion {
    const { withheld } = this.#memory;
    if (withheld === undefined || withheld.nodes.includes(this.#node)) return NO_LIST;
    if (nowMs - this.#answeredMs >= CLEARED_MS) return NO_LIST;
    return { epoch: withheld.epoch, version: withheld.version };
  }

  /** Records that a voter has vouched for this host in answer to the question of that round. */
  vouched(number: number, voter: string, isLong = false): void {
    const { leaseMs } = this.#memory;
    const voters = this.#memory.voters?.nodes ?? [];
    const round = this.#rounds.get(number);
    if (round === undefined || !voters.includes(voter)) return;
    round.vouched.set(voter, Math.max(vouchMs(leaseMs), isLong ? Math.min(LONG_VOUCH_MS, leaseMs) : 0));
    const lasting = [...round.vouched.values()].sort((one, other) => other - one);
    const forMs = lasting[quorum(voters.length) - 1];
    if (forMs !== undefined)
      this.#deadlineMs = Math.max(this.#deadlineMs ?? -Infinity, round.askedMs + forMs);
  }

  /** Returns a readable explanation of why the containers were frozen. */
  whyEnded(nowMs: number): string {
    if (this.#answeredMs === -Infinity) return "its agent was not running when the lease ended";
    const silence = `no leader had answered for ${Math.round((nowMs - this.#answeredMs) / 1_000)} s`;
    const voters = this.#memory.voters?.nodes ?? [];
    if (voters.length === 0) return `${silence}, and there are no voters to ask`;
    const heard = Math.max(0, ...[...this.#rounds.values()].map(({ vouched }) => vouched.size));
    return `${silence}, and only ${heard} of ${voters.length} voters vouched for it (${quorum(voters.length)} needed)`;
  }

  /**
   * Returns whether this host vouches for another one, whose identity has been verified.
   *
   * @param clearedBy see Question. This host may never receive that list itself: the leader can fail a moment later
   */
  vouchesFor(node: string, clearedBy: ListVersion = NO_LIST): boolean {
    const { withheld } = this.#memory;
    if (withheld?.nodes.includes(node) === true && isNewer(clearedBy, withheld)) {
      // Keep the list's version. If a leader withholds the node again, it does so in a list that is newer
      // than the clearance, and it relies on this host only after this host has confirmed that list.
      const nodes = withheld.nodes.filter((name) => name !== node);
      this.#memory = { ...this.#memory, withheld: { ...withheld, nodes } };
    }
    // Until a new list is on disk, the old one counts as well: hosts that it adds are withheld at once, and
    // those that it drops stay withheld until then.
    const vouches = [this.#memory, this.#stored].every(
      (known) => known.withheld !== undefined && !known.withheld.nodes.includes(node),
    );
    if (vouches) this.#vouchedForMs.set(node, Infinity);
    return vouches;
  }
}

const isEqual = (a: LeaseMemory, b: LeaseMemory): boolean =>
  a.leaseMs === b.leaseMs &&
  a.leaderEpoch === b.leaderEpoch &&
  a.voters?.version === b.voters?.version &&
  a.withheld?.epoch === b.withheld?.epoch &&
  a.withheld?.version === b.withheld?.version;
