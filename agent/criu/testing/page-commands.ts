/** Encodes what CRIU 4.2 says to a page server, for tests that play its part. */

import { PAGE_SERVER_ADD_F, pageServerHeader } from "../page-server.ts";

export const OPEN2 = 4;
export const FORCE_CLOSE = 0x1024;

export interface Command {
  readonly operation: number;
  readonly pages: number;
  readonly address: number;
  readonly space: bigint;
  readonly inParent?: boolean;
}

export function encodeCommand(
  { operation, pages, address, space, inParent = false }: Command,
  pageBytes: number,
): Buffer {
  const head = Buffer.alloc(pageServerHeader("4.2.1").bytes);
  const flags = operation !== PAGE_SERVER_ADD_F ? 0 : inParent ? 1 : 4;
  head.writeUInt32LE((flags << 16) | operation, 0);
  head.writeBigUInt64LE(BigInt(pages), 8);
  head.writeBigUInt64LE(BigInt(address), 16);
  head.writeBigUInt64LE((space << 8n) | 1n, 24);
  const content = flags === 4 ? pages * pageBytes : 0;
  return Buffer.concat([head, Buffer.alloc(content, address / pageBytes)]);
}
