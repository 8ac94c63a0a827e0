/** Computes digests of all entries in a tree of files, by reading every one of them. */

import { type BigIntStats, closeSync, constants, lstatSync, readdirSync, readlinkSync } from "node:fs";
import { crc32 } from "node:zlib";

import type { FileDigest } from "../../../proto/gen/godwit/v1/stream.ts";
import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { isBtrfs, storedModifiedNs } from "../../native/btrfs.ts";
import { syncFileSystemAt } from "../../native/files.ts";
import { readAttributes } from "../../runtime/layer/attributes.ts";
import { MODIFIED } from "./differences.ts";
import { PageSummer } from "./page-sums.ts";
import { openAtOnce } from "../../native/read-inside.ts";

export interface TreeToDigest {
  /** Folder on this host. */
  readonly folder: string;
  /** Path in the container, without a slash at its end. */
  readonly place: string;
  /** Whether it is in a volume or under a quota: a file system that the container can fill. */
  readonly hasOwnDisk?: boolean;
}

/** Paths are byte strings here, because names need not be UTF-8. */
const bytesOf = (path: string): Buffer => Buffer.from(path, "latin1");

/** Returns the digests in an order that depends only on the names. */
export async function digestFiles(
  trees: readonly TreeToDigest[],
  signal: AbortSignal,
  sync = syncFileSystemAt,
): Promise<FileDigest[]> {
  const digests: FileDigest[] = [];
  const [summer, turn] = [new PageSummer(signal), fairTurns(signal)];
  for (const tree of trees) {
    const [folder, place] = [tree.folder, tree.place].map((path) => Buffer.from(path).toString("latin1"));
    const btrfs = tree.hasOwnDisk && isBtrfs(tree.folder) ? lstatSync(tree.folder).dev : undefined;
    // Without this, a stored time may be one that the container has replaced.
    if (btrfs !== undefined) await sync(tree.folder);
    const firstNames = new Map<bigint, string>();
    const pending = [""];
    for (let path = pending.pop(); path !== undefined; path = pending.pop()) {
      await turn();
      const full = bytesOf(`${folder}${path || "/"}`);
      const stats = lstatSync(full, { bigint: true });
      const facts = factsOf(full, stats);
      // A write that a full btrfs refuses changes the file's time only in memory. The stored time is as right: snapshots
      // have it, and the file gets it back when the kernel evicts its inode.
      if (stats.isFile() && Number(stats.dev) === btrfs)
        facts[MODIFIED] = [...new Set([stats.mtimeNs, storedModifiedNs(tree.folder, stats.ino)])].join(" ");
      if (stats.isDirectory())
        for (const name of readdirSync(full, "latin1").sort().reverse()) pending.push(`${path}/${name}`);
      else if (stats.isFile()) {
        const firstName = firstNames.get(stats.ino);
        if (stats.nlink > 1n && firstName === undefined) firstNames.set(stats.ino, path);
        if (firstName === undefined) facts["content"] = await contentOf(full, Number(stats.size), summer);
        else facts["hard links"] = firstName;
      }
      digests.push({ path: bytesOf(`${place}${path}` || "/"), facts });
    }
  }
  return digests;
}

/** Leaves out what cannot be the same on two hosts: inode numbers, and the times of change and access. */
function factsOf(path: Buffer, stats: BigIntStats): Record<string, string> {
  // Overlayfs marks a deleted file with the device 0/0, and makes all such marks links of one inode.
  if (stats.isCharacterDevice() && stats.rdev === 0n) return { type: "deleted" };
  const attributes = [...readAttributes(path)].map(([name, value]) => `${name}=${crc32(value)}`);
  return {
    type: `${stats.mode & BigInt(constants.S_IFMT)} ${stats.rdev}`,
    mode: (stats.mode & 0o7777n).toString(8),
    owner: `${stats.uid}:${stats.gid}`,
    ...(stats.isFile() && { size: String(stats.size) }),
    ...(stats.isSymbolicLink() && { target: readlinkSync(path, "latin1") }),
    [MODIFIED]: String(stats.mtimeNs),
    attributes: attributes.sort().join(" "),
  };
}

async function contentOf(path: Buffer, size: number, summer: PageSummer): Promise<string> {
  using opened = new DisposableStack();
  const flags = constants.O_RDONLY | constants.O_NOATIME | constants.O_NOFOLLOW;
  const { pages, sums } = await summer.ofFile(opened.adopt(openAtOnce(path, flags), closeSync), {
    start: 0,
    end: size,
  });
  return `${crc32(Float64Array.from(pages))} ${crc32(Uint32Array.from(sums))}`;
}
