/**
 * Determines whose data a backup holds, and which backups expire. Pure.
 *
 * A backup belongs to an identity, not to a name. The identity consists of the ids of a container and its volumes, each
 * with its lineage, which changes whenever the files are replaced by anything but a later state of themselves. Only a
 * backup of the same identity expires another, so the newest of each identity stays until somebody removes it.
 */

import type { BackupInfo } from "../gen/godwit/v1/backup.ts";
import type { Container } from "../gen/godwit/v1/log.ts";
import type { Volume } from "../gen/godwit/v1/volume.ts";
import { GodwitError } from "../../shared/error.ts";

export const MIN_BACKUP_SECONDS = 60;
export const DEFAULT_KEEP = "7d,4w";
const DAY_MS = 86_400_000;

const PERIODS = { "": "last", h: "hourly", d: "daily", w: "weekly", m: "monthly", y: "yearly" } as const;
type Period = (typeof PERIODS)[keyof typeof PERIODS];

/** Reads a rule such as "7d,4w": the newest backup of each of the last 7 days and 4 weeks that have one. */
export function parseKeep(text: string): Map<Period, number> {
  const counts = new Map<Period, number>();
  for (const part of text.split(",")) {
    const [, count, letter = ""] = /^([1-9][0-9]{0,3})([hdwmy]?)$/.exec(part) ?? [];
    const period = PERIODS[letter as keyof typeof PERIODS];
    if (count === undefined || counts.has(period))
      throw new GodwitError(
        "invalid",
        `${JSON.stringify(text.slice(0, 40))} does not say which backups to keep: use counts of hours, days, weeks, months or years, such as ${DEFAULT_KEEP}, or a plain count for the newest ones`,
      );
    counts.set(period, Number(count));
  }
  return counts;
}

const OF_VOLUME = "volume/";

/** A volume that no lasting container mounts is backed up alone. This name stands in the place of a container's. */
export const backupNameOf = (volume: string): string => OF_VOLUME + volume;
/** Returns undefined for the backup of a container. */
export const volumeInBackupName = (name: string): string | undefined =>
  name.startsWith(OF_VOLUME) ? name.slice(OF_VOLUME.length) : undefined;

type Lineage = Pick<Volume, "id" | "generation" | "rewoundAtMs">;
const lineageOf = ({ generation, id, rewoundAtMs = 0 }: Lineage): string =>
  `${id}.${generation}.${rewoundAtMs}`;

/** It differs from that of a replica with this volume, whose backups also have its image and settings. */
export const identityOfVolume = (volume: Lineage): string => `${lineageOf(volume)}.alone`;

type Owner = Pick<Container, "id" | "service" | "allocation" | "lastBackup">;

/** Returns the lineage of a container's own files. Moves keep it once a backup has recorded it. */
export const filesEpochOf = ({ allocation, lastBackup }: Owner): number =>
  lastBackup?.series?.epoch ?? allocation?.epoch ?? 0;

/**
 * Returns the identity that a backup of the container would get now. If a service's replica has volumes, only they
 * count, so the containers that replace it continue its series of backups.
 */
export function identityOf(container: Owner, volumes: readonly Lineage[]): string {
  const own =
    container.service !== "" && volumes.length > 0 ? [] : [`${container.id}.${filesEpochOf(container)}`];
  return [...own, ...volumes.map(lineageOf).sort()].join("+");
}

/** Two backups are of the same period if they have the same value. Days are those of UTC, and weeks begin on Monday. */
const PERIOD_OF: { readonly [P in Period]: (atMs: number) => number | string } = {
  last: (atMs) => atMs,
  hourly: (atMs) => Math.floor(atMs / 3_600_000),
  daily: (atMs) => Math.floor(atMs / DAY_MS),
  weekly: (atMs) => Math.floor((atMs / DAY_MS + 3) / 7),
  monthly: (atMs) => new Date(atMs).toISOString().slice(0, 7),
  yearly: (atMs) => new Date(atMs).getUTCFullYear(),
};

type Retained = Pick<BackupInfo, "id" | "identity" | "takenAtMs" | "scheduled" | "damage">;

/**
 * Returns the backups that expire because `stored` was taken: earlier scheduled ones of its identity that the rule does
 * not keep. A damaged backup neither expires nor takes the place of a good one.
 * @param keep a rule for `parseKeep`
 */
export function expiredBy<B extends Retained>(stored: Retained, backups: readonly B[], keep: string): B[] {
  const counts = ({ damage, identity, scheduled }: Retained): boolean =>
    scheduled && damage === "" && identity !== "" && identity === stored.identity;
  if (!counts(stored)) return [];
  const earlier = backups
    .filter((one) => counts(one) && one.takenAtMs < stored.takenAtMs)
    .sort((a, b) => b.takenAtMs - a.takenAtMs || (a.id < b.id ? -1 : 1));
  const kept = [...parseKeep(keep)].flatMap(([period, count]) => {
    const periods = Map.groupBy([stored, ...earlier], ({ takenAtMs }) => PERIOD_OF[period](takenAtMs));
    return [...periods.values()].slice(0, count).map(([newest]) => newest);
  });
  return [...new Set(earlier).difference(new Set(kept))];
}
