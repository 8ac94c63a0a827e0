/** Planted bugs that only seeds with storage can find. */

import type { Planted } from "../plant.ts";

export const PLANTED_IN_STORAGE: readonly Planted[] = [
  {
    name: "backups-by-name",
    what: "A backup makes those of every earlier container of the same name expire",
    rewrites: [
      {
        file: "proto/contract/backups.ts",
        line: 'return [...own, ...volumes.map(lineageOf).sort()].join("+");',
        instead: "return container.spec.name;",
      },
    ],
  },
  {
    name: "lineage-ignored",
    what: "A backup of restored or failed-over files makes those of the replaced ones expire",
    rewrites: [
      {
        file: "proto/contract/backups.ts",
        line: "`${id}.${generation}.${rewoundAtMs}`",
        instead: "id",
      },
    ],
  },
  {
    name: "second-restore-drops",
    what: "A second restore of a snapshot deletes the files from before the first",
    rewrites: [
      {
        file: "agent/volumes/user-snapshots.ts",
        line: ".slice(1, 1 - MAX_REPLACED);",
        instead: ".slice(0, -1);",
      },
    ],
  },
  {
    name: "removed-at-once",
    what: "`volume rm` deletes the files without `--now`",
    rewrites: [
      {
        file: "agent/volumes/kept-volumes.ts",
        line: 'action === "keep" && copy.notes.isUnused !== true',
        instead: "false",
      },
    ],
  },
  {
    name: "expired-by-the-clock",
    what: "A spare copy is deleted although the volume's own files are out of reach",
    rewrites: [
      {
        file: "scheduler/plan/volume-health.ts",
        line: "if (!hasReported || whyOutOfReach(cluster, seen, volume) !== undefined) continue;",
        instead: "",
      },
    ],
  },
  {
    name: "replaced-files-hidden",
    what: "`kept ls` does not show the files that a failover has replaced",
    seeds: "all",
    rewrites: [
      {
        file: "agent/volumes/kept-volumes.ts",
        line: "return [...this.#copies].map(([name, copy]) => {",
        instead:
          "return [...this.#copies].filter(([name]) => !name.includes(REPLACED)).map(([name, copy]) => {",
      },
    ],
  },
  {
    name: "replica-waits-for-move",
    what: "A replica stands still while its container moves",
    seeds: "outage",
    rewrites: [
      {
        file: "scheduler/plan/volume-orders.ts",
        line: 'const peerNode = isPaused ? "" : other;',
        instead: 'const peerNode = migration !== undefined ? "" : other;',
      },
    ],
  },
  {
    name: "full-not-replicated",
    what: "A full volume is not replicated",
    seeds: "outage",
    rewrites: [
      {
        file: "agent/volumes/replica-marks.ts",
        line: "await takeOne(volume, prepared.get(volume));",
        instead: "await takeOne(volume);",
      },
    ],
  },
  {
    name: "status-too-late",
    what: "`status` warns of a replica only when it is a minute old",
    rewrites: [
      {
        file: "scheduler/plan/volume-warnings.ts",
        line: "if (nowMs - atMs > STALE_MS)",
        instead: "if (nowMs - atMs > 60_000)",
      },
    ],
  },
  {
    name: "replica-left-by-drain",
    what: "A drain leaves a replica on the drained node",
    rewrites: [
      {
        file: "scheduler/plan/replicas.ts",
        line: 'if (!node.schedulable && node.drain !== undefined && node.drain.outcome !== "cancelled") return true;',
        instead: "",
      },
    ],
  },
  {
    name: "group-of-two-moments",
    what: "The volumes of a container are replicated as they were at different moments",
    seeds: "outage",
    rewrites: [
      {
        file: "agent/volumes/replica-marks.ts",
        line: "&& changed.length === 1 && (await",
        instead: "&& (await",
      },
      {
        file: "agent/volumes/replica-marks.ts",
        line: "!== this.#marks.get(other)?.version) return false;",
        instead: '=== "") return false;',
      },
    ],
  },
  {
    name: "replica-gives-up-state",
    what: "A replica deletes its state before the next one has arrived",
    rewrites: [
      {
        file: "agent/volumes/volume-receiver.ts",
        line: "volume.isReplica ? presentState(volume, group) : undefined",
        instead: "undefined",
      },
    ],
  },
  {
    name: "sharer-still-writes",
    what: "The last changes of a shared volume are sent before all its containers are frozen",
    rewrites: [{ file: "agent/volumes/moving-volumes.ts", line: 'await this.meet("dumped");', instead: "" }],
  },
];
