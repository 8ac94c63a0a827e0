/** Does for simulated containers what the replaced parts of the agent do with their volumes: mounting and moving. */

import type { VolumeHost } from "../../../agent/volumes/volume-host.ts";
import type { ContainerRecord } from "../../../agent/model/record.ts";
import { RecordWriter } from "../../../agent/stream/record-writer.ts";
import { readRecords } from "../../../agent/stream/records.ts";
import type { ImageSender } from "../../../agent/stream/sender.ts";
import { claim } from "../../../agent/volumes/claim.ts";
import { OutgoingVolumes, receiveVolumes, volumesOf } from "../../../agent/volumes/moving-volumes.ts";
import type { MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { VolumeRole } from "../../../proto/gen/godwit/v1/volume.ts";
import { context, machineOf } from "../context.ts";
import { StreamEnd } from "../replaced/stream.ts";
import { sleep } from "../replaced/timers.ts";
import type { VolumeFiles } from "../replaced/volume-files.ts";
import type { Subvolume } from "./disks.ts";

/** Has the same value as in the agent (agent/migration/stream-ends.ts). */
const IDLE_MS = 300_000;

interface Move {
  readonly host: VolumeHost;
  readonly record: ContainerRecord;
  readonly signal: AbortSignal;
}

export async function mountVolumes(host: VolumeHost, { containerId, spec }: ContainerRecord): Promise<void> {
  const machine = machineOf(host);
  const mountedAt = `/${machine.name}/${containerId}`;
  const mounts = new Map<string, Subvolume>();
  for (const [at, volume] of volumesOf(host, spec, VolumeRole.HOME, VolumeRole.ARRIVING).entries())
    await volume.change(() => {
      claim(volume, mountedAt, spec.volumes[at]);
      volume.note({ isUnused: false });
      const files = volume.files as unknown as VolumeFiles;
      machine.volumes.mounts.set(containerId, mounts.set(volume.order.id, files.subvolumeAt(files.live)));
    });
}

const streamOf = ({ host, signal }: Move, { id, peerNode }: MigrationOrder): StreamEnd =>
  new StreamEnd({
    ends: { migration: id, node: host.config.node, peerNode },
    signal,
    idleTimeoutMs: IDLE_MS,
  });

export interface LeavingVolumes extends AsyncDisposable {
  /** Call this when the container is frozen or stopped. */
  sendLast(): Promise<void>;
}

/** Sends the volumes up to the freeze. The container's memory takes its time in between. */
export async function sendVolumes(
  move: Move & { readonly order: MigrationOrder },
  onProgress: () => void,
): Promise<LeavingVolumes | undefined> {
  if (move.record.spec.volumes.length === 0) return undefined;
  const { count, random } = context();
  await using undo = new AsyncDisposableStack();
  const end = undo.use(streamOf(move, move.order));
  const stream = end as unknown as ImageSender;
  const volumes = undo.use(await OutgoingVolumes.open(move, stream, move.signal));
  await volumes.sendAll();
  for (let seconds = random.pick([0, 0, 0, 3, 15]); seconds > 0; seconds -= 1) {
    await sleep(1_000, move.signal);
    onProgress();
  }
  await volumes.meet("copied");
  // The containers of a group need different times for their last rounds of memory.
  if (move.order.group !== undefined) await sleep(random.pick([0, 2_000]), move.signal);
  await volumes.catchUp();
  if (random.chance(0.7)) await volumes.prepareLast();
  const opened = undo.move();
  return {
    sendLast: async () => {
      await new RecordWriter(stream).write(RecordKind.STANDSTILL, new Uint8Array(0));
      await volumes.sendAfterStop();
      await new RecordWriter(stream).write(RecordKind.DESCRIPTION, new Uint8Array(0));
      await end.drain();
      count(move.order.group === undefined ? "volumes moved" : "volumes moved in a group");
    },
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}

/** Begins to take the volumes in. `complete` resolves when they are the live files. */
export async function expectVolumes(
  move: Move,
  order: MigrationOrder,
): Promise<(AsyncDisposable & { complete(): Promise<void> }) | undefined> {
  if (move.record.spec.volumes.length === 0) return undefined;
  await using undo = new AsyncDisposableStack();
  const receiver = undo.use(await receiveVolumes({ ...move, order }, move.signal));
  const stream = undo.use(streamOf(move, order));
  const opened = undo.move();
  return {
    complete: async () => {
      const records = readRecords(stream.chunks());
      for (let next = await records.next(); next.done !== true; next = await records.next()) {
        if (next.value.header.kind === RecordKind.DESCRIPTION) break;
        if (next.value.header.kind === RecordKind.STANDSTILL) receiver.isFrozen = true;
        else await receiver.take(next.value, records);
      }
      await receiver.complete();
      receiver[Symbol.dispose]();
    },
    [Symbol.asyncDispose]: () => opened.disposeAsync(),
  };
}
