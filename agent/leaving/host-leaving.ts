/**
 * Takes this host through a shutdown or a notice. The leader moves containers away for as long as there is time. The
 * host saves the rest by its own clock, because the leader may be gone by then.
 */

import type { Logger } from "pino";

import {
  BOOT_GRACE_MS,
  savingReserveMs,
  USUAL_DEADLINE_SECONDS,
  type Staying,
} from "../../proto/contract/leaving.ts";
import type { Report, ReportReply } from "../../proto/gen/godwit/v1/agent.ts";
import { LeavingStage, ShutdownKind, type ShutdownQuestion } from "../../proto/gen/godwit/v1/leaving.ts";

const TICK_MS = 250;
/** A shutdown waits this long for a leader. That covers an election, and ends before the lease does. */
const LEADER_PATIENCE_MS = 12_000;
/** When everything is saved, a silent leader is waited for only this long. */
const FAREWELL_MS = 4_000;

/** The host is off at `goneAtMs`, by performance.now(). It had `totalMs` from the announcement. */
export interface Deadline {
  readonly goneAtMs: number;
  readonly totalMs: number;
}

/** The persisted progress of a shutdown, for the next agent of this host. */
export interface LeavingMemo {
  /** The incarnation of the host that is going down. Empty: its agent was stopped, so the shutdown is complete. */
  readonly incarnation: string;
  readonly isSaving: boolean;
  readonly shutdown?: ShutdownQuestion & { readonly beganAtMs: number };
}

export interface LeavingContainers {
  running(): Staying;
  /** Saves or stops the containers, and starts none. It is called repeatedly, and returns whether the host may go. */
  goDown(deadline: Deadline): boolean;
  /** Lets containers start again, and wakes the saved ones. */
  stayUp(): void;
}

export interface LeavingSurroundings {
  readonly incarnation: string;
  readonly containers: LeavingContainers;
  /** `write` must not throw. Undefined means that there is no memo. */
  readonly memo: { read(): LeavingMemo | undefined; write(memo: LeavingMemo | undefined): void };
  /** Triggers a report to the leader. */
  readonly changed: () => void;
  readonly logger: Pick<Logger, "info">;
}

export class HostLeaving implements Disposable {
  /** Whether the host has said that it shuts down, even if the cluster does not drain such hosts. */
  isShuttingDown = false;
  readonly #around: LeavingSurroundings;
  #stage: LeavingStage = LeavingStage.UNSPECIFIED;
  /** `beganAtMs` is by the wall clock, which the next agent shares. */
  #shutdown: (NonNullable<LeavingMemo["shutdown"]> & { readonly sinceMs: number }) | undefined;
  #terms: (Deadline & { readonly isDrained: boolean; readonly mayGo: boolean }) | undefined;
  /** A notice that was given on this host counts here until a leader's answers include it. */
  #ownNotice: (Deadline & { acceptedAtMs?: number }) | undefined;
  /** The cluster's setting. An agent that no leader has answered yet assumes that of a new cluster. */
  #shutdownMs = USUAL_DEADLINE_SECONDS * 1_000;
  #heardAtMs = performance.now();
  readonly #bootedAtMs: number = -Infinity;
  #timer: NodeJS.Timeout | undefined;

  /** Create this before the containers get their first orders, which would wake the saved ones. */
  constructor(around: LeavingSurroundings) {
    this.#around = around;
    const memo = around.memo.read();
    if (memo === undefined) return;
    if (memo.incarnation !== around.incarnation) {
      this.#bootedAtMs = performance.now();
      around.memo.write(undefined);
    } else if (memo.shutdown !== undefined) {
      this.isShuttingDown = true;
      const passedMs = Math.max(0, Date.now() - memo.shutdown.beganAtMs);
      this.#shutdown = { ...memo.shutdown, sinceMs: performance.now() - passedMs };
      this.#stage = memo.isSaving ? LeavingStage.SAVING : LeavingStage.MOVING;
      this.#tick();
    }
  }

