/** The source's part of a cold move, in which the container is stopped and started again on the target, or sleeps. */

import { GodwitError } from "../../../shared/error.ts";
import { MigrationPhase } from "../../../proto/gen/godwit/v1/agent.ts";
import { CheckpointDescription } from "../../../proto/gen/godwit/v1/stream.ts";
import { openSender } from "../../stream/sender.ts";
import { endExecSessions } from "../copy/exec-sessions.ts";
import { finishStream } from "../source/finish-stream.ts";
import { sendLog } from "../files/log-copy.ts";
import { RecordWriter } from "../../stream/record-writer.ts";
import type { OutgoingMove } from "../copy/copy-job.ts";
import { messageForPeer } from "../../stream/peer-message.ts";
import { findWriters } from "../../runtime/layer/writers.ts";
import { bandwidthOf, figuresOfWay, STREAM_IDLE_MS, streamEnds } from "../stream-ends.ts";
import { TreeCopy } from "../files/tree-copy.ts";
import { syncRecord } from "../../runtime/container/record-store.ts";
import { announceSleep, handOverPackets, sendSleepFiles } from "./moving-sleep.ts";
import { OutgoingVolumes } from "../../volumes/moving-volumes.ts";
import { withGraceWithin } from "../../../proto/contract/stop-grace.ts";

const TELL_EVERY_MS = 1_000;

/**
 * Runs a cold move up to the phase DUMPED: sends files while the container runs, stops it with its own stop
 * signal and grace period, and sends what has changed. When it returns, the target has everything, and
 * nothing of the container runs here until the log says which host has it. When it throws, the record says
 * whether this host may start the container again by itself. The record of a container that was stopped already
 * does not change. A sleeper stays asleep, and its saved memory goes along.
 */
export async function copyStopped(inputs: Omit<OutgoingMove, "sampler">): Promise<void> {
  const { host, runtime, record, order, progress, signal } = inputs;
  const stopByMs = performance.now() + (order.stopWithinMs ?? Infinity);
  const running = record.status.kind === "running" ? record.status : undefined;
  const sleep = order.asleep === true && record.status.kind === "asleep" ? record.status.sleep : undefined;
  if (order.asleep === true && sleep === undefined)
    throw new GodwitError("cancelled", "the container has woken");
  if (running === undefined && sleep === undefined && order.stoppedWith === undefined)
    throw new GodwitError("refused", `the container is ${record.status.kind}, not running`);
  const halted = (sent: "no" | "maybe" | "yes"): void => {
    if (sleep !== undefined) inputs.setStatus({ kind: "asleep", sleep, migrationId: order.id, sent });
    if (running === undefined) return;
    const { init, startedAtMs } = running;
    inputs.setStatus({ kind: "halted", init, startedAtMs, migrationId: order.id, sent });
  };
  // A container that could never be started may have no writable layer.
  if (order.stoppedWith !== undefined) await runtime.prepareLayer(record, signal);
  progress.enter(MigrationPhase.COPYING);
  await using undo = new AsyncDisposableStack();
  const sender = undo.use(
    await openSender({
      streams: host.streams,
      ends: streamEnds(host, "source", order),
      signal,
      idleTimeoutMs: STREAM_IDLE_MS,
      bytesPerSecond: bandwidthOf(inputs),
    }),
  );
  try {
    const writer = new RecordWriter(sender);
    const files = undo.use(
      new TreeCopy({ name: "", folder: runtime.paths.upper, place: "" }, writer, {
        logger: host.logger,
        makesBatches: true,
      }),
    );
    const volumes = undo.use(await OutgoingVolumes.open(inputs, sender, signal));
    let layerBytes = 0;
    const tell = (): void => {
      progress.figures({ filesystemBytes: layerBytes + volumes.bytes, sentBytes: sender.sentBytes });
      progress.sent(sender.rawBytes);
    };
    // Keep reporting: the leader cancels a move that shows no progress, and a large volume takes long.
    undo.use(setInterval(tell, TELL_EVERY_MS));
    if (sleep?.hasCarried && !sender.peer.takesConnections)
      throw new GodwitError(
        "refused",
        "the target runs an older release and could not wake it; upgrade that host, or wake it first",
      );
    if (sleep !== undefined) await announceSleep(writer, sleep);
    await volumes.sendAll();
    layerBytes = await files.sendAll(await findWriters(runtime.cgroup.processes()), signal);
    const { endOffset: logSent } = await sendLog(writer, runtime.paths.log, 0);
    if (sleep !== undefined) await sendSleepFiles(writer, runtime.paths.sleep, signal);
    if (await sender.untilPrepared?.())
      layerBytes += await files.catchUp(await findWriters(runtime.cgroup.processes()), signal);
    await volumes.meet("copied");
    await volumes.catchUp();
    await sender.drain();
    tell();
    undo.use(await endExecSessions(inputs));
    signal.throwIfAborted();
    if (running !== undefined && !runtime.isRunning(running.init))
      throw new GodwitError("refused", "the container ended before it was stopped");

    const haltedAt = performance.now();
    // Write this before the stop: if the agent dies in between, the next one learns from the record that this
    // move has ended the container.
    halted("no");
    progress.enter(MigrationPhase.FROZEN);
    if (running !== undefined) {
      const spec = withGraceWithin(record.spec, stopByMs - haltedAt);
      progress.figures({ connections: await runtime.halt({ ...record, spec }, running.init, signal) });
      // Flush explicitly: unmounting one of several mounts of a shared storage does not write anything back.
      await runtime.storage.flush(record.spec, signal);
      await runtime.tearDown();
    }
    signal.throwIfAborted();
    const stoppedAt = performance.now();
    if (running !== undefined) progress.figures({ freezeMs: stoppedAt - haltedAt });
    // A container that was already stopped has no waiting clients, so there is no need to hurry.
    if (running !== undefined) sender.hurry();
    await volumes.sendAfterStop();
    layerBytes += await files.sendChange(await findWriters([]), signal);
    const log = await sendLog(writer, runtime.paths.log, logSent);
    const description = CheckpointDescription.fromPartial({
      containerId: runtime.id,
      restarts: record.restarts,
      logStartOffset: log.startOffset,
      logOffset: log.endOffset,
      frozenAtMs: Date.now(),
    });
    if (sleep !== undefined) {
      signal.throwIfAborted();
      // Unlike a frozen container, a sleeper survives a power cut. It must not wake here afterwards either.
      halted("maybe");
      await syncRecord(host.config, runtime.id);
      sender.hurry();
      await handOverPackets(inputs, writer, sender);
    }
    await finishStream(writer, sender, description, {
      signal,
      sent: halted,
    });
    progress.figures(figuresOfWay(sender));
    tell();
    const nowMs = performance.now();
    if (running !== undefined)
      progress.figures({ transferMs: nowMs - stoppedAt, blackoutMs: nowMs - haltedAt });
  } catch (error) {
    sender.abort(messageForPeer(signal.aborted ? signal.reason : error));
    throw error;
  }
  progress.enter(MigrationPhase.DUMPED);
}
