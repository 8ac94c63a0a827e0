/** Secrets and configuration files. */

import { GodwitError } from "../../../shared/error.ts";
import type { Secret, SecretRef } from "../../../proto/gen/godwit/v1/secret.ts";
import { command } from "../../state/command.ts";
import { versionKey } from "../../state/secret-versions.ts";
import { Operations } from "../operations.ts";
import { nextVersion } from "../../state/rules/secrets.ts";

export class SecretOperations extends Operations {
  async set(secret: Secret): Promise<void> {
    await this.propose(command("secretSet", { secret }));
  }

  /** Keeps a value for a service that is about to be restored, and returns its version. */
  async keepEarlier(secret: Secret): Promise<number> {
    const version = nextVersion(this.cluster, secret);
    await this.record(command("secretSet", { secret, earlier: true }));
    if (
      this.cluster.state.earlierSecrets[versionKey({ ...secret, version })]?.sealed.equals(secret.sealed) !==
      true
    )
      throw new GodwitError("refused", `${secret.name} was just changed by somebody else: try again`);
    return version;
  }

  async remove(secret: SecretRef): Promise<void> {
    await this.propose(command("secretRemoved", { secret }));
  }
}
