/** Volumes, their replicas and their moves. */

import { GodwitError } from "../../../shared/error.ts";
import { featureOfVolume, volumeNameOf } from "../../../proto/contract/volumes.ts";
import type { ProtectionSet } from "../../../proto/gen/godwit/v1/failover.ts";
import { type CreateVolumeRequest, Volume, type VolumeChanged } from "../../../proto/gen/godwit/v1/volume.ts";
import { formatBytes } from "../../model/quantity.ts";
import { checkVolumeName, checkVolumeSettings } from "../../../proto/settings/check/volumes.ts";
import { command } from "../../state/command.ts";
import { copiedAtMs, whyOutOfReach } from "../../plan/volume-health.ts";
import { wayOut } from "../../plan/volume-warnings.ts";
import { unpromisedDisk } from "../../state/capacity.ts";
import { nextEpoch } from "../../state/cluster.ts";
import { missingFeatures } from "../../state/host-match.ts";
import { userOf, usersBeside, usersOf } from "../../state/sharing.ts";
import { carriedCheck } from "../../state/volumes.ts";
import { allow, Operations } from "../operations.ts";
import { holderCheck, volumeChangeCheck } from "../../state/rules/volumes.ts";
import { defaultFileSystem } from "../../state/default-file-system.ts";
import { defaultCopies, protectionSet } from "../../state/protection.ts";

export class VolumeOperations extends Operations {
  /** A volume that is to be imported gets a node at once, and cannot be used until a change says `imported`. */
  async create(request: CreateVolumeRequest, importing: boolean): Promise<void> {
    checkVolumeName(request.name);
    const node = request.node || (importing ? this.#roomiest(request) : "");
    const id = this.context.newId();
    const volume = Volume.fromPartial({
      ...request,
      copies: request.copies || defaultCopies(this.cluster.state, request.project),
      fileSystem: request.fileSystem ?? defaultFileSystem(this.cluster.state, request.sizeBytes),
      id,
      node,
      importing,
    });
    await this.propose(command("volumeCreated", { volume }));
  }

  #roomiest(request: CreateVolumeRequest): string {
    const { cluster } = this;
    const [node] = Object.keys(cluster.state.nodes)
      .filter((name) => holderCheck(cluster, name, request) === undefined)
      .sort((a, b) => unpromisedDisk(cluster, b) - unpromisedDisk(cluster, a));
    if (node === undefined)
      throw new GodwitError("exhausted", `no node can take a volume of ${formatBytes(request.sizeBytes)}`);
    return node;
  }

  /** Creates a volume from a kept copy, and returns its id; see VolumeRestored. */
  async restore(given: Volume, replaces: string): Promise<string> {
    const { cluster } = this;
    const present = cluster.state.volumes[given.name];
    const user = present === undefined ? undefined : userOf(cluster, present);
    const volume = { ...given, id: this.context.requestId() ?? this.context.newId() };
    const epoch = user === undefined ? 0 : nextEpoch(user);
    await this.propose(command("volumeRestored", { volume, replaces, epoch }));
    return volume.id;
  }

  /** Throws unless the schedulers and the volume's nodes know this file system. */
  checkConversion(given: Volume, fileSystem: string): void {
    const volume = { ...given, fileSystem };
    checkVolumeSettings(volume);
    for (const node of [volume.node, volume.replicaNode]) {
      const info = this.cluster.state.nodes[node]?.info;
      const [lack] = info === undefined ? [] : missingFeatures([featureOfVolume(volume)], info);
      if (lack !== undefined) throw new GodwitError("refused", lack);
    }
  }

  async change(change: VolumeChanged): Promise<void> {
    const why = this.whyOutOfReach(change.name);
    if (change.copies === 1 && why !== undefined && this.cluster.state.volumes[change.name]?.replicaNode)
      throw new GodwitError("refused", `${why}, so its replica may be all that is left of it`);
    await this.propose(command("volumeChanged", change));
  }

  /**
   * Gives a replica to each volume whose default this protection raises to two copies, unless a mount asks for one.
   * Call this before the protection is set, so that a repeated request finishes the work.
   */
  async replicateFor(set: ProtectionSet): Promise<void> {
    const { cluster } = this;
    const { state } = cluster;
    const after = { protections: state.protections };
    allow(protectionSet({ state: after }, set));
    const asksForOne = (volume: Volume): boolean =>
      usersOf(cluster, volume).some((user) =>
        user.spec?.volumes.some((mount) => mount.copies === 1 && volumeNameOf(user, mount) === volume.name),
      );
    const changes = Object.values(state.volumes)
      .filter(
        ({ copies, project }) =>
          Math.max(copies, defaultCopies(state, project)) < defaultCopies(after, project),
      )
      .filter((volume) => !asksForOne(volume))
      .map(({ name }) => ({ name, copies: 2, imported: false }));
    for (const change of changes) allow(volumeChangeCheck(cluster, change));
    for (const change of changes) await this.record(command("volumeChanged", change));
  }

  /**
   * Begins to move a volume that no container uses, and returns 0. If its files are out of reach, its replica on that
   * node takes over instead, and the result is the time of the replica's last update.
   */
  async move(name: string, node: string): Promise<number> {
    const { cluster, seen } = this;
    const volume = cluster.state.volumes[name];
    const why = this.whyOutOfReach(name);
    if (volume === undefined || why === undefined || this.isRequestDone) {
      await this.propose(command("volumeMoveBegun", { name, id: this.context.newId(), node }));
      return 0;
    }
    const replicaAtMs = this.copiedAtMs(name);
    if (replicaAtMs === 0 || volume.replicaNode !== node || usersBeside(cluster, volume).length > 0)
      throw new GodwitError("refused", `${why}: ${wayOut(cluster, seen, volume)}`);
    const taken = { name, generation: volume.generation, replicaAtMs, epoch: 0 };
    await this.propose(command("volumeTakenOver", taken));
    return replicaAtMs;
  }

  async cancelMove(name: string): Promise<void> {
    const id = this.cluster.state.volumes[name]?.move?.id ?? "";
    await this.propose(command("volumeMoveEnded", { name, id, error: "cancelled" }));
  }

  async remove(name: string): Promise<void> {
    await this.propose(command("volumeRemoved", { name }));
  }

  /** Returns the ids of the containers that use the volume, in the order of their names. */
  usersOf(name: string): string[] {
    return usersOf(this.cluster, { name }).map(({ id }) => id);
  }

  /** Throws while a container's move takes the volume along. */
  checkNotCarried(name: string): void {
    allow(carriedCheck(this.cluster, { name }));
  }

  /** Returns the time of the last update of the volume's replica; 0 means that no complete replica is known. */
  copiedAtMs(name: string): number {
    const { cluster, seen } = this;
    const volume = cluster.state.volumes[name];
    return volume === undefined ? 0 : copiedAtMs(cluster, seen, volume);
  }

  /** Returns why the volume's files cannot be used now; undefined means that no problem is known. */
  whyOutOfReach(name: string): string | undefined {
    const { cluster, seen } = this;
    const volume = cluster.state.volumes[name];
    return volume === undefined ? undefined : whyOutOfReach(cluster, seen, volume);
  }
}
