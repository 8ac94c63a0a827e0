/** Follows the leader's orders for this host: its containers, network and kept checkpoints. */

import type { Logger } from "pino";

import { CONTAINER_GONE_SUBJECT, desiredSubject } from "../../../proto/contract/subjects.ts";
import { isId } from "../../../proto/contract/ids.ts";
import { Orders } from "../../../proto/contract/orders.ts";
import type { Sight } from "../../../proto/contract/report-book.ts";
import { Desired, type MigrationReport, type ReportReply } from "../../../proto/gen/godwit/v1/agent.ts";
import type { CheckpointReport } from "../../../proto/gen/godwit/v1/checkpoint.ts";
import { Allocation } from "../allocation/allocation.ts";
import { CONTAINERS_CGROUP } from "../../runtime/container/paths.ts";
import { listContainers } from "../../runtime/container/record-store.ts";
import { hasSharedVolume, isVolume } from "../../../proto/contract/volumes.ts";
import type { AgentContext } from "../agent-context.ts";
import { tellable } from "../../model/tellable.ts";
import { Inspector } from "../../migration/preflight/inspector.ts";
import { type RehearsableContainer, Rehearser } from "../../migration/rehearsal/rehearser.ts";
import { GodwitError } from "../../../shared/error.ts";
import { lackToWake } from "../../../proto/contract/sleep.ts";
import type { NodeInfo } from "../../../proto/gen/godwit/v1/log.ts";
import { Sharers } from "../allocation/sharers.ts";

/** Interval for checking that the containers that should run still do, in addition to the shim's reports. */
const CHECK_MS = 1_000;
const SWEEP_MS = 30_000;

