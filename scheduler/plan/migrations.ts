/** Plans the leader's next step for every migration that has not ended: switch, abort or finish. */

import { stopGraceMs } from "../../proto/contract/stop-grace.ts";
import { MigrationPhase, type MigrationReport } from "../../proto/gen/godwit/v1/agent.ts";
import {
  AllocationState,
  DesiredState,
  MigrationState,
  NodeState,
  type Command,
  type Migration,
} from "../../proto/gen/godwit/v1/log.ts";
import { type MigrationForecast, MigrationFigures, MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { checkedForecast } from "../model/forecast-check.ts";
import { formatSeconds } from "../model/quantity.ts";
import { isHeldBySource, sleepMismatch } from "../state/rules/migrations.ts";
import type { Cluster } from "../state/cluster.ts";
import { isWhole, memoryLost } from "./arrived.ts";
import { command, LONGEST_REASON } from "../state/command.ts";
import { traceOf } from "./blackout-trace.ts";
import { observedOn, type MigrationSeen, type ObservedCluster } from "./observed-cluster.ts";
import { secondTry } from "./second-try.ts";
import { movesWith } from "../state/sharing.ts";
import { isTooLate, TOO_LATE } from "./drain-tenants.ts";

/** A target that is not ready after this time is given up, unless it still receives image data. */
export const READY_LIMIT_MS = 60_000;
/** A migration is aborted after this time with neither a new phase nor another byte. */
export const PROGRESS_LIMIT_MS = 120_000;
/**
 * After this time since the switch, a node's report on the container itself decides, whatever it says about
 * the migration.
 */
export const RELEASE_SILENCE_MS = 10_000;

/** Error code of a refusal by a rule or a budget. */
const REFUSED = "refused";

const SOURCE_REFUSED = "the source refused: ";
/** Prefix of a target's error that repeats why the source ended the stream. */
const SOURCE_GAVE_UP = "the source gave up: ";

interface Abort {
  readonly reason: string;
  readonly errorCode?: string;
}

const failureOf = (
  side: "source" | "target",
  node: string,
  report: MigrationReport | undefined,
): Abort | undefined => {
  if (report?.phase !== MigrationPhase.FAILED && report?.phase !== MigrationPhase.ABORTED) return undefined;
  const isRefused = report.errorCode === REFUSED;
  const verb = isRefused ? "refused" : report.phase === MigrationPhase.FAILED ? "failed" : "gave up";
  return {
    // The source's refusal reaches the target through the stream, and the target's report of it may arrive
    // first.
    reason:
      isRefused && side === "target" && report.error.startsWith(SOURCE_REFUSED)
        ? report.error
        : `the ${side} ${node} ${verb}: ${report.error || "no reason given"}`,
    ...(isRefused ? { errorCode: REFUSED } : {}),
  };
};

/**
 * The source's failure as the target reports it. It reaches the target through the stream, and that report
 * may arrive first.
 */
const sourcesFailure = ({ from }: Migration, target: MigrationReport | undefined): Abort | undefined =>
  target?.phase === MigrationPhase.FAILED && target.error.startsWith(SOURCE_GAVE_UP)
    ? { reason: `the source ${from} failed: ${target.error.slice(SOURCE_GAVE_UP.length)}` }
    : undefined;

const givenUp = (migration: Migration, report: MigrationReport): string =>
  `the target ${migration.to} could not restore it: ${report.error || "no reason given"}`;

/** Says that the node was removed or lost; undefined while it is there. */
export const lost = (cluster: Cluster, name: string): string | undefined => {
  const node = cluster.state.nodes[name];
  if (node === undefined) return `node ${name} was removed`;
  return node.state === NodeState.LOST
    ? `node ${name} was lost (${node.stateReason || "no reports"})`
    : undefined;
};

/** Why the migration cannot continue. Applies while the source still owns the container. */
const abortReason = (
  cluster: Cluster,
  observed: ObservedCluster,
  migration: Migration,
  nowMs: number,
): Abort | undefined => {
  const seen = observed.migrations.get(migration.id);
  const because = outerReason(cluster, migration);
  if (because !== undefined) return { reason: because };
  const target = sourcesFailure(migration, seen?.target) ?? failureOf("target", migration.to, seen?.target);
  const source = failureOf("source", migration.from, seen?.source);
  // When the source refuses, the target fails too, and its report may arrive first.
  const failed = source?.errorCode === REFUSED ? source : (target ?? source);
  // When the container itself has ended, that is the cause of all other failures.
  const ended = endReason(cluster, observed, migration);
  if (ended !== undefined) return { reason: ended };
  if (failed !== undefined) return failed;
  if (isTooLate(cluster, observed, migration, nowMs)) return { reason: TOO_LATE };
  const sinceMs = Math.max(migration.startedAtMs, observed.leaderSinceMs);
  const isFetching = seen?.target?.phase === MigrationPhase.PREPARING && seen.target.bytesDone > 0;
  const readySinceMs = isFetching ? Math.max(sinceMs, seen.progressAtMs) : sinceMs;
  if (seen?.copy !== true && nowMs - readySinceMs > READY_LIMIT_MS)
    return { reason: `the target ${migration.to} was not ready within ${formatSeconds(READY_LIMIT_MS)}` };
  // The moves of a group wait for each other.
  const moves = movesWith(cluster, migration);
  const idleMs =
    nowMs - Math.max(sinceMs, ...moves.map(({ id }) => observed.migrations.get(id)?.progressAtMs ?? 0));
  return idleMs > PROGRESS_LIMIT_MS + Math.max(...moves.map((one) => stoppingMs(cluster, one)))
    ? { reason: `no progress for ${formatSeconds(idleMs)}` }
    : undefined;
};

/** A container that is stopped for a cold move gets its own stop grace period on top of the limit. */
const stoppingMs = (cluster: Cluster, { containerId, mode }: Migration): number =>
  mode === MigrationMode.COLD ? stopGraceMs(cluster.state.containers[containerId]?.spec) : 0;

const outerReason = (cluster: Cluster, migration: Migration): string | undefined => {
  const container = cluster.state.containers[migration.containerId];
  if (migration.cancelRequested) return "cancelled";
  if (container === undefined || container.removing) return "the container was removed";
  if (container.desired !== DesiredState.RUNNING && migration.stoppedWith === undefined)
    return "the container was stopped";
  // A lost source may still hold the frozen copy and thaw it when it is back, so it keeps ownership.
  return lost(cluster, migration.from) ?? lost(cluster, migration.to) ?? sleepMismatch(migration, container);
};

const endReason = (cluster: Cluster, observed: ObservedCluster, migration: Migration): string | undefined => {
  const container = cluster.state.containers[migration.containerId];
  const atSource = observedOn(observed.nodes.get(migration.from), migration.containerId);
  if (atSource?.epoch !== container?.allocation?.epoch || migration.stoppedWith !== undefined)
    return undefined;
  if (atSource?.state === AllocationState.EXITED)
    return `the container exited with code ${atSource.exitCode} during the move`;
  if (atSource?.state === AllocationState.FAILED)
    return `the container failed during the move: ${atSource.message}`;
  return undefined;
};

/** The forecast that the source made, unless the log has an earlier one. */
const predictedOf = (
  migration: Migration,
  seen: MigrationSeen | undefined,
): { predicted?: MigrationForecast } => {
  const forecast = seen?.source?.forecast;
  return forecast === undefined || migration.predicted !== undefined
    ? {}
    : { predicted: checkedForecast(forecast) };
};

/** An agent's figures, with invalid values replaced by 0: they go into the log and from there into JSON. */
const figuresOf = (report: MigrationReport | undefined): MigrationFigures => {
  const figures = MigrationFigures.fromPartial(report?.figures ?? {});
  for (const key of Object.keys(figures) as (keyof MigrationFigures)[])
    if (
      key !== "verified" &&
      key !== "direct" &&
      key !== "connections" &&
      (!Number.isFinite(figures[key]) || figures[key] < 0)
    )
      figures[key] = 0;
  return figures;
};

/** Merges what both sides measured. Where both report a figure, the side that it belongs to wins. */
const mergeFigures = (
  migration: Migration,
  seen: MigrationSeen | undefined,
  nowMs: number,
): MigrationFigures => {
  const source = figuresOf(seen?.source);
  const target = figuresOf(seen?.target);
  const merged: MigrationFigures = {
    rounds: source.rounds || target.rounds,
    freezeMs: source.freezeMs || target.freezeMs,
    dumpMs: source.dumpMs || target.dumpMs,
    transferMs: target.transferMs || source.transferMs,
    restoreMs: target.restoreMs || source.restoreMs,
    resumeMs: target.resumeMs || source.resumeMs,
    // The source measures from the freeze until everything is at the target, the target from then until it
    // runs.
    blackoutMs: target.blackoutMs > 0 ? source.blackoutMs + target.blackoutMs : 0,
    totalMs: target.totalMs || source.totalMs || nowMs - migration.startedAtMs,
    memoryBytes: source.memoryBytes || target.memoryBytes,
    sentBytes: source.sentBytes || target.sentBytes,
    filesystemBytes: source.filesystemBytes || target.filesystemBytes,
    reusedBytes: source.reusedBytes,
    ...(source.connections && { connections: source.connections }),
    ...(migration.direct === true && { direct: source.direct === true }),
    verifyMs: migration.verify ? source.verifyMs + target.verifyMs : 0,
    verified: migration.verify === true && target.verified,
  };
  if (migration.asleep === true) merged.blackoutMs = 0;
  else if (merged.blackoutMs === 0)
    merged.blackoutMs =
      merged.freezeMs + merged.dumpMs + merged.transferMs + merged.restoreMs + merged.resumeMs;
  return merged;
};

const hasFailed = ({ phase }: MigrationReport): boolean =>
  phase === MigrationPhase.FAILED || phase === MigrationPhase.ABORTED;

const targetDone = (
  observed: ObservedCluster,
  migration: Migration,
  seen: MigrationSeen | undefined,
  sinceSwitchMs: number,
): boolean => {
  if (migration.mode === MigrationMode.POSTCOPY) return isWhole(observed, migration);
  if (seen?.target?.phase === MigrationPhase.RUNNING) return true;
  const atTarget = observedOn(observed.nodes.get(migration.to), migration.containerId);
  const after = atTarget?.epoch === migration.epoch ? atTarget.state : undefined;
  // The container ran and ended, or will never run. Its allocation says so, and the migration has nothing
  // left to do.
  if (after === AllocationState.EXITED || after === AllocationState.FAILED) return true;
  // An agent that was restarted after the switch may run the container and no longer know of the migration.
  if (after !== AllocationState.RUNNING && after !== AllocationState.ASLEEP) return false;
  return seen?.target === undefined || hasFailed(seen.target) || sinceSwitchMs > RELEASE_SILENCE_MS;
};

const sourceDone = (
  cluster: Cluster,
  observed: ObservedCluster,
  migration: Migration,
  seen: MigrationSeen | undefined,
  sinceSwitchMs: number,
): boolean => {
  if (seen?.source?.phase === MigrationPhase.RELEASED) return true;
  // A lost source deletes its copy when it is back, because its Desired no longer names the container.
  if (lost(cluster, migration.from) !== undefined) return true;
  const node = observed.nodes.get(migration.from);
  return (
    node?.current === true &&
    (seen?.source === undefined || hasFailed(seen.source)) &&
    observedOn(node, migration.containerId) === undefined &&
    sinceSwitchMs > RELEASE_SILENCE_MS
  );
};

/**
 * Whether the target knows that it owns the container but has nothing of it, which means that its disk was
 * replaced.
 */
const isGoneAtTarget = (
  { state }: Cluster,
  { nodes }: ObservedCluster,
  { containerId, to }: Migration,
): boolean => {
  const seen = nodes.get(to);
  return (
    // A container that is being removed is expected to disappear: both hosts are told to remove it.
    state.containers[containerId]?.removing === false &&
    state.nodes[to]?.state === NodeState.READY &&
    seen?.current === true &&
    observedOn(seen, containerId) === undefined
  );
};

const lose = (observed: ObservedCluster, migration: Migration, reason: string, nowMs: number): Command => {
  const { id } = migration;
  const seen = observed.migrations.get(id);
  return command("migrationLost", {
    id,
    reason: reason.slice(0, LONGEST_REASON),
    figures: mergeFigures(migration, seen, nowMs),
    ...predictedOf(migration, seen),
  });
};

/** Plans one command for a whole group: it is aborted if any of its moves fails, and switched when all are restored. */
const planRunning = (
  cluster: Cluster,
  observed: ObservedCluster,
  migration: Migration,
  nowMs: number,
): Command | undefined => {
  const moves = movesWith(cluster, migration);
  if (moves[0] !== migration) return undefined;
  for (const one of moves) {
    const abort = abortReason(cluster, observed, one, nowMs);
    if (abort === undefined) continue;
    const { reason, ...code } = abort;
    return command("migrationAborted", {
      id: one.id,
      reason: reason.slice(0, LONGEST_REASON),
      ...code,
      ...predictedOf(one, observed.migrations.get(one.id)),
    });
  }
  return moves.every(({ id }) => observed.migrations.get(id)?.target?.phase === MigrationPhase.RESTORED)
    ? command("migrationSwitched", { id: migration.id })
    : undefined;
};

/**
 * Returns a container that will not run on the target to its source, if that reports. A group returns only if none of
 * it will run there. Once any of it has, the source's copy is out of date, and there is no way back.
 */
const planLeftBehind = (
  cluster: Cluster,
  observed: ObservedCluster,
  migration: Migration,
  reason: string,
  nowMs: number,
): Command | undefined => {
  const hasFailedThere = (one: Migration): boolean =>
    observed.migrations.get(one.id)?.target?.phase === MigrationPhase.GIVEN_UP ||
    isGoneAtTarget(cluster, observed, one);
  if (!isHeldBySource(cluster, migration)) return lose(observed, migration, reason, nowMs);
  const moves = movesWith(cluster, migration);
  const running = moves.filter(({ stoppedWith }) => stoppedWith === undefined);
  const isFirst = moves.find(hasFailedThere) === migration;
  return isFirst && running.every(hasFailedThere) && lost(cluster, migration.from) === undefined
    ? command("migrationReturned", { id: migration.id, reason: reason.slice(0, LONGEST_REASON) })
    : undefined;
};

const planMigration = (
  cluster: Cluster,
  observed: ObservedCluster,
  migration: Migration,
  nowMs: number,
): Command | undefined => {
  const { id } = migration;
  const seen = observed.migrations.get(id);
  if (migration.state === MigrationState.RUNNING) return planRunning(cluster, observed, migration, nowMs);
  if (migration.state !== MigrationState.SWITCHED) return undefined;
  if (isGoneAtTarget(cluster, observed, migration))
    return planLeftBehind(cluster, observed, migration, `the container is gone from ${migration.to}`, nowMs);
  if (seen?.target?.phase === MigrationPhase.GIVEN_UP && migration.group !== undefined)
    return planLeftBehind(cluster, observed, migration, givenUp(migration, seen.target), nowMs);
  // Only a source that reports is known to still have its copy.
  if (seen?.target?.phase === MigrationPhase.GIVEN_UP && lost(cluster, migration.from) === undefined)
    return command("migrationReturned", {
      id,
      reason: givenUp(migration, seen.target).slice(0, LONGEST_REASON),
    });
  const gone = memoryLost(cluster, observed, migration);
  if (gone !== undefined) return lose(observed, migration, gone, nowMs);
  const sinceSwitchMs = nowMs - Math.max(migration.switchedAtMs, observed.leaderSinceMs);
  // No host has the container's memory any more, and the operator who removed the source knew that. The
  // target restarts it from its image.
  if (seen?.target?.phase === MigrationPhase.GIVEN_UP && cluster.state.nodes[migration.from] === undefined)
    return lose(
      observed,
      migration,
      `${givenUp(migration, seen.target)}, and ${lost(cluster, migration.from) ?? ""}`,
      nowMs,
    );
  if (!targetDone(observed, migration, seen, sinceSwitchMs)) return undefined;
  if (!sourceDone(cluster, observed, migration, seen, sinceSwitchMs)) return undefined;
  return command("migrationFinished", {
    id,
    figures: mergeFigures(migration, seen, nowMs),
    ...predictedOf(migration, seen),
    ...traceOf(seen),
  });
};

export const planMigrations = (cluster: Cluster, observed: ObservedCluster, nowMs: number): Command[] =>
  [...cluster.index.moving].flatMap((id) => {
    const migration = cluster.state.migrations[id];
    const step = migration && planMigration(cluster, observed, migration, nowMs);
    if (step?.command?.$case !== "migrationAborted") return step ?? [];
    return [step, ...secondTry(cluster, step.command.value)];
  });
