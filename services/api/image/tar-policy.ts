/**
 * Decides which tar entries a layer may hold. Layers are unpacked as root on every host, so an
 * archive must not be able to reach anything outside the container's own root. Pure: takes headers,
 * and throws when it refuses one.
 */

import { GodwitError } from "../../../shared/error.ts";
import type { TarHeader } from "../../../shared/tar/header.ts";
import { ACL_ATTRIBUTES, FOREIGN_ACL, type NumberOf, parseAcl } from "../../../shared/tar/posix-acl.ts";
import { quotedName } from "../../../shared/text/byte-string.ts";

export interface TarLimits {
  readonly maxEntries: number;
  readonly maxSymlinks: number;
  /** Largest size of the layer's files together, uncompressed. */
  readonly maxBytes: number;
}
/**
 * Limits that also bound the memory that an archive can make the API use, because the policy remembers only
 * the paths of symbolic links.
 */
const DEFAULT_TAR_LIMITS: TarLimits = {
  maxEntries: 2_000_000,
  maxSymlinks: 500_000,
  maxBytes: 64 * 2 ** 30,
};

type EntryHeader = Pick<TarHeader, "bodyBytes" | "linkName" | "name" | "pax" | "type">;

const MAX_PATH_BYTES = 4096;
const MAX_NAMED_ACLS = 10_000;
const WHITEOUT = ".wh.";

/**
 * Splits a path into its components from the root, or throws a refusal. `what` names the path's role in
 * the message, such as "entry".
 */
export function componentsOf(path: string, what: string): string[] {
  const refuse = (why: string): never => {
    throw new GodwitError("invalid", `${what} ${quotedName(path)} ${why}`);
  };
  if (path === "") refuse("has an empty path");
  if (path.includes("\0")) refuse("has a NUL in its path");
  if (path.startsWith("/")) refuse("has an absolute path; paths must be relative to the root file system");
  if (path.length > MAX_PATH_BYTES) refuse(`has a path longer than ${MAX_PATH_BYTES} bytes`);
  const components = path.split("/").filter((component) => component !== "" && component !== ".");
  if (components.includes("..")) refuse("has '..' in its path and could lead out of the root");
  return components;
}

export class TarPolicy {
  readonly #limits: TarLimits;
  /**
   * Paths that are symbolic links in this layer. They stay in the set even when a later entry replaces them,
   * because unpackers differ in that.
   */
  readonly #symlinks = new Set<string>();
  /** Different ACLs that name users or groups. */
  readonly #namedAcls = new Set<string>();
  #entries = 0;
  #bytes = 0;

  constructor(limits: TarLimits = DEFAULT_TAR_LIMITS) {
    this.#limits = limits;
  }

  get entries(): number {
    return this.#entries;
  }

