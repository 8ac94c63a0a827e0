/** Fuzzes reports and beats of hosts, which the leader takes in, and the API's answers about them. */

import { encodeBeat } from "../../../proto/contract/lease-beat.ts";
import { reportSubject } from "../../../proto/contract/subjects.ts";
import { LeaseBeat, MigrationPhase, Report, ReportReply, Role } from "../../../proto/gen/godwit/v1/agent.ts";
import {
  ContainerInfo,
  ContainerStats,
  MigrationInfo,
  NodeStats,
  NodeSummary,
} from "../../../proto/gen/godwit/v1/api.ts";
import { AllocationState, Command } from "../../../proto/gen/godwit/v1/log.ts";
import { HealthState } from "../../../proto/gen/godwit/v1/spec.ts";
import { DesiredSender } from "../../../scheduler/leader/hosts/desired-sender.ts";
import { DirectorySender } from "../../../scheduler/leader/hosts/directory-sender.ts";
import { ReportService } from "../../../scheduler/leader/hosts/report-service.ts";
import { Reports } from "../../../scheduler/leader/hosts/reports.ts";
import type { Incoming } from "../../../scheduler/log/link.ts";
import { planObserved } from "../../../scheduler/plan/observe.ts";
import { Drive, idOf } from "../../../scheduler/testing/drive.ts";
import { sampleNode, silent } from "../../../scheduler/testing/sample.ts";
import { containerInfo } from "../../../services/api/view/container.ts";
import { migrationInfo } from "../../../services/api/view/migration.ts";
import { nodeSummary } from "../../../services/api/view/node.ts";
import { containerStats, nodeStats } from "../../../services/api/view/stats.ts";
import { holds, joinParts, partsOf, type Target } from "../target.ts";

const LEASE_MS = 15_000;
const MIGRATION = 9;

/** A leader with three hosts. One container runs on n1, and another one is moving away from there. */
class World {
  readonly drive = new Drive("n1", "n2", "n3");
  readonly reports = new Reports(LEASE_MS, 0);
  readonly answers: ReportReply[] = [];
  take: (message: Incoming) => void = () => undefined;

  constructor() {
    this.drive.run(1, "web", "n1");
    this.drive.run(2, "db", "n1");
    this.drive.startMove(MIGRATION, 2, "n2");
    const sender = new DesiredSender(
      { maxPayloadBytes: 1_048_576, publish: () => undefined },
      1,
      () => undefined,
    );
    // The service lives as long as this object.
    void new ReportService({
      link: {
        subscribe: (_, take) => {
          this.take = take;
          return { [Symbol.dispose]: () => undefined };
        },
      },
      cluster: this.drive.cluster,
      reports: this.reports,
      sender,
      directory: new DirectorySender({ publish: () => undefined }, 1),
      propose: (one) => Promise.resolve(this.drive.try(one)),
      isUpgrading: () => false,
      leading: () => true,
      leaseMs: LEASE_MS,
      nowMs: () => 1_000,
      machine: { monotonicMs: () => 0, soon: () => ({ [Symbol.dispose]: () => undefined }) },
      logger: silent,
      onReport: () => undefined,
    });
  }

  async hear(data: Uint8Array): Promise<void> {
    const respond = (bytes: Uint8Array): void => void this.answers.push(ReportReply.decode(bytes));
    this.take({ subject: reportSubject("n1"), data, respond });
    await new Promise(setImmediate);
  }

  /** Makes the leader's commands for the log, and the API's answers. */
  tell(): void {
    const { cluster } = this.drive;
    for (const command of planObserved(cluster, this.reports)) Command.encode(command).finish();
    const { state } = cluster;
    for (const container of Object.values(state.containers)) {
      const observed = this.reports.nodes.get("n1")?.allocations.get(container.id);
      ContainerInfo.encode(containerInfo(state, container, observed)).finish();
      const load = this.reports.balancer.book.container(container.id);
      const usage = observed === undefined ? undefined : { observed, load };
      ContainerStats.encode(containerStats(state, container, usage)).finish();
    }
    for (const [name, node] of Object.entries(state.nodes)) {
      const load = this.reports.nodes.get(name)?.report.load;
      const runtime =
        load === undefined
          ? undefined
          : { leaseMs: 1, fenceClosed: false, load, isCurrent: true, images: [] };
      NodeSummary.encode(nodeSummary(state, name, node, runtime)).finish();
      NodeStats.encode(nodeStats(name, node, 1, load, this.reports.balancer.book.node(name))).finish();
    }
    for (const migration of Object.values(state.migrations))
      MigrationInfo.encode(migrationInfo(migration, this.reports.migrations.get(migration.id))).finish();
  }
}

const report = (rest: Parameters<typeof Report.fromPartial>[0]): Uint8Array =>
  Report.encode(
    Report.fromPartial({ info: sampleNode("n1"), incarnation: "i-n1", session: 5, number: 1, ...rest }),
  ).finish();

export const target: Target = {
  check: async (input) => {
    const world = new World();
    const messages = partsOf(input);
    for (const data of messages) await world.hear(data);
    holds(world.answers.length <= messages.length, "a report gets one answer");
    world.tell();
  },
  seeds: () => {
    const pressure = {
      cpuSome: { avg10: 1, avg60: 2, avg300: 3 },
      memorySome: { avg10: 1, avg60: 0, avg300: 0 },
    };
    const full = report({
      allocations: [
        {
          containerId: idOf(1),
          epoch: 1,
          state: AllocationState.RUNNING,
          slot: 1,
          memoryBytes: 5,
          readBytes: 7,
          pressure,
          health: HealthState.UNHEALTHY,
          healthOutput: "no answer",
          blockers: [{ kind: "io-uring", reason: "process 1 (node)", passing: false }],
          needs: ["ipv6"],
        },
      ],
      migrations: [
        {
          id: idOf(MIGRATION),
          containerId: idOf(2),
          role: Role.SOURCE,
          phase: MigrationPhase.COPYING,
          figures: { blackoutMs: 3 },
          bytesDone: 4,
          copy: { round: 1 },
          forecast: { blackoutMs: 5 },
        },
      ],
      load: { load1: 0.5, cpuMillisUsed: 20, memoryBytesUsed: 5, measuredAtMs: 7, pressure },
      images: [`sha256:${"a".repeat(64)}`],
      fenceMs: 9_000,
      lease: { votersVersion: 1, withheldEpoch: 1, withheldVersion: 1 },
      standstills: [{ id: "a1", beganAtMs: 1, lastedMs: 2, containerIds: [idOf(1)], reason: "silence" }],
    });
    const next = Report.encode(
      Report.fromPartial({
        incarnation: "i-n1",
        session: 5,
        number: 2,
        base: 1,
        usages: [{ slot: 1, memoryBytes: 9, cpuUsageUsec: 3, readBytes: 5, healthOutput: "well" }],
        steady: [1],
        removedAllocations: [idOf(7)],
      }),
    ).finish();
    const beat = encodeBeat(LeaseBeat.fromPartial({ incarnation: "i-n1", known: { votersVersion: 1 } }));
    return [joinParts([full]), joinParts([full, next]), joinParts([beat]), joinParts([full, beat, next])];
  },
};
