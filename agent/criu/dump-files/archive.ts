/** Reads and changes the one file in which agent/c/criu/shortcuts/archive.c keeps CRIU's files of threads and TCP connections. */

import { existsSync, readFileSync, writeFileSync } from "node:fs";

import { GodwitError } from "../../../shared/error.ts";
import { replaceFileSync } from "../../../shared/files/replace-file.ts";

export const ARCHIVE = "godwit-archive.img";

/** Offsets in the header of an archived file. The content follows the header. */
const Head = { kind: 0, number: 4, bytes: 8, end: 16 } as const;
const Kind = { core: 1, tcpStream: 2 } as const;

/** Makes the next dump into this folder use an archive. */
export function beginArchive(imagesDir: string): void {
  writeFileSync(`${imagesDir}/${ARCHIVE}`, "", { mode: 0o600 });
}

/**
 * Returns the archived files by name. Pure.
 * @throws GodwitError `refused` if CRIU might parse the archive differently
 */
export function filesInArchive(archive: Buffer): Map<string, Buffer> {
  const parts = new Map<string, Buffer>();
  const refusal = (what: string): GodwitError => new GodwitError("refused", `'${ARCHIVE}' has ${what}`);
  for (let at = 0; at < archive.length;) {
    const start = at + Head.end;
    const end = start > archive.length ? Infinity : start + Number(archive.readBigUInt64LE(at + Head.bytes));
    if (end > archive.length) throw refusal("a part that is cut short");
    const [kind, number] = [archive.readUInt32LE(at + Head.kind), archive.readUInt32LE(at + Head.number)];
    if (kind !== Kind.core && kind !== Kind.tcpStream) throw refusal("a part of an unknown kind");
    const name = kind === Kind.core ? `core-${number}.img` : `tcp-stream-${number.toString(16)}.img`;
    if (parts.has(name)) throw refusal(`'${name}' twice`);
    parts.set(name, archive.subarray(start, end));
    at = end;
  }
  return parts;
}

const archiveIn = (imagesDir: string): Buffer =>
  existsSync(`${imagesDir}/${ARCHIVE}`) ? readFileSync(`${imagesDir}/${ARCHIVE}`) : Buffer.alloc(0);

export interface DumpReader {
  /** The names of the files that are in the archive. */
  readonly archived: readonly string[];
  readonly read: (name: string) => Buffer;
}

/** Reads the files of a dump, whether they are in its archive or not. */
export function dumpReader(imagesDir: string): DumpReader {
  const parts = filesInArchive(archiveIn(imagesDir));
  return {
    archived: [...parts.keys()],
    read: (name) => parts.get(name) ?? readFileSync(`${imagesDir}/${name}`),
  };
}

/** Changes the named files of a dump, whether they are in its archive or not. */
export function changeDumpFiles(
  imagesDir: string,
  changes: ReadonlyMap<string, (file: Buffer) => Buffer>,
): void {
  const write = (name: string, content: Buffer): void =>
    replaceFileSync(`${imagesDir}/${name}`, content, "volatile");
  const archive = archiveIn(imagesDir);
  const parts = filesInArchive(archive);
  for (const [name, change] of changes)
    if (!parts.has(name)) write(name, change(readFileSync(`${imagesDir}/${name}`)));
  const pieces = [...parts].flatMap(([name, part]) => {
    const start = part.byteOffset - archive.byteOffset;
    const [head, content] = [archive.subarray(start - Head.end, start), changes.get(name)?.(part) ?? part];
    head.writeBigUInt64LE(BigInt(content.length), Head.bytes);
    return [head, content];
  });
  if (parts.size > 0) write(ARCHIVE, Buffer.concat(pieces));
}
