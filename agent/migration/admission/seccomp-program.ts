/**
 * Finds out what a seccomp filter (classic BPF, linux/filter.h) does with a system call whose arguments are
 * not known: it follows both branches wherever an argument decides. Pure.
 */

import { BPF_INSTRUCTION_BYTES } from "../../../shared/linux/kernel-constants.ts";

/** A 32-bit number of which only the bits in `known` are known. The others are 0 in `value`. */
interface Word {
  readonly known: number;
  readonly value: number;
}

export interface Call {
  readonly number: number;
  /** AUDIT_ARCH_… from linux/audit.h. */
  readonly architecture: number;
  /** Bits that are certainly set in the first argument, within its lower 32 bits. */
  readonly flags?: number;
}

const UNKNOWN: Word = { known: 0, value: 0 };
const exactly = (value: number): Word => ({ known: -1, value: value | 0 });

/** Offsets in struct seccomp_data. */
const Data = { number: 0, architecture: 4, firstArgument: 16 } as const;

/** Instructions that are understood. The result of any other is treated as unknown. */
const Code = { load: 0x20, and: 0x54, jump: 0x05, jumpIfEqual: 0x15, answer: 0x06 } as const;
const Group = { load: 0, calculate: 4, jump: 5, answer: 6, move: 7 } as const;
/**
 * Conditional jumps. They compare with a constant, or else with the second register, which is always unknown here.
 */
const Comparison = { equal: 0x10, greater: 0x20, greaterOrEqual: 0x30, anyBit: 0x40 } as const;
const WITH_CONSTANT = 0x05;

/** Largest number of instructions that the kernel accepts in a filter (BPF_MAXINSNS). */
const MAX_INSTRUCTIONS = 4096;
/** Limits the search. Godwit's own filter needs some tens of steps for a call. */
const MAX_STEPS = 20_000;

/**
 * Answers with which a call is not carried out, whatever other filters and tracers say: KILL_THREAD, TRAP,
 * ERRNO and KILL_PROCESS.
 */
const DENIALS = new Set([0x0000_0000, 0x0003_0000, 0x0005_0000, 0x8000_0000]);
const ACTION = 0xffff_0000;

interface Instruction {
  readonly code: number;
  readonly ifTrue: number;
  readonly ifFalse: number;
  readonly constant: number;
}

/**
 * Consecutive instructions that compare the same number with one constant after the other. Most of a filter
 * looks like this.
 */
interface List {
  /** The next instruction for each constant. */
  readonly targets: Map<number, number>;
  /** The next instruction for any other number. */
  end: number;
}

export class SeccompProgram {
  readonly #instructions: readonly Instruction[];
  /** Lists by the position of their first instruction. */
  readonly #lists = new Map<number, List>();

  /** An invalid program gets no instructions, and so denies nothing. */
  constructor(program: Uint8Array) {
    const view = new DataView(program.buffer, program.byteOffset, program.byteLength);
    const length = program.byteLength / BPF_INSTRUCTION_BYTES;
    const isProgram = Number.isInteger(length) && length <= MAX_INSTRUCTIONS;
    this.#instructions = Array.from({ length: isProgram ? length : 0 }, (_, index) => ({
      code: view.getUint16(index * BPF_INSTRUCTION_BYTES, true),
      ifTrue: view.getUint8(index * BPF_INSTRUCTION_BYTES + 2),
      ifFalse: view.getUint8(index * BPF_INSTRUCTION_BYTES + 3),
      constant: view.getUint32(index * BPF_INSTRUCTION_BYTES + 4, true),
    }));
    let list: List | undefined;
    for (const [at, { code, constant, ifFalse, ifTrue }] of this.#instructions.entries()) {
      if (code !== Code.jumpIfEqual || ifFalse !== 0) {
        list = undefined;
        continue;
      }
      if (list === undefined) this.#lists.set(at, (list = { targets: new Map(), end: 0 }));
      if (!list.targets.has(constant)) list.targets.set(constant, at + 1 + ifTrue);
      list.end = at + 1;
    }
  }

  /**
   * Returns whether the filter denies a call under all circumstances. Also returns false if that takes too
   * long to find out.
   */
  denies(call: Call): boolean {
    /** Branches still to be followed: the next instruction, and the content of the register. */
    const open: { at: number; register: Word }[] = [{ at: 0, register: exactly(0) }];
    for (let steps = 0; ; steps += 1) {
      const way = open.at(-1);
      if (way === undefined) return true;
      const instruction = this.#instructions[way.at];
      if (instruction === undefined || steps > MAX_STEPS) return false;
      const { code, constant, ifFalse, ifTrue } = instruction;
      const list = way.register.known === -1 ? this.#lists.get(way.at) : undefined;
      way.at += 1;
      switch (code & 0x07) {
        case Group.answer:
          if (code !== Code.answer || !DENIALS.has((constant & ACTION) >>> 0)) return false;
          open.pop();
          break;
        case Group.jump: {
          if (list !== undefined) {
            way.at = list.targets.get(way.register.value >>> 0) ?? list.end;
            break;
          }
          if (code === Code.jump) {
            way.at += constant;
            break;
          }
          const isSo =
            (code & 0x0f) === WITH_CONSTANT ? compare(code & 0xf0, way.register, constant) : undefined;
          if (isSo === undefined) open.push({ at: way.at + ifTrue, register: way.register });
          way.at += isSo === true ? ifTrue : ifFalse;
          break;
        }
        case Group.load:
          way.register = code === Code.load ? loaded(constant, call) : UNKNOWN;
          break;
        case Group.calculate:
          way.register =
            code === Code.and
              ? { known: way.register.known | ~constant, value: way.register.value & constant }
              : UNKNOWN;
          break;
        case Group.move:
          way.register = UNKNOWN;
          break;
        default: // the second register and the memory
      }
    }
  }
}

function loaded(offset: number, { architecture, flags = 0, number }: Call): Word {
  if (offset === Data.number) return exactly(number);
  if (offset === Data.architecture) return exactly(architecture);
  return offset === Data.firstArgument ? { known: flags, value: flags } : UNKNOWN;
}

/** Returns undefined if the result depends on unknown bits. */
function compare(comparison: number, { known, value }: Word, constant: number): boolean | undefined {
  const isKnown = known === -1;
  switch (comparison) {
    case Comparison.equal:
      if (((value ^ constant) & known) !== 0) return false;
      return isKnown ? true : undefined;
    case Comparison.anyBit:
      if ((value & constant) !== 0) return true;
      return (constant & ~known) === 0 ? false : undefined;
    case Comparison.greater:
      return isKnown ? value >>> 0 > constant : undefined;
    case Comparison.greaterOrEqual:
      return isKnown ? value >>> 0 >= constant : undefined;
    default:
      return undefined;
  }
}
