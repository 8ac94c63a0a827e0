/** Sends signals to this host's containers, on the API's request. */

import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { signalSubject } from "../../proto/contract/subjects.ts";
import { SignalAnswer, SignalQuestion } from "../../proto/gen/godwit/v1/agent.ts";
import { messageOf } from "../../shared/error.ts";
import { isAlive } from "../../shared/linux/process.ts";
import type { RecordStatus } from "../model/record.ts";

interface SignalServiceOptions {
  readonly connection: NatsConnection;
  readonly node: string;
  readonly logger: Logger;
  readonly statusOf: (containerId: string) => RecordStatus | undefined;
  /** Wakes the container if it sleeps. The API repeats its request meanwhile. */
  readonly wake: (containerId: string) => void;
}

/** Answers the API's requests until it is disposed. */
export function serveSignals({ connection, logger, node, statusOf, wake }: SignalServiceOptions): Disposable {
  const answer = (request: Uint8Array): SignalAnswer => {
    const { containerId, signal } = SignalQuestion.decode(request);
    wake(containerId);
    const status = statusOf(containerId);
    // A move records "frozen" before it dumps the processes, so a signal is never left behind in the old copy.
    if (status?.kind !== "running" || !isAlive(status.init.pid, status.init.startTicks))
      return { error: "the container does not run", passing: true };
    process.kill(status.init.pid, signal);
    return { error: "", passing: false };
  };
  const subscription = connection.subscribe(signalSubject(node), {
    callback: (error, message) => {
      if (error !== null) return logger.error({ err: error }, "cannot receive signals for containers");
      let reply: SignalAnswer;
      try {
        reply = answer(message.data);
      } catch (failure) {
        reply = { error: messageOf(failure), passing: false };
      }
      if (!connection.isClosed()) message.respond(SignalAnswer.encode(reply).finish());
    },
  });
  return { [Symbol.dispose]: () => subscription.unsubscribe() };
}
