/** Turns tar headers into the entries that they describe. */

import { GodwitError } from "../../../shared/error.ts";
import { ACL_ATTRIBUTES, MAX_ID, parseAcl } from "../../../shared/tar/posix-acl.ts";
import { isPortable } from "./attributes.ts";
import {
  PATCH,
  SPARSE_MAP,
  SPARSE_SIZE,
  SPECIAL_TYPE,
  XATTR_PREFIX,
  parseTime,
  type PaxRecords,
} from "../../../shared/tar/pax.ts";
import { decodeRanges, decodeSegments } from "./sparse.ts";
import type { TarHeader } from "./tar-reader.ts";
import type { NewEntry, Owned } from "./tree-writer.ts";

const EMPTY: PaxRecords = {};
/**
 * Largest part of a device number. It has 32 bits in the C library and fewer in the kernel, which refuses
 * higher numbers.
 */
const MAX_DEVICE = 0xffff_ffff;

const corrupt = (name: string, what: string): GodwitError =>
  new GodwitError("corrupt", `the tar entry '${Buffer.from(name, "latin1").toString("utf8")}' ${what}`);

/** Returns the owner, mode and time that a tar header gives its entry. */
export function ownedBy(
  { gid, mode, mtime, name, pax, uid }: TarHeader,
  attributes: Owned["attributes"],
): Owned {
  return {
    mode: mode & 0o7777,
    uid: idOf(name, pax?.["uid"], uid),
    gid: idOf(name, pax?.["gid"], gid),
    mtimeNs: pax?.["mtime"] === undefined ? timeOf(name, mtime) : parseTime(pax["mtime"]),
    attributes,
  };
}

/** Returns the entry that a tar header describes. `keepsAttribute` says which extended attributes the tar may set. */
export function entryOf(header: TarHeader, keepsAttribute: (name: string) => boolean = isPortable): NewEntry {
  const pax = header.pax ?? EMPTY;
  const { name } = header;
  const attributes = new Map<string, Buffer>();
  for (const [key, value] of Object.entries(pax)) {
    const acl = ACL_ATTRIBUTES.get(key);
    if (acl !== undefined) attributes.set(acl, aclOf(name, value));
    if (!key.startsWith(XATTR_PREFIX)) continue;
    const attribute = key.slice(XATTR_PREFIX.length);
    if (keepsAttribute(attribute)) attributes.set(attribute, Buffer.from(value, "latin1"));
  }
  const owned = ownedBy(header, attributes);
  switch (header.type) {
    case "file":
    case "contiguous-file":
      return fileOf(name, header.size, pax, owned);
    case "directory":
    case "fifo":
      return { kind: header.type, ...owned };
    case "symlink":
      if (!header.linkname) throw corrupt(name, "is a symbolic link without a target");
      return { kind: "symlink", target: header.linkname, ...owned };
    case "link":
      if (!header.linkname) throw corrupt(name, "is a hard link without a target");
      return { kind: "link", target: header.linkname };
    case "character-device":
    case "block-device": {
      const kind = header.type === "character-device" ? "character" : "block";
      const { devmajor: major, devminor: minor } = header;
      if (![major, minor].every((number) => Number.isInteger(number) && number >= 0 && number <= MAX_DEVICE))
        throw corrupt(name, "has a device number out of range");
      return { kind, major, minor, ...owned };
    }
    default:
      throw corrupt(name, "has an unsupported type (a GNU sparse file or an extension)");
  }
}

/** Returns a header's time in nanoseconds. One that is not a number, or is out of the range of a Date, is refused. */
function timeOf(name: string, time: Date): bigint {
  const ms = time.getTime();
  if (Number.isNaN(ms)) throw corrupt(name, "has a modification time out of range");
  return BigInt(ms) * 1_000_000n;
}

function aclOf(name: string, text: string): Buffer {
  try {
    return parseAcl(text).value;
  } catch (error) {
    throw corrupt(name, GodwitError.from(error).message);
  }
}

function fileOf(name: string, bodyBytes: number, pax: PaxRecords, owned: Owned): NewEntry {
  if (Object.keys(pax).some((key) => key.startsWith("GNU.sparse."))) {
    throw corrupt(name, "is a GNU sparse file; create the archive without --sparse");
  }
  if (pax[SPECIAL_TYPE] === "socket") return { kind: "socket", ...owned };
  const map = pax[SPARSE_MAP];
  const cleared = pax[PATCH];
  if (cleared !== undefined) {
    const sizeBytes = Number(pax[SPARSE_SIZE]);
    const segments = decodeSegments(map ?? "", sizeBytes, bodyBytes);
    return { kind: "patch", sizeBytes, segments, cleared: decodeRanges(cleared, sizeBytes), ...owned };
  }
  if (map === undefined) {
    const segments = bodyBytes === 0 ? [] : [{ offset: 0, length: bodyBytes }];
    return { kind: "file", sizeBytes: bodyBytes, segments, ...owned };
  }
  const sizeBytes = Number(pax[SPARSE_SIZE]);
  return { kind: "file", sizeBytes, segments: decodeSegments(map, sizeBytes, bodyBytes), ...owned };
}

function idOf(name: string, pax: string | undefined, plain: number | null): number {
  const id = pax === undefined ? (plain ?? 0) : Number(pax);
  if (!Number.isInteger(id) || id < 0 || id > MAX_ID)
    throw corrupt(name, "has a user or group id out of range");
  return id;
}
