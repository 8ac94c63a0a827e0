/**
 * Decodes a dump into values that can be compared with those of another host. It does not use CRIU's schemas, so no
 * field can be forgotten: a path has the numbers of the fields, which criu/images/*.proto explains.
 */

import { existsSync, readdirSync, readFileSync } from "node:fs";

import { BinaryReader, WireType } from "@bufbuild/protobuf/wire";

type Value = string | Message;
type Message = Map<number, Value[]>;

const HEAD_BYTES = 8;

/** These fields differ although nothing is wrong. Each is named by its kind of file and its path there. */
const LEFT_OUT = new Set([
  // CRIU's own numbers for files and cgroups depend on the order in which it finds the processes.
  ..."files.2 files.3.1 files.4.1 files.9.1 files.18.1 files.20.1 files.9.4.3 core.5.16".split(" "),
  // Each host has its own numbers for mounts and devices, and its own disks and folders.
  ..."files.3.7 files.9.4.5 mountpoints.2 mountpoints.3 mountpoints.4 mountpoints.6 mountpoints.9".split(" "),
  // This is the time until a timer expires, and the clock of a connection's timestamps.
  ..."core.3.7.1.3 core.3.7.1.4 tcp-stream.9".split(" "),
  // This is the number of the segment that last told the peer's window. That of a probe is one less.
  "tcp-stream.13",
  // The kernel's flags note whether a task has ever used root's powers, as CRIU does in the tasks that it builds.
  "core.3.4",
]);
/** These are numbers of inodes, of which only matters which are equal. */
const INODES = new Set(["files.4.2", "files.9.4.6", "files.18.2", "memfd.5"]);
/** These name an entry in the list of files. */
const FILES = new Set(["fdinfo.1", "fs.1", "fs.2"]);
/** So do these. CRIU takes any open file of the right name for them, whatever its flags and position. */
const MAPPED_FILES = new Set(["mm.12", "mm.14.4"]);
const Field = { pid: 1, threads: 5, table: 2, file: 1, descriptor: 4, mappings: 14 } as const;
const Mapping = { start: 1, end: 2, offset: 3, file: 4, flags: 6, fileFlags: 10 } as const;
const MAP_SHARED = 1;
const SECCOMP_FILTER = "core.5.12";

function decoded(bytes: Uint8Array): Message {
  const message: Message = new Map();
  for (const reader = new BinaryReader(bytes); reader.pos < reader.len;) {
    const [field, wire] = reader.tag();
    const values = message.get(field) ?? [];
    message.set(field, values);
    if (wire === WireType.Varint) values.push(String(reader.uint64()));
    else if (wire === WireType.LengthDelimited) values.push(partIn(reader.bytes()));
    else if (wire === WireType.Bit32) values.push(String(reader.fixed32()));
    else if (wire === WireType.Bit64) values.push(String(reader.fixed64()));
    else throw new RangeError("not a message");
  }
  return message;
}

/** Nothing in the encoding tells a message from a string, so whatever is not text and parses counts as a message. */
function partIn(part: Uint8Array): Value {
  const text = Buffer.from(part).toString("latin1");
  try {
    return /^[ -~]*$/.test(text) ? text : decoded(part);
  } catch {
    return Buffer.from(part).toString("hex");
  }
}

const textOf = (message: Message | undefined, field: number): string =>
  message?.get(field)?.find((value) => typeof value === "string") ?? "";
const partsOf = (message: Message | undefined, field: number): Message[] =>
  message?.get(field)?.filter((value) => typeof value !== "string") ?? [];
/** Only a regular file has a name, and not a memfd. */
const nameOf = (file: Message | undefined): string => textOf(partsOf(file, 3)[0], 6);
const byField = (field: number) => (a: Message, b: Message) =>
  Number(textOf(a, field)) - Number(textOf(b, field));

class Dump {
  readonly values = new Map<string, string>();
  readonly #folder: string;
  readonly #files: Map<string, Message>;
  readonly #filters: Message[];
  readonly #numbers = new Map<string, number>();

