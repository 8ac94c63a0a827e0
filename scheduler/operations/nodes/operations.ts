/** Nodes: their keys, cordons, trust zones and removal. */

import { GodwitError } from "../../../shared/error.ts";
import { isName } from "../../../proto/contract/ids.ts";
import { NodeState, type Container } from "../../../proto/gen/godwit/v1/log.ts";
import { command } from "../../state/command.ts";
import { removalOf, type NodeRemoval } from "../../plan/node-removal.ts";
import { nameOf } from "../../state/cluster.ts";
import { isLostWithSource } from "../../state/rules/migrations.ts";
import { allow, Operations } from "../operations.ts";
import { unknownNode } from "../unknown.ts";
import { stoppingCheck } from "../../state/power.ts";

export class NodeOperations extends Operations {
  #checkNode(node: string): void {
    if (!isName(node) || this.cluster.state.nodes[node] === undefined) throw unknownNode(node);
  }

  /** Replaces the stream key of a node. The name may also be that of a stolen host, if another machine is to get it. */
  async trustKey(node: string, key: Uint8Array): Promise<void> {
    if (!Object.hasOwn(this.cluster.state.barredHosts, node)) this.#checkNode(node);
    await this.propose(command("nodeKeyTrusted", { node, key: Buffer.from(key) }));
  }

  async setSchedulable(node: string, schedulable: boolean): Promise<void> {
    this.#checkNode(node);
    await this.propose(command("nodeSchedulableSet", { node, schedulable }));
  }

  /** Sets the trust zone of a host, which its containers do not leave; empty means none. */
  async setZone(node: string, zone: string): Promise<void> {
    this.#checkNode(node);
    await this.propose(command("nodeZoneSet", { node, zone }));
  }

  /**
   * Marks a host as stolen: it is refused from now on, and its node is removed once nothing runs there. Returns the
   * names of its containers, which continue elsewhere as soon as they are certainly frozen.
   */
  async markStolen(node: string): Promise<readonly string[]> {
    if (!Object.hasOwn(this.cluster.state.barredHosts, node)) this.#checkNode(node);
    const held = this.#heldBy(node).map(nameOf);
    await this.propose(command("hostBarred", { node, putOut: true, silentMs: 0 }));
    return held;
  }

  #heldBy(node: string): Container[] {
    const { index, state } = this.cluster;
    return [...(index.onNode.get(node) ?? [])].flatMap((id) => state.containers[id] ?? []);
  }

  /** Forgets a lost node. A node that has containers is refused unless the caller knows that its host `isOff`. */
  async remove(name: string, isOff: boolean): Promise<NodeRemoval> {
    this.#checkNode(name);
    const { index, state } = this.cluster;
    if (state.nodes[name]?.state !== NodeState.LOST)
      throw new GodwitError(
        "refused",
        `node ${name} is still reporting and would rejoin at once: stop its agent and wait until the node is lost`,
      );
    allow(stoppingCheck(name, state.nodes[name]));
    const held = this.#heldBy(name);
    const removal = removalOf(this.cluster, this.seen, name, held);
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
    // The certificate is revoked first, so that it never counts as an operator's, not even for a moment.
    await this.record(command("hostBarred", { node: name, putOut: false }));
    await this.propose(command("nodeRemoved", { node: name, stopsOneShots: true }));
    return removal;
  }
}