  /** Checks one header. Throws `invalid` with the entry's name and what is wrong with it. */
  check(header: EntryHeader): void {
    this.#entries += 1;
    if (this.#entries > this.#limits.maxEntries)
      throw new GodwitError("invalid", `it has more than ${this.#limits.maxEntries} entries`);
    const refuse = (why: string): never => {
      throw new GodwitError("invalid", `entry ${quotedName(header.name)} ${why}`);
    };
    const components = componentsOf(header.name, "entry");
    const path = components.join("/");
    this.#refuseLinkedParent(components, "entry", header.name);
    this.#checkPax(header, refuse);

    // A slash at the end marks a folder, which must have no content.
    const type = header.type === "file" && header.name.endsWith("/") ? "directory" : header.type;
    if (type === "character" || type === "block") {
      refuse(
        "is a device node, which images cannot contain; pack it with --exclude='./dev/*', the runtime creates /dev",
      );
    }
    if (type === "unknown") refuse("has an unsupported type (sparse, multi-volume or unknown)");
    const bytes = header.bodyBytes;
    if (type !== "file" && bytes !== 0) refuse(`is a ${type} with ${bytes} bytes of content`);
    if (!Number.isSafeInteger(bytes) || bytes < 0) refuse("has a size that is not a number");
    this.#bytes += bytes;
    if (this.#bytes > this.#limits.maxBytes)
      refuse(`makes the layer larger than the limit of ${this.#limits.maxBytes} bytes`);
    if (path === "" && type !== "directory") refuse("would replace the root itself");
    checkWhiteout(components, type, refuse);

    if (type === "symlink") {
      if (header.linkName === "") refuse("is a symbolic link without a target");
      if (header.linkName.includes("\0")) refuse("has a NUL in its link");
      this.#addSymlink(path);
    }
    if (type === "link") {
      const target = componentsOf(
        header.linkName,
        `entry ${quotedName(header.name)} is a hard link; its target`,
      );
      this.#refuseLinkedParent(target, `hard link ${quotedName(header.name)} to`, header.linkName);
      // A second name of a symbolic link is a symbolic link as well.
      if (this.#symlinks.has(target.join("/"))) this.#addSymlink(path);
    }
  }

  #checkAcl(text: string, refuse: (why: string) => never): void {
    try {
      if (parseAcl(text).unknown.length > 0) this.#namedAcls.add(text);
    } catch (error) {
      refuse(GodwitError.from(error).message);
    }
    if (this.#namedAcls.size > MAX_NAMED_ACLS)
      refuse(`exceeds the limit of ${MAX_NAMED_ACLS} different ACLs`);
  }

  /**
   * True if ACLs name users or groups. These can only be checked once the image's /etc/passwd and /etc/group
   * are known.
   */
  get needsAccounts(): boolean {
    return this.#namedAcls.size > 0;
  }

  /** Returns the users and groups of ACLs that the image does not have. Hosts leave their entries out. */
  unknownAccounts(numberOf: NumberOf): string[] {
    return [...new Set([...this.#namedAcls].flatMap((text) => parseAcl(text, numberOf).unknown))];
  }

  #addSymlink(path: string): void {
    this.#symlinks.add(path);
    if (this.#symlinks.size > this.#limits.maxSymlinks) {
      throw new GodwitError("invalid", `it has more than ${this.#limits.maxSymlinks} symbolic links`);
    }
  }

  #refuseLinkedParent(components: readonly string[], what: string, name: string): void {
    let parent = "";
    for (const component of components.slice(0, -1)) {
      parent = parent === "" ? component : `${parent}/${component}`;
      if (this.#symlinks.has(parent)) {
        throw new GodwitError(
          "invalid",
          `${what} ${quotedName(name)} lies below ${quotedName(parent)}, a symbolic link of the same layer, and could lead out of the root`,
        );
      }
    }
  }

  #checkPax(header: EntryHeader, refuse: (why: string) => never): void {
    for (const [key, value] of Object.entries(header.pax)) {
      if (ACL_ATTRIBUTES.has(key)) this.#checkAcl(value, refuse);
      if (key === FOREIGN_ACL) refuse("has an NFSv4 ACL, which Linux file systems do not support");
      if (key.startsWith("GNU.sparse.")) refuse("is stored as a sparse file; pack it without --sparse");
      // On a lower directory, these would tell overlayfs to look somewhere else.
      if (/^(SCHILY|LIBARCHIVE)\.xattr\.(trusted|user)\.overlay\./.test(key))
        refuse("has overlayfs attributes");
    }
  }
}

function checkWhiteout(components: readonly string[], type: string, refuse: (why: string) => never): void {
  if (components.slice(0, -1).some((component) => component.startsWith(WHITEOUT)))
    refuse("lies below a whiteout");
  const last = components.at(-1);
  if (last?.startsWith(WHITEOUT) !== true) return;
  if (["", ".", ".."].includes(last.slice(WHITEOUT.length))) refuse("is a whiteout without a file name");
  if (type !== "file" && type !== "link") refuse(`is a whiteout and must be an empty file, not a ${type}`);
}
