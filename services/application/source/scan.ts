/** Lists a folder or a file of this machine, as `packForVolume` would put it into a volume. */

import { lstatSync, readdirSync, readlinkSync, type Stats, statSync } from "node:fs";
import { basename, dirname } from "node:path";

import type { SourceFile } from "../../../proto/gen/godwit/v1/source.ts";
import { GodwitError } from "../../../shared/error.ts";
import { attributesOf, Content, contentOfBytes, contentOfFile } from "../../../shared/files/source-file.ts";
import { keyOf, type Listing } from "./merge.ts";

/** The listing has to fit into one request. */
const MAX_FILES = 100_000;

export interface Scanned {
  /** The listed paths are relative to this folder. */
  readonly folder: string;
  readonly isFile: boolean;
  readonly files: Listing;
}

export const localPath = (folder: string, path: Buffer): Buffer =>
  Buffer.concat([Buffer.from(`${folder}/`), path]);

function entriesOf(folder: string, top: Stats): [Buffer, Stats][] {
  const entries: [Buffer, Stats][] = [[Buffer.alloc(0), top]];
  for (const [path, stats] of entries) {
    if (entries.length > MAX_FILES) throw new GodwitError("exhausted", `it has more than ${MAX_FILES} files`);
    if (!stats.isDirectory() || stats.dev !== top.dev) continue;
    for (const name of readdirSync(localPath(folder, path), "buffer")) {
      const inner = path.length === 0 ? name : Buffer.concat([path, Buffer.from("/"), name]);
      entries.push([inner, lstatSync(localPath(folder, inner))]);
    }
  }
  return entries;
}

/** A file is not read if `known` has it with the same size and times. Devices, pipes and sockets are left out. */
export async function scan(source: string, known?: Listing): Promise<Scanned> {
  const top = statSync(source);
  const folder = top.isFile() ? dirname(source) : source;
  const files = new Map<string, SourceFile>();
  for (const [path, stats] of top.isFile()
    ? [[Buffer.from(basename(source)), top] as const]
    : entriesOf(folder, top)) {
    const file = { path, content: "", ...attributesOf(stats) };
    const [local, before] = [localPath(folder, path), known?.get(keyOf(file))];
    const isKnown = (["size", "modifiedMs", "changedMs"] as const).every(
      (key) => before?.[key] === file[key],
    );
    if (stats.isDirectory()) file.content = Content.folder;
    else if (stats.isSymbolicLink())
      file.content = await contentOfBytes("link", [readlinkSync(local, "buffer")]);
    else if (stats.isFile()) file.content = before && isKnown ? before.content : await contentOfFile(local);
    else continue;
    files.set(keyOf(file), file);
  }
  return { folder, isFile: top.isFile(), files };
}
