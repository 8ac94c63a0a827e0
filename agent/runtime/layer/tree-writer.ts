/** Writes files and other entries into a layer, safe against hostile paths. */

import {
  chmodSync,
  closeSync,
  constants,
  fchmodSync,
  fchownSync,
  ftruncateSync,
  lchownSync,
  linkSync,
  mkdirSync,
  openSync,
  symlinkSync,
  unlinkSync,
  write,
  writeSync,
} from "node:fs";
import { promisify } from "node:util";

import { GodwitError } from "../../../shared/error.ts";
import {
  deviceNumber,
  getAttribute,
  makeNode,
  punchHole,
  setAttribute,
  setModified,
} from "../../native/files.ts";
import { writeAttributes, type Attributes } from "./attributes.ts";
import type { UnsyncedFiles } from "./unsynced.ts";
import { ROOT_PATH, atPath, joinPath, splitPath } from "./paths.ts";
import { removeUnlessMounted } from "./remove.ts";
import { statEntry } from "./scan.ts";
import { type Batch, writeBatch } from "./small-files.ts";
import type { Segment } from "../../../shared/tar/sparse.ts";
import { fromByteString } from "../../../shared/text/byte-string.ts";

/** If a folder has a default ACL, new entries in it inherit an ACL that the tar did not specify. */
const DEFAULT_ACL = "system.posix_acl_default";
const writeAsync = promisify(write);
const SYNC_WRITE_BYTES = 64 * 1024;

/** Properties that every new inode gets. */
export interface Owned {
  readonly mode: number;
  readonly uid: number;
  readonly gid: number;
  readonly mtimeNs: bigint;
  readonly attributes: Attributes;
}

/** An entry to make at a path. Strings are byte strings. */
export type NewEntry =
  | ({ readonly kind: "file"; readonly sizeBytes: number; readonly segments: readonly Segment[] } & Owned)
  /** A change of an existing file. The ranges in `cleared` are filled with zeros before the segments are written. */
  | ({
      readonly kind: "patch";
      readonly sizeBytes: number;
      readonly segments: readonly Segment[];
      readonly cleared: readonly Segment[];
    } & Owned)
  | ({ readonly kind: "directory" | "fifo" | "socket" } & Owned)
  | ({ readonly kind: "symlink"; readonly target: string } & Owned)
  | ({ readonly kind: "character" | "block"; readonly major: number; readonly minor: number } & Owned)
  | { readonly kind: "link"; readonly target: string };

/**
 * Writes entries below a folder that belongs to root alone.
 *
 * Hostile paths are safe: each is split into its components, and each parent is checked without following
 * symbolic links. A new inode replaces what was at a path, but a folder that replaces a folder keeps it. The
 * times of folders are set at the end, because writing into them changes them. Folders that no entry names
 * keep the times they had.
 */
export class TreeWriter {
  readonly #unsynced: UnsyncedFiles | undefined;
  readonly #root: Buffer;
  /** Parents that are known to be real folders, with the modification time that each gets at the end. */
  readonly #folders = new Map<string, bigint>();
  readonly #withDefaultAcl = new Set<string>();
  entries = 0;
  bytes = 0;

  constructor(root: Buffer, unsynced?: UnsyncedFiles) {
    this.#unsynced = unsynced;
    this.#root = root;
  }

