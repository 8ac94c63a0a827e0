/** Turns tar headers into the entries that they describe. */

import { GodwitError } from "../../../shared/error.ts";
import type { TarHeader } from "../../../shared/tar/header.ts";
import { ACL_ATTRIBUTES, MAX_ID, parseAcl } from "../../../shared/tar/posix-acl.ts";
import { isPortable } from "./attributes.ts";
import {
  PATCH,
  SPARSE_MAP,
  SPARSE_SIZE,
  SPECIAL_TYPE,
  XATTR_PREFIX,
  parseTime,
} from "../../../shared/tar/pax.ts";
import { decodeSegments } from "../../../shared/tar/sparse.ts";
import { fromByteString } from "../../../shared/text/byte-string.ts";
import type { NewEntry, Owned } from "./tree-writer.ts";

/**
 * Largest part of a device number. It has 32 bits in the C library and fewer in the kernel, which refuses
 * higher numbers.
 */
const MAX_DEVICE = 0xffff_ffff;

const corrupt = (name: string, what: string): GodwitError =>
  new GodwitError("corrupt", `the tar entry '${fromByteString(name)}' ${what}`);

/** Returns the owner, mode and time that a tar header gives its entry. */
export function ownedBy(
  { gid, mode, mtimeSeconds, name, pax, uid }: TarHeader,
  attributes: Owned["attributes"],
): Owned {
  return {
    mode: mode & 0o7777,
    uid: idOf(name, uid),
    gid: idOf(name, gid),
    mtimeNs: pax["mtime"] === undefined ? timeOf(name, mtimeSeconds) : parseTime(pax["mtime"]),
    attributes,
  };
}

/** Returns the entry that a tar header describes. `keepsAttribute` says which extended attributes the tar may set. */
export function entryOf(header: TarHeader, keepsAttribute: (name: string) => boolean = isPortable): NewEntry {
  const { name, pax, sparse } = header;
  if (sparse !== undefined || Object.keys(pax).some((key) => key.startsWith("GNU.sparse."))) {
    throw corrupt(name, "is a GNU sparse file; create the archive without --sparse");
  }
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
      return fileOf(header, owned);
    case "directory":
    case "fifo":
      return { kind: header.type, ...owned };
    case "symlink":
      if (!header.linkName) throw corrupt(name, "is a symbolic link without a target");
      return { kind: "symlink", target: header.linkName, ...owned };
    case "link":
      if (!header.linkName) throw corrupt(name, "is a hard link without a target");
      return { kind: "link", target: header.linkName };
    case "character":
    case "block": {
      const { major, minor, type: kind } = header;
      if (![major, minor].every((number) => Number.isInteger(number) && number >= 0 && number <= MAX_DEVICE))
        throw corrupt(name, "has a device number out of range");
      return { kind, major, minor, ...owned };
    }
    default:
      throw corrupt(name, "has an unsupported type (a GNU sparse file or an extension)");
  }
}

/** Returns a header's time in nanoseconds. One that is not a number, or is out of the range of a Date, is refused. */
function timeOf(name: string, seconds: number): bigint {
  const ms = new Date(1_000 * seconds).getTime();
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

function fileOf({ bodyBytes, pax }: TarHeader, owned: Owned): NewEntry {
  if (pax[SPECIAL_TYPE] === "socket") return { kind: "socket", ...owned };
  const map = pax[SPARSE_MAP];
  const cleared = pax[PATCH];
  if (cleared !== undefined) {
    const sizeBytes = Number(pax[SPARSE_SIZE]);
    const segments = decodeSegments(map ?? "", sizeBytes, bodyBytes);
    return { kind: "patch", sizeBytes, segments, cleared: decodeSegments(cleared, sizeBytes), ...owned };
  }
  if (map === undefined) {
    const segments = bodyBytes === 0 ? [] : [{ offset: 0, length: bodyBytes }];
    return { kind: "file", sizeBytes: bodyBytes, segments, ...owned };
  }
  const sizeBytes = Number(pax[SPARSE_SIZE]);
  return { kind: "file", sizeBytes, segments: decodeSegments(map, sizeBytes, bodyBytes), ...owned };
}

function idOf(name: string, id: number): number {
  if (!Number.isInteger(id) || id < 0 || id > MAX_ID)
    throw corrupt(name, "has a user or group id out of range");
  return id;
}
