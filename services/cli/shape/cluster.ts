/** Shows the cluster's status and events as JSON and as lines. Pure. */

import type { ClusterStatus, Event } from "../../../proto/gen/godwit/v1/api.ts";
import { summedUp } from "../../text/warnings.ts";
import { isoTime } from "./iso-time.ts";

export function statusDocument(status: ClusterStatus): Record<string, unknown> {
  return {
    leader: status.leader,
    epoch: status.epoch,
    logSequence: status.logSequence,
    snapshotSequence: status.snapshotSequence,
    stateHash: status.stateHash,
    versions: { godwit: status.version, nats: status.natsVersion },
    nodes: { ready: status.nodesReady, total: status.nodesTotal, off: status.nodesOff ?? 0 },
    containers: {
      running: status.containersRunning,
      total: status.containersTotal,
      asleep: status.containersAsleep ?? 0,
    },
    migrationsRunning: status.migrationsRunning,
    schedulers: status.schedulers.map(({ id, role, logSequence, addresses, server, silentMs, version }) => ({
      id,
      role,
      logSequence,
      addresses,
      server,
      silentMs,
      version: version ?? "",
    })),
    servers: status.servers.map(({ name, leads, current, lag }) => ({ name, leads, current, lag })),
    answeredBy: status.answeredBy ?? "",
    failover: !status.failoverOff,
    verifyMoves: status.verifyMoves ?? false,
    directMoves: status.directMoves ?? false,
    drainOnShutdown: Boolean(status.shutdownDeadlineSeconds),
    warnings: status.warnings,
  };
}

export const isWell = ({
  nodesOff = 0,
  nodesReady,
  nodesTotal,
  schedulers,
  warnings,
}: ClusterStatus): boolean =>
  warnings.length === 0 &&
  nodesReady + nodesOff === nodesTotal &&
  schedulers.every(({ role }) => role !== "silent");

export function statusFields(status: ClusterStatus): (readonly [string, string])[] {
  return [
    ["Leader", `${status.leader} (epoch ${status.epoch})`],
    [
      "Log",
      `at ${status.logSequence}, state snapshot at ${status.snapshotSequence}${status.stateHash === "" ? "" : `, state hash ${status.stateHash.slice(0, 12)}`}`,
    ],
    ...schedulerFields(status),
    ...serverFields(status),
    ["Versions", `godwit ${status.version}, nats-server ${status.natsVersion}`],
    [
      "Nodes",
      `${status.nodesReady} of ${status.nodesTotal} ready${status.nodesOff ? `, ${status.nodesOff} off to save power` : ""}`,
    ],
    [
      "Containers",
      `${status.containersRunning} of ${status.containersTotal} running${status.containersAsleep ? `, ${status.containersAsleep} asleep` : ""}`,
    ],
    ["Migrations", `${status.migrationsRunning} running`],
    ["Failover", status.failoverOff ? "off" : "on"],
    ["Verify moves", status.verifyMoves ? "on" : "off"],
    ["Direct moves", status.directMoves ? "on" : "off"],
    ...summedUp(status.warnings).map((warning) => ["Warning", warning] as const),
  ];
}

/** Returns nothing for a single scheduler, which is the leader named above. */
const schedulerFields = ({ schedulers }: ClusterStatus): (readonly [string, string])[] =>
  schedulers.length < 2
    ? []
    : schedulers.map(({ id, role, logSequence, server, silentMs, version }) => {
        const at = `at ${logSequence}${server === "" ? "" : `, via ${server}`}, godwit ${version ?? "of an unknown version"}`;
        return [
          "Scheduler",
          role === "silent" ? `${id} silent for ${Math.round(silentMs / 1000)} s` : `${id} ${role}, ${at}`,
        ] as const;
      });

const serverFields = ({ servers }: ClusterStatus): (readonly [string, string])[] =>
  servers.length < 2
    ? []
    : servers.map(({ name, leads, current, lag }) => {
        const state = leads
          ? "leads the log"
          : current
            ? "is up to date"
            : `is behind${lag === 0 ? "" : ` by ${lag} entries`}`;
        return ["Server", `${name} ${state}`] as const;
      });

export const eventRow = (event: Event): Record<string, unknown> => ({
  at: isoTime(event.atMs),
  sequence: event.sequence,
  kind: event.kind,
  subject: event.subject,
  message: event.message,
  project: event.project ?? null,
  by: event.by ?? null,
  gap:
    event.gap === undefined
      ? null
      : {
          from: event.gap.fromMs === 0 ? null : isoTime(event.gap.fromMs),
          events: event.gap.events ?? null,
        },
});

/** Formats an event in columns of fixed width, so that events printed one by one line up. */
export const eventLine = (event: Event): string =>
  `${isoTime(event.atMs)}  ${event.kind.padEnd(22)}  ${event.subject.padEnd(16)}  ${[event.message, event.by && `(by ${event.by})`].filter(Boolean).join(" ")}`.trimEnd();
