/**
 * Runs one scheduler process: the real committer, replica, snapshots, planners and leader, with a log in
 * memory.
 */

import type { Event } from "../../proto/gen/godwit/v1/api.ts";
import { RunningScheduler } from "../../scheduler/leader/scheduler.ts";
import type { EventStore } from "../../scheduler/log/event-log.ts";
import { NatsLink } from "../../scheduler/log/link.ts";
import { thisMachine } from "../../scheduler/log/machine.ts";
import { newestStart, restoreReplica } from "../../scheduler/log/restore.ts";
import { makeSnapshot } from "../../scheduler/log/snapshot-making.ts";
import { SnapshotStore } from "../../scheduler/log/snapshots.ts";
import type { Replica, ReplicaStart } from "../../scheduler/log/replica.ts";
import { context } from "./context.ts";
import { SimLog, type LogServer } from "./log-server.ts";
import { loggerOf } from "./logger.ts";
import { CONTROL_HOST, type SimPower } from "./power/power.ts";
import { sleep } from "./replaced/timers.ts";
import { Process } from "./world.ts";

const RETRY_MS = 200;
/**
 * Matches the error of a scheduler that was away for longer than the log is kept. It must be started again.
 */
export const MISSED_TOO_MUCH = /trimmed beyond entry/;

/** Discards events, because nothing reads them here. */
class NoEvents implements EventStore {
  add(): void {}
  start(): void {}
  stop(): void {}
  readonly backlog = () => ({ events: 0, lagMs: 0 });
  readonly history = (): Event[] => [];
  async *events(): AsyncGenerator<Event[]> {}
  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.resolve();
  }
}

export interface SchedulerSetup {
  readonly id: string;
  readonly server: LogServer;
  readonly leaseMs: number | undefined;
  readonly leaderLeaseMs: number;
  readonly confirmBy: "read" | "append";
  readonly snapshotEvery: number;
  readonly skewMs: number;
  readonly power: SimPower | undefined;
  /** Called after each entry that the scheduler's replica has applied. */
  readonly onApplied: (process: SimScheduler, replica: Replica) => void;
  /** Called when the scheduler has ended by itself. */
  readonly onEnd: (scheduler: SimScheduler) => void;
}

export class SimScheduler {
  readonly setup: SchedulerSetup;
  readonly process: Process;
  running: RunningScheduler | undefined;
  replica: Replica | undefined;

  constructor(setup: SchedulerSetup) {
    this.setup = setup;
    this.process = new Process(setup.id, setup.skewMs);
    const { world } = context();
    world.after(0, this.process, () => {
      world.trace(`${setup.id} starts`);
      void this.#start();
    });
  }

  get id(): string {
    return this.setup.id;
  }

  async #start(): Promise<void> {
    const { bus } = context();
    const { confirmBy, id, leaderLeaseMs, leaseMs, server, snapshotEvery } = this.setup;
    const connection = bus.connect(this.process);
    const logger = loggerOf(id, (text, error) => this.#onError(text, error));
    const machine = thisMachine();
    const log = new SimLog(server, connection);
    for (;;) {
      let begun: RunningScheduler | undefined;
      try {
        const snapshots = new SnapshotStore(server.objects(connection), logger);
        const reload = (): Promise<ReplicaStart | undefined> => newestStart(log, snapshots);
        const replica = await restoreReplica(log, snapshots);
        this.replica = this.#watched(replica);
        const running = (begun = new RunningScheduler({
          link: new NatsLink(connection.asNats(), () => machine.nowMs(), logger),
          machine,
          id,
          logger,
          leaseMs,
          leaderLeaseMs,
          addresses: [],
          disks: () => [],
          expiries: () => ({}),
          power: this.setup.power,
          controlHosts: [CONTROL_HOST],
          confirmBy,
          snapshotEvery,
          opened: {
            log,
            snapshots,
            makeSnapshot: (sequence) => makeSnapshot(log, snapshots, sequence),
            events: new NoEvents(),
            replica,
            reload,
          },
        }));
        this.running = running;
        await running.begin();
        return;
      } catch (error) {
        logger.warn({ err: error }, "the scheduler cannot start yet");
        // Like the real program, discard a scheduler that did not start before making another one.
        this.running = undefined;
        await begun?.[Symbol.asyncDispose]();
        await sleep(RETRY_MS);
      }
    }
  }

  #watched(replica: Replica): Replica {
    const apply = replica.apply.bind(replica);
    replica.apply = (stored, seen) => {
      const applied = apply(stored, seen);
      this.setup.onApplied(this, replica);
      return applied;
    };
    return replica;
  }

  #onError(text: string, error: unknown): void {
    const { world } = context();
    const why = error instanceof Error ? error.message : text;
    if (MISSED_TOO_MUCH.test(why)) {
      world.after(0, undefined, () => this.setup.onEnd(this));
      return;
    }
    world.violated(`${this.id}: ${text}${error instanceof Error ? `\n${error.stack ?? ""}` : ""}`);
  }

  kill(): void {
    const { bus, world } = context();
    world.trace(`${this.id} dies`);
    world.crash(this.process);
    const connection = bus.of(this.process);
    if (connection !== undefined) this.setup.server.forget(connection);
    bus.forget(this.process);
    this.running = undefined;
  }
}
