/**
 * Finds the ids of database files in a process that uses SQLite. With an outdated id, SQLite refuses to write
 * (SQLITE_READONLY_DBMOVED), and a new connection does not see the locks of older ones in the same process.
 *
 * Such a process can be large and holds its users' data, so its memory is not searched. SQLite keeps the ids in a
 * list that begins at a static variable (inodeList in os_unix.c), and only the members of that list are taken.
 */

import type { VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { type AnyMapping, readMappings } from "../../memory/mappings.ts";
import { rangeAt } from "../../memory/rising-ranges.ts";
import type { ProcessMemory } from "../../memory/process-memory.ts";
import { readLink } from "../../../shared/linux/proc.ts";
import { isSafeToRead, readStartOfOpenFile } from "../../native/read-inside.ts";
import { isOnStorage } from "../../volumes/shared-storage.ts";
import { runOnStorage } from "../../volumes/storage-process.ts";
import { FILE_ID_BYTES, type HeldFile, type IdInMemory } from "./held-files.ts";

const MAGIC = Buffer.from("SQLite format 3\0");
/** Offsets in struct unixInodeInfo, which begins with the id, since SQLite 3.25. */
const Member = { lockLevel: 32, references: 48, next: 64, previous: 72, bytes: 80 } as const;
const EXCLUSIVE_LOCK = 4;
const PIECE_BYTES = 64 * 1024;
/** Only this much of a mapping is searched: the .bss may be merged with a heap that follows it. */
const MAX_STATIC_BYTES = 4 * 1024 * 1024;

/** The search for databases on shared storage ends after this many files of a process. */
const MAX_SHARED_FILES = 4_096;

const linkOf = ({ descriptor, pid }: HeldFile): string => `/proc/${pid}/fd/${descriptor}`;
const isShared = (file: HeldFile, mounts: readonly VolumeMount[]): boolean =>
  mounts.length > 0 && isOnStorage(readLink(linkOf(file)), mounts);
const isDatabase = ({ descriptor, pid }: HeldFile): boolean =>
  readStartOfOpenFile(pid, descriptor, MAGIC.length)?.equals(MAGIC) === true;

/** @param step is awaited for each file */
export async function hasDatabase(
  files: readonly HeldFile[],
  mounts: readonly VolumeMount[],
  step: () => Promise<void>,
): Promise<boolean> {
  const shared: string[] = [];
  for (const file of files) {
    await step();
    if (isShared(file, mounts)) {
      if (isSafeToRead(file.pid, file.descriptor)) shared.push(linkOf(file));
    } else if (isDatabase(file)) return true;
  }
  if (shared.length === 0) return false;
  const { stdout } = await runOnStorage([
    "head",
    "-qc",
    `${MAGIC.length}`,
    ...shared.slice(0, MAX_SHARED_FILES),
  ]);
  return stdout.includes(MAGIC.toString());
}

export const isSqliteLibrary = ({ name }: AnyMapping): boolean => /sqlite[^/]*\.(so|node)\b/i.test(name);

export async function mappingsOf(pid: number, step: () => Promise<void>): Promise<AnyMapping[]> {
  const mappings: AnyMapping[] = [];
  for (const part of readMappings(pid)) {
    await step();
    mappings.push(...part);
  }
  return mappings;
}

/**
 * @param files all files that the process has open, since a new database is still empty
 * @param step is awaited for each read
 * @param mounts of the container; files on shared storage are not read, so each may be a database
 */
export async function searchSqlite(
  memory: ProcessMemory,
  files: readonly HeldFile[],
  step: () => Promise<void>,
  mounts: readonly VolumeMount[],
): Promise<IdInMemory[]> {
  const byId = new Map(files.map((file) => [file.id.toString("latin1"), file]));
  const missing = new Set<HeldFile>();
  for (const file of byId.values()) {
    await step();
    if (isShared(file, mounts) || isDatabase(file)) missing.add(file);
  }
  if (missing.size === 0) return [];
  const mappings = await mappingsOf(memory.pid, step);
  const heaps = mappings.filter(({ anonymous, own, writable }) => anonymous && own && writable);
  const found: IdInMemory[] = [];
  const tried = new Set<number>();
  for (const piece of staticVariables(memory, mappings)) {
    await step();
    for (let at = 0; at + 8 <= piece.length; at += 8) {
      const address = pointerAt(piece, at);
      if (address === 0 || address % 8 !== 0 || !rangeAt(heaps, address) || tried.has(address)) continue;
      tried.add(address);
      await step();
      for (const member of listAt(memory, address, byId, files.length)) {
        found.push(member);
        missing.delete(member.file);
      }
      // Otherwise the process may have a second copy of SQLite, with a list of its own.
      if (missing.size === 0) return found;
    }
  }
  return found;
}

/** Yields the writable data of the program and its libraries in pieces, SQLite's own library first. */
function* staticVariables(memory: ProcessMemory, mappings: readonly AnyMapping[]): Generator<Buffer> {
  const segments = mappings.flatMap((data, index) => {
    if (data.anonymous || !data.own || !data.writable) return [];
    const next = mappings[index + 1];
    const zeroed = next?.anonymous === true && next.start === data.end ? [next] : [];
    return [{ rank: isSqliteLibrary(data) ? 0 : 1, ranges: [...zeroed, data] }];
  });
  for (const { end, start } of segments.sort((a, b) => a.rank - b.rank).flatMap(({ ranges }) => ranges))
    for (let at = start; at < Math.min(end, start + MAX_STATIC_BYTES); at += PIECE_BYTES)
      yield memory.read(at, Math.min(PIECE_BYTES, end - at));
}

/** Returns the members of the list at `first`, or none if any of them is not a valid unixInodeInfo. */
export function listAt(
  memory: Pick<ProcessMemory, "read">,
  first: number,
  byId: ReadonlyMap<string, HeldFile>,
  descriptors: number,
): IdInMemory[] {
  const members: IdInMemory[] = [];
  for (let address = first; address !== 0;) {
    const bytes = memory.read(address, Member.bytes);
    const file = byId.get(bytes.toString("latin1", 0, FILE_ID_BYTES));
    if (file === undefined || bytes.length < Member.bytes || members.length >= byId.size) return [];
    const references = bytes.readUInt32LE(Member.references);
    if (references === 0 || references > descriptors) return [];
    if (bytes.readUInt8(Member.lockLevel) > EXCLUSIVE_LOCK) return [];
    if (pointerAt(bytes, Member.previous) !== (members.at(-1)?.address ?? 0)) return [];
    members.push({ address, file, inodeFirst: false });
    address = pointerAt(bytes, Member.next);
  }
  return members;
}

const pointerAt = (bytes: Buffer, at: number): number =>
  bytes.readUInt32LE(at) + bytes.readUInt32LE(at + 4) * 2 ** 32;
