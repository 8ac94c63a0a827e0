/**
 * The messages in CRIU's files up to version 4.3 (its images/*.proto). Fields with a name are checked. The
 * numbers after them are all other fields that exist: they hold what a process could set itself, or what
 * concerns only the container.
 */

import {
  bytes,
  type ContentOf,
  inside,
  many,
  message,
  numbers,
  sint32,
  text,
  uint32,
  uint64,
} from "./strict-message.ts";

const upTo = (last: number): number[] => Array.from({ length: last }, (_, index) => index + 1);
/** A message whose fields are not checked, except that it may have no others. */
const plain = (last: number): ReturnType<typeof message<Record<never, never>>> => message({}, upTo(last));

/**
 * Namespaces of a process: equal numbers mean the same namespace. Fields 1 to 4: memory, files, folders and signals.
 */
export const KernelIds = message(
  {
    pid: uint32(5),
    net: uint32(6),
    ipc: uint32(7),
    uts: uint32(8),
    mnt: uint32(9),
    user: uint32(10),
    cgroup: uint32(11),
    time: uint32(12),
  },
  upTo(4),
);
export type KernelIds = ContentOf<typeof KernelIds>;

/**
 * Fields 2 and 4: how files are divided; 5: a cgroup; 6: the security module; 8: time of the dump; 9 and 13:
 * needed only for dumps.
 */
export const Inventory = message(
  {
    version: uint32(1),
    hostIds: inside(3, KernelIds),
    closesTcp: uint32(10),
    networkLock: uint32(11),
    plugins: inside(12, message({ names: many(text(12)) })),
    allowsProbes: uint32(14),
    compression: uint32(15),
  },
  [2, 4, 5, 6, 8, 9, 13],
);
export type Inventory = ContentOf<typeof Inventory>;

/** Fields 3 and 4: process group and session. */
export const Process = message({ pid: uint32(1), parent: uint32(2), threads: many(uint32(5)) }, [3, 4]);
export type Process = ContentOf<typeof Process>;

/** Fields 1 to 8 and 14: users and groups; 13: securebits, which give a process no capability that it lacks. */
const Credentials = message(
  {
    inheritable: many(uint32(9)),
    permitted: many(uint32(10)),
    effective: many(uint32(11)),
    bounding: many(uint32(12)),
    label: text(15),
    socketLabel: text(16),
    apparmor: bytes(17),
    noNewPrivileges: uint32(18),
    ambient: many(uint32(19)),
  },
  [...upTo(8), 13, 14],
);
export type Credentials = ContentOf<typeof Credentials>;

/** The limits of each resource, listed at the kernel's number for it. Field 1 is the soft limit. */
const Limits = message({ limits: many(inside(1, message({ hard: uint64(2) }, [1]))) });

/** Field 1: the architecture; 2: registers. Only the first thread of a process has a `task`. */
export const Core = message(
  {
    task: inside(
      3,
      message(
        {
          state: uint32(1),
          limits: inside(8, Limits),
          oldSeccompMode: uint32(11),
          oldSeccompFilter: uint32(12),
        },
        [2, 3, 4, 5, 6, 7, 9, 10, 13, 14, 15, 18, 20, 21, 22],
      ),
    ),
    thread: inside(
      5,
      message(
        {
          schedulingPolicy: uint32(4),
          credentials: inside(10, Credentials),
          seccompMode: uint32(11),
          seccompFilter: uint32(12),
        },
        [1, 2, 3, 5, 6, 7, 8, 9, 13, 14, 15, 16, 17],
      ),
    ),
  },
  [1, 2, 4],
);
export type Core = ContentOf<typeof Core>;

export const SeccompFilters = message({
  filters: many(inside(1, message({ program: bytes(1), previous: uint32(2), flags: uint32(3) }))),
});
export type SeccompFilter = ContentOf<typeof SeccompFilters>["filters"][number];

/**
 * Fields 3 and 4: which part of which file is mapped; 8: not used; 9: advice to the kernel; 10: how the file
 * was opened.
 */
const Mapping = numbers([64, 64, 64, 64, 32, 32, 32], [8, 9, 10], (field) => ({
  start: field[1],
  end: field[2],
  offset: field[3],
  file: field[4],
  access: field[5],
  flags: field[6],
  status: field[7],
}));
export type Mapping = ContentOf<typeof Mapping>;

