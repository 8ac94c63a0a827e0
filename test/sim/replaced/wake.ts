/** Replaces agent/sleep/wake.ts: the same steps and records, without CRIU and data. */

import { MigrationProgress } from "../../../agent/migration/progress.ts";
import { afterFailedWake } from "../../../agent/model/sleep-step.ts";
import type { ContainerRuntime } from "../../../agent/runtime/runtime.ts";
import type { WakeInputs, WakePlace, Woken } from "../../../agent/sleep/wake.ts";
import { MigrationPhase, Role } from "../../../proto/gen/godwit/v1/agent.ts";
import { GodwitError } from "../../../shared/error.ts";
import { context, machineOf } from "../context.ts";
import { restoreImage } from "./target.ts";
import { sleep } from "./timers.ts";

/** A simulated host lacks only what it has promised to others. */
export const memoryLackedFor = (): undefined => undefined;

export const hasWakeFolder = ({ id, paths }: ContainerRuntime): boolean =>
  context()
    .kernel.machines.get(paths.images.split("/")[0] ?? "")
    ?.images.has(id) === true;

export async function clearRemains(runtime: ContainerRuntime): Promise<void> {
  if (hasWakeFolder(runtime)) await runtime.tearDown();
}

export async function prepareWake(
  { host, runtime }: WakeInputs,
  turn: AbortSignal,
): Promise<Partial<WakePlace>> {
  await sleep(context().random.between(0, 100), turn);
  context().kernel.kill(machineOf(host), runtime.id);
  await sleep(context().random.between(1, 60));
  return { [Symbol.dispose]: () => undefined };
}

export async function restoreSleeper(inputs: WakeInputs): Promise<Woken> {
  const { host, record, runtime, setStatus, signal } = inputs;
  const { count, kernel } = context();
  const machine = machineOf(host);
  const files = machine.sleeps.get(runtime.id);
  if (files === undefined) throw new GodwitError("not-found", "its files are missing");
  const { life, moment } = files;
  try {
    machine.images.set(runtime.id, { migrationId: "wake", life, lacking: 0, resumes: false, moment });
    setStatus({ kind: "waking", sleep: inputs.sleep });
    const init = await restoreImage({
      ...{ host, runtime, record, signal, migrationId: "wake" },
      progress: new MigrationProgress("wake", runtime.id, Role.OWNER, MigrationPhase.PREPARING),
      switched: () => Promise.resolve(signal.throwIfAborted()),
      setStatus: (status) => {
        if (status.kind === "restoring" && status.init !== undefined)
          setStatus({ kind: "waking", sleep: inputs.sleep, init: status.init });
      },
    });
    count(runtime.sleeper.isCalled ? "woken by a packet" : "woken");
    runtime.sleeper.forget();
    return { init, ranAtMs: performance.now(), steps: [] };
  } catch (error) {
    if ((error as { code?: string }).code === "ENOSPC")
      throw new GodwitError("exhausted", "the disk is full");
    // The agent gives up files from which it has failed to wake the container too often, and says so.
    const next = afterFailedWake({ all: 0, counted: files.failures }, GodwitError.from(error).code);
    if (next === undefined) kernel.excuse(runtime.id, "it could not be woken");
    else files.failures = next.counted;
    throw error;
  }
}
