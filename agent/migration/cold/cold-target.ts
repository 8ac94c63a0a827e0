/** The target's part of a cold move, in which the container is stopped and started again on the target, or sleeps. */

import { GodwitError } from "../../../shared/error.ts";
import { MigrationPhase, type MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import { CheckpointDescription, RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { applyDeletions, applyLayer } from "../../runtime/layer/apply.ts";
import { decodePaths } from "../../runtime/layer/paths.ts";
import { UnsyncedFiles } from "../../runtime/layer/unsynced.ts";
import type { InitProcess } from "../../model/record.ts";
import { LogImport } from "../../shim/log-store.ts";
import type { StreamRecord } from "../../stream/records.ts";
import { Preparation } from "../target/preparation.ts";
import { collect, joinedBodies } from "../../stream/record-bodies.ts";
import { receiveVolumes } from "../../volumes/moving-volumes.ts";
import type { VolumeReceiver } from "../../volumes/volume-receiver.ts";
import { syncRecord } from "../../runtime/container/record-store.ts";
import { holdAtTunnel } from "../../runtime/network/plug.ts";
import { IncomingSleep } from "./moving-sleep.ts";
import type { TargetInputs } from "../target/restore-job.ts";

/**
 * Fetches the OCI image, receives files and log, and prepares the start up to the first instruction, which
 * waits for the switch. From then on this is a start like any other, and is repeated after a crash. A
 * container that was stopped already, or sleeps, is not started, and undefined is returned after the switch.
 */
export async function receiveStopped(
  inputs: TargetInputs,
  order: MigrationOrder,
): Promise<InitProcess | undefined> {
  const { host, runtime, record, migrationId, signal, progress } = inputs;
  progress.enter(MigrationPhase.PREPARING);
  await runtime.makeFolders();
  inputs.setStatus({ kind: "restoring", migrationId, stage: "receiving" });
  await runtime.prepareLayer(record, signal);
  await using preparation = new Preparation(inputs, (untilOver, needsImage) => {
    needsImage();
    return host.images.ensure(record.image, untilOver);
  });
  await preparation.untilFilesMayCome();
  using unswitched = new DisposableStack();
  const hold = order.asleep === true ? unswitched.use(holdAtTunnel(record)) : undefined;
  const sleeper = hold && new IncomingSleep(inputs, hold);
  using volumes = await receiveVolumes({ host, record, order }, signal);
  await using receiver = await preparation.openStream(order);
  progress.enter(MigrationPhase.READY);
  await preparation.receive(receiver, (records) =>
    takeInFiles({ ...inputs, volumes, sleeper }, records, signal, () =>
      progress.enter(MigrationPhase.RECEIVING),
    ),
  );
  await volumes.complete();
  volumes[Symbol.dispose]();
  const receivedAt = performance.now();
  const sleep = await sleeper?.complete();
  inputs.setStatus({ kind: "restoring", migrationId, stage: "received", ...(sleep && { sleep }) });
  // The saved memory is of no use without the record, and the source deletes both after the switch.
  if (sleep !== undefined) await syncRecord(host.config, runtime.id);
  if (order.stoppedWith !== undefined || sleep !== undefined) {
    progress.enter(MigrationPhase.RESTORED);
    await inputs.switched();
    runtime.sleeper.inherit(hold);
    unswitched.move();
    return undefined;
  }
  const init = await runtime.create(record, signal);
  progress.figures({ restoreMs: performance.now() - receivedAt });
  progress.enter(MigrationPhase.RESTORED);
  await inputs.switched();
  const switchedAt = performance.now();
  inputs.setStatus({ kind: "starting" });
  await runtime.begin(record, init, signal);
  const runningAt = performance.now();
  progress.figures({ resumeMs: runningAt - switchedAt, blackoutMs: runningAt - receivedAt });
  return init;
}

/** Writes the received records to the writable layer and the log. */
async function takeInFiles(
  {
    record,
    runtime,
    sleeper,
    volumes,
  }: Pick<TargetInputs, "record" | "runtime"> & {
    readonly volumes: VolumeReceiver;
    readonly sleeper: IncomingSleep | undefined;
  },
  records: AsyncIterable<StreamRecord>,
  signal: AbortSignal,
  onFirst: () => void,
): Promise<void> {
  let description: CheckpointDescription | undefined;
  using log = new LogImport(runtime.paths.log, record.spec.limits?.logBytes || undefined);
  using unsynced = new UnsyncedFiles(runtime.paths.upper);
  const iterator = records[Symbol.asyncIterator]();
  try {
    for (let first = true; ; first = false) {
      const next = await iterator.next();
      if (next.done === true) break;
      if (first) onFirst();
      const { header, body } = next.value;
      if (await sleeper?.take(next.value, iterator)) continue;
      if (header.kind === RecordKind.VOLUME_SNAPSHOT || header.kind === RecordKind.VOLUME_ROUND) {
        await volumes.take(next.value, iterator);
        continue;
      }
      if (header.kind !== RecordKind.LOG && header.name !== "")
        throw new GodwitError("corrupt", `unexpected file tree '${header.name}' in a cold move`);
      switch (header.kind) {
        case RecordKind.LAYER:
          await applyLayer(runtime.paths.upper, joinedBodies(next.value, iterator), {
            signal,
            unsynced,
          });
          await unsynced.sync();
          break;
        case RecordKind.LAYER_DELETIONS:
          await applyDeletions(runtime.paths.upper, decodePaths(await collect(body)));
          break;
        case RecordKind.LOG:
          log.append(Number(header.name), await collect(body));
          break;
        case RecordKind.DESCRIPTION:
          description = CheckpointDescription.decode(await collect(body));
          log.finish(description.logOffset);
          break;
        case RecordKind.END:
          break;
        default:
          throw new GodwitError("corrupt", `unexpected record (kind ${header.kind}) in a cold move`);
      }
    }
  } finally {
    await iterator.return?.();
  }
  if (description === undefined)
    throw new GodwitError("corrupt", "the stream ended without a description of the container");
  if (description.containerId !== runtime.id)
    throw new GodwitError("corrupt", "the files belong to another container");
}
