/** Reads and writes the fields of a tar's header block. Strings are byte strings. */

export const BLOCK_BYTES = 512;
export const paddingOf = (bytes: number): number => (BLOCK_BYTES - (bytes % BLOCK_BYTES)) % BLOCK_BYTES;

export type Field = readonly [offset: number, bytes: number];
export const FIELDS = {
  name: [0, 100],
  mode: [100, 8],
  uid: [108, 8],
  gid: [116, 8],
  size: [124, 12],
  mtime: [136, 12],
  checksum: [148, 8],
  flag: [156, 1],
  linkName: [157, 100],
  magic: [257, 8],
  major: [329, 8],
  minor: [337, 8],
  /** Only the format of POSIX has a prefix of the name. GNU's has other fields from here on. */
  prefix: [345, 155],
} as const satisfies Record<string, Field>;

export const TYPE_FLAGS = {
  file: "0",
  link: "1",
  symlink: "2",
  character: "3",
  block: "4",
  directory: "5",
  fifo: "6",
} as const;
export type MemberType = keyof typeof TYPE_FLAGS;

/** The checksum's own field counts as blanks, so this is the checksum of a block of zeros. */
export const EMPTY_SUM = 8 * 0x20;

export function checksumOf(block: Buffer): number {
  const [offset, bytes] = FIELDS.checksum;
  let sum = EMPTY_SUM;
  for (let at = 0; at < BLOCK_BYTES; at += 1) if (at < offset || at >= offset + bytes) sum += block[at] ?? 0;
  return sum;
}

export function textIn(block: Buffer, [offset, bytes]: Field): string {
  let end = offset;
  while (end < offset + bytes && block[end] !== 0) end += 1;
  return block.toString("latin1", offset, end);
}

/** Reads octal digits, or the binary form that GNU tar gives large and negative numbers. NaN means that it is neither. */
export function numberIn(block: Buffer, [offset, bytes]: Field): number {
  const [first, end] = [block[offset], offset + bytes];
  if (first === 0x80 || first === 0xff)
    return Number(BigInt.asIntN(8 * bytes - 1, BigInt(`0x${block.toString("hex", offset, end)}`)));
  let at = offset;
  while (at < end && block[at] === 0x20) at += 1;
  while (at < end && block[at] === 0) at += 1;
  return at === end || block[at] === 0x20 ? 0 : Number.parseInt(block.toString("latin1", at, end), 8);
}

/** Returns false if the field holds only the beginning of the text. */
export function putText(block: Buffer, [offset, bytes]: Field, text: string): boolean {
  block.fill(0, offset, offset + bytes).write(text, offset, bytes, "latin1");
  return text.length <= bytes && !text.includes("\0");
}

/** Returns false if the number is out of the field's range. The field then holds the nearest one. */
export function putNumber(block: Buffer, field: Field, value: number): boolean {
  const digits = field[1] - 1;
  const held = Math.max(0, Math.min(value, 8 ** digits - 1));
  putText(block, field, held.toString(8).padStart(digits, "0"));
  return held === value;
}
