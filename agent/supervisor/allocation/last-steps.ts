/** Saves a container whose host goes down, or stops it if that fails, and keeps it from running again meanwhile. */

import { type DesiredAllocation, Role } from "../../../proto/gen/godwit/v1/agent.ts";
import { SleepCause, WakeCause } from "../../../proto/gen/godwit/v1/sleep.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { Step } from "../../model/next-step.ts";
import { mayResumeAlone, sleepOf } from "../../model/record.ts";
import type { RecordedContainer } from "./container.ts";
import type { CurrentStep } from "./current-step.ts";
import type { Sleeping } from "./sleeping.ts";

/** These steps would make the container run, or keep it from being saved. */
const PUT_OFF: readonly Step["kind"][] = [
  "start",
  "restore",
  "wake",
  "prepare-wake",
  "copy",
  "checkpoint",
  "rehearse",
  "errand",
  "give-up",
  "finish",
];
/** A save is retried once after a transient failure, such as a renewal of the lease during the save. */
const TRIES = 2;

export interface LastSurroundings {
  readonly currentStep: CurrentStep;
  readonly sleeping: Sleeping;
  readonly desired: () => DesiredAllocation | undefined;
  /** Makes the allocation decide its next step again. */
  readonly changed: () => void;
}

export class LastSteps {
  readonly #container: RecordedContainer;
  readonly #around: LastSurroundings;
  #saving: Promise<void> | undefined;
  #tries = 0;
  /** Why the container is stopped instead of saved. */
  stopsBecause: string | undefined;

  constructor(container: RecordedContainer, around: LastSurroundings) {
    this.#container = container;
    this.#around = around;
  }

  /** A container that has been switched to this host must run before it can be saved, and its source waits for that. */
  #isPutOff({ kind }: Step): boolean {
    const desired = this.#around.desired();
    const hasArrived = desired?.role === Role.OWNER && desired.migration?.switched === true;
    return PUT_OFF.includes(kind) && !(kind === "start" && hasArrived);
  }

  /** Returns the step to take instead of the usual one. */
  insteadOf(usual: Step): Step {
    const { runtime, status } = this.#container;
    if (usual.kind === "remove") return usual;
    if (this.stopsBecause !== undefined && status?.kind === "running") return { kind: "stop" };
    // A held container stays frozen, so this only corrects its record.
    if (runtime.cgroup.isHeld && status?.kind === "frozen" && mayResumeAlone(status)) return { kind: "thaw" };
    if (usual.kind !== "none" && !this.#isPutOff(usual)) return usual;
    return { kind: this.#around.sleeping.isDue(this.#around.desired()) ? "sleep" : "none" };
  }

  /** Aborts a step that is in the way. A wake goes on, and so does a move that may have sent everything. */
  interrupt(): void {
    const { currentStep } = this.#around;
    const { status } = this.#container;
    // A container that is halted for a cold move gets its whole grace period.
    const goesOn =
      status !== undefined && "sent" in status && (status.kind === "halted" || !mayResumeAlone(status));
    if (this.#isPutOff(currentStep.step) && currentStep.step.kind !== "wake" && !goesOn)
      currentStep.abort(new GodwitError("cancelled", "its host goes down"));
  }

  get isSaving(): boolean {
    return this.#saving !== undefined;
  }

  /** Whether the container runs, and neither a save nor a stop has begun. */
  get isOpen(): boolean {
    return this.#container.status?.kind === "running" && !this.isSaving && this.stopsBecause === undefined;
  }

  /** Whether CRIU may have thawed the container's cgroup. Its tasks are stopped all the same. */
  get isBeingDumped(): boolean {
    return this.#container.status?.kind === "frozen" && this.#around.currentStep.freezes;
  }

  /** Whether the host can go down without harm to the container. */
  get isAtRest(): boolean {
    const { host, status } = this.#container;
    const { kind } = this.#around.currentStep.step;
    if (status?.kind === "running" || status?.kind === "frozen" || kind === "sleep" || kind === "stop")
      return false;
    // Behind a closed fence, a step that would start processes makes no progress.
    return host.fence.isClosed || ["none", "wait", "listen", "receive"].includes(kind);
  }

  save(): void {
    if (this.#around.desired() === undefined)
      return this.stop("its agent has restarted, and no leader has given it the key since");
    this.#tries += 1;
    const saving = this.#around.sleeping
      .askToSleep(SleepCause.SHUTDOWN)
      .catch((error: unknown) => {
        const { code, message } = GodwitError.from(error);
        if (this.#saving === saving && (code !== "unavailable" || this.#tries >= TRIES)) this.stop(message);
      })
      .finally(() => {
        if (this.#saving === saving) this.#saving = undefined;
      });
    this.#saving = saving;
  }

  stop(why: string): void {
    this.stopsBecause = why;
    this.#around.changed();
  }

  /** Call this when the host stays up after all. A container that slept before stays asleep. */
  undo(): void {
    const isSaved = this.isSaving || sleepOf(this.#container.status)?.cause === SleepCause.SHUTDOWN;
    [this.#saving, this.stopsBecause, this.#tries] = [undefined, undefined, 0];
    // The container's report says why it could not be woken.
    if (isSaved) this.#around.sleeping.askToWake(WakeCause.BOOT).catch(() => undefined);
    this.#around.changed();
  }
}
