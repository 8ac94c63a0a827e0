/** Decides which moves and checkpoints are verified. */

import type { VerifyMovesSet } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import type { Cluster } from "./cluster.ts";
import { reject, type Outcome } from "./rejection.ts";
import { touchContainer } from "./touched.ts";

/** The parts of the state that decide it. The API has a read-only state, and passes that. */
interface Settings {
  readonly verifyMoves?: boolean | undefined;
}

interface Terms {
  readonly mode: MigrationMode;
  /** The operator's choice for this move, which comes before all settings. */
  readonly asked?: boolean | undefined;
}

export const verifyMovesSet = (cluster: Cluster, { enabled }: VerifyMovesSet): Outcome => {
  const { state } = cluster;
  state.verifyMoves = enabled;
  // Hosts also verify sleeps, and learn that from each container's orders.
  if (state.sleepSecret !== undefined)
    for (const container of Object.values(state.containers)) touchContainer(cluster, container);
  return undefined;
};

/** The operator's choice decides, else the container's setting, else the cluster's. */
export const isVerified = (state: Settings, spec: Settings | undefined, { asked, mode }: Terms): boolean =>
  mode !== MigrationMode.COLD && (asked ?? spec?.verifyMoves ?? state.verifyMoves) === true;

/** Refuses a move that the operator wants verified and that cannot be. A setting never refuses a move. */
export const verifyCheck = ({ asked, mode }: Terms): Outcome =>
  asked === true && mode === MigrationMode.COLD
    ? reject("refused", "a cold move cannot be verified, because it restarts the container")
    : undefined;
