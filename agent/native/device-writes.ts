/** Tracks writes to a block device. BPF programs record each request as it completes, before its writer is notified. */

import { close } from "node:fs";

import {
  add,
  addAtomically,
  and,
  attachProgram,
  bpf,
  call,
  Command,
  copy,
  EXIT,
  Helper,
  type Instruction,
  load,
  loadMap,
  loadProgram,
  loadWord,
  makeMap,
  MapType,
  set,
  skipIfEqual,
  skipUnlessZero,
  store,
  takeAll,
} from "./bpf.ts";
import { KernelTypes } from "./btf.ts";

const SECTOR_BYTES = 512;
const MAX_REQUESTS = 128 * 1024;
/** A key is a request's first sector and its length in bytes. */
const KEY_BYTES = 16;
const TAKE_EVERY_MS = 100;
/**
 * The kernel skips a program that is already running on the CPU, so there are copies for task, softirq and hardirq context.
 * From Linux 7.0 on, a task can be preempted within one. A request is missed if that holds up all three on its CPU at once.
 */
const PROGRAMS = 3;
/** Operations that change a device have odd numbers. Discards are ignored, because discarded blocks are never read. */
const DISCARD = 3;

let members: Readonly<Record<"queue" | "flags" | "sector" | "disk" | "major" | "minor", number>> | undefined;

function readMembers(): NonNullable<typeof members> {
  using types = new KernelTypes();
  const at = (structure: string, member: string): number => Number(types.offsetOf(structure, member));
  return {
    ...{ queue: at("request", "q"), flags: at("request", "cmd_flags"), sector: at("request", "__sector") },
    ...{
      disk: at("request_queue", "disk"),
      major: at("gendisk", "major"),
      minor: at("gendisk", "first_minor"),
    },
  };
}

/** The tracepoint passes a request, which goes into register 6, a status, and a length, which goes into register 8. */
// prettier-ignore
function programFor(major: number, minor: number, requests: number, losses: number): Instruction[] {
  const at = (members ??= readMembers());
  const read = (from: number, offset: number): Instruction[] => [
    copy(3, from), add(3, offset), copy(1, 10), add(1, -16), set(2, 8), call(Helper.readKernel),
  ];
  return [
    load(6, 1, 0), load(8, 1, 16), ...read(6, at.queue), load(7, 10, -16), ...read(7, at.disk), load(7, 10, -16),
    ...read(7, at.major), loadWord(1, 10, -16), skipIfEqual(1, major, 1), EXIT,
    ...read(7, at.minor), loadWord(1, 10, -16), skipIfEqual(1, minor, 1), EXIT,
    ...read(6, at.flags), loadWord(1, 10, -16), and(1, 0xff), add(1, -DISCARD), skipUnlessZero(1, 1), EXIT,
    and(1, 1), skipIfEqual(1, 0, 1), EXIT, skipUnlessZero(8, 1), EXIT,
    ...read(6, at.sector), store(10, -8, 8),
    ...loadMap(1, "map", requests), copy(2, 10), add(2, -16), copy(3, 2), set(4, 0), call(Helper.update), skipUnlessZero(0, 1), EXIT,
    ...loadMap(1, "value", losses), set(3, 1), addAtomically(1, 3), EXIT,
  ];
}

export class DeviceWrites implements Disposable {
  readonly #opened = new DisposableStack();
  readonly #keys = Buffer.allocUnsafeSlow(MAX_REQUESTS * KEY_BYTES);
  readonly #values = Buffer.allocUnsafeSlow(MAX_REQUESTS);
  readonly #report: (offset: number, length: number) => void;
  #requests = -1;
  #losses = -1;
  #hasFailed = false;

  /**
   * @param device "MAJOR:MINOR" of a whole device
   * @param report gets each write in bytes, at the latest during the next `collect`
   * @throws when the kernel does not allow it, or lacks something.
   */
  static async start(
    device: string,
    report: (offset: number, length: number) => void,
  ): Promise<DeviceWrites> {
    using undo = new DisposableStack();
    const writes = undo.use(new DeviceWrites(report));
    // Closing is asynchronous, because the kernel waits for an RCU grace period.
    const own = (descriptor: number): number =>
      writes.#opened.adopt(descriptor, () => close(descriptor, () => undefined));
    const [major = 0, minor = 0] = device.split(":").map(Number);
    writes.#requests = own(makeMap(MapType.hash, 1, KEY_BYTES, MAX_REQUESTS));
    writes.#losses = own(makeMap(MapType.array, 4));
    const program = programFor(major, minor, writes.#requests, writes.#losses);
    for (let count = 0; count < PROGRAMS; count += 1)
      own(await attachProgram(own(loadProgram(program)), "block_rq_complete"));
    writes.#opened.use(setInterval(() => writes.collect(), TAKE_EVERY_MS).unref());
    undo.move();
    return writes;
  }

  private constructor(report: (offset: number, length: number) => void) {
    this.#report = report;
  }

  /** Reports the writes that have completed. Returns false if any has ever been lost. */
  collect(): boolean {
    if (this.#opened.disposed) return false;
    try {
      const keys = this.#keys.subarray(
        0,
        KEY_BYTES * takeAll(this.#requests, this.#keys, this.#values, MAX_REQUESTS),
      );
      for (let at = 0; at < keys.length; at += KEY_BYTES)
        this.#report(SECTOR_BYTES * Number(keys.readBigUInt64LE(at)), keys.readUInt32LE(at + 8));
      bpf(Command.lookUp, { 0: this.#losses, 8: this.#keys.fill(0, 0, 4), 16: this.#values });
      this.#hasFailed ||= this.#values.readUInt32LE() > 0;
    } catch {
      this.#hasFailed = true;
    }
    return !this.#hasFailed;
  }

  [Symbol.dispose](): void {
    this.#opened.dispose();
  }
}
