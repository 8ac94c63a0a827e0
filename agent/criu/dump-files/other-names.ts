/** Tells agent/c/criu/corrections/names.c under which names CRIU is to dump files whose own names were removed. */

import type { OtherNames } from "../../volumes/other-names.ts";
import { DumpRefused } from "../dump-refused.ts";
import { addToPlan } from "../plan.ts";

/** @throws DumpRefused if a file has no name by which another host could open it */
export function noteOtherNames(imagesDir: string, { names, obstacle }: OtherNames): void {
  if (obstacle !== undefined) throw new DumpRefused(obstacle);
  if (names.length === 0) return;
  addToPlan(
    imagesDir,
    names.map(({ inode, link, path }) => ({
      kind: "other_name",
      inode: BigInt.asIntN(64, inode),
      linkBytes: Buffer.byteLength(link),
      text: link + path,
    })),
  );
}
