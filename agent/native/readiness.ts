/**
 * Waits until descriptors can be read, all of them on one thread of libuv's pool (epoll(7)).
 *
 * The pool has few threads for the whole process. If each blocked read took one, a handful of running CRIUs
 * would stop all access to files, and with it everything that they wait for themselves.
 */

import koffi from "koffi";

import { GodwitError } from "../../shared/error.ts";
import { failed } from "../../shared/linux/errno.ts";

const libc = koffi.load("libc.so.6");
const epoll_create1 = libc.func("int epoll_create1(int flags)");
const epoll_ctl = libc.func("int epoll_ctl(int epoll, int operation, int fd, const void *event)");
const epoll_wait = libc.func("int epoll_wait(int epoll, void *events, int count, int timeout)");

const EPOLL_CLOEXEC = 0o2000000;
const EPOLL_CTL_ADD = 1;
const EPOLL_CTL_DEL = 2;
/** epoll always reports errors and hangups as well. */
const EPOLLIN = 1;
/** struct epoll_event, which is packed on x86_64. Its data holds the descriptor and the waiter's number. */
const EVENT_BYTES = 12;
const DESCRIPTOR_AT = 4;
const NUMBER_AT = 8;
const MAX_EVENTS = 64;
const WITHOUT_END = -1;

interface Waiter extends PromiseWithResolvers<void> {
  /** Identifies the waiter, because a closed descriptor may have been reused by the time its event is read. */
  readonly number: number;
}

interface Waiting {
  readonly epoll: number;
  readonly events: Buffer;
  /** Waiters by descriptor. */
  readonly waiters: Map<number, Waiter>;
}

/** Created when first needed, and kept for the life of the process. */
let waiting: Waiting | undefined;
let lastNumber = 0;
/**
 * True while a thread waits for events. It waits only while there are waiters, so that it does not keep the
 * process alive.
 */
let isWatched = false;

function opened(): Waiting {
  const epoll = Number(epoll_create1(EPOLL_CLOEXEC));
  if (epoll < 0) throw failed("epoll_create1");
  return { epoll, events: Buffer.alloc(MAX_EVENTS * EVENT_BYTES), waiters: new Map() };
}

/**
 * Resolves when there is something to read, or when the other side is gone. A descriptor can have one waiter.
 * Closing it does not wake the waiter, so call `wake` before. Rejects when the descriptor was closed
 * nevertheless and its number is waited for again.
 */
export function readable(descriptor: number): Promise<void> {
  waiting ??= opened();
  const { epoll, waiters } = waiting;
  const event = Buffer.alloc(EVENT_BYTES);
  event.writeUInt32LE(EPOLLIN, 0);
  event.writeInt32LE(descriptor, DESCRIPTOR_AT);
  lastNumber = (lastNumber + 1) >>> 0;
  event.writeUInt32LE(lastNumber, NUMBER_AT);
  if (epoll_ctl(epoll, EPOLL_CTL_ADD, descriptor, event) !== 0) throw failed("epoll_ctl");
  const closed = waiters.get(descriptor);
  closed?.reject(new GodwitError("internal", `descriptor ${descriptor} was closed while it was waited for`));
  const waiter: Waiter = { ...Promise.withResolvers<void>(), number: lastNumber };
  waiters.set(descriptor, waiter);
  if (!isWatched) watch(waiting);
  return waiter.promise;
}

/**
 * Resolves the waiter of a descriptor that was shut down. The descriptor may be closed before the kernel's
 * event is read, and the event would then be lost.
 */
export function wake(descriptor: number): void {
  const waiter = waiting?.waiters.get(descriptor);
  if (waiting === undefined || waiter === undefined) return;
  release(waiting, descriptor);
  waiter.resolve();
}

function watch(now: Waiting): void {
  isWatched = true;
  const { epoll, events, waiters } = now;
  epoll_wait.async(epoll, events, MAX_EVENTS, WITHOUT_END, (error: Error | null, count: number) => {
    isWatched = false;
    // The call is interrupted when the process is stopped and continued (signal(7)).
    const heard = error === null && count < 0 ? Number(epoll_wait(epoll, events, MAX_EVENTS, 0)) : count;
    if (error !== null || heard < 0) {
      const failure = error ?? failed("epoll_wait");
      for (const [descriptor, waiter] of waiters) {
        release(now, descriptor);
        waiter.reject(failure);
      }
      return;
    }
    for (let at = 0; at < heard * EVENT_BYTES; at += EVENT_BYTES) {
      const descriptor = events.readInt32LE(at + DESCRIPTOR_AT);
      const waiter = waiters.get(descriptor);
      if (waiter !== undefined && waiter.number !== events.readUInt32LE(at + NUMBER_AT)) continue;
      release(now, descriptor);
      waiter?.resolve();
    }
    if (waiters.size > 0) watch(now);
  });
}

function release({ epoll, waiters }: Waiting, descriptor: number): void {
  waiters.delete(descriptor);
  epoll_ctl(epoll, EPOLL_CTL_DEL, descriptor, null);
}
