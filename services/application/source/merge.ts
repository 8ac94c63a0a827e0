/**
 * Decides what `apply` does to a volume, from three listings: its source at the last apply (the base), its source now,
 * and the volume. What has not changed in the source is the containers' affair. Pure.
 */

import { SourceFile } from "../../../proto/gen/godwit/v1/source.ts";
import { Content, kindOfContent } from "../../../shared/files/source-file.ts";

/** The keys are those of `keyOf`. */
export type Listing = ReadonlyMap<string, SourceFile>;

/** Latin1 keeps every byte of a name. */
export const keyOf = ({ path }: Pick<SourceFile, "path">): string => path.toString("latin1");
export const listingOf = (files: readonly SourceFile[]): Listing =>
  new Map(files.map((one) => [keyOf(one), one]));

/** The content of a file in the base, if nobody has recorded it. */
const UNKNOWN = "unknown";

export interface Edit {
  readonly file: SourceFile;
  readonly expected: string;
}

export interface Merge {
  /** These are in the order in which they can be made. */
  readonly edits: readonly Edit[];
  /** Both sides have changed these. */
  readonly conflicts: readonly Buffer[];
  /** These differ, and it is not known which side has changed them. */
  readonly doubts: readonly Buffer[];
  /** The base for the next time, once the edits are made. */
  readonly next: readonly SourceFile[];
}

const fileAt = (listing: Listing, key: string): SourceFile =>
  listing.get(key) ?? SourceFile.create({ path: Buffer.from(key, "latin1") });
const unknown = (file: SourceFile): SourceFile => ({ ...file, content: UNKNOWN, changedMs: 0 });

/** Makes a base for a volume without one. It was filled with those files that have not changed since then. */
export const guessedBase = (local: Listing, filledAtMs: number): Listing =>
  listingOf([...local.values()].map((file) => (file.changedMs < filledAtMs ? file : unknown(file))));

/** A colleague's checkout has other owners, but also other times. */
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

/** Returns the paths that `merge` has to know of the volume. */
export const pathsToInspect = (base: Listing, local: Listing): Buffer[] =>
  [...new Set(changedKeys(base, local).flatMap((key) => [...parentsOf(key), key]))].map((key) =>
    Buffer.from(key, "latin1"),
  );

/** Many images give their folders to their own user when they start, and an edit must not take that back. */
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
