/**
 * Reads words of the kernel's memory, for the few facts that no file in /proc tells. A BPF program copies one
 * word each time that this process runs it. It is attached to nothing, and cannot write. Needs Linux 5.19.
 */

import {
  add,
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
  set,
  store,
} from "./bpf.ts";
import type { KernelTypes } from "./btf.ts";
import { readText } from "../../shared/linux/proc.ts";

const WORD_BYTES = 8n;

/**
 * The program takes an address and the number of a CPU. It leaves three words in `answer`: the word at the
 * address, the address of the calling task, and the address of that CPU's element in `perCpu`. It returns
 * whether the address could be read, as 0 or an errno.
 */
// prettier-ignore
const programFor = (answer: number, perCpu: number): Instruction[] => [
  copy(6, 1), ...loadMap(7, "value", answer),
  call(Helper.currentTask), store(7, 8, 0),
  set(1, 0), store(10, -8, 1),
  ...loadMap(1, "map", perCpu), copy(2, 10), add(2, -8), load(3, 6, 8), call(Helper.perCpuElement), store(7, 16, 0),
  copy(1, 7), set(2, 8), load(3, 6, 0), call(Helper.readKernel),
  EXIT,
];

/** The descriptors stay open until the process ends, so make only one of these. */
export class KernelMemory {
  readonly #answerMap = makeMap(MapType.array, 24);
  readonly #program: number;
  readonly #question = Buffer.allocUnsafeSlow(16);
  readonly #answer = Buffer.allocUnsafeSlow(24);
  readonly #key = Buffer.allocUnsafeSlow(4).fill(0);
  readonly #offsets: Readonly<Record<"files" | "table" | "descriptors" | "data", bigint>>;
  /** For each CPU that the machine can have, the distance from a per-CPU pointer to that CPU's copy. */
  readonly cpuOffsets: readonly bigint[];

  /** @throws when the kernel does not allow it, or lacks something. */
  constructor(types: KernelTypes) {
    const perCpu = makeMap(MapType.perCpuArray, 8);
    this.#program = loadProgram(programFor(this.#answerMap, perCpu));
    this.#offsets = {
      files: types.offsetOf("task_struct", "files"),
      table: types.offsetOf("files_struct", "fdt"),
      descriptors: types.offsetOf("fdtable", "fd"),
      data: types.offsetOf("file", "private_data"),
    };
    const pointer = this.word(this.objectOf(perCpu) + types.offsetOf("bpf_array", "pptrs"));
    const highest = Number(/\d+$/.exec(readText("/sys/devices/system/cpu/possible").trim())?.[0]);
    this.cpuOffsets = Array.from({ length: highest + 1 }, (_, cpu) => {
      this.#run(0n, cpu);
      return this.#answer.readBigUInt64LE(16) - pointer;
    });
  }

  /** @throws when nothing is mapped at the address. */
  word(address: bigint): bigint {
    if (!this.#run(address, 0)) throw new Error("the kernel's memory cannot be read");
    return this.#answer.readBigUInt64LE(0);
  }

  /** Returns the address of the object that a descriptor of this process stands for (`private_data`). */
  objectOf(descriptor: number): bigint {
    const { files, table, descriptors, data } = this.#offsets;
    this.#run(0n, 0);
    const task = this.#answer.readBigUInt64LE(8);
    const all = this.word(this.word(this.word(task + files) + table) + descriptors);
    return this.word(this.word(all + BigInt(descriptor) * WORD_BYTES) + data);
  }

  #run(address: bigint, cpu: number): boolean {
    this.#question.writeBigUInt64LE(BigInt.asUintN(64, address), 0);
    this.#question.writeBigUInt64LE(BigInt(cpu), 8);
    const { argument } = bpf(Command.run, {
      0: this.#program,
      40: this.#question.length,
      48: this.#question,
    });
    bpf(Command.lookUp, { 0: this.#answerMap, 8: this.#key, 16: this.#answer });
    return argument.readInt32LE(4) === 0;
  }
}
