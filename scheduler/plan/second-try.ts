/** Repeats an operator's move whose crowd has failed. Drains and the balancer repeat their moves themselves. */

import { secondTryOf, WITH_CROWD } from "../../proto/contract/crowd-fault.ts";
import type { Command, MigrationAborted } from "../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../state/cluster.ts";
import { movesWith } from "../state/sharing.ts";
import { command } from "./command.ts";

/** Returns the start that goes into the same entry as this abort, so that no watcher sees the move as over. */
export function secondTry(cluster: Cluster, aborted: MigrationAborted): Command[] {
  const failed = cluster.state.migrations[aborted.id];
  const [first] = failed === undefined ? [] : movesWith(cluster, failed);
  if (first?.reason !== "operator" || !aborted.reason.includes(WITH_CROWD)) return [];
  const { bandwidthBytesPerSecond, blackoutBudgetMs, containerId, epoch, from, mode, to, verify } = first;
  return [
    command("migrationStarted", {
      ...{ bandwidthBytesPerSecond, blackoutBudgetMs, containerId, epoch, from, mode, to },
      ...(verify === true && { verify }),
      ...(first.stoppedWith !== undefined && { stopped: true }),
      id: secondTryOf(first.id),
      drainId: "",
      reason: "operator, without its crowd",
    }),
  ];
}
