/** Gathers what is needed to forecast a move, from this host and its peer, and puts the forecast into a message. */

import type { NatsConnection } from "@nats-io/transport-node";

import { MigrationForecast, MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { STOP_AND_COPY } from "../../../proto/contract/stop-and-copy.ts";
import {
  budgetRefusal,
  type Forecast,
  type MoveSubject,
  type MoveToForecast,
  sizeOf,
  verificationMs,
} from "../../model/forecast.ts";
import {
  arrivalMs,
  bytesPerSecondTo,
  cappedRate,
  rateWhenBusy,
  unmeasuredRate,
} from "../../model/move-costs.ts";
import type { CostBook } from "./cost-book.ts";
import { askArrival, measureLink } from "./peer-probe.ts";

/** Modes that are not listed here are forecast as pre-copy. */
const WORDS: ReadonlyMap<MigrationMode, MoveToForecast["mode"]> = new Map([
  [STOP_AND_COPY, "stop-and-copy"],
  [MigrationMode.PRECOPY, "precopy"],
  [MigrationMode.POSTCOPY, "postcopy"],
]);

const WORTH_A_PROBE_BYTES = 64 * 2 ** 20;

export interface MoveQuestion {
  readonly subject: MoveSubject;
  readonly to: string;
  readonly mode: MigrationMode;
  readonly budgetMs: number;
  readonly canThrottle: boolean;
  readonly verify: boolean;
  /** Cap on the rate of the compressed stream. 0 means no cap. */
  readonly bandwidthBytesPerSecond: number;
}

/**
 * Gathers what is known about this host, the link and the peer. Asks the peer, and probes the link if it has
 * not been measured by a move yet.
 */
export async function moveToForecast(
  connection: NatsConnection,
  book: CostBook,
  question: MoveQuestion,
): Promise<MoveToForecast> {
  const { to, budgetMs, canThrottle, bandwidthBytesPerSecond } = question;
  const mode = WORDS.get(question.mode) ?? "precopy";
  // Only a pre-copy compares pages, because the other modes send none beforehand.
  const subject = mode === "precopy" ? question.subject : { ...question.subject, comparedBytes: 0 };
  const size = sizeOf(subject);
  const measured = bytesPerSecondTo(book.costs, to);
  const peer = await askArrival(connection, to, size);
  const probe = () => measureLink(connection, to);
  // The measured rate is that of memory before compression, so it says little about files.
  const needsProbe = measured === undefined || subject.filesystemBytes >= WORTH_A_PROBE_BYTES;
  const probed = peer !== undefined && needsProbe ? await book.probe(to, probe) : undefined;
  const uncapped = measured ?? unmeasuredRate(probed, subject.compressedShare);
  return {
    subject,
    costs: book.costs,
    // A silent peer is taken to be like this host.
    arrivalMs: peer?.arrivalMs ?? arrivalMs(book.costs, size) + book.distances.leaderMs,
    roundTripMs: book.distances.peerMs(
      to,
      peer ?? { tookMs: 2 * book.distances.leaderMs },
      performance.now(),
    ),
    bytesPerSecond: cappedRate(
      rateWhenBusy(book.costs, uncapped, subject.slowdown),
      bandwidthBytesPerSecond,
      subject.compressedShare,
    ),
    frozenBytesPerSecond: uncapped,
    linkBytesPerSecond: cappedRate(probed ?? uncapped, bandwidthBytesPerSecond, 1),
    mode,
    verifyMs: question.verify ? verificationMs(subject) : 0,
    budgetMs,
    canThrottle,
  };
}

export function forecastMessage(move: MoveToForecast, forecast: Forecast): MigrationForecast {
  const { isRefused, blackoutMs } = forecast;
  return MigrationForecast.fromPartial({
    ...forecast,
    mode: [...WORDS].find(([, word]) => word === move.mode)?.[0] ?? MigrationMode.PRECOPY,
    filesystemBytes: move.subject.filesystemBytes,
    processes: move.subject.processes,
    copyBytesPerSecond: move.bytesPerSecond,
    refusal: isRefused ? budgetRefusal("the blackout budget cannot be kept", blackoutMs, move.budgetMs) : "",
  });
}
