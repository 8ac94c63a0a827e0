/** Tells agent/c/criu/crowd/restore/steps.c where the pages of siblings lie among the files of a received dump. */

import { writeFileSync } from "node:fs";

import { PAGE_BYTES } from "../../model/page-size.ts";
import { PageIndex } from "../../pager/page-index.ts";
import type { SiblingPages } from "./crowd-note.ts";

const NAME_BYTES = 64;

/** Encodes a header of four 32-bit words, the file names, and each piece's address, length, offset and file index. Pure. */
function listOf({ innerPid, there }: SiblingPages, index = new PageIndex()): Uint8Array[] {
  const files: string[] = [];
  const pieces: number[] = [];
  for (const run of there) {
    let { address } = run;
    for (const { file, offset, pages } of index.locateAll([run])) {
      if (!files.includes(file)) files.push(file);
      pieces.push(address, pages * PAGE_BYTES, offset, files.indexOf(file));
      address += pages * PAGE_BYTES;
    }
  }
  return [
    new Uint8Array(Uint32Array.of(innerPid, files.length, pieces.length / 4, 0).buffer),
    Buffer.from(files.map((name) => name.padEnd(NAME_BYTES, "\0")).join(""), "latin1"),
    new Uint8Array(new Float64Array(pieces).buffer),
  ];
}

export function writePieces(
  imagesDir: string,
  siblings: readonly SiblingPages[],
  indexOf: (innerPid: number) => PageIndex | undefined,
): void {
  if (siblings.length === 0) return;
  const lists = siblings.flatMap((sibling) => listOf(sibling, indexOf(sibling.innerPid)));
  writeFileSync(`${imagesDir}/godwit-pieces`, Buffer.concat(lists), { mode: 0o600 });
}
