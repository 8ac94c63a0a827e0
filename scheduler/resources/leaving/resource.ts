/** Nodes whose hosts go down: notices, and the setting for shutdowns. */

import { USUAL_DEADLINE_SECONDS } from "../../../proto/contract/leaving.ts";
import { command } from "../../plan/command.ts";
import { SINCE } from "../../state/log-version.ts";
import { Operations } from "../operations.ts";
import { leavingEnded, leavingStarted, shutdownDrainSet } from "./commands.ts";
import { events } from "./events.ts";

export class LeavingOperations extends Operations {
  protected override readonly since = SINCE.v0_3;

  /** @param deadlineSeconds 0 keeps the present deadline, if there is one */
  async setShutdownDrain(enabled: boolean, deadlineSeconds: number): Promise<void> {
    const seconds = deadlineSeconds || this.cluster.state.shutdownDeadlineSeconds || USUAL_DEADLINE_SECONDS;
    await this.propose(command("shutdownDrainSet", { deadlineSeconds: enabled ? seconds : 0 }));
  }
}

export const leaving = {
  commands: { leavingEnded, leavingStarted, shutdownDrainSet },
  events,
  Operations: LeavingOperations,
};
