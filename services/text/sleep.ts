/** Shows a container's sleep as JSON and in words. Pure. Browsers load it, so it imports only types of proto/gen. */

import type { ContainerInfo } from "../../proto/gen/godwit/v1/api.ts";
import type { Asleep, SleepCause, WakeCause } from "../../proto/gen/godwit/v1/sleep.ts";
import { formatAge, formatBytes, formatDuration } from "../../shared/text/quantity.ts";

/** Each cause has its word in JSON, and its words for people. */
const SLEPT: Readonly<Record<SleepCause, readonly [string | null, string]>> = {
  SLEEP_CAUSE_UNSPECIFIED: [null, ""],
  SLEEP_CAUSE_REQUEST: ["request", ", on request"],
  SLEEP_CAUSE_IDLE: ["idle", ", because it was idle"],
  SLEEP_CAUSE_SHUTDOWN: ["shutdown", ", since its host shut down"],
};
const WOKEN: Readonly<Record<WakeCause, readonly [string | null, string]>> = {
  WAKE_CAUSE_UNSPECIFIED: [null, ""],
  WAKE_CAUSE_REQUEST: ["request", "on request"],
  WAKE_CAUSE_PACKET: ["packet", "by a packet"],
  WAKE_CAUSE_CLIENT: ["client", "for a client that was waiting"],
  WAKE_CAUSE_EXEC: ["exec", "for a command"],
  WAKE_CAUSE_BOOT: ["boot", "after its host's boot"],
};
const NEVER_WOKEN: WakeCause = "WAKE_CAUSE_UNSPECIFIED";

export function sleepDocument({ sleep }: ContainerInfo): Record<string, unknown> | null {
  if (sleep === undefined) return null;
  const { asleep, failure, requested, wakeMs, wokenBy } = sleep;
  return {
    since: asleep ? new Date(asleep.sinceMs).toISOString() : null,
    cause: asleep ? SLEPT[asleep.cause][0] : null,
    memoryBytes: asleep?.memoryBytes ?? null,
    diskBytes: asleep?.diskBytes ?? null,
    wakesAfterBoot: asleep?.wakesAfterBoot ?? false,
    lacks: asleep?.lacks || null,
    requested: requested || null,
    failure: failure || null,
    wokenBy: WOKEN[wokenBy][0],
    wakeMs: wokenBy === NEVER_WOKEN ? null : Math.round(wakeMs),
  };
}

export const sizeWords = ({ diskBytes, memoryBytes }: Asleep): string =>
  `${formatBytes(memoryBytes)} of memory in ${formatBytes(diskBytes)} on disk`;

/** Returns the phrases that describe the container's sleep; none if it has nothing to do with sleep. */
export function sleepPhrases({ node, sleep, spec, state }: ContainerInfo, nowMs: number): string[] {
  const { asleep, failure, requested, wakeMs = 0, wokenBy = NEVER_WOKEN } = sleep ?? {};
  const afterSeconds = spec?.sleepAfterSeconds;
  return [
    asleep &&
      `asleep for ${formatAge(nowMs - asleep.sinceMs)}${SLEPT[asleep.cause][1]}: ${sizeWords(asleep)}`,
    asleep && state === "paused"
      ? "wakes when it is unpaused"
      : asleep?.wakesAfterBoot && `wakes when ${node} is back`,
    asleep?.lacks && `waits for room to wake: ${node} lacks ${asleep.lacks}`,
    requested && `was asked to ${requested}`,
    failure && `could not ${asleep ? "wake" : "sleep"}: ${failure}`,
    !asleep && wokenBy !== NEVER_WOKEN && `last woken ${WOKEN[wokenBy][1]}, in ${formatDuration(wakeMs)}`,
    afterSeconds && `sleeps after ${formatDuration(afterSeconds * 1_000)} without use`,
  ].filter((phrase): phrase is string => typeof phrase === "string" && phrase !== "");
}
