/** Sends the beat with which a host renews its lease without a report. */

import type { NatsConnection } from "@nats-io/transport-node";

import { encodeBeat } from "../../proto/contract/lease-beat.ts";
import { reportSubject } from "../../proto/contract/subjects.ts";
import { type LeaseBeat, ReportReply } from "../../proto/gen/godwit/v1/agent.ts";

const ANSWER_WITHIN_MS = 2_000;

/** Several beats must fit into what is left of a lease after an outage. */
export const beatEveryMs = (leaseMs: number): number => Math.min(1_000, leaseMs / 15);

/** Returns undefined unless a leader has renewed the lease. */
export async function sendBeat(
  connection: NatsConnection,
  node: string,
  beat: LeaseBeat,
): Promise<ReportReply | undefined> {
  try {
    const { data } = await connection.request(reportSubject(node), encodeBeat(beat), {
      timeout: ANSWER_WITHIN_MS,
    });
    const reply = ReportReply.decode(data);
    return reply.accepted ? reply : undefined;
  } catch {
    return undefined; // the next beat follows soon
  }
}
