/** Carries out the API's calls about lost nodes and their containers. */

import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../../shared/error.ts";
import { type Command, type Container, DesiredState, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { Volume } from "../../../proto/gen/godwit/v1/volume.ts";
import { command } from "../../plan/command.ts";
import type { ObservedNodes } from "../../plan/observed-cluster.ts";
import { allCopiedAtMs, whyOutOfReach } from "../../plan/volume-health.ts";
import { wayOut } from "../../plan/volume-warnings.ts";
import { replaceCheck } from "../checkpoints/commands.ts";
import { replicaFitCheck } from "../volumes/commands.ts";
import { type Cluster, nameOf, nextEpoch } from "../../state/cluster.ts";
import type { Outcome } from "../../state/rejection.ts";
import { volumesOf } from "../../state/volumes.ts";
import { allow } from "../allow.ts";
import { asRequested, isRequestDone } from "../../leader/requests/request.ts";

const STOP_LOOK_MS = 100;
const STOP_LOOKS = 150;

interface Means {
  readonly cluster: Cluster;
  readonly propose: (command: Command) => Promise<Outcome>;
  readonly seen: () => ObservedNodes;
}

/**
 * Gives up what a container has written on a node that is lost, or that lacks its volumes. It restarts from its image
 * elsewhere, with the replicas of its volumes.
 */
export const giveUpFiles = async (means: Means, containerId: string): Promise<void> => {
  const { cluster, propose, seen } = means;
  if (isRequestDone(cluster)) return;
  const container = cluster.state.containers[containerId];
  const volumes = container === undefined ? [] : volumesOf(cluster, container);
  const volume = volumes.find((one) => whyOutOfReach(cluster, seen(), one) !== undefined);
  if (container !== undefined && volume !== undefined) {
    checkReplicas(means, container, volume);
    if (cluster.state.nodes[volume.node]?.state === NodeState.READY)
      return await leaveReadyNode(means, container, volume);
  }
  const epoch = container?.allocation?.epoch ?? 0;
  allow(await propose(asRequested(command("dataGivenUp", { containerId, epoch }))));
};

function checkReplicas({ cluster, seen }: Means, container: Container, volume: Volume): void {
  const obstacle =
    allCopiedAtMs(cluster, seen(), container) === 0
      ? wayOut(cluster, seen(), volume)
      : replicaFitCheck(cluster, container, volume.replicaNode)?.message;
  if (obstacle === undefined) return;
  const why = whyOutOfReach(cluster, seen(), volume) ?? "";
  throw new GodwitError("refused", `${nameOf(container)} cannot restart elsewhere: ${why}, and ${obstacle}`);
}

/** No fence stops the container on a node that is ready, so it is stopped first. */
async function leaveReadyNode(means: Means, container: Container, volume: Volume): Promise<void> {
  const { cluster, propose, seen } = means;
  const { generation, name, node } = volume;
  const { id, restartGeneration } = container;
  allow(
    await propose(command("containerDesiredSet", { id, desired: DesiredState.STOPPED, restartGeneration })),
  );
  const hasEnded = (): boolean =>
    seen().nodes.get(node)?.current === true &&
    replaceCheck(cluster, container, nextEpoch(container)) === undefined;
  for (let looks = 0; looks === 0 || !hasEnded(); looks += 1) {
    if (looks === STOP_LOOKS)
      throw new GodwitError("deadline", `${nameOf(container)} is being stopped on ${node} first; try again`);
    await delay(STOP_LOOK_MS);
  }
  checkReplicas(means, container, volume);
  const replicaAtMs = allCopiedAtMs(cluster, seen(), container);
  const epoch = nextEpoch(container);
  allow(await propose(asRequested(command("volumeTakenOver", { name, generation, replicaAtMs, epoch }))));
}

export const setFailover = async (
  propose: (command: Command) => Promise<Outcome>,
  enabled: boolean,
): Promise<void> => {
  allow(await propose(asRequested(command("failoverSet", { enabled }))));
};
