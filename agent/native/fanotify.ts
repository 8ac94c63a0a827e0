/** Watches which files change on a whole file system (fanotify(7), Linux 5.9). */

import { close, closeSync, constants } from "node:fs";
import { constants as system } from "node:os";

import koffi from "koffi";

import { failed } from "../../shared/linux/errno.ts";
import { AT_FDCWD } from "../../shared/linux/kernel-constants.ts";

const libc = koffi.load("libc.so.6");
const fanotify_init = libc.func("int fanotify_init(unsigned int flags, unsigned int open_flags)");
const fanotify_mark = libc.func(
  "int fanotify_mark(int group, unsigned int flags, uint64_t mask, int folder, const char *path)",
);
const read = libc.func("intptr_t read(int group, void *events, size_t bytes)");

const Init = { closeOnExec: 1, nonBlocking: 2, reportFile: 0x200, reportFolderAndName: 0xc00 } as const;
const ADD_FILE_SYSTEM = 0x101;
/** MODIFY, ATTRIB and CLOSE_WRITE. */
const FILE_EVENTS = 0xe;
/** MOVED_FROM, MOVED_TO, CREATE and DELETE. */
const NAME_EVENTS = 0x3c0;
const OVERFLOW = 0x4000;
const ALSO_FOLDERS = 0x4000_0000;
const FOLDER_AND_NAME = 2;
/** Offsets in struct fanotify_event_metadata, and in the records that follow it. */
const Event = { length: 0, headerLength: 6, mask: 8 } as const;
const Info = { type: 0, length: 2, handleLength: 12, handleType: 16, handle: 20 } as const;

export interface FileEvents {
  /** The file's content or metadata has changed, or its last writer has closed and unmapped it. */
  touched(inode: bigint): void;
  /** A name has appeared in the folder or gone from it. It is a byte string (latin1). */
  named(folder: bigint, name: string): void;
  /** Events were dropped. */
  lost(): void;
}

/** Returns the inode number in a file handle of ext4, XFS, btrfs or tmpfs. */
function inodeIn(type: number, handle: Buffer): bigint | undefined {
  if (type === 1 && handle.length === 8) return BigInt(handle.readUInt32LE(0));
  if (type === 1 && handle.length === 12) return handle.readBigUInt64LE(4);
  return type === 0x81 || type === 0x4d ? handle.readBigUInt64LE(0) : undefined;
}

function decode(event: Buffer, to: FileEvents): void {
  const mask = event.readUInt32LE(Event.mask);
  let at = event.readUInt16LE(Event.headerLength);
  if ((mask & OVERFLOW) !== 0 || at === event.length) return to.lost();
  for (; at < event.length; at += event.readUInt16LE(at + Info.length)) {
    const end = at + Info.handle + event.readUInt32LE(at + Info.handleLength);
    const inode = inodeIn(event.readInt32LE(at + Info.handleType), event.subarray(at + Info.handle, end));
    if (inode === undefined) return to.lost();
    const name =
      event[at + Info.type] === FOLDER_AND_NAME ? event.toString("latin1", end, event.indexOf(0, end)) : ".";
    // A file's own events also carry the name by which it was opened, which it may not have any more.
    if (name === ".") to.touched(inode);
    else if ((mask & NAME_EVENTS) !== 0) to.named(inode, name);
  }
}

const events = Buffer.allocUnsafeSlow(64 * 1024);

export class FileSystemWatch implements Disposable {
  #group: number;

  /** @throws when the kernel or the folder's file system cannot do it. */
  constructor(folder: string) {
    const flags = Init.closeOnExec | Init.nonBlocking | Init.reportFile | Init.reportFolderAndName;
    this.#group = Number(fanotify_init(flags, constants.O_RDONLY));
    if (this.#group < 0) throw failed("fanotify_init");
    if (
      fanotify_mark(
        this.#group,
        ADD_FILE_SYSTEM,
        FILE_EVENTS | NAME_EVENTS | ALSO_FOLDERS,
        AT_FDCWD,
        folder,
      ) === 0
    )
      return;
    const error = failed("fanotify_mark");
    closeSync(this.#group);
    throw error;
  }

  /** Reports all queued events. If they come faster than they are read, it reports a loss. */
  read(to: FileEvents): void {
    for (let reads = 0; reads < MAX_READS; reads += 1) {
      const length = this.#readSome();
      for (let at = 0; at < length; at += events.readUInt32LE(at + Event.length))
        decode(events.subarray(at, at + events.readUInt32LE(at + Event.length)), to);
      if (length < events.length / 2) return;
    }
    to.lost();
  }

  #readSome(): number {
    // Usually there is nothing to read, and Node's readSync would then throw an exception.
    const length = Number(read(this.#group, events, events.length));
    if (length < 0 && koffi.errno() !== system.errno.EAGAIN) throw failed("read");
    return Math.max(0, length);
  }

  [Symbol.dispose](): void {
    // Close asynchronously, because the kernel waits for an RCU grace period.
    if (this.#group >= 0) close(this.#group, () => undefined);
    this.#group = -1;
  }
}

/** This is several times what the kernel queues by default. */
const MAX_READS = 128;
