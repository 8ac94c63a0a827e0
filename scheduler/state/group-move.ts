/** Decides whether the containers that share volumes with a moving one can go along, and how. Pure. */

import type { Container } from "../../proto/gen/godwit/v1/log.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { type Cluster, nameOf } from "./cluster.ts";
import { sharerMode } from "./fit/group-demand.ts";
import { leaveCheck } from "./move-check.ts";
import { type Outcome, reject, type Rejection } from "./rejection.ts";
import { sharersOf, volumesOf, volumesWith } from "./sharing.ts";
import { isAsleep } from "./sleep.ts";
import { movingCheck } from "./volumes.ts";
import { staysStopped } from "./conditions.ts";

/** Largest group that can move: both hosts handle all its containers at once, and each move lists all the others. */
const MAX_CONTAINERS = 64;

export interface Companion {
  readonly container: Container;
  readonly mode: MigrationMode;
  /** It is stopped, and only its files move. */
  readonly stopped: boolean;
}

/** Returns the containers that go along when this one moves in this mode. */
export const companionsOf = (cluster: Cluster, container: Container, mode: MigrationMode): Companion[] =>
  sharersOf(cluster, container).map((sharer) => {
    const stopped = staysStopped(sharer);
    return {
      container: sharer,
      stopped,
      mode: stopped ? MigrationMode.COLD : sharerMode(container, sharer, mode),
    };
  });

/** Whether the container takes along anything besides its own volumes. */
export const movesAsGroup = (cluster: Cluster, container: Container): boolean =>
  sharersOf(cluster, container).length > 0 ||
  volumesWith(cluster, container).length > volumesOf(cluster, container).length;

/** Says that the container has to stay because of a companion. */
export const heldBy = (container: Container, { code, message }: Rejection): Rejection =>
  reject(code, `${nameOf(container)} shares a volume, and moves only together with the others: ${message}`);

/** Returns why the rest of the container's group cannot leave with it; undefined means that it can. */
export function companionsCheck(
  cluster: Cluster,
  container: Container,
  mode: MigrationMode,
  force: boolean,
): Outcome {
  if (!movesAsGroup(cluster, container)) return undefined;
  const companions = companionsOf(cluster, container, mode);
  const running = companions.find(({ stopped }) => !stopped)?.container;
  const refusals = [
    mode === MigrationMode.POSTCOPY &&
      reject("refused", "that is not possible with post-copy; use --mode precopy"),
    companions.length >= MAX_CONTAINERS &&
      reject("refused", `they are ${companions.length + 1}, and at most ${MAX_CONTAINERS} can move together`),
    running !== undefined &&
      staysStopped(container) &&
      reject("refused", `${nameOf(running)} ${isAsleep(running) ? "is asleep" : "runs"}, so move that one`),
    ...companions.map((one) => leaveCheck(cluster, one.container, force, one.stopped)),
    ...volumesWith(cluster, container).map((volume) =>
      volume.importing
        ? reject("refused", `the import of the volume ${volume.name} has not finished`)
        : movingCheck(volume),
    ),
  ];
  const refused = refusals.find((one) => typeof one === "object");
  return refused && heldBy(container, refused);
}
