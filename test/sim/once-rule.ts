/** Checks that what must run once runs once, and that a paused container does not run. */

import type { Command, Container, State } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { hasRun } from "../../scheduler/state/failover.ts";
import type { Machine } from "./machine.ts";

const runsOnce = ({ jobs }: State, { job, spec }: Container): boolean =>
  job === undefined ? spec?.restart === RestartPolicy.NEVER : jobs[job]?.spec?.retries === 0;

export class OnceRule {
  readonly #machines: ReadonlyMap<string, Machine>;
  /** The last start of each container. */
  readonly #starts = new Map<string, { generation: number; machine: Machine; diskSinceMs: number }>();
  /** Containers that may start again: an operator has asked for that, or nobody could know that they had run. */
  readonly #repeatable = new Set<string>();
  /** Only a container's first pause is followed. Later, its agent may still be carrying out an earlier unpause. */
  readonly #pauses = new Map<string, "ordered" | "frozen" | "over">();

  constructor(machines: ReadonlyMap<string, Machine>) {
    this.#machines = machines;
  }

  /** Notes what the command allows, and returns the rule that it would break. Call this before it is applied. */
  breach(state: State, { command }: Command): string | undefined {
    switch (command?.$case) {
      case "containerRestored":
      case "containerReverted":
      case "keptCopyRestored":
        this.#repeatable.add(command.value.containerId);
        return undefined;
      case "allocationPlaced": {
        const { containerId } = command.value;
        const { allocation, givenUpEpoch = 0 } = state.containers[containerId] ?? {};
        if (allocation && (givenUpEpoch > 0 || !hasRun(allocation))) this.#repeatable.add(containerId);
        return undefined;
      }
      case "migrationStarted": {
        const { containerId, mode, reason, stopped } = command.value;
        if (reason === "operator" && mode === MigrationMode.COLD && !stopped)
          this.#repeatable.add(containerId);
        return undefined;
      }
      case "containerResumed": {
        // This raises the restart generation, which otherwise only an operator does.
        const container = state.containers[command.value.containerId];
        return container && runsOnce(state, container) && container.preemption?.hadEnded !== true
          ? `${container.id} must run once, and starts again after it has made room`
          : undefined;
      }
      default:
        return undefined;
    }
  }

  /** Call this after each entry. */
  follow(state: State): void {
    for (const container of Object.values(state.containers)) {
      const { allocation, givenUpEpoch, id, removing, retiring } = container;
      // A job may get other retries while it runs.
      if (container.job !== undefined && !runsOnce(state, container)) this.#repeatable.add(id);
      const pause = this.#pauses.get(id);
      if (pause === "over" || (pause === undefined && allocation?.paused !== true)) continue;
      const holds = allocation?.paused === true || (allocation?.kill === true && pause === "frozen");
      const isFrozen =
        pause === "frozen" || this.#machines.get(allocation?.node ?? "")?.record(id)?.paused === true;
      const isOver = !holds || removing || retiring || givenUpEpoch > 0;
      this.#pauses.set(id, isOver ? "over" : isFrozen ? "frozen" : "ordered");
    }
  }

  /** Returns the rule that is broken if the container's program begins now. */
  begins(state: State, machine: Machine, id: string): string | undefined {
    const [container, last] = [state.containers[id], this.#starts.get(id)];
    const generation = machine.record(id)?.restartGeneration ?? 0;
    this.#starts.set(id, { generation, machine, diskSinceMs: machine.diskSinceMs });
    if (container === undefined || last === undefined) return undefined;
    // A host with a new disk knows of the first run only what the log does.
    if (
      last.machine.diskSinceMs !== last.diskSinceMs &&
      !(container.allocation && hasRun(container.allocation))
    )
      return undefined;
    return !runsOnce(state, container) || generation > last.generation || this.#repeatable.has(id)
      ? undefined
      : `${id} must run once, and starts again on ${machine.name}`;
  }

  /** Returns the rule that is broken if the container runs now. */
  runs(state: State, machine: Machine, id: string): string | undefined {
    return this.#pauses.get(id) === "frozen" && id in state.containers
      ? `${id} is paused, and runs on ${machine.name}`
      : undefined;
  }
}