  constructor(folder: string) {
    this.#folder = folder;
    this.#files = new Map(this.#read("files").map((file) => [textOf(file, 2), file]));
    this.#filters = partsOf(this.#read("seccomp")[0], 1);
    for (const process of this.#read("pstree").toSorted(byField(Field.pid))) this.#addProcess(process);
    for (const name of readdirSync(folder)) {
      const kind = /^(mountpoints|netns|utsns|ipcns-var|memfd)\b/.exec(name)?.[1];
      if (kind !== undefined)
        for (const [at, entry] of this.#read(name.replace(".img", "")).entries())
          this.#add(`${kind}[${at}]`, kind, entry);
    }
  }

  #read(name: string): Message[] {
    const path = `${this.#folder}/${name}.img`;
    const file = existsSync(path) ? readFileSync(path) : Buffer.alloc(0);
    const messages = [];
    for (let at = HEAD_BYTES, end; at < file.length; at = end) {
      end = at + 4 + file.readUInt32LE(at);
      const message = decoded(file.subarray(at + 4, end));
      // A connection's queues follow its only message.
      if (name.startsWith("tcp-stream")) return [message.set(0, [file.toString("hex", end)])];
      messages.push(message);
    }
    return messages;
  }

  #addProcess(process: Message): void {
    const pid = textOf(process, Field.pid);
    const [memory] = this.#read(`mm-${pid}`);
    // CRIU lists a random number as the thread of a zombie.
    const threads = (memory === undefined ? [pid] : (process.get(Field.threads) ?? []))
      .map(Number)
      .toSorted((a, b) => a - b);
    this.#add(`process ${pid}`, "pstree", process.set(Field.threads, [threads.join()]));
    for (const tid of threads) this.#add(`thread ${tid}`, "core", this.#read(`core-${tid}`)[0]);
    this.#add(`folders of ${pid}`, "fs", this.#read(`fs-${pid}`)[0]);
    const table = textOf(this.#read(`ids-${pid}`)[0], Field.table);
    for (const entry of this.#read(`fdinfo-${table}`).toSorted(byField(Field.descriptor))) {
      const path = `descriptor ${textOf(entry, Field.descriptor)} of ${pid}`;
      const id = textOf(entry, Field.file);
      this.#add(path, "fdinfo", entry);
      this.values.set(`${path} is open file`, this.#numberOf(`file ${id}`));
      const [socket] = partsOf(this.#files.get(id), 4);
      const stream = `tcp-stream-${Number(textOf(socket, 2)).toString(16)}`;
      this.#add(`connection at ${path}`, "tcp-stream", this.#read(stream)[0]);
    }
    const mappings = partsOf(memory, Field.mappings);
    // Whether its file was opened for writing matters only to a shared mapping.
    for (const mapping of mappings)
      if ((Number(textOf(mapping, Mapping.flags)) & MAP_SHARED) === 0) mapping.delete(Mapping.fileFlags);
    for (const mapping of joined(mappings))
      this.#add(`mapping ${BigInt(textOf(mapping, Mapping.start)).toString(16)} of ${pid}`, "mm.14", mapping);
    memory?.delete(Field.mappings);
    this.#add(`memory of ${pid}`, "mm", memory);
  }

  /** Numbers things in the order in which they are first seen. */
  #numberOf(thing: string): string {
    if (!this.#numbers.has(thing)) this.#numbers.set(thing, this.#numbers.size);
    return String(this.#numbers.get(thing));
  }

  #add(path: string, kind: string, value: Value | undefined): void {
    if (value === undefined || LEFT_OUT.has(kind)) return;
    if (typeof value !== "string") {
      for (const [field, values] of value)
        for (const [at, one] of values.entries())
          this.#add(`${path}.${field}${at === 0 ? "" : `[${at}]`}`, `${kind}.${field}`, one);
    } else if (kind === SECCOMP_FILTER) this.#add(path, "seccomp", this.#filters[Number(value)]);
    else if (FILES.has(kind)) this.#add(path, "files", this.#files.get(value));
    else if (MAPPED_FILES.has(kind) && this.#files.has(value))
      this.values.set(path, nameOf(this.#files.get(value)));
    // Anonymous shared memory has an inode in place of a file.
    else if (INODES.has(kind) || MAPPED_FILES.has(kind))
      this.values.set(path, this.#numberOf(`inode ${value}`));
    else this.values.set(path, value.replace(/^\/dev\/loop\d+$/, "a loop device"));
  }
}

/** Joins neighbours that are alike. Whether the kernel does depends on how and in which order they were made. */
function joined(mappings: readonly Message[]): Message[] {
  const numberOf = (mapping: Message, field: number): bigint => BigInt(textOf(mapping, field));
  const traitsOf = (mapping: Message): string => {
    const isAnonymous = textOf(mapping, Mapping.file) === "0";
    const origin = isAnonymous ? 0 : numberOf(mapping, Mapping.start) - numberOf(mapping, Mapping.offset);
    return JSON.stringify([`${origin}`, ...[...mapping].filter(([field]) => field >= Mapping.file)]);
  };
  const found: Message[] = [];
  for (const mapping of mappings) {
    const last = found.at(-1);
    if (
      textOf(last, Mapping.end) === textOf(mapping, Mapping.start) &&
      last !== undefined &&
      traitsOf(last) === traitsOf(mapping)
    )
      last.set(Mapping.end, [textOf(mapping, Mapping.end)]);
    else found.push(mapping);
  }
  return found;
}

/**
 * Returns the values of a dump by paths such as `thread 12.2.2.6`. It leaves out the content of memory and of pipes,
 * the clocks, the cgroups, and which processes share a table of descriptors or a namespace.
 */
export const decodedDump = (folder: string): ReadonlyMap<string, string> => new Dump(folder).values;