/** All containers of this host, and the orders that they follow. */
export class Node implements AsyncDisposable {
  readonly #host: AgentContext;
  readonly #logger: Logger;
  readonly #allocations = new Map<string, Allocation>();
  readonly sharers = new Sharers(this.#allocations);
  readonly #changed: () => void;
  /** Called before a container and all its data are removed from this host. */
  onLeave: (containerId: string, reason: "moved" | "removed") => Promise<void> = () => Promise.resolve();
  /** While this is set, containers are saved or stopped, and none starts; see GoingDown. */
  isGoingDown = false;
  readonly #orders = new Orders();
  /** Whether a leader has answered this agent yet. Until then, published orders may be stale and are ignored. */
  #isIntroduced = false;
  readonly #abort = new AbortController();
  readonly #tasks: Promise<void>[] = [];
  readonly #inspector: Inspector;
  readonly #rehearser: Rehearser;

  readonly #capacity: Pick<NodeInfo, "cpuMillis" | "memoryBytes">;

  constructor(
    host: AgentContext,
    capacity: Pick<NodeInfo, "cpuMillis" | "memoryBytes">,
    changed: () => void,
  ) {
    this.#capacity = capacity;
    this.#host = host;
    this.#logger = host.logger;
    this.#changed = changed;
    this.#inspector = new Inspector({
      shouldChoresWait: () => host.blackouts.shouldChoresWait(),
      containers: () =>
        [...this.#allocations.values()].map((allocation) => ({
          id: allocation.id,
          initPid: allocation.runtime.storage.silent === undefined ? allocation.livingInit : undefined,
          pids: () => allocation.runtime.cgroup.processes(),
          watchedPaths: allocation.runtime.watchedPaths,
          volumes: allocation.record?.spec.volumes ?? [],
        })),
      changed,
      logger: host.logger,
    });
    this.#rehearser = new Rehearser({
      containers: () => [...this.#allocations.values()].map((allocation) => this.#rehearsable(allocation)),
      isCalm: () => this.#allocations.values().every(({ isBusy }) => !isBusy),
      logger: host.logger,
    });
  }

  #rehearsable(allocation: Allocation): RehearsableContainer {
    const { id, livingInit, rehearsalDueAtMs: dueAtMs, runtime } = allocation;
    const findings = livingInit === undefined ? undefined : this.#inspector.findings(id, livingInit);
    return {
      dueAtMs,
      isPromising: findings?.blockers.length === 0,
      cpuUsageUsec: () => runtime.cgroup.cpuUsageUsec(),
      rehearse: () => allocation.rehearse(0),
    };
  }

  /** Takes over what an earlier agent left, and begins to follow orders. */
  start(): void {
    for (const id of listContainers(this.#host.config)) this.#allocation(id);
    const subscription = this.#host.connection.subscribe(desiredSubject(this.#host.config.node));
    const gone = this.#host.connection.subscribe(CONTAINER_GONE_SUBJECT);
    for (const one of [subscription, gone])
      this.#abort.signal.addEventListener("abort", () => one.unsubscribe(), { once: true });
    this.#tasks.push(
      (async () => {
        for await (const message of subscription) {
          try {
            if (this.#isIntroduced) await this.#follow(Desired.decode(message.data));
          } catch (error) {
            this.#logger.error({ err: error }, "could not read an order");
          }
        }
      })(),
      (async () => {
        for await (const exit of this.#host.shim.exits) {
          this.#allocations.get(exit.container)?.onExit(exit.initPid, exit.code);
        }
      })(),
      (async () => {
        for await (const message of gone) {
          const id = message.string();
          try {
            await this.#host.heldMemory.forget(id);
          } catch (error) {
            this.#logger.error({ err: error, container: id }, "could not remove the container's held memory");
          }
        }
      })(),
      this.#followShims(),
    );
    this.#inspector.start();
    if (this.#host.config.rehearsals !== false) this.#rehearser.start();
    const timer = setInterval(() => {
      for (const allocation of this.#allocations.values()) allocation.check();
    }, CHECK_MS);
    const sweeps = setInterval(() => void this.#removeAbandoned(), SWEEP_MS);
    this.#abort.signal.addEventListener("abort", () => [timer, sweeps].forEach(clearInterval), {
      once: true,
    });
  }

  /** Removes the cgroups of containers that are gone, once their last processes have ended; see `abandon`. */
  async #removeAbandoned(): Promise<void> {
    const { cgroups } = this.#host;
    for (const id of cgroups.container(CONTAINERS_CGROUP).children()) {
      const cgroup = cgroups.container(`${CONTAINERS_CGROUP}/${id}`);
      if (!isId(id) || this.#allocations.get(id)?.isGone === false || cgroup.isPopulated) continue;
      await cgroup.remove().catch((err: unknown) => this.#logger.warn({ err }, "could not remove a cgroup"));
    }
  }

  /**
   * Gives each new shim the output pipes of the containers. Until it has them, containers fill their pipes
   * and then block.
   */
  async #followShims(): Promise<void> {
    let isFirst = true;
    for await (const { shimPid } of this.#host.shim.shims) {
      const adopted = isFirst; // the allocations gave the first shim their pipes when they were created
      isFirst = false;
      if (adopted) continue;
      this.#logger.info({ shimPid }, "connected to a new shim");
      for (const allocation of this.#allocations.values()) {
        await allocation.rehearsed;
        const { id, record, runtime } = allocation;
        if (record?.status.kind !== "running") continue;
        try {
          await runtime.reattachOutput(record, record.status.init);
        } catch (error) {
          this.#logger.error(
            { err: error, container: id },
            "could not hand the container's output to the new shim",
          );
        }
      }
    }
  }

  get revision(): number {
    return this.#orders.revision;
  }

  get leaderEpoch(): number {
    return this.#orders.leaderEpoch;
  }

  /**
   * Handles a leader's answer to a report. Its `desired` holds the orders that this host neither has nor is being sent.
   */
  async followAnswer(answer: Pick<ReportReply, "desired" | "desiredRevision">): Promise<void> {
    this.#isIntroduced = true;
    if (answer.desired !== undefined) await this.#follow(answer.desired);
    if (this.#orders.hasMissed(answer)) this.#changed();
  }

  /** Applies orders, unless they are stale or build on orders that were missed. */
  async #follow(desired: Desired): Promise<void> {
    const { base, leaderEpoch, revision } = desired;
    const orders = this.#orders;
    const isSame = leaderEpoch === orders.leaderEpoch && revision === orders.revision;
    const taken = orders.take(desired);
    if (taken.kind === "older" && !isSame)
      this.#logger.warn({ leaderEpoch, revision }, "ignored outdated orders");
    if (taken.kind === "gap") {
      this.#logger.info({ leaderEpoch, revision, base }, "missed some orders; asking the leader for them");
      this.#changed();
    }
    if (taken.kind !== "taken") return;
    this.#host.volumes.follow(orders.volumes);
    // Hand all containers their orders before the first await: newer orders may arrive during it.
    const closing: Promise<void>[] = [];
    for (const [id, allocation] of this.#allocations) {
      if (orders.allocations.has(id)) continue;
      if (allocation.isGone) {
        this.#allocations.delete(id);
        closing.push(allocation.close());
      } else allocation.setDesired(undefined);
    }
    for (const id of taken.changed) {
      const wanted = orders.allocations.get(id);
      if (wanted?.discard === true) this.#allocation(id).discard(wanted.ofJob === true ? "job" : "user");
      else this.#allocation(id).setDesired(wanted);
    }
    this.#host.checkpoints.follow([...orders.keptCheckpoints.values()]);
    this.#host.checkpoints.forgetCutOff((id) =>
      orders.allocations.values().some(({ checkpoint }) => checkpoint?.id === id),
    );
    await Promise.all(closing);
    const arePeersTold = base === 0 || desired.peers.length > 0 || desired.allPeers;
    if (arePeersTold) this.#host.fence.meet(orders.peers);
    await this.#host.network.follow(orders, arePeersTold || desired.network !== undefined);
    this.#changed();
  }

  /** Runs `work` while the containers that use these volumes cannot write. `except` is the id of a frozen one. */
  async whileStill(volumes: readonly string[], work: () => Promise<void>, except = ""): Promise<void> {
    const usersNow = (): Allocation[] =>
      [...this.#allocations.values()].filter(
        ({ id, record }) =>
          id !== except &&
          record?.spec.volumes.some((mount) => isVolume(mount) && volumes.includes(mount.name)),
      );
    // All callers freeze them in the same order, so that two never wait for each other.
    const users = usersNow().sort((a, b) => (a.id < b.id ? -1 : 1));
    await users.reduce((inner, user) => () => user.whileStill(inner), work)();
    if (usersNow().some((user) => !users.includes(user) && hasSharedVolume(user.record?.spec)))
      throw new GodwitError("unavailable", "another container began to use the volume meanwhile");
  }

  /**
   * Lifts the fence when the lease is renewed after its end. Containers that still belong to this host run
   * again. All others, such as those that were restarted elsewhere meanwhile, stay frozen and off the network
   * until they are removed.
   */
  async reopen(): Promise<void> {
    this.#host.cgroups.container(CONTAINERS_CGROUP).holdEach();
    for (const allocation of this.#allocations.values()) await allocation.unplugUnlessOurs();
    const { closed } = this.#host.fence;
    if (!(await this.#host.fence.lift())) return;
    const resumed = [...this.#allocations.values()].filter((allocation) => allocation.resume());
    this.#host.fence.wentOn(
      closed,
      resumed.map(({ id }) => id),
    );
    this.#logger.info("the lease is renewed: this host's containers run again");
    await this.#host.network.reopen();
  }

  container(id: string): Allocation | undefined {
    return this.#allocations.get(id);
  }

  get containers(): Iterable<Allocation> {
    return this.#allocations.values();
  }

  silentStorages(): string[] {
    return [...new Set([...this.containers].flatMap(({ runtime }) => runtime.storage.silent ?? []))];
  }

  readonly findingsOf = (id: string, initPid: number) => this.#inspector.findings(id, initPid);

  sights(): Sight[] {
    return [...this.#allocations.values()].flatMap((allocation) => allocation.sight(this.findingsOf) ?? []);
  }

  /** Reports on the checkpoints that are taken here and on those that are kept here. */
  checkpointReports(): CheckpointReport[] {
    const taken = [...this.#allocations.values()].flatMap(({ checkpointReport }) => checkpointReport ?? []);
    const reports = new Map<string, CheckpointReport>();
    for (const one of [...taken, ...this.#host.checkpoints.reports()])
      if (!reports.has(one.id)) reports.set(one.id, tellable(one));
    return [...reports.values()];
  }

  migrationReports(): MigrationReport[] {
    return [...this.containers].flatMap((allocation) => allocation.migrationReport() ?? []);
  }

  #lackToWake(id: string): string | undefined {
    const { allocations } = this.#orders;
    // A container that waits for a sleeper to wake must not reserve the capacity that the wake needs.
    const sleeps = (other: string): boolean =>
      this.#allocations.get(other)?.isDormant === true || this.sharers.isWaiting(other);
    return lackToWake(
      this.#capacity,
      allocations.get(id) ?? { containerId: id },
      allocations.values(),
      sleeps,
    );
  }

  #allocation(id: string): Allocation {
    let allocation = this.#allocations.get(id);
    if (allocation === undefined) {
      allocation = new Allocation(this.#host, id, this.sharers, {
        changed: this.#changed,
        leaves: (reason) => this.onLeave(id, reason),
        lackToWake: () => this.#lackToWake(id),
        isGoingDown: () => this.isGoingDown,
      });
      this.#allocations.set(id, allocation);
    }
    return allocation;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#abort.abort();
    await this.#inspector[Symbol.asyncDispose]();
    const rehearsals = this.#rehearser[Symbol.asyncDispose]();
    await Promise.all([...this.#allocations.values()].map((allocation) => allocation.close()));
    await rehearsals;
  }
}
