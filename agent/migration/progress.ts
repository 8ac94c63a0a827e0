/** Collects this host's reports to the leader about one migration. */

import type { ErrorCode, GodwitError } from "../../shared/error.ts";
import { MigrationPhase, type MigrationReport, Role } from "../../proto/gen/godwit/v1/agent.ts";
import {
  type BlackoutStep,
  type CopyProgress,
  type MigrationForecast,
  MigrationFigures,
} from "../../proto/gen/godwit/v1/spec.ts";
import type { Step } from "./steps.ts";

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
