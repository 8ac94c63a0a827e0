/** Saves the containers of a host that goes down, the most important ones first. */

import { STOPPED_FOR_SHUTDOWN } from "../../../proto/contract/leaving.ts";
import { stopGraceMs } from "../../../proto/contract/stop-grace.ts";
import { LeavingItem } from "../../../proto/gen/godwit/v1/leaving.ts";
import type { Deadline, LeavingContainers } from "../../leaving/host-leaving.ts";
import type { ContainerRecord } from "../../model/record.ts";
import { CONTAINERS_CGROUP } from "../../runtime/container/paths.ts";
import type { AgentContext } from "../agent-context.ts";
import type { Allocation } from "../allocation/allocation.ts";
import type { Node } from "./node.ts";

/** While one container is dumped, another can sync its files. More would only delay the important ones. */
const SAVES_AT_A_TIME = 2;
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
  readonly #host: Pick<AgentContext, "cgroups" | "fence" | "logger">;
  readonly #node: Node;
  readonly #beganAtMs = performance.now();

  constructor(host: Pick<AgentContext, "cgroups" | "fence" | "logger">, node: Node) {
    this.#host = host;
    this.#node = node;
  }

  get #inOrder(): Allocation[] {
    return [...this.#node.containers].sort((a, b) => priorityOf(b) - priorityOf(a));
  }

  running(): { containers: number; memoryBytes: number } {
    const running = [...this.#node.containers].filter(({ record }) => record?.status.kind === "running");
    const memoryBytes = running.reduce((sum, { runtime }) => sum + runtime.cgroup.memoryBytes(), 0);
    return { containers: running.length, memoryBytes };
  }

  goDown({ goneAtMs, totalMs }: Deadline): boolean {
    const [all, nowMs] = [this.#inOrder, performance.now()];
    this.#node.isGoingDown = true;
    if (this.#host.fence.isClosed) this.#holdEach(all);
    const awaitsOrders = this.#node.revision === 0 && nowMs < this.#beganAtMs + ORDERS_PATIENCE_MS;
    let free = SAVES_AT_A_TIME - all.filter(({ lastSteps }) => lastSteps.isSaving).length;
    for (const { lastSteps, record } of all) {
      lastSteps.interrupt();
      if (!lastSteps.isOpen) continue;
      // A container whose turn has not come yet still gets time for its stop signal.
      const isLate = nowMs >= goneAtMs - Math.min(stopGraceMs(record?.spec), totalMs / 10);
      if (free > 0 && !awaitsOrders) {
        lastSteps.save();
        free -= 1;
      } else if (isLate) lastSteps.stop("there was no time left");
    }
    return all.every(({ lastSteps }) => lastSteps.isAtRest);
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
