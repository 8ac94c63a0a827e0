/** Explains the kept copies of volumes, and gives them back. */

import type { NatsConnection } from "@nats-io/transport-node";
import { GodwitError } from "../../../shared/error.ts";
import { projectInName } from "../../../proto/contract/full-names.ts";
import { DEFAULT_PROJECT } from "../../../proto/contract/rights.ts";
import {
  type KeptCopy,
  type KeptInfo,
  type KeptVolume,
  KeptVolumeKind,
  RestoreKeptResponse,
} from "../../../proto/gen/godwit/v1/kept.ts";
import { Volume } from "../../../proto/gen/godwit/v1/volume.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { askAboutVolume } from "../session/volume-question.ts";
import { keepOneCopy } from "./removed-volumes.ts";
import type { VolumeService } from "./volumes.ts";
import { DesiredState } from "../../../proto/gen/godwit/v1/log.ts";

const MIB = 2 ** 20;

export interface KeptMeans {
  readonly scheduler: Scheduler;
  readonly connection: NatsConnection;
  readonly volumes: VolumeService;
}

/** Returns the volume from which the copy was made, unless that was removed. */
function ownerOf({ scheduler }: KeptMeans, { id, name }: KeptVolume) {
  const volume = scheduler.state().volumes[name];
  return volume?.id === id ? volume : undefined;
}

/** Returns undefined for a spare copy that nobody needs to know of. */
export function describeVolume(
  means: KeptMeans,
  node: string,
  copy: KeptCopy,
  kept: KeptVolume,
): KeptInfo | undefined {
  const owner = ownerOf(means, kept);
  const isSpare = kept.kind === KeptVolumeKind.SPARE || kept.kind === KeptVolumeKind.OLD_REPLICA;
  if (owner === undefined) {
    return {
      copy,
      node,
      reason: isSpare ? "an earlier state of a removed volume" : "the volume was removed",
    };
  }
  if (kept.kind === KeptVolumeKind.BEFORE_RESTORE)
    return { copy, node, reason: `a restore replaced them; they are the snapshot ${kept.snapshot}` };
  const why = means.scheduler.volumes.whyOutOfReach(owner.name);
  if (why !== undefined) return { copy: { ...copy, stays: true }, node, reason: `an earlier state; ${why}` };
  // A replica that has taken over may have been older than a spare copy.
  if (kept.kind === KeptVolumeKind.SPARE && kept.generation === owner.generation) return undefined;
  if (!isSpare) return { copy, node, reason: `the volume continued on ${owner.node}` };
  const leftSeconds = Math.min(
    copy.leftSeconds,
    kept.kind === KeptVolumeKind.SPARE ? Infinity : kept.spareLeftSeconds,
  );
  return { copy: { ...copy, leftSeconds }, node, reason: `an earlier state; the volume is on ${owner.node}` };
}

/** @param name of a new volume; empty means that the files take the place of the volume that has their name now */
export async function restoreVolume(
  means: KeptMeans,
  { copy, node }: { readonly copy: KeptCopy; readonly node: string },
  kept: KeptVolume,
  name: string,
  signal: AbortSignal,
): Promise<RestoreKeptResponse> {
  if (kept.kind === KeptVolumeKind.BEFORE_RESTORE)
    return await restoreSnapshot(means, node, kept, name, signal);
  const { connection, scheduler } = means;
  const present =
    name === "" ? (structuredClone(scheduler.state().volumes[kept.name]) as Volume | undefined) : undefined;
  const [userId] = present === undefined ? [] : scheduler.volumes.usersOf(present.name);
  const volume = Volume.fromPartial({
    ...{ name: name || kept.name, node, keptCopy: copy.id },
    // Hosts of the first version that had volumes did not record the project, the size or the number of copies.
    project: kept.project || (present?.project ?? projectInName(kept.name) ?? DEFAULT_PROJECT),
    sizeBytes: kept.sizeBytes || (present?.sizeBytes ?? Math.ceil((2 * copy.sizeBytes) / MIB + 64) * MIB),
    copies: present?.copies ?? (kept.copies || 1),
    fileSystem: kept.fileSystem,
  });
  const volumeId = await scheduler.volumes.restore(volume, present?.id ?? "");
  if (present !== undefined) await keepOneCopy(means, present);
  // This fails if the files cannot be opened.
  await askAboutVolume(connection, node, { volumeId, action: undefined });
  const user = present?.node === node ? undefined : scheduler.state().containers[userId ?? ""];
  // Containers that share the volume stay stopped.
  const started = user?.desired === DesiredState.RUNNING ? user : undefined;
  return { containerId: started?.id ?? "", container: started?.spec?.name ?? "", node, volume: volume.name };
}

async function restoreSnapshot(
  means: KeptMeans,
  node: string,
  kept: KeptVolume,
  name: string,
  signal: AbortSignal,
): Promise<RestoreKeptResponse> {
  const { volumes } = means;
  const { copies, fileSystem, project, sizeBytes, snapshot } = kept;
  if (ownerOf(means, kept) === undefined)
    throw new GodwitError("not-found", `the volume ${kept.name} was removed in the meantime`);
  async function* tar(): AsyncGenerator<Buffer> {
    for await (const { data } of volumes.export({ name: kept.name, snapshot })) yield data;
  }
  const { volume } = await (name === ""
    ? volumes.changeSnapshot("restore", { name: kept.name, snapshot })
    : volumes.refill({ name, project, sizeBytes, copies, fileSystem, node: "" }, tar(), signal));
  return RestoreKeptResponse.create({ node: volume?.node ?? node, volume: volume?.name ?? "" });
}
