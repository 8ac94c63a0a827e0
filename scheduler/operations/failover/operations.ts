/** Failover: fences, voters, and the containers of lost nodes. */

import { GodwitError } from "../../../shared/error.ts";
import { type Container, DesiredState, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { Volume } from "../../../proto/gen/godwit/v1/volume.ts";
import { checkpointWarnings } from "../../plan/checkpoint-warnings.ts";
import { command } from "../../state/command.ts";
import { type Stranding, strandingOf } from "../../plan/stranded.ts";
import { allCopiedAtMs, whyOutOfReach } from "../../plan/volume-health.ts";
import { wayOut } from "../../plan/volume-warnings.ts";
import { nameOf, nextEpoch } from "../../state/cluster.ts";
import { sharersOf, volumesNeededBy } from "../../state/sharing.ts";
import { replaceCheck } from "../../state/rules/checkpoints.ts";
import { Operations } from "../operations.ts";
import { replicaFitCheck } from "../../state/rules/volumes.ts";
import { lossLines, lossWarnings, type UnseenLosses, unseenLosses } from "../../state/rules/losses.ts";
import { ProtectionSet } from "../../../proto/gen/godwit/v1/failover.ts";

const STOP_POLL_MS = 100;
const MAX_STOP_POLLS = 150;
/** This keeps an entry of the log small. */
const ACKNOWLEDGED_AT_ONCE = 1_000;

export class FailoverOperations extends Operations {
  /** Why the container neither runs nor is started elsewhere while its files are on a lost node. */
  strandingOf(containerId: string): Stranding | undefined {
    const container = this.cluster.state.containers[containerId];
    return container === undefined ? undefined : strandingOf(this.cluster, container, this.context.reports());
  }

  /** Returns the losses of failovers that nobody has acknowledged. */
  losses(): UnseenLosses[] {
    return unseenLosses(this.cluster);
  }

  /** Resolves with a sentence for each of these losses. Later ones stay. */
  async acknowledge(seen: readonly UnseenLosses[]): Promise<string[]> {
    this.requireUpgrade();
    const lines = seen.flatMap(lossLines);
    const containers = seen.map(({ id, list }) => ({ id, untilMs: list.at(-1)?.atMs ?? 0 }));
    for (let at = 0; at < containers.length; at += ACKNOWLEDGED_AT_ONCE)
      await this.record(
        command("lossesAcknowledged", { containers: containers.slice(at, at + ACKNOWLEDGED_AT_ONCE) }),
      );
    return lines;
  }

  /** Warns of what failovers have lost, and of checkpoints that have stopped coming. */
  warnings(): { projects: string[]; text: string }[] {
    return [
      ...lossWarnings(this.cluster),
      ...checkpointWarnings(this.cluster, this.seen, this.context.nowMs()),
    ];
  }

  /**
   * Gives up what a container has written on a node that is lost, or that lacks its volumes. It restarts from its image
   * elsewhere, with the replicas of its volumes.
   */
  async giveUpFiles(containerId: string): Promise<void> {
    const { cluster } = this;
    if (this.isRequestDone) return;
    const container = cluster.state.containers[containerId];
    const volumes = container === undefined ? [] : volumesNeededBy(cluster, container);
    const volume = volumes.find((one) => whyOutOfReach(cluster, this.seen, one) !== undefined);
    if (container !== undefined && volume !== undefined) {
      this.#checkReplicas(container, volume);
      if (cluster.state.nodes[volume.node]?.state === NodeState.READY)
        return await this.#leaveReadyNode(container, volume);
    }
    const epoch = container?.allocation?.epoch ?? 0;
    await this.propose(command("dataGivenUp", { containerId, epoch }));
  }

  #checkReplicas(container: Container, volume: Volume): void {
    const { cluster, seen } = this;
    const obstacle =
      allCopiedAtMs(cluster, seen, container) === 0
        ? wayOut(cluster, seen, volume)
        : replicaFitCheck(cluster, container, volume.replicaNode)?.message;
    if (obstacle === undefined) return;
    const why = whyOutOfReach(cluster, seen, volume) ?? "";
    throw new GodwitError(
      "refused",
      `${nameOf(container)} cannot restart elsewhere: ${why}, and ${obstacle}`,
    );
  }

  /** No fence stops the container on a node that is ready, so it is stopped first. */
  async #leaveReadyNode(container: Container, volume: Volume): Promise<void> {
    const { cluster } = this;
    const { generation, name, node } = volume;
    const { id, restartGeneration } = container;
    const sharer = sharersOf(cluster, container).find(({ desired }) => desired === DesiredState.RUNNING);
    if (sharer !== undefined)
      throw new GodwitError(
        "refused",
        `${nameOf(sharer)} shares a volume with ${nameOf(container)}: run "godwit stop ${nameOf(sharer)}" first`,
      );
    await this.record(
      command("containerDesiredSet", { id, desired: DesiredState.STOPPED, restartGeneration }),
    );
    const hasEnded = (): boolean =>
      this.seen.nodes.get(node)?.current === true &&
      replaceCheck(cluster, container, nextEpoch(container)) === undefined;
    for (let polls = 0; polls === 0 || !hasEnded(); polls += 1) {
      if (polls === MAX_STOP_POLLS)
        throw new GodwitError(
          "deadline",
          `${nameOf(container)} is being stopped on ${node} first; try again`,
        );
      await this.context.sleep(STOP_POLL_MS);
    }
    this.#checkReplicas(container, volume);
    const replicaAtMs = allCopiedAtMs(cluster, this.seen, container);
    const epoch = nextEpoch(container);
    await this.propose(command("volumeTakenOver", { name, generation, replicaAtMs, epoch }));
    // Containers that share volumes arrive stopped.
    if (container.desired !== DesiredState.RUNNING)
      await this.record(
        command("containerDesiredSet", { id, desired: DesiredState.RUNNING, restartGeneration }),
      );
  }

  /** Sets whether containers of lost nodes are started elsewhere, for the whole cluster. */
  async set(enabled: boolean): Promise<void> {
    await this.propose(command("failoverSet", { enabled }));
  }

  async setProtection(set: ProtectionSet): Promise<void> {
    await this.propose(command("protectionSet", set));
  }

  async setLease(leaseMs: number): Promise<void> {
    await this.propose(command("leaseSet", { leaseMs }));
  }
}