  /** The earliest of the deadlines; undefined means that the host is not leaving. */
  get deadline(): Deadline | undefined {
    const totalMs = this.#shutdownMs || USUAL_DEADLINE_SECONDS * 1_000;
    const own = this.#shutdown && { goneAtMs: this.#shutdown.sinceMs + totalMs, totalMs };
    return [own, this.#terms, this.#ownNotice]
      .filter((one) => one !== undefined)
      .sort((a, b) => a.goneAtMs - b.goneAtMs)[0];
  }

  get leftMs(): number {
    return Math.max(0, Math.floor((this.deadline?.goneAtMs ?? 0) - performance.now()));
  }

  get isSaved(): boolean {
    return this.#stage === LeavingStage.SAVED;
  }

  /** Whether the shutdown may go on. */
  get mayGo(): boolean {
    const isAlone = performance.now() - this.#heardAtMs >= FAREWELL_MS;
    return this.leftMs === 0 || (this.isSaved && (this.#terms?.mayGo === true || isAlone));
  }

  /** Begins a shutdown, unless one has begun. Returns false if the cluster does not drain hosts that shut down. */
  shutDown({ isControl, kind }: ShutdownQuestion): boolean {
    this.isShuttingDown = true;
    if (this.#shutdown !== undefined) return true;
    if (this.#shutdownMs === 0 && this.deadline === undefined) return false;
    this.#shutdown = { isControl, kind, beganAtMs: Date.now(), sinceMs: performance.now() };
    // The leader has let the host go after a notice, and has yet to learn that it is a control machine.
    if (this.#terms !== undefined) this.#terms = { ...this.#terms, mayGo: false };
    this.#remember();
    this.#tick();
    this.#around.changed();
    return true;
  }

  /** Takes a notice that was given on this host. The earlier of two counts. */
  notice(inMs: number): void {
    const goneAtMs = performance.now() + inMs;
    if (goneAtMs < (this.#ownNotice?.goneAtMs ?? Infinity)) this.#ownNotice = { goneAtMs, totalMs: inMs };
    this.#tick();
  }

  /** Whether a notice was given here that the leader does not know. */
  get hasUnheardNotice(): boolean {
    return this.#ownNotice !== undefined && this.#ownNotice.acceptedAtMs === undefined;
  }

  noticeAccepted(): void {
    if (this.#ownNotice !== undefined) this.#ownNotice.acceptedAtMs ??= performance.now();
  }

  dropNotice(): void {
    this.#ownNotice = undefined;
    this.#tick();
  }

  /** Takes in a leader's answer. Call this before its orders are followed. */
  hear({ leaving, shutdownDeadlineSeconds = 0 }: ReportReply, sentAtMs: number): void {
    this.#heardAtMs = performance.now();
    this.#shutdownMs = shutdownDeadlineSeconds * 1_000;
    this.#terms = leaving && { ...leaving, goneAtMs: sentAtMs + leaving.leftMs };
    if (sentAtMs >= (this.#ownNotice?.acceptedAtMs ?? Infinity)) this.#ownNotice = undefined;
    this.#tick();
  }

  report(): Pick<Report, "hasJustBooted" | "leaving"> {
    const { isControl = false, kind: shutdown = ShutdownKind.UNSPECIFIED } = this.#shutdown ?? {};
    const stage = this.#stage;
    return {
      ...(stage !== LeavingStage.UNSPECIFIED && {
        leaving: { stage, shutdown, isControl, leftMs: this.leftMs },
      }),
      ...(performance.now() - this.#bootedAtMs < BOOT_GRACE_MS && { hasJustBooted: true }),
    };
  }

  get #isSaving(): boolean {
    return this.#stage === LeavingStage.SAVING || this.#stage === LeavingStage.SAVED;
  }

  #isTimeToSave({ goneAtMs, totalMs }: Deadline): boolean {
    const nowMs = performance.now();
    if (this.#terms?.isDrained === true) return true;
    // Nobody moves containers if the leader is gone, or if the setting was turned off meanwhile.
    const isUnaided =
      nowMs - this.#heardAtMs >= LEADER_PATIENCE_MS || (this.#shutdownMs === 0 && !this.#terms);
    if (this.#shutdown !== undefined && isUnaided) return true;
    return nowMs >= goneAtMs - savingReserveMs(this.#around.containers.running(), totalMs);
  }

  #tick(): void {
    const { changed, containers, logger } = this.#around;
    const [before, wasSaving, { deadline }] = [this.#stage, this.#isSaving, this];
    if (deadline === undefined) {
      this.#stage = LeavingStage.UNSPECIFIED;
      if (wasSaving) containers.stayUp();
      clearInterval(this.#timer);
      this.#timer = undefined;
    } else {
      this.#timer ??= setInterval(() => this.#tick(), TICK_MS);
      if (!wasSaving && !this.#isTimeToSave(deadline)) this.#stage = LeavingStage.MOVING;
      else this.#stage = containers.goDown(deadline) ? LeavingStage.SAVED : LeavingStage.SAVING;
    }
    if (this.#stage === before) return;
    logger.info(
      { stage: this.#stage, leftMs: this.leftMs },
      deadline ? "this host goes down" : "this host stays up",
    );
    if (this.#isSaving !== wasSaving) this.#remember();
    changed();
  }

  #remember(): void {
    const { incarnation, memo } = this.#around;
    const shutdown = this.#shutdown;
    memo.write(
      shutdown || this.#isSaving
        ? { incarnation, isSaving: this.#isSaving, ...(shutdown && { shutdown }) }
        : undefined,
    );
  }

  /** systemd stops the agent after the shutdown's work. The next agent must not continue it, even with the same boot id. */
  [Symbol.dispose](): void {
    clearInterval(this.#timer);
    if (this.#shutdown !== undefined) this.#around.memo.write({ incarnation: "", isSaving: false });
  }
}
