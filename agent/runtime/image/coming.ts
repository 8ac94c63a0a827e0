/** Receives hints about the images that a drain will need here. Moves fetch images anyway, so a lost hint only costs time. */

import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { comingImageSubject } from "../../../proto/contract/subjects.ts";
import { Image } from "../../../proto/gen/godwit/v1/spec.ts";

/** The leader repeats each image every second while it is needed. */
const HOLDS_MS = 5_000;

export function hearComingImages(
  connection: NatsConnection,
  node: string,
  logger: Pick<Logger, "warn">,
): Disposable & { list(): Image[] } {
  const heard = new Map<string, { readonly image: Image; readonly atMs: number }>();
  const subscription = connection.subscribe(comingImageSubject(node), {
    callback: (error, message) => {
      try {
        if (error !== null) throw error;
        const image = Image.decode(message.data);
        heard.set(image.digest, { image, atMs: performance.now() });
      } catch (err) {
        logger.warn({ err }, "could not read which image a drain will need");
      }
    },
  });
  return {
    list() {
      for (const [digest, { atMs }] of heard) if (performance.now() - atMs > HOLDS_MS) heard.delete(digest);
      return Array.from(heard.values(), ({ image }) => image);
    },
    [Symbol.dispose]: () => subscription.unsubscribe(),
  };
}
