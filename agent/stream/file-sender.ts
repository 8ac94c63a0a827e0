/** A sender that writes a copy to local files instead of streaming it to a target. */

import type { Abilities, ImageSender } from "./sender.ts";

/** Nothing waits at the other end, so a subclass needs only `write`. Whoever made the files removes them after an error. */
export abstract class FileSender implements ImageSender {
  abstract readonly peer: Abilities;
  abstract readonly sentBytes: number;
  abstract readonly rawBytes: number;
  abstract write(bytes: Uint8Array): Promise<void>;
  async flush(): Promise<void> {}
  async drain(): Promise<void> {}
  async finish(): Promise<void> {}
  hurry(): void {}
  abort(): void {}
  async [Symbol.asyncDispose](): Promise<void> {}
}