  /** Makes one entry. `path` may be hostile. */
  async place(path: string, entry: NewEntry, body: AsyncIterable<Uint8Array>): Promise<void> {
    const components = splitPath(path);
    const at = joinPath(components);
    this.#openParents(components);
    this.entries++;
    if (entry.kind === "directory") {
      await this.#placeFolder(at, entry, this.#hasInherited(components));
      return;
    }
    if (at === ROOT_PATH)
      throw new GodwitError("invalid", "refused an entry that would replace the root folder");
    const full = atPath(this.#root, at);
    if (entry.kind === "patch") {
      await this.#patchFile(at, full, entry, body);
      writeAttributes(full, entry.attributes, false);
      setModified(full, entry.mtimeNs);
      return;
    }
    const linkTarget = entry.kind === "link" ? this.#linkTarget(at, entry.target) : undefined;
    await this.#clear(at, full);
    switch (entry.kind) {
      case "link":
        if (linkTarget !== undefined) linkSync(linkTarget, full);
        return;
      case "file":
        await this.#writeFile(full, entry, body);
        break;
      case "symlink":
        symlinkSync(Buffer.from(entry.target, "latin1"), full);
        lchownSync(full, entry.uid, entry.gid);
        break;
      case "fifo":
        this.#makeNode(full, constants.S_IFIFO, entry);
        break;
      case "socket":
        this.#makeNode(full, constants.S_IFSOCK, entry);
        break;
      case "character":
        this.#makeNode(full, constants.S_IFCHR, entry, deviceNumber(entry.major, entry.minor));
        break;
      case "block":
        this.#makeNode(full, constants.S_IFBLK, entry, deviceNumber(entry.major, entry.minor));
    }
    writeAttributes(full, entry.attributes, !this.#hasInherited(components));
    setModified(full, entry.mtimeNs);
  }

  /** Makes many files in the folder at `path`, which may be hostile. */
  async placeBatch(path: string, batch: Batch): Promise<void> {
    await writeBatch(this.folder(path), batch);
    this.entries += batch.names.length;
    this.bytes += batch.content.length;
    for (const name of batch.names) this.#unsynced?.add(`${path}/${name}`);
  }

  #hasInherited(components: readonly string[]): boolean {
    return this.#withDefaultAcl.size > 0 && this.#withDefaultAcl.has(joinPath(components.slice(0, -1)));
  }

  /** Returns whether there is anything at this path, which may be hostile. */
  has(path: string): boolean {
    const components = splitPath(path);
    this.#openParents(components);
    return statEntry(atPath(this.#root, joinPath(components))) !== undefined;
  }

  /** Removes what is at this path, even a whole tree. Does nothing when a parent does not exist. */
  async remove(path: string): Promise<void> {
    const components = splitPath(path);
    if (components.length === 0) throw new GodwitError("invalid", "refused to remove the root folder");
    for (let depth = 1; depth < components.length; depth++) {
      const stats = statEntry(atPath(this.#root, joinPath(components.slice(0, depth))));
      if (stats === undefined || !stats.isDirectory()) return;
    }
    this.#openParents(components);
    const at = joinPath(components);
    await this.#clear(at, atPath(this.#root, at));
  }

  /** Prepares the folder at `path` for a change that is not an entry, and returns its full path. */
  folder(path: string): Buffer {
    const components = splitPath(path);
    this.#openParents([...components, "x"]);
    return atPath(this.#root, joinPath(components));
  }

  /** Sets an attribute of what is at this path, which may be hostile. */
  setAttribute(path: string, name: string, value: Uint8Array): void {
    const components = splitPath(path);
    this.#openParents(components);
    setAttribute(atPath(this.#root, joinPath(components)), name, value);
  }

  /** Sets the times of folders. Call this once after the last entry. */
  finish(): void {
    for (const [path, mtimeNs] of this.#folders) setModified(atPath(this.#root, path), mtimeNs);
    this.#folders.clear();
  }

  #openParents(components: readonly string[]): void {
    for (let depth = 0; depth < components.length; depth++) {
      const path = joinPath(components.slice(0, depth));
      if (this.#folders.has(path)) continue;
      const full = atPath(this.#root, path);
      let stats = statEntry(full);
      if (stats === undefined) {
        mkdirSync(full, 0o755);
        chmodSync(full, 0o755);
        stats = statEntry(full);
      }
      if (stats?.isDirectory() !== true) {
        const where = fromByteString(components.join("/"));
        throw new GodwitError("invalid", `refused the entry '${where}': part of its path is not a folder`);
      }
      this.#folders.set(path, stats.mtimeNs);
      this.#noteDefaultAcl(path, getAttribute(full, DEFAULT_ACL) !== undefined);
    }
  }

  #noteDefaultAcl(path: string, hasOne: boolean): void {
    if (hasOne) this.#withDefaultAcl.add(path);
    else this.#withDefaultAcl.delete(path);
  }

  async #placeFolder(at: string, entry: Owned, hasInherited: boolean): Promise<void> {
    const full = atPath(this.#root, at);
    let fresh = false;
    if (statEntry(full)?.isDirectory() !== true) {
      await this.#clear(at, full);
      mkdirSync(full, 0o700);
      fresh = !hasInherited;
    }
    lchownSync(full, entry.uid, entry.gid);
    chmodSync(full, entry.mode);
    writeAttributes(full, entry.attributes, fresh);
    this.#folders.set(at, entry.mtimeNs);
    this.#noteDefaultAcl(at, entry.attributes.has(DEFAULT_ACL));
  }

  /** Removes what is at a path whose parents have been checked. */
  async #clear(at: string, full: Buffer): Promise<void> {
    const stats = statEntry(full);
    if (stats === undefined) return;
    if (!stats.isDirectory()) {
      unlinkSync(full);
      return;
    }
    await removeUnlessMounted(full);
    for (const path of this.#folders.keys()) {
      if (path === at || path.startsWith(`${at}/`)) this.#folders.delete(path);
    }
  }

  #linkTarget(at: string, target: string): Buffer {
    const components = splitPath(target);
    const full = atPath(this.#root, joinPath(components));
    const shown = fromByteString(target);
    for (let depth = 1; depth < components.length; depth++) {
      const path = joinPath(components.slice(0, depth));
      if (!this.#folders.has(path) && statEntry(atPath(this.#root, path))?.isDirectory() !== true) {
        throw new GodwitError(
          "invalid",
          `refused a hard link to '${shown}': part of that path is not a folder`,
        );
      }
    }
    const stats = statEntry(full);
    if (stats === undefined || stats.isDirectory() || joinPath(components) === at) {
      throw new GodwitError(
        "invalid",
        `refused a hard link to '${shown}': there is no such file in this layer`,
      );
    }
    return full;
  }

  #makeNode(full: Buffer, type: number, entry: Owned, device = 0n): void {
    makeNode(full, type | 0o600, device);
    lchownSync(full, entry.uid, entry.gid);
    chmodSync(full, entry.mode);
  }

  /** Changes the file in place, so that its other names (hard links) see the change too, as they do at the source. */
  async #patchFile(
    at: string,
    full: Buffer,
    entry: Extract<NewEntry, { kind: "patch" }>,
    body: AsyncIterable<Uint8Array>,
  ): Promise<void> {
    if (statEntry(full)?.isFile() !== true) {
      const shown = fromByteString(at);
      throw new GodwitError("corrupt", `cannot change '${shown}': it is not a file on this host`);
    }
    const descriptor = openSync(full, constants.O_WRONLY | constants.O_NOFOLLOW | constants.O_NONBLOCK);
    using opened = new DisposableStack();
    opened.adopt(descriptor, closeSync);
    ftruncateSync(descriptor, entry.sizeBytes);
    for (const { offset, length } of entry.cleared) await clear(descriptor, offset, length);
    await this.#writeContent(descriptor, entry, body);
  }

  async #writeFile(
    full: Buffer,
    entry: Extract<NewEntry, { kind: "file" }>,
    body: AsyncIterable<Uint8Array>,
  ): Promise<void> {
    const flags = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL | constants.O_NOFOLLOW;
    using opened = new DisposableStack();
    await this.#writeContent(opened.adopt(openSync(full, flags, 0o600), closeSync), entry, body);
  }

  async #writeContent(
    descriptor: number,
    entry: Extract<NewEntry, { kind: "file" | "patch" }>,
    body: AsyncIterable<Uint8Array>,
  ): Promise<void> {
    const cursor = new SegmentCursor(entry.segments);
    for await (const piece of body) {
      for (let offset = 0; offset < piece.byteLength;) {
        const { position, length } = cursor.take(piece.byteLength - offset);
        await writeFully(descriptor, piece.subarray(offset, offset + length), position);
        offset += length;
      }
      this.bytes += piece.byteLength;
      await this.#unsynced?.wrote(descriptor, piece.byteLength);
    }
    if (!cursor.done) throw new GodwitError("corrupt", "a file in the tar stream is shorter than announced");
    ftruncateSync(descriptor, entry.sizeBytes);
    // Set the owner first, because changing it removes setuid bits and capabilities.
    fchownSync(descriptor, entry.uid, entry.gid);
    fchmodSync(descriptor, entry.mode);
  }
}

const ZEROS = Buffer.alloc(64 * 1024);

async function clear(descriptor: number, offset: number, length: number): Promise<void> {
  if (punchHole(descriptor, offset, length)) return;
  for (let done = 0; done < length;) {
    const part = ZEROS.subarray(0, Math.min(ZEROS.byteLength, length - done));
    await writeFully(descriptor, part, offset + done);
    done += part.byteLength;
  }
}

/** Tells where in a sparse file the next bytes of its body belong. */
class SegmentCursor {
  readonly #segments: readonly Segment[];
  #index = 0;
  #within = 0;

  constructor(segments: readonly Segment[]) {
    this.#segments = segments;
  }

  get done(): boolean {
    return this.#index >= this.#segments.length;
  }

  take(maximum: number): { position: number; length: number } {
    const segment = this.#segments[this.#index];
    if (segment === undefined)
      throw new GodwitError("corrupt", "a file in the tar stream is longer than announced");
    const position = segment.offset + this.#within;
    const length = Math.min(maximum, segment.length - this.#within);
    this.#within += length;
    if (this.#within === segment.length) {
      this.#index++;
      this.#within = 0;
    }
    return { position, length };
  }
}

async function writeFully(descriptor: number, bytes: Uint8Array, position: number): Promise<void> {
  for (let done = 0; done < bytes.byteLength;) {
    const left = bytes.byteLength - done;
    done +=
      left <= SYNC_WRITE_BYTES
        ? writeSync(descriptor, bytes, done, left, position + done)
        : (await writeAsync(descriptor, bytes, done, left, position + done)).bytesWritten;
  }
}
