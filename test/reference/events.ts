/** Describes every kind of event, and checks the list against the scheduler's source. */

import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

import { code, table } from "./markdown.ts";

const MEANINGS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Containers: {
    "container.created": "A user or a service created a container.",
    "container.pending": "It waits for a node; the message says why.",
    "container.placed": "The scheduler gave it a node.",
    "container.running": "It runs on its node, after a start or a move.",
    "container.healthy": "Its health check passes.",
    "container.unhealthy": "Its health check has failed too often in a row.",
    "container.exited": "Its command ended; the message has the exit code.",
    "container.failed": "Its node could not run it.",
    "container.start": "A start or a restart was requested.",
    "container.stop": "A stop was requested.",
    "container.pause": "A pause was requested.",
    "container.unpause": "The end of a pause was requested.",
    "container.sleep": "It was asked to sleep.",
    "container.asleep": "Its memory is on its node's disk; the message has the cause and the size.",
    "container.sleep-failed": "It could not be saved, and keeps running; the message says why.",
    "container.wake": "It was asked to wake.",
    "container.awake": "It runs again after a sleep; the message has the cause and the time that it took.",
    "container.no-room": "It should wake, but its node has no room for it.",
    "container.wake-failed": "It could not be woken, and still sleeps; the message says why.",
    "container.updated": "Its settings or its name changed; the message names the settings.",
    "container.preempted": "It was stopped to make room for a container of higher priority.",
    "container.released": "It no longer reserves room on its node, and waits for room to start again.",
    "container.lost": "Its node was lost, and it is not started elsewhere; the message says why.",
    "container.failed-over":
      "It was given another node, where it resumes from a checkpoint or restarts from its image; the message says what it lost.",
    "container.loss-acknowledged": "Somebody has seen what its failovers lost.",
    "container.held-back": "It may have caused the loss of its node, so it waits before it is placed again.",
    "container.given-up": "Its files on its former node were given up, and it restarts from its image.",
    "container.restored":
      "It was restored from a checkpoint, a snapshot of its files, a backup or kept files.",
    "container.retired": "Its service no longer needs it.",
    "container.removing": "Its removal was requested.",
    "container.removed": "It is gone.",
  },
  Moves: {
    "migration.started": "A move began; the message has its id, both nodes and the reason.",
    "migration.switched": "The container now belongs to the target.",
    "migration.finished": "It runs on the target; the message has the blackout and the total time.",
    "migration.cancelling": "Somebody asked to cancel the move.",
    "migration.aborted": "The move failed or was cancelled, and the container stays on its source.",
    "migration.damaged":
      "A verified move found a difference, and the copy never ran. Follows `migration.aborted`.",
    "migration.stands": "The target was lost after the switch, and the move waits; see `godwit why`.",
    "migration.lost": "The container cannot continue on the target, and cannot return to its source.",
  },
  Nodes: {
    "node.invited": "An invitation for a new host was created.",
    "node.admitted": "A host used an invitation.",
    "node.joined": "A node reported for the first time, or after a reboot.",
    "node.changed": "A node reported other properties, such as new versions.",
    "node.lost": "Its lease ended without a report.",
    "node.ready": "A lost node reports again.",
    "node.fence": "Its fence, which freezes its containers when its lease ends, was armed or opened.",
    "node.fenced": "The containers of a lost node are known to be frozen, so they may start elsewhere.",
    "node.stood-still": "A node reports that its fence froze its containers for a while.",
    "node.cordoned": "It takes no new containers.",
    "node.uncordoned": "It takes containers again.",
    "node.labelled": "Its labels changed.",
    "node.zone": "Its trust zone changed.",
    "node.key-trusted": "An operator accepted its new stream key.",
    "node.put-out": "Its host was marked as stolen, and the cluster accepts nothing from it.",
    "node.removed": "It was removed from the cluster.",
    "node.leaving": "Its host shuts down, or has been given notice; the message says how much time is left.",
    "node.back": "A leaving node is back after its boot, or its notice was cancelled.",
    "drain.started": "A drain or an evacuation of the node began.",
    "drain.ended": "It ended; the message has the outcome.",
    "return.started": "The containers of an evacuated node began to move back.",
    "return.ended": "That ended; the message has the outcome.",
  },
  Services: {
    "service.created": "A service was applied for the first time.",
    "service.changed": "An existing service was applied with changes.",
    "service.scaled": "Its number of replicas changed.",
    "service.cleared": "Its dependencies hold, so the roll-out of a new revision begins.",
    "service.rolled-out": "All its containers have the wanted revision.",
    "service.failed": "A roll-out failed, and is rolled back or stops.",
    "service.rolled-back": "A rollback to an earlier revision was requested.",
    "service.removing": "Its removal was requested.",
    "service.removed": "It is gone, with its containers.",
  },
  Jobs: {
    "job.created": "A job was applied for the first time.",
    "job.changed": "An existing job was applied with changes, or to run it again.",
    "job.requested": "Somebody asked for a run.",
    "job.skipped": "A time of its schedule led to no run; the message says why.",
    "job.started": "An attempt of a run got its container.",
    "job.retrying": "An attempt failed, and another follows.",
    "job.succeeded": "A run ended with exit code 0.",
    "job.failed": "A run failed, and has no retry left.",
    "job.stopping": "Somebody asked to stop a run.",
    "job.stopped": "The container of a stopped or replaced run ended.",
    "job.suspended": "Its schedule was turned off.",
    "job.resumed": "Its schedule was turned on again.",
    "job.removing": "Its removal was requested.",
    "job.removed": "It is gone, with its output.",
  },
  Volumes: {
    "volume.created": "A volume was created.",
    "volume.changed": "Its size, number of copies or file system changed, or files were imported.",
    "volume.replica": "The node of its replica was set.",
    "volume.taken-over": "It continues from its replica; the message says how old that is.",
    "volume.moving": "A volume without a container began to move.",
    "volume.moved": "That move finished.",
    "volume.stayed": "That move failed or was cancelled.",
    "volume.restored": "It was restored from kept files.",
    "volume.removed": "It was removed.",
  },
  "Checkpoints and backups": {
    "checkpoint.started": "A checkpoint began. Periodic ones do not have this event.",
    "checkpoint.stored": "Other nodes have stored it; the message has its size and blackout.",
    "checkpoint.failed": "It could not be taken or stored.",
    "checkpoint.removed": "It was removed.",
    "backup.stored": "A container's backup is in the repository.",
    "backup.failed": "A container's backup failed.",
    "backup.verified": "A verification of the backups ended; the message counts the intact ones.",
    "backup.unverified": "Not all backups could be verified.",
    "backup.damaged": "A verification found a damaged backup.",
  },
  Applications: {
    "application.applied": "An application was created or changed. Its components have events of their own.",
    "application.down": "Somebody began to take an application down.",
  },
  "Images, networks and secrets": {
    "image.added": "An image was added.",
    "image.removed": "An image was removed.",
    "ingress.changed": "The ingress got other settings, or was turned off.",
    "network.created": "A network was created.",
    "network.shared": "Another project may use a private network, or no longer.",
    "network.removed": "A network was removed.",
    "network.changed": "The cluster's isolation, encryption or entry address changed.",
    "entry.moved": "Another node holds the entry address.",
    "secret.set": "A secret was created or replaced.",
    "secret.removed": "A secret was removed.",
    "config.set": "A configuration file for containers was created or replaced.",
    "config.removed": "Such a file was removed.",
  },
  "Saving power": {
    "power.emptying": "A host is drained, so that it can be switched off.",
    "power.stopping": "The command that switches a host off is run.",
    "power.off": "That host has stopped reporting.",
    "power.waking": "The command that switches a host on is run; the message says why.",
    "power.on": "A host is in service again.",
    "power.failed": "A host did not go off, or did not wake.",
    "power.exempt": "An operator has exempted a host, or has taken that back.",
  },
  "The balancer": {
    "balance.set": "Its settings changed.",
    "balance.advised": "The moves that it advises changed.",
    "balance.measured": "The gain of one of its moves was measured and compared with the forecast.",
    "balance.paused": "It paused itself; the message says why.",
  },
  "The cluster": {
    "events.gap": "Events are missing here; see [which are kept](../monitoring.md#events).",
    "leader.elected": "A scheduler became the leader.",
    "voters.set": "The nodes changed that hosts ask whether they may go on without a scheduler.",
    "access.set": "A token, certificate, user or group was given roles.",
    "access.removed": "Its roles were removed.",
    "project.set": "A project was created, or its quota or its rule of isolation changed.",
    "project.port-withheld":
      "A port that it publishes no longer leads to it, or to one of its publishers, because another had it first.",
    "project.removed": "A project was removed.",
    "limits.set": "The default limits of containers were set.",
    "placement.default": "The default strategy of placement changed.",
    "kept.set": "The time for which replaced and removed files are kept changed.",
    "lease.set": "The lease of hosts was changed.",
    "protection.set": "The default copies or backups of the cluster or of a project were changed.",
    "failover.on": "Containers of lost nodes may start elsewhere.",
    "failover.off": "They stay where they are.",
    "verify-moves.on": "Moves and checkpoints are verified by default.",
    "verify-moves.off": "They are not verified by default.",
    "drain-on-shutdown.on":
      "A host that shuts down moves or saves its containers first; the message has the deadline.",
    "drain-on-shutdown.off": "Its containers end with it.",
    "direct-moves.on": "The hosts of a move send to each other directly.",
    "direct-moves.off": "They send through NATS.",
  },
};

