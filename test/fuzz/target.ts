/** Helpers for fuzzing: what a target is, and how targets call the readers that they test. */

import { GodwitError } from "../../shared/error.ts";

/** A reader of data from others, to be fuzzed. */
export interface Target {
  /** Throws, or takes too long, when a rule is broken. */
  readonly check: (input: Buffer) => void | Promise<void>;
  /** Inputs from the product's tests, with which the fuzzer starts. */
  readonly seeds: () => Iterable<Uint8Array> | Promise<Iterable<Uint8Array>>;
}

/**
 * Returns what a reader makes of the bytes, or undefined if it refuses them with a GodwitError. Any other
 * error is a fault.
 */
export function readOrRefuse<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch (error) {
    if (error instanceof GodwitError) return undefined;
    throw error;
  }
}

/** Does the same for an asynchronous reader. */
export async function awaitOrRefuse<T>(read: () => Promise<T>): Promise<T | undefined> {
  try {
    return await read();
  } catch (error) {
    if (error instanceof GodwitError) return undefined;
    throw error;
  }
}

export function holds(condition: boolean, what: string): asserts condition {
  if (!condition) throw new Error(`does not hold: ${what}`);
}

export function sameText(found: unknown, expected: unknown, what: string): void {
  const [one, other] = [found, expected].map((value) => JSON.stringify(value, plain));
  if (one === undefined || other === undefined || one === other) return;
  let same = 0;
  while (one[same] === other[same]) same += 1;
  const from = Math.max(0, same - 60);
  throw new Error(
    `does not hold: ${what}\n  …${one.slice(from, same + 60)}\n  …${other.slice(from, same + 60)}`,
  );
}
/**
 * Brings values into a single form for comparison, because JSON leaves some out and can write others in
 * several ways.
 */
const plain = (_: string, value: unknown): unknown => {
  if (typeof value === "bigint") return `${value}n`;
  if (value instanceof Map) return [...value];
  return value instanceof Uint8Array ? Buffer.from(value).toJSON() : value;
};

/**
 * Yields the input in pieces, as from a network or a file. The first byte decides how long they are, and
 * whether the data is left unchanged.
 */
export async function* inPieces(
  input: Buffer,
  mend: (bytes: Buffer) => Buffer = (bytes) => bytes,
): AsyncGenerator<Buffer, void, undefined> {
  const how = input[0] ?? 0;
  const length = PIECE_LENGTHS[how % PIECE_LENGTHS.length] as number;
  const bytes = how >= AS_IT_IS ? input.subarray(1) : mend(input.subarray(1));
  for (let at = 0; at < bytes.byteLength; at += length) yield bytes.subarray(at, at + length);
}
const PIECE_LENGTHS = [65_536, 512, 100, 7];
const AS_IT_IS = 0xe0;
/** Makes an input from which `inPieces` yields these bytes unsplit. */
export const atOnce = (bytes: Uint8Array): Buffer => Buffer.concat([Buffer.of(0), bytes]);

/** Splits an input with several parts, each of which has its length in two bytes before it. */
export function partsOf(input: Buffer): Buffer[] {
  const parts: Buffer[] = [];
  for (let at = 0; at + 2 <= input.byteLength;) {
    const end = at + 2 + input.readUInt16LE(at);
    parts.push(input.subarray(at + 2, end));
    at = end;
  }
  return parts;
}
export const joinParts = (parts: Iterable<Uint8Array | string>): Buffer =>
  Buffer.concat(
    [...parts].flatMap((part) => {
      const bytes = Buffer.from(part as string);
      const length = Buffer.alloc(2);
      length.writeUInt16LE(bytes.byteLength);
      return [length, bytes];
    }),
  );
