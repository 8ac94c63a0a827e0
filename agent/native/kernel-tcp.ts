/**
 * Reads TCP sockets from the kernel's memory, and changes nothing in them. There is no other way to read a connection that
 * belongs to no process, since every system call needs a descriptor. This needs BPF.
 */

import {
  type ConnectionEnds,
  OwnerlessConnection,
  OwnerlessStage,
} from "../../proto/gen/godwit/v1/connection.ts";
import { GodwitError } from "../../shared/error.ts";
import { AF_INET, TcpState } from "../../shared/linux/kernel-constants.ts";
import { withoutMapping } from "../model/addresses.ts";
import type { TcpSocket } from "../model/tcp-socket.ts";
import { KernelTypes, type Structure } from "./btf.ts";
import { KernelMemory } from "./kernel-memory.ts";
import { Listing } from "./listing.ts";
import { SocketBuffers } from "./socket-buffers.ts";
import { withinNetwork } from "./within-namespace.ts";

const SOCK = "inet_conn.icsk_inet.sk";
const COMMON = `${SOCK}.__sk_common`;
/** Bits of a socket's flags: its last descriptor was closed; the peer's FIN has arrived. */
const [SOCK_DEAD, SOCK_DONE] = [1, 2];
const SOCK_URGINLINE = 4n;
const READ_TRIES = 5;
/** Each lengthens the blackout. The peer of an older one has all bytes, and at worst its repeated FIN gets no ACK. */
const MOST_IN_TIME_WAIT = 256;

/** Each socket is listed with these words. A handshake or a remnant is a smaller structure, which has the first four, and a remnant the last two. */
const ROW = {
  address: "self",
  state: `${COMMON}.skc_state`,
  ownPort: `${COMMON}.skc_num`,
  peerPort: `${COMMON}.skc_dport`,
  owner: `${SOCK}.sk_socket`,
  firstWaiting: "inet_conn.icsk_accept_queue.rskq_accept_head",
  ...{ sentAt: "lsndtime", receivedAt: "inet_conn.icsk_ack.lrcvtime", segmentsSent: "data_segs_out" },
  ...{ written: "write_seq", acknowledged: "snd_una", received: "rcv_nxt", read: "copied_seq" },
  segmentsReceived: "data_segs_in",
  lastSegment: "snd_wl1",
  ...{ fastOpening: "fastopen_rsk", urgent: "urg_data", flags: `${COMMON}.skc_flags` },
  remnantState: ":inet_timewait_sock.tw_substate",
  remnantEndsAt: ":inet_timewait_sock.tw_timer.expires",
} as const;
const WORDS = Object.keys(ROW).length;
const WORD = Object.fromEntries(Object.keys(ROW).map((name, at) => [name, at])) as Record<
  keyof typeof ROW,
  number
>;

const layoutsOf = (types: KernelTypes) => ({
  common: types.layoutOf("sock_common", {
    ...{ family: "skc_family", state: "skc_state", ownPort: "skc_num", peerPort: "skc_dport" },
    ...{ own: "skc_rcv_saddr", peer: "skc_daddr", own6: "skc_v6_rcv_saddr", peer6: "skc_v6_daddr" },
  }),
  full: types.layoutOf("tcp_sock", {
    ...{ state: `${COMMON}.skc_state`, flags: `${COMMON}.skc_flags`, error: `${SOCK}.sk_err` },
    ...{
      written: "write_seq",
      sent: "snd_nxt",
      acknowledged: "snd_una",
      received: "rcv_nxt",
      read: "copied_seq",
    },
    ...{ sendWindow: "snd_wnd", receiveWindow: "rcv_wnd", windowStart: "rcv_wup", clockOffset: "tsoffset" },
    ...{ segmentBytes: "rx_opt.mss_clamp", hasSack: "rx_opt.sack_ok", hasTimestamps: "rx_opt.tstamp_ok" },
    ...{ isScaled: "rx_opt.wscale_ok", sendScale: "rx_opt.snd_wscale", receiveScale: "rx_opt.rcv_wscale" },
  }),
  lastSent: types.layoutOf("tcp_sock", { atNs: "tcp_wstamp_ns", clockOffset: "tsoffset" }),
  handshake: types.layoutOf("tcp_request_sock", {
    ...{ ownSyn: "snt_isn", peerSyn: "rcv_isn", segmentBytes: "req.req.mss", hasSack: "req.sack_ok" },
    ...{ isScaled: "req.wscale_ok", sendScale: "req.snd_wscale", receiveScale: "req.rcv_wscale" },
  }),
  waiting: types.layoutOf("request_sock", { next: "dl_next", socket: "sk" }),
  remnant: types.layoutOf("tcp_timewait_sock", {
    ...{ sent: "tw_sk.__tw_common.skc_tw_snd_nxt", received: "tw_sk.__tw_common.skc_tw_rcv_nxt" },
    ...{ receiveWindow: "tw_rcv_wnd", clockOffset: "tw_ts_offset", hasTimestamps: "tw_ts_recent_stamp" },
  }),
});

