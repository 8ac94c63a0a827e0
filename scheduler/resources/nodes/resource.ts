/** Carries out the API's calls about nodes; `apply` makes the final decision. */

import { GodwitError } from "../../../shared/error.ts";
import { isName } from "../../../proto/contract/ids.ts";
import { agentUser } from "../../../proto/contract/subjects.ts";
import { NodeState, type Command, type Container } from "../../../proto/gen/godwit/v1/log.ts";
import { command } from "../../plan/command.ts";
import { removalOf } from "../../plan/node-removal.ts";
import type { ObservedNodes } from "../../plan/observed-cluster.ts";
import type { NodeRemoval } from "../../public.ts";
import { isLostWithSource } from "../migrations/commands.ts";
import { nameOf, type Cluster } from "../../state/cluster.ts";
import type { Outcome } from "../../state/rejection.ts";
import { allow } from "../allow.ts";
import { checkUpgraded, SINCE } from "../../state/log-version.ts";
import { asRequested } from "../../leader/requests/request.ts";
import { unknownNode } from "../unknown.ts";

export class NodeOperations {
  readonly #cluster: Cluster;
  readonly #proposeCommand: (command: Command) => Promise<Outcome>;
  readonly #logVersion: () => number;

  constructor(cluster: Cluster, propose: (command: Command) => Promise<Outcome>, logVersion: () => number) {
    this.#cluster = cluster;
    this.#proposeCommand = propose;
    this.#logVersion = logVersion;
  }

  async #propose(proposed: Command): Promise<void> {
    allow(await this.#proposeCommand(proposed));
  }

  #checkNode(node: string): void {
    if (!isName(node) || this.#cluster.state.nodes[node] === undefined) throw unknownNode(node);
  }

  /**
   * Trusts a new key for a node's name. It may also be the name of a host that was put out, if
   * another machine is to get it.
   */
  async trustNodeKey(node: string, key: Uint8Array): Promise<void> {
    if (!Object.hasOwn(this.#cluster.state.barredHosts, node)) this.#checkNode(node);
    await this.#propose(asRequested(command("nodeKeyTrusted", { node, key: Buffer.from(key) })));
  }

  async setSchedulable(node: string, schedulable: boolean): Promise<void> {
    this.#checkNode(node);
    await this.#propose(asRequested(command("nodeSchedulableSet", { node, schedulable })));
  }

  /** @param zone the node's new trust zone; empty for none */
  async setNodeZone(node: string, zone: string): Promise<void> {
    this.#checkNode(node);
    checkUpgraded(this.#logVersion(), SINCE.v0_2);
    await this.#propose(asRequested(command("nodeZoneSet", { node, zone })));
  }

  /**
   * Puts the node out and returns the names of its containers. They continue elsewhere as soon as it is
   * certain that they are frozen there.
   */
  async putOutNode(node: string): Promise<readonly string[]> {
    checkUpgraded(
      this.#logVersion(),
      SINCE.v0_2,
      `remove the user ${agentUser(node)} from the configuration of each nats-server and reload it, then run "godwit node rm --is-off ${node}"`,
    );
    if (!Object.hasOwn(this.#cluster.state.barredHosts, node)) this.#checkNode(node);
    const held = this.#heldBy(node).map(nameOf);
    await this.#propose(asRequested(command("hostBarred", { node, putOut: true })));
    return held;
  }

  #heldBy(node: string): Container[] {
    const { index, state } = this.#cluster;
    return [...(index.onNode.get(node) ?? [])].flatMap((id) => state.containers[id] ?? []);
  }

  async removeNode(name: string, isOff: boolean, seen: ObservedNodes): Promise<NodeRemoval> {
    this.#checkNode(name);
    const { index, state } = this.#cluster;
    if (state.nodes[name]?.state !== NodeState.LOST)
      throw new GodwitError(
        "refused",
        `node ${name} is still reporting and would rejoin at once: stop its agent and wait until the node is lost`,
      );
    const held = this.#heldBy(name);
    const removal = removalOf(this.#cluster, seen, name, held);
    if (held.length > 0 && !isOff)
      throw new GodwitError(
        "refused",
        `node ${name} is lost but may still run ${held.map(nameOf).join(", ")}: make sure that the machine is off, then repeat this with --is-off`,
      );
    const following = [...index.moving]
      .flatMap((id) => state.migrations[id] ?? [])
      .filter((migration) => migration.from === name && isLostWithSource(migration))
      .map(({ containerName }) => containerName);
    if (following.length > 0 && !isOff)
      throw new GodwitError(
        "refused",
        `node ${name} is lost but may still have memory that ${following.join(", ")} cannot run without: make sure that the machine is off for good, then repeat this with --is-off`,
      );
    // The host is barred first, so that its certificate never counts as an operator's, not even for a moment.
    if (this.#logVersion() >= SINCE.v0_2)
      await this.#propose(command("hostBarred", { node: name, putOut: false }));
    await this.#propose(asRequested(command("nodeRemoved", { node: name })));
    return removal;
  }
}
