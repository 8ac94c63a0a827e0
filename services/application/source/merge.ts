/**
 * Decides what `apply` does to a volume, from three listings: its source at the last apply (the base), its source now,
 * and the volume. Files that are unchanged in the source stay as the containers have left them. Pure.
 */

import { SourceFile } from "../../../proto/gen/godwit/v1/source.ts";
import { Content, kindOfContent } from "../../../shared/files/source-file.ts";

/** The keys are those of `keyOf`. */
export type Listing = ReadonlyMap<string, SourceFile>;

/** Latin1 keeps every byte of a name. */
export const keyOf = ({ path }: Pick<SourceFile, "path">): string => path.toString("latin1");
export const listingOf = (files: readonly SourceFile[]): Listing =>
  new Map(files.map((one) => [keyOf(one), one]));

/** Stands for the content of a file in the base when that was never recorded. */
const UNKNOWN = "unknown";

export interface Edit {
  readonly file: SourceFile;
  readonly expected: string;
}

export interface Merge {
  /** The edits, in an order in which they can be applied. */
  readonly edits: readonly Edit[];
  /** The paths that have changed both in the source and in the volume. */
  readonly conflicts: readonly Buffer[];
  /** The paths that differ, where it is unknown which side has changed. */
  readonly doubts: readonly Buffer[];
  /** The base for the next time, once the edits are made. */
  readonly next: readonly SourceFile[];
}

const fileAt = (listing: Listing, key: string): SourceFile =>
  listing.get(key) ?? SourceFile.create({ path: Buffer.from(key, "latin1") });
const unknown = (file: SourceFile): SourceFile => ({ ...file, content: UNKNOWN, changedMs: 0 });

/** Guesses the base of a volume that has none: local files that are unchanged since it was filled were copied as they are. */
export const guessedBase = (local: Listing, filledAtMs: number): Listing =>
  listingOf([...local.values()].map((file) => (file.changedMs < filledAtMs ? file : unknown(file))));

/** Detects a chown. A different owner counts only with the same mtime, because in a colleague's checkout both differ. */
const isGivenAway = (base: SourceFile, local: SourceFile): boolean =>
  base.modifiedMs === local.modifiedMs && (base.uid !== local.uid || base.gid !== local.gid);

const parentsOf = (key: string): string[] =>
  Array.from(key.matchAll(/\//g), ({ index }) => key.slice(0, index));

function changedKeys(base: Listing, local: Listing): string[] {
  return [...new Set([...base.keys(), ...local.keys()])].sort().filter((key) => {
    const [was, now] = [fileAt(base, key), fileAt(local, key)];
    return was.content !== now.content || was.mode !== now.mode || isGivenAway(was, now);
  });
}

/** Returns the paths whose state in the volume `merge` needs. */
export const pathsToInspect = (base: Listing, local: Listing): Buffer[] =>
  [...new Set(changedKeys(base, local).flatMap((key) => [...parentsOf(key), key]))].map((key) =>
    Buffer.from(key, "latin1"),
  );

/** Keeps the volume's owner and mode unless the source has changed them, because many images chown their folders at start. */
function withAttributes(was: SourceFile, now: SourceFile, present: SourceFile): SourceFile {
  if (kindOfContent(present.content) !== kindOfContent(now.content)) return now;
  const { gid, uid } = isGivenAway(was, now) ? now : present;
  return { ...now, uid, gid, mode: was.mode === now.mode ? present.mode : now.mode };
}

export interface Sides {
  readonly base: Listing;
  readonly local: Listing;
  readonly volume: Listing;
  /** The source wins all conflicts and doubts. */
  readonly overwrite: boolean;
  /** Whether a container may write to the volume. Otherwise there are no doubts. */
  readonly isWritten: boolean;
}

export function merge({ base, isWritten, local, overwrite, volume }: Sides): Merge {
  const [edits, next] = [new Map<string, Edit>(), new Map(local)];
  const [conflicts, doubts]: [Buffer[], Buffer[]] = [[], []];
  const contentAt = (key: string): string => (edits.get(key)?.file ?? fileAt(volume, key)).content;
  for (const key of changedKeys(base, local)) {
    const [was, now, present] = [fileAt(base, key), fileAt(local, key), fileAt(volume, key)];
    const [file, expected] = [withAttributes(was, now, present), present.content];
    if (now.content === was.content || now.content === expected) {
      const differs = (["mode", "uid", "gid"] as const).some((one) => file[one] !== present[one]);
      if (differs && kindOfContent(expected) === kindOfContent(now.content))
        edits.set(key, { file: { ...file, content: expected }, expected });
      continue;
    }
    if (was.content === UNKNOWN && isWritten && !overwrite && expected !== Content.none) {
      if (now.content !== Content.none) {
        doubts.push(now.path);
        next.set(key, unknown(now));
      }
      continue;
    }
    const missing = parentsOf(key).filter((parent) => local.has(key) && contentAt(parent) !== Content.folder);
    const isClear =
      [expected, UNKNOWN].includes(was.content) &&
      missing.every((parent) => contentAt(parent) === Content.none);
    if (isClear || overwrite) {
      for (const parent of missing)
        edits.set(parent, { file: fileAt(local, parent), expected: contentAt(parent) });
      edits.set(key, { file, expected });
    } else conflicts.push(now.path);
  }
  const { others = [], removals = [] } = Object.groupBy(edits.values(), ({ file }) =>
    file.content === Content.none ? "removals" : "others",
  );
  return { edits: [...removals.reverse(), ...others], conflicts, doubts, next: [...next.values()] };
}
