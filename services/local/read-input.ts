/** Reads a small file or standard input, whole. */

import { createReadStream } from "node:fs";

import { GodwitError } from "../../shared/error.ts";
import { formatBytes } from "../../shared/text/quantity.ts";

export const inputName = (file: string): string => (file === "-" ? "standard input" : file);

/** @param file "-" stands for standard input */
export async function readInput(file: string, mostBytes: number): Promise<Buffer> {
  const pieces: Buffer[] = [];
  let bytes = 0;
  for await (const piece of (file === "-"
    ? process.stdin
    : createReadStream(file)) as AsyncIterable<Buffer>) {
    bytes += piece.length;
    if (bytes > mostBytes)
      throw new GodwitError("invalid", `${inputName(file)} is larger than ${formatBytes(mostBytes)}`);
    pieces.push(piece);
  }
  return Buffer.concat(pieces);
}

/** Windows writes UTF-16. Without a byte order mark, the zero byte of a first ASCII character shows the byte order. */
function encodingOf([first, second]: Buffer): string {
  if ((first === 0xff && second === 0xfe) || (first !== 0 && second === 0)) return "utf-16le";
  return (first === 0xfe && second === 0xff) || (first === 0 && second !== 0) ? "utf-16be" : "utf-8";
}

export const readText = async (file: string, mostBytes: number): Promise<string> =>
  decodeText(await readInput(file, mostBytes), inputName(file));

export function decodeText(bytes: Buffer, name: string): string {
  try {
    return new TextDecoder(encodingOf(bytes), { fatal: true }).decode(bytes);
  } catch {
    throw new GodwitError("invalid", `${name} is not UTF-8 text, and not UTF-16`);
  }
}
