/**
 * Gives hosts the pieces of images. Hosts themselves have no rights on JetStream, because it sends its
 * answers to any subject that a request names. With such a request, a host could write into the log.
 */

import { crc32 } from "node:zlib";
import type { Msg, NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";
import { GodwitError } from "../../../shared/error.ts";
import type { Piece } from "../../../proto/contract/image-pieces.ts";
import { ALL_IMAGE_QUESTIONS_SUBJECT, isInbox, nodeOf } from "../../../proto/contract/subjects.ts";
import { ImageAnswer, ImageQuestion } from "../../../proto/gen/godwit/v1/agent.ts";
import type { SchedulerMember } from "../../../scheduler/mod.ts";

/** Name under which an object's pieces are in the store, and their number. */
export interface ObjectPieces {
  readonly pieces: string;
  readonly count: number;
}
export interface PieceSource {
  /** Returns undefined when there is no such object. */
  find(object: string): Promise<ObjectPieces | undefined>;
  /** Returns the first piece at or after sequence `from`; undefined when there is none, or none any more. */
  piece(pieces: string, from: number): Promise<Piece | undefined>;
}

/**
 * Divides the hosts among the responsive schedulers. A queue group would hand requests to an unresponsive member for
 * minutes. Schedulers of other versions divide all hosts among themselves.
 */
export function isServedBy(
  node: string,
  id: string,
  members: readonly Pick<SchedulerMember, "id" | "role" | "version">[],
): boolean {
  const { version } = members.find((one) => one.id === id) ?? {};
  const heard = members.filter((one) => one.role !== "silent" && one.version === version);
  return heard[crc32(node) % heard.length]?.id === id;
}

/** Answers hosts until it is disposed of. */
export function servePieces(
  connection: NatsConnection,
  source: PieceSource,
  logger: Pick<Logger, "debug" | "error">,
  /** Returns true when the node's host is marked as stolen, which gets no more images. */
  isRefused: (node: string) => boolean = () => false,
  isServed: (node: string) => boolean = () => true,
): Disposable {
  const answer = async (message: Msg): Promise<void> => {
    if (!isInbox(message.reply) || !isServed(nodeOf(message.subject))) return;
    let answered: Partial<ImageAnswer>;
    try {
      const node = nodeOf(message.subject);
      if (isRefused(node))
        throw new GodwitError("refused", `the host of ${node} is marked as stolen or was removed`);
      answered = await answerTo(ImageQuestion.decode(message.data), source);
    } catch (error) {
      logger.debug({ err: error }, "cannot read a piece of an image");
      const { code, message: why } = GodwitError.from(error);
      answered = { code, error: why };
    }
    if (!connection.isClosed())
      message.respond(ImageAnswer.encode(ImageAnswer.fromPartial(answered)).finish());
  };
  const subscription = connection.subscribe(ALL_IMAGE_QUESTIONS_SUBJECT, {
    callback: (error, message) => {
      if (error === null) void answer(message);
      else logger.error({ err: error }, "cannot receive requests for images");
    },
  });
  return { [Symbol.dispose]: () => subscription.unsubscribe() };
}

async function answerTo(
  { from, object, pieces }: ImageQuestion,
  source: PieceSource,
): Promise<Partial<ImageAnswer>> {
  if (object !== "") {
    const found = await source.find(object);
    if (found === undefined)
      throw new GodwitError("not-found", `${object} is not in the image store; import the image again`);
    return found;
  }
  const piece = await source.piece(pieces, from);
  if (piece === undefined)
    throw new GodwitError("not-found", "a piece of an image is not in the image store");
  return { sequence: piece.sequence, data: Buffer.from(piece.data) };
}
