/** Runs the commands that switch hosts off and on, once the log allows them. */

import type { Logger } from "pino";
import { messageOf } from "../../../shared/error.ts";
import type { PowerPlanner } from "../../plan/power/planner.ts";
import type { PowerTimes } from "../../plan/power/scene.ts";
import { NO_COMMANDS, type PowerAction } from "../../plan/power/steps.ts";
import type { Cluster } from "../../state/cluster.ts";

export interface PowerSwitch extends PowerTimes {
  /**
   * Rejects if the command fails. The command must have ended when `leftMs` reaches 0, even if this process is killed or
   * suspended. So call `leftMs` just before the start, and start nothing if no time is left.
   */
  run(action: PowerAction, node: string, leftMs: () => number): Promise<void>;
}

interface Means {
  readonly power?: PowerSwitch | undefined;
  readonly nowMs: () => number;
  readonly logger: Logger;
}

/** Call this only while it is certain that this scheduler leads. */
export function runPowerOrders(
  cluster: Cluster,
  planner: PowerPlanner,
  { logger, nowMs, power }: Means,
): void {
  for (const order of planner.takeOrders(cluster)) {
    const { action, node, plannedAtMs } = order;
    if (power === undefined) {
      planner.failed(order, NO_COMMANDS);
      continue;
    }
    const leftMs = (): number => plannedAtMs + power.commandMs - nowMs();
    // The log has been slow, and the command would hardly have time to succeed.
    if (leftMs() < power.commandMs / 2) {
      planner.missed(order);
      continue;
    }
    logger.info({ node }, `switching a host ${action}`);
    power.run(action, node, leftMs).catch((error: unknown) => {
      logger.warn({ node, reason: messageOf(error) }, `could not switch a host ${action}`);
      planner.failed(order, messageOf(error));
    });
  }
}

/** Returns the host of an address or a URL, and for a domain name also its first label, which nodes are named by. */
function hostsIn(address: string): string[] {
  const host = address.toLowerCase().replace(/^\w+:\/\/|:\d+$/g, "");
  return /^[a-z]/.test(host) ? [host, host.split(".")[0] ?? host] : [host];
}

/** Returns every name and address by which a node is known to be a control machine. */
export const controlHostsOf = (
  schedulers: readonly {
    readonly id: string;
    readonly server: string;
    readonly addresses: readonly string[];
  }[],
  others: readonly string[] = [],
): Set<string> =>
  new Set(
    [...schedulers.flatMap(({ addresses, id, server }) => [id, server, ...addresses]), ...others].flatMap(
      hostsIn,
    ),
  );
