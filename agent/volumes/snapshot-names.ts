/**
 * Names the snapshots of a volume, and decides which of them are sent and kept. Pure.
 *
 * A name is "NUMBER.TIME.KIND[.LABEL]" and the same on every host, so names alone tell what two hosts have in common.
 * Users' snapshots have a label. The others are marks: internal snapshots that the next round of a move or of the
 * replication uses as the base of an incremental send.
 */

import { BEFORE_RESTORE } from "../../proto/contract/snapshots.ts";

export type SnapshotKind = "user" | "move" | "replica";

const NAME = /^(\d{12})\.(\d{13})\.(?:(move|replica)|user\.([a-z0-9-]{1,63}))$/;

export const isSnapshotName = (name: string): boolean => NAME.test(name);

export function describe(name: string): { number: number; atMs: number; kind: SnapshotKind; label: string } {
  const [, number, atMs, kind = "user", label = ""] = NAME.exec(name) ?? [];
  return { number: Number(number), atMs: Number(atMs), kind: kind as SnapshotKind, label };
}

/** Returns a name that sorts after `newest`, whatever the hosts' clocks say. */
export function nextName(newest: string | undefined, nowMs: number, kind: SnapshotKind, label = ""): string {
  const number = newest === undefined ? 1 : describe(newest).number + 1;
  return [String(number).padStart(12, "0"), String(nowMs).padStart(13, "0"), kind, label]
    .filter(Boolean)
    .join(".");
}

export interface RoundPlan {
  /** A snapshot without a parent is sent whole. */
  readonly sends: readonly { readonly name: string; readonly parent: string | undefined }[];
  /** The snapshots that the other host keeps afterwards. */
  readonly kept: readonly string[];
}

/**
 * Plans a round that brings the other host to the state `mark`.
 *
 * @param ours oldest first
 * @param alongside earlier marks that the other host is to have as well
 */
export function planRound(
  ours: readonly string[],
  theirs: ReadonlySet<string>,
  mark: string,
  alongside: readonly string[],
): RoundPlan {
  const isWanted = (name: string): boolean => describe(name).kind === "user" || alongside.includes(name);
  const kept = [...ours.filter((name) => name < mark && isWanted(name)), mark];
  const common = ours.filter((name) => theirs.has(name));
  const sends = kept
    .filter((name) => !theirs.has(name))
    .map((name) => {
      const parent = common.findLast((one) => one < name) ?? common[0];
      common.push(name);
      common.sort();
      return { name, parent };
    });
  return { sends, kept };
}

export const ofKind = (names: Iterable<string>, kind: SnapshotKind): string[] =>
  [...names].filter((name) => describe(name).kind === kind);

/**
 * Returns the newest time at which all these volumes have a snapshot, or undefined. Marks of different volumes have the
 * same time only if they are consistent: the container could not write to both while they were taken.
 * @param volumes the snapshots of each, oldest first
 */
export function commonMoment(volumes: readonly (readonly string[])[]): number | undefined {
  const timesOf = (names: readonly string[]): number[] =>
    names.map(describe).flatMap(({ atMs, kind }) => (kind === "user" && volumes.length > 1 ? [] : atMs));
  const [first = [], ...others] = volumes.map(timesOf);
  return first.findLast((atMs) => others.every((times) => times.includes(atMs)));
}

export const snapshotAt = (names: readonly string[], atMs: number | undefined): string | undefined =>
  names.findLast((name) => describe(name).atMs === atMs);

/** Marks of moves make a move back cheap. They are kept this long, like the copies that they belong to. */
export const SPARE_MS = 86_400_000;
const MAX_MOVE_MARKS = 2;

/** No program writes this much before its volume has been measured again. */
const AMPLE_BYTES = 4 * 2 ** 30;

/** Whether rewriting a volume's files while a mark pins the old data could fill it. Marks of past moves are then dropped. */
export const isTight = (sizeBytes: number, usedBytes: number): boolean =>
  sizeBytes - usedBytes < Math.min(usedBytes, AMPLE_BYTES);

/**
 * Returns the marks to delete while nothing is being sent. Each pins the data that was overwritten since it was taken.
 * @param ours oldest first
 */
export function outdatedMarks(
  ours: readonly string[],
  { forReplica, isNearlyFull, nowMs }: { forReplica: boolean; isNearlyFull: boolean; nowMs: number },
): string[] {
  const ofMoves = ofKind(ours, "move").slice(-MAX_MOVE_MARKS);
  return ours.filter((name) => {
    const { atMs, kind } = describe(name);
    if (kind === "move") return isNearlyFull || nowMs - atMs > SPARE_MS || !ofMoves.includes(name);
    return kind === "replica" && !forReplica;
  });
}

/** Files that a restore of a snapshot has replaced. */
export interface Replaced {
  readonly name: string;
  /** The snapshot's name for users. */
  readonly label: string;
  /** When the next restore took place; undefined if there has been none. */
  readonly followedAtMs: number | undefined;
}

/**
 * Lists the snapshots taken before restores. The newest is labelled BEFORE_RESTORE; older ones get a number appended.
 * @param ours oldest first
 */
export const replacedAmong = (ours: readonly string[]): Replaced[] =>
  ours
    .filter((name) => describe(name).label === BEFORE_RESTORE)
    .map((name, at, all) => {
      const next = all[at + 1];
      return next === undefined
        ? { name, label: BEFORE_RESTORE, followedAtMs: undefined }
        : { name, label: `${BEFORE_RESTORE}-${describe(name).number}`, followedAtMs: describe(next).atMs };
    });
