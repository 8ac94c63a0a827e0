/** Saves the containers of a host that goes down, the most important ones first. */

import { STOPPED_FOR_SHUTDOWN, cannotBeSaved, type Staying } from "../../../proto/contract/leaving.ts";
import { stopGraceMs } from "../../../proto/contract/stop-grace.ts";
import { LeavingItem } from "../../../proto/gen/godwit/v1/leaving.ts";
import type { Deadline, LeavingContainers } from "../../leaving/host-leaving.ts";
import type { ContainerRecord } from "../../model/record.ts";
import { CONTAINERS_CGROUP } from "../../runtime/container/paths.ts";
import type { AgentContext } from "../agent-context.ts";
import type { Allocation } from "../allocation/allocation.ts";
import type { Node } from "./node.ts";
import { MigrationPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { tenantOf } from "../../../proto/contract/tenant.ts";

/** While one container is dumped, another can sync its files. More would only delay the important ones. */
const SAVES_AT_A_TIME = 2;
/** After this share of the time to go down, a tenant's saves no longer count against other tenants' SAVES_AT_A_TIME. */
const TENANTS_SHARE = 1 / 20;
/** An agent that has just started waits this long for its orders, which have the keys for saving. */
const ORDERS_PATIENCE_MS = 15_000;

const priorityOf = ({ record }: Allocation): number => record?.spec.priority ?? 0;

function fateOf({ status }: ContainerRecord, stopsBecause: string | undefined): Partial<LeavingItem> {
  if (status.kind === "asleep") return { way: "save", isDone: true };
  if (status.kind === "stopped" && status.message.startsWith(STOPPED_FOR_SHUTDOWN))
    return { way: "stop", isDone: true, reason: status.message.slice(STOPPED_FOR_SHUTDOWN.length) };
  if (!["running", "frozen", "waking"].includes(status.kind)) return { way: "stay", isDone: true };
  return stopsBecause === undefined ? { way: "save" } : { way: "stop", reason: stopsBecause };
}

export class GoingDown implements LeavingContainers {
  readonly #host: Pick<AgentContext, "cgroups" | "fence" | "logger" | "volumes">;
  readonly #node: Node;
  readonly #beganAtMs = performance.now();
  #restsSinceMs: number | undefined;
  /** Since when the saves of each tenant have kept others waiting. */
  readonly #savesSinceMs = new Map<string, number>();

  constructor(host: Pick<AgentContext, "cgroups" | "fence" | "logger" | "volumes">, node: Node) {
    this.#host = host;
    this.#node = node;
  }

  get #inOrder(): Allocation[] {
    return [...this.#node.containers].sort((a, b) => priorityOf(b) - priorityOf(a));
  }

  #willBeStopped({ id, record }: Allocation): boolean {
    return (
      record?.status.kind === "running" &&
      cannotBeSaved(record.spec, this.#node.findingsOf(id, record.status.init.pid)?.blockers)
    );
  }

  running(): Staying {
    const running = [...this.#node.containers].filter(({ record }) => record?.status.kind === "running");
    const memoryBytes = running.reduce((sum, { runtime }) => sum + runtime.cgroup.memoryBytes(), 0);
    const graceMs = Math.max(
      0,
      ...running.filter((one) => this.#willBeStopped(one)).map(({ record }) => stopGraceMs(record?.spec)),
    );
    const areFixed = running.every(({ record }) => record?.spec.migration === MigrationPolicy.NEVER);
    return { containers: running.length, memoryBytes, graceMs, areFixed };
  }

  goDown({ goneAtMs, totalMs }: Deadline): boolean {
    const [all, nowMs] = [this.#inOrder, performance.now()];
    this.#node.isGoingDown = true;
    if (this.#host.fence.isClosed) this.#holdEach(all);
    const awaitsOrders = this.#node.revision === 0 && nowMs < this.#beganAtMs + ORDERS_PATIENCE_MS;
    const saving = all
      .filter(({ lastSteps }) => lastSteps.isSaving)
      .map(({ record }) => tenantOf(record?.spec));
    const hasHadShare = (tenant: string | undefined): boolean =>
      tenant !== undefined && nowMs - this.#savesSinceMs.getOrInsert(tenant, nowMs) > totalMs * TENANTS_SHARE;
    for (const container of all) {
      const { lastSteps, record } = container;
      lastSteps.interrupt();
      if (!lastSteps.isOpen) continue;
      const tenant = tenantOf(record?.spec);
      const free = SAVES_AT_A_TIME - saving.filter((one) => one === tenant || !hasHadShare(one)).length;
      // A container whose turn has not come yet still gets time for its stop signal.
      const isLate = nowMs >= goneAtMs - Math.min(stopGraceMs(record?.spec), totalMs / 10);
      // A save that is refused takes no turn, and the stop that follows it needs all the time.
      if (this.#willBeStopped(container) && !awaitsOrders) lastSteps.save();
      else if (free > 0 && !awaitsOrders) {
        lastSteps.save();
        saving.push(tenant);
      } else if (isLate) lastSteps.stop("there was no time left");
    }
    this.#restsSinceMs = all.every(({ lastSteps }) => lastSteps.isAtRest)
      ? (this.#restsSinceMs ?? nowMs)
      : undefined;
    if (this.#restsSinceMs === undefined) return false;
    // A host whose fence has closed reaches no replica.
    return this.#host.fence.isClosed || !this.#host.volumes.owesWritesOf(this.#restsSinceMs);
  }

  /**
   * The last host of a cluster that is shut down has lost its lease, and CRIU cannot dump below the cgroup that the
   * fence has frozen. So each container is kept frozen by its own cgroup instead. The fence stays closed, with the
   * network down, and a saved container runs again only under a leader's orders.
   */
  #holdEach(all: readonly Allocation[]): void {
    const parent = this.#host.cgroups.container(CONTAINERS_CGROUP);
    for (const { runtime } of all) runtime.cgroup.isHeld = true;
    if (!parent.isFrozen()) return;
    try {
      parent.holdEach(all.filter(({ lastSteps }) => lastSteps.isBeingDumped).map(({ id }) => id));
      parent.thaw();
    } catch (error) {
      this.#host.logger.error({ err: error }, "could not freeze the containers one by one; trying again");
    }
  }

  stayUp(): void {
    this.#node.isGoingDown = false;
    this.#savesSinceMs.clear();
    this.#restsSinceMs = undefined;
    for (const { lastSteps } of this.#node.containers) lastSteps.undo();
  }

  items(): LeavingItem[] {
    return this.#inOrder.flatMap(({ lastSteps, record }) =>
      record === undefined
        ? []
        : LeavingItem.create({
            container: record.spec.name,
            priority: record.spec.priority,
            ...fateOf(record, lastSteps.stopsBecause),
          }),
    );
  }
}
