/**
 * Records when the host's fence froze containers, until a leader has written that to its log. The records are
 * kept in a file, since the agent may have been restarted by the time a leader answers again.
 */

import { randomBytes } from "node:crypto";

import type { Logger } from "pino";

import { Standstill } from "../../proto/gen/godwit/v1/log.ts";
import { readIfExists } from "../../shared/files/missing.ts";
import { replaceFileSync } from "../../shared/files/replace-file.ts";

/** Largest number of records kept; the oldest are dropped first. */
const MAX_KEPT = 64;
/** Largest number of records in one report. */
const MAX_TOLD = 16;
const MAX_NAMED = 64;
const MAX_WORDS = 256;

export class FreezeLog {
  readonly #path: string;
  #all: readonly Standstill[] = [];

  constructor(stateDir: string, logger: Pick<Logger, "warn">) {
    this.#path = `${stateDir}/standstills.json`;
    try {
      this.#all = read(this.#path);
    } catch (error) {
      // The records only inform people, so the lease must not depend on them.
      logger.warn(
        { err: error, path: this.#path },
        "could not read the fence's earlier freezes; they are not reported",
      );
    }
  }

  /** The oldest records that no leader has written to its log yet, for the next report. */
  get untold(): Standstill[] {
    return this.#all.slice(0, MAX_TOLD);
  }

  add(terms: {
    readonly endedAtMs: number;
    readonly lastedMs: number;
    readonly reason: string;
    readonly containerIds: readonly string[];
  }): void {
    const { containerIds, endedAtMs, reason } = terms;
    const lastedMs = Math.max(0, Math.round(terms.lastedMs));
    const standstill: Standstill = {
      id: randomBytes(8).toString("hex"),
      beganAtMs: Math.max(0, Math.round(endedAtMs - lastedMs)),
      lastedMs,
      reason: reason.slice(0, MAX_WORDS),
      containers: containerIds.length,
      containerIds: containerIds.slice(0, MAX_NAMED),
    };
    this.#keep([...this.#all, standstill].slice(-MAX_KEPT));
  }

  /** Drops the records that a leader has written to its log. */
  recorded(ids: readonly string[]): void {
    if (ids.length === 0) return;
    const left = this.#all.filter(({ id }) => !ids.includes(id));
    if (left.length < this.#all.length) this.#keep(left);
  }

  #keep(all: readonly Standstill[]): void {
    this.#all = all;
    try {
      replaceFileSync(this.#path, JSON.stringify(all.map((one) => Standstill.toJSON(one))), "unsynced");
    } catch {
      // The disk may be full. This agent still reports the freezes; only an agent started later does not know them.
    }
  }
}

function read(path: string): Standstill[] {
  // A power cut can leave the file empty.
  const all = JSON.parse(readIfExists(path) || "[]") as unknown[];
  return all.map((one) => Standstill.fromJSON(one)).slice(-MAX_KEPT);
}
