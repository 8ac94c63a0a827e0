/** Downloads objects from the image store, and waits while NATS does not answer. */

import { setTimeout as delay } from "node:timers/promises";

import { JetStreamApiError } from "@nats-io/jetstream";
import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { GodwitError, messageOf } from "../../../shared/error.ts";
import { causeOf, isDenied } from "../../../shared/net/nats-errors.ts";
import { findPieces } from "./pieces.ts";

/**
 * Delay before the first retry. The backoff doubles up to LONGEST_PAUSE_MS, so that an outage of an hour does not fill
 * the server's log with requests.
 */
const AGAIN_MS = 250;
const LONGEST_PAUSE_MS = 2_000;
/**
 * How long refusals count as temporary. A server that starts may refuse what it has not read yet, and a follower
 * may lack what another server has acknowledged: direct gets do not guarantee read after write (NATS ADR-31).
 */
const REFUSED_MS = 5_000;

const unavailable = (object: string, what: string, cause?: unknown): GodwitError =>
  new GodwitError("unavailable", `could not read ${object} from the image store: ${what}`, { cause });

interface Download {
  readonly connection: NatsConnection;
  readonly node: string;
  /** Name of the object in the image store. */
  readonly object: string;
  readonly logger: Pick<Logger, "warn">;
  readonly signal: AbortSignal;
}

/**
 * Yields the bytes of an object in the image store, piece by piece as the caller takes them. The store's own
 * client would keep the whole object in memory when the caller is slower than the network.
 *
 * While NATS does not answer, this tries again until `signal` aborts, because a host that has lost NATS for a
 * while must not count as a failed start of the container. The data is not checked against the object's own
 * digest, because the caller has a better one.
 *
 * @throws GodwitError `not-found`, or `unavailable` when the connection is closed for good or the server
 * keeps refusing
 */
export async function* downloadObject(download: Download): AsyncGenerator<Uint8Array, void, undefined> {
  const { connection, node, object, signal } = download;
  signal.throwIfAborted();
  const pieces = await insist(download, () => findPieces(connection, node, object));
  for (let taken = 0, from = 0; taken < pieces.count; taken += 1) {
    const { data, sequence } = await insist(download, () => pieces.next(from));
    signal.throwIfAborted();
    from = sequence + 1;
    yield data;
  }
}

/**
 * Whether the server answered and refused: this host may not ask, the store does not exist (for which
 * @nats-io/obj throws a plain Error), or the requested object is missing.
 */
function isRefusal(error: unknown): boolean {
  if (error instanceof GodwitError) return !error.retryable;
  const cause = causeOf(error);
  if (cause instanceof JetStreamApiError) return cause.code < 500;
  return isDenied(error) || (cause instanceof Error && cause.constructor === Error);
}

/** Retries `ask` until it succeeds or is refused for good. */
async function insist<T>(
  { connection, object, logger, signal }: Download,
  ask: () => Promise<T>,
): Promise<T> {
  let refusedSinceMs: number | undefined;
  for (let attempt = 0; ; attempt += 1) {
    try {
      return await ask();
    } catch (error) {
      refusedSinceMs = isRefusal(error) ? (refusedSinceMs ?? performance.now()) : undefined;
      const isRefused = refusedSinceMs !== undefined && performance.now() - refusedSinceMs > REFUSED_MS;
      if (isRefused || connection.isClosed())
        throw error instanceof GodwitError ? error : unavailable(object, messageOf(error), error);
      if (attempt === 0)
        logger.warn({ err: error, object }, "could not read from the image store; trying again");
      const pauseMs = Math.min(LONGEST_PAUSE_MS, AGAIN_MS * 2 ** attempt);
      await delay(pauseMs, undefined, { signal }).catch(() => signal.throwIfAborted());
    }
  }
}
