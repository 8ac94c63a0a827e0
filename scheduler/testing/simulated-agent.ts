/**
 * An agent without containers. It does at once what its orders say and reports that, as a real agent would.
 * Each step of a migration can be held back or made to fail.
 */

import { connect, type NatsConnection } from "@nats-io/transport-node";
import { Orders } from "../../proto/contract/orders.ts";
import { ReportBook } from "../../proto/contract/report-book.ts";
import { desiredSubject, keptSubject, reportSubject } from "../../proto/contract/subjects.ts";
import { CheckpointPhase, CheckpointReport } from "../../proto/gen/godwit/v1/checkpoint.ts";
import {
  Desired,
  MigrationPhase,
  MigrationReport,
  Report,
  ReportReply,
  Role,
  type DesiredAllocation,
} from "../../proto/gen/godwit/v1/agent.ts";
import { AllocationState, DesiredState, type NodeInfo } from "../../proto/gen/godwit/v1/log.ts";
import { Asleep, SleepCause, SleepReport, WakeCause } from "../../proto/gen/godwit/v1/sleep.ts";
import { MigrationFigures } from "../../proto/gen/godwit/v1/spec.ts";
import { connectionOptions } from "../log/connection.ts";
import { sampleNode, sampleSight } from "./sample.ts";
import { KeptAnswer, KeptQuestion } from "../../proto/gen/godwit/v1/kept.ts";
import { LeavingStage } from "../../proto/gen/godwit/v1/leaving.ts";

type Phase = MigrationPhase;

export interface AgentScript {
  /** Returns whether this host may enter the phase of a migration now. By default it always may. */
  readonly allows?: (phase: Phase, containerId: string) => boolean;
  /**
   * Returns the error with which this host fails instead of entering the phase; undefined when it enters it.
   */
  readonly fails?: (phase: Phase, containerId: string) => string | undefined;
  /** Returns why this host cannot do what a request for sleep or a wake asks; undefined when it can. */
  readonly refusesSleep?: (wake: boolean, containerId: string) => string | undefined;
  /** Answers a question about kept files. By default the host keeps none. */
  readonly kept?: (question: KeptQuestion) => KeptAnswer;
}

interface Held {
  epoch: number;
  state: AllocationState;
  exitCode: number;
  generation: number;
  restarts?: number;
  sleep?: SleepReport;
}

const ASLEEP = Asleep.create({
  sinceMs: 1,
  cause: SleepCause.REQUEST,
  memoryBytes: 2 ** 21,
  diskBytes: 2 ** 20,
});

export class SimulatedAgent implements AsyncDisposable {
  readonly info: NodeInfo;
  readonly incarnation: string;
  retiredIncarnation: string | undefined;
  /** Containers on this host, including frozen ones. */
  readonly held = new Map<string, Held>();
  readonly replies: ReportReply[] = [];
  readonly #migrations = new Map<string, MigrationReport>();
  readonly #connection: NatsConnection;
  readonly #timer: NodeJS.Timeout;
  script: AgentScript;
  /** Whether it freezes its containers when its lease ends, and tells the leader that it can. */
  hasFence = false;
  /** Whether it remembers the previous checkpoint, so that the next one can build upon it. */
  knowsBases = true;
  /** Checkpoints that this node has to keep and has lost. */
  readonly lostCheckpoints = new Set<string>();
  /** The checkpoint that each container was restored from on this host, by container. */
  readonly restored = new Map<string, string>();
  /** Called with each container that begins to run. */
  onRun: (containerId: string) => void = () => undefined;
  #leaseMs: number | undefined;
  #leaseUntilMs = Infinity;
  readonly #orders = new Orders();
  readonly #book: ReportBook;
  #muted = false;
  static #begun = 0;
  #reporting: Promise<void> | undefined;
  #reportAgain = false;

