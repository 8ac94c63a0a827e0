/**
 * Converts the tar of a layer into the form that hosts unpack. Users' archives contain device nodes, absolute
 * paths, GNU's sparse files and links to files of earlier layers. All of these are converted here, once, so
 * that hosts of every version can use the image. A layer without any of them passes unchanged and keeps its
 * digest.
 */

import { encodePax, SPARSE_MAP, SPARSE_SIZE, type PaxRecords } from "../../../shared/tar/pax.ts";
import { ACL_ATTRIBUTES } from "../../../shared/tar/posix-acl.ts";
import { BLOCK_BYTES, padded, sumOf, TarScanner, type TarMember } from "./tar-members.ts";

export interface TarChanges {
  /** Folder of the archive with the root file system. Everything else is left out. */
  readonly root?: string;
  /** Files that take the place of hard links to them, by their path. */
  readonly copies?: ReadonlyMap<string, FileCopy>;
  /** Called with the name of each device node that is left out. */
  readonly onDevice?: (name: string) => void;
  /** Called with each member of the archive and the place of its content there. */
  readonly onMember?: (member: TarMember, byteOffset: number) => void;
}

/** A file of an earlier layer. */
export interface FileCopy {
  readonly member: TarMember;
  /** Reads the content without its padding. */
  readonly open: () => AsyncIterable<Buffer>;
}

/** Largest number of left-out device nodes whose names are kept, because hard links to them are left out too. */
const MAX_DEVICES = 100_000;
/** Largest size that the header's own field can hold in octal digits. */
const MAX_OCTAL_SIZE = 8 ** 11 - 1;

/** Yields the tar with these changes and the ones that every layer needs. */
export async function* rewriteTar(
  source: AsyncIterable<Buffer>,
  changes: TarChanges = {},
): AsyncGenerator<Buffer, void, undefined> {
  const scanner = new TarScanner();
  const devices = new Set<string>();
  let isLeftOut = false;
  let byteOffset = 0;
  for await (const chunk of source) {
    // Adjacent pieces that do not change are passed on together, because one chunk can contain hundreds of
    // small files.
    let run: Buffer | undefined;
    for (const { isContent, member, raw } of scanner.push(chunk)) {
      byteOffset += raw.length;
      if (member !== undefined) changes.onMember?.(member, byteOffset);
      const fate = member === undefined ? "keep" : fateOf(member, changes, devices);
      if (!isContent) isLeftOut = fate === "leave out";
      if (isLeftOut || fate === "leave out") continue;
      if (fate === "keep") {
        const joined = run && join(run, raw);
        if (joined === undefined && run !== undefined) yield run;
        run = joined ?? raw;
        continue;
      }
      if (run !== undefined) yield run;
      run = undefined;
      yield fate.header;
      if (fate.copy !== undefined) yield* withPadding(fate.copy);
    }
    if (run !== undefined) yield run;
  }
  const rest = scanner.rest();
  if (rest.length > 0) yield rest;
}

