/** Builds an image layer from the files that a container has written. */

import type { Logger } from "pino";

import type { LayerAnswer } from "../../proto/gen/godwit/v1/commit.ts";
import type { Errand } from "../model/errand.ts";
import type { ContainerRecord } from "../model/record.ts";
import { storedRootOf } from "../model/user-ids.ts";
import { unmountAndRemove } from "../native/remove-tree.ts";
import { removeUnchangedEtc } from "../runtime/container/etc-files.ts";
import { packLayer, Pieces } from "../runtime/layer/pack.ts";
import { ociLayerOf } from "./oci-layer.ts";
import { snapshotErrand } from "./snapshot.ts";

export interface Committable {
  readonly record: ContainerRecord;
  readonly upper: string;
  /** Resolves with the milliseconds for which the container was frozen. */
  readonly run: (errand: Errand, signal: AbortSignal) => Promise<number>;
}

export type LayerPieces = AsyncGenerator<Pick<LayerAnswer, "blackoutMs" | "data">, void, undefined>;

/** Cuts a stream into pieces that fit a NATS message. */
export async function* inLayerPieces(
  stream: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  blackoutMs = 0,
): LayerPieces {
  const pieces = new Pieces();
  for await (const bytes of stream)
    for (const piece of pieces.add(bytes)) yield { blackoutMs, data: Buffer.from(piece) };
  for (const piece of pieces.end()) yield { blackoutMs, data: Buffer.from(piece) };
}

/**
 * Yields the layer. From the first piece on, the container is no longer needed.
 * @param folder holds a temporary copy of the layer
 */
export async function* committedLayer(
  { logger, record, run, upper }: Committable & { readonly logger: Logger },
  folder: string,
  signal: AbortSignal,
  whileFrozen = (): Promise<void> => Promise.resolve(),
): LayerPieces {
  try {
    const blackoutMs = await run(async (context) => {
      await snapshotErrand(upper, folder, logger)(context);
      await whileFrozen();
    }, signal);
    removeUnchangedEtc(folder, record);
    const tar = packLayer(folder, "all", { signal, tolerateVanished: false });
    yield* inLayerPieces(ociLayerOf(tar, storedRootOf(record.spec), signal), blackoutMs);
  } finally {
    await unmountAndRemove(folder);
  }
}
