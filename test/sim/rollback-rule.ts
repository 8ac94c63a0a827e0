/** Checks that no container goes back in time unasked, and that each failover is on record until somebody has seen it. */

import { type Command, type Container, NodeState, type State } from "../../proto/gen/godwit/v1/log.ts";
import { FailoverPolicy } from "../../proto/gen/godwit/v1/spec.ts";

/** A checkpoint may be this much later than its interval says, besides the time that checkpoints take. */
const LATE_MS = 30_000;

interface Owed {
  readonly atMs: number;
  /** The time of the checkpoint or the replicas with which the container has continued; 0 for its image. */
  readonly keptMs: number;
}

export class RollbackRule {
  /** When each lost node was last heard, at the latest. */
  readonly #silentMs = new Map<string, number>();
  /** The longest time that a checkpoint of each container has taken. */
  readonly #takesMs = new Map<string, number>();
  /** The first epoch of each container's present files. Checkpoints of earlier epochs have other ones. */
  readonly #sinceEpoch = new Map<string, number>();
  /** The last failover of each container that nobody has acknowledged. */
  readonly #owed = new Map<string, Owed>();

  /**
   * Call this before the command is applied.
   * @returns the rule that it would break, and what to call if it takes effect
   */
  look(
    state: State,
    { command }: Command,
    atMs: number,
  ): { breach?: string | undefined; taken?: () => void } {
    switch (command?.$case) {
      case "nodeStateChanged":
      case "hostBarred": {
        const { node } = command.value;
        const silentMs = atMs - (command.value.silentMs ?? 0);
        return state.nodes[node]?.state === NodeState.READY
          ? { taken: () => this.#silentMs.set(node, silentMs) }
          : {};
      }
      case "checkpointStored": {
        const { containerId = "", startedAtMs = atMs } = state.checkpoints[command.value.id] ?? {};
        const takesMs = Math.max(this.#takesMs.get(containerId) ?? 0, atMs - startedAtMs);
        return { taken: () => this.#takesMs.set(containerId, takesMs) };
      }
      case "containerRestored":
        return { taken: () => this.#sinceEpoch.set(command.value.containerId, command.value.epoch) };
      case "lossesAcknowledged":
        return {
          taken: () => {
            for (const { id, untilMs } of command.value.containers)
              if ((this.#owed.get(id)?.atMs ?? Infinity) <= untilMs) this.#owed.delete(id);
          },
        };
      case "allocationPlaced": {
        const { checkpointId = "", containerId: id, epoch, replicaAtMs = 0 } = command.value;
        const container = state.containers[id];
        if (container === undefined) return {};
        const { allocation, givenUpEpoch } = container;
        const keptMs = state.checkpoints[checkpointId]?.startedAtMs ?? replicaAtMs;
        const hasLost = keptMs > 0 || (allocation?.readyAtMs ?? 0) > 0;
        const isAsked = givenUpEpoch === allocation?.epoch && replicaAtMs === 0;
        return {
          breach: checkpointId === "" ? undefined : this.#restoreBreach(state, container, checkpointId),
          taken: () => {
            this.#sinceEpoch.set(id, epoch);
            if (hasLost && !isAsked) this.#owed.set(id, { atMs, keptMs });
          },
        };
      }
      default:
        return {};
    }
  }

  #restoreBreach(
    state: State,
    { allocation, givenUpEpoch, id, spec }: Container,
    checkpointId: string,
  ): string | undefined {
    const checkpoint = state.checkpoints[checkpointId];
    if (checkpoint === undefined || allocation === undefined) return undefined;
    if (givenUpEpoch === allocation.epoch) return `${id} is to start anew, and is restored from a checkpoint`;
    if (spec?.failover === FailoverPolicy.NEVER && state.nodes[allocation.node] !== undefined)
      return `${id} is to wait for its host, and is restored from a checkpoint`;
    if (allocation.restoreFrom === checkpointId) return undefined;
    if (checkpoint.epoch < (this.#sinceEpoch.get(id) ?? 0))
      return `${id} is put back to a checkpoint of files that it no longer had`;
    const home = state.nodes[allocation.node];
    if (checkpoint.reason === "leaving" && (home === undefined || home.leaving !== undefined))
      return undefined;
    const everyMs = (spec?.checkpointEverySeconds ?? 0) * 1_000;
    if (everyMs === 0) return `${id} has no schedule, and is put back to a checkpoint unasked`;
    const ageMs = (this.#silentMs.get(allocation.node) ?? 0) - checkpoint.startedAtMs;
    return ageMs > everyMs + 3 * (this.#takesMs.get(id) ?? 0) + LATE_MS
      ? `${id} is put back by ${ageMs} ms unasked, and its checkpoints are due every ${everyMs} ms`
      : undefined;
  }

  /** Returns a failover that the state no longer tells of. */
  fault({ containers, losses }: State): string | undefined {
    for (const [id, { atMs, keptMs }] of this.#owed) {
      if (containers[id] === undefined) this.#owed.delete(id);
      else if (
        !losses[id]?.list.some((one) => one.atMs === atMs && one.checkpointAtMs + one.replicaAtMs === keptMs)
      )
        return `${id} has failed over, and nothing says what it lost`;
    }
    return undefined;
  }
}
