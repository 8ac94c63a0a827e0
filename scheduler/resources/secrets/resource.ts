/** Secrets and configuration files. */

import type { Secret, SecretRef } from "../../../proto/gen/godwit/v1/secret.ts";
import { command } from "../../plan/command.ts";
import { SINCE } from "../../state/log-version.ts";
import { Operations } from "../operations.ts";
import { secretRemoved, secretSet } from "./commands.ts";
import { events } from "./events.ts";

export class SecretOperations extends Operations {
  protected override readonly since = SINCE.v0_2;

  async set(secret: Secret): Promise<void> {
    await this.propose(command("secretSet", { secret }));
  }

  async remove(secret: SecretRef): Promise<void> {
    await this.propose(command("secretRemoved", { secret }));
  }
}

export const secrets = { commands: { secretRemoved, secretSet }, events, Operations: SecretOperations };
