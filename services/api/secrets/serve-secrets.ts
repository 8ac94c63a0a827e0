/** Gives each host the secrets of the containers that it owns, and no others. */

import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { GodwitError } from "../../../shared/error.ts";
import { kindOf } from "../../../proto/contract/secrets.ts";
import { isInbox, nodeOf, secretSubject } from "../../../proto/contract/subjects.ts";
import { SecretAnswer, SecretQuestion } from "../../../proto/gen/godwit/v1/secret.ts";
import { type DeepReadonlyState, isStolen, refOf, type Scheduler, secretOf } from "../../../scheduler/mod.ts";
import { unseal } from "./seal.ts";

function valueFor(
  state: DeepReadonlyState,
  node: string,
  question: SecretQuestion,
  key: string | undefined,
): Buffer {
  const { allocation, migrationId = "", spec } = state.containers[question.containerId] ?? {};
  // The target of a cold move creates the container before the switch.
  const hosts = [allocation?.node, state.migrations[migrationId]?.to];
  const mount = spec?.secrets.find(
    ({ config, name }) => name === question.secret?.name && config === question.secret.config,
  );
  if (mount === undefined || !hosts.includes(node) || isStolen(state, node))
    throw new GodwitError("denied", `${node} has no container that mounts this`);
  const ref = refOf({ project: spec?.project ?? "" }, mount);
  const secret = secretOf(state, ref);
  if (secret === undefined) throw new GodwitError("not-found", `there is no ${kindOf(ref)} ${ref.name}`);
  return unseal(key, ref, secret.sealed);
}

export function serveSecrets(
  connection: NatsConnection,
  scheduler: Pick<Scheduler, "leads" | "state">,
  sealKey: string | undefined,
  logger: Pick<Logger, "error">,
): Disposable {
  const subscription = connection.subscribe(secretSubject("*"), {
    callback: (error, message) => {
      if (error !== null) return logger.error({ err: error }, "cannot receive requests for secrets");
      // A standby may have an old value.
      if (!scheduler.leads || !isInbox(message.reply)) return;
      let answer: Partial<SecretAnswer>;
      try {
        const question = SecretQuestion.decode(message.data);
        answer = { value: valueFor(scheduler.state(), nodeOf(message.subject), question, sealKey) };
      } catch (thrown) {
        const { code, message: why } = GodwitError.from(thrown);
        answer = { errorCode: code, error: why };
      }
      message.respond(SecretAnswer.encode(SecretAnswer.create(answer)).finish());
    },
  });
  return { [Symbol.dispose]: () => subscription.unsubscribe() };
}
