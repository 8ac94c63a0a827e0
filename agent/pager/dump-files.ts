/** Reads the pages of a dump, and frees those that nobody needs any more. */

import { closeSync, fstatSync, openSync } from "node:fs";

import { readFully } from "../../shared/files/read-fully.ts";
import { punchHole } from "../native/files.ts";
import type { FileRange } from "./dump-pages.ts";
import { SEALED_NOTE } from "./page-index.ts";
import { openNotedPages, type SealedPages } from "./sealed-pages.ts";

/** The files with a dump's pages. The memory of pages that are no longer needed is returned to the host. */
export class DumpFiles implements Disposable {
  readonly #files = new Map<string, number>();
  /** The pages of a sleeper. They take no memory, so nothing of them is freed. */
  readonly #sealed: SealedPages | undefined;
  #givesBack = false;
  #keptBytes = 0;
  #kept: FileRange[] = [];

  /** Opens all files at once, because the folder may be removed while they are still needed. */
  constructor(folder: string, names: Iterable<string>) {
    for (const name of new Set(names))
      if (name === SEALED_NOTE) this.#sealed = openNotedPages(folder);
      else this.#files.set(name, openSync(`${folder}/${name}`, "r+"));
  }

  read({ file, offset, bytes }: FileRange, buffer: Buffer, at: number): void {
    const into = buffer.subarray(at, at + bytes);
    if (this.#sealed !== undefined) this.#sealed.read(offset, into);
    else if (into.length < bytes || !readFully(this.#descriptor(file), into, offset))
      throw new Error(`${file} is too short`);
  }

  /**
   * Frees these parts of the files, or only notes them before `giveBackAllBut`: until then the dump may have
   * to be restored once more.
   */
  giveBack(ranges: Iterable<FileRange>): void {
    for (const { file, offset, bytes } of ranges) {
      if (this.#sealed !== undefined) continue;
      if (this.#givesBack) punchHole(this.#descriptor(file), offset, bytes);
      else {
        this.#keptBytes += bytes;
        this.#kept.push({ file, offset, bytes });
      }
    }
  }

  /** Tells whether more than this many bytes are kept that are no longer needed. */
  isHoardingAbove(bytes: number): boolean {
    return !this.#givesBack && this.#keptBytes > bytes;
  }

  get givesBack(): boolean {
    return this.#givesBack;
  }

  /**
   * Begins to free memory, because the container runs. From now on `giveBack` frees at once. Each step of this
   * generator frees one piece: first of the ranges noted earlier, then of those that were never needed. Doing all in
   * one step would delay the container's first page faults.
   * @param wanted Where the pages are that the processes lacked at first, sorted by offset within each file.
   */
  *giveBackAllBut(wanted: Iterable<FileRange>): Generator<void, void, undefined> {
    this.#givesBack = true;
    if (this.#sealed !== undefined) return;
    for (const { file, offset, bytes } of this.#kept.splice(0)) {
      punchHole(this.#descriptor(file), offset, bytes);
      yield;
    }
    const ends = new Map<string, number>();
    for (const { file, offset, bytes } of wanted) {
      const end = ends.get(file) ?? 0;
      ends.set(file, offset + bytes);
      if (offset === end) continue;
      punchHole(this.#descriptor(file), end, offset - end);
      yield;
    }
    for (const [file, descriptor] of this.#files) {
      const end = ends.get(file) ?? 0;
      punchHole(descriptor, end, fstatSync(descriptor).size - end);
      yield;
    }
  }

  #descriptor(file: string): number {
    const descriptor = this.#files.get(file);
    if (descriptor === undefined) throw new Error(`${file} is not part of the dump`);
    return descriptor;
  }

  [Symbol.dispose](): void {
    for (const descriptor of this.#files.values()) closeSync(descriptor);
    this.#files.clear();
    this.#sealed?.[Symbol.dispose]();
  }
}
