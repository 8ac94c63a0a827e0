/** Says what a one-time migration of a host's stored data must do. */

import type { Logger } from "pino";

import type { AgentConfig } from "../config.ts";

/**
 * Brings one kind of stored data into the shape that the rest of the agent knows.
 *
 * - It may run again, after a crash or on a full disk. So it replaces each file atomically, and leaves a file that has
 *   the new shape as it is.
 * - A host may go back to the release before, which ignores the folder's version, and then forward again without
 *   another run. So that release must be able to read the new shape, and the agent whatever that release writes.
 * - It sees only this host's files. Dumps, checkpoints and sleepers also arrive from other hosts, so their readers
 *   keep accepting all stored forms.
 */
export interface DataMigration {
  /** Completes the sentence "could not …". */
  readonly what: string;
  readonly run: (config: AgentConfig, logger: Pick<Logger, "warn">) => void;
}
