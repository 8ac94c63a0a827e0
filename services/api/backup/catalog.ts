/**
 * Says how backups are laid out in restic's snapshots. Pure.
 *
 * A backup has several parts, each of which is a restic snapshot of one file. The tag `backup=ID` holds them together,
 * and restic's host name is the container's name. The tags of the manifest have all that a list shows.
 */

import { volumeInBackupName } from "../../../proto/contract/backups.ts";
import { BackupInfo, type ListBackupsResponse } from "../../../proto/gen/godwit/v1/backup.ts";

/** It is written last, so a backup without one is incomplete. */
export const MANIFEST = "manifest.json";
/** The container's image, as `image export` writes it. It is written just before the manifest. */
export const IMAGE = "image.tar";
/** The container's changes to its image, as an OCI layer. */
export const FILES = "files.tar";
export const volumePart = ({ name }: { readonly name: string }): string => `volume-${name}.tar`;
/** The outcome of a verification. Each is a further part, so that append-only repositories take it, and the last counts. */
export const VERDICT = "verdict.txt";

/** A part without a manifest may belong to a backup that another cluster is still writing. */
const ABANDONED_MS = 2 * 86_400_000;
/** Marks a backup that was taken on schedule. One without an identity has the tag "scheduled" instead. */
const SCHEDULED = "by=schedule";

export interface ResticSnapshot {
  readonly id: string;
  readonly time: string;
  readonly hostname: string;
  readonly paths: readonly string[];
  readonly tags?: readonly string[];
}

/** The repository's snapshots: those that restic has read, and the ids of those that it could not. */
export interface Listing {
  readonly snapshots: readonly ResticSnapshot[];
  readonly unreadable: readonly string[];
}

export type Catalog = ListBackupsResponse;

export const valuesOf = ({ tags = [] }: ResticSnapshot, key: string): string[] =>
  tags.filter((tag) => tag.startsWith(`${key}=`)).map((tag) => tag.slice(key.length + 1));
export const valueOf = (snapshot: ResticSnapshot | undefined, key: string): string =>
  (snapshot && valuesOf(snapshot, key)[0]) ?? "";
export const partOf = ({ paths }: ResticSnapshot): string => paths[0]?.slice(1) ?? "";
const isManifest = (snapshot: ResticSnapshot): boolean => partOf(snapshot) === MANIFEST;

export function tagsOf(backup: BackupInfo, part: string): string[] {
  const tags = ["godwit", `backup=${backup.id}`];
  if (part === VERDICT)
    tags.push(`at=${backup.verifiedAtMs}`, `damage=${Buffer.from(backup.damage).toString("base64url")}`);
  if (part === MANIFEST)
    tags.push(
      `bytes=${backup.bytes}`,
      `at=${backup.takenAtMs}`,
      `identity=${backup.identity}`,
      ...(backup.project === undefined ? [] : [`project=${backup.project}`]),
      ...backup.volumes.map((name) => `volume=${name}`),
      ...backup.sharedVolumes.map((name) => `shared=${name}`),
      ...(backup.scheduled ? [SCHEDULED] : []),
    );
  return tags;
}

/** Returns the parts of each backup by its id. */
export function partsById({ snapshots }: Listing): Map<string, ResticSnapshot[]> {
  const own = snapshots.filter((one) => one.tags?.includes("godwit") && valueOf(one, "backup") !== "");
  return Map.groupBy(own, (one) => valueOf(one, "backup"));
}

/** Returns the verdicts, the newest first. */
const verdictsAmong = (parts: readonly ResticSnapshot[]): ResticSnapshot[] =>
  parts
    .filter((part) => partOf(part) === VERDICT)
    .sort((a, b) => Number(valueOf(b, "at")) - Number(valueOf(a, "at")));

function backupOf(id: string, parts: readonly ResticSnapshot[], isWhole: boolean): BackupInfo | undefined {
  const manifest = parts.find(isManifest);
  if (manifest === undefined) {
    const last = parts.find((part) => partOf(part) === IMAGE);
    if (isWhole || last === undefined) return undefined;
    const damage = `its ${MANIFEST} is missing or unreadable`;
    return BackupInfo.fromPartial({ id, container: last.hostname, takenAtMs: Date.parse(last.time), damage });
  }
  const volumes = valuesOf(manifest, "volume");
  const ofContainer = volumeInBackupName(manifest.hostname) === undefined ? [FILES, IMAGE] : [];
  const missing = [...ofContainer, ...volumes.map((name) => volumePart({ name }))].find(
    (wanted) => !parts.some((part) => partOf(part) === wanted),
  );
  const [verdict] = verdictsAmong(parts);
  return BackupInfo.fromPartial({
    id,
    container: manifest.hostname,
    takenAtMs: Number(valueOf(manifest, "at")) || 0,
    bytes: Number(valueOf(manifest, "bytes")) || 0,
    scheduled: manifest.tags?.some((tag) => tag === SCHEDULED || tag === "scheduled") === true,
    identity: valueOf(manifest, "identity"),
    project: valueOf(manifest, "project") || undefined,
    volumes,
    sharedVolumes: valuesOf(manifest, "shared"),
    verifiedAtMs: Number(valueOf(verdict, "at")) || 0,
    damage:
      missing === undefined
        ? Buffer.from(valueOf(verdict, "damage"), "base64url").toString()
        : `its ${missing} is missing or unreadable`,
  });
}

/** Lists the backups, the oldest first. An interrupted one is left out. */
export const catalogOf = (listing: Listing): Catalog => ({
  backups: [...partsById(listing)]
    .flatMap(([id, parts]) => backupOf(id, parts, listing.unreadable.length === 0) ?? [])
    .sort((a, b) => a.takenAtMs - b.takenAtMs),
  unreadable: listing.unreadable.map((id) => `snapshots/${id}`),
});

/**
 * Returns the snapshots to delete: those of these backups, outdated verdicts, and what interrupted backups have left.
 * Nothing counts as left over while a snapshot is unreadable, because that may be its manifest.
 */
export function doomedIn(listing: Listing, ids: readonly string[], nowMs: number) {
  const doomed = [...partsById(listing)].flatMap(([id, parts]) => {
    if (ids.includes(id)) return parts;
    if (listing.unreadable.length > 0) return [];
    if (parts.some(isManifest)) return verdictsAmong(parts).slice(1);
    return parts.every(({ time }) => nowMs - Date.parse(time) > ABANDONED_MS) ? parts : [];
  });
  return { manifests: doomed.filter(isManifest), others: doomed.filter((part) => !isManifest(part)) };
}
