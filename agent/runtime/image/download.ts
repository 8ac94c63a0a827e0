/** Downloads objects of the image store through an API, and waits while none answers. */

import { setTimeout as delay } from "node:timers/promises";

import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { GodwitError, isErrorCode, messageOf } from "../../../shared/error.ts";
import { isDenied } from "../../../shared/net/nats-errors.ts";
import { imageSubject } from "../../../proto/contract/subjects.ts";
import { ImageAnswer, ImageQuestion } from "../../../proto/gen/godwit/v1/agent.ts";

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
const ANSWER_MS = 5_000;

const RENEW_RIGHTS =
  "this host's NATS user may not ask for images: on each nats-server, write the users' rights again with " +
  "deploy/nats/users.ts --keep, include that file as deploy/nats/cluster.conf does, and reload the server";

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
 * @throws GodwitError `not-found`, `refused` if this host may not ask, or `unavailable` when the connection is
 * closed for good
 */
export async function* downloadObject(download: Download): AsyncGenerator<Uint8Array, void, undefined> {
  const { object, signal } = download;
  signal.throwIfAborted();
  const { count, pieces } = await insist(download, { object });
  for (let taken = 0, from = 0; taken < count; taken += 1) {
    const { data, sequence } = await insist(download, { pieces, from });
    signal.throwIfAborted();
    from = sequence + 1;
    yield data;
  }
}

/** Asks any API, since all of them can read the store. */
async function ask({ connection, node }: Download, question: Partial<ImageQuestion>): Promise<ImageAnswer> {
  const request = ImageQuestion.encode(ImageQuestion.fromPartial(question)).finish();
  const { data } = await connection
    .request(imageSubject(node), request, { timeout: ANSWER_MS })
    .catch((cause: unknown) => {
      throw isDenied(cause) ? new GodwitError("refused", RENEW_RIGHTS, { cause }) : cause;
    });
  const answer = ImageAnswer.decode(data);
  if (answer.code !== "")
    throw new GodwitError(isErrorCode(answer.code) ? answer.code : "internal", answer.error);
  return answer;
}

const isRefusal = (error: unknown): boolean => error instanceof GodwitError && !error.retryable;

/** Repeats the question until it is answered or refused for good. */
async function insist(download: Download, question: Partial<ImageQuestion>): Promise<ImageAnswer> {
  const { connection, object, logger, signal } = download;
  let refusedSinceMs: number | undefined;
  for (let attempt = 0; ; attempt += 1) {
    try {
      return await ask(download, question);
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
