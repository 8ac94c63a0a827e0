/** Replaces agent/migration/rehearsal/rehearse.ts: the same steps and records, without CRIU. */

import { GodwitError } from "../../../shared/error.ts";
import type { RehearsalInputs } from "../../../agent/migration/rehearsal/rehearse.ts";
import { context, machineOf } from "../context.ts";
import { isFilled } from "./target.ts";
import { sleep } from "./timers.ts";

export async function rehearseDump(inputs: RehearsalInputs): Promise<void> {
  const { host, record, runtime, setStatus, signal } = inputs;
  const { conditions, count, kernel, random } = context();
  const machine = machineOf(host);
  const running = record()?.status;
  if (running?.kind !== "running") throw new GodwitError("unavailable", "the container is not running");
  const { init, startedAtMs } = running;
  await isFilled(runtime, signal);
  let isDumped = false;
  setStatus({ kind: "frozen", init, startedAtMs, migrationId: "rehearsal", sent: "no" });
  try {
    const copy = machine.copies.get(runtime.id);
    if (copy === undefined || !runtime.isRunning(init))
      throw new GodwitError("unavailable", "the container ended before it was frozen");
    count("dump rehearsed");
    kernel.freeze(machine, copy);
    await sleep(random.between(5, 200), signal);
    if (random.chance(conditions.troubles.streamFailure)) throw new GodwitError("refused", "the dump failed");
    isDumped = true;
  } finally {
    await sleep(random.between(0, 20));
    runtime.cgroup.thaw();
    setStatus({ kind: "running", init, startedAtMs, ...(isDumped ? { dumped: true } : {}) });
  }
}
