/**
 * Counts page-cache events of chosen files, in blocks of 64 KiB.
 *
 * A page that is cached and clean changes its content only if it becomes dirty (a write, also through a mapping) or
 * leaves the cache (a direct write, a hole, a reflink). BPF programs count both. A truncation may also zero a part of a
 * large folio in place, but then splits it, and removes or dirties the first page of that part. Blocks share counters,
 * so there may be false positives, but no event is missed.
 */

import { close } from "node:fs";

import {
  add,
  addAtomically,
  addRegister,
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
  makeMap,
  MapType,
  multiply,
  set,
  shiftRight,
  skipUnlessZero,
} from "./bpf.ts";
import { KernelTypes } from "./btf.ts";
import { readText } from "../../shared/linux/proc.ts";

const BLOCK_PAGES_SHIFT = 4;
/** The largest folio has 2 MiB. Each folio begins at a multiple of its size. */
const FOLIO_BLOCKS = 32;
/** A slot has two counters: of folios that begin within its block, and of those that begin with it. */
const SLOTS = 128 * 1024;
const SLOT_BYTES = 8;
/** A file's first slot is its inode number times this. */
const SPREAD = 81_007;
const MAX_FILES = 16_384;
const TRACEPOINTS = ["writeback_dirty_folio", "mm_filemap_delete_from_page_cache"] as const;
/** Offset of `recursion_misses`, the last member of struct bpf_prog_info that is needed. */
const MISSES_AT = 208;
const RUN_ON_CPU = 1;

type Layout = Readonly<Record<"mapping" | "index" | "host" | "inode", number>>;
let layout: Layout | undefined;

function readLayout(): Layout {
  using types = new KernelTypes();
  return {
    mapping: Number(types.offsetOf("folio", "mapping")),
    index: Number(types.offsetOf("folio", "index")),
    host: Number(types.offsetOf("address_space", "host")),
    inode: Number(types.offsetOf("inode", "i_ino")),
  };
}

/** Both tracepoints pass a folio. Register 7 gets its file's first slot, and register 9 the number of its first page. */
// prettier-ignore
function programFor(tracepoint: (typeof TRACEPOINTS)[number], at: Layout, watched: number, counters: number): Instruction[] {
  const follow = (to: number, from: number, offset: number): Instruction[] => [
    copy(3, from), add(3, offset), copy(1, 10), add(1, -8), set(2, 8), call(Helper.readKernel), load(to, 10, -8),
  ];
  const count = [
    copy(2, 9), shiftRight(2, BLOCK_PAGES_SHIFT), addRegister(2, 7), and(2, SLOTS - 1), multiply(2, SLOT_BYTES),
    copy(3, 9), and(3, 2 ** BLOCK_PAGES_SHIFT - 1), skipUnlessZero(3, 1), add(2, SLOT_BYTES / 2),
    ...loadMap(1, "value", counters), addRegister(1, 2), set(3, 1), addAtomically(1, 3),
  ];
  return [
    load(6, 1, 0), ...follow(7, 6, at.mapping), ...follow(7, 7, at.host), ...follow(7, 7, at.inode),
    ...loadMap(1, "map", watched), copy(2, 10), add(2, -8), call(Helper.lookUp), skipUnlessZero(0, 1), EXIT,
    multiply(7, SPREAD), ...follow(9, 6, at.index),
    // Because of truncations, a dirty page also counts for the next folio, and a removed one for the largest around it.
    ...(tracepoint === "writeback_dirty_folio" ? [...count, add(9, 1)] : [and(9, -(FOLIO_BLOCKS << BLOCK_PAGES_SHIFT))]),
    ...count, set(0, 0), EXIT,
  ];
}

/** The counters of one file at one moment. */
export interface EventCounts {
  /** Two counters for each block. */
  readonly counters: Uint32Array;
  /** How often the kernel has skipped a BPF program because it was running already. */
  readonly missed: number;
}

