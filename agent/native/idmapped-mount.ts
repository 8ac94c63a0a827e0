/** Mounts that show the owners of files shifted into a user namespace (Linux 5.12; below an overlay, 5.19). */

import { closeSync } from "node:fs";

import { failed } from "./errno.ts";
import { syscall } from "./system-call.ts";
import { AT_FDCWD } from "./kernel-constants.ts";

/** The numbers of these system calls are the same on every architecture. */
const SYS_OPEN_TREE = 428;
const SYS_MOVE_MOUNT = 429;
const SYS_MOUNT_SETATTR = 442;
const AT_EMPTY_PATH = 0x1000;
const OPEN_TREE_CLONE = 1;
const OPEN_TREE_CLOEXEC = 0x8_0000;
const MOVE_MOUNT_F_EMPTY_PATH = 4;
const MOUNT_ATTR_RDONLY = 1n;
const MOUNT_ATTR_IDMAP = 0x10_0000n;

/**
 * Mounts a folder at `target`, where a file of user N belongs to the namespace's user N.
 * @param userNamespace An open descriptor of the namespace.
 */
export function mountIdmapped(
  source: string,
  target: string,
  userNamespace: number,
  isWritable = false,
): void {
  const tree = Number(
    syscall(SYS_OPEN_TREE, "int", AT_FDCWD, "str", source, "uint", OPEN_TREE_CLONE | OPEN_TREE_CLOEXEC),
  );
  if (tree < 0) throw failed(`open_tree ${source}`);
  try {
    // This is a struct mount_attr: flags to set, flags to clear, propagation, user namespace.
    const how = Buffer.from(
      BigUint64Array.of(
        MOUNT_ATTR_IDMAP | (isWritable ? 0n : MOUNT_ATTR_RDONLY),
        0n,
        0n,
        BigInt(userNamespace),
      ).buffer,
    );
    const itself = ["int", tree, "str", ""] as const;
    if (
      Number(
        syscall(SYS_MOUNT_SETATTR, ...itself, "uint", AT_EMPTY_PATH, "void *", how, "size_t", how.length),
      ) < 0
    )
      throw failed(`idmapped mount of ${source}`);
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
