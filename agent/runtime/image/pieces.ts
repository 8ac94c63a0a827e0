/** Gets the pieces of objects in the image store, from an API or from the store itself. */

import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import { Objm } from "@nats-io/obj";
import type { NatsConnection } from "@nats-io/transport-node";

import { GodwitError, isErrorCode } from "../../../shared/error.ts";
import { nextPiece, type Piece } from "../../../proto/contract/image-pieces.ts";
import { isDenied, isNobody } from "../../../shared/net/nats-errors.ts";
import { IMAGE_STORE, imageSubject } from "../../../proto/contract/subjects.ts";
import { ImageAnswer, ImageQuestion } from "../../../proto/gen/godwit/v1/agent.ts";

const ANSWER_MS = 5_000;

/** Access to the pieces of one object of the image store (128 to 512 KiB each). */
export interface Pieces {
  readonly count: number;
  /** Returns the first piece at or after the sequence number. */
  next(from: number): Promise<Piece>;
}

/**
 * Asks any API server, since all of them can read the store. If none of them serves images, or this host is
 * not permitted to ask, then the servers or the host's permissions come from an older version of Godwit, in
 * which hosts read the store themselves. In that case this host does so too.
 * @throws GodwitError `not-found`, or the error of NATS when nobody answers
 */
export async function findPieces(connection: NatsConnection, node: string, object: string): Promise<Pieces> {
  try {
    const { count, pieces } = await ask(connection, node, { object });
    return { count, next: (from) => ask(connection, node, { pieces, from }) };
  } catch (error) {
    if (!isNobody(error) && !isDenied(error)) throw error;
    return await findInStore(connection, object).catch((own: unknown) => {
      // If this host may not read the store itself, which is normal, report that no API server answers, which
      // is temporary.
      throw isDenied(own) ? error : own;
    });
  }
}

async function ask(
  connection: NatsConnection,
  node: string,
  question: Partial<ImageQuestion>,
): Promise<ImageAnswer> {
  const request = ImageQuestion.encode(ImageQuestion.fromPartial(question)).finish();
  const { data } = await connection.request(imageSubject(node), request, { timeout: ANSWER_MS });
  const answer = ImageAnswer.decode(data);
  if (answer.code !== "")
    throw new GodwitError(isErrorCode(answer.code) ? answer.code : "internal", answer.error);
  return answer;
}

/** Reads the store without an API. */
async function findInStore(connection: NatsConnection, object: string): Promise<Pieces> {
  const manager = new Objm(jetstream(connection, { timeout: ANSWER_MS }));
  const info = await (await manager.open(IMAGE_STORE)).info(object);
  if (info === null || info.deleted)
    throw new GodwitError("not-found", `${object} is not in the image store; import the image again`);
  // The store has just answered, so there is no need to check for JetStream.
  const { direct } = await jetstreamManager(connection, { timeout: ANSWER_MS, checkAPI: false });
  return {
    count: info.chunks,
    next: async (from) => {
      const found = await nextPiece(direct, info.nuid, from);
      if (found === undefined)
        throw new GodwitError(
          "not-found",
          `part of ${object} is missing in the image store; import the image again`,
        );
      return found;
    },
  };
}