  private constructor(connection: NatsConnection, info: NodeInfo, incarnation: string, script: AgentScript) {
    this.#connection = connection;
    this.info = info;
    this.incarnation = incarnation;
    this.script = script;
    // Each agent needs a session number of its own, even when two begin within a millisecond.
    this.#book = new ReportBook(Math.round(performance.now() * 1_000) + (SimulatedAgent.#begun += 1));
    connection.subscribe(desiredSubject(info.name), {
      callback: (error, message) => {
        if (error === null && !this.#muted) this.#take(Desired.decode(message.data));
      },
    });
    connection.subscribe(keptSubject(info.name), {
      callback: (error, message) => {
        if (error !== null || this.#muted) return;
        const answer = this.script.kept?.(KeptQuestion.decode(message.data)) ?? KeptAnswer.create();
        message.respond(KeptAnswer.encode(answer).finish());
      },
    });
    this.#timer = setInterval(() => this.act(), 50);
    this.act();
  }

  static async start(
    url: string,
    name: string,
    options: { incarnation?: string; script?: AgentScript; info?: Partial<NodeInfo> } = {},
  ): Promise<SimulatedAgent> {
    const connection = await connect({ servers: url, ...connectionOptions });
    return new SimulatedAgent(
      connection,
      sampleNode(name, options.info),
      options.incarnation ?? `i-${name}`,
      options.script ?? {},
    );
  }

  /** The present orders; undefined while there are none. */
  get desired(): Desired | undefined {
    const { allocations, keptCheckpoints, leaderEpoch, network, peers, revision } = this.#orders;
    if (revision === 0) return undefined;
    return {
      ...Desired.fromPartial({ leaderEpoch, revision }),
      allocations: [...allocations.values()],
      keptCheckpoints: [...keptCheckpoints.values()],
      network,
      peers,
    };
  }
  roleOf(containerId: string): Role | undefined {
    return this.#orders.allocations.get(containerId)?.role;
  }
  /** Stops reporting and hearing, as if the host were cut off, or resumes both. */
  mute(muted: boolean): void {
    this.#muted = muted;
    if (!muted) this.act();
  }
  /** True while its containers are frozen because the lease has ended. */
  get isClosed(): boolean {
    return performance.now() >= this.#leaseUntilMs;
  }
  /** Ends the container's first process. */
  exit(containerId: string, exitCode: number): void {
    const held = this.held.get(containerId);
    if (held !== undefined) Object.assign(held, { state: AllocationState.EXITED, exitCode });
    this.act();
  }
  /** Forgets its migrations but keeps its containers, as when the agent is killed. */
  forgetMigrations(): void {
    this.#migrations.clear();
  }

  /** Follows its orders and reports. */
  act(): void {
    if (this.#orders.revision > 0 && !this.isClosed) this.#follow();
    this.#report();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    clearInterval(this.#timer);
    this.#muted = true;
    await this.#connection.close();
    await this.#reporting;
  }

  #take(desired: Desired): void {
    const { kind } = this.#orders.take(desired);
    if (kind === "taken") this.act();
    // The answer to the report brings what is missing.
    else if (kind === "gap") this.#report();
  }

  #follow(): void {
    const allocations = new Map(this.#orders.allocations.entries().filter(([, { discard }]) => !discard));
    for (const id of this.held.keys()) if (!allocations.has(id)) this.held.delete(id);
    const orders = new Set([...allocations.values()].map((allocation) => allocation.migration?.id));
    for (const id of this.#migrations.keys()) if (!orders.has(id)) this.#migrations.delete(id);
    for (const allocation of allocations.values()) this.#step(allocation);
  }

  #step(allocation: DesiredAllocation): void {
    switch (allocation.role) {
      case Role.SOURCE:
        if (allocation.migration?.switched === true) return; // keeps its frozen copy
        this.#run(allocation);
        this.#stepSource(allocation);
        return;
      case Role.TARGET:
        this.#advance(allocation, [MigrationPhase.PREPARING, MigrationPhase.READY, MigrationPhase.RECEIVING]);
        if (this.#phaseOf(allocation) === MigrationPhase.RECEIVING && this.#peerHasSent(allocation))
          this.#advance(allocation, [MigrationPhase.RECEIVING, MigrationPhase.RESTORED]);
        this.#restore(allocation);
        return;
      case Role.RELEASED:
        this.#advance(allocation, [MigrationPhase.RELEASED]);
        if (this.#phaseOf(allocation) === MigrationPhase.RELEASED) this.held.delete(allocation.containerId);
        return;
      default:
        if (allocation.migration?.switched === true) {
          this.#advance(allocation, [MigrationPhase.RUNNING]);
          if (this.#phaseOf(allocation) !== MigrationPhase.RUNNING) return;
        }
        this.#run(allocation);
        this.#answer(allocation);
    }
  }

  #answer({ containerId, sleep: order }: DesiredAllocation): void {
    const held = this.held.get(containerId);
    if (held === undefined || order?.request === undefined || order.held) return;
    const { generation: answeredGeneration, wake } = order.request;
    if (answeredGeneration <= (held.sleep?.answeredGeneration ?? 0)) return;
    const failure = this.script.refusesSleep?.(wake, containerId);
    held.sleep = SleepReport.create({ ...held.sleep, answeredGeneration, failure: failure ?? "" });
    if (failure !== undefined) return;
    held.state = wake ? AllocationState.RUNNING : AllocationState.ASLEEP;
    Object.assign(
      held.sleep,
      wake ? { asleep: undefined, wokenBy: WakeCause.REQUEST, wakeMs: 80 } : { asleep: ASLEEP },
    );
  }

  /**
   * Migrations whose source has sent everything. All agents share this set, which stands in
   * for the streams between them.
   */
  static readonly sent = new Set<string>();
  #peerHasSent(allocation: DesiredAllocation): boolean {
    return SimulatedAgent.sent.has(allocation.migration?.id ?? "");
  }

  #stepSource(allocation: DesiredAllocation): void {
    if (allocation.migration?.copy !== true) return;
    this.#advance(allocation, [MigrationPhase.COPYING, MigrationPhase.FROZEN, MigrationPhase.DUMPED]);
    const held = this.held.get(allocation.containerId);
    const phase = this.#phaseOf(allocation);
    if (phase === MigrationPhase.FROZEN || phase === MigrationPhase.DUMPED)
      if (held !== undefined && allocation.migration.asleep !== true) held.state = AllocationState.FROZEN;
    if (phase === MigrationPhase.DUMPED) SimulatedAgent.sent.add(allocation.migration.id);
  }

  /** Adds the restored container. It is on this host, and in its reports, before it runs. */
  #restore({ containerId, epoch, migration, restartGeneration }: DesiredAllocation): void {
    if (this.#migrations.get(migration?.id ?? "")?.phase !== MigrationPhase.RESTORED) return;
    const held = { epoch, state: AllocationState.STARTING, exitCode: 0, generation: restartGeneration };
    this.held.set(containerId, held);
  }

  #run({
    containerId,
    desired,
    epoch,
    migration,
    restartGeneration,
    restore,
    role,
  }: DesiredAllocation): void {
    const held = this.held.get(containerId);
    if (held?.state === AllocationState.STARTING && migration?.asleep === true)
      Object.assign(held, { state: AllocationState.ASLEEP, sleep: SleepReport.create({ asleep: ASLEEP }) });
    const isHeldBack = held?.state === AllocationState.STARTING;
    if (held === undefined || isHeldBack || held.generation < restartGeneration) {
      const state = desired === DesiredState.STOPPED ? AllocationState.EXITED : AllocationState.RUNNING;
      const restarts = (held?.restarts ?? 0) + Number(held !== undefined && !isHeldBack);
      this.held.set(containerId, { epoch, state, exitCode: 0, generation: restartGeneration, restarts });
      if (restore !== undefined) this.restored.set(containerId, restore.checkpointId);
      if (state === AllocationState.RUNNING) this.onRun(containerId);
      return;
    }
    held.epoch = epoch;
    if (desired === DesiredState.STOPPED && held.state !== AllocationState.EXITED)
      Object.assign(held, { state: AllocationState.EXITED, exitCode: 143 });
    // After an abort the source owns the container again and thaws it.
    if (role === Role.OWNER && held.state === AllocationState.FROZEN) held.state = AllocationState.RUNNING;
  }

