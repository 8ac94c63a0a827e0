/** Keeps the replica of a volume, or those of a group, up to date. */

import { randomBytes } from "node:crypto";
import { setTimeout as delay } from "node:timers/promises";

import { messageOf } from "../../shared/error.ts";
import type { VolumeHost } from "./volume-host.ts";
import { messageForPeer } from "../stream/peer-message.ts";
import type { StreamEnds } from "../stream/handshake.ts";
import { openSender } from "../stream/sender.ts";
import type { LocalVolume } from "./local-volume.ts";
import { ReplicaMarks } from "./replica-marks.ts";
import { ofKind } from "./snapshot-names.ts";
import { askForSnapshots, VolumeSender } from "./volume-sender.ts";

/** Pause between two rounds of an idle volume, and before another attempt. */
const PAUSE_MS = 2_000;
/** The pause while a volume is being written. A host failure loses the writes of one pause and up to two rounds. */
const BUSY_PAUSE_MS = 400;
/** Where marks need a freeze, the containers run at least this many times as long in between, up to PAUSE_MS. */
const RUNS_PER_FREEZE = 10;
/** A move fails after this many failed attempts. The first may only mean that the target has no orders yet. */
const MOVE_ATTEMPTS = 4;
export const IDLE_MS = 15_000;

/** Volumes that are replicated together. The first one's order stands for all. */
export type Group = readonly [LocalVolume, ...LocalVolume[]];

export function endsOf(
  { config, identity }: VolumeHost,
  [{ order }]: Group,
  role: StreamEnds["role"],
  session: string,
): StreamEnds {
  const { id, peerKey, peerNode } = order;
  return { role, migration: `${id}-${session}`, node: config.node, identity, peerNode, peerKey };
}

const pauseAfter = ({ changedAtMs, frozenMs }: ReplicaMarks): number =>
  performance.now() - changedAtMs > PAUSE_MS
    ? PAUSE_MS
    : Math.min(PAUSE_MS, Math.max(BUSY_PAUSE_MS, RUNS_PER_FREEZE * frozenMs));

const isPaused = (group: Group): boolean => group.some(({ link }) => link.isPaused);

/** Sends rounds until the signal aborts, and begins again after each failure. */
export async function keepSending(host: VolumeHost, group: Group, signal: AbortSignal): Promise<void> {
  const [first] = group;
  const { moveId } = first.order;
  // A mark that could not be sent is reused by the retry.
  const marks = new ReplicaMarks(group);
  for (let failures = 0; !signal.aborted; await delay(PAUSE_MS, undefined, { ref: false })) {
    try {
      if (!isPaused(group)) await sendSession(host, group, marks, signal);
    } catch (error) {
      if (signal.aborted || isPaused(group)) continue;
      const fault = messageOf(error);
      failures += 1;
      if (moveId !== "" && failures >= MOVE_ATTEMPTS) first.moveReport ??= { moveId, error: fault };
      if (fault !== first.link.fault)
        first.logger.warn({ err: error }, "the replica is not being updated; trying again");
      for (const { link } of group) link.fault = fault;
    }
  }
}

async function sendSession(
  host: VolumeHost,
  group: Group,
  marks: ReplicaMarks,
  signal: AbortSignal,
): Promise<void> {
  const { config, connection } = host;
  const [first] = group;
  // This throws if the volume's files are missing, before the replica is touched.
  for (const volume of group) await volume.change(() => undefined);
  const session = randomBytes(8).toString("hex");
  const { group: ids, id: volumeId, peerNode } = first.order;
  const { theirsOf } = await askForSnapshots(connection, peerNode, {
    volumeId,
    session,
    group: ids,
    node: config.node,
  });
  await using stream = await openSender({
    streams: host.streams,
    ends: endsOf(host, group, "source", session),
    signal,
    idleTimeoutMs: IDLE_MS,
    bytesPerSecond: config.moveBytesPerSecond ?? 0,
  });
  const senders = group.map((volume) => new VolumeSender(volume, stream, theirsOf(volume.order.id)));
  try {
    while (!isPaused(group)) {
      // A round completes a move only if the volume is unused: a container that is being removed may still write.
      const moveId = first.isInUse() ? "" : first.order.moveId;
      await sendRound(senders, marks, signal);
      if (moveId !== "" && !signal.aborted) first.moveReport = { moveId, error: "" };
      await delay(pauseAfter(marks), undefined, { signal });
    }
  } catch (error) {
    stream.abort(messageForPeer(error));
    throw error;
  }
}

async function sendRound(
  senders: readonly VolumeSender[],
  marks: ReplicaMarks,
  given: AbortSignal,
): Promise<void> {
  await using stack = new AsyncDisposableStack();
  const signals = [];
  for (const { volume } of senders)
    signals.push(stack.use(await volume.beginTransfer(given, { lane: "replica" })).signal);
  const signal = AbortSignal.any(signals);
  const [atMs, beganAtMs] = [Date.now(), performance.now()];
  await marks.renew();
  signal.throwIfAborted();
  // Without this, marks would pile up while the replica keeps failing.
  for (const sender of senders) await dropMarks(sender, marks);
  const kept = new Map<VolumeSender, readonly string[]>();
  for (const sender of senders) {
    const { volume } = sender;
    const round = stack.use(sender.begin(marks.of(volume), ofKind(volume.link.anchors, "replica"), signal));
    await sender.send(round, signal);
    kept.set(sender, round.plan.kept);
  }
  for (const [sender, names] of kept) {
    const { link } = sender.volume;
    // A move may have added the last round's mark to `anchors` meanwhile, and the replica must then keep it.
    const anchors = ofKind(link.anchors, "replica").filter((name) => sender.theirs.has(name));
    link.mark = marks.of(sender.volume);
    await sender.end([...new Set([...anchors, ...names])].sort(), atMs);
  }
  await senders.at(-1)?.confirm();
  signal.throwIfAborted();
  for (const sender of senders) {
    sender.volume.link.confirm(beganAtMs);
    await dropMarks(sender, marks);
  }
}

/** Deletes the replication marks that neither the replica nor a move needs as a base. */
async function dropMarks({ theirs, volume }: VolumeSender, marks: ReplicaMarks): Promise<void> {
  const { files, link } = volume;
  await volume.change(async () => {
    for (const name of ofKind(files.snapshots(), "replica"))
      if (![marks.of(volume), link.mark, ...link.anchors].includes(name) && !theirs.has(name))
        await files.drop(name);
  });
}
