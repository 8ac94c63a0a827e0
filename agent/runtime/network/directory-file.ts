/** Keeps the directory on disk, so that an agent that starts while no leader answers still knows all names. */

import { readFileSync } from "node:fs";

import type { Logger } from "pino";

import { DirectoryPage } from "../../../proto/gen/godwit/v1/network.ts";
import { Directory } from "../../../proto/contract/directory-reader.ts";
import { replaceFile } from "../../../shared/files/replace-file.ts";
import { orUndefined } from "../../../shared/or-undefined.ts";

/** Changes are collected for this long, because the file is always written whole. */
const COLLECT_MS = 2_000;

export const directoryPath = (stateDir: string): string => `${stateDir}/directory`;

export class DirectoryFile implements Disposable {
  readonly #path: string;
  readonly #logger: Logger;
  #timer: NodeJS.Timeout | undefined;
  #latest = new Directory();
  #writing = Promise.resolve();

  constructor(stateDir: string, logger: Logger) {
    this.#path = directoryPath(stateDir);
    this.#logger = logger;
  }

  /** Returns undefined if there is no readable file. */
  read(): Directory | undefined {
    return orUndefined(() => new Directory().take(DirectoryPage.decode(readFileSync(this.#path)).listings));
  }

  writeSoon(directory: Directory): void {
    this.#latest = directory;
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#writing = this.#writing
        .then(() => this.#write())
        .catch((error: unknown) => this.#logger.warn({ err: error }, "could not store the directory"));
    }, COLLECT_MS);
  }

  async #write(): Promise<void> {
    const slice = { position: undefined, base: 0, last: true, listings: [...this.#latest.listings.values()] };
    await replaceFile(this.#path, DirectoryPage.encode(slice).finish(), "unsynced");
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
  }
}
