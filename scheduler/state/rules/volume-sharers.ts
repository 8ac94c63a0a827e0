/** Reassigns containers that share volumes to the node on which a replica or a kept copy replaces those volumes. */

import { AllocationState, type Container, DesiredState } from "../../../proto/gen/godwit/v1/log.ts";
import { FailoverPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { isOver } from "../../model/allocation-state.ts";
import { type Cluster, nameOf, nextEpoch, reindex } from "../cluster.ts";
import { isGivenUp, needsItsMemory, unfencedStorage, whyItWaits } from "../failover.ts";
import { type Outcome, reject } from "../rejection.ts";
import { sharersOf } from "../sharing.ts";
import { beginOn } from "./checkpoints.ts";
import { staysStopped } from "../conditions.ts";

/** A container that ends with its host counts as killed. */
const KILLED = 137;

function whySharerWaits({ state }: Cluster, sharer: Container): string | undefined {
  if (sharer.migrationId !== "") return "is being moved";
  if (sharer.removing || staysStopped(sharer) || sharer.desired !== DesiredState.RUNNING) return undefined;
  const how = `"godwit start --anew ${nameOf(sharer)}" lets it go`;
  const storage = unfencedStorage(state.nodes, sharer);
  if (storage !== undefined) return `may still write to the storage ${storage} (${how})`;
  const mayReturn = state.nodes[sharer.allocation?.node ?? ""] !== undefined && !isGivenUp(sharer);
  if (mayReturn && needsItsMemory(sharer)) return `is asleep, and its memory is there (${how})`;
  return mayReturn && sharer.spec?.failover === FailoverPolicy.NEVER
    ? `has the failover policy "never" (${how})`
    : undefined;
}

/** Returns why another container of the group makes the whole group wait for its lost node. */
export function sharersWaitCheck(cluster: Cluster, container: Container): Outcome {
  for (const sharer of sharersOf(cluster, container)) {
    const why = whySharerWaits(cluster, sharer);
    if (why !== undefined)
      return reject("refused", `${nameOf(sharer)}, which shares a volume with it, ${why}`);
  }
  return undefined;
}

/** Gives the containers to the node, without their own files. Those that may not restart are stopped there. */
export function relocate(
  cluster: Cluster,
  containers: readonly Container[],
  node: string,
  atMs: number,
): void {
  for (const container of containers.filter(({ removing }) => !removing)) {
    const [before, restarts] = [container.allocation, whyItWaits(container) === undefined];
    beginOn(cluster, container, { node, epoch: nextEpoch(container), atMs });
    const { allocation } = container;
    if (restarts || allocation === undefined) continue;
    reindex(cluster, container, () => {
      container.desired = DesiredState.STOPPED;
      allocation.state = AllocationState.EXITED;
      allocation.exitCode = before !== undefined && isOver(before.state) ? before.exitCode : KILLED;
      allocation.message = `its shared volumes continue on ${node}; its own files stayed on ${before?.node}`;
    });
  }
}
