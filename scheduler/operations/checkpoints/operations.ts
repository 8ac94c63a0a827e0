/** Checkpoints of containers. */

import { GodwitError } from "../../../shared/error.ts";
import type { Checkpoint } from "../../../proto/gen/godwit/v1/checkpoint.ts";
import { startCheckpoint } from "../../plan/checkpoints.ts";
import { command } from "../../state/command.ts";
import { nameOf, nextEpoch } from "../../state/cluster.ts";
import type { Outcome } from "../../state/rejection.ts";
import { roomCheck } from "../../state/resting.ts";
import { allow, Operations } from "../operations.ts";
import { knownContainer } from "../unknown.ts";
import { restoreCheck } from "../../state/rules/checkpoints.ts";

export class CheckpointOperations extends Operations {
  /**
   * Resolves with the checkpoint's id once the log has it; the replicated state then shows whether it
   * succeeds.
   */
  async create(containerId: string): Promise<string> {
    const container = knownContainer(this.cluster, containerId);
    const request = this.context.takeRequestId();
    if (request !== undefined && this.cluster.index.requests.has(request)) return request;
    const started = startCheckpoint(this.cluster, this.seen, container, "operator", {
      newId: () => request ?? this.context.newId(),
      newKey: this.context.newKey,
    });
    if (started?.command?.$case !== "checkpointStarted")
      throw new GodwitError(
        "exhausted",
        `no node can store a checkpoint of ${nameOf(container)}: this needs another ready node in the same trust zone`,
      );
    await this.propose(started, request);
    return started.command.value.id;
  }

  /**
   * Resumes the stopped container from the checkpoint. Resolves with the name of its node, which is `node` if
   * given.
   */
  async restore(id: string, node?: string): Promise<string> {
    const { containerId, keepers } = this.#find(id);
    // An earlier attempt of this request has restored the container: answer with the node that it is on now.
    if (this.isRequestDone) return this.cluster.state.containers[containerId]?.allocation?.node ?? "";
    const refusals: Outcome[] = [];
    const to = (node === undefined ? keepers : [node]).find((keeper) => {
      const refused =
        restoreCheck(this.cluster, containerId, id, keeper) ?? roomCheck(this.cluster, containerId, keeper);
      refusals.push(refused);
      return refused === undefined;
    });
    if (to === undefined) allow(refusals[0]);
    const container = this.cluster.state.containers[containerId];
    const epoch = container === undefined ? 1 : nextEpoch(container);
    await this.propose(
      command("containerRestored", {
        containerId,
        checkpointId: id,
        node: to ?? "",
        epoch,
        checksRoom: true,
        leavesLostNode: true,
      }),
    );
    return to ?? "";
  }

  async remove(id: string): Promise<void> {
    this.#find(id);
    await this.propose(command("checkpointRemoved", { id }));
  }

  #find(id: string): Checkpoint {
    const checkpoint = this.cluster.state.checkpoints[id];
    if (checkpoint === undefined || checkpoint.superseded)
      throw new GodwitError("not-found", `there is no checkpoint ${id}: "godwit checkpoint ls" lists them`);
    return checkpoint;
  }
}
