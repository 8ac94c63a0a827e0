/** Writes calls into the audit trail of the replicated log, and into the API's own log. */

import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";

import type { Logger } from "pino";

import { GodwitError } from "../../../shared/error.ts";
import { EMPTY_TRAIL, type Trail, weightOf } from "../../../proto/contract/audit-trail.ts";
import { AuditRecord, type CallEnded } from "../../../proto/gen/godwit/v1/access.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import type { Caller } from "../access/callers.ts";
import type { CallName } from "../access/policy.ts";
import { aboutOf } from "./about.ts";

const RETRY_MS = 1_000;
const FLUSH_MS = 2_000;
const MAX_ERROR_LENGTH = 300;
/** Denied calls cost their caller nothing. Without this limit, it could use them to push its other records out of its share. */
const DENIALS_A_MINUTE = 30;
/** The records of one name may take this much of the schedulers' memory while they wait for the archive. */
const MAX_WAITING_BYTES = 8 * 2 ** 20;

type Writing = Pick<Scheduler, "access" | "leads" | "state">;

export type Call = Pick<AuditRecord, "about" | "call" | "from" | "who">;

export interface OpenCall {
  /** Resolves when the start of the call is recorded in the log. */
  readonly stored: Promise<void>;
  /** Notes that the call has proposed a change. */
  readonly onChange: () => void;
  end(error?: GodwitError): void;
}

const outcomeOf = (error: GodwitError | undefined): Omit<CallEnded, "id"> => ({
  result: error?.code ?? "ok",
  error: error?.message.slice(0, MAX_ERROR_LENGTH).toWellFormed() ?? "",
});
const newId = (): string => randomBytes(8).toString("hex");

export class AuditWriter {
  readonly #scheduler: Writing;
  readonly #logger: Logger;
  readonly #ending = new Set<Promise<unknown>>();
  #denials = { minute: 0, counts: new Map<string, number>() };

  constructor(scheduler: Writing, logger: Logger) {
    this.#scheduler = scheduler;
    this.#logger = logger;
  }

  describe(call: CallName, request: unknown): string {
    return aboutOf(call, request, (id) => this.#scheduler.state().containers[id]?.spec?.name);
  }

  /** @throws GodwitError `unavailable` if the archive does not keep up with this caller, unless that is root */
  begin(call: Call, { credential, revoked }: Pick<Caller, "credential" | "revoked">): OpenCall {
    if (credential.kind !== "root" && this.#isBehind(call.who))
      throw new GodwitError(
        "unavailable",
        `the audit trail has not stored the earlier calls of ${call.who} yet; try again in a moment`,
      );
    const id = newId();
    const stored = this.#record({ ...call, id });
    const { epoch } = this.#scheduler.state();
    let isUnsure = false;
    stored.catch(() => (isUnsure = true)); // not every call waits for it
    let hasChanged = false;
    return {
      stored,
      onChange: () => (hasChanged = true),
      end: (error) => {
        const outcome = outcomeOf(error);
        this.#logger.info({ ...call, ...outcome }, "call");
        // A call that has changed something, or that lost its right half way, always keeps its record.
        const isRefusal = error?.code === "denied" && !hasChanged && !revoked.signal.aborted;
        const withdrawn = isRefusal && !this.#countDenial(call.who) ? true : undefined;
        const ending = this.#end({ id, ...outcome, withdrawn }).catch((failure: unknown) => {
          // If the call's start never reached the log, write a whole record. After an election, it may have been closed instead.
          const isMissing = isUnsure && GodwitError.from(failure).code === "not-found";
          if (!isMissing || this.#scheduler.state().epoch !== epoch) throw failure;
          return this.#record({ ...call, ...outcome, id });
        });
        this.#track(ending);
      },
    };
  }

  denied(call: Call, error: GodwitError): void {
    const outcome = outcomeOf(error);
    this.#logger.info({ ...call, ...outcome }, "call");
    if (this.#countDenial(call.who) && !this.#isBehind(call.who))
      this.#track(this.#record({ ...call, ...outcome, id: newId() }));
  }

  /** Returns whether the refusal is still to be recorded. */
  #countDenial(who: string): boolean {
    const minute = Math.floor(performance.now() / 60_000);
    if (minute !== this.#denials.minute) this.#denials = { minute, counts: new Map() };
    const count = (this.#denials.counts.get(who) ?? 0) + 1;
    this.#denials.counts.set(who, count);
    return count <= DENIALS_A_MINUTE;
  }

  #isBehind(who: string): boolean {
    const { ended, open }: Trail = this.#scheduler.state().audit ?? EMPTY_TRAIL;
    const add = (sum: number, one: AuditRecord): number => (one.who === who ? sum + weightOf(one) : sum);
    return ended.reduce(add, open.reduce(add, 0)) > MAX_WAITING_BYTES;
  }

  #record(record: Call & Partial<AuditRecord>): Promise<void> {
    return this.#scheduler.access.beginCall(AuditRecord.create(record));
  }

  /** Resolves when the results of the calls that have ended by now are in the log, or if that takes long. */
  async flushed(): Promise<void> {
    await Promise.race([Promise.all(this.#ending), delay(FLUSH_MS, undefined, { ref: false })]);
  }

  #track(writing: Promise<void>): void {
    const done: Promise<unknown> = writing
      .catch((error: unknown) =>
        this.#logger.debug({ err: error }, "a call's result is not in the audit trail"),
      )
      .then(() => this.#ending.delete(done));
    this.#ending.add(done);
  }

  /** If this scheduler stops leading, the next one's election closes the record. */
  async #end(end: CallEnded): Promise<void> {
    for (;;) {
      try {
        return await this.#scheduler.access.endCall(end);
      } catch (error) {
        if (!GodwitError.from(error).retryable || !this.#scheduler.leads) throw error;
      }
      await delay(RETRY_MS, undefined, { ref: false });
    }
  }
}
