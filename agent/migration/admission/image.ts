/** Reads the files of a CRIU dump, each in the format that its name implies. Pure. */

import { CORE_MAGIC } from "../../criu/dump-files/image-entries.ts";
import { GodwitError } from "../../../shared/error.ts";
import {
  Clocks,
  Core,
  DeletedFile,
  FileDescriptor,
  Folders,
  HostName,
  IdMaps,
  Inventory,
  IpcSettings,
  KernelIds,
  Memory,
  MemoryFile,
  MountEntry,
  Network,
  OpenFile,
  Process,
  Remap,
  SeccompFilters,
  Terminal,
} from "./criu-messages.ts";
import { refuse } from "../refusal.ts";
import { type ContentOf, type Message, readMessage } from "./strict-message.ts";

interface Kind<T> {
  /** The second magic number in the file. The first one is the same in all files. */
  readonly magic: number;
  readonly message: Message<T>;
  /** Number of messages; "first" means that other content follows the first one. */
  readonly count: "one" | "many" | "first";
}

const one = <T>(magic: number, message: Message<T>): Kind<T> => ({ magic, message, count: "one" });
const many = <T>(magic: number, message: Message<T>): Kind<T> => ({ magic, message, count: "many" });

/**
 * Kinds of files by their name without number and ".img". The magic numbers are those in CRIU's criu/include/magic.h.
 */
const KINDS = {
  core: one(CORE_MAGIC, Core),
  fdinfo: many(0x5621_3732, FileDescriptor),
  files: many(0x5630_3138, OpenFile),
  fs: one(0x5140_3912, Folders),
  "ghost-file": { magic: 0x5258_3605, message: DeletedFile, count: "first" },
  ids: one(0x5443_2030, KernelIds),
  "ipcns-var": one(0x5311_5007, IpcSettings),
  memfd: many(0x4845_3499, MemoryFile),
  mm: one(0x5749_2820, Memory),
  mountpoints: many(0x5556_3928, MountEntry),
  netns: one(0x5593_3752, Network),
  pstree: many(0x5027_3030, Process),
  "remap-fpath": many(0x5913_3954, Remap),
  seccomp: one(0x6441_3049, SeccompFilters),
  timens: one(0x4311_4433, Clocks),
  "tty-info": many(0x5945_3036, Terminal),
  userns: one(0x5547_4906, IdMaps),
  utsns: one(0x5447_3203, HostName),
} satisfies Record<string, Kind<unknown>>;
type Kinds = typeof KINDS;

/**
 * Files that are not checked: their data goes only into pipes, sockets and shared memory of the container, or
 * describes locks on its own files.
 */
const CONTENT = new Set([
  "fifo-data",
  "filelocks",
  "ipcns-msg",
  "ipcns-sem",
  "ipcns-shm",
  "pipes-data",
  "sk-queues",
  "tcp-stream",
  "tty-data",
]);

const COMMON_MAGIC = 0x5456_4319;
const INVENTORY = "inventory.img";
const INVENTORY_MAGIC = 0x5831_3116;

/** The container's state by the kind of file, and then by the number in the file's name ("" if it has none). */
export type Image = {
  readonly [Name in keyof Kinds]: ReadonlyMap<string, readonly ContentOf<Kinds[Name]["message"]>[]>;
} & { readonly inventory: Inventory };

const isNamed = (kind: string): kind is keyof Kinds => Object.hasOwn(KINDS, kind);

/** Splits a file's name: "tcp-stream-5a3.img" has the kind "tcp-stream" and the number "5a3". */
function partsOf(name: string): { readonly kind: string; readonly number: string } | undefined {
  const [, stem] = /^([a-z]+(?:-[0-9a-z]+)*)\.img$/.exec(name) ?? [];
  if (stem === undefined) return undefined;
  if (isNamed(stem) || CONTENT.has(stem)) return { kind: stem, number: "" };
  const dash = stem.lastIndexOf("-");
  return { kind: stem.slice(0, dash), number: stem.slice(dash + 1) };
}

/** Returns whether a source may send a file of this name as a part of CRIU's dump. */
export function isImageFile(name: string): boolean {
  const parts = partsOf(name);
  return name === INVENTORY || (parts !== undefined && (isNamed(parts.kind) || CONTENT.has(parts.kind)));
}

/**
 * Returns the messages in a file, or undefined for one that is not checked.
 * @throws GodwitError `refused` when there is anything unknown
 */
function messagesIn(
  name: string,
  read: (name: string) => Uint8Array,
  passesUnknown: boolean,
): unknown[] | undefined {
  const kind = partsOf(name)?.kind ?? name;
  if (name === INVENTORY || CONTENT.has(kind)) return undefined;
  if (!isNamed(kind)) refuse(`unexpected file '${name}'`);
  return within(name, () => messagesOf(KINDS[kind], read(name), passesUnknown));
}

/**
 * @param names files of the dump
 * @param read returns the content of a file
 * @param passesUnknown whether unknown fields are accepted
 * @throws GodwitError `refused` when there is anything unknown
 */
export function readImage(
  names: Iterable<string>,
  read: (name: string) => Uint8Array,
  passesUnknown = false,
): Image {
  const found = Object.fromEntries(Object.keys(KINDS).map((kind) => [kind, new Map<string, unknown[]>()]));
  for (const name of names) {
    const { kind, number } = partsOf(name) ?? { kind: name, number: "" };
    const messages = messagesIn(name, read, passesUnknown);
    if (messages !== undefined) found[kind]?.set(number, messages);
  }
  const [inventory] = within(INVENTORY, () => entriesOf(read(INVENTORY), [INVENTORY_MAGIC], "one"));
  return {
    ...(found as unknown as Omit<Image, "inventory">),
    inventory: within(INVENTORY, () => readMessage(Inventory, inventory ?? new Uint8Array(0), passesUnknown)),
  };
}

/** Adds the name of the file to errors. */
function within<T>(name: string, act: () => T): T {
  try {
    return act();
  } catch (error) {
    if (!(error instanceof GodwitError)) throw error;
    return refuse(`in '${name}': ${error.message}`);
  }
}

const messagesOf = (
  { count, magic, message }: Kind<unknown>,
  file: Uint8Array,
  passesUnknown: boolean,
): unknown[] =>
  entriesOf(file, [COMMON_MAGIC, magic], count).map((entry) => readMessage(message, entry, passesUnknown));

/** Splits a file into its messages. Each one is preceded by its length. */
function entriesOf(file: Uint8Array, magic: readonly number[], count: Kind<unknown>["count"]): Uint8Array[] {
  const view = new DataView(file.buffer, file.byteOffset, file.byteLength);
  let at = magic.length * 4;
  if (file.byteLength < at || magic.some((word, index) => view.getUint32(index * 4, true) !== word))
    return refuse("wrong magic number");
  const entries: Uint8Array[] = [];
  while (at < file.byteLength && (count !== "first" || entries.length === 0)) {
    const start = at + 4;
    at = start > file.byteLength ? Infinity : start + view.getUint32(at, true);
    if (at > file.byteLength) return refuse("truncated message");
    entries.push(file.subarray(start, at));
  }
  if (count !== "many" && entries.length !== 1) return refuse(`${entries.length} messages instead of one`);
  return entries;
}
