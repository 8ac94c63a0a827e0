/** Reads the bytes in a TCP socket's queues from the kernel's memory, where each queue is made of socket buffers (struct sk_buff). */

import { randomBytes } from "node:crypto";
import { totalmem } from "node:os";

import { OwnerlessConnection } from "../../proto/gen/godwit/v1/connection.ts";
import { TCP_SYN } from "../../shared/linux/kernel-constants.ts";
import type { KernelTypes } from "./btf.ts";
import type { KernelMemory } from "./kernel-memory.ts";
import { RepairedConnection } from "./repaired-connection.ts";

/** A fragment is a pointer to a struct page, a length and an offset. Only their names differ between kernels. */
const FRAGMENT_BYTES = 16;
/** A struct page has 64 bytes and describes 4,096. */
const PAGE_RATIO = 64n;
const GIB = 2n ** 30n;
/** No queue has more buffers. This ends the walk through a list that a timer has changed meanwhile. */
const MAX_BUFFERS = 1_000_000;

/** Some consecutive bytes of a stream, and where the kernel has them. */
interface Piece {
  readonly sequence: number;
  readonly address: bigint;
  readonly bytes: number;
}

const layoutsOf = (types: KernelTypes) => ({
  buffer: types.layoutOf("sk_buff", {
    ...{ next: "next", left: "rbnode.rb_left", right: "rbnode.rb_right" },
    ...{ bytes: "len", outsideBytes: "data_len", head: "head", data: "data", end: "end" },
  }),
  segment: types.layoutOf("tcp_skb_cb", { sequence: "seq", flags: "tcp_flags" }),
  shared: types.layoutOf("skb_shared_info", { count: "nr_frags", more: "frag_list" }),
  segmentAt: types.offsetOf("sk_buff", "cb"),
  fragmentsAt: types.offsetOf("skb_shared_info", "frags"),
  receivedAt: types.offsetOf("sock", "sk_receive_queue"),
  sentAt: types.offsetOf("sock", "tcp_rtx_queue"),
  unsentAt: types.offsetOf("sock", "sk_write_queue"),
  socketAt: types.offsetOf("socket", "sk"),
});

export class SocketBuffers {
  readonly #memory: KernelMemory;
  readonly #at: ReturnType<typeof layoutsOf>;
  /** A page's content lies at PAGE_RATIO times the address of its struct page, plus this. */
  #pageBase = 0n;

  /** @throws when this kernel's buffers cannot be read */
  constructor(types: KernelTypes, memory: KernelMemory) {
    this.#memory = memory;
    this.#at = layoutsOf(types);
    this.#pageBase = this.#findPageBase();
  }

  /** Returns the address of the struct sock behind a descriptor of this process. */
  socketOf(descriptor: number): bigint {
    return this.#memory.word(this.#memory.objectOf(descriptor) + this.#at.socketAt);
  }

  /**
   * Returns the bytes from a sequence number on. No packet may reach the socket any more. Its timers may still rearrange the
   * queue, and the result is then undefined.
   */
  read(socket: bigint, queue: "receive" | "send", sequence: number, length: number): Buffer | undefined {
    const pieces = this.#piecesOf(socket, queue);
    const content = Buffer.allocUnsafe(length);
    let done = 0;
    for (const { address, bytes, sequence: first } of pieces) {
      const known = (sequence + done - first) | 0;
      const wanted = Math.min(bytes - known, length - done);
      if (wanted <= 0) continue;
      if (known < 0 || !this.#memory.copy(address + BigInt(known), content.subarray(done, done + wanted)))
        return undefined;
      done += wanted;
    }
    // Memory that was freed meanwhile may hold somebody else's data.
    const again = this.#piecesOf(socket, queue);
    const isSame = pieces.every(({ address }, at) => address === again[at]?.address);
    return done === length && isSame ? content : undefined;
  }

  #piecesOf(socket: bigint, queue: "receive" | "send"): Piece[] {
    const { receivedAt, segment, segmentAt, sentAt, unsentAt } = this.#at;
    const buffers =
      queue === "receive"
        ? this.#listed(socket + receivedAt)
        : [...this.#inTree(this.#memory.word(socket + sentAt)), ...this.#listed(socket + unsentAt)];
    return buffers.flatMap((buffer) => {
      const about = this.#memory.read(segment, buffer + segmentAt);
      let next = about.number("sequence") + ((about.number("flags") & TCP_SYN) === 0 ? 0 : 1);
      return this.#contentOf(buffer).map((part) => ({
        ...part,
        sequence: (next += part.bytes) - part.bytes,
      }));
    });
  }

  #next(buffer: bigint): bigint {
    return this.#memory.read(this.#at.buffer, buffer).word("next");
  }

  /** Follows a list that ends at its head, or with a null pointer. */
  #listed(head: bigint, first = this.#next(head)): bigint[] {
    const all: bigint[] = [];
    for (let one = first; one !== head && one !== 0n && all.length < MAX_BUFFERS; one = this.#next(one))
      all.push(one);
    return all;
  }

  #inTree(root: bigint): bigint[] {
    if (root === 0n) return [];
    const node = this.#memory.read(this.#at.buffer, root);
    return [...this.#inTree(node.word("left")), root, ...this.#inTree(node.word("right"))];
  }

  /** A buffer has its own bytes first, then fragments of pages, and then further buffers. */
  #contentOf(address: bigint): Omit<Piece, "sequence">[] {
    const buffer = this.#memory.read(this.#at.buffer, address);
    const sharedAddress = buffer.word("head") + BigInt(buffer.number("end"));
    const shared = this.#memory.read(this.#at.shared, sharedAddress);
    const count = shared.number("count");
    const fragments = this.#memory.bytes(sharedAddress + this.#at.fragmentsAt, count * FRAGMENT_BYTES);
    return [
      { address: buffer.word("data"), bytes: buffer.number("bytes") - buffer.number("outsideBytes") },
      ...Array.from({ length: count }, (_, index) => {
        const one = fragments.subarray(index * FRAGMENT_BYTES);
        const page = this.#pageBase + PAGE_RATIO * one.readBigUInt64LE(0);
        return {
          address: BigInt.asUintN(64, page + BigInt(one.readUInt32LE(12))),
          bytes: one.readUInt32LE(8),
        };
      }),
      ...this.#listed(0n, shared.word("more")).flatMap((more) => this.#contentOf(more)),
    ].filter(({ bytes }) => bytes > 0);
  }

  /**
   * The kernel chooses the base at boot, as a multiple of 1 GiB. This puts random bytes into a send queue, and looks for them
   * in steps of that size, beginning near the socket. That also proves that the queue is read rightly.
   */
  #findPageBase(): bigint {
    const [loopback, token] = [Buffer.from([127, 0, 0, 1]), randomBytes(32)];
    const ends = { ownAddress: loopback, ownPort: 0, peerAddress: loopback, peerPort: 1 };
    using trial = new RepairedConnection(ends, OwnerlessConnection.fromPartial({ unacknowledged: token }));
    const socket = this.socketOf(trial.socket.descriptor);
    const [{ address } = { address: 0n }] = this.#piecesOf(socket, "send");
    const nearest = socket - (socket % GIB) + (address % GIB);
    const found = Buffer.alloc(token.byteLength);
    // Physical addresses have holes, on some machines one of a terabyte.
    for (let distance = 0n; distance < 2n * BigInt(totalmem()) + 2048n * GIB; distance += GIB)
      for (const place of [nearest - distance, nearest + distance])
        if (this.#memory.copy(place, found) && found.equals(token)) return place - address;
    throw new Error("the bytes in a socket's queue were not found in the kernel's memory");
  }
}
