/** Corrects wrong sizes in tar headers, with which tar-stream's parser would wait forever. */

import { GodwitError } from "../error.ts";

/**
 * Corrects the size in a tar entry's header, in place. Call this with each entry of a tar-stream parser
 * before awaiting its content. No content follows a folder, whatever size its header has, and the parser
 * would wait for it forever. It would do the same for a size that is not a number.
 * @throws GodwitError `corrupt` for such a size.
 */
export function settleSize(header: { readonly type?: string | null; size?: number }): void {
  if (header.type === "directory") header.size = 0;
  else if (!Number.isSafeInteger(header.size))
    throw new GodwitError("corrupt", "the size of a tar entry is not a number");
}
