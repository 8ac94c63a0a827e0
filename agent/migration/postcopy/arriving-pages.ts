/** Stores the pages that arrive after a post-copy in files that the pager reads. */

import { closeSync, openSync, writeSync } from "node:fs";

import { GodwitError } from "../../../shared/error.ts";
import { readLastIndex } from "../../pager/index-files.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { PageIndex } from "../../pager/page-index.ts";

export class ArrivingPages implements Disposable {
  readonly #folder: string;
  readonly #spaces = new Map<string, PageIndex>();
  readonly #files = new Map<string, number>();

  constructor(folder: string) {
    this.#folder = folder;
    for (const [space, last] of Object.entries(readLastIndex(folder))) {
      if (last.follows !== true) continue;
      const index = new PageIndex();
      index.add(last);
      this.#spaces.set(space, index);
    }
  }

  /** Whether the dump came with all of its pages, so that none arrives later. */
  get isEmpty(): boolean {
    return this.#spaces.size === 0;
  }

  /** @throws GodwitError `corrupt` for a page that the dump does not list */
  write(space: string, address: number, content: Uint8Array): void {
    const index = this.#spaces.get(space);
    for (let done = 0; done < content.byteLength;) {
      const place = index?.locate(address + done, (content.byteLength - done) / PAGE_BYTES);
      if (place === undefined) throw new GodwitError("corrupt", "a page arrived that the dump does not list");
      const end = done + place.pages * PAGE_BYTES;
      const descriptor = this.#descriptor(place.file);
      for (let at = done; at < end;)
        at += writeSync(descriptor, content, at, end - at, place.offset + (at - done));
      done = end;
    }
  }

  #descriptor(file: string): number {
    let descriptor = this.#files.get(file);
    if (descriptor === undefined) {
      descriptor = openSync(`${this.#folder}/${file}`, "r+");
      this.#files.set(file, descriptor);
    }
    return descriptor;
  }

  [Symbol.dispose](): void {
    for (const descriptor of this.#files.values()) closeSync(descriptor);
    this.#files.clear();
  }
}
