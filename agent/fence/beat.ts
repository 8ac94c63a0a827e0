/** Sends the beat with which a host renews its lease without a report. */

import type { NatsConnection } from "@nats-io/transport-node";

import type { LeaderClock } from "../../proto/contract/leader-clock.ts";
import { encodeBeat } from "../../proto/contract/lease-beat.ts";
import { reportSubject } from "../../proto/contract/subjects.ts";
import { type LeaseBeat, ReportReply } from "../../proto/gen/godwit/v1/agent.ts";
import { bootTimeNs } from "../native/clocks.ts";
import { NS_PER_MS } from "./messages.ts";

const ANSWER_WITHIN_MS = 2_000;

/** Several beats must fit into what is left of a lease after an outage. */
export const beatEveryMs = (leaseMs: number): number => Math.min(1_000, leaseMs / 15);

export interface Renewal {
  /** When the accepted beat was sent, by bootTimeNs, in milliseconds. The lease begins then. */
  readonly sentMs: number;
  readonly reply: ReportReply;
}

/** Returns undefined unless a leader has renewed the lease. */
export async function sendBeat(
  connection: NatsConnection,
  node: string,
  beat: Omit<LeaseBeat, "sentAt">,
  clock: LeaderClock,
): Promise<Renewal | undefined> {
  const send = async (): Promise<Renewal> => {
    const sentMs = Number(bootTimeNs()) / NS_PER_MS;
    const bytes = encodeBeat({ ...beat, sentAt: clock.at(sentMs) });
    const { data } = await connection.request(reportSubject(node), bytes, { timeout: ANSWER_WITHIN_MS });
    const reply = ReportReply.decode(data);
    clock.set(sentMs, reply.answeredAt);
    return { sentMs, reply };
  };
  try {
    let answer = await send();
    // The beat was not dated by this leader's clock, which is known now.
    if (answer.reply.fullWanted) answer = await send();
    return answer.reply.accepted ? answer : undefined;
  } catch {
    return undefined; // the next beat follows soon
  }
}
