/** Follows a stream of the API across restarts of the API. */

import { setTimeout as delay } from "node:timers/promises";

import type { ClientReadableStream } from "@grpc/grpc-js";
import { messagesOf } from "../client/api-client.ts";
import { isUnreachable } from "../client/call-failure.ts";

/** Time without an answer after which the cluster is considered gone. A restart of the API takes seconds. */
const PATIENCE_MS = 60_000;
const RETRY_MS = 500;

/**
 * Yields the messages of the calls that `open` makes, and calls it again when the API goes away. Ends when a
 * call ends without an error.
 */
export async function* followStream<R>(
  open: () => ClientReadableStream<R>,
  signal: AbortSignal,
): AsyncGenerator<R> {
  let silentSinceMs: number | undefined;
  for (;;) {
    try {
      for await (const message of messagesOf(open(), signal)) {
        silentSinceMs = undefined;
        yield message;
      }
      signal.throwIfAborted();
      return;
    } catch (error) {
      const nowMs = performance.now();
      silentSinceMs ??= nowMs;
      if (signal.aborted || !isUnreachable(error) || nowMs - silentSinceMs > PATIENCE_MS) throw error;
    }
    await delay(RETRY_MS, undefined, { signal }).catch(() => signal.throwIfAborted());
  }
}
