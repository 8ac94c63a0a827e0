/** Fetches the images of containers that a failover or a drain would bring to this host, so that they wait for no download. */

import { setTimeout as delay } from "node:timers/promises";

import type { Logger } from "pino";

import type { Image } from "../../../proto/gen/godwit/v1/spec.ts";
import type { ImageStore } from "./store.ts";

const LOOK_MS = 1_000;
const AGAIN_MS = 60_000;

export function prefetchImages(
  store: Pick<ImageStore, "ensure">,
  wanted: () => readonly Image[],
  logger: Pick<Logger, "warn">,
): Disposable {
  const stop = new AbortController();
  /** When each image is next looked for, by its digest. */
  let dueMs = new Map<string, number>();
  const look = async (): Promise<void> => {
    const images = wanted();
    dueMs = new Map(images.map(({ digest }) => [digest, dueMs.get(digest) ?? 0]));
    for (const image of images) {
      if (performance.now() < (dueMs.get(image.digest) ?? 0)) continue;
      await store.ensure(image, stop.signal).catch((err: unknown) => {
        if (!stop.signal.aborted)
          logger.warn(
            { err, image: image.name },
            "cannot fetch the image that a failover or a drain would need",
          );
      });
      dueMs.set(image.digest, performance.now() + AGAIN_MS);
    }
  };
  void (async () => {
    for (; !stop.signal.aborted; await delay(LOOK_MS, undefined, { ref: false })) await look();
  })();
  return { [Symbol.dispose]: () => stop.abort() };
}
