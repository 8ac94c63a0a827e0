/** Stats many files in one folder, without Node's cost of a path and an object for each. For x86_64. */

import { constants } from "node:fs";

import koffi from "koffi";

import { AT_SYMLINK_NOFOLLOW, NAME_MAX } from "../../shared/linux/kernel-constants.ts";
import { BLOCK_BYTES } from "./files.ts";
import { addressOf } from "./sockets.ts";

const fstatat = koffi
  .load("libc.so.6")
  .func("int fstatat(int folder, uintptr_t name, uintptr_t status, int flags)");

/** Size of struct stat, and the offsets of its fields, in 64-bit words. A time is seconds, then nanoseconds. */
const [WORDS, INODE, MODE, SIZE, BLOCKS, MODIFIED, CHANGED] = [18, 1, 3, 6, 8, 11, 13];
const NS_A_SECOND = 1_000_000_000n;

const nameBytes = Buffer.allocUnsafeSlow(NAME_MAX + 1);
const statusBytes = Buffer.allocUnsafeSlow(WORDS * 8);
const status = new BigInt64Array(statusBytes.buffer, statusBytes.byteOffset, WORDS);
const [nameAddress, statusAddress] = [addressOf(nameBytes), addressOf(statusBytes)];

interface ExpectedStatus {
  readonly inode: bigint;
  readonly sizeBytes: number;
  readonly mtimeNs: bigint;
  readonly ctimeNs: bigint;
}

const timeAt = (word: number): bigint => (status[word] ?? 0n) * NS_A_SECOND + (status[word + 1] ?? 0n);

function ask(folder: number, name: string): boolean {
  if (name.length > NAME_MAX) return false;
  for (let at = 0; at < name.length; at += 1) nameBytes[at] = name.charCodeAt(at);
  nameBytes[name.length] = 0;
  return fstatat(folder, nameAddress, statusAddress, AT_SYMLINK_NOFOLLOW) === 0;
}

interface FileSize {
  readonly inode: bigint;
  readonly sizeBytes: number;
  /** This is the size without the holes. */
  readonly heldBytes: number;
}

/** Returns undefined unless the entry of the open folder is a regular file. */
export function sizeOfFile(folder: number, name: string): FileSize | undefined {
  if (!ask(folder, name) || (statusBytes.readUInt32LE(8 * MODE) & constants.S_IFMT) !== constants.S_IFREG)
    return undefined;
  const sizeBytes = Number(status[SIZE]);
  const heldBytes = Math.min(sizeBytes, Number(status[BLOCKS]) * BLOCK_BYTES);
  return { inode: status[INODE] ?? 0n, sizeBytes, heldBytes };
}

/**
 * Tells whether an entry of an open folder has this status. Any error means no. Does not follow a symbolic link.
 *
 * @param name a byte string (latin1) from a listing of the folder
 */
export function hasStatus(folder: number, name: string, expected: ExpectedStatus): boolean {
  return (
    ask(folder, name) &&
    status[INODE] === expected.inode &&
    timeAt(CHANGED) === expected.ctimeNs &&
    timeAt(MODIFIED) === expected.mtimeNs &&
    Number(status[SIZE]) === expected.sizeBytes
  );
}
