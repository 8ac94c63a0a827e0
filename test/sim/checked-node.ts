/** The agent's real supervisor, with a check that its reports do not run ahead of the host's disk. */

import type { AgentContext } from "../../agent/supervisor/agent-context.ts";
import { lacksMemory } from "../../agent/model/record.ts";
import { Node } from "../../agent/supervisor/node/node.ts";
import { MigrationPhase, type MigrationReport } from "../../proto/gen/godwit/v1/agent.ts";
import { context, machineOf } from "./context.ts";
import type { Machine } from "./machine.ts";
import type { NodeInfo } from "../../proto/gen/godwit/v1/log.ts";

export class CheckedNode extends Node {
  readonly #machine: Machine;

  constructor(host: AgentContext, info: NodeInfo, changed: () => void) {
    super(host, info, changed);
    this.#machine = machineOf(host);
  }

  /** A premature report loses the container only if the agent dies right after it, which few seeds bring about. */
  override migrationReports(): MigrationReport[] {
    const machine = this.#machine;
    const reports = super.migrationReports();
    for (const { containerId, phase } of reports) {
      if (phase !== MigrationPhase.RUNNING || !machine.copies.has(containerId)) continue;
      if (lacksMemory(machine.record(containerId)?.status))
        context().world.violated(`${machine.name} reports all memory of ${containerId} before recording it`);
    }
    return reports;
  }
}