/** Finds the string literals that look like a kind, in the scheduler's files that make events. */
function kindsInSource(): Set<string> {
  const cwd = join(import.meta.dirname, "../../scheduler");
  const sources = globSync("**/events.ts", { cwd }).map((file) => readFileSync(join(cwd, file), "utf8"));
  return new Set(sources.flatMap((source) => source.match(/(?<=")[a-z-]+\.[a-z-]+(?=")/g) ?? []));
}

export function eventsPage(): string[] {
  const [found, described] = [kindsInSource(), new Set(Object.values(MEANINGS).flatMap(Object.keys))];
  const [added, gone] = [[...found.difference(described)], [...described.difference(found)]];
  assert(added.length === 0, `give these events a meaning in test/reference/events.ts: ${added.join(", ")}`);
  assert(gone.length === 0, `test/reference/events.ts has events that do not exist: ${gone.join(", ")}`);
  return [
    "# Events",
    "`godwit events` prints these, and [hooks](../monitoring.md) deliver them to other programs. Each event has a `kind`, a `subject` such as the\nname of a container or a node, and a `message` for people.",
    ...Object.entries(MEANINGS).flatMap(([group, kinds]) => [
      `## ${group}`,
      table(
        ["kind", "meaning"],
        Object.entries(kinds).map(([kind, meaning]) => [code(kind), meaning]),
      ),
    ]),
  ];
}
