/**
 * Produces a `btrfs send` stream that preserves holes, and parses the header of such a stream.
 *
 * Before Linux 6.17, an incremental send writes zeros for the whole gap around a punched hole, which may be far larger
 * than the volume. This module replaces those writes with the fallocate command that later kernels send.
 */

import { closeSync, lstatSync, openSync } from "node:fs";

import { isLinuxFrom } from "../../../shared/linux/kernel-release.ts";
import { GodwitError } from "../../../shared/error.ts";
import { type Output, outputOf, type OutputRun } from "../../../shared/programs/piped-command.ts";
import { nextData } from "../../native/files.ts";

/** Sizes, commands and attributes of the stream (fs/btrfs/send.h). */
const [STREAM_HEAD_BYTES, COMMAND_HEAD_BYTES, ATTRIBUTE_HEAD_BYTES] = [17, 10, 4];
const Command = { snapshot: 2, write: 15, fallocate: 23 } as const;
const Attribute = {
  uuid: 1,
  transaction: 2,
  size: 4,
  path: 15,
  offset: 18,
  data: 19,
  parent: 20,
  mode: 25,
} as const;
/** FALLOC_FL_PUNCH_HOLE with FALLOC_FL_KEEP_SIZE. */
const PUNCH_HOLE = 3;
/** The first command has only a name and some numbers. */
const LONGEST_HEAD_BYTES = 4096;
const UUID_BYTES = 16;
const SLASH = 0x2f;
const ZEROS = Buffer.alloc(2 ** 16);
/** A longer gap is sent in parts, because the receiver times out on an idle stream. */
const LONGEST_GAP_BYTES = 2 ** 30;

export const SENDS_HOLES = isLinuxFrom(6, 17);

/**
 * @param parent without it, a full stream is sent, which has no zeros for holes
 * @param btrfs runs the btrfs program
 */
export function sendSnapshot(
  path: string,
  parent: string | undefined,
  signal: AbortSignal,
  kernelSendsHoles = SENDS_HOLES,
  btrfs: OutputRun = (args) => outputOf("btrfs", args, signal),
): Output {
  if (parent === undefined) return btrfs(["-q", "send", path], signal);
  if (kernelSendsHoles) return btrfs(["-q", "send", "--proto", "2", "-p", parent, path], signal);
  const output = btrfs(["-q", "send", "-p", parent, path], signal);
  return {
    [Symbol.asyncIterator]: () => withHoles(output, path),
    [Symbol.asyncDispose]: () => output[Symbol.asyncDispose](),
  };
}

interface Range {
  readonly path: Buffer;
  readonly start: number;
  end: number;
}

async function* withHoles(stream: AsyncIterable<Buffer>, snapshot: string): AsyncGenerator<Buffer> {
  let gap: Range | undefined;
  /** The hole in the snapshot that was last looked up. */
  let hole: Range | undefined;
  for await (const commands of commandsOf(stream)) {
    const kept: Buffer[] = [];
    for (const command of commands) {
      const zeros = zerosIn(command);
      if (zeros !== undefined && !covers(hole, zeros)) hole = holeAt(snapshot, zeros);
      // Keep zeros that a program really wrote, because it may rely on the space being allocated.
      const next = zeros !== undefined && covers(hole, zeros) ? zeros : undefined;
      if (gap !== undefined && next !== undefined && continues(gap, next)) {
        gap.end = next.end;
        continue;
      }
      if (gap !== undefined) kept.push(...punch(gap));
      gap = next;
      if (next === undefined) kept.push(command);
    }
    if (kept.length > 0) yield Buffer.concat(kept);
  }
}

const covers = (hole: Range | undefined, { end, path, start }: Range): boolean =>
  hole?.path.equals(path) === true && hole.start <= start && end <= hole.end;

const continues = (gap: Range, next: Range): boolean =>
  gap.end === next.start && gap.path.equals(next.path) && gap.end - gap.start < LONGEST_GAP_BYTES;

/** Yields the whole commands that each piece of the stream completes. The stream's own head comes first. */
async function* commandsOf(stream: AsyncIterable<Buffer>): AsyncGenerator<Buffer[]> {
  let rest: Buffer = Buffer.alloc(0);
  let hasBegun = false;
  for await (const piece of stream) {
    rest = rest.length === 0 ? piece : Buffer.concat([rest, piece]);
    const commands: Buffer[] = [];
    while (rest.length >= COMMAND_HEAD_BYTES) {
      const bytes: number = hasBegun ? COMMAND_HEAD_BYTES + rest.readUInt32LE(0) : STREAM_HEAD_BYTES;
      if (rest.length < bytes) break;
      commands.push(rest.subarray(0, bytes));
      [rest, hasBegun] = [rest.subarray(bytes), true];
    }
    yield commands;
  }
}

function attributesOf(command: Buffer): Map<number, Buffer> {
  const values = new Map<number, Buffer>();
  for (let at = COMMAND_HEAD_BYTES; at + ATTRIBUTE_HEAD_BYTES <= command.length;) {
    const end = at + ATTRIBUTE_HEAD_BYTES + command.readUInt16LE(at + 2);
    values.set(command.readUInt16LE(at), command.subarray(at + ATTRIBUTE_HEAD_BYTES, end));
    at = end;
  }
  return values;
}

