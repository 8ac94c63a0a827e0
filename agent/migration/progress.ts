/** Collects this host's reports to the leader about one migration. */

import type { ErrorCode, GodwitError } from "../../shared/error.ts";
import { MigrationPhase, type MigrationReport, Role } from "../../proto/gen/godwit/v1/agent.ts";
import {
  type BlackoutStep,
  type CopyProgress,
  type MigrationForecast,
  MigrationFigures,
} from "../../proto/gen/godwit/v1/spec.ts";
import type { RoundTrips, Step } from "./steps.ts";

/** Phase, figures and error of one migration on this host. Changes of phase or progress wake the reporter. */
export class MigrationProgress {
  readonly id: string;
  readonly #containerId: string;
  readonly #role: Role;
  readonly #changed: () => void;
  #phase: MigrationPhase;
  #error = "";
  #figures = MigrationFigures.fromPartial({});
  #bytesDone = 0;
  #bytesTotal = 0;
  #forecast: MigrationForecast | undefined;
  #copy: CopyProgress | undefined;
  #errorCode: ErrorCode | undefined;
  #steps: BlackoutStep[] = [];
  #stepsBefore: BlackoutStep[] = [];
  #tracedUntil = 0;
  #roundTripsMs = 0;

  constructor(id: string, containerId: string, role: Role, phase: MigrationPhase, changed = (): void => {}) {
    this.id = id;
    this.#containerId = containerId;
    this.#role = role;
    this.#phase = phase;
    this.#changed = changed;
  }

  get failed(): boolean {
    return this.#phase === MigrationPhase.FAILED;
  }

  get phase(): MigrationPhase {
    return this.#phase;
  }

  /** The steps since the trace began. */
  get steps(): readonly BlackoutStep[] {
    return this.#steps;
  }

  /** When the last step ended, by performance.now(). A blackout ends there, so that its steps add up to it. */
  get tracedUntil(): number {
    return this.#tracedUntil;
  }

  /** The time of the steps that `ofWhich` has added. */
  get roundTripsMs(): number {
    return this.#roundTripsMs;
  }

  enter(phase: MigrationPhase): void {
    this.#phase = phase;
    this.#changed();
  }

  fail(error: GodwitError): void {
    this.#error = error.message;
    this.#errorCode = error.code;
    this.enter(MigrationPhase.FAILED);
  }

  giveUp(reason: string): void {
    this.#error = reason;
    this.enter(MigrationPhase.GIVEN_UP);
  }

  figures(known: Partial<MigrationFigures>): void {
    this.#figures = { ...this.#figures, ...known };
  }

  /** @param at when the move or this host's part of its blackout began, by performance.now() */
  beginTrace(at: number): void {
    if (this.#role === Role.SOURCE) this.#stepsBefore = this.#steps;
    this.#steps = [];
    this.#roundTripsMs = 0;
    this.#tracedUntil = at;
  }

  /** Runs a step. Its duration is all the time since the previous step, so that the trace has no gaps. */
  readonly step = async <T>(name: Step, work: () => Promise<T> | T): Promise<T> => {
    const result = await work();
    this.stepDone(name);
    return result;
  };

  stepDone(name: Step): void {
    const at = performance.now();
    this.#steps.push({ name, ms: at - this.#tracedUntil });
    this.#tracedUntil = at;
  }

  /** Shows this much of the last step as a step of its own. */
  ofWhich(name: RoundTrips, ms: number): void {
    const taken = this.#shortenLast(ms);
    this.#steps.push({ name, ms: taken });
    this.#roundTripsMs += taken;
  }

  /** Says that the last step had ended this long before this host heard of it. */
  endedEarlier(ms: number): void {
    this.#tracedUntil -= this.#shortenLast(ms);
  }

  #shortenLast(ms: number): number {
    const last = this.#steps.pop();
    if (last === undefined) return 0;
    this.#steps.push({ name: last.name, ms: Math.max(0, last.ms - ms) });
    return Math.min(ms, last.ms);
  }

  /** Records a forecast. It rests on samples and earlier moves, and on nothing that this copy has measured. */
  forecast(forecast: MigrationForecast): void {
    this.#forecast = forecast;
    this.#changed();
  }

  copying(copy: CopyProgress): void {
    this.#copy = copy;
    this.#changed();
  }

  estimate(bytesTotal: number): void {
    this.#bytesTotal = Math.round(bytesTotal);
    this.#changed();
  }

  sent(bytesDone: number): void {
    this.#bytesDone = bytesDone;
    this.#changed();
  }

  report(): MigrationReport {
    return {
      id: this.id,
      containerId: this.#containerId,
      role: this.#role,
      phase: this.#phase,
      error: this.#error,
      figures: this.#figures,
      bytesDone: this.#bytesDone,
      bytesTotal: this.#bytesTotal,
      forecast: this.#forecast,
      copy: this.#phase === MigrationPhase.COPYING ? this.#copy : undefined,
      errorCode: this.#errorCode,
      pageSession: 0,
      // Reports within the blackout are kept small.
      ...(this.#figures.blackoutMs > 0 && {
        steps: { list: this.#steps, before: { list: this.#stepsBefore } },
      }),
    };
  }
}
