/**
 * Corrects the checksums of a tar's headers after the fuzzer has changed them. Otherwise, the reader would
 * refuse every changed header at once.
 */
const BLOCK_BYTES = 512;
const CHECKSUM = { from: 148, to: 156 } as const;
const SIZE = { from: 124, to: 136 } as const;

export function withChecksums(tar: Buffer): Buffer {
  const fixed = Buffer.from(tar);
  for (let at = 0; at + BLOCK_BYTES <= fixed.byteLength;) {
    const header = fixed.subarray(at, at + BLOCK_BYTES);
    if (header.every((byte) => byte === 0)) break;
    header.fill(0x20, CHECKSUM.from, CHECKSUM.to);
    const sum = header.reduce((total, byte) => total + byte, 0);
    header.write(`${sum.toString(8).padStart(6, "0")}\0 `, CHECKSUM.from, "latin1");
    const size = Math.max(0, parseInt(header.toString("latin1", SIZE.from, SIZE.to), 8) || 0);
    at += BLOCK_BYTES * (1 + Math.ceil(size / BLOCK_BYTES));
  }
  return fixed;
}
