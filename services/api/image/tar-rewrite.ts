/**
 * Converts the tar of a layer into the form that hosts unpack. Users' archives contain device nodes, absolute
 * paths, GNU's sparse files and links to files of earlier layers. All of these are converted here, once, so
 * that hosts of every version can use the image. A layer without any of them passes unchanged and keeps its
 * digest.
 */

import { paddingOf } from "../../../shared/tar/block.ts";
import type { TarHeader } from "../../../shared/tar/header.ts";
import { SPARSE_MAP, SPARSE_SIZE, type PaxRecords } from "../../../shared/tar/pax.ts";
import { ACL_ATTRIBUTES } from "../../../shared/tar/posix-acl.ts";
import { joined, TarScanner } from "../../../shared/tar/read.ts";
import { encodeSegments } from "../../../shared/tar/sparse.ts";
import { encodeOnBlock } from "../../../shared/tar/write.ts";

export interface TarChanges {
  /** Folder of the archive with the root file system. Everything else is left out. */
  readonly root?: string;
  /** Files that take the place of hard links to them, by their path. */
  readonly copies?: ReadonlyMap<string, FileCopy>;
  /** Called with the name of each device node that is left out. */
  readonly onDevice?: (name: string) => void;
  /** Called with each member of the archive. */
  readonly onMember?: (member: TarHeader) => void;
}

/** A file of an earlier layer. */
export interface FileCopy {
  readonly member: TarHeader;
  /** Reads the content without its padding. */
  readonly open: () => AsyncIterable<Buffer>;
}

/** Largest number of left-out device nodes whose names are kept, because hard links to them are left out too. */
const MAX_DEVICES = 100_000;

/** Yields the tar with these changes and the ones that every layer needs. */
export async function* rewriteTar(
  source: AsyncIterable<Buffer>,
  where: string,
  changes: TarChanges = {},
): AsyncGenerator<Buffer, void, undefined> {
  const scanner = new TarScanner(where);
  const devices = new Set<string>();
  let fate: Fate = "keep";
  for await (const chunk of source) {
    // The pieces of a chunk are passed on together, because it can contain hundreds of small files.
    const pieces: Buffer[] = [];
    for (const { header, kind, raw } of scanner.push(chunk)) {
      if (header !== undefined) {
        changes.onMember?.(header);
        fate = fateOf(header, changes, devices);
      } else if (kind === "filler") fate = "keep";
      if (fate === "leave out") continue;
      if (fate === "keep" || header === undefined) pieces.push(raw);
      else if (fate.copy === undefined) pieces.push(fate.header);
      else {
        yield joined([...pieces.splice(0), fate.header]);
        yield* fate.copy.open();
        pieces.push(Buffer.alloc(paddingOf(fate.copy.member.bodyBytes)));
      }
    }
    if (pieces.length > 0) yield joined(pieces);
  }
  scanner.end();
}

/** Yields a stored layer with its sparse files in GNU's format 0.1, which other tools read. */
export async function* withGnuSparseFiles(
  layer: AsyncIterable<Buffer>,
): AsyncGenerator<Buffer, void, undefined> {
  const scanner = new TarScanner("the stored layer");
  for await (const chunk of layer)
    yield joined(
      Array.from(scanner.push(chunk), ({ header, raw }) => {
        const { [SPARSE_MAP]: map, [SPARSE_SIZE]: size = "", ...pax } = header?.pax ?? {};
        if (header === undefined || map === undefined) return raw;
        // An empty run marks the end of the file.
        const numbers = [...(map === "" ? [] : map.split(",")), size, "0"];
        const runs = {
          "GNU.sparse.size": size,
          "GNU.sparse.numblocks": String(numbers.length / 2),
          "GNU.sparse.map": numbers.join(),
        };
        return encodeAgain({ ...header, pax }, runs);
      }),
    );
  scanner.end();
}

type Fate = "keep" | "leave out" | { readonly header: Buffer; readonly copy?: FileCopy };

function fateOf(member: TarHeader, { copies, onDevice, root }: TarChanges, devices: Set<string>): Fate {
  const name = placeOf(member.name, root);
  const link = member.type === "link" ? placeOf(member.linkName, root) : member.linkName;
  if (name === undefined || link === undefined) return "leave out";
  const isDevice = (member.type === "character" || member.type === "block") && member.bodyBytes === 0;
  if (isDevice || (member.type === "link" && devices.has(pathOf(link)))) {
    if (devices.size < MAX_DEVICES) devices.add(pathOf(name));
    onDevice?.(pathOf(name));
    return "leave out";
  }
  const copy = member.type === "link" ? copies?.get(pathOf(link)) : undefined;
  if (copy !== undefined) return { header: encodeAgain({ ...copy.member, name }), copy };
  const isPlain = member.sparse === undefined && !Object.entries(member.pax).some(isNeedless);
  if (name === member.name && link === member.linkName && isPlain) return "keep";
  return { header: encodeAgain({ ...member, name, linkName: link }) };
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

/** The reader has applied these records to the header's fields. */
const APPLIED = /^(path$|linkpath$|size$|GNU\.sparse\.)/;

/** Encodes a header without its needless records, and with the runs of a sparse file in the form that hosts read. */
function encodeAgain({ pax, sparse, ...header }: TarHeader, first: PaxRecords = {}): Buffer {
  const kept = Object.entries(pax).filter((one) => !APPLIED.test(one[0]) && !isNeedless(one));
  return encodeOnBlock(
    { ...header, pax: { ...first, ...Object.fromEntries(kept) } },
    sparse && { [SPARSE_MAP]: encodeSegments(sparse.runs), [SPARSE_SIZE]: String(sparse.sizeBytes) },
  );
}
