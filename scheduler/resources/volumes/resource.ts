/** Carries out the API's calls that change volumes. */

import { GodwitError } from "../../../shared/error.ts";
import { featureOfVolume } from "../../../proto/contract/volumes.ts";
import type { Command } from "../../../proto/gen/godwit/v1/log.ts";
import { type CreateVolumeRequest, Volume, type VolumeChanged } from "../../../proto/gen/godwit/v1/volume.ts";
import { idFrom, type Machine } from "../../log/machine.ts";
import { formatBytes } from "../../model/quantity.ts";
import { checkVolumeName, checkVolumeSettings } from "../../model/volume-check.ts";
import { command } from "../../plan/command.ts";
import type { ObservedNodes } from "../../plan/observed-cluster.ts";
import { copiedAtMs, whyOutOfReach } from "../../plan/volume-health.ts";
import { wayOut } from "../../plan/volume-warnings.ts";
import type { Volumes } from "../../public-volumes.ts";
import { holderCheck } from "./commands.ts";
import { unpromisedDisk } from "../../state/capacity.ts";
import { type Cluster, nextEpoch } from "../../state/cluster.ts";
import { missingFeatures } from "../../state/host-match.ts";
import type { Outcome } from "../../state/rejection.ts";
import { userOf } from "../../state/volumes.ts";
import { allow } from "../allow.ts";
import { checkUpgraded, SINCE } from "../../state/log-version.ts";
import { asRequested, isRequestDone, requestId } from "../../leader/requests/request.ts";

interface VolumeOperationsOptions {
  readonly cluster: Cluster;
  readonly propose: (command: Command) => Promise<Outcome>;
  readonly seen: () => ObservedNodes;
  readonly logVersion: () => number;
  readonly machine: Machine;
}

export class VolumeOperations implements Volumes {
  readonly #options: VolumeOperationsOptions;

  constructor(options: VolumeOperationsOptions) {
    this.#options = options;
  }

  async #propose(proposed: Command, since: number = SINCE.v0_2): Promise<void> {
    checkUpgraded(this.#options.logVersion(), since);
    allow(await this.#options.propose(asRequested(proposed)));
  }

  async create(request: CreateVolumeRequest, importing: boolean): Promise<void> {
    checkVolumeName(request.name);
    if (request.name.includes(".")) checkUpgraded(this.#options.logVersion(), SINCE.v0_2);
    if (request.fileSystem !== undefined) checkUpgraded(this.#options.logVersion(), SINCE.v0_3);
    const node = request.node || (importing ? this.#roomiest(request) : "");
    const id = idFrom(this.#options.machine);
    const volume = Volume.fromPartial({ ...request, copies: request.copies || 1, id, node, importing });
    await this.#propose(command("volumeCreated", { volume }));
  }

  #roomiest(request: CreateVolumeRequest): string {
    const { cluster } = this.#options;
    const [node] = Object.keys(cluster.state.nodes)
      .filter((name) => holderCheck(cluster, name, request) === undefined)
      .sort((a, b) => unpromisedDisk(cluster, b) - unpromisedDisk(cluster, a));
    if (node === undefined)
      throw new GodwitError("exhausted", `no node can take a volume of ${formatBytes(request.sizeBytes)}`);
    return node;
  }

  async restore(given: Volume, replaces: string): Promise<string> {
    const { cluster, machine } = this.#options;
    const present = cluster.state.volumes[given.name];
    const user = present === undefined ? undefined : userOf(cluster, present);
    const volume = { ...given, id: requestId() ?? idFrom(machine) };
    const epoch = user === undefined ? 0 : nextEpoch(user);
    await this.#propose(command("volumeRestored", { volume, replaces, epoch }), SINCE.v0_3);
    return volume.id;
  }

  checkConversion(given: Volume, fileSystem: string): void {
    const volume = { ...given, fileSystem };
    checkVolumeSettings(volume);
    checkUpgraded(this.#options.logVersion(), SINCE.v0_3);
    for (const node of [volume.node, volume.replicaNode]) {
      const info = this.#options.cluster.state.nodes[node]?.info;
      const [lack] = info === undefined ? [] : missingFeatures([featureOfVolume(volume)], info);
      if (lack !== undefined) throw new GodwitError("refused", lack);
    }
  }

  async change(change: VolumeChanged): Promise<void> {
    if (change.fileSystem !== undefined) checkUpgraded(this.#options.logVersion(), SINCE.v0_3);
    const why = this.whyOutOfReach(change.name);
    if (
      change.copies === 1 &&
      why !== undefined &&
      this.#options.cluster.state.volumes[change.name]?.replicaNode
    )
      throw new GodwitError("refused", `${why}, so its replica may be all that is left of it`);
    await this.#propose(command("volumeChanged", change));
  }

  async move(name: string, node: string): Promise<number> {
    const { cluster, machine, seen } = this.#options;
    const volume = cluster.state.volumes[name];
    const why = this.whyOutOfReach(name);
    if (volume === undefined || why === undefined || isRequestDone(cluster)) {
      await this.#propose(command("volumeMoveBegun", { name, id: idFrom(machine), node }));
      return 0;
    }
    const replicaAtMs = this.copiedAtMs(name);
    if (replicaAtMs === 0 || volume.replicaNode !== node || this.userOf(name) !== undefined)
      throw new GodwitError("refused", `${why}: ${wayOut(cluster, seen(), volume)}`);
    const taken = { name, generation: volume.generation, replicaAtMs, epoch: 0 };
    await this.#propose(command("volumeTakenOver", taken), SINCE.v0_3);
    return replicaAtMs;
  }

  async cancelMove(name: string): Promise<void> {
    const id = this.#options.cluster.state.volumes[name]?.move?.id ?? "";
    await this.#propose(command("volumeMoveEnded", { name, id, error: "cancelled" }));
  }

  async remove(name: string): Promise<void> {
    await this.#propose(command("volumeRemoved", { name }));
  }

  userOf(name: string): string | undefined {
    return this.#options.cluster.index.volumes.users.get(name);
  }

  copiedAtMs(name: string): number {
    const { cluster, seen } = this.#options;
    const volume = cluster.state.volumes[name];
    return volume === undefined ? 0 : copiedAtMs(cluster, seen(), volume);
  }

  whyOutOfReach(name: string): string | undefined {
    const { cluster, seen } = this.#options;
    const volume = cluster.state.volumes[name];
    return volume === undefined ? undefined : whyOutOfReach(cluster, seen(), volume);
  }
}
