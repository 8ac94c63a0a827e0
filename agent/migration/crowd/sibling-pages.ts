/** Tells agent/c/crowd/restore/plan.c where the pages of siblings lie among the files of a received dump. */

import { writeFileSync } from "node:fs";

import { GodwitError } from "../../../proto/contract/error.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import type { PageIndex } from "../../pager/page-index.ts";
import type { SiblingPages } from "./crowd-note.ts";

const NAME_BYTES = 64;

/** Returns four words, the names of the files, and four numbers for each piece. Pure. */
function listOf({ innerPid, there }: SiblingPages, index: PageIndex | undefined): Uint8Array[] {
  const files: string[] = [];
  const pieces: number[] = [];
  for (const { address, pages } of there)
    for (let done = 0; done < pages;) {
      const place = index?.locate(address + done * PAGE_BYTES, pages - done);
      if (place === undefined)
        throw new GodwitError("corrupt", `the dump lacks pages of process ${innerPid}`);
      if (!files.includes(place.file)) files.push(place.file);
      pieces.push(
        address + done * PAGE_BYTES,
        place.pages * PAGE_BYTES,
        place.offset,
        files.indexOf(place.file),
      );
      done += place.pages;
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