/** Yields a stored layer with its sparse files in GNU's format 0.1, which other tools read. */
export async function* withGnuSparseFiles(
  layer: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer, void, undefined> {
  const scanner = new TarScanner();
  for await (const chunk of layer)
    yield Buffer.concat(
      Array.from(scanner.push(chunk), ({ member, raw }) => {
        const { [SPARSE_MAP]: map, [SPARSE_SIZE]: size = "", ...pax } = member?.pax ?? {};
        if (member === undefined || map === undefined) return raw;
        // An empty run marks the end of the file.
        const numbers = [...(map === "" ? [] : map.split(",")), size, "0"];
        return encodeMember({ ...member, pax }, member.name, member.link, {
          "GNU.sparse.size": size,
          "GNU.sparse.numblocks": String(numbers.length / 2),
          "GNU.sparse.map": numbers.join(),
        });
      }),
    );
  yield scanner.rest();
}

/** Returns the header of a plain file that belongs to root. */
export function fileHeader(name: string, bodyBytes: number): Buffer {
  const block = Buffer.alloc(BLOCK_BYTES);
  // These are the mode, the user, the group, the size and the time.
  block.write(["0000644", "0000000", "0000000", "00000000000", "00000000000"].join("\0"), 100, "latin1");
  return encodeMember({ name, type: "0", link: "", pax: {}, block, bodyBytes }, name, "");
}

function join(before: Buffer, after: Buffer): Buffer | undefined {
  if (before.buffer !== after.buffer || before.byteOffset + before.length !== after.byteOffset)
    return undefined;
  return Buffer.from(before.buffer, before.byteOffset, before.length + after.length);
}

async function* withPadding({ member, open }: FileCopy): AsyncGenerator<Buffer, void, undefined> {
  yield* open();
  const missing = padded(member.bodyBytes) - member.bodyBytes;
  if (missing > 0) yield Buffer.alloc(missing);
}

type Fate = "keep" | "leave out" | { readonly header: Buffer; readonly copy?: FileCopy };

function fateOf(member: TarMember, { copies, onDevice, root }: TarChanges, devices: Set<string>): Fate {
  const name = placeOf(member.name, root);
  const link = member.type === "1" ? placeOf(member.link, root) : member.link;
  if (name === undefined || link === undefined) return "leave out";
  const isDevice = (member.type === "3" || member.type === "4") && member.bodyBytes === 0;
  if (isDevice || (member.type === "1" && devices.has(pathOf(link)))) {
    if (devices.size < MAX_DEVICES) devices.add(pathOf(name));
    onDevice?.(pathOf(name));
    return "leave out";
  }
  const copy = member.type === "1" ? copies?.get(pathOf(link)) : undefined;
  if (copy !== undefined) return { header: encodeMember(copy.member, name, copy.member.link), copy };
  const isPlain = member.sparse === undefined && !Object.entries(member.pax).some(isNeedless);
  if (name === member.name && link === member.link && isPlain) return "keep";
  return { header: encodeMember(member, name, link) };
}

/**
 * Recognizes records that mean nothing here. GNU tar writes an empty default ACL for a folder that has only an ACL
 * for itself. Rootless builders leave attributes of their overlayfs, which only a mount with `userxattr` reads.
 */
const isNeedless = ([key, value]: readonly [string, string]): boolean =>
  (value.trim() === "" && ACL_ATTRIBUTES.has(key)) ||
  /^(SCHILY|LIBARCHIVE)\.xattr\.user\.overlay\./.test(key);

/**
 * Returns the path relative to the root file system, or undefined for what is outside of it. As in Docker, an
 * absolute path begins at the root of the container.
 */
function placeOf(name: string, root: string | undefined): string | undefined {
  const relative = name.startsWith("/") ? name.replace(/^\/+/, "") || "./" : name;
  if (root === undefined) return relative;
  const [first, ...others] = relative.split("/").filter((part) => part !== "" && part !== ".");
  if (first !== root) return undefined;
  return `./${others.join("/")}${relative.endsWith("/") && others.length > 0 ? "/" : ""}`;
}

/** Normalizes a path: removes "./", double slashes and a slash at the end. */
export const pathOf = (name: string): string =>
  name
    .split("/")
    .filter((part) => part !== "" && part !== ".")
    .join("/");

/**
 * Writes the header of a member with its new name and link target. The runs of a sparse file are written in
 * the form that hosts read.
 */
function encodeMember(
  { block, bodyBytes, pax, sparse, type }: TarMember,
  name: string,
  link: string,
  more: PaxRecords = {},
): Buffer {
  const records = Object.assign(Object.create(null) as PaxRecords, more);
  for (const [key, value] of Object.entries(pax)) {
    const isSettled = ["path", "linkpath", "size"].includes(key) || key.startsWith("GNU.sparse.");
    if (!isSettled && !isNeedless([key, value])) records[key] = value;
  }
  if (name.length > 100) records["path"] = name;
  if (link.length > 100) records["linkpath"] = link;
  if (bodyBytes > MAX_OCTAL_SIZE) records["size"] = String(bodyBytes);
  if (sparse !== undefined) {
    records[SPARSE_MAP] = sparse.runs.map(({ length, offset }) => `${offset},${length}`).join();
    records[SPARSE_SIZE] = String(sparse.sizeBytes);
  }
  const header = Buffer.from(block);
  header.fill(0, 0, 100).write(name.slice(0, 100), "latin1");
  header.fill(0, 157, 257).write(link.slice(0, 100), 157, "latin1");
  // GNU's format has other fields than that of POSIX from this offset on. They were read before, so they can
  // be overwritten.
  header.fill(0, 345).write("ustar\x0000", 257, "latin1");
  const own = finished(header, type, bodyBytes);
  if (Object.keys(records).length === 0) return own;
  const body = encodePax(records);
  const extension = Buffer.alloc(BLOCK_BYTES);
  extension.write("PaxHeader", "latin1");
  extension.write("0000644", 100, "latin1");
  extension.write("ustar\x0000", 257, "latin1");
  const padding = Buffer.alloc(padded(body.length) - body.length);
  return Buffer.concat([finished(extension, "x", body.length), body, padding, own]);
}

/** Sets the type, the size and the checksum of a header block. */
function finished(header: Buffer, type: string, bodyBytes: number): Buffer {
  const size = bodyBytes > MAX_OCTAL_SIZE ? 0 : bodyBytes;
  header.write(`${size.toString(8).padStart(11, "0")}\0`, 124, "latin1");
  header.write(type, 156, "latin1");
  header.write(`${sumOf(header).toString(8).padStart(6, "0")}\0 `, 148, "latin1");
  return header;
}
