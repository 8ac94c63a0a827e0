/** Finds the ids of files in programs that are known to compare them, and small enough to be searched whole. */

import { basename } from "node:path";

import type { ProcessMemory } from "../../memory/process-memory.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { readText } from "../../../shared/linux/proc.ts";
import {
  FILE_ID_BYTES,
  heldFile,
  type HeldFile,
  type IdInMemory,
  openFilesOf,
  withInodeFirst,
  WORKING_DIRECTORY,
} from "./held-files.ts";

type Lister = (pid: number, step: () => Promise<void>) => Promise<HeldFile[]>;

/** runsvdir has a child for each service, which works in the service's folder. */
const serviceFolders: Lister = async (pid, step) => {
  const folders: HeldFile[] = [];
  for (const child of readText(`/proc/${pid}/task/${pid}/children`).split(" ").filter(Boolean)) {
    await step();
    const folder = heldFile(Number(child), WORKING_DIRECTORY);
    if (folder !== undefined) folders.push(folder);
  }
  return folders;
};

/** Returns the function that lists the files whose ids a program remembers, if it is one of the known ones. */
export function listerFor(program: string): Lister | undefined {
  // With stale ids, runsvdir would restart all services.
  if (basename(program) === "runsvdir") return serviceFolders;
  // tail -F would print the whole file again.
  if (basename(program) === "tail") return openFilesOf;
  // Dovecot would fail a command in each open session.
  if (/\/dovecot\/(imap|pop3|lmtp)$/.test(program)) return openFilesOf;
  return undefined;
}

const PAGES_A_STEP = 16;

/** @param step is awaited for each piece of memory */
export async function searchMemory(
  memory: ProcessMemory,
  files: readonly HeldFile[],
  step: () => Promise<void>,
): Promise<IdInMemory[]> {
  const found = new Map<number, IdInMemory>();
  // Pieces overlap by a page, because an id can straddle their border.
  const buffer = Buffer.allocUnsafe((PAGES_A_STEP + 1) * PAGE_BYTES);
  const idsIn = idFinder(files);
  for (const run of memory.runs())
    for (let page = 0; page < run.pages; page += PAGES_A_STEP) {
      await step();
      const start = run.address + page * PAGE_BYTES;
      const pages = memory.readPages(buffer, 0, start, Math.min(PAGES_A_STEP + 1, run.pages - page));
      for (const id of idsIn(buffer.subarray(0, pages * PAGE_BYTES), start)) found.set(id.address, id);
    }
  return [...found.values()];
}

/** Returns a function that finds aligned ids of these files in a piece of memory that begins at `start`. Pure. */
export function idFinder(files: readonly HeldFile[]): (piece: Buffer, start: number) => IdInMemory[] {
  const wanted = new Map<string, Omit<IdInMemory, "address">>();
  for (const file of files) {
    wanted.set(withInodeFirst(file.id).toString("latin1"), { file, inodeFirst: true });
    wanted.set(file.id.toString("latin1"), { file, inodeFirst: false });
  }
  // The sum is the same in either order, and rules out nearly all places without making a string.
  const sumAt = (bytes: Buffer, at: number): number => bytes.readInt32LE(at) + bytes.readInt32LE(at + 8);
  const sums = new Set(files.map(({ id }) => sumAt(id, 0)));
  return (piece, start) => {
    const found: IdInMemory[] = [];
    for (let at = 0; at + FILE_ID_BYTES <= piece.length; at += 8) {
      if (!sums.has(sumAt(piece, at))) continue;
      const match = wanted.get(piece.toString("latin1", at, at + FILE_ID_BYTES));
      if (match === undefined) continue;
      found.push({ address: start + at, ...match });
      at += 8;
    }
    return found;
  };
}
