/**
 * Bugs that a simulation must find. Each removes one rule of the product by rewriting the line that enforces
 * it.
 */

import type { Planted } from "./plant.ts";
import { PLANTED_IN_SHUTDOWNS } from "./planted-in-shutdowns.ts";
import { PLANTED_IN_SLEEP } from "./sleep/planted-bugs.ts";
import { PLANTED_ROLLBACKS } from "./planted-rollbacks.ts";
import { PLANTED_IN_STORAGE } from "./storage/planted-bugs.ts";
import { PLANTED_IN_POWER } from "./power/planted-bugs.ts";
import { PLANTED_IN_EVERYTHING } from "./everything/planted-bugs.ts";

export const PLANTED: readonly Planted[] = [
  {
    name: "no-epoch-check",
    what: "A scheduler that was overtaken goes on writing, and what it writes is applied",
    rewrites: [
      {
        file: "scheduler/state/apply.ts",
        line: "if (context.epoch !== cluster.state.epoch)",
        instead: "if (context.epoch > cluster.state.epoch)",
      },
      {
        file: "scheduler/log/committer.ts",
        line: "this.#epoch === this.replica.cluster.state.epoch &&",
        instead: "",
      },
    ],
  },
  {
    name: "applied-twice",
    what: "A replica that catches up applies its last entry once more",
    rewrites: [
      {
        file: "scheduler/log/replica.ts",
        line: "if (sequence !== this.#sequence + 1)",
        instead: "if (sequence > this.#sequence + 1)",
      },
      {
        file: "scheduler/log/replica.ts",
        line: "if (!entry.prevHash.equals(this.#chainHash))",
        instead: "if (sequence > this.#sequence && !entry.prevHash.equals(this.#chainHash))",
      },
      {
        file: "scheduler/log/committer.ts",
        line: "log.read(replica.sequence + 1, last)",
        instead: "log.read(Math.max(first, replica.sequence), last)",
      },
    ],
  },
  {
    name: "appended-again",
    what: "An append without an answer counts as failed, and its commands are appended again",
    rewrites: [
      {
        file: "scheduler/log/appender.ts",
        line: `if (attempt === 0) logger.warn({ err: error, sequence }, "an append was not answered; trying again");`,
        instead: `return "conflict";`,
      },
    ],
  },
  {
    name: "stale-read",
    what: "A report that was made before the node had read its orders counts as one made after",
    rewrites: [
      {
        file: "scheduler/leader/hosts/report-service.ts",
        line: "const settled = !sender.isBehind(cluster, name) && sender.revisionOf(name) === report.desiredRevision;",
        instead: "const settled = true;",
      },
      {
        file: "scheduler/leader/hosts/reports.ts",
        line: "if (seen !== undefined) seen.current = false;",
        instead: "",
      },
    ],
  },
  {
    name: "thawed-on-timeout",
    what: "A source that gets no answer to its last piece thaws the container by itself",
    rewrites: [
      {
        file: "agent/supervisor/allocation/allocation.ts",
        line: `if (status?.kind === "frozen" && mayResumeAlone(status)) {`,
        instead: `if (status?.kind === "frozen") {`,
      },
    ],
  },
  {
    name: "switched-too-early",
    what: "A migration is switched when its target receives, not when it has restored",
    rewrites: [
      {
        file: "scheduler/plan/migrations.ts",
        line: "return moves.every(({ id }) => observed.migrations.get(id)?.target?.phase === MigrationPhase.RESTORED)",
        instead:
          "return moves.every(({ id }) => observed.migrations.get(id)?.target?.phase === MigrationPhase.RECEIVING)",
      },
    ],
  },
  {
    name: "target-lost-unnoticed",
    what: "A migration goes on when its target is lost",
    rewrites: [
      {
        file: "scheduler/plan/migrations.ts",
        line: "lost(cluster, migration.from) ?? lost(cluster, migration.to) ??",
        instead: "lost(cluster, migration.from) ??",
      },
    ],
  },
  {
    name: "placed-on-cordoned",
    what: "A cordoned node takes new containers",
    rewrites: [
      {
        file: "scheduler/state/fit/node-state.ts",
        line: "blocks: (_, { node }) => node.state === NodeState.LOST || !node.schedulable,",
        instead: "blocks: (_, { node }) => node.state === NodeState.LOST,",
      },
      {
        file: "scheduler/state/fit/node-state.ts",
        line: "if (node.schedulable) return undefined;",
        instead: "if (node.info !== undefined) return undefined;",
      },
    ],
  },
  {
    name: "new-disk-repeats",
    what: "A host that returns with an empty disk starts a container again that must run once",
    rewrites: [{ file: "scheduler/plan/desired.ts", line: "isUsedUp(container) &&", instead: "false &&" }],
  },
  {
    name: "port-shared",
    what: "Two containers of one project may publish the same port",
    rewrites: [
      {
        file: "scheduler/state/port-owners.ts",
        line: "a.project === b.project && collide",
        instead: "false && collide",
      },
    ],
  },
  {
    name: "capacity-ignored",
    what: "A node takes more than it has",
    rewrites: [
      {
        file: "scheduler/state/capacity.ts",
        line: "(wanted.memoryBytes === 0 || wanted.memoryBytes <= (node.info?.memoryBytes ?? 0) - use.memoryBytes) &&",
        instead: "",
      },
      {
        file: "scheduler/state/capacity.ts",
        line: "check.wanted > 0 && check.wanted > check.free",
        instead: `check.of !== "memory" && check.wanted > 0 && check.wanted > check.free`,
      },
    ],
  },
  {
    name: "source-killed-early",
    what: "The source is told to let go of its frozen copy before the container runs at its target",
    rewrites: [
      {
        file: "scheduler/plan/desired.ts",
        line: "const held = role === Role.RELEASED && isNeeded ? Role.SOURCE : role;",
        instead: "const held = role;",
      },
    ],
  },
  {
    name: "orders-out-of-order",
    what: "An agent follows whatever order comes last, also an older one",
    seeds: "late orders",
    rewrites: [
      {
        file: "proto/contract/orders.ts",
        line: "leaderEpoch > this.#leaderEpoch || (leaderEpoch === this.#leaderEpoch && revision > this.#revision);",
        instead: "leaderEpoch !== this.#leaderEpoch || revision !== this.#revision;",
      },
    ],
  },
  {
    name: "difference-without-base",
    what: "An agent follows what has changed since orders that it has never had",
    rewrites: [
      {
        file: "proto/contract/orders.ts",
        line: "if (base !== 0 && (leaderEpoch !== this.#leaderEpoch || base > this.#revision))",
        instead: "if (base !== 0 && this.#revision === -1)",
      },
    ],
  },
  {
    name: "image-thrown-away",
    what: "A target that restarts after the switch throws away the image that it has received, and begins anew",
    rewrites: [
      {
        file: "agent/model/next-step.ts",
        line: `status.stage !== "receiving"`,
        instead: `status.stage === "given-up"`,
      },
      {
        file: "agent/model/next-step.ts",
        line: "if (desired.migration?.switched === true) return NONE;\n    const { restore }",
        instead: "const { restore }",
      },
    ],
  },
  {
    name: "return-not-inherited",
    what: "A source that gets its container back takes its own copy for an old one",
    rewrites: [
      {
        file: "scheduler/state/rules/migrations.ts",
        line: "inheritsEpoch: epoch - 1,",
        instead: "inheritsEpoch: 0,",
      },
    ],
  },
  {
    name: "removed-before-told",
    what: "An agent that has just started does not wait for its orders",
    rewrites: [
      {
        file: "agent/supervisor/allocation/allocation.ts",
        line: `    if (!this.#ordered) {
      const status`,
        instead: `    if (this.id === "") {
      const status`,
      },
    ],
  },
  {
    name: "snapshot-not-read-back",
    what: "The log is trimmed behind the newest snapshot, which nobody has read",
    rewrites: [
      {
        file: "scheduler/log/snapshots.ts",
        line: "await this.#load(info);\n    const list",
        instead: "const list",
      },
      {
        file: "scheduler/log/snapshots.ts",
        line: "const KEPT = 2;",
        instead: "const KEPT = 1;",
      },
    ],
  },
  {
    name: "failover-before-fencing",
    what: "Containers of a lost node are started elsewhere without the time that its fence may take",
    rewrites: [
      {
        file: "scheduler/leader/hosts/reports.ts",
        line: "return this.leaseUntilMs(node) + longerMs + fenceMarginMs(this.#leaseMs);",
        instead: "return 0 * longerMs * fenceMarginMs(this.leaseUntilMs(node));",
      },
    ],
  },
  {
    name: "new-leader-knows-silence",
    what: "A new leader takes nodes that it has not heard of yet for lost",
    rewrites: [
      {
        file: "scheduler/leader/hosts/reports.ts",
        line: "this.#silentFromMs = nowMs;",
        instead: "this.#silentFromMs = -Infinity;",
      },
      {
        file: "scheduler/leader/leader.ts",
        line: "this.reports.grace(this.#lastTickMs + overlapMs, this.#lastTickMs - outage.lastedMs);",
        instead: "",
      },
    ],
  },
  {
    name: "late-report-counts",
    what: "A report renews a lease however old it is",
    seeds: "splits",
    rewrites: [
      {
        file: "scheduler/leader/hosts/report-service.ts",
        line: "if (isUnproven || this.#mayBeLate(report)) {",
        instead: "if (isUnproven) {",
      },
    ],
  },
  {
    name: "late-beat-counts",
    what: "A beat renews a lease however old it is",
    seeds: "splits",
    rewrites: [
      {
        file: "scheduler/leader/hosts/report-service.ts",
        line: "if (this.#mayBeLate(beat)) {",
        instead: "if (false) {",
      },
    ],
  },
  {
    name: "grace-revives",
    what: "The extra time that hosts get after a pause of the leader makes lost ones ready",
    seeds: "splits",
    rewrites: [
      { file: "scheduler/plan/observe.ts", line: "observed.isHeard(name, nowMs)", instead: "leftMs > 0" },
    ],
  },
  {
    name: "no-quorum",
    what: "A host goes on when any one voter vouches for it",
    rewrites: [
      {
        file: "agent/fence/lease.ts",
        line: "lasting[quorum(voters.length) - 1]",
        instead: "lasting[0]",
      },
    ],
  },
  {
    name: "not-withheld",
    what: "A leader starts containers elsewhere without asking the voters to withhold their host",
    seeds: "splits",
    rewrites: [
      {
        file: "scheduler/leader/hosts/reports.ts",
        line: "return sinceMs === undefined ? Infinity :",
        instead: "return sinceMs === undefined ? 0 :",
      },
    ],
  },
  {
    name: "long-vouch-forgotten",
    what: "A voter confirms that it withholds a host while its last vouch lasts longer than the leader waits",
    rewrites: [{ file: "agent/fence/lease.ts", line: " && !this.#isBoundByVouch", instead: "" }],
  },
  {
    name: "vouches-run-on",
    what: "A leader does not wait until what the voters vouched for earlier has ended",
    seeds: "splits",
    rewrites: [
      {
        file: "scheduler/leader/hosts/reports.ts",
        line: "sinceMs + vouchMs(leaseMs) + fenceMarginMs(this.#leaseMs);",
        instead: "sinceMs + 0 * vouchMs(leaseMs);",
      },
    ],
  },
  {
    name: "old-leaders-confirmations",
    what: "What voters confirmed to an earlier leader counts for the next",
    seeds: "deaf leaders",
    rewrites: [
      {
        file: "scheduler/leader/hosts/withholding.ts",
        line: "if (withheldEpoch !== this.#epoch) return;",
        instead: "",
      },
      {
        file: "scheduler/leader/hosts/withholding.ts",
        line: "known.withheldEpoch === this.#epoch && known.withheldVersion === this.#version;",
        instead: "known.withheldVersion === this.#version;",
      },
    ],
  },
  {
    name: "any-version-confirmed",
    what: "A voter that has confirmed an older list counts as one that withholds the host",
    seeds: "splits",
    rewrites: [
      {
        file: "scheduler/leader/hosts/withholding.ts",
        line: "?.find(({ version }) => version >= since);",
        instead: "?.find(({ version }) => version >= 0 * since);",
      },
    ],
  },
  {
    name: "previous-voters-forgotten",
    what: "The voters before the present ones are not asked, and hosts may still know only those",
    seeds: "splits",
    rewrites: [
      {
        file: "scheduler/leader/hosts/withholding.ts",
        line: "const times = [nodes, previous]",
        instead: "const times = [nodes, previous.slice(0, 0)]",
      },
    ],
  },
  {
    name: "withheld-unwritten",
    what: "A voter confirms a list that its disk does not have yet",
    seeds: "splits",
    rewrites: [
      {
        file: "agent/fence/lease.ts",
        line: "const { voters, withheld } = this.#stored;",
        instead: "const { voters, withheld } = this.#memory;",
      },
    ],
  },
  {
    name: "vouching-after-reboot",
    what: "A voter that has lost its list with a restart of the machine vouches for everybody",
    seeds: "splits",
    rewrites: [
      {
        file: "agent/fence/lease.ts",
        line: "known.withheld !== undefined && !known.withheld.nodes.includes(node)",
        instead: "known.withheld?.nodes.includes(node) !== true",
      },
    ],
  },
  {
    name: "cleared-by-any-list",
    what: "A voter vouches for a host that an older list had cleared, before the one that withholds it",
    seeds: "splits",
    rewrites: [
      {
        file: "agent/fence/lease.ts",
        line: "isNewer(clearedBy, withheld)",
        instead: "clearedBy.epoch > 0",
      },
    ],
  },
  {
    name: "clearance-not-shown",
    what: "A host that a leader has heard again cannot show that to the voters",
    seeds: "outage",
    rewrites: [
      {
        file: "agent/fence/lease.ts",
        line: "isNewer(clearedBy, withheld)",
        instead: "false",
      },
    ],
  },
  {
    name: "asked-too-late",
    what: "A host asks the voters only when its lease has ended",
    seeds: "outage",
    rewrites: [
      {
        file: "agent/fence/lease.ts",
        line: "this.#answeredMs >= leaseMs * QUIET_PART;",
        instead: "this.#answeredMs >= leaseMs + QUIET_PART;",
      },
    ],
  },
  {
    name: "no-way-back",
    what: "After an outage a leader gives hosts no time to find a server again",
    seeds: "outage",
    rewrites: [
      {
        file: "scheduler/leader/hosts/reports.ts",
        line: "sinceMs + wayBackMs(this.#leaseMs)",
        instead: "sinceMs + 0 * wayBackMs(this.#leaseMs)",
      },
    ],
  },
  {
    name: "fence-thaws-all",
    what: "A host whose lease is renewed lets everything go on, also what was started elsewhere meanwhile",
    rewrites: [
      {
        file: "agent/supervisor/node/node.ts",
        line: "this.#host.cgroups.container(CONTAINERS_CGROUP).holdEach();",
        instead: "",
      },
    ],
  },
  {
    name: "let-go-while-filling",
    what: "The source of a post-copy is told to let go when the container runs, not when it has all of its memory",
    rewrites: [
      {
        file: "scheduler/plan/arrived.ts",
        line: "hasArrived(seen, migration) && (migration.mode !== MigrationMode.POSTCOPY || isWhole(seen, migration));",
        instead: "hasArrived(seen, migration);",
      },
    ],
  },
  {
    name: "whole-unwritten",
    what: "The source of a post-copy lets go before its target's disk has it that all of the memory came",
    rewrites: [
      {
        file: "agent/supervisor/allocation/incoming-migration.ts",
        line: "this.#container.setStatus(whole);",
        instead: "this.#container.found(whole);",
      },
    ],
  },
  {
    name: "begun-anew-after-switch",
    what: "A target that has lost what it received begins the container anew, and its source still has it",
    rewrites: [
      {
        file: "agent/model/next-step.ts",
        line: "if (desired.migration?.switched === true) return NONE;\n    const { restore }",
        instead: "const { restore }",
      },
    ],
  },
  {
    name: "kept-by-one",
    what: "A checkpoint counts as stored when one of its keepers has it",
    rewrites: [
      {
        file: "scheduler/plan/checkpoints.ts",
        line: "if (sent?.phase === CheckpointPhase.SENT) {",
        instead: "if (sent !== undefined) {",
      },
      {
        file: "scheduler/plan/checkpoints.ts",
        line: "if (keepers.every((keeper) => keepsAll(observed, keeper, needed)))",
        instead: "if (keepers.some((keeper) => keepsAll(observed, keeper, needed)))",
      },
    ],
  },
  {
    name: "base-not-held",
    what: "A keeper deletes what a newer checkpoint builds upon as soon as it is replaced",
    rewrites: [
      {
        file: "scheduler/state/rules/checkpoints.ts",
        line: "if (isBuiltUpon(cluster, checkpoint)) {",
        instead: "if (isBuiltUpon(cluster, checkpoint) && checkpoint.superseded) {",
      },
    ],
  },
  {
    name: "checkpoint-not-named",
    what: "A node that a container is to go on at is not told of the checkpoint",
    rewrites: [
      {
        file: "scheduler/plan/desired.ts",
        line: "if (checkpointId === allocation?.restoreFrom) {",
        instead: `if (checkpointId === "") {`,
      },
    ],
  },
  {
    name: "restore-forgotten",
    what: "A container that is stopped during its restore begins from its image at its next start",
    rewrites: [
      {
        file: "scheduler/state/rules/containers.ts",
        line: "seen.restorePending !== true",
        instead: "true",
      },
    ],
  },
  {
    name: "no-rest",
    what: "The balancer moves a container again that it has just moved",
    rewrites: [
      {
        file: "scheduler/plan/balance/choose.ts",
        line: "if (this.#restsUntilMs(container) > nowMs)",
        instead: "if (this.#restsUntilMs(container) === nowMs)",
      },
      {
        file: "scheduler/plan/balance/choose.ts",
        line: "const allowed = targets.filter((to) => !left.has(to.node));",
        instead: "const allowed = targets;",
      },
    ],
  },
  {
    name: "remembered-unwritten",
    what: "An agent goes by what it was about to do, also where its disk has not taken that",
    rewrites: [
      {
        file: "agent/supervisor/allocation/container.ts",
        line: `writeRecord(this.host.config, record);
    this.#record = record;`,
        instead: `this.#record = record;
    writeRecord(this.host.config, record);`,
      },
    ],
  },
  {
    name: "granted-again",
    what: "A request that is sent again is granted once more",
    rewrites: [
      {
        file: "scheduler/state/requests.ts",
        line: "if (index.requests.has(requestId)) return true;",
        instead: "",
      },
    ],
  },
  {
    name: "zone-ignored",
    what: "Containers are placed in, and moved to, other trust zones",
    rewrites: [
      {
        file: "scheduler/state/fit/zone.ts",
        line: "concerns: ({ zone }) => zone !== undefined,",
        instead: "concerns: () => false,",
      },
      {
        file: "scheduler/state/fit/zone.ts",
        line: "if (there === zone) return [];",
        instead: "if (there === zone || zone !== undefined) return [];",
      },
    ],
  },
  {
    name: "data-fails-over-empty",
    what: "A container with data below its image's VOLUME starts elsewhere from its image",
    rewrites: [
      {
        file: "scheduler/state/failover.ts",
        line: " || hasOwnData(cluster, container.spec)",
        instead: "",
      },
    ],
  },
  {
    name: "data-removed-with-container",
    what: "A host deletes the data below the image's VOLUME when its container is removed",
    rewrites: [
      {
        file: "agent/supervisor/allocation/allocation.ts",
        line: " && data.length === 0) return;",
        instead: ") return;",
      },
    ],
  },
  ...PLANTED_ROLLBACKS,
  ...PLANTED_IN_STORAGE,
  ...PLANTED_IN_SLEEP,
  ...PLANTED_IN_SHUTDOWNS,
  ...PLANTED_IN_EVERYTHING,
  ...PLANTED_IN_POWER,
];
