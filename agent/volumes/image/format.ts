/**
 * A pass over a volume's image travels like a snapshot, under one of these names. It is a series of runs, each with its
 * offset and length before its bytes. A run without bytes says that the image is as large as its offset.
 */
export const ImagePass = { early: "image", last: "last-image" } as const;
export const RUN_HEAD_BYTES = 12;

export function encodeRun(offset: number, length: number): Buffer {
  const head = Buffer.alloc(RUN_HEAD_BYTES);
  head.writeUInt32LE(length, head.writeBigUInt64LE(BigInt(offset)));
  return head;
}

export const decodeRun = (head: Buffer): [offset: number, length: number] => [
  Number(head.readBigUInt64LE()),
  head.readUInt32LE(8),
];
