/**
 * A dry run carries out the real operations on a copy of the state, so that it can check a service whose
 * network, volume and secret do not exist yet. A copy of everything would take seconds in a large cluster. So it copies
 * only the definitions, shares the indexes, and accepts only commands that leave those alone.
 */

import { GodwitError } from "../../shared/error.ts";
import { UNKNOWN_DIGEST } from "../../proto/contract/image-name.ts";
import type { Command, State } from "../../proto/gen/godwit/v1/log.ts";
import { Image } from "../../proto/gen/godwit/v1/spec.ts";
import { Volume, type VolumeChanged } from "../../proto/gen/godwit/v1/volume.ts";
import { type Cluster, mapsOf } from "../state/cluster.ts";
import { volumeQuotaCheck } from "../state/quota.ts";
import type { Outcome } from "../state/rejection.ts";
import { nothingRelisted } from "../state/touched.ts";
import { type Apply, COMMANDS } from "../state/rules/all.ts";
import { operationsOf, type ResourceOperations } from "./all.ts";
import type { OperationsContext } from "./operations.ts";
import { newVolumeCheck, volumeChangeCheck } from "../state/rules/volumes.ts";

/** These maps can be large, and no command of a dry run changes them. */
const SHARED: readonly string[] = ["checkpoints", "containers", "migrations", "nodes"];

function copyOf(cluster: Cluster): Cluster {
  const maps = mapsOf(cluster.state, (map, name) =>
    SHARED.includes(name) ? map : Object.assign(Object.create(null) as object, map),
  );
  const state = { ...cluster.state, ...maps };
  return {
    ...cluster,
    state,
    relisted: nothingRelisted(),
    touched: new Map(),
    severed: new Map(),
    unsettled: new Set(),
    settledGlobals: new Set(),
  };
}

export function dryRunOf(
  real: OperationsContext,
): ResourceOperations & { state(): State; assumeImage(name: string, keepsConfig?: boolean): void } {
  const cluster = copyOf(real.cluster);
  const { state } = cluster;
  const changes: VolumeChanged[] = [];
  // The volumes that the dry run adds. The shared indexes do not count them against the quota.
  const more = { bytes: 0, volumes: 0 };

  function createVolume(volume: Volume): Outcome {
    const total = { bytes: more.bytes + volume.sizeBytes, volumes: more.volumes + 1 };
    const refused = newVolumeCheck(cluster, volume) ?? volumeQuotaCheck(cluster, volume.project, total);
    if (refused !== undefined) return refused;
    Object.assign(more, total);
    state.volumes[volume.name] = volume;
    return undefined;
  }

  function changeVolume(change: VolumeChanged): Outcome {
    const volume = state.volumes[change.name];
    const growth = Math.max(0, (change.sizeBytes ?? 0) - (volume?.sizeBytes ?? 0));
    const total = { ...more, bytes: more.bytes + growth };
    const refused =
      volumeChangeCheck(cluster, change, changes) ??
      (growth > 0 ? volumeQuotaCheck(cluster, volume?.project ?? "", total) : undefined);
    if (refused !== undefined) return refused;
    Object.assign(more, total);
    changes.push(change);
    if (volume !== undefined && change.imported) state.volumes[volume.name] = { ...volume, importing: false };
    return undefined;
  }

  function applyToCopy({ command }: Command): Outcome {
    switch (command?.$case) {
      case "volumeCreated":
        return createVolume(command.value.volume ?? Volume.create());
      case "volumeChanged":
        return changeVolume(command.value);
      case "applicationSet":
      case "networkCreated":
      case "networkRemoved":
      case "networkShared":
      case "projectSet":
      case "secretSet":
        return (COMMANDS[command.$case] as Apply<unknown>)(cluster, command.value, {
          atMs: real.nowMs(),
          epoch: state.epoch,
        });
      default:
        throw new GodwitError("internal", `the command ${command?.$case} has no dry run`);
    }
  }

  return {
    ...operationsOf({
      ...real,
      cluster,
      append: async (command) => applyToCopy(command),
      requestId: () => undefined,
      takeRequestId: () => undefined,
    }),
    state: () => state,
    assumeImage(name, keepsConfig) {
      state.images[name] = Image.fromPartial({
        ...(keepsConfig && state.images[name]),
        name,
        digest: UNKNOWN_DIGEST,
      });
    },
  };
}
