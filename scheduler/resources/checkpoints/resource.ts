/** Carries out the API's calls about checkpoints. */

import { GodwitError } from "../../../shared/error.ts";
import type { Checkpoint } from "../../../proto/gen/godwit/v1/checkpoint.ts";
import type { Command } from "../../../proto/gen/godwit/v1/log.ts";
import { idFrom, type Machine } from "../../log/machine.ts";
import { startCheckpoint } from "../../plan/checkpoints.ts";
import { command } from "../../plan/command.ts";
import type { ObservedNodes } from "../../plan/observed-cluster.ts";
import type { CheckpointOperations } from "../../public-checkpoints.ts";
import { restoreCheck } from "./commands.ts";
import { nameOf, nextEpoch, type Cluster } from "../../state/cluster.ts";
import type { Outcome } from "../../state/rejection.ts";
import { roomCheck } from "../../state/resting.ts";
import { allow } from "../allow.ts";
import { asRequested, isRequestDone, takeRequestId } from "../../leader/requests/request.ts";
import { unknownContainer } from "../unknown.ts";

export class Checkpoints implements CheckpointOperations {
  readonly #cluster: Cluster;
  readonly #propose: (command: Command) => Promise<Outcome>;
  readonly #machine: Machine;
  readonly #seen: () => ObservedNodes;

  constructor(
    cluster: Cluster,
    propose: (command: Command) => Promise<Outcome>,
    machine: Machine,
    seen: () => ObservedNodes,
  ) {
    this.#cluster = cluster;
    this.#propose = propose;
    this.#machine = machine;
    this.#seen = seen;
  }

  async createCheckpoint(containerId: string): Promise<string> {
    const container = this.#cluster.state.containers[containerId];
    if (container === undefined) throw unknownContainer(containerId);
    const request = takeRequestId();
    if (request !== undefined && this.#cluster.index.requests.has(request)) return request;
    const started = startCheckpoint(this.#cluster, this.#seen(), container, "operator", {
      newId: () => request ?? idFrom(this.#machine),
      newKey: () => Buffer.from(this.#machine.randomHex(32), "hex"),
    });
    if (started?.command?.$case !== "checkpointStarted")
      throw new GodwitError(
        "exhausted",
        `no node can store a checkpoint of ${nameOf(container)}: this needs another ready node in the same trust zone`,
      );
    allow(await this.#propose(request === undefined ? started : { ...started, requestId: request }));
    return started.command.value.id;
  }

  async restoreCheckpoint(id: string, node?: string): Promise<string> {
    const { containerId, keepers } = this.#find(id);
    // An earlier attempt of this request has restored the container: answer with the node that it is on now.
    if (isRequestDone(this.#cluster))
      return this.#cluster.state.containers[containerId]?.allocation?.node ?? "";
    const refusals: Outcome[] = [];
    const to = (node === undefined ? keepers : [node]).find((keeper) => {
      const refused =
        restoreCheck(this.#cluster, containerId, id, keeper) ?? roomCheck(this.#cluster, containerId, keeper);
      refusals.push(refused);
      return refused === undefined;
    });
    if (to === undefined) allow(refusals[0]);
    const container = this.#cluster.state.containers[containerId];
    const epoch = container === undefined ? 1 : nextEpoch(container);
    allow(
      await this.#propose(
        asRequested(
          command("containerRestored", {
            containerId,
            checkpointId: id,
            node: to ?? "",
            epoch,
            checksRoom: true,
          }),
        ),
      ),
    );
    return to ?? "";
  }

  async removeCheckpoint(id: string): Promise<void> {
    this.#find(id);
    allow(await this.#propose(asRequested(command("checkpointRemoved", { id }))));
  }

  #find(id: string): Checkpoint {
    const checkpoint = this.#cluster.state.checkpoints[id];
    if (checkpoint === undefined || checkpoint.superseded)
      throw new GodwitError("not-found", `there is no checkpoint ${id}: "godwit checkpoint ls" lists them`);
    return checkpoint;
  }
}
