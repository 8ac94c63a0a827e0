/**
 * Keeps the list of hosts that the voters are asked not to vouch for, and what each voter has confirmed of it
 * to this leader.
 *
 * A voter that has confirmed a version of the list has stored it on its disk, and vouches for none of the
 * hosts on it until a leader sends a newer list without them. So the containers of a lost host may be started
 * elsewhere when two things are certain: enough voters have confirmed, so that the others are too few to let
 * the host go on, and earlier vouches have ended.
 */

import { withholders } from "../../../proto/contract/vouching.ts";
import type { LeaseKnown } from "../../../proto/gen/godwit/v1/agent.ts";
import type { VoterSets } from "../../../proto/gen/godwit/v1/log.ts";

/** The voter withholds every host on the list's `version` from `atMs` on. */
interface Confirmation {
  readonly version: number;
  readonly atMs: number;
}

/** Tells which voters have agreed not to vouch for a host. */
export interface Withheld {
  /** Voters other than the host. */
  readonly others: readonly string[];
  /** The members of `others` that have confirmed. */
  readonly confirmed: readonly string[];
  /** Number of voters that have to confirm. */
  readonly needed: number;
  /** When enough had confirmed; undefined while they have not. */
  readonly sinceMs: number | undefined;
}

export class Withholding {
  readonly #epoch: number;
  /** Of a voter's confirmations that are older than this, in milliseconds, only the newest is kept. */
  readonly #settleMs: number;
  /** Version of the list that first contained each host. */
  readonly #since = new Map<string, number>();
  #version = 1;
  /** Confirmations of each voter, the oldest first. */
  readonly #confirmations = new Map<string, Confirmation[]>();
  /** Version of the voters that each host knows. */
  readonly #votersKnown = new Map<string, number>();

  constructor(epoch: number, settleMs: number) {
    this.#epoch = epoch;
    this.#settleMs = settleMs;
  }

  get version(): number {
    return this.#version;
  }
  get hosts(): string[] {
    return [...this.#since.keys()];
  }
  votersKnownTo(host: string): number {
    return this.#votersKnown.get(host) ?? 0;
  }
  hasNewest(known: LeaseKnown): boolean {
    return known.withheldEpoch === this.#epoch && known.withheldVersion === this.#version;
  }

  /** Replaces the list by these hosts. */
  set(hosts: readonly string[]): void {
    const wanted = new Set(hosts);
    const more = hosts.filter((host) => !this.#since.has(host));
    const fewer = this.hosts.filter((host) => !wanted.has(host));
    if (more.length + fewer.length === 0) return;
    this.#version += 1;
    for (const host of fewer) this.#since.delete(host);
    for (const host of more) this.#since.set(host, this.#version);
  }
  /** Takes a host off the list because a leader has heard it again, or because it was removed. */
  release(host: string): void {
    if (this.#since.delete(host)) this.#version += 1;
  }

  /** Takes in what a host has said in an accepted report or beat. */
  hear(host: string, { votersVersion, withheldEpoch, withheldVersion }: LeaseKnown, nowMs: number): void {
    this.#votersKnown.set(host, votersVersion);
    // A confirmation to another leader does not count here. Earlier ones to this leader remain valid.
    if (withheldEpoch !== this.#epoch) return;
    let list = this.#confirmations.get(host);
    if (list === undefined) this.#confirmations.set(host, (list = []));
    const newest = list.at(-1)?.version ?? 0;
    // Messages may overtake each other, so older versions are ignored.
    if (withheldVersion > newest && withheldVersion <= this.#version)
      list.push({ version: withheldVersion, atMs: nowMs });
    while ((list[1]?.atMs ?? Infinity) <= nowMs - this.#settleMs) list.shift();
  }
  /** Drops everything about a host that is no longer a member of the cluster. */
  forget(host: string): void {
    this.release(host);
    this.#confirmations.delete(host);
    this.#votersKnown.delete(host);
  }

  of(host: string, voters: readonly string[]): Withheld {
    const since = this.#since.get(host) ?? Infinity;
    const others = voters.filter((voter) => voter !== host);
    const confirmed = others
      .flatMap((voter) => {
        const first = this.#confirmations.get(voter)?.find(({ version }) => version >= since);
        return first === undefined ? [] : { voter, atMs: first.atMs };
      })
      .toSorted((a, b) => a.atMs - b.atMs);
    const needed = withholders(voters.length);
    const sinceMs = confirmed[needed - 1]?.atMs;
    return { others, confirmed: confirmed.map(({ voter }) => voter), needed, sinceMs };
  }

  /**
   * Returns since when neither the present nor the previous voters can vouch for the host;
   * undefined while they can.
   */
  sinceMs(host: string, { nodes, previous }: VoterSets): number | undefined {
    const times = [nodes, previous]
      .filter((voters) => voters.length > 0)
      .map((voters) => this.of(host, voters).sinceMs);
    return times.every((time) => time !== undefined) ? Math.max(-Infinity, ...times) : undefined;
  }
}
