/** Reads the state of open files for a verification. */

import { closeSync, constants, fstatSync, statSync } from "node:fs";

import koffi from "koffi";

import { innerId, readLink, readText } from "../../../../shared/linux/proc.ts";
import { syscall } from "../../../../shared/linux/system-call.ts";
import { takeDescriptor } from "../../../native/descriptors.ts";
import { type Facts, pairsIn } from "./facts.ts";
import { answerOf, Sockets } from "./sockets.ts";

const fcntl: (descriptor: number, command: number, argument: Int32Array | null) => number = koffi
  .load("libc.so.6")
  .func("int fcntl(int fd, int command, void *argument)");
const Command = { signal: 11, owner: 16, pipeBytes: 1032, seals: 1034 } as const;
const Request = { settings: 0x5401, window: 0x5413, unread: 0x541b } as const;
const SYS_KCMP = 312;
/** O_LARGEFILE, O_DIRECTORY, O_NOFOLLOW and O_TMPFILE matter only while a file is being opened. */
const OF_OPENING = 0o20_700_000;
/** The kernel adds EPOLLERR and EPOLLHUP to each new watch. */
const ALWAYS_WATCHED = 0x18;
/** An open file is compared with at most this many earlier openings of the same file. */
const MAX_OPENINGS = 64;

export interface DescriptorOptions {
  /** Whether a file is on shared storage, which may hang, and which others may change. */
  readonly isForeign: (path: string) => boolean;
  /** Leaves out TCP connections, because the restore of a checkpoint closes them. */
  readonly skipsConnections: boolean;
}

interface Place {
  readonly pid: number;
  readonly number: number;
  readonly subject: string;
}

export class Descriptors {
  readonly #options: DescriptorOptions;
  readonly #sockets: Sockets;
  /** The first descriptor of each open file, by what its link says. */
  readonly #openings = new Map<string, Place[]>();

  constructor(initPid: number, options: DescriptorOptions) {
    this.#options = options;
    this.#sockets = new Sockets(initPid, options.skipsConnections);
  }

  add(facts: Facts, place: Place): void {
    const link = readLink(`/proc/${place.pid}/fd/${place.number}`);
    const info = readText(`/proc/${place.pid}/fdinfo/${place.number}`);
    const flags = parseInt(/^flags:\t(\d+)/m.exec(info)?.[1] ?? "", 8);
    facts.add(
      link.endsWith(" (deleted)") && !link.startsWith("/memfd:") ? "removed name" : "name",
      link.replace(/^(\w+):\[\d+\]$/, "$1"),
    );
    const isProgram = link.startsWith("/") && !this.#options.isForeign(link) && isPublicProgram(place);
    facts.add(isProgram ? "flags of a public program" : "flags", (flags & ~OF_OPENING).toString(8));
    facts.add("locks", listOf(info, /^lock:\t\d+: (\S+) +\S+ +(\S+) \S+ \S+ (.*)/gm));

    const openings = this.#openings.getOrInsert(link, []);
    const first = openings.slice(-MAX_OPENINGS).find((other) => isSameOpening(place, other));
    if (first === undefined) openings.push(place);
    facts.add("first descriptor", (first ?? place).subject);
    if (first !== undefined) return;
    if (link.startsWith("pipe:")) facts.add("pipe's first descriptor", openings[0]?.subject);
    if (this.#options.isForeign(link)) return addInfo(facts, info, false);

    using opened = new DisposableStack();
    const descriptor = opened.adopt(takeDescriptor(place.pid, place.number), closeSync);
    const file = fstatSync(descriptor);
    addInfo(facts, info, file.isDirectory());
    // The kernel's own files have the owners and modes that it chooses.
    if (!/^(anon_inode:|\/(proc|sys)\/|\/dev\/tty$)/.test(link))
      facts.add("owner and mode", `${file.uid}:${file.gid} ${file.mode.toString(8)}`);
    addSignals(facts, descriptor);
    if (link.startsWith("socket:")) this.#sockets.add(facts, descriptor);
    else if (link.startsWith("/memfd:")) facts.add("seals", fcntl(descriptor, Command.seals, null));
    else if (/^\/dev\/(pts\/|ptmx$)/.test(link))
      for (const name of ["settings", "window"] as const)
        facts.add(`terminal's ${name}`, answerOf(descriptor, Request[name])?.toString("hex"));
    // The container's output has only its writing end inside, and the host goes on reading it.
    else if (file.isFIFO() && (flags & constants.O_WRONLY) === 0) {
      facts.add("pipe's size", fcntl(descriptor, Command.pipeBytes, null));
      facts.add("unread bytes", answerOf(descriptor, Request.unread)?.readInt32LE(0));
    }
  }
}

function isPublicProgram({ pid, number }: Place): boolean {
  const file = statSync(`/proc/${pid}/fd/${number}`, { throwIfNoEntry: false });
  const wanted = constants.S_IROTH | constants.S_IXOTH;
  return file?.isFile() === true && (file.mode & wanted) === wanted;
}

const isSameOpening = (one: Place, other: Place): boolean =>
  Number(
    syscall(SYS_KCMP, "int", one.pid, "int", other.pid, "int", 0, "long", one.number, "long", other.number),
  ) === 0;

const listOf = (info: string, pattern: RegExp, show = (parts: string[]): string => parts.join(" ")): string =>
  Array.from(info.matchAll(pattern), ([, ...parts]) => show(parts))
    .sort()
    .join(", ");

function addInfo(facts: Facts, info: string, isFolder: boolean): void {
  const watch = ([number, events = "", data]: string[]): string =>
    `${number} ${(parseInt(events, 16) | ALWAYS_WATCHED) >>> 0} ${data}`;
  facts.add("epoll watches", listOf(info, /^tfd: *(\d+) events: *(\w+) data: *(\w+)/gm, watch));
  facts.add("inotify watches", listOf(info, /^inotify wd:(\w+) .*? mask:(\w+)/gm));
  if (info.includes("\nticks:"))
    facts.add("timer that runs or has fired", !/^ticks: 0$[^]*^it_value: \(0, 0\)/m.test(info));
  for (const [name, value] of pairsIn(info))
    if (!["flags", "lock", "tfd", "inotify wd"].includes(name))
      facts.add(
        isFolder && name === "pos" ? "folder.pos" : `fdinfo.${name}`,
        name === "NSpid" ? value.split("\t").at(-1) : value,
      );
}

function addSignals(facts: Facts, descriptor: number): void {
  const owner = new Int32Array(2);
  fcntl(descriptor, Command.owner, owner);
  const [kind, id = 0] = owner;
  facts.add(
    "receiver of signals",
    id === 0 ? "none" : `${kind} ${innerId(id, id)}, signal ${fcntl(descriptor, Command.signal, null)}`,
  );
}
