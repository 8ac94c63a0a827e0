/**
 * Defines what each NATS user may do. No user can read another's inbox, and hosts have no rights on
 * JetStream: it sends answers and messages to any subject that a request names, which would let a host write
 * into the log. Pure.
 */

import {
  agentUser,
  answerSubject,
  imageSubject,
  nodeInbox,
  reportSubject,
  SCHEDULER_INBOX,
  secretSubject,
} from "./subjects.ts";

export interface Rights {
  readonly publish: readonly string[];
  readonly subscribe: readonly string[];
}

/** User of the schedulers and the API. */
export const SCHEDULER_USER = "scheduler";
/** A nats-server without a list of hosts asks the API on this subject to authenticate each host that connects. */
export const AUTH_SUBJECT = "$SYS.REQ.USER.AUTH";
const AGENT = agentUser("");

/** Returns undefined for a user that does not belong to Godwit. */
export const rightsOf = (user: string): Rights | undefined => {
  if (user === SCHEDULER_USER)
    return {
      // $JS.API: streams and consumers; $O: object stores; ACK and FC: flow control of consumers.
      publish: ["godwit.>", "_INBOX.>", "$JS.API.>", "$JS.ACK.>", "$JS.FC.>", "$O.>"],
      subscribe: ["godwit.>", `${SCHEDULER_INBOX}.>`],
    };
  if (!user.startsWith(AGENT)) return undefined;
  const node = user.slice(AGENT.length);
  return {
    publish: [
      reportSubject(node),
      imageSubject(node),
      secretSubject(node),
      answerSubject(node, ">"),
      "godwit.migration.>",
      "godwit.session.>",
    ],
    subscribe: [`godwit.node.${node}.>`, "godwit.migration.>", `${nodeInbox(node)}.>`],
  };
};
