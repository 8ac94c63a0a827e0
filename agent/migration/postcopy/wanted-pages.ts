/** The format in which the target of a post-copy requests pages. Pure. */

import { GodwitError } from "../../../shared/error.ts";
import type { Pages } from "../../memory/page-runs.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";

const RUN_BYTES = 16;
/** Largest number of runs in one record. */
export const MAX_WANTED_RUNS = 4096;
export const MAX_WANTED_BYTES = MAX_WANTED_RUNS * RUN_BYTES;

/** Returns the body of a record that requests these pages. */
export function encodeWanted(runs: readonly Pages[]): Buffer {
  const body = Buffer.alloc(runs.length * RUN_BYTES);
  runs.forEach(({ address, pages }, index) => {
    body.writeBigUInt64LE(BigInt(address), index * RUN_BYTES);
    body.writeBigUInt64LE(BigInt(pages), index * RUN_BYTES + 8);
  });
  return body;
}

/** @throws GodwitError `corrupt` if the body is malformed */
export function decodeWanted(body: Buffer): Pages[] {
  if (body.byteLength % RUN_BYTES !== 0) throw new GodwitError("corrupt", "truncated page request");
  const runs: Pages[] = [];
  for (let at = 0; at < body.byteLength; at += RUN_BYTES) {
    const address = Number(body.readBigUInt64LE(at));
    const pages = Number(body.readBigUInt64LE(at + 8));
    if (address % PAGE_BYTES !== 0 || pages < 1 || !Number.isSafeInteger(address + pages * PAGE_BYTES))
      throw new GodwitError("corrupt", "malformed page request");
    runs.push({ address, pages });
  }
  return runs;
}
