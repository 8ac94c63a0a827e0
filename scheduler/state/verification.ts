/** Decides which moves and checkpoints are verified. */

import { Feature } from "../../proto/contract/sandbox.ts";
import type { Migration, VerifyMovesSet } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import type { Cluster } from "./cluster.ts";
import { reject, type Outcome } from "./rejection.ts";
import { touchContainer } from "./touched.ts";

/** The parts of the state that decide it. The API has a read-only state, and passes that. */
interface Settings {
  readonly verifyMoves?: boolean | undefined;
}
interface Known extends Settings {
  readonly nodes: Readonly<
    Record<string, { readonly info?: { readonly features: readonly string[] } | undefined }>
  >;
}

interface Terms {
  /** The source, and the target or the keepers of a checkpoint. */
  readonly nodes: readonly string[];
  readonly mode: MigrationMode;
  /** The operator's choice for this move, which comes before all settings. */
  readonly asked?: boolean | undefined;
}

export type Verification = Pick<Migration, "verify" | "whyUnverified">;

export const verifyMovesSet = (cluster: Cluster, { enabled }: VerifyMovesSet): Outcome => {
  const { state } = cluster;
  state.verifyMoves = enabled;
  // Hosts also verify sleeps, and learn that from each container's orders.
  if (state.sleepSecret !== undefined)
    for (const container of Object.values(state.containers)) touchContainer(cluster, container);
  return undefined;
};

/**
 * The operator's choice decides, else the container's setting, else the cluster's. The result is empty when
 * none of them asks for verification, so that the state is the same as that of earlier schedulers.
 */
export const verificationOf = (
  state: Known,
  spec: Settings | undefined,
  { asked, mode, nodes }: Terms,
): Verification => {
  if (mode === MigrationMode.COLD || !(asked ?? spec?.verifyMoves ?? state.verifyMoves)) return {};
  const older = nodes.find((node) => !state.nodes[node]?.info?.features.includes(Feature.verify));
  return older === undefined
    ? { verify: true }
    : { whyUnverified: `the agent of ${older} has an earlier version` };
};

/** Refuses a move that the operator wants verified and that cannot be. A setting never refuses a move. */
export const verifyCheck = (state: Known, terms: Terms): Outcome => {
  if (terms.asked !== true) return undefined;
  if (terms.mode === MigrationMode.COLD)
    return reject("refused", "a cold move cannot be verified, because it restarts the container");
  const { whyUnverified } = verificationOf(state, undefined, terms);
  return whyUnverified === undefined
    ? undefined
    : reject("refused", `the move cannot be verified, because ${whyUnverified}: upgrade it first`);
};
