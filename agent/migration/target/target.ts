/** The target's part of a migration: receives the container, restores it, and runs it after the switch. */

import { rm } from "node:fs/promises";

import type { Logger } from "pino";

import { attemptAll, attemptAllSync } from "../../../shared/attempt-all.ts";
import { MigrationPhase, type MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import { CheckpointDescription } from "../../../proto/gen/godwit/v1/stream.ts";
import { isMarkedResumed } from "../../criu/resumption.ts";
import { endFilling, filled, forgetFilling, isUnfinished } from "../../pager/lazy-pages.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import type { InitProcess } from "../../model/record.ts";
import { unmountAndRemove } from "../../native/remove-tree.ts";
import { releaseClosings } from "../../runtime/network/closings.ts";
import { CarriedConnections } from "../connections/carried.ts";
import { makeWhole } from "./criu-lists.ts";
import { openReception } from "./reception.ts";
import { restoreDump } from "./restore.ts";
import type { TargetInputs } from "./restore-job.ts";
import { RestorePlace } from "./restore-place.ts";

/**
 * Prepares, receives and restores the container up to the last moment before it runs, waits for the switch,
 * and then lets it run. If this throws before the switch, nothing of the container has run here.
 */
export async function receiveFromSource(inputs: TargetInputs, order: MigrationOrder): Promise<InitProcess> {
  const { progress } = inputs;
  await using undo = new AsyncDisposableStack();
  progress.enter(MigrationPhase.PREPARING);
  const reception = await progress.step("prepare the place", () => openReception(inputs, order, undo));
  progress.enter(MigrationPhase.READY);
  const received = await reception.receive();
  progress.stepDone("receive");
  return await restoreDump(reception.end(received));
}

/**
 * Restores the container again after a crash. The dump is complete, and the log says that the container
 * belongs to this host.
 */
export async function restoreAgain(inputs: TargetInputs, encodedDescription: string): Promise<InitProcess> {
  const description = CheckpointDescription.decode(Buffer.from(encodedDescription, "base64"));
  // Remove CRIU processes and half-built tasks of the earlier attempt. None of them has run a single instruction.
  await inputs.runtime.discardHalfRestored();
  forgetFilling(inputs.runtime.paths.images);
  makeWhole(inputs.runtime.paths.images);
  await using place = await RestorePlace.prepare(inputs.host, inputs.runtime, inputs.record, inputs.signal);
  // All memory is restored at once this time: the simplest way is the safest.
  const received = { description, receivedAt: performance.now() };
  return await restoreDump({ ...inputs, place, received, origin: { kind: "retry" } });
}

/** Takes the last steps of a restore that was interrupted when the container already ran. Idempotent. */
export function releaseNetwork({ attachment, paths }: ContainerRuntime, logger: Logger): void {
  using connections = new CarriedConnections(paths.images, attachment.namespacePath, logger);
  attemptAllSync([
    () => isMarkedResumed(paths.images) && connections.recover(),
    () => releaseClosings(attachment),
  ]);
}

/**
 * Waits until the pager has finished. Returns whether all of the container's memory is in place; if not, it
 * never will be.
 */
export async function isFilled(runtime: ContainerRuntime, signal: AbortSignal): Promise<boolean> {
  await filled(runtime.paths.lazyPages, signal);
  return !isUnfinished(runtime.paths.images);
}

/** Ends the pager of a container that has ended before all of its memory was in place. */
export const stopFilling = (runtime: ContainerRuntime): void => endFilling(runtime.paths.lazyPages);

/** Removes the dump once it is no longer needed, which gives its memory back to the host. */
export async function dropImage(runtime: ContainerRuntime): Promise<void> {
  await attemptAll([
    () => endFilling(runtime.paths.lazyPages),
    () => runtime.removePlaceholder(),
    () => unmountAndRemove(runtime.paths.images),
    () => rm(`${runtime.paths.bundle}/init.pid`, { force: true }),
  ]);
}