/** Returns a 1 for each block of `after` that may have changed since `before`. Pure. */
export function blocksWithEvents(before: EventCounts, after: EventCounts): Uint8Array {
  const blocks = new Uint8Array(after.counters.length / 2).fill(before.missed === after.missed ? 0 : 1);
  for (let block = 0; block < blocks.length; block += 1) {
    if (before.counters[2 * block] !== after.counters[2 * block]) blocks[block] = 1;
    if (before.counters[2 * block + 1] === after.counters[2 * block + 1]) continue;
    const aligned = block | FOLIO_BLOCKS;
    blocks.fill(1, block, block + (aligned & -aligned));
  }
  return blocks;
}

export class PageCacheEvents implements Disposable {
  readonly #descriptors: number[] = [];
  readonly #slots = Buffer.allocUnsafeSlow(SLOTS * SLOT_BYTES);
  readonly #inodes = new Set<bigint>();
  #watched = -1;
  #counters = -1;
  readonly #programs: number[] = [];

  /** @throws when the kernel does not allow it, or lacks something. */
  static async start(): Promise<PageCacheEvents> {
    using undo = new DisposableStack();
    const events = undo.use(new PageCacheEvents());
    await events.#attach((layout ??= readLayout()));
    undo.move();
    return events;
  }

  async #attach(at: Layout): Promise<void> {
    const own = (descriptor: number): number => (this.#descriptors.push(descriptor), descriptor);
    this.#watched = own(makeMap(MapType.hash, 8, 8, MAX_FILES));
    this.#counters = own(makeMap(MapType.array, SLOTS * SLOT_BYTES));
    for (const tracepoint of TRACEPOINTS) {
      const program = own(loadProgram(programFor(tracepoint, at, this.#watched, this.#counters)));
      this.#programs.push(program);
      own(await attachProgram(program, tracepoint));
    }
  }

  /** Returns the counters of a file's first blocks, and watches it from now on. Returns undefined if too many are watched. */
  countsOf(inode: bigint, blocks: number): EventCounts | undefined {
    if (!this.#inodes.has(inode)) {
      if (this.#inodes.size === MAX_FILES) return undefined;
      const key = Buffer.from(new ArrayBuffer(8));
      key.writeBigUInt64LE(inode);
      bpf(Command.update, { 0: this.#watched, 8: key, 16: key });
      this.#inodes.add(inode);
    }
    bpf(Command.lookUp, { 0: this.#counters, 8: ZEROS, 16: this.#slots });
    const all = new Uint32Array(this.#slots.buffer);
    const first = 2 * Number((inode * BigInt(SPREAD)) % BigInt(SLOTS));
    const counters = new Uint32Array(2 * blocks);
    for (let at = 0, from = first; at < counters.length; at += all.length - from, from = 0)
      counters.set(all.subarray(from, from + counters.length - at), at);
    return { counters, missed: this.#programs.reduce((sum, program) => sum + missesOf(program), 0) };
  }

  /**
   * Returns when all events that were counted have taken effect. A tracepoint comes just before its change, with
   * interrupts off, so it is enough to interrupt each CPU once. A test run of a program on it does that.
   */
  settle(): void {
    for (const range of readText("/sys/devices/system/cpu/online").trim().split(",")) {
      const [first = 0, last = first] = range.split("-").map(Number);
      for (let cpu = first; cpu <= last; cpu += 1)
        bpf(Command.run, {
          0: this.#programs[0] ?? -1,
          40: ZEROS.length,
          48: ZEROS,
          64: RUN_ON_CPU,
          68: cpu,
        });
    }
  }

  [Symbol.dispose](): void {
    // Close asynchronously, because the kernel waits for an RCU grace period when a program is detached.
    for (const descriptor of this.#descriptors.splice(0)) close(descriptor, () => undefined);
    [this.#watched, this.#counters, this.#programs.length] = [-1, -1, 0];
  }
}

const ZEROS = Buffer.from(new ArrayBuffer(8));

function missesOf(program: number): number {
  const info = Buffer.from(new ArrayBuffer(MISSES_AT + 8));
  bpf(Command.describe, { 0: program, 4: info.length, 8: info });
  return Number(info.readBigUInt64LE(MISSES_AT));
}
