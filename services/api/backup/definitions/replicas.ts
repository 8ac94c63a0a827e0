/** Decides which backup each replica of a restored service gets, and on which node its volumes are made. Pure. */

import type { BackupInfo } from "../../../../proto/gen/godwit/v1/backup.ts";
import type { SavedService } from "../../../../proto/gen/godwit/v1/definitions.ts";
import type { SpreadRule } from "../../../../proto/gen/godwit/v1/service.ts";
import { serviceInName } from "./content.ts";

type Taken = Pick<BackupInfo, "container" | "takenAtMs">;

/**
 * Returns one backup for each name that a replica has had: the newest that is not damaged, and if possible of the
 * volumes that the service had. So the empty volumes of a service that was applied after a disaster do not count.
 */
export function replicaBackups(backups: readonly BackupInfo[], saved: SavedService): BackupInfo[] {
  const isOfOthers = ({ identity }: BackupInfo): number =>
    Number(!identity.split(/[+.]/).some((id) => saved.volumeIds.includes(id)));
  const isDamaged = ({ damage }: BackupInfo): number => Number(damage !== "");
  const bestFirst = backups
    .filter(({ container }) => serviceInName(container) === saved.spec?.name)
    .filter(({ container }) => !saved.namesakes.includes(container))
    .sort(
      (a, b) => isOfOthers(a) - isOfOthers(b) || isDamaged(a) - isDamaged(b) || b.takenAtMs - a.takenAtMs,
    );
  return [...Map.groupBy(bestFirst, ({ container }) => container).values()].flatMap((all) => all.slice(0, 1));
}

/**
 * Returns the backup for each name. A replica with volumes gets only its own, also if the service has been scaled down
 * below it. Replicas without volumes change their names in roll-outs, so the newest backups count.
 * @param names those that the service's containers will have
 * @param backups one of each former replica
 */
export function backupsByReplica<B extends Taken>(
  names: readonly string[],
  backups: readonly B[],
  hasVolumes: boolean,
): Map<string, B> {
  if (hasVolumes) return new Map(backups.map((backup) => [backup.container, backup]));
  const newest = backups.toSorted((a, b) => b.takenAtMs - a.takenAtMs).slice(0, names.length);
  const renamed = newest.filter(({ container }) => !names.includes(container));
  return new Map(
    names.flatMap((name) => {
      const backup = newest.find(({ container }) => container === name) ?? renamed.shift();
      return backup === undefined ? [] : [[name, backup]];
    }),
  );
}

/**
 * Returns the node for the next replica's volumes. They decide where it runs, and placement does not see its siblings
 * yet, so the service's rules for spreading are followed here.
 * @param fitting the candidate nodes, the best first
 * @param used the node of each earlier replica
 */
export function emptiestNode(
  fitting: readonly string[],
  used: readonly string[],
  spread: readonly Pick<SpreadRule, "label">[],
  placeOf: (node: string, label: string) => string | undefined,
): string | undefined {
  const crowd = (node: string, label: string): number =>
    placeOf(node, label) === undefined
      ? used.length + 1
      : used.filter((other) => placeOf(other, label) === placeOf(node, label)).length;
  const labels = [...spread.map(({ label }) => label), ""];
  return fitting.toSorted(
    (a, b) => labels.map((label) => crowd(a, label) - crowd(b, label)).find(Boolean) ?? 0,
  )[0];
}

/** Returns the newest sound backup of a shared volume, whichever of its containers it was taken of, if that is newer than `own`. */
export function newerWith(
  volume: string,
  own: BackupInfo,
  backups: readonly BackupInfo[],
): BackupInfo | undefined {
  const idsOf = ({ identity }: BackupInfo): Set<string> => new Set(identity.match(/[0-9a-f]{16}/g));
  return backups
    .filter((one) => one.takenAtMs > own.takenAtMs && one.damage === "" && one.project === own.project)
    .filter((one) => one.volumes.includes(volume) && !idsOf(one).isDisjointFrom(idsOf(own)))
    .sort((a, b) => b.takenAtMs - a.takenAtMs)[0];
}
