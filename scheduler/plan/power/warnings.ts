/** Warns of hosts that do not follow their power commands. Pure. */

import { PowerPhase } from "../../../proto/gen/godwit/v1/power.ts";
import { switchesHostsOff } from "../../state/rules/power.ts";
import type { Cluster } from "../../state/cluster.ts";
import { phaseOf, powerFaultOf } from "../../state/power.ts";
import type { PowerPlanner } from "./planner.ts";
import { NO_COMMANDS } from "./steps.ts";

export function powerWarnings(cluster: Cluster, planner: PowerPlanner, hasCommands: boolean): string[] {
  const ofNodes = Object.entries(cluster.state.nodes).flatMap(([name, node]) => {
    switch (phaseOf(node)) {
      case PowerPhase.STOPPING: {
        const error = planner.errorOf(node);
        return error === undefined ? [] : `node ${name} may not go off: ${error}`;
      }
      case PowerPhase.STILL_ON:
        return `node ${name} ${powerFaultOf(node)}; it stays empty until it is needed, or until "godwit node wake ${name}"`;
      case PowerPhase.STILL_OFF:
        return `node ${name} ${powerFaultOf(node)}; no other host is switched off until it is on or removed`;
      default:
        return [];
    }
  });
  return switchesHostsOff(cluster) && !hasCommands
    ? [`no power is saved: ${NO_COMMANDS}`, ...ofNodes]
    : ofNodes;
}
