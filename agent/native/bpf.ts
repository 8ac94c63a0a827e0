/** Assembles and loads small BPF programs (bpf(2)). */

import { constants } from "node:os";

import koffi from "koffi";

import { failed } from "../../shared/linux/errno.ts";
import { BPF_INSTRUCTION_BYTES } from "../../shared/linux/kernel-constants.ts";
import { callOnThread } from "../../shared/linux/system-call.ts";
import { addressOf } from "./sockets.ts";

const libc = koffi.load("libc.so.6");
const syscall = libc.func("long syscall(long number, long command, void *argument, long size)");
const mmap = libc.func("intptr_t mmap(void *at, size_t length, int access, int flags, int fd, long offset)");

const SYS_BPF = 321;
const ARGUMENT_BYTES = 128;
export const Command = {
  createMap: 0,
  lookUp: 1,
  update: 2,
  load: 5,
  run: 10,
  describe: 15,
  attach: 17,
  takeMany: 25,
} as const;
export const MapType = { hash: 1, array: 2, perCpuArray: 6 } as const;
export const Helper = { lookUp: 1, update: 2, currentTask: 35, readKernel: 113, perCpuElement: 195 } as const;
const RAW_TRACEPOINT = 17;

/** An instruction is its operation, two registers, an offset and a constant. */
export type Instruction = readonly [code: number, to: number, from: number, offset: number, value: number];

const withConstant =
  (code: number) =>
  (to: number, value: number): Instruction => [code, to, 0, 0, value];
export const set = withConstant(0xb7);
export const add = withConstant(0x07);
export const multiply = withConstant(0x27);
export const and = withConstant(0x57);
export const shiftRight = withConstant(0x77);
export const load = (to: number, from: number, offset: number): Instruction => [0x79, to, from, offset, 0];
export const loadWord = (to: number, from: number, offset: number): Instruction => [
  0x61,
  to,
  from,
  offset,
  0,
];
export const store = (to: number, offset: number, from: number): Instruction => [0x7b, to, from, offset, 0];
export const copy = (to: number, from: number): Instruction => [0xbf, to, from, 0, 0];
export const addRegister = (to: number, from: number): Instruction => [0x0f, to, from, 0, 0];
/** Adds to the word of 32 bits at which `to` points. */
export const addAtomically = (to: number, from: number): Instruction => [0xc3, to, from, 0, 0];
export const skipUnlessZero = (register: number, count: number): Instruction => [0x55, register, 0, count, 0];
export const skipIfEqual = (to: number, value: number, count: number): Instruction => [
  0x15,
  to,
  0,
  count,
  value,
];
export const call = (helper: number): Instruction => [0x85, 0, 0, 0, helper];
export const EXIT: Instruction = [0x95, 0, 0, 0, 0];
export const loadMap = (to: number, part: "map" | "value", map: number): Instruction[] => [
  [0x18, to, part === "map" ? 1 : 2, 0, map],
  [0, 0, 0, 0, 0],
];

function encode(program: readonly Instruction[]): Buffer {
  const bytes = Buffer.from(new ArrayBuffer(program.length * BPF_INSTRUCTION_BYTES));
  for (const [index, [code, to, from, offset, value]] of program.entries()) {
    const at = index * BPF_INSTRUCTION_BYTES;
    bytes.set([code, to | (from << 4)], at);
    bytes.writeInt16LE(offset, at + 2);
    bytes.writeInt32LE(value, at + 4);
  }
  return bytes;
}

/** The members of the call's argument by their offsets: numbers of 32 bits, or pointers. */
type Fields = Readonly<Record<number, number | Buffer>>;

function argumentOf(fields: Fields): Buffer {
  const argument = Buffer.from(new ArrayBuffer(ARGUMENT_BYTES));
  for (const [offset, value] of Object.entries(fields))
    if (typeof value === "number") argument.writeUInt32LE(value, Number(offset));
    else argument.writeBigUInt64LE(BigInt(addressOf(value)), Number(offset));
  return argument;
}

/** Returns the call's result, and its argument, into which some commands write. */
export function bpf(command: number, fields: Fields): { readonly result: number; readonly argument: Buffer } {
  const argument = argumentOf(fields);
  const result = Number(syscall(SYS_BPF, command, argument, ARGUMENT_BYTES));
  if (result < 0) throw failed(`bpf(${command})`);
  return { result, argument };
}

export const makeMap = (type: number, valueBytes: number, keyBytes = 4, entries = 1): number =>
  bpf(Command.createMap, { 0: type, 4: keyBytes, 8: valueBytes, 12: entries }).result;

const MAPPABLE = 1 << 10;
const [READ, SHARED] = [1, 1];

/** Makes a map with one value, which this process sees in `value` for as long as it lives. */
export function makeSharedMap(valueBytes: number): { readonly map: number; readonly value: Buffer } {
  const map = bpf(Command.createMap, { 0: MapType.array, 4: 4, 8: valueBytes, 12: 1, 16: MAPPABLE }).result;
  const start = BigInt(mmap(null, valueBytes, READ, SHARED, map, 0) as number | bigint);
  if (start < 0n) throw failed("mapping a BPF map");
  return { map, value: Buffer.from(koffi.view(start, valueBytes)) };
}

const CURSOR = Buffer.from(new ArrayBuffer(8));

/** Moves the entries of a hash map into these buffers, which have room for `count`. Returns how many there were. */
export function takeAll(map: number, keys: Buffer, values: Buffer, count: number): number {
  const argument = argumentOf({ 8: CURSOR, 16: keys, 24: values, 32: count, 36: map });
  // The kernel says ENOENT when it has reached the end of the map.
  if (
    Number(syscall(SYS_BPF, Command.takeMany, argument, ARGUMENT_BYTES)) === 0 ||
    koffi.errno() !== constants.errno.ENOENT
  )
    throw failed("emptying a BPF map");
  return argument.readUInt32LE(32);
}

function textOf(text: string): Buffer {
  const bytes = Buffer.allocUnsafeSlow(text.length + 1).fill(0);
  bytes.write(text);
  return bytes;
}

/** The kernel lets only GPL-compatible programs read its memory. This licence covers the programs' instructions. */
const LICENCE = textOf("Dual MIT/GPL");

/** Loads a program of the kind that runs at tracepoints. */
export const loadProgram = (program: readonly Instruction[]): number =>
  bpf(Command.load, { 0: RAW_TRACEPOINT, 4: program.length, 8: encode(program), 16: LICENCE }).result;

/** Attaches a program until the returned descriptor is closed. The kernel patches its code, so this runs on a thread. */
export async function attachProgram(program: number, tracepoint: string): Promise<number> {
  // The name follows the argument in one buffer, so that it lives as long as the call.
  const argument = textOf("\0".repeat(ARGUMENT_BYTES) + tracepoint);
  argumentOf({ 0: argument.subarray(ARGUMENT_BYTES), 8: program }).copy(argument);
  const { errno, result } = await callOnThread(syscall, SYS_BPF, Command.attach, argument, ARGUMENT_BYTES);
  if (result < 0) throw failed(`attaching to ${tracepoint}`, errno);
  return result;
}
