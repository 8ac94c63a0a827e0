/** The source's part of a migration. */

import { GodwitError } from "../../../shared/error.ts";
import { MigrationPhase } from "../../../proto/gen/godwit/v1/agent.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { filled } from "../../pager/lazy-pages.ts";
import type { Recording } from "../held-memory/recording.ts";
import { unmountAndRemove } from "../../native/remove-tree.ts";
import { openSender } from "../../stream/sender.ts";
import { CopyPilot } from "../copy/copy-pilot.ts";
import { copyContainer } from "./copy.ts";
import type { CrowdHistory, OutgoingMove } from "../copy/copy-job.ts";
import { makeDumpFolder } from "../files/dump-folder.ts";
import { linkRateOf } from "../held-memory/offer.ts";
import { PageSession } from "../postcopy/page-session.ts";
import { messageForPeer } from "../../stream/peer-message.ts";
import { reasonOf } from "../reason.ts";
import { bandwidthOf, figuresOfWay, STREAM_IDLE_MS, streamEnds } from "../stream-ends.ts";
import { carriesVolumes } from "../../volumes/moving-volumes.ts";
import { tenantOf } from "../../../proto/contract/tenant.ts";

/**
 * Smallest container whose pages are recorded for a move back. A smaller one is sent again in less time
 * than a recording costs.
 */
const RECORD_FROM_BYTES = 32 * 1024 * 1024;

/** Shorter waits are not logged. */
const LOGGED_WAIT_MS = 100;

export interface CopyOutcome {
  /** The part of the move's total time that its forecast calculates. The rest is overhead that every move has. */
  readonly forecastMs: number;
  /** Pages that this host is to hold once the container has left. Undefined if none were recorded. */
  readonly recording: Recording | undefined;
  /** The write tracking of the container's memory; see copyContainer. */
  readonly tracking: Disposable;
  /** The first session in which the target of a post-copy asks for pages. */
  readonly pageSession?: PageSession | undefined;
}

/**
 * Runs a migration up to the phase DUMPED: sends files and memory while the container runs, then freezes and dumps it
 * and sends what has changed. When it returns, the target has everything, and the container stays frozen here until
 * the log says which host has it. When it throws, the record says whether this host may thaw the container by itself.
 */
export async function copyToTarget(inputs: OutgoingMove, crowd: CrowdHistory): Promise<CopyOutcome> {
  const { host, runtime, record, progress } = inputs;
  const running = record.status;
  if (running.kind !== "running")
    throw new GodwitError("refused", `the container is ${running.kind}, not running`);
  progress.enter(MigrationPhase.COPYING);
  progress.beginTrace(inputs.sampler.beganAt);
  progress.stepDone("wait for the target to prepare");
  await filled(runtime.paths.lazyPages, inputs.signal);
  await makeDumpFolder(runtime.paths.images);
  await using undo = new AsyncDisposableStack();
  // The dump is removed here only if the copy fails. Otherwise it is removed later, with the container or
  // when that is thawed: freeing its memory now would take CPU time that the target may need.
  await using failed = new AsyncDisposableStack();
  failed.defer(() => unmountAndRemove(runtime.paths.images));
  const isPostcopy = inputs.order.mode === MigrationMode.POSTCOPY;
  const pageSession = isPostcopy ? failed.use(new PageSession(host, "source", inputs.order, 0)) : undefined;
  const pilot = undo.use(await progress.step("make the forecast", () => CopyPilot.begin(inputs)));
  const { signal } = pilot;
  const sender = await openSender({
    streams: host.streams,
    ends: streamEnds(host, "source", inputs.order),
    signal,
    idleTimeoutMs: STREAM_IDLE_MS,
    bytesPerSecond: bandwidthOf(inputs),
  });
  undo.use(sender);
  // This may take long, but the target waits as long as the stream shows signs of life.
  // A group takes one turn, because its moves wait for each other.
  using turn = carriesVolumes(inputs.order)
    ? await host.limits.copies.take(signal, tenantOf(record.spec))
    : undefined;
  if (turn !== undefined && turn.waitedMs > LOGGED_WAIT_MS)
    host.logger.info(
      { migration: inputs.order.id, waitedMs: turn.waitedMs },
      "waited while other containers were copied",
    );
  progress.stepDone("connect, and wait for the turn to copy");
  const isWorthRecording =
    inputs.order.mode === MigrationMode.PRECOPY &&
    runtime.cgroup.memoryBytes() >= RECORD_FROM_BYTES &&
    host.heldMemory.isWorthRecording(linkRateOf(host, inputs.order));
  const recording = isWorthRecording ? host.heldMemory.record(runtime.id) : undefined;
  let tracking: Disposable;
  try {
    tracking = await copyContainer({
      ...inputs,
      running,
      sender,
      pilot,
      purpose: { kind: "move", recording, crowd },
    });
  } catch (error) {
    const reason = reasonOf(error, signal, runtime, running.init);
    // Tell the target the cause. Otherwise, if the target reports the failure first, the operator only reads
    // that a stream ended.
    sender.abort(messageForPeer(reason));
    if (recording !== undefined) host.heldMemory.drop(recording);
    throw reason;
  }
  progress.sent(sender.rawBytes);
  progress.figures(figuresOfWay(sender));
  progress.enter(MigrationPhase.DUMPED);
  const directMs = sender.way === "direct" ? sender.roundTripMs : undefined;
  host.costs.distances.moved(inputs.order.peerNode, directMs, performance.now());
  failed.move();
  return { forecastMs: pilot.elapsedMs + pilot.outsideMs, recording, tracking, pageSession };
}
