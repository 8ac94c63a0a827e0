/**
 * Reads the kernel's memory, for the few facts that no file in /proc tells. A BPF program copies one piece each
 * time that this process runs it. It is attached to nothing, and cannot write. Needs Linux 5.19.
 */

import {
  add,
  and,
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
  makeSharedMap,
  MapType,
  set,
  store,
} from "./bpf.ts";
import type { KernelTypes, Layout, Structure } from "./btf.ts";
import { readText } from "../../shared/linux/proc.ts";

const WORD_BYTES = 8n;
/** The most that one run copies. It also serves as a mask, which shows the kernel that the copy fits. */
const PIECE_BYTES = 0xffff;
const PIECE_AT = 16;

/**
 * The program takes an address, the number of a CPU and a length. In `answer` it leaves the address of the calling
 * task, the address of that CPU's element in `perCpu`, and the bytes at the address. It returns whether those could
 * be read, as 0 or an errno.
 */
// prettier-ignore
const programFor = (answer: number, perCpu: number): Instruction[] => [
  copy(6, 1), ...loadMap(7, "value", answer),
  call(Helper.currentTask), store(7, 0, 0),
  set(1, 0), store(10, -8, 1),
  ...loadMap(1, "map", perCpu), copy(2, 10), add(2, -8), load(3, 6, 8), call(Helper.perCpuElement), store(7, 8, 0),
  copy(1, 7), add(1, PIECE_AT), load(2, 6, 16), and(2, PIECE_BYTES), load(3, 6, 0), call(Helper.readKernel),
  EXIT,
];

/** The descriptors stay open until the process ends, so make only one of these. */
export class KernelMemory {
  readonly #answer = makeSharedMap(PIECE_AT + PIECE_BYTES);
  readonly #program: number;
  readonly #question = Buffer.allocUnsafeSlow(24);
  readonly #offsets: Readonly<Record<"files" | "table" | "descriptors" | "data", bigint>>;
  /** For each CPU that the machine can have, the distance from a per-CPU pointer to that CPU's copy. */
  readonly cpuOffsets: readonly bigint[];

  /** @throws when the kernel does not allow it, or lacks something. */
  constructor(types: KernelTypes) {
    const perCpu = makeMap(MapType.perCpuArray, 8);
    this.#program = loadProgram(programFor(this.#answer.map, perCpu));
    this.#offsets = {
      files: types.offsetOf("task_struct", "files"),
      table: types.offsetOf("files_struct", "fdt"),
      descriptors: types.offsetOf("fdtable", "fd"),
      data: types.offsetOf("file", "private_data"),
    };
    const pointer = this.word(this.objectOf(perCpu) + types.offsetOf("bpf_array", "pptrs"));
    const highest = Number(/\d+$/.exec(readText("/sys/devices/system/cpu/possible").trim())?.[0]);
    this.cpuOffsets = Array.from({ length: highest + 1 }, (_, cpu) => {
      this.#run(0n, 0, cpu);
      return this.#answer.value.readBigUInt64LE(8) - pointer;
    });
  }

  /** @throws when nothing is mapped at the address. */
  word(address: bigint): bigint {
    return this.bytes(address, Number(WORD_BYTES)).readBigUInt64LE(0);
  }

  read<Name extends string>(layout: Layout<Name>, address: bigint): Structure<Name> {
    return layout.decode(this.bytes(address, layout.bytes));
  }

  bytes(address: bigint, length: number): Buffer {
    const bytes = Buffer.allocUnsafe(length);
    if (!this.copy(address, bytes)) throw new Error("the kernel's memory cannot be read");
    return bytes;
  }

  /** Fills `into`, and returns false if nothing is mapped at the address. */
  copy(address: bigint, into: Buffer): boolean {
    for (let at = 0; at < into.byteLength; at += PIECE_BYTES) {
      const length = Math.min(PIECE_BYTES, into.byteLength - at);
      if (!this.#run(address + BigInt(at), length)) return false;
      this.#answer.value.copy(into, at, PIECE_AT, PIECE_AT + length);
    }
    return true;
  }

  /** Returns the address of the object that a descriptor of this process stands for (`private_data`). */
  objectOf(descriptor: number): bigint {
    const { files, table, descriptors, data } = this.#offsets;
    this.#run(0n, 0);
    const task = this.#answer.value.readBigUInt64LE(0);
    const all = this.word(this.word(this.word(task + files) + table) + descriptors);
    return this.word(this.word(all + BigInt(descriptor) * WORD_BYTES) + data);
  }

  #run(address: bigint, length: number, cpu = 0): boolean {
    this.#question.writeBigUInt64LE(BigInt.asUintN(64, address), 0);
    this.#question.writeBigUInt64LE(BigInt(cpu), 8);
    this.#question.writeBigUInt64LE(BigInt(length), 16);
    const { argument } = bpf(Command.run, {
      0: this.#program,
      40: this.#question.length,
      48: this.#question,
    });
    return argument.readInt32LE(4) === 0;
  }
}
