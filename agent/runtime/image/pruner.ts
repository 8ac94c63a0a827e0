/** Removes unpacked images that no container of this host has used for a day. They are fetched again when needed. */

import type { Logger } from "pino";

import type { Image } from "../../../proto/gen/godwit/v1/spec.ts";
import type { ImageStore } from "./store.ts";

const LOOK_MS = 3_600_000;
/** Hourly checks before an unused image is removed. This outlasts maintenance, after which containers return. */
const UNUSED_LOOKS = 24;

/** @param inUse returns the images of all containers that have any state on this host */
export function pruneImages(
  store: Pick<ImageStore, "list" | "prune">,
  inUse: () => readonly Image[],
  logger: Pick<Logger, "warn">,
): Disposable {
  let unusedLooks = new Map<string, number>();
  const look = async (): Promise<void> => {
    const digests = await store.list();
    const used = new Set(inUse().map(({ digest }) => digest));
    unusedLooks = new Map(
      digests.map((digest) => [digest, used.has(digest) ? 0 : (unusedLooks.get(digest) ?? 0) + 1]),
    );
    const keep = digests.filter((digest) => (unusedLooks.get(digest) ?? 0) <= UNUSED_LOOKS);
    if (keep.length < digests.length) await store.prune(new Set(keep), inUse);
  };
  const warn = (error: unknown): void => logger.warn({ err: error }, "could not remove unused images");
  const timer = setInterval(() => void look().catch(warn), LOOK_MS);
  return { [Symbol.dispose]: () => clearInterval(timer) };
}
