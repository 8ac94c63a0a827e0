/** Reads and writes the extended attributes that are copied with a file. */

import { getAttribute, listAttributes, removeAttribute, setAttribute } from "../../native/files.ts";
import { GodwitError } from "../../../shared/error.ts";

/** Extended attributes by name. Names are byte strings. */
export type Attributes = ReadonlyMap<string, Buffer>;

export const OPAQUE_ATTRIBUTE = "trusted.overlay.opaque";

/**
 * Attributes of overlayfs that are valid only on their own host: file handles of lower files (origin, upper), link
 * counts relative to them (nlink), the id of the mount (uuid), and a hint that any of these exist (impure).
 */
const LOCAL_OVERLAY = new Set(
  ["origin", "upper", "nlink", "uuid", "impure"].map((name) => `trusted.overlay.${name}`),
);
const KEPT = new Set(["security.capability", "system.posix_acl_access", "system.posix_acl_default"]);

/**
 * Returns whether an attribute is copied with its file. Labels and signatures (security.selinux, .ima, .evm)
 * are not, because they belong to the host's policy.
 */
export function isPortable(name: string): boolean {
  if (LOCAL_OVERLAY.has(name)) return false;
  return name.startsWith("trusted.") || name.startsWith("user.") || KEPT.has(name);
}

export function readAttributes(path: Buffer): Attributes {
  const attributes = new Map<string, Buffer>();
  for (const name of listAttributes(path)) {
    if (!isPortable(name)) continue;
    const value = getAttribute(path, name);
    if (value !== undefined) attributes.set(name, value);
  }
  return attributes;
}

/** Gives `path` exactly these portable attributes. `fresh` means that it has none yet. */
export function writeAttributes(path: Buffer, attributes: Attributes, fresh: boolean): void {
  if (!fresh) {
    for (const name of listAttributes(path)) {
      if (isPortable(name) && !attributes.has(name)) removeAttribute(path, name);
    }
  }
  for (const [name, value] of attributes) {
    try {
      setAttribute(path, name, value);
    } catch (error) {
      const code = (error as NodeJS.ErrnoException).code;
      if (code !== "ENOTSUP" && code !== "EOPNOTSUPP") throw error;
      throw new GodwitError(
        "refused",
        `the file system of this host's data folder does not support the attribute ${name}; use ext4, XFS or btrfs`,
        { cause: error },
      );
    }
  }
}
