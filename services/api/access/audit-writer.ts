/** Writes calls into the audit trail of the replicated log, and into the API's own log. */

import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";

import type { Logger } from "pino";

import { GodwitError } from "../../../shared/error.ts";
import { AuditRecord, type CallEnded } from "../../../proto/gen/godwit/v1/access.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";

const RETRY_MS = 1_000;
const FLUSH_MS = 2_000;
const MAX_ERROR_LENGTH = 300;
/** Without this limit, somebody without rights could push everything else out of the trail. */
const DENIALS_A_MINUTE = 30;

export type Call = Pick<AuditRecord, "about" | "call" | "from" | "who">;

export interface OpenCall {
  /** Resolves when the beginning is in the log. */
  readonly stored: Promise<void>;
  end(error?: GodwitError): void;
}

const outcomeOf = (error: GodwitError | undefined): Omit<CallEnded, "id"> => ({
  result: error?.code ?? "ok",
  error: error?.message.slice(0, MAX_ERROR_LENGTH).toWellFormed() ?? "",
});
const newId = (): string => randomBytes(8).toString("hex");

export class AuditWriter {
  readonly #scheduler: Pick<Scheduler, "access" | "leads">;
  readonly #logger: Logger;
  readonly #ending = new Set<Promise<unknown>>();
  #denials = { minute: 0, counts: new Map<string, number>() };

  constructor(scheduler: Pick<Scheduler, "access" | "leads">, logger: Logger) {
    this.#scheduler = scheduler;
    this.#logger = logger;
  }

  begin(call: Call): OpenCall {
    const { access } = this.#scheduler;
    const id = newId();
    const isKept = access.isSupported();
    const stored = isKept ? access.beginCall(AuditRecord.create({ ...call, id })) : Promise.resolve();
    stored.catch(() => undefined); // not every call waits for it
    return {
      stored,
      end: (error) => {
        const outcome = outcomeOf(error);
        this.#logger.info({ ...call, ...outcome }, "call");
        if (isKept) this.#track(this.#end({ id, ...outcome }));
      },
    };
  }

  denied(call: Call, error: GodwitError): void {
    const outcome = outcomeOf(error);
    this.#logger.info({ ...call, ...outcome }, "call");
    const minute = Math.floor(performance.now() / 60_000);
    if (minute !== this.#denials.minute) this.#denials = { minute, counts: new Map() };
    const count = (this.#denials.counts.get(call.who) ?? 0) + 1;
    this.#denials.counts.set(call.who, count);
    if (count <= DENIALS_A_MINUTE)
      this.#track(this.#scheduler.access.beginCall(AuditRecord.create({ ...call, ...outcome, id: newId() })));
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
