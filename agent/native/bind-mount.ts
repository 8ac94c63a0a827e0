/**
 * Bind mounts that are fully configured before they are attached. An idmapped one shows the owners of files shifted
 * into a user namespace (Linux 5.12; below an overlay, 5.19).
 */

import { closeSync, mkdirSync, statSync, writeFileSync } from "node:fs";
import { basename } from "node:path";

import { failed } from "../../shared/linux/errno.ts";
import { syscall } from "../../shared/linux/system-call.ts";
import { AT_FDCWD } from "../../shared/linux/kernel-constants.ts";
import { mount, MountFlag } from "../../shared/linux/process.ts";

/** The numbers of these system calls are the same on every architecture. */
const SYS_OPEN_TREE = 428;
const SYS_MOVE_MOUNT = 429;
const SYS_MOUNT_SETATTR = 442;
const AT_EMPTY_PATH = 0x1000;
const OPEN_TREE_CLONE = 1;
const OPEN_TREE_CLOEXEC = 0x8_0000;
const MOVE_MOUNT_F_EMPTY_PATH = 4;
const AT_RECURSIVE = 0x8000;
const MOUNT_ATTR_RDONLY = 1n;
const MOUNT_ATTR_NODEV = 4n;
const MOUNT_ATTR_IDMAP = 0x10_0000n;

export interface BindOptions {
  /** An open descriptor of a user namespace. A file of user N then belongs to the namespace's user N. */
  readonly userNamespace?: number | undefined;
  readonly isReadOnly?: boolean;
  /** Includes the mounts below the source. They get the same settings, and nodev. */
  readonly isRecursive?: boolean;
}

/** Mounts a folder or a file at `target`. Later mounts and unmounts at either place do not reach the other. */
export function bindMount(
  source: string,
  target: string,
  { isReadOnly = false, isRecursive = false, userNamespace }: BindOptions,
): void {
  const depth = isRecursive ? AT_RECURSIVE : 0;
  const tree = Number(
    syscall(
      SYS_OPEN_TREE,
      "int",
      AT_FDCWD,
      "str",
      source,
      "uint",
      OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC | depth,
    ),
  );
  if (tree < 0) throw failed(`open_tree ${source}`);
  try {
    const flags =
      (userNamespace === undefined ? 0n : MOUNT_ATTR_IDMAP) |
      (isReadOnly ? MOUNT_ATTR_RDONLY : 0n) |
      (isRecursive ? MOUNT_ATTR_NODEV : 0n);
    // This is a struct mount_attr: flags to set, flags to clear, propagation, user namespace.
    const how = Buffer.from(
      BigUint64Array.of(flags, 0n, BigInt(MountFlag.private), BigInt(userNamespace ?? 0)).buffer,
    );
    const itself = ["int", tree, "str", ""] as const;
    if (
      Number(
        syscall(
          SYS_MOUNT_SETATTR,
          ...itself,
          "uint",
          AT_EMPTY_PATH | depth,
          "void *",
          how,
          "size_t",
          how.length,
        ),
      ) < 0
    )
      throw failed(`${userNamespace === undefined ? "bind" : "idmapped"} mount of ${source}`);
    if (
      Number(
        syscall(SYS_MOVE_MOUNT, ...itself, "int", AT_FDCWD, "str", target, "uint", MOVE_MOUNT_F_EMPTY_PATH),
      ) < 0
    )
      throw failed(`move_mount to ${target}`);
  } finally {
    closeSync(tree);
  }
}

/** Names the folder in which the root user of a container's user namespace can reach its mounts. */
export interface Staging {
  readonly staging: string;
}

export const stagedPath = ({ staging }: Staging, folder: string): string => `${staging}/${basename(folder)}`;

/** Bind-mounts one of the container's folders or files at its `stagedPath`; recursively if `hasMounts` is set. */
export function stage(paths: Staging, folder: string, hasMounts = false): void {
  const target = stagedPath(paths, folder);
  const isFile = statSync(folder).isFile();
  if (isFile) writeFileSync(target, "");
  else mkdirSync(target, { recursive: true, mode: 0o700 });
  mount(folder, target, null, MountFlag.bind | (hasMounts ? MountFlag.recursive : 0));
  // On hosts with systemd the new mount would be a shared peer of the first, and propagate mounts to it.
  mount("none", target, null, MountFlag.private);
}
