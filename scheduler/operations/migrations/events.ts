/** The events of moves. */

import { VERIFICATION_FAILED } from "../../../proto/contract/verification.ts";
import { MigrationState, type Migration } from "../../../proto/gen/godwit/v1/log.ts";
import type { Cluster } from "../../state/cluster.ts";
import { forecastText } from "../balancing/events.ts";
import { type Describe, containerName, event, type EventDraft, type Events } from "../event.ts";
import { abortedWith, isLostWithSource } from "../../state/rules/migrations.ts";
import { startsAlong } from "../../state/rules/migration-start.ts";
import { movesWith } from "../../state/sharing.ts";

export const aborted = ({ containerName, from, id, to }: Migration, reason: string): EventDraft =>
  event("migration.aborted", containerName, `${id} ${from} → ${to}: ${reason}; it stays on ${from}`);

export const lost = ({ containerName, from, id, to }: Migration, reason: string): EventDraft =>
  event("migration.lost", containerName, `${id} ${from} → ${to}: ${reason}; it cannot continue on ${to}`);

const allAborted = (cluster: Cluster, migration: Migration, reason: string): EventDraft[] =>
  movesWith(cluster, migration)
    .filter(({ state }) => state === migration.state)
    .map((one) => aborted(one, one === migration ? reason : abortedWith(migration, reason)));

/** Returns the events of a command that aborts the container's move, if one is running. */
export const abortedFor = (cluster: Cluster, containerId: string, reason: string): EventDraft[] => {
  const { state } = cluster;
  const migration = state.migrations[state.containers[containerId]?.migrationId ?? ""];
  return migration?.state === MigrationState.RUNNING ? allAborted(cluster, migration, reason) : [];
};

/** The reason may be the target's error or the source's report of it, so the text can occur anywhere in it. */
const damaged = (migration: Migration, reason: string): EventDraft[] => {
  const at = reason.indexOf(VERIFICATION_FAILED);
  if (migration.verify !== true || at < 0) return [];
  const { containerName, from, id, to } = migration;
  const message = `${id} ${from} → ${to}: ${reason.slice(at)}; the copy on ${to} never ran`;
  return [event("migration.damaged", containerName, message)];
};

/** Post-copy migrations whose memory still has to come from the node. */
export const followingFrom = (cluster: Cluster, node: string): Migration[] =>
  [...cluster.index.moving]
    .flatMap((id) => cluster.state.migrations[id] ?? [])
    .filter((one) => one.from === node && isLostWithSource(one));

/** Migrations that were switched to the node. When it is lost or removed they stall or are undone. */
export const switchedTo = (cluster: Cluster, node: string): Migration[] =>
  [...cluster.index.moving]
    .flatMap((id) => cluster.state.migrations[id] ?? [])
    .filter(({ state, to }) => state === MigrationState.SWITCHED && to === node);

const ofMigration =
  <V extends { readonly id: string }>(
    describe: (migration: Migration, value: V, cluster: Cluster) => EventDraft | EventDraft[],
  ): Describe<V> =>
  (value, cluster) => {
    const migration = cluster.state.migrations[value.id];
    return migration === undefined ? [] : describe(migration, value, cluster);
  };

export const events: Events = {
  migrationStarted(start, cluster) {
    const { balance, from, reason, to } = start;
    const why = balance === undefined ? reason : `${reason}: ${forecastText(from, to, balance)}`;
    const container = cluster.state.containers[start.containerId];
    return [start, ...(container === undefined ? [] : startsAlong(cluster, container, start))].map(
      ({ containerId, id }) =>
        event("migration.started", containerName(cluster, containerId), `${id} ${from} → ${to} (${why})`),
    );
  },
  migrationSwitched: ofMigration((migration, _, cluster) =>
    movesWith(cluster, migration).map(({ containerName, id, to }) =>
      event("migration.switched", containerName, `${id}: now belongs to ${to}`),
    ),
  ),
  migrationAborted: ofMigration((migration, { reason }, cluster) => [
    ...allAborted(cluster, migration, reason),
    ...damaged(migration, reason),
  ]),
  migrationReturned: ofMigration((migration, { reason }, cluster) => allAborted(cluster, migration, reason)),
  migrationLost: ofMigration((migration, { reason }) => lost(migration, reason)),
  migrationFinished: ofMigration(({ asleep, containerName, from, id, to }, { figures }) => {
    const how = asleep === true ? "asleep, in" : `blackout ${Math.round(figures?.blackoutMs ?? 0)} ms of`;
    const message = `${id} ${from} → ${to}: ${how} ${Math.round(figures?.totalMs ?? 0)} ms${figures?.verified ? ", verified" : ""}`;
    return event("migration.finished", containerName, message);
  }),
  migrationCancelRequested: ofMigration(({ containerName, id }) =>
    event("migration.cancelling", containerName, id),
  ),
  verifyMovesSet: ({ enabled }) => event(enabled ? "verify-moves.on" : "verify-moves.off", "cluster"),
  directMovesSet: ({ enabled }) => event(enabled ? "direct-moves.on" : "direct-moves.off", "cluster"),
};