export interface ListedSocket extends TcpSocket {
  readonly address: bigint;
  /** For a listener, the first entry of its accept queue, or 0. */
  readonly firstWaiting: bigint;
  /** In TIME_WAIT, the tick of the kernel's clock at which that ends. */
  readonly endsAt: number;
}

let opened: KernelTcp | Error | undefined;

/** Returns the reader, or why this kernel has none. The first call takes some tens of milliseconds. */
export function kernelTcp(): KernelTcp | Error {
  try {
    return (opened ??= new KernelTcp());
  } catch (error) {
    return (opened = error as Error);
  }
}

export class KernelTcp {
  readonly #listing = new Listing("sockets", Object.values(ROW));
  readonly #memory: KernelMemory;
  readonly #buffers: SocketBuffers;
  readonly #layouts: ReturnType<typeof layoutsOf>;

  constructor() {
    if (!this.#listing.isAvailable) throw new Error("this kernel cannot list sockets with BPF");
    using types = new KernelTypes();
    this.#layouts = layoutsOf(types);
    this.#memory = new KernelMemory(types);
    this.#buffers = new SocketBuffers(types, this.#memory);
  }

  /** The kernel walks through its whole table of connections for this, which takes about a millisecond. */
  list(namespacePath: string): ListedSocket[] {
    const words = withinNetwork(namespacePath, () => this.#listing.words());
    return Array.from({ length: words.length / WORDS }, (_, row) => {
      const word = (name: keyof typeof ROW): bigint => words[row * WORDS + WORD[name]] ?? 0n;
      const number = (name: keyof typeof ROW): number => Number(word(name));
      const [address, state] = [word("address"), number("state")];
      const isSmall = state === TcpState.newSynReceived || state === TcpState.timeWait;
      const finBytes = state === TcpState.closeWait ? 1 : 0;
      const isSending = word("written") !== word("acknowledged");
      const laterTicks = (number("receivedAt") - number("sentAt")) | 0;
      // Within one tick of the kernel's clock, only the peer's last segment tells: a bare ACK follows an answer. A window
      // probe makes that look like one byte.
      const endsWithData = !isSending && ((number("received") - finBytes - number("lastSegment")) | 0) > 1;
      const isLater = number("segmentsSent") === 0 || laterTicks > 0 || (laterTicks === 0 && endsWithData);
      return {
        address,
        state: !isSmall ? state : state === TcpState.timeWait ? number("remnantState") : TcpState.synReceived,
        isOwned: !isSmall && word("owner") !== 0n,
        ownPort: number("ownPort"),
        peerPort: ((number("peerPort") & 0xff) << 8) | (number("peerPort") >> 8),
        ends: () => this.#endsOf(address),
        hasUnread: ((number("received") - finBytes - number("read")) | 0) > 0,
        isSending,
        hasPeerSpokenLast: number("segmentsReceived") > 0 && isLater,
        segmentsSent: number("segmentsSent"),
        isOpeningFast: !isSmall && word("fastOpening") !== 0n,
        hasUrgent: !isSmall && word("urgent") !== 0n && (word("flags") & SOCK_URGINLINE) === 0n,
        endsAt: number("remnantEndsAt"),
        firstWaiting: state === TcpState.listening ? word("firstWaiting") : 0n,
      };
    });
  }

  /** Reads those of the listed connections that belong to no process. No packet may reach them any more. */
  ownerless(sockets: readonly ListedSocket[]): OwnerlessConnection[] {
    const waiting = new Map(sockets.flatMap((listener) => this.#waitingAt(listener)));
    const others = sockets.filter(({ address, isOwned }) => !isOwned && !waiting.has(address));
    const isOver = ({ state }: ListedSocket): boolean => state === TcpState.timeWait;
    const latest = others
      .filter(isOver)
      // The oldest come first, because the target starts their timers anew, and the next move goes by those.
      .sort((a, b) => a.endsAt - b.endsAt)
      .slice(-MOST_IN_TIME_WAIT);
    const wanted = [...others.filter((socket) => !isOver(socket)), ...latest];
    return [...waiting.values(), ...wanted.flatMap((socket) => this.#read(socket) ?? [])];
  }

  /** Returns the error that a socket of this process has not reported yet. Asking the socket itself would clear it. */
  errorOf(descriptor: number): { readonly errno: number; readonly hasPeerFin: boolean } {
    const socket = this.#memory.read(this.#layouts.full, this.#buffers.socketOf(descriptor));
    return { errno: socket.number("error"), hasPeerFin: hasFlag(socket, SOCK_DONE) };
  }

  /** Returns the TCP timestamp of the last segment that a socket of this process has sent. */
  lastTimestampOf(descriptor: number): number {
    const last = this.#memory.read(this.#layouts.lastSent, this.#buffers.socketOf(descriptor));
    return timestampAt(last.word("atNs"), last);
  }

  #endsOf(address: bigint): ConnectionEnds {
    const common = this.#memory.read(this.#layouts.common, address);
    const [own, peer] =
      common.number("family") === AF_INET ? (["own", "peer"] as const) : (["own6", "peer6"] as const);
    return {
      ...{ ownAddress: withoutMapping(common.bytes(own)), ownPort: common.number("ownPort") },
      ...{
        peerAddress: withoutMapping(common.bytes(peer)),
        peerPort: common.bytes("peerPort").readUInt16BE(),
      },
    };
  }

  /** The list lacks a connection that was reset, but the accept queue still has it. */
  #waitingAt({ firstWaiting, ownPort }: ListedSocket): [bigint, OwnerlessConnection][] {
    const all: [bigint, OwnerlessConnection][] = [];
    for (let next = firstWaiting; next !== 0n;) {
      const entry = this.#memory.read(this.#layouts.waiting, next);
      const address = entry.word("socket");
      all.push([address, { ...this.#readWaiting(address), ends: { ...this.#endsOf(address), ownPort } }]);
      next = entry.word("next");
    }
    return all;
  }

  #readWaiting(address: bigint): OwnerlessConnection {
    const socket = this.#memory.read(this.#layouts.full, address);
    const [hasPeerFin, first] = [hasFlag(socket, SOCK_DONE), socket.number("read")];
    const unreadBytes = (socket.number("received") - Number(hasPeerFin) - first) >>> 0;
    const unread = this.#buffers.read(address, "receive", first, unreadBytes);
    if (unread === undefined) throw unreadable();
    return OwnerlessConnection.fromPartial({
      ...negotiated(socket),
      ...{ stage: OwnerlessStage.WAITING, isReset: socket.number("state") === TcpState.closed, hasPeerFin },
      ...{ sendSequence: socket.number("written"), receiveSequence: first, unread },
      sendWindow: socket.number("sendWindow"),
    });
  }

  /** Returns undefined if a timer has ended the connection since it was listed. */
  #read(listed: ListedSocket): OwnerlessConnection | undefined {
    const { address } = listed;
    const stateNow = (): number => this.#memory.read(this.#layouts.common, address).number("state");
    for (let tries = 0; tries < READ_TRIES; tries += 1) {
      const [state, ends] = [stateNow(), this.#endsOf(address)];
      if (state === TcpState.closed || ends.ownPort !== listed.ownPort || ends.peerPort !== listed.peerPort)
        return undefined;
      const found =
        state === TcpState.newSynReceived
          ? this.#readHandshake(address)
          : state === TcpState.timeWait
            ? this.#readRemnant(address, listed.state === TcpState.timeWait)
            : this.#readClosed(address);
      if (found !== undefined && stateNow() === state)
        return OwnerlessConnection.fromPartial({ ...found, ends });
    }
    throw unreadable();
  }

  #readHandshake(address: bigint): Partial<OwnerlessConnection> {
    const request = this.#memory.read(this.#layouts.handshake, address);
    return {
      ...negotiated(request),
      stage: OwnerlessStage.HANDSHAKE,
      sendSequence: (request.number("ownSyn") + 1) >>> 0,
      receiveSequence: (request.number("peerSyn") + 1) >>> 0,
    };
  }

  /** The kernel keeps only this small structure of a closed connection whose FIN was acknowledged. */
  #readRemnant(address: bigint, hasPeerFin: boolean): Partial<OwnerlessConnection> {
    const remnant = this.#memory.read(this.#layouts.remnant, address);
    return {
      stage: hasPeerFin ? OwnerlessStage.TIME_WAIT : OwnerlessStage.FIN_ACKNOWLEDGED,
      sendSequence: (remnant.number("sent") - 1) >>> 0,
      receiveSequence: (remnant.number("received") - Number(hasPeerFin)) >>> 0,
      receiveWindow: remnant.number("receiveWindow") + Number(hasPeerFin),
      timestamp: timestampOf(remnant),
    };
  }

  #readClosed(address: bigint): Partial<OwnerlessConnection> | undefined {
    const socket = this.#memory.read(this.#layouts.full, address);
    if (!hasFlag(socket, SOCK_DEAD)) return undefined;
    // The FIN has the last sequence number that was written.
    const [fin, hasPeerFin] = [(socket.number("written") - 1) >>> 0, hasFlag(socket, SOCK_DONE)];
    const bytesFrom = (name: "acknowledged" | "sent"): number => (fin - socket.number(name)) | 0;
    const [unacknowledgedBytes, unsentBytes] = [bytesFrom("acknowledged"), bytesFrom("sent")];
    const sendSequence = unacknowledgedBytes < 0 ? fin : socket.number("acknowledged");
    const unacknowledged = this.#buffers.read(
      address,
      "send",
      sendSequence,
      Math.max(0, unacknowledgedBytes),
    );
    if (unacknowledged === undefined) return undefined;
    const { CLOSED, FIN_ACKNOWLEDGED, FIN_SENT } = OwnerlessStage;
    const windowEnd = socket.number("windowStart") + socket.number("receiveWindow");
    return {
      ...negotiated(socket),
      stage: unacknowledgedBytes < 0 ? FIN_ACKNOWLEDGED : unsentBytes < 0 ? FIN_SENT : CLOSED,
      ...{ sendSequence, unacknowledged, unsentBytes: Math.max(0, unsentBytes), hasPeerFin },
      receiveSequence: (socket.number("received") - Number(hasPeerFin)) >>> 0,
      sendWindow: socket.number("sendWindow"),
      receiveWindow: Math.max(0, (windowEnd - socket.number("received")) | 0) + Number(hasPeerFin),
      timestamp: timestampOf(socket),
    };
  }
}

const unreadable = (): GodwitError =>
  new GodwitError("refused", "a connection that belongs to no process keeps changing; try again");

const hasFlag = (socket: Structure<"flags">, flag: number): boolean =>
  (socket.word("flags") & BigInt(flag)) !== 0n;

const negotiated = (
  socket: Structure<"segmentBytes" | "hasSack" | "isScaled" | "sendScale" | "receiveScale">,
): Partial<OwnerlessConnection> => ({
  segmentBytes: socket.number("segmentBytes"),
  hasSack: socket.number("hasSack") !== 0,
  sendScale: socket.number("isScaled") === 0 ? undefined : socket.number("sendScale"),
  receiveScale: socket.number("receiveScale"),
});

/** TCP's clock is the monotonic one in milliseconds, with an offset for each connection. */
const timestampAt = (atNs: bigint, socket: Structure<"clockOffset">): number =>
  (Number(atNs / 1_000_000n) + socket.number("clockOffset")) >>> 0;

const timestampOf = (socket: Structure<"hasTimestamps" | "clockOffset">): number | undefined =>
  socket.number("hasTimestamps") === 0 ? undefined : timestampAt(process.hrtime.bigint(), socket);
