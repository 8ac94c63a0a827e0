/** Carries out the API's calls about the limits that containers have by default; `apply` makes the final decision. */

import type { Command } from "../../../proto/gen/godwit/v1/log.ts";
import { DefaultLimits } from "../../../proto/gen/godwit/v1/spec.ts";
import { command } from "../../plan/command.ts";
import type { LimitSettings } from "../../public-limits.ts";
import type { Cluster } from "../../state/cluster.ts";
import { RECOMMENDED_LIMITS } from "./commands.ts";
import type { Outcome } from "../../state/rejection.ts";
import { allow } from "../allow.ts";
import { checkUpgraded, SINCE } from "../../state/log-version.ts";
import { asRequested } from "../../leader/requests/request.ts";

export class LimitsOperations implements LimitSettings {
  readonly #cluster: Cluster;
  readonly #proposeCommand: (command: Command) => Promise<Outcome>;
  readonly #logVersion: () => number;

  constructor(cluster: Cluster, propose: (command: Command) => Promise<Outcome>, logVersion: () => number) {
    this.#cluster = cluster;
    this.#proposeCommand = propose;
    this.#logVersion = logVersion;
  }

  get defaults(): DefaultLimits | undefined {
    const { defaultLimits } = this.#cluster.state;
    return defaultLimits === undefined ? undefined : { ...defaultLimits };
  }

  async setDefaults(change: Partial<DefaultLimits>, recommended: boolean): Promise<DefaultLimits> {
    checkUpgraded(this.#logVersion(), SINCE.v0_2);
    const before = recommended ? RECOMMENDED_LIMITS : (this.defaults ?? DefaultLimits.fromPartial({}));
    const isMemorySaid = change.memoryBytes !== undefined || change.memoryPercent !== undefined;
    const limits = { ...before, ...(isMemorySaid ? { memoryBytes: 0, memoryPercent: 0 } : {}), ...change };
    allow(await this.#proposeCommand(asRequested(command("defaultLimitsSet", { limits }))));
    return limits;
  }
}

/** Warns when there are no default limits: clusters of earlier versions were made without them. */
export const limitsWarning = ({ state }: Cluster, logVersion: number): string[] =>
  state.defaultLimits === undefined && logVersion >= SINCE.v0_2
    ? [
        'containers without limits can use up a whole host: "godwit limits set --recommended" sets generous defaults for new ones',
      ]
    : [];