/**
 * Fields 1 to 11: where the parts of the program begin and end; 13: the auxiliary vector from the kernel; 16:
 * asynchronous I/O; 17: huge pages.
 */
export const Memory = message(
  { program: uint32(12), mappings: many(inside(14, Mapping)), dumpable: uint32(15) },
  [...upTo(11), 13, 16, 17],
);
export type Memory = ContentOf<typeof Memory>;

export const MountEntry = message(
  {
    type: uint32(1),
    id: uint32(2),
    device: uint32(3),
    parent: uint32(4),
    flags: uint32(5),
    root: text(6),
    path: text(7),
    source: text(8),
    options: text(9),
    shared: uint32(10),
    master: uint32(11),
    byPlugin: uint32(12),
    isExternal: uint32(13),
    typeName: text(14),
    isShared: uint32(15),
    isDeleted: uint32(16),
    externalKey: text(18),
  },
  [17],
);
export type MountEntry = ContentOf<typeof MountEntry>;

export const Network = message({ externalKey: text(8) });

/** Fields 2 to 4: how the file was opened; 5: who gets its signals; 8 and 11 to 14: how CRIU recognises the file. */
const RegularFile = message({ name: text(6), mount: sint32(7), isExternal: uint32(9), mode: uint32(10) }, [
  ...upTo(5),
  8,
  11,
  12,
  13,
  14,
]);
const SocketOptions = plain(25);
const UnixSocket = message(
  { origin: uint32(6), options: inside(10, SocketOptions), network: uint32(16) },
  [1, 2, 3, 4, 5, 7, 8, 9, 11, 12, 13, 14, 15, 17],
);
const InternetSocket = message(
  { type: uint32(4), options: inside(14, SocketOptions), network: uint32(18) },
  [1, 2, 3, 5, 6, 7, 8, 9, 10, 11, 12, 13, 15, 16, 17, 19, 20, 21],
);
const NetlinkSocket = message(
  { options: inside(12, SocketOptions), network: uint32(13) },
  [1, 2, 3, 4, 6, 7, 8, 9, 10, 11],
);
const PacketSocket = message(
  { options: inside(7, SocketOptions), receiveRing: bytes(18), sendRing: bytes(19), network: uint32(20) },
  [...upTo(6), ...upTo(17).slice(7)],
);

/** An open file, socket or the like. Kinds that are read as bytes are never accepted. */
export const OpenFile = message({
  type: uint32(1),
  id: uint32(2),
  regular: inside(3, RegularFile),
  internet: inside(4, InternetSocket),
  namespace: inside(5, message({ id: uint32(2) }, [1, 3, 4])),
  packet: inside(6, PacketSocket),
  netlink: inside(7, NetlinkSocket),
  eventfd: inside(8, plain(4)),
  epoll: inside(9, plain(4)),
  signalfd: inside(10, plain(4)),
  tunnel: bytes(11),
  timerfd: inside(12, plain(10)),
  inotify: inside(13, plain(5)),
  fanotify: bytes(14),
  external: bytes(15),
  unix: inside(16, UnixSocket),
  fifo: inside(17, plain(4)),
  pipe: inside(18, plain(6)),
  terminal: inside(19, plain(6)),
  memory: inside(20, plain(5)),
  bpf: bytes(21),
  process: inside(22, plain(5)),
});
export type OpenFile = ContentOf<typeof OpenFile>;

/** How a deleted file is restored. */
export const Remap = message({ file: uint32(1), source: uint32(2), kind: uint32(3) });
export type Remap = ContentOf<typeof Remap>;

/** A deleted file. Its content follows the message, in chunks or in one piece. */
export const DeletedFile = message({ mode: uint32(3), device: uint32(6) }, [1, 2, 4, 5, 7, 8, 9, 10, 11]);

export const Terminal = message({ type: uint32(2) }, [1, ...upTo(16).slice(2)]);
export const FileDescriptor = plain(5);
export const Folders = plain(3);
export const HostName = plain(2);
/** These are never applied: see agent/c/criu/corrections/namespaces.c. Field 3, the rules of binfmt_misc, would be, and is refused. */
export const IdMaps = plain(2);
export const Clocks = plain(2);
export const IpcSettings = plain(17);
export const MemoryFile = plain(9);
