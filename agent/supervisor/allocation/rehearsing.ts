/** Tests whether CRIU can dump a container, before anybody wants to move it. */

import { FOUND_BY_TRYING } from "../../../proto/contract/blockers.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { Blocker } from "../../../proto/gen/godwit/v1/spec.ts";
import type { InitProcess } from "../../model/record.ts";
import {
  afterRehearsal,
  beginCourse,
  DUMPED,
  mayPass,
  obstacleOf,
  type RehearsalCourse,
  type RehearsalOutcome,
} from "../../model/rehearsal-course.ts";
import { blocker } from "../../migration/preflight/unsupported.ts";
import { expectedBlackoutMs } from "../../migration/rehearsal/expected-blackout.ts";
import { rehearseDump } from "../../migration/rehearsal/rehearse.ts";
import type { RecordedContainer } from "./container.ts";

/**
 * A rehearsal is put off if it would probably freeze the container for longer than this: nobody has asked for
 * the rehearsal, so nobody should notice it.
 */
const LONGEST_EXPECTED_MS = 100;
/** A rehearsal times out after this multiple of LONGEST_EXPECTED_MS. */
const PATIENCE = 2;

interface Asked {
  /** Longest time for which the container may be frozen, if less than usual; 0 means the usual limit. */
  readonly budgetMs: number;
  readonly told: PromiseWithResolvers<RehearsalOutcome>;
}

/**
 * Rehearsals of one container's dump: they are requested from outside, run as a step, and their results are kept.
 */
export class Rehearsing {
  readonly #container: RecordedContainer;
  #asked: Asked | undefined;
  #known: { readonly init: InitProcess; course: RehearsalCourse } | undefined;

  constructor(container: RecordedContainer) {
    this.#container = container;
  }

  get isAsked(): boolean {
    return this.#asked !== undefined;
  }

  /** Resolves when no rehearsal is requested or under way. */
  get over(): Promise<unknown> {
    return this.#asked?.told.promise ?? Promise.resolve();
  }

  /**
   * When the next rehearsal is due, by performance.now(). Infinity means that CRIU can dump the container, or
   * that it does not run.
   */
  get dueAtMs(): number {
    return this.#course()?.dueAtMs ?? Infinity;
  }

  /** Returns the reason why CRIU has refused the container several times in a row; empty if there is none. */
  get obstacles(): readonly Blocker[] {
    const course = this.#course();
    const reason = course === undefined ? undefined : obstacleOf(course);
    return reason === undefined ? [] : [blocker(FOUND_BY_TRYING, reason, "", mayPass(reason))];
  }

  /** Requests a rehearsal as the container's next step, if nothing else is to be done. */
  ask(budgetMs: number): Promise<RehearsalOutcome> {
    this.#asked ??= { budgetMs, told: Promise.withResolvers() };
    return this.#asked.told.promise;
  }

  /** Records that CRIU refused the dump in a move. A rehearsal soon tests whether the refusal is permanent. */
  refusedInMove(reason: string): void {
    this.#learn({ kind: "refused", reason });
  }

  /** Puts off a requested rehearsal, since something else is to be done. */
  putOff(why: string): void {
    if (this.isAsked) this.#end({ kind: "put-off", why });
  }

  async take(signal: AbortSignal): Promise<void> {
    const { logger } = this.#container;
    let outcome: RehearsalOutcome;
    let standstillMs = 0;
    try {
      outcome = await this.#rehearse(signal, (ms) => (standstillMs = ms));
    } catch (error) {
      const { code, message } = GodwitError.from(error);
      outcome = code === "refused" ? { kind: "refused", reason: message } : { kind: "put-off", why: message };
    }
    logger.info({ rehearsal: { ...outcome, standstillMs } }, "rehearsed the container's dump");
    this.#end(outcome);
  }

  async #rehearse(signal: AbortSignal, frozenFor: (ms: number) => void): Promise<RehearsalOutcome> {
    const { host, record, runtime } = this.#container;
    const budgets = [this.#asked?.budgetMs ?? 0, record?.spec.blackoutBudgetMs ?? 0].filter((ms) => ms > 0);
    const budgetMs = Math.min(...budgets);
    const expectedMs = await expectedBlackoutMs(host, runtime, signal);
    if (expectedMs > Math.min(LONGEST_EXPECTED_MS, budgetMs))
      return { kind: "put-off", why: `it would be frozen for about ${Math.ceil(expectedMs)} ms` };
    using pause = host.exec().pause(runtime.id);
    if (pause === undefined)
      return { kind: "put-off", why: 'a "godwit exec" session or a health check is in progress' };
    let standstillMs = 0;
    await rehearseDump({
      host,
      runtime,
      record: () => this.#container.record,
      limitMs: Math.min(PATIENCE * LONGEST_EXPECTED_MS, budgetMs),
      signal,
      frozenFor: (ms) => frozenFor((standstillMs = ms)),
      setStatus: (status) =>
        status.kind === "running" ? this.#container.found(status) : this.#container.setStatus(status),
    });
    return { kind: "passed", standstillMs };
  }

  #learn(outcome: RehearsalOutcome): void {
    const course = this.#course();
    if (this.#known !== undefined && course !== undefined)
      this.#known.course = afterRehearsal(course, outcome, performance.now());
  }

  #end(outcome: RehearsalOutcome): void {
    this.#learn(outcome);
    const asked = this.#asked;
    this.#asked = undefined;
    // An obstacle that was known before still holds if the rehearsal was put off.
    const known = outcome.kind === "put-off" ? this.obstacles[0] : undefined;
    asked?.told.resolve(known === undefined ? outcome : { kind: "refused", reason: known.reason });
  }

  /** Returns the results for the present init process; a new process begins without any. */
  #course(): RehearsalCourse | undefined {
    const { status } = this.#container;
    if (status?.kind !== "running" && status?.kind !== "frozen") return undefined;
    const { init } = status;
    if (this.#known?.init.pid !== init.pid || this.#known.init.startTicks !== init.startTicks)
      this.#known = { init, course: beginCourse(performance.now()) };
    if (status.kind === "running" && status.dumped === true) this.#known.course = DUMPED;
    return this.#known.course;
  }
}
