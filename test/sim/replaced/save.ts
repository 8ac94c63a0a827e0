/** Replaces agent/sleep/save.ts: the same steps and records, without CRIU and data. */

import { toleranceOf } from "../../../agent/model/volume-tolerance.ts";
import type { Saved, SaveInputs } from "../../../agent/sleep/save.ts";
import { SleepCause } from "../../../proto/gen/godwit/v1/sleep.ts";
import { GodwitError } from "../../../shared/error.ts";
import { context, machineOf } from "../context.ts";
import { isFilled } from "./target.ts";
import { sleep } from "./timers.ts";

export async function saveContainer({
  cause,
  host,
  record,
  runtime,
  setStatus,
  signal,
  uses,
}: SaveInputs): Promise<Saved> {
  const { conditions, count, kernel, random } = context();
  const machine = machineOf(host);
  if (record.status.kind !== "running") throw new GodwitError("refused", "it does not run");
  const { init, startedAtMs } = record.status;
  await isFilled(runtime, signal);
  machine.writes();
  await runtime.dropSleep();
  // This stands for the folder of the dump, from which no container could be restored.
  machine.images.set(runtime.id, { migrationId: "sleep", life: 0, lacking: 0, resumes: false });
  await sleep(random.between(1, 300), signal);
  setStatus({ kind: "frozen", init, startedAtMs, migrationId: "sleep", sent: "no" });
  await sleep(random.between(0, 5), signal);
  const copy = machine.copies.get(runtime.id);
  if (copy === undefined || !runtime.isRunning(init))
    throw new GodwitError("refused", "the container ended before it was frozen");
  kernel.freeze(machine, copy);
  await sleep(random.between(5, 80), signal);
  if (random.chance(conditions.troubles.streamFailure)) throw new GodwitError("internal", "the dump failed");
  machine.writes();
  const holds = record.spec.volumes
    .filter(({ shared }) => shared && random.chance(0.6))
    .map(({ name }) => ({ volume: name, what: "has a file open", isExclusive: random.chance(0.5) }));
  const tolerance = toleranceOf(record.spec.volumes, holds, uses);
  if (uses.length > 0) count("saved beside a sharer");
  if (holds.length > 0) count("saved with files of a shared volume");
  kernel.save(machine, copy, holds);
  await sleep(random.between(1, 50), signal);
  const id = random.bytes(8).toString("hex");
  return {
    sleep: {
      id,
      cause,
      sinceMs: Date.now(),
      memoryBytes: 4_096,
      diskBytes: 4_096,
      tolerance,
      needs: [],
      description: "whole",
    },
    figures: { tookMs: 0, frozenMs: 0 },
    keep: () => count(cause === SleepCause.SHUTDOWN ? "saved for a shutdown" : "fell asleep"),
    [Symbol.dispose]: () => undefined,
  };
}
