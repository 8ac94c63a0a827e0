/** The limits that containers have by default. */

import { DefaultLimits } from "../../../proto/gen/godwit/v1/spec.ts";
import { command } from "../../state/command.ts";
import type { Cluster } from "../../state/cluster.ts";
import { Operations } from "../operations.ts";
import { RECOMMENDED_LIMITS } from "../../state/rules/limits.ts";

export class LimitsOperations extends Operations {
  /** Undefined when no defaults were ever set. */
  get defaults(): DefaultLimits | undefined {
    const { defaultLimits } = this.cluster.state;
    return defaultLimits === undefined ? undefined : { ...defaultLimits };
  }

  /**
   * Sets the defaults for containers that are created from now on.
   * @param change absent fields keep their value, 0 means no limit. A memory size replaces a share of memory,
   * and vice versa
   * @param recommended starts from the defaults of new clusters instead of the present ones
   */
  async setDefaults(change: Partial<DefaultLimits>, recommended: boolean): Promise<DefaultLimits> {
    const before = recommended ? RECOMMENDED_LIMITS : (this.defaults ?? DefaultLimits.fromPartial({}));
    const isMemorySaid = change.memoryBytes !== undefined || change.memoryPercent !== undefined;
    const limits = { ...before, ...(isMemorySaid ? { memoryBytes: 0, memoryPercent: 0 } : {}), ...change };
    await this.propose(command("defaultLimitsSet", { limits }));
    return limits;
  }
}

/** Warns when there are no default limits: clusters of earlier versions were made without them. */
export const limitsWarning = ({ state }: Cluster): string[] =>
  state.defaultLimits === undefined
    ? [
        'containers without limits can use up a whole host: "godwit limits set --recommended" sets generous defaults for new ones',
      ]
    : [];
