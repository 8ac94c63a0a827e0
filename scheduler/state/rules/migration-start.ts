/** The command that starts the move of a container, and with it those of the containers that share its volumes. */

import { isId } from "../../../proto/contract/ids.ts";
import { type Container, type MigrationStarted, MigrationState } from "../../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { STOP_AND_COPY } from "../../../proto/contract/stop-and-copy.ts";
import type { MigrationGroup } from "../../../proto/gen/godwit/v1/volume.ts";
import { type Cluster, nameOf, reindex } from "../cluster.ts";
import { companionsCheck, companionsOf, movesAsGroup } from "../group-move.ts";
import { leaveCheck, modeCheck, modeFor, targetCheck } from "../move-check.ts";
import { type ApplyContext, type Outcome, reject } from "../rejection.ts";
import { volumesWith } from "../sharing.ts";
import { isAsleep } from "../sleep.ts";
import { isVerified, verifyCheck } from "../verification.ts";
import { balanceCheck } from "./balancing.ts";
import { yieldCheck } from "./placement.ts";
import { verificationAmong } from "../old-rules.ts";

/** Returns the start commands for the sharers' moves, with ids derived from `start.id`. `start.mode` must be resolved. */
export const startsAlong = (
  cluster: Cluster,
  container: Container,
  start: MigrationStarted,
): MigrationStarted[] =>
  companionsOf(cluster, container, start.mode).map(
    ({ container: { allocation, id, spec }, mode, stopped }, at) => ({
      ...start,
      id: start.id.slice(2) + (0xff - at).toString(16),
      containerId: id,
      epoch: (allocation?.epoch ?? 0) + 1,
      mode,
      stopped,
      blackoutBudgetMs: spec?.blackoutBudgetMs ?? 0,
      verify: mode === MigrationMode.COLD ? undefined : start.verify,
      predicted: undefined,
      balance: undefined,
    }),
  );

function begin(
  cluster: Cluster,
  start: MigrationStarted,
  group: MigrationGroup | undefined,
  atMs: number,
): void {
  const { index, state } = cluster;
  const { forContainerId, mode } = start;
  const container = state.containers[start.containerId];
  const allocation = container?.allocation;
  if (container === undefined || allocation === undefined) return;
  const terms = { mode, asked: start.verify };
  reindex(cluster, container, () => {
    state.migrations[start.id] = {
      id: start.id,
      containerId: start.containerId,
      containerName: nameOf(container),
      from: start.from,
      to: start.to,
      epoch: start.epoch,
      mode,
      blackoutBudgetMs: start.blackoutBudgetMs,
      state: MigrationState.RUNNING,
      reason: start.reason,
      error: "",
      cancelRequested: false,
      drainId: start.drainId,
      startedAtMs: atMs,
      switchedAtMs: 0,
      endedAtMs: 0,
      figures: undefined,
      bandwidthBytesPerSecond: start.bandwidthBytesPerSecond,
      ...(forContainerId === undefined ? {} : { forContainerId }),
      ...(start.predicted === undefined ? {} : { predicted: start.predicted }),
      ...(start.balance === undefined ? {} : { balance: start.balance }),
      ...(start.returnId === undefined ? {} : { returnId: start.returnId }),
      ...(start.stopped ? { stoppedWith: allocation.exitCode } : {}),
      ...(isAsleep(container)
        ? { asleep: true, mode: STOP_AND_COPY, blackoutBudgetMs: 0 }
        : isVerified(state, container.spec, terms) && verificationAmong(cluster, [start.from, start.to])),
      ...(state.directMoves === true && { direct: true }),
      ...(group && { group }),
    };
    container.migrationId = start.id;
  });
  index.moving.add(start.id);
}

export const migrationStarted = (
  cluster: Cluster,
  start: MigrationStarted,
  { atMs }: ApplyContext,
): Outcome => {
  const { state, index } = cluster;
  if (!isId(start.id)) return reject("invalid", `${start.id} is not a valid migration id`);
  if (state.migrations[start.id] !== undefined)
    return reject("exists", `there is a migration ${start.id} already`);
  const container = state.containers[start.containerId];
  if (container === undefined) return reject("not-found", `there is no container ${start.containerId}`);
  if (isAsleep(container) ? start.balance !== undefined : start.asleep === true)
    return reject("refused", `${nameOf(container)} has woken or fallen asleep since this move was planned`);
  const drain = state.nodes[start.from]?.drain;
  const force = start.drainId !== "" && drain?.id === start.drainId && drain.force;
  const mode = start.stopped ? MigrationMode.COLD : modeFor(container, start.mode);
  if (mode === undefined)
    return reject("refused", "unknown migration mode: use auto, precopy, postcopy, checkpoint or cold");
  const terms = { mode, asked: start.verify };
  const refused =
    leaveCheck(cluster, container, force, start.stopped) ??
    modeCheck(container, mode, force) ??
    companionsCheck(cluster, container, mode, force) ??
    targetCheck(cluster, container, start.to, mode) ??
    verifyCheck(terms) ??
    balanceCheck(cluster, start);
  if (refused !== undefined) return refused;
  const { forContainerId } = start;
  const waiting = forContainerId === undefined ? undefined : state.containers[forContainerId];
  if (forContainerId !== undefined) {
    const stays = yieldCheck(container, waiting);
    if (stays !== undefined) return stays;
    if (!index.unplaced.has(forContainerId))
      return reject("refused", `${forContainerId} has a node already and needs no room`);
  }
  const allocation = container.allocation;
  if (allocation?.node !== start.from || start.epoch !== allocation.epoch + 1)
    return reject("refused", `${nameOf(container)} has moved since this move was planned: try again`);
  const own = { ...start, mode };
  const starts = [own, ...startsAlong(cluster, container, own)];
  const migrationIds = starts.map(({ id }) => id);
  const taken = migrationIds.slice(1).find((id) => id === start.id || state.migrations[id] !== undefined);
  if (taken !== undefined) return reject("exists", `there is a migration ${taken} already`);
  const isGroup = movesAsGroup(cluster, container);
  const isPlannedAlone =
    (start.balance !== undefined && !start.balance.ofGroup) || forContainerId !== undefined;
  if (isGroup && isPlannedAlone)
    return reject("refused", `${nameOf(container)} shares a volume, and this move was planned for it alone`);
  const volumes = isGroup ? volumesWith(cluster, container).map(({ name }) => name) : undefined;
  for (const one of starts) begin(cluster, one, volumes && { migrationIds, volumes }, atMs);
  if (waiting !== undefined) waiting.nominatedNode = start.from;
  return undefined;
};
