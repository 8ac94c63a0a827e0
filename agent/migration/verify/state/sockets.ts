/** Reads the state of sockets for a verification. It tries every option number, and so needs no list of options. */

import { closeSync } from "node:fs";

import koffi from "koffi";

import { hasError } from "../../../native/socket-state.ts";
import { withinNetwork } from "../../../native/within-namespace.ts";
import { isCompared } from "./exceptions.ts";
import { type Facts, USUAL } from "./facts.ts";

type Asker = (...values: unknown[]) => number;
const libc = koffi.load("libc.so.6");
const openSocket: Asker = libc.func("int socket(int domain, int type, int protocol)");
const getsockopt: Asker = libc.func("int getsockopt(int fd, int level, int name, void *value, void *length)");
const getsockname: Asker = libc.func("int getsockname(int fd, void *address, void *length)");
const getpeername: Asker = libc.func("int getpeername(int fd, void *address, void *length)");
const ioctl: Asker = libc.func("int ioctl(int fd, unsigned long request, void *argument)");

/** Each getsockopt level with its number and the highest option to try. Higher IP options belong to the firewall. */
const LEVELS = {
  socket: [1, 90],
  ip: [0, 60],
  tcp: [6, 50],
  udp: [17, 110],
  ipv6: [41, 79],
  packet: [263, 30],
  netlink: [270, 15],
} as const;
const Option = { type: 3, error: 4, peer: 17, listens: 30, protocol: 38, domain: 39 } as const;
const FAMILIES: Readonly<Record<number, string>> = { 1: "unix", 16: "netlink", 17: "packet" };
const [STREAM, DATAGRAM] = [1, 2];
const FIONREAD = 0x541b;

const VALUE_BYTES = 128;
/** Eight times as large, because the kernel counts a socket filter's length in instructions of eight bytes. */
const value = Buffer.alloc(8 * VALUE_BYTES);
const length = new Uint32Array(1);

/** Returns the answer in hexadecimal, or undefined if the call fails. */
function ask(call: Asker, ...first: number[]): string | undefined {
  length[0] = VALUE_BYTES;
  return call(...first, value.fill(0, 0, VALUE_BYTES), length) < 0
    ? undefined
    : value.toString("hex", 0, length[0]);
}

const numberOf = (socket: number, name: number): number =>
  ask(getsockopt, socket, 1, name) === undefined ? -1 : value.readInt32LE(0);

export function answerOf(descriptor: number, request: number): Buffer | undefined {
  const answer = Buffer.alloc(64);
  return ioctl(descriptor, request, answer) < 0 ? undefined : answer;
}

/** SO_REUSEPORT and IPV6_V6ONLY, which matter only for a listener. */
const OF_PORT = new Set(["tcp.socket.15", "tcp.ipv6.26"]);

interface Known {
  readonly field: string;
  readonly level: number;
  readonly name: number;
  readonly usual: string;
}

export class Sockets {
  readonly #initPid: number;
  readonly #skipsConnections: boolean;
  readonly #kinds = new Map<string, Known[]>();

  constructor(initPid: number, skipsConnections: boolean) {
    this.#initPid = initPid;
    this.#skipsConnections = skipsConnections;
  }

  add(facts: Facts, socket: number): void {
    const kind = [Option.domain, Option.type, Option.protocol].map((name) => numberOf(socket, name));
    const [domain = 0, type = 0] = kind;
    const family = FAMILIES[domain] ?? (type === STREAM ? "tcp" : type === DATAGRAM ? "udp" : "raw");
    const listens = numberOf(socket, Option.listens) === 1;
    facts.add("kind", kind.join(" "));
    const peer = ask(getpeername, socket);
    // Only the program may read the error itself, because reading clears it.
    const isStream = type === STREAM && !(family === "tcp" && (this.#skipsConnections || peer !== undefined));
    if (isStream && hasError(socket)) facts.add("pending error", "yes");
    // A connection that has ended has no peer, and what else is left of it does not matter.
    if (family === "tcp" && !listens && (this.#skipsConnections || peer === undefined)) return;
    // The address of a packet socket has the host's number of its interface.
    if (family !== "packet")
      facts.add(
        `${family}.${peer === undefined || type === DATAGRAM ? "" : "connected "}address`,
        ask(getsockname, socket),
      );
    facts.add(`${family}.peer`, peer ?? "none");
    facts.add(`${family}.unread`, answerOf(socket, FIONREAD)?.readInt32LE(0));
    if (family === "unix" && type !== DATAGRAM)
      facts.add("peer's user and group", ask(getsockopt, socket, 1, Option.peer)?.slice(8));
    for (const { field, level, name, usual } of this.#kinds.getOrInsertComputed(kind.join(), () =>
      this.#optionsOf(family, kind),
    )) {
      const found = ask(getsockopt, socket, level, name);
      facts.add(
        listens && OF_PORT.has(field) ? `listener.${field}` : field,
        found === usual ? found + USUAL : found,
      );
    }
  }

  /** Returns the options that a new socket of this kind has. */
  #optionsOf(family: string, kind: readonly number[]): Known[] {
    const fresh = withinNetwork(`/proc/${this.#initPid}/ns/net`, () => openSocket(...kind));
    const known: Known[] = [];
    if (fresh < 0) return known;
    for (const [label, [level, highest]] of Object.entries(LEVELS)) {
      const isInternet = FAMILIES[kind[0] ?? 0] === undefined;
      if (label !== "socket" && label !== family && !(isInternet && label.startsWith("ip"))) continue;
      for (let name = 1; name <= highest; name += 1) {
        const field = `${family}.${label}.${name}`;
        const isRead = isCompared(field) && !(label === "socket" && name === Option.error);
        const usual = isRead ? ask(getsockopt, fresh, level, name) : undefined;
        if (usual !== undefined) known.push({ field, level, name, usual });
      }
    }
    closeSync(fresh);
    return known;
  }
}