  #phaseOf(allocation: DesiredAllocation): Phase | undefined {
    return this.#migrations.get(allocation.migration?.id ?? "")?.phase;
  }

  #advance(allocation: DesiredAllocation, phases: readonly Phase[]): void {
    const id = allocation.migration?.id ?? "";
    for (;;) {
      const now = this.#phaseOf(allocation);
      if (now === MigrationPhase.FAILED) return;
      const next = now === undefined || !phases.includes(now) ? phases[0] : phases[phases.indexOf(now) + 1];
      if (next === undefined || this.script.allows?.(next, allocation.containerId) === false) return;
      const error = this.script.fails?.(next, allocation.containerId);
      this.#migrations.set(
        id,
        MigrationReport.fromPartial({
          id,
          containerId: allocation.containerId,
          role: allocation.role,
          phase: error === undefined ? next : MigrationPhase.FAILED,
          error: error ?? "",
          figures: this.#figures(next, allocation.migration?.verify === true),
        }),
      );
    }
  }

  #figures(phase: Phase, verified: boolean): MigrationFigures {
    if (phase === MigrationPhase.RELEASED)
      return MigrationFigures.fromPartial({
        freezeMs: 1,
        dumpMs: 60,
        sentBytes: 4096,
        verifyMs: verified ? 10 : 0,
      });
    if (phase === MigrationPhase.RUNNING)
      return MigrationFigures.fromPartial({
        restoreMs: 40,
        blackoutMs: 120,
        verifyMs: verified ? 20 : 0,
        verified,
      });
    return MigrationFigures.fromPartial({});
  }

  #checkpointReports(): CheckpointReport[] {
    const taken = [...this.#orders.allocations.values()].flatMap(({ checkpoint }) => checkpoint ?? []);
    const kept = [...this.#orders.keptCheckpoints.values()];
    const reports = [
      ...taken.map(({ baseId, id }) => ({
        id,
        baseId: this.knowsBases ? baseId : "",
        phase: CheckpointPhase.SENT,
        sizeBytes: 3,
        wholeBytes: 4,
        memoryBytes: 2,
        blackoutMs: 1,
      })),
      ...kept.map(({ id }) => ({
        id,
        phase: this.lostCheckpoints.has(id) ? CheckpointPhase.TAKING : CheckpointPhase.STORED,
        sizeBytes: 3,
      })),
    ];
    return reports.map((one) => CheckpointReport.fromPartial(one));
  }

  #report(): void {
    if (this.#reporting !== undefined) {
      this.#reportAgain = true;
      return;
    }
    this.#reportAgain = false;
    this.#reporting = this.#sendReport().finally(() => {
      this.#reporting = undefined;
      if (this.#reportAgain && !this.#muted) this.#report();
    });
  }

  async #sendReport(): Promise<void> {
    if (this.#muted || this.#connection.isClosed()) return;
    const report = Report.fromPartial({
      ...this.#book.next({
        info: this.info,
        images: [],
        sights: [...this.held].map(
          ([containerId, { epoch, exitCode, generation, restarts = 0, sleep, state }]) =>
            sampleSight({
              containerId,
              epoch,
              state,
              exitCode,
              restarts,
              sleep,
              restartGeneration: generation,
            }),
        ),
        checkpoints: this.#checkpointReports(),
        nowMs: performance.now(),
      }),
      incarnation: this.incarnation,
      retiredIncarnation: this.retiredIncarnation,
      desiredRevision: this.#orders.revision,
      desiredEpoch: this.#orders.leaderEpoch,
      ...(this.hasFence ? (this.#leaseMs === undefined ? {} : { fenceMs: this.#leaseMs }) : { fenceMs: 0 }),
      migrations: [...this.#migrations.values()],
      ...(this.replies.at(-1)?.leaving?.isDrained &&
        this.held.size === 0 && { leaving: { stage: LeavingStage.SAVED } }),
    });
    let reply: ReportReply;
    const sentAtMs = performance.now();
    try {
      const message = await this.#connection.request(
        reportSubject(this.info.name),
        Report.encode(report).finish(),
        {
          timeout: 1_000,
        },
      );
      reply = ReportReply.decode(message.data);
    } catch {
      return; // there is no leader right now, and the next report is due soon
    }
    if (reply.fullWanted) {
      this.#book.startAnew();
      this.#reportAgain = true;
      return;
    }
    this.#book.acknowledge(reply.acknowledged);
    this.replies.push(reply);
    if (reply.accepted) {
      this.#leaseMs = reply.fencing ? reply.leaseMs : 0;
      this.#leaseUntilMs = this.hasFence && reply.fencing ? sentAtMs + reply.leaseMs : Infinity;
    }
    if (reply.desired !== undefined) this.#take(reply.desired);
    if (this.#orders.hasMissed(reply)) this.#reportAgain = true;
  }
}
