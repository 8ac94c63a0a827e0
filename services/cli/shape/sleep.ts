/** Shows a container's sleep as JSON and in words. Pure. */

import type { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { type Asleep, SleepCause, WakeCause } from "../../../proto/gen/godwit/v1/sleep.ts";
import { formatAge, formatBytes, formatDuration } from "../quantity.ts";
import { textOrNull, timeOrNull } from "./words.ts";

/** Each cause has its word in JSON, and its words for people. */
const SLEPT: Readonly<Record<SleepCause, readonly [string | null, string]>> = {
  [SleepCause.UNSPECIFIED]: [null, ""],
  [SleepCause.REQUEST]: ["request", ", on request"],
  [SleepCause.IDLE]: ["idle", ", because it was idle"],
  [SleepCause.SHUTDOWN]: ["shutdown", ", since its host shut down"],
};
const WOKEN: Readonly<Record<WakeCause, readonly [string | null, string]>> = {
  [WakeCause.UNSPECIFIED]: [null, ""],
  [WakeCause.REQUEST]: ["request", "on request"],
  [WakeCause.PACKET]: ["packet", "by a packet"],
  [WakeCause.EXEC]: ["exec", "for a command"],
  [WakeCause.BOOT]: ["boot", "after its host's boot"],
};

export function sleepDocument({ sleep }: ContainerInfo): Record<string, unknown> | null {
  if (sleep === undefined) return null;
  const { asleep, failure, requested, wakeMs, wokenBy } = sleep;
  return {
    since: timeOrNull(asleep?.sinceMs ?? 0),
    cause: SLEPT[asleep?.cause ?? SleepCause.UNSPECIFIED][0],
    memoryBytes: asleep?.memoryBytes ?? null,
    diskBytes: asleep?.diskBytes ?? null,
    wakesAfterBoot: asleep?.wakesAfterBoot ?? false,
    lacks: textOrNull(asleep?.lacks ?? ""),
    requested: textOrNull(requested),
    failure: textOrNull(failure),
    wokenBy: WOKEN[wokenBy][0],
    wakeMs: wokenBy === WakeCause.UNSPECIFIED ? null : Math.round(wakeMs),
  };
}

export const sizeWords = ({ diskBytes, memoryBytes }: Asleep): string =>
  `${formatBytes(memoryBytes)} of memory in ${formatBytes(diskBytes)} on disk`;

/** Returns the phrases that describe the container's sleep; none if it has nothing to do with sleep. */
export function sleepPhrases({ node, sleep, spec }: ContainerInfo, nowMs: number): string[] {
  const { asleep, failure, requested, wakeMs = 0, wokenBy = WakeCause.UNSPECIFIED } = sleep ?? {};
  const afterSeconds = spec?.sleepAfterSeconds;
  return [
    asleep &&
      `asleep for ${formatAge(nowMs - asleep.sinceMs)}${SLEPT[asleep.cause][1]}: ${sizeWords(asleep)}`,
    asleep?.wakesAfterBoot && `wakes when ${node} is back`,
    asleep?.lacks && `waits for room to wake: ${node} lacks ${asleep.lacks}`,
    requested && `was asked to ${requested}`,
    failure && `could not ${asleep ? "wake" : "sleep"}: ${failure}`,
    !asleep &&
      wokenBy !== WakeCause.UNSPECIFIED &&
      `last woken ${WOKEN[wokenBy][1]}, in ${formatDuration(wakeMs)}`,
    afterSeconds && `sleeps after ${formatDuration(afterSeconds * 1_000)} without use`,
  ].filter((phrase): phrase is string => typeof phrase === "string" && phrase !== "");
}
