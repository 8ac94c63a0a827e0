/**
 * Reads words of the kernel's memory, for the few facts that no file in /proc tells. A BPF program copies one
 * word each time that this process runs it. It is attached to nothing, and cannot write. Needs Linux 5.19.
 */

import koffi from "koffi";

import type { KernelTypes } from "./btf.ts";
import { readText } from "./proc.ts";
import { addressOf } from "./sockets.ts";
import { syscall } from "./system-call.ts";

const SYS_BPF = 321;
const Command = { createMap: 0, lookUp: 1, load: 5, run: 10 } as const;
const MapType = { array: 2, perCpuArray: 6 } as const;
const RAW_TRACEPOINT = 17;
const Helper = { currentTask: 35, readKernel: 113, perCpuElement: 195 } as const;
const WORD_BYTES = 8n;

/** An instruction is its operation, two registers, an offset and a constant. */
type Instruction = readonly [code: number, to: number, from: number, offset: number, value: number];

const load = (to: number, from: number, offset: number): Instruction => [0x79, to, from, offset, 0];
const store = (to: number, offset: number, from: number): Instruction => [0x7b, to, from, offset, 0];
const copy = (to: number, from: number): Instruction => [0xbf, to, from, 0, 0];
const set = (to: number, value: number): Instruction => [0xb7, to, 0, 0, value];
const add = (to: number, value: number): Instruction => [0x07, to, 0, 0, value];
const call = (helper: number): Instruction => [0x85, 0, 0, 0, helper];
const loadMap = (to: number, part: "map" | "value", map: number): Instruction[] => [
  [0x18, to, part === "map" ? 1 : 2, 0, map],
  [0, 0, 0, 0, 0],
];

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
  [0x95, 0, 0, 0, 0],
];

function encode(program: readonly Instruction[]): Buffer {
  const bytes = Buffer.from(new ArrayBuffer(program.length * 8));
  for (const [index, [code, to, from, offset, value]] of program.entries()) {
    bytes.set([code, to | (from << 4)], index * 8);
    bytes.writeInt16LE(offset, index * 8 + 2);
    bytes.writeInt32LE(value, index * 8 + 4);
  }
  return bytes;
}

/** Calls bpf(2). `fields` are the members of its argument by their offsets: numbers of 32 bits, or pointers. */
function bpf(
  command: number,
  fields: Readonly<Record<number, number | Buffer>>,
  argument = Buffer.alloc(80),
): number {
  for (const [offset, value] of Object.entries(fields))
    if (typeof value === "number") argument.writeUInt32LE(value, Number(offset));
    else argument.writeBigUInt64LE(BigInt(addressOf(value)), Number(offset));
  const result = Number(syscall(SYS_BPF, "int", command, "void *", argument, "int", argument.byteLength));
  if (result < 0) throw new Error(`bpf(${command}): errno ${koffi.errno()}`);
  return result;
}

const makeMap = (type: number, valueBytes: number): number =>
  bpf(Command.createMap, { 0: type, 4: 4, 8: valueBytes, 12: 1 });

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
    const program = encode(programFor(this.#answerMap, perCpu));
    // The kernel lets only programs with such a licence read its memory. It covers the instructions above.
    const licence = Buffer.allocUnsafeSlow(16).fill(0);
    licence.write("Dual MIT/GPL");
    this.#program = bpf(Command.load, { 0: RAW_TRACEPOINT, 4: program.length / 8, 8: program, 16: licence });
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
    const argument = Buffer.alloc(80);
    bpf(Command.run, { 0: this.#program, 40: this.#question.length, 48: this.#question }, argument);
    bpf(Command.lookUp, { 0: this.#answerMap, 8: this.#key, 16: this.#answer });
    return argument.readInt32LE(4) === 0;
  }
}
