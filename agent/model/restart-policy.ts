/** Whether and when a container that has ended is restarted. No I/O. */

import type { DesiredAllocation } from "../../proto/gen/godwit/v1/agent.ts";
import {
  MigrationMode,
  RestartPolicy,
  type ContainerSpec,
  type RestartBackoff,
} from "../../proto/gen/godwit/v1/spec.ts";
import { GuestExit, isGuest } from "./guest.ts";
import type { ContainerRecord } from "./record.ts";

const FIRST_DELAY_MS = 500;
const LONGEST_DELAY_MS = 30_000;
const RECOVERED_AFTER_MS = 60_000;

/** Whether a container that ran this long has recovered, so that its next restart waits only for the first delay. */
export function hasRecovered(ranMs: number, backoff: RestartBackoff | undefined): boolean {
  return ranMs > (backoff?.resetAfterMs || RECOVERED_AFTER_MS);
}

/** Whether a container that ended by itself with `exitCode` is restarted. */
export function isRestarted(spec: ContainerSpec, exitCode: number): boolean {
  // A server that was rebooted or shut down from inside does just that, whatever its policy.
  if (isGuest(spec) && exitCode === GuestExit.reboot) return true;
  if (isGuest(spec) && (exitCode === GuestExit.halt || exitCode === 0)) return false;
  if (spec.restart === RestartPolicy.NEVER) return false;
  if (spec.restart === RestartPolicy.ON_FAILURE) return exitCode !== 0;
  return true;
}

/**
 * Whether a start would be the second one of a container that must not be restarted. Its record does not say that it has
 * ended, because a start or a restore was cut short.
 */
export function wouldRepeat(
  { migration, restartGeneration, spec }: DesiredAllocation,
  record: ContainerRecord,
): boolean {
  if (spec?.restart !== RestartPolicy.NEVER || restartGeneration > record.restartGeneration) return false;
  const { status } = record;
  if (status.kind === "starting") return status.init !== undefined;
  return status.kind === "restoring" && migration?.mode !== MigrationMode.COLD;
}

const longestDelayMs = (backoff: RestartBackoff | undefined): number =>
  backoff?.maxMs || Math.max(LONGEST_DELAY_MS, backoff?.initialMs ?? 0);

/**
 * Milliseconds left until a start that was put off to `startAtMs`. If more are left than the longest delay,
 * the clock has been set back, and the container starts at once.
 */
export function leftDelayMs(startAtMs: number, nowMs: number, backoff: RestartBackoff | undefined): number {
  const leftMs = Math.round(startAtMs - nowMs);
  return leftMs > Math.max(LONGEST_DELAY_MS, longestDelayMs(backoff)) ? 0 : Math.max(0, leftMs);
}

/** Delay before the next start in milliseconds, after `recentRestarts` quick restarts. */
export function restartDelayMs(recentRestarts: number, backoff: RestartBackoff | undefined): number {
  const firstMs = backoff?.initialMs || FIRST_DELAY_MS;
  return Math.min(firstMs * 2 ** Math.min(recentRestarts, 30), longestDelayMs(backoff));
}
