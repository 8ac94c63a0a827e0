/** userfaultfd(2) for a process that fills the missing pages of others (linux/userfaultfd.h). */

import { readFileSync } from "node:fs";
import { constants } from "node:os";

import koffi from "koffi";

import type { AddressRange } from "./pagemap-scan.ts";
import { waitForAny } from "./unix-listener.ts";
import { register } from "./userfaultfd.ts";

const libc = koffi.load(null);
const ioctl = libc.func("int ioctl(int fd, unsigned long request, void *argument)");
const readCall = libc.func("intptr_t read(int fd, void *buffer, size_t length)");

const UFFDIO_WAKE = 0x8010_aa02;
const UFFDIO_COPY = 0xc028_aa03;
const UFFDIO_ZEROPAGE = 0xc020_aa04;
const REGISTER_MODE_MISSING = 1n;
const MESSAGE_BYTES = 32;
const MESSAGES = 64;
/** Bounds one read, since threads can keep causing events. The rest can wait: no page is placed while a change is unread. */
export const MOST_EVENTS = 1024;
const PAGE_MASK = ~0xfffn;
const { EAGAIN, EEXIST, EINTR, ENOENT, ENOMEM, ENOSPC, ESRCH } = constants.errno;

/** Events that the kernel reports about a process. Addresses are in bytes. */
export type FaultEvent =
  | { readonly kind: "fault"; readonly address: number }
  /** A child with memory of its own. The reader of this event owns its descriptor. */
  | { readonly kind: "fork"; readonly descriptor: number }
  | { readonly kind: "moved"; readonly from: number; readonly to: number; readonly bytes: number }
  /** The memory was given up (madvise) or unmapped. */
  | { readonly kind: "removed"; readonly start: number; readonly end: number; readonly isUnmapped: boolean };

const Event = { fault: 0x12, fork: 0x13, remap: 0x14, remove: 0x15, unmap: 0x16 } as const;

/**
 * Result of an attempt to put pages in place:
 * - "done": all pages are in place.
 * - "exists": the first page that was not placed is there already.
 * - "changing": the mappings are changing at this moment; read the events and try again.
 * - "nowhere": the range is not within one mapping that is filled in this way.
 * - "full": the host or the container has no memory left.
 * - "ended": the process is gone.
 */
export type Placing = "done" | "exists" | "changing" | "nowhere" | "full" | "ended";

export interface Placed {
  readonly outcome: Placing;
  readonly bytes: number;
}

export class FaultDescriptor {
  readonly number: number;
  readonly #messages = Buffer.alloc(MESSAGES * MESSAGE_BYTES);
  readonly #argument = Buffer.alloc(40);

  constructor(number: number) {
    this.number = number;
  }

  /**
   * Returns the events so far in the order in which they happened, except that faults may be reported
   * earlier.
   */
  read(): FaultEvent[] {
    const events: FaultEvent[] = [];
    for (;;) {
      const some = this.readUpTo(MESSAGES);
      events.push(...some);
      if (some.length < MESSAGES || events.length >= MOST_EVENTS) return events;
    }
  }

  readUpTo(count: number): FaultEvent[] {
    for (;;) {
      const bytes = Number(readCall(this.number, this.#messages, Math.min(count, MESSAGES) * MESSAGE_BYTES));
      if (bytes >= 0)
        return Array.from({ length: bytes / MESSAGE_BYTES }, (_, at) =>
          decode(this.#messages.subarray(at * MESSAGE_BYTES, (at + 1) * MESSAGE_BYTES)),
        );
      const errno = koffi.errno();
      if (errno === EAGAIN) return [];
      if (errno !== EINTR) throw new Error(`read(userfaultfd): errno ${errno}`);
    }
  }

  get hasMessages(): boolean {
    return waitForAny([this.number], 0).size > 0;
  }

  get unreadFaults(): number {
    return Number(/^pending:\t(\d+)/m.exec(readFileSync(`/proc/self/fdinfo/${this.number}`, "latin1"))?.[1]);
  }

  /** Makes the process wait for the missing pages of one more range. */
  register(range: AddressRange): void {
    if (!register(this.number, range, REGISTER_MODE_MISSING))
      throw new Error(`UFFDIO_REGISTER: errno ${koffi.errno()}`);
  }

  /**
   * Puts pages in place and wakes the threads that wait for them.
   * @param content Address of the content in this process's memory.
   */
  copy(address: number, content: number, bytes: number): Placed {
    const argument = this.#argument;
    argument.writeBigUInt64LE(BigInt(address), 0);
    argument.writeBigUInt64LE(BigInt(content), 8);
    argument.writeBigUInt64LE(BigInt(bytes), 16);
    argument.writeBigUInt64LE(0n, 24);
    argument.writeBigInt64LE(0n, 32);
    if (ioctl(this.number, UFFDIO_COPY, argument) === 0) return { outcome: "done", bytes };
    return { outcome: placingOf(koffi.errno()), bytes: Math.max(0, Number(argument.readBigInt64LE(32))) };
  }

  /** Puts pages of zeros in place. */
  zero(address: number, bytes: number): Placed {
    const argument = this.#argument;
    argument.writeBigUInt64LE(BigInt(address), 0);
    argument.writeBigUInt64LE(BigInt(bytes), 8);
    argument.writeBigUInt64LE(0n, 16);
    argument.writeBigInt64LE(0n, 24);
    if (ioctl(this.number, UFFDIO_ZEROPAGE, argument) === 0) return { outcome: "done", bytes };
    return { outcome: placingOf(koffi.errno()), bytes: Math.max(0, Number(argument.readBigInt64LE(24))) };
  }

  /** Wakes the threads that wait for these pages, so that they try again. */
  wake(address: number, bytes: number): void {
    this.#argument.writeBigUInt64LE(BigInt(address), 0);
    this.#argument.writeBigUInt64LE(BigInt(bytes), 8);
    ioctl(this.number, UFFDIO_WAKE, this.#argument);
  }
}

function placingOf(errno: number): Placing {
  switch (errno) {
    case EAGAIN:
    case EINTR:
      return "changing";
    case EEXIST:
      return "exists";
    case ENOENT:
      return "nowhere";
    case ENOMEM:
      return "full";
    case ESRCH:
    case ENOSPC: // this was reported instead of ESRCH before Linux 4.13
      return "ended";
    default:
      throw new Error(`ioctl(userfaultfd): errno ${errno}`);
  }
}

function decode(message: Buffer): FaultEvent {
  const word = (at: number): number => Number(message.readBigUInt64LE(at));
  switch (message[0]) {
    case Event.fault:
      return { kind: "fault", address: Number(message.readBigUInt64LE(16) & PAGE_MASK) };
    case Event.fork:
      return { kind: "fork", descriptor: message.readUInt32LE(8) };
    case Event.remap:
      return { kind: "moved", from: word(8), to: word(16), bytes: word(24) };
    case Event.remove:
    case Event.unmap:
      return { kind: "removed", start: word(8), end: word(16), isUnmapped: message[0] === Event.unmap };
    default:
      throw new Error(`unknown userfaultfd event ${message[0]}`);
  }
}
