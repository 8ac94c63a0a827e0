/** Describes how far a cluster's client is from it, and its hosts from each other. Pure. */

import { GodwitError, malformed } from "../../shared/error.ts";
import { parseDurationMs, parseRate } from "../../shared/text/quantity.ts";

export interface Distance {
  readonly rttMs: number;
  /** A round trip is up to this much shorter or longer. Packets keep their order. */
  readonly jitterMs?: number;
  /** Share of the packets that is lost, in each direction. */
  readonly lossPercent?: number;
  /** Rate in each direction. Default: no limit. */
  readonly bytesPerSecond?: number;
}

export interface Distances {
  /** Adds a client outside the hosts' network, at this distance from it. Default: no client. */
  readonly clientDistance?: Distance | undefined;
  /** Distance between any two hosts. The control plane is halfway between them. Default: none. */
  readonly hostDistance?: Distance | undefined;
}

/** Describes what one link does to each packet, in either direction. */
export interface Impairment {
  readonly delayMs: number;
  readonly jitterMs: number;
  readonly lossPercent: number;
  readonly bytesPerSecond: number | undefined;
}

const LONGEST_RTT_MS = 10_000;
const FORM = "a list such as rtt=150ms,jitter=10ms,loss=1%,rate=20mbit";

function parsePercent(text: string): number {
  if (!/^\d{1,2}(\.\d+)?%$/.test(text)) throw malformed("loss", text, "a percentage below 100, such as 1%");
  return Number.parseFloat(text);
}

const KEYS = new Map<string, readonly [keyof Distance, (text: string) => number]>([
  ["rtt", ["rttMs", parseDurationMs]],
  ["jitter", ["jitterMs", parseDurationMs]],
  ["loss", ["lossPercent", parsePercent]],
  ["rate", ["bytesPerSecond", parseRate]],
]);

/** Parses "rtt=150ms,jitter=10ms,loss=1%,rate=20mbit". Each part may be left out. */
export function parseDistance(text: string): Distance {
  const given: { -readonly [field in keyof Distance]?: number } = {};
  for (const part of text.split(",")) {
    const [, key = "", value = ""] = /^(\w+)=(.+)$/.exec(part) ?? [];
    const [field, parse] = KEYS.get(key) ?? [];
    if (field === undefined || parse === undefined || field in given) throw malformed("distance", text, FORM);
    given[field] = parse(value);
  }
  const { rttMs = 0, jitterMs = 0 } = given;
  if (rttMs > LONGEST_RTT_MS)
    throw new GodwitError("invalid", `rtt can be at most ${LONGEST_RTT_MS / 1000}s, in '${text}'`);
  if (jitterMs > rttMs) throw new GodwitError("invalid", `jitter cannot be more than rtt, in '${text}'`);
  return { ...given, rttMs };
}

/** Spreads a distance evenly over the links that a packet crosses on its way. Delays are whole milliseconds. */
export function perLink(distance: Distance, links: number): Impairment {
  const { rttMs, jitterMs = 0, lossPercent = 0, bytesPerSecond } = distance;
  return {
    delayMs: Math.ceil(rttMs / (2 * links)),
    jitterMs: jitterMs / (2 * links),
    lossPercent: 100 * (1 - (1 - lossPercent / 100) ** (1 / links)),
    bytesPerSecond,
  };
}
