/** Replaces agent/migration/cold/cold-source.ts: the same steps and records, without files. */

import { GodwitError } from "../../../shared/error.ts";
import { MigrationPhase } from "../../../proto/gen/godwit/v1/agent.ts";
import type { OutgoingMove } from "../../../agent/migration/copy/copy-job.ts";
import { context, isReachable, machineOf } from "../context.ts";
import { sendVolumes } from "../storage/containers.ts";
import { sleep } from "./timers.ts";

export async function copyStopped(inputs: Omit<OutgoingMove, "sampler">): Promise<void> {
  const { host, runtime, record, order, progress, signal } = inputs;
  const running = record.status.kind === "running" ? record.status : undefined;
  const saved = order.asleep === true && record.status.kind === "asleep" ? record.status.sleep : undefined;
  if (order.asleep === true && saved === undefined)
    throw new GodwitError("cancelled", "the container has woken");
  if (running === undefined && saved === undefined && order.stoppedWith === undefined)
    throw new GodwitError("refused", `the container is ${record.status.kind}, not running`);
  const { hub, random } = context();
  const machine = machineOf(host);
  const reachable = (): boolean => isReachable(machine);
  const halted = (sent: "no" | "maybe" | "yes"): void => {
    if (saved !== undefined) inputs.setStatus({ kind: "asleep", sleep: saved, migrationId: order.id, sent });
    if (running === undefined) return;
    const { init, startedAtMs } = running;
    inputs.setStatus({ kind: "halted", init, startedAtMs, migrationId: order.id, sent });
  };
  progress.enter(MigrationPhase.COPYING);
  try {
    await hub.begin(order.id, reachable, { signal });
    let sent = 0;
    await using volumes = await sendVolumes(inputs, () => progress.sent((sent += 1)));
    await sleep(random.between(1, 200), signal);
    progress.sent(1_000);
    if (saved !== undefined) {
      const files = machine.sleeps.get(runtime.id);
      if (files === undefined) throw new GodwitError("not-found", "its files are missing");
      hub.sleeps.set(order.id, { sleep: saved, files });
    }
    signal.throwIfAborted();
    if (running !== undefined && !runtime.isRunning(running.init))
      throw new GodwitError("refused", "the container ended before it was stopped");
    halted("no");
    progress.enter(MigrationPhase.FROZEN);
    if (running !== undefined) {
      await runtime.halt(record, running.init, signal);
      await runtime.tearDown();
    }
    signal.throwIfAborted();
    await sleep(random.between(1, 50), signal);
    await volumes?.sendLast();
    signal.throwIfAborted();
    halted("maybe");
    await hub.finish(order.id, 0, reachable, { signal });
    halted("yes");
  } catch (error) {
    hub.abort(order.id, GodwitError.from(signal.aborted ? signal.reason : error).message, reachable);
    throw error;
  }
  progress.enter(MigrationPhase.DUMPED);
}
