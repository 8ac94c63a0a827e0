/** Sleep: containers whose memory is on their host's disk until somebody needs them. */

import { command } from "../../state/command.ts";
import { allow, Operations } from "../operations.ts";
import { knownContainer } from "../unknown.ts";
import { requestCheck } from "../../state/rules/sleep.ts";

export class SleepOperations extends Operations {
  /**
   * Resolves when the request is recorded. It is made even if the log already shows the wanted state, because only the
   * host knows whether that still holds.
   */
  async request(containerId: string, wake: boolean): Promise<void> {
    if (this.isRequestDone) return;
    const container = knownContainer(this.cluster, containerId);
    allow(requestCheck(this.cluster, container, wake));
    await this.propose(command("sleepRequested", { containerId, wake }));
  }
}
