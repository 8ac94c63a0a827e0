/** Applications, and the components that they own. */

import type { ApplicationPartsDropped, ApplicationSet } from "../../../proto/gen/godwit/v1/application.ts";
import { command } from "../../state/command.ts";
import { Operations } from "../operations.ts";

export class ApplicationOperations extends Operations {
  /**
   * Begins a request that makes several changes, and returns its id. The id is consumed here so that no change is
   * skipped as a duplicate: a retry must make the changes that are still missing.
   */
  beginRequest(): string {
    return this.context.takeRequestId() ?? "";
  }

  /** `set` leaves out the binds while a scheduler runs that would drop them. */
  get recordsBinds(): boolean {
    return !this.isUpgrading;
  }

  async set(set: ApplicationSet): Promise<void> {
    await this.record(command("applicationSet", set));
  }

  async drop(dropped: ApplicationPartsDropped): Promise<void> {
    await this.record(command("applicationPartsDropped", dropped));
  }
}
