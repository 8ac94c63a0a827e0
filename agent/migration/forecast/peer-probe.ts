/** Asks another host how long it would take to restore a container, and measures the link to it. */

import { randomBytes } from "node:crypto";

import type { NatsConnection } from "@nats-io/transport-node";

import { probeAnswerSubject, probeSubject } from "../../../proto/contract/subjects.ts";
import { PeerProbe, PeerProbeReply } from "../../../proto/gen/godwit/v1/agent.ts";
import { orUndefined } from "../../../shared/or-undefined.ts";
import { arrivalMs, type MoveSize } from "../../model/move-costs.ts";
import type { CostBook } from "./cost-book.ts";

const ANSWER_WITHIN_MS = 2_000;
/**
 * Messages in one burst. A burst must be long enough to tell the rate of the link from its latency, and all
 * bursts together short enough for a slow link.
 */
const FILLERS_IN_BURST = 4;
const FILLER_BYTES = 512 * 1024;
/** Number of bursts. The fastest one counts, because other traffic can only make a burst slower than the link. */
const BURSTS = 3;
/** No further burst is sent after this time, so a slow link is measured by a single one. */
const ENOUGH_MS = 300;
/** Over a distance, the first burst takes up to this many round trips more, in which TCP speeds up. */
const SLOW_START_TRIPS = 12;

/** Returns undefined when the peer does not answer: it may be down, or busy. */
async function ask(
  connection: NatsConnection,
  peer: string,
  probe: Partial<PeerProbe>,
  patienceMs = 0,
): Promise<PeerProbeReply | undefined> {
  try {
    const question = PeerProbe.encode(PeerProbe.fromPartial(probe)).finish();
    const answer = await connection.request(probeSubject(peer), question, {
      timeout: ANSWER_WITHIN_MS + Math.ceil(patienceMs),
      noMux: true,
      reply: probeAnswerSubject(randomBytes(12).toString("hex")),
    });
    return PeerProbeReply.decode(answer.data);
  } catch {
    return undefined;
  }
}

interface Arrival {
  /** The time that the peer expects from the last byte of such a container until it runs there. */
  readonly arrivalMs: number;
  /** The peer's round-trip time to the leader. An agent of 0.4 does not tell it. */
  readonly leaderMs: number | undefined;
  /** The time from the question to the answer. */
  readonly tookMs: number;
}

const valid = (ms = NaN): number | undefined => (Number.isFinite(ms) && ms >= 0 ? ms : undefined);

export async function askArrival(
  connection: NatsConnection,
  peer: string,
  size: MoveSize,
): Promise<Arrival | undefined> {
  const askedAt = performance.now();
  const reply = await ask(connection, peer, size);
  const [expectedMs, tookMs] = [valid(reply?.arrivalMs), performance.now() - askedAt];
  return expectedMs === undefined
    ? undefined
    : { arrivalMs: expectedMs, leaderMs: valid(reply?.leaderMs), tookMs };
}

/** Returns the rate of the link in bytes per second. */
export async function measureLink(connection: NatsConnection, peer: string): Promise<number | undefined> {
  const startedAt = performance.now();
  if ((await ask(connection, peer, {})) === undefined) return undefined;
  const roundTripMs = performance.now() - startedAt;
  // Nothing on the way can compress random bytes.
  const filler = randomBytes(FILLER_BYTES);
  let fastestMs = Infinity;
  const [begunAt, patienceMs] = [performance.now(), SLOW_START_TRIPS * roundTripMs];
  for (let burst = 0; burst < BURSTS && performance.now() - begunAt < ENOUGH_MS + patienceMs; burst += 1) {
    const filledAt = performance.now();
    const asked = Array.from({ length: FILLERS_IN_BURST }, () =>
      ask(connection, peer, { filler }, patienceMs),
    );
    if ((await Promise.all(asked)).includes(undefined)) return undefined;
    fastestMs = Math.min(fastestMs, Math.max(1, performance.now() - filledAt - roundTripMs));
  }
  return ((FILLERS_IN_BURST * FILLER_BYTES) / fastestMs) * 1000;
}

/** Answers the probes of other hosts until it is disposed. */
export function serveProbes(connection: NatsConnection, node: string, book: CostBook): Disposable {
  const subscription = connection.subscribe(probeSubject(node), {
    callback: (error, message) => {
      if (error !== null) return; // the connection logs its errors itself
      const probe = orUndefined(() => PeerProbe.decode(message.data));
      if (probe === undefined) return; // a malformed probe gets no answer
      const { leaderMs } = book.distances;
      message.respond(
        PeerProbeReply.encode({ arrivalMs: arrivalMs(book.costs, probe) + leaderMs, leaderMs }).finish(),
      );
    },
  });
  return { [Symbol.dispose]: () => subscription.unsubscribe() };
}
