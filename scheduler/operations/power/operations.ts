/** Saving power: what operators can ask for. The settings are the balancer's. */

import { GodwitError } from "../../../shared/error.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { NodePowerSet } from "../../../proto/gen/godwit/v1/power.ts";
import { command } from "../../state/command.ts";
import { isSavingPower } from "../../state/power.ts";
import { Operations } from "../operations.ts";
import { unknownNode } from "../unknown.ts";

export class PowerOperations extends Operations {
  /** Describes what is done, or would be done, to save power, and what prevents further savings. */
  remarks(): readonly string[] {
    return this.context.reports()?.power?.remarks ?? [];
  }

  /** Resolves before the host is on. */
  async set({ exempt, node: name, wake }: NodePowerSet): Promise<void> {
    const node = this.cluster.state.nodes[name];
    if (node === undefined) throw unknownNode(name);
    if (exempt === undefined && !wake) throw new GodwitError("invalid", "the request asks for nothing");
    if (wake && node.state === NodeState.LOST && !isSavingPower(node) && !this.isRequestDone)
      throw new GodwitError("refused", `node ${name} is lost, and was not switched off to save power`);
    await this.propose(command("nodePowerSet", { node: name, exempt, wake }));
  }
}