/** The first command of a stream names its snapshot. The UUIDs are in hexadecimal. */
export interface Head {
  readonly uuid: string;
  readonly transaction: string;
  /** The UUID of the parent snapshot of an incremental stream; undefined for a full stream. */
  readonly parent: string | undefined;
  /** The whole stream, head included. */
  readonly stream: AsyncIterable<Uint8Array>;
}

export async function readHead(given: AsyncIterable<Uint8Array>): Promise<Head> {
  const rest = given[Symbol.asyncIterator]();
  const damaged = (): GodwitError => new GodwitError("corrupt", "the stream of a snapshot has no valid head");
  let read: Buffer = Buffer.alloc(0);
  const readUpTo = async (end: number): Promise<Buffer> => {
    while (read.length < end) {
      const next = await rest.next();
      if (next.done === true || end > LONGEST_HEAD_BYTES) throw damaged();
      read = Buffer.concat([read, next.value]);
    }
    return read.subarray(STREAM_HEAD_BYTES, end);
  };
  const bodyAt = STREAM_HEAD_BYTES + COMMAND_HEAD_BYTES;
  const command = await readUpTo(bodyAt + (await readUpTo(bodyAt)).readUInt32LE(0));
  const values = attributesOf(command);
  const [uuid, transaction] = [values.get(Attribute.uuid), values.get(Attribute.transaction)];
  if (uuid?.length !== UUID_BYTES || transaction?.length !== BigUint64Array.BYTES_PER_ELEMENT)
    throw damaged();
  async function* whole(): AsyncGenerator<Uint8Array> {
    yield read;
    yield* { [Symbol.asyncIterator]: () => rest };
  }
  return {
    uuid: uuid.toString("hex"),
    transaction: String(transaction.readBigUInt64LE()),
    parent:
      command.readUInt16LE(4) === Command.snapshot
        ? values.get(Attribute.parent)?.toString("hex")
        : undefined,
    stream: whole(),
  };
}

/** Returns where the command writes, if it writes nothing but zeros. */
function zerosIn(command: Buffer): Range | undefined {
  if (command.readUInt16LE(4) !== Command.write || command.at(-1) !== 0) return undefined;
  const values = attributesOf(command);
  const [path, offset, data] = [Attribute.path, Attribute.offset, Attribute.data].map((key) =>
    values.get(key),
  );
  if (path === undefined || offset === undefined || !data?.equals(ZEROS.subarray(0, data.length)))
    return undefined;
  const start = Number(offset.readBigUInt64LE());
  return { path, start, end: start + data.length };
}

/**
 * Returns the hole that starts where the zeros do; it is empty if there is none. The stream may refer to a file by a
 * temporary path. A wrong answer then wastes space, but the file's content is right either way.
 */
function holeAt(snapshot: string, { path, start }: Range): Range {
  using opened = new DisposableStack();
  try {
    const upTo = (end: number): Buffer => Buffer.concat([Buffer.from(`${snapshot}/`), path.subarray(0, end)]);
    // A link could lead out of the snapshot.
    const isPlain = path.every((byte, at) => byte !== SLASH || lstatSync(upTo(at)).isDirectory());
    if (!isPlain || !lstatSync(upTo(path.length)).isFile()) return { path, start, end: Infinity };
    const data = nextData(opened.adopt(openSync(upTo(path.length), "r"), closeSync), start);
    return { path, start, end: data?.offset ?? Infinity };
  } catch {
    return { path, start, end: Infinity };
  }
}

/** The writes may have made the file longer, which punching does not. So its last byte is allocated first. */
const punch = ({ end, path, start }: Range): Buffer[] => [
  fallocate(path, 0, end - 1, 1),
  fallocate(path, PUNCH_HOLE, start, end - start),
];

function fallocate(path: Buffer, mode: number, offset: number, size: number): Buffer {
  const number = (value: number): Buffer => Buffer.from(BigUint64Array.of(BigInt(value)).buffer);
  const attribute = (key: number, value: Buffer): Buffer[] => [
    Buffer.from(Uint16Array.of(key, value.length).buffer),
    value,
  ];
  const command = Buffer.concat([
    Buffer.alloc(COMMAND_HEAD_BYTES),
    ...attribute(Attribute.path, path),
    ...attribute(Attribute.mode, number(mode).subarray(0, 4)),
    ...attribute(Attribute.offset, number(offset)),
    ...attribute(Attribute.size, number(size)),
  ]);
  command.writeUInt32LE(command.length - COMMAND_HEAD_BYTES, 0);
  command.writeUInt16LE(Command.fallocate, 4);
  command.writeUInt32LE(crc32c(command), 6);
  return command;
}

/** The stream's CRC32C has the initial value 0 and no final inversion. */
function crc32c(bytes: Buffer): number {
  let sum = 0;
  for (const byte of bytes) {
    sum ^= byte;
    for (let bit = 0; bit < 8; bit += 1) sum = (sum >>> 1) ^ (sum & 1 ? 0x82f6_3b78 : 0);
  }
  return sum >>> 0;
}
