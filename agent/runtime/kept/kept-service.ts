/** Tells the API which files this host keeps, and removes them on request. */

import type { Msg, NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { GodwitError } from "../../../shared/error.ts";
import { keptSubject } from "../../../proto/contract/subjects.ts";
import { KeptAnswer, type KeptCopy, KeptQuestion } from "../../../proto/gen/godwit/v1/kept.ts";

export interface KeptCopies {
  list(): KeptCopy[] | Promise<KeptCopy[]>;
  remove(id: string): Promise<void>;
  hide(id: string): Promise<void>;
}

interface KeptServiceOptions {
  readonly connection: NatsConnection;
  readonly node: string;
  readonly kept: KeptCopies;
  readonly logger: Logger;
}

/** Answers the API's requests until it is disposed. */
export function serveKept({ connection, kept, logger, node }: KeptServiceOptions): Disposable {
  const answer = async (data: Uint8Array): Promise<Partial<KeptAnswer>> => {
    try {
      const { hide, remove } = KeptQuestion.decode(data);
      if (remove !== "") await kept.remove(remove);
      if (hide !== undefined) await kept.hide(hide);
      return { copies: await kept.list() };
    } catch (error) {
      const { code, message } = GodwitError.from(error);
      return { error: message, errorCode: code };
    }
  };
  const respond = (message: Msg, reply: Partial<KeptAnswer>): void => {
    message.respond(KeptAnswer.encode(KeptAnswer.fromPartial(reply)).finish());
  };
  const serve = async (message: Msg): Promise<void> => {
    const reply = await answer(message.data);
    try {
      respond(message, reply);
    } catch (error) {
      logger.warn({ err: error }, "could not answer a request for kept files");
      if (connection.isClosed()) return;
      // The answer is too large for a NATS message, because it contains the whole specification of each
      // container.
      const why = `${node} keeps the files of too many containers to list them; the oldest are removed when their time is up`;
      respond(message, { error: why, errorCode: "exhausted" });
    }
  };
  const subscription = connection.subscribe(keptSubject(node), {
    callback: (error, message) => {
      if (error !== null) {
        logger.error({ err: error }, "cannot receive requests for kept files");
        return;
      }
      void serve(message);
    },
  });
  return { [Symbol.dispose]: () => subscription.unsubscribe() };
}
