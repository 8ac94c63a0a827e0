/** Decides which container may be moved where. The API, drains and `apply` all use these checks. */

import type { Container } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode, MigrationPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { STOP_AND_COPY } from "../../proto/contract/stop-and-copy.ts";
import { nameOf, type Cluster } from "./cluster.ts";
import { groupDemandOf } from "./fit/group-demand.ts";
import { obstaclesOf, spotOf } from "./fit/fit.ts";
import { noSuchNode, reject, type Outcome, type Rejection } from "./rejection.ts";
import { isAsleep } from "./sleep.ts";
import { conditionCheck } from "./conditions.ts";

const stoppedCheck = (container: Container): Outcome =>
  container.allocation?.restoreFrom === undefined
    ? undefined
    : reject("refused", `${nameOf(container)} has yet to be restored from its checkpoint: start it first`);

/**
 * Returns why the container cannot leave its node, whatever the target; undefined means that it can.
 * @param force overrides the container's migration policy
 * @param isStopped whether the move is one of a stopped container
 */
export const leaveCheck = (
  cluster: Cluster,
  container: Container,
  force: boolean,
  isStopped = false,
): Outcome => {
  const name = nameOf(container);
  const refused = isStopped
    ? (conditionCheck(cluster, container, "move --stopped") ?? stoppedCheck(container))
    : conditionCheck(cluster, container, "move");
  if (refused !== undefined) return refused;
  const policy = container.spec?.migration;
  if (!force && policy === MigrationPolicy.NEVER)
    return reject("refused", `${name} has the migration policy "never"`);
  return undefined;
};

/**
 * Returns everything that keeps the node from taking the container.
 * @param needs kernel features that the container uses
 */
export const targetReasons = (
  cluster: Cluster,
  container: Container,
  to: string,
  mode: MigrationMode,
  needs: readonly string[] = [],
): Rejection[] => {
  const node = cluster.state.nodes[to];
  if (node === undefined) return [noSuchNode(to)];
  if (container.allocation?.node === to)
    return [reject("refused", `${nameOf(container)} is already on ${to}`)];
  return obstaclesOf(groupDemandOf(cluster, container, { mode, needs }), spotOf(cluster, to, node)).map(
    ({ code, message }) => reject(code, message),
  );
};

export const targetCheck = (
  cluster: Cluster,
  container: Container,
  to: string,
  mode: MigrationMode,
): Outcome => targetReasons(cluster, container, to, mode)[0];

const RESOLVED: Partial<Record<MigrationMode, MigrationMode>> = {
  [MigrationMode.UNSPECIFIED]: MigrationMode.PRECOPY,
  [MigrationMode.AUTO]: MigrationMode.PRECOPY,
  [MigrationMode.PRECOPY]: MigrationMode.PRECOPY,
  [STOP_AND_COPY]: STOP_AND_COPY,
  [MigrationMode.COLD]: MigrationMode.COLD,
  // Post-copy is used only on request or after a notice: if the link is lost for good, so is the container.
  [MigrationMode.POSTCOPY]: MigrationMode.POSTCOPY,
};

const isAutomatic = (mode: MigrationMode): boolean =>
  mode === MigrationMode.AUTO || mode === MigrationMode.UNSPECIFIED;

/**
 * Returns the mode that a request results in for a container with this policy; undefined means that the mode
 * is not supported yet.
 */
export const resolveMode = (mode: MigrationMode, policy?: MigrationPolicy): MigrationMode | undefined =>
  policy === MigrationPolicy.COLD && isAutomatic(mode) ? MigrationMode.COLD : RESOLVED[mode];

/** Like `resolveMode`. A sleeper keeps its memory, so its move is planned like a live one, whatever its policy. */
export const modeFor = (container: Container, mode: MigrationMode): MigrationMode | undefined =>
  isAsleep(container) && mode !== MigrationMode.COLD
    ? MigrationMode.PRECOPY
    : resolveMode(mode, container.spec?.migration);

/**
 * Refuses a live move for a container whose policy is to be moved by a stop and a start, and a cold move for a
 * sleeper.
 */
export const modeCheck = (container: Container, mode: MigrationMode, force: boolean): Outcome => {
  if (isAsleep(container))
    return mode === MigrationMode.COLD
      ? reject(
          "refused",
          `${nameOf(container)} is asleep, and a cold move would discard its memory: leave out --mode, or stop it first`,
        )
      : undefined;
  return container.spec?.migration === MigrationPolicy.COLD && mode !== MigrationMode.COLD && !force
    ? reject(
        "refused",
        `${nameOf(container)} has the migration policy "cold": it can only be moved by a stop and a start (--mode cold), not live`,
      )
    : undefined;
};
