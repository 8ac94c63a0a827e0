/** Chooses among backups, and says what a choice leaves out. Lists have the oldest backup first. Pure. */

import type { BackupInfo, ListBackupsResponse } from "../gen/godwit/v1/backup.ts";

const MAX_NAMED = 3;

const listed = (items: readonly string[]): string =>
  items.slice(0, MAX_NAMED).join(", ") +
  (items.length > MAX_NAMED ? ` and ${items.length - MAX_NAMED} more` : "");
const dated = ({ id, takenAtMs }: BackupInfo): string =>
  `${id} (${new Date(takenAtMs).toISOString().slice(0, 19)}Z)`;

export const unreadableWords = (unreadable: readonly string[]): string =>
  `the list of backups may be incomplete, because the repository's ${listed(unreadable)} cannot be read`;

/** Resolves a container's name to its newest backup that is not known to be damaged, or else to its newest. */
export const newestNamed = (backups: readonly BackupInfo[], name: string): BackupInfo | undefined =>
  backups.findLast(({ container, damage }) => container === name && damage === "") ??
  backups.findLast(({ container }) => container === name);

/** Backups without an identity are grouped by container name. */
export const newestOfEachIdentity = (backups: readonly BackupInfo[]): BackupInfo[] =>
  [...Map.groupBy(backups, ({ container, identity }) => identity || container).values()].flatMap((some) =>
    some.slice(-1),
  );

/** Returns the ids of the container and the volumes whose data a backup has. */
const idsOf = ({ identity }: BackupInfo): string[] =>
  identity === "" ? [] : identity.split("+").map((one) => one.replace(/\..*/, ""));

/** A shared volume does not make one container the successor of another, because sharers exist side by side. */
const isSuccessor = (other: BackupInfo, backup: BackupInfo): boolean => {
  const common = other.volumes.filter((name) => backup.volumes.includes(name));
  const shared = common.filter(
    (name) => other.sharedVolumes.includes(name) && backup.sharedVolumes.includes(name),
  );
  const commonIds = idsOf(other).filter((id) => idsOf(backup).includes(id));
  return common.length > shared.length || commonIds.length > shared.length;
};

/** Returns the newest backup under another name that has later data of this one's container or of one of its volumes. */
const successorOf = (backup: BackupInfo, backups: readonly BackupInfo[]): BackupInfo | undefined =>
  backups.findLast(
    (other) =>
      other.container !== backup.container &&
      other.takenAtMs > backup.takenAtMs &&
      other.damage === "" &&
      isSuccessor(other, backup),
  );

/** Returns the warnings for a user who asked for a container by name and gets this backup. */
export function noticesOn(chosen: BackupInfo, { backups, unreadable }: ListBackupsResponse): string[] {
  const named = backups.filter(({ container }) => container === chosen.container);
  const notices = named
    .filter(({ takenAtMs }) => takenAtMs > chosen.takenAtMs)
    .map((one) => `the newer backup ${dated(one)} is damaged: ${one.damage}`);
  const others = newestOfEachIdentity(named.filter(({ damage }) => damage === ""))
    .filter(({ identity }) => identity !== chosen.identity)
    .sort((a, b) => b.takenAtMs - a.takenAtMs);
  if (others.length > 0)
    notices.push(
      `${dated(chosen)} is the newest backup of ${chosen.container}. Data that an earlier container or volume of that name had, or that was replaced, may be only in ${listed(others.map(dated))}`,
    );
  const successor = successorOf(chosen, backups);
  if (successor !== undefined)
    notices.push(
      `the backup ${dated(successor)} of ${successor.container} has newer data of ${chosen.container}`,
    );
  return unreadable.length === 0 ? notices : [...notices, unreadableWords(unreadable)];
}

/**
 * Returns the names of the containers that `restore --all` brings back, and a line for each that it leaves out because
 * its data lives on under another name.
 */
export function planRestores(
  backups: readonly BackupInfo[],
  present: readonly { readonly id: string; readonly name: string }[],
): { names: string[]; leftOut: string[] } {
  const plan = { names: [] as string[], leftOut: [] as string[] };
  const missing = new Set(backups.map(({ container }) => container));
  for (const { name } of present) missing.delete(name);
  const newest = [...missing].flatMap((name) => newestNamed(backups, name) ?? []);
  // A shared volume is filled from the first backup that is restored, so the newest backup must come first.
  const sharing = newest
    .filter(({ sharedVolumes }) => sharedVolumes.length > 0)
    .sort((a, b) => b.takenAtMs - a.takenAtMs);
  for (const backup of new Set([...sharing, ...newest])) {
    const ids = idsOf(backup);
    const [renamed, successor] = [present.find(({ id }) => ids.includes(id)), successorOf(backup, backups)];
    if (renamed !== undefined)
      plan.leftOut.push(`${backup.container} is left out: it is named ${renamed.name} now`);
    else if (successor === undefined) plan.names.push(backup.container);
    else {
      const only = backup.volumes.filter((name) => !successor.volumes.includes(name));
      const rest =
        only.length === 0 ? "" : `, but not ${listed(only)}: restore ${backup.id} with --name for that`;
      plan.leftOut.push(
        `${backup.container} is left out: the backup ${successor.id} of ${successor.container} has newer data of it${rest}`,
      );
    }
  }
  return plan;
}
