/** Replaces agent/migration/cold/cold-target.ts: the same steps and records, without files. */

import { GodwitError } from "../../../shared/error.ts";
import { MigrationPhase, type MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import type { TargetInputs } from "../../../agent/migration/target/restore-job.ts";
import type { InitProcess } from "../../../agent/model/record.ts";
import { context, isReachable, machineOf } from "../context.ts";
import { within } from "./target.ts";
import { expectVolumes } from "../storage/containers.ts";
import { sleep } from "./timers.ts";

export async function receiveStopped(
  inputs: TargetInputs,
  order: MigrationOrder,
): Promise<InitProcess | undefined> {
  const { host, runtime, record, migrationId, signal, progress } = inputs;
  const { hub, conditions, count, kernel, random } = context();
  const machine = machineOf(host);
  progress.enter(MigrationPhase.PREPARING);
  inputs.setStatus({ kind: "restoring", migrationId, stage: "receiving" });
  await sleep(random.between(1, 100), signal);
  if (random.chance(conditions.troubles.startFailure))
    throw new GodwitError("refused", "this host cannot take it");
  await using volumes = await expectVolumes(inputs, order);
  using receiver = hub.receive(order.id, () => isReachable(machine));
  progress.enter(MigrationPhase.READY);
  await within(receiver.begun.promise, signal);
  progress.enter(MigrationPhase.RECEIVING);
  await volumes?.complete();
  await within(receiver.whole.promise, signal);
  machine.files.set(runtime.id, kernel.filesOf(runtime.id));
  const sent = hub.sleeps.get(order.id);
  if (sent !== undefined) {
    machine.writes();
    machine.sleeps.set(runtime.id, { ...sent.files, failures: 0 });
    count("sleeper received");
  }
  await sleep(random.between(0, 5), signal);
  inputs.setStatus({ kind: "restoring", migrationId, stage: "received", ...(sent && { sleep: sent.sleep }) });
  if (order.stoppedWith !== undefined || sent !== undefined) {
    progress.enter(MigrationPhase.RESTORED);
    await within(inputs.switched(), signal);
    return undefined;
  }
  const init = await runtime.create(record, signal);
  progress.enter(MigrationPhase.RESTORED);
  await within(inputs.switched(), signal);
  inputs.setStatus({ kind: "starting" });
  await runtime.begin(record, init, signal);
  return init;
}
