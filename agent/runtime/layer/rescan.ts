/** Scans only the parts of a layer that a journal has named. */

import { realpathSync } from "node:fs";

import { fairTurns } from "../../../shared/async/fair-turns.ts";
import type { Changes } from "./journal.ts";
import { atPath, parentPath, ROOT_PATH } from "./paths.ts";
import { scanInto, statEntry } from "./scan.ts";
import type { SentEntries } from "./sent-entries.ts";
import { type EntryStamp, type LayerManifest, stampOf } from "./stamp.ts";

/** The same part of a layer in two states, for compareLayers. */
export interface Rescanned {
  readonly before: LayerManifest;
  readonly after: LayerManifest;
}

/**
 * Rescans the changed entries, their hard links, and everything below a name that was added or removed. Touched files
 * become unsettled in `sent`, because a write that was in progress does not update their timestamps again.
 *
 * An entry that is no longer where it was sent is `missed`, and left out of both states. The running container has then
 * just renamed or removed something, and the journal's next changes name it.
 *
 * @param suspects further paths of `sent` to look at
 */
export async function rescanLayer(
  folder: string,
  sent: SentEntries,
  { changes, suspects }: { readonly changes: Changes; readonly suspects: Iterable<string> },
  signal: AbortSignal,
): Promise<Rescanned & { readonly missed: ReadonlySet<string> }> {
  const root = realpathSync(folder, "buffer");
  const [before, after] = [new Map<string, EntryStamp>(), new Map<string, EntryStamp>()];
  const named = namedPaths(changes, sent);
  const touched = [...changes.inodes].flatMap((inode) => sent.namesOf(inode));
  for (const path of touched) if (sent.get(path)?.kind === "file") sent.unsettle(path);
  const turn = fairTurns();
  const missed = new Set<string>();

  const isNamed = (path: string): boolean =>
    path !== ROOT_PATH && (named.has(path) || isNamed(parentPath(path)));
  const confirm = (path: string): boolean => {
    if (before.has(path)) return true;
    const [known, nowMs, stats] = [sent.get(path), Date.now(), statEntry(atPath(root, path))];
    const stamp = stats && stampOf(stats, nowMs);
    if (known === undefined || known.inode !== stamp?.inode || known.kind !== stamp.kind) {
      missed.add(path);
      return false;
    }
    before.set(path, known);
    after.set(path, stamp);
    return true;
  };

  for (const path of named) {
    await turn();
    if (isNamed(parentPath(path)) || !confirm(parentPath(path))) continue;
    for (const below of sent.treeAt(path)) before.set(below, sent.get(below) as EntryStamp);
    await scanInto(after, root, path, signal, sent);
  }
  for (const path of [...touched, ...suspects]) {
    await turn();
    if (!isNamed(path)) confirm(path);
  }
  for (const inode of new Set(after.values().map(({ inode }) => inode))) {
    await turn();
    for (const name of sent.namesOf(inode)) if (!isNamed(name)) confirm(name);
  }
  return { before, after, missed };
}

function namedPaths({ names }: Changes, sent: SentEntries): Set<string> {
  const paths = new Set<string>();
  for (const [inode, inFolder] of names)
    for (const folder of sent.namesOf(inode))
      if (sent.get(folder)?.kind === "directory")
        for (const name of inFolder) paths.add(folder === ROOT_PATH ? name : `${folder}/${name}`);
  return paths;
}
