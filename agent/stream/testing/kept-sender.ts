/** A sender without a link, for tests of what is written to a stream. */

import type { ImageSender } from "../sender.ts";

const nothing = (): Promise<void> => Promise.resolve();

/** @param pieces receives a copy of everything that is written, if given */
export const senderInto = (pieces?: Uint8Array[]): ImageSender => ({
  ...{ flush: nothing, drain: nothing, finish: nothing, [Symbol.asyncDispose]: nothing },
  ...{ hurry: () => undefined, abort: () => undefined, sentBytes: 0, rawBytes: 0, peer: {} },
  write: (bytes) => {
    pieces?.push(Buffer.from(bytes));
    return Promise.resolve();
  },
});
