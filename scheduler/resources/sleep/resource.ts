/** Sleep: containers whose memory is on their host's disk until somebody needs them. */

import { hasSharedVolume } from "../../../proto/contract/volumes.ts";
import { command } from "../../plan/command.ts";
import { SINCE } from "../../state/log-version.ts";
import { allow, Operations } from "../operations.ts";
import { knownContainer } from "../unknown.ts";
import { requestCheck, sleepRequested, sleepSecretSet } from "./commands.ts";
import { events } from "./events.ts";

export class SleepOperations extends Operations {
  protected override readonly since = SINCE.v0_3;

  /**
   * Resolves when the request is recorded. It is made even if the log already shows the wanted state, because only the
   * host knows whether that still holds.
   */
  async request(containerId: string, wake: boolean): Promise<void> {
    if (this.isRequestDone) return;
    this.requires(this.since);
    const container = knownContainer(this.cluster, containerId);
    if (!wake && hasSharedVolume(container.spec)) this.requires(SINCE.v0_4);
    allow(requestCheck(this.cluster, container, wake));
    await this.propose(command("sleepRequested", { containerId, wake }));
  }
}

export const sleep = { commands: { sleepRequested, sleepSecretSet }, events, Operations: SleepOperations };
