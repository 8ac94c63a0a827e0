/** Asks another host how long it would take to restore a container, and measures the link to it. */

import { randomBytes, randomFillSync } from "node:crypto";

import type { NatsConnection } from "@nats-io/transport-node";

import { probeAnswerSubject, probeSubject } from "../../../proto/contract/subjects.ts";
import { PeerProbe, PeerProbeReply } from "../../../proto/gen/godwit/v1/agent.ts";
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

/** Random bytes, so that nothing on the way can compress them. */
const filler = (): Buffer => randomFillSync(Buffer.allocUnsafe(FILLER_BYTES));

export interface PeerFindings {
  /** Expected time from the last byte of the container until it runs on that host. */
  readonly arrivalMs: number;
  /** Measured rate of the link; absent unless it was asked for. */
  readonly bytesPerSecond?: number;
}

/** Returns undefined when the peer does not answer: it may run an older version, or be busy. */
export async function askPeer(
  connection: NatsConnection,
  peer: string,
  size: MoveSize,
  measureLink: boolean,
): Promise<PeerFindings | undefined> {
  const request = async (bytes: Buffer): Promise<PeerProbeReply> => {
    const probe = PeerProbe.encode({
      filler: bytes,
      processes: size.processes,
      memoryBytes: size.memoryBytes,
      threads: size.threads ?? 0,
      connections: size.connections ?? 0,
      descriptors: size.descriptors ?? 0,
      volumes: size.volumes ?? 0,
    });
    const answer = await connection.request(probeSubject(peer), probe.finish(), {
      timeout: ANSWER_WITHIN_MS,
      noMux: true,
      reply: probeAnswerSubject(randomBytes(12).toString("hex")),
    });
    return PeerProbeReply.decode(answer.data);
  };
  try {
    const startedAt = performance.now();
    const { arrivalMs: expectedMs } = await request(Buffer.alloc(0));
    const roundTripMs = performance.now() - startedAt;
    if (!Number.isFinite(expectedMs) || expectedMs < 0) return undefined;
    if (!measureLink) return { arrivalMs: expectedMs };
    const bytes = filler();
    let fastestMs = Infinity;
    const begunAt = performance.now();
    for (let burst = 0; burst < BURSTS && performance.now() - begunAt < ENOUGH_MS; burst += 1) {
      const filledAt = performance.now();
      await Promise.all(Array.from({ length: FILLERS_IN_BURST }, () => request(bytes)));
      fastestMs = Math.min(fastestMs, Math.max(1, performance.now() - filledAt - roundTripMs));
    }
    return { arrivalMs: expectedMs, bytesPerSecond: ((FILLERS_IN_BURST * FILLER_BYTES) / fastestMs) * 1000 };
  } catch {
    return undefined;
  }
}

/** Answers the probes of other hosts until it is disposed. */
export function serveProbes(connection: NatsConnection, node: string, book: CostBook): Disposable {
  const subscription = connection.subscribe(probeSubject(node), {
    callback: (error, message) => {
      if (error !== null) return; // the connection logs its errors itself
      let probe: PeerProbe;
      try {
        probe = PeerProbe.decode(message.data);
      } catch {
        return; // a malformed probe gets no answer
      }
      message.respond(PeerProbeReply.encode({ arrivalMs: arrivalMs(book.costs, probe) }).finish());
    },
  });
  return { [Symbol.dispose]: () => subscription.unsubscribe() };
}
