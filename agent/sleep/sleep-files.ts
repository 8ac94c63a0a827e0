/**
 * Names the files of a sleeping container, and derives their keys.
 *
 * - `pages` has the content of its memory; see pager/sealed-pages.ts.
 * - `index` says which page is in which slot of that file.
 * - `stream` has the other records of a move's stream: the tmpfs mounts, CRIU's dump, and the digests of a verification.
 *
 * The last two are sealed like checkpoints. All keys depend on the id of the sleep, which the record has. So the files
 * of an earlier sleep never open, and neither does a mixture.
 */

import { hkdfSync } from "node:crypto";

import type { SealedFile } from "../checkpoints/sealed-file.ts";
import type { SealedPagesFile } from "../pager/sealed-pages.ts";

export interface SleepFiles {
  readonly pages: SealedPagesFile;
  readonly index: SealedFile;
  readonly stream: SealedFile;
}

export function sleepFilesOf(folder: string, key: Uint8Array, sleepId: string): SleepFiles {
  const sealed = (name: string): SealedFile => ({
    path: `${folder}/${name}`,
    key,
    base: Buffer.from(`sleep ${name} ${sleepId}`),
  });
  return {
    pages: {
      path: `${folder}/pages`,
      key: Buffer.from(hkdfSync("sha256", key, sleepId, "godwit sleep pages", 32)),
    },
    index: sealed("index"),
    stream: sealed("stream"),
  };
}
