/**
 * Retries an operator's move that failed with a crowd (see docs/moving-memory.md), this time without it. Drains and
 * the balancer retry their own moves.
 */

import { secondTryOf, WITH_CROWD } from "../../proto/contract/crowd-fault.ts";
import type { Command, MigrationAborted } from "../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../state/cluster.ts";
import { movesWith } from "../state/sharing.ts";
import { command } from "../state/command.ts";

/** Returns the retry. It goes into the same log entry as the abort, so that no watcher sees the move as over. */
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
