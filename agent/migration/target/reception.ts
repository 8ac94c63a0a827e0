/** Opens everything that the target needs to receive the stream of a live move. */

import { GodwitError } from "../../../shared/error.ts";
import { hasRootVolume } from "../../../proto/contract/volumes.ts";
import { MigrationPhase, type MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { CROWD_KINDS } from "../../criu/changes.ts";
import { rootIdOf } from "../../model/user-ids.ts";
import { LazyPages } from "../../pager/lazy-pages.ts";
import { dropMemoryMounts } from "../../runtime/container/memory-mounts.ts";
import { holdAtTunnel } from "../../runtime/network/plug.ts";
import { receiveVolumes } from "../../volumes/moving-volumes.ts";
import { makeDumpFolder } from "../files/dump-folder.ts";
import { Preparation } from "./preparation.ts";
import { linkRateOf, Offer } from "../held-memory/offer.ts";
import { IncomingSegments } from "../segments/incoming-segments.ts";
import type { RestoreJob, TargetInputs } from "./restore-job.ts";
import { RestorePlace } from "./restore-place.ts";
import { warmUpOnce } from "./warm-up.ts";
import { type Received, type ReceiveEvents, receiveStream } from "./receive-stream.ts";
import { CAN_RESTORE_ARRIVING } from "../connections/arriving.ts";

interface Reception {
  /** Resolves when the whole container is here. */
  receive(): Promise<Received>;
  /** Releases what only the stream has needed, and hands the rest to the restore. */
  end(received: Received): RestoreJob;
}

/** Resolves when the source may send. What it puts on `undo` must last until the container runs. */
export async function openReception(
  inputs: TargetInputs,
  order: MigrationOrder,
  undo: AsyncDisposableStack,
): Promise<Reception> {
  const { host, runtime, record, signal, progress } = inputs;
  const isPostcopy = order.mode === MigrationMode.POSTCOPY;
  await beginReceiving(inputs);
  const preparation = undo.use(preparePlace(inputs));
  await preparation.untilFilesMayCome();
  const hold = undo.use(holdAtTunnel(record, runtime.attachment.hostInterface));
  const volumes = undo.use(await receiveVolumes({ host, record, order }, signal));
  const lazyPages = undo.use(new LazyPages(runtime.paths.images));
  if (isPostcopy) lazyPages.begin();
  inputs.following?.prepare();
  const segments = undo.use(segmentsOf(inputs, () => preparation.result.place));
  const loan = undo.use(host.heldMemory.lend(runtime.id, linkRateOf(host, order)));
  const receiver = undo.use(
    await preparation.openStream(order, {
      offersPages: loan !== undefined && !isPostcopy,
      takesArriving: CAN_RESTORE_ARRIVING,
      takesInherited: host.config.withoutShortcuts?.includes("inherited") !== true,
      takesSegments: segments !== undefined,
      takesArchive: host.config.withoutShortcuts?.includes("archive") !== true,
      takesCrowd: !CROWD_KINDS.every((kind) => host.config.withoutShortcuts?.includes(kind)),
    }),
  );
  const offer = loan && !isPostcopy ? undo.use(new Offer(host, order, loan.memory, signal)) : undefined;
  const stores = { record, runtime, lazyPages, held: loan?.memory, isPostcopy, volumes, segments };
  let isRootMounted = false;
  const events: ReceiveEvents = {
    begun: () => progress.enter(MigrationPhase.RECEIVING),
    frozen: () => {
      hold.begin();
      undo.use(host.blackouts.begin());
    },
    unplugged: () => hold.begin(),
    packet: (packet, isReceived) => hold.take(packet, isReceived),
    filesComplete: () => {
      const { mountRootfs } = preparation.result;
      mountRootfs?.();
      isRootMounted = mountRootfs !== undefined;
    },
  };
  return {
    receive: () => preparation.receive(receiver, (records) => receiveStream(stores, records, signal, events)),
    end: (received) => {
      if (order.verify && received.digests === undefined)
        throw new GodwitError("corrupt", "the move is to be verified, but the source has sent no digests");
      hold.begin();
      volumes[Symbol.dispose]();
      offer?.[Symbol.dispose]();
      loan?.settle();
      const { place } = preparation.result;
      return { ...inputs, place, received, hold, origin: { kind: "move", order, isRootMounted } };
    },
  };
}

/** Makes the folders that receive a dump, and notes this in the record. */
export async function beginReceiving(inputs: TargetInputs): Promise<void> {
  const { migrationId, record, runtime, setStatus, signal } = inputs;
  await runtime.makeFolders();
  setStatus({ kind: "restoring", migrationId, stage: "receiving" });
  await runtime.prepareLayer(record, signal);
  // An earlier attempt may have left files in them. This one begins with empty ones.
  await dropMemoryMounts(runtime.paths);
  await makeDumpFolder(runtime.paths.images);
}

function preparePlace(inputs: TargetInputs) {
  const { host, record, runtime } = inputs;
  return new Preparation(inputs, async (untilOver, needsImage, owned) => {
    await host.blackouts.giveWay();
    const place = owned.use(await RestorePlace.prepare(host, runtime, record, untilOver, needsImage));
    await warmUpOnce();
    // A root volume cannot be mounted early: its files are in place only when the stream has ended.
    const mountRootfs = hasRootVolume(record.spec)
      ? undefined
      : await runtime.prepareRootfs(record, untilOver);
    return { place, mountRootfs };
  });
}

/** Returns undefined if this host cannot take shared memory ahead of a dump. */
export function segmentsOf(
  { host, record, runtime, signal }: TargetInputs,
  place: () => RestorePlace,
): IncomingSegments | undefined {
  const { segmentsProgram: path } = host;
  if (path === undefined) return undefined;
  return new IncomingSegments({
    path,
    // Cgroups and namespaces exist only once the image has arrived.
    get cgroupProcs() {
      return runtime.cgroup.procsFiles;
    },
    rootId: rootIdOf(record.spec),
    get ipcNamespace() {
      return `/proc/${place().placeholderPid}/ns/ipc`;
    },
    signal,
  });
}
