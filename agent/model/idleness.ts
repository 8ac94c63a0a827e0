/** Decides when a container has been idle for long enough to sleep. No I/O and no clock. */

import { IPPROTO_TCP, IPPROTO_UDP } from "../../shared/linux/kernel-constants.ts";
import { ipPacketOf } from "./frames.ts";

/** An idle container may use this share of one core, because servers have timers that tick without clients. */
const IDLE_CPU_SHARE = 0.02;
/** It may use this much at once besides, for a chore such as a garbage collection. */
const CHORE_CPU_MS = 200;
const FIRST_BACKOFF_MS = 60_000;
const LONGEST_BACKOFF_MS = 3_600_000;

export interface Idleness {
  readonly lookedAtMs: number;
  readonly idleSinceMs: number;
  /** The CPU time that the container has lately used beyond its share. */
  readonly excessCpuMs: number;
  /** This many attempts to sleep have failed in a row. */
  readonly failures: number;
  readonly notBeforeMs: number;
}

/** Describes the time since the last look, without what health checks have caused. */
export interface Look {
  readonly nowMs: number;
  readonly cpuMs: number;
  /** The container had traffic or a session, or was being moved or worked on. */
  readonly wasUsed: boolean;
}

export const idleFrom = (nowMs: number): Idleness => ({
  lookedAtMs: nowMs,
  idleSinceMs: nowMs,
  excessCpuMs: 0,
  failures: 0,
  notBeforeMs: nowMs,
});

export function afterLook(before: Idleness, { cpuMs, nowMs, wasUsed }: Look): Idleness {
  const excessCpuMs = Math.max(0, before.excessCpuMs + cpuMs - IDLE_CPU_SHARE * (nowMs - before.lookedAtMs));
  return {
    ...before,
    lookedAtMs: nowMs,
    idleSinceMs: wasUsed || excessCpuMs > CHORE_CPU_MS ? nowMs : before.idleSinceMs,
    excessCpuMs: Math.min(excessCpuMs, CHORE_CPU_MS),
  };
}

export const isDueToSleep = ({ idleSinceMs, lookedAtMs, notBeforeMs }: Idleness, afterMs: number): boolean =>
  lookedAtMs - idleSinceMs >= afterMs && lookedAtMs >= notBeforeMs;

/** Each attempt may freeze the container, so the pause before the next one doubles with every failure. */
export const afterFailure = (before: Idleness, nowMs: number): Idleness => ({
  ...before,
  idleSinceMs: nowMs,
  failures: before.failures + 1,
  notBeforeMs: nowMs + Math.min(LONGEST_BACKOFF_MS, FIRST_BACKOFF_MS * 2 ** before.failures),
});

export interface PassedFrame {
  readonly frame: Buffer;
  readonly isForContainer: boolean;
}

/**
 * Whether somebody else began an exchange among the frames that passed during a health check. A check that runs a
 * command may ask a name server or another container; it speaks first in those exchanges.
 */
export function hasOthersTraffic(frames: readonly PassedFrame[]): boolean {
  const begunInside = new Set<string>();
  for (const { frame, isForContainer } of frames) {
    const packet = ipPacketOf(frame);
    if (packet === undefined) continue;
    const { body, from, protocol, to } = packet;
    const ports = protocol === IPPROTO_TCP || protocol === IPPROTO_UDP ? body : Buffer.alloc(0);
    const ends = [
      from.toString("hex") + ports.toString("hex", 0, 2),
      to.toString("hex") + ports.toString("hex", 2, 4),
    ];
    if (!isForContainer) begunInside.add(ends.join());
    else if (!begunInside.has(ends.toReversed().join())) return true;
  }
  return false;
}
