/** Says which containers sleep, and what they reserve meanwhile. Pure. */

import type { Container } from "../../proto/gen/godwit/v1/log.ts";
import type { Asleep, SleepRequest } from "../../proto/gen/godwit/v1/sleep.ts";
import type { Resources } from "../../proto/gen/godwit/v1/spec.ts";

interface Sleeper {
  readonly allocation?: { readonly asleep?: Readonly<Asleep> | undefined } | undefined;
  readonly sleepRequests?: Readonly<Container["sleepRequests"]>;
}

/** Whether the container's memory is on its host's disk, and nowhere else. */
export const isAsleep = ({ allocation }: Sleeper): boolean => allocation?.asleep !== undefined;

/** Returns the request that the container's host has yet to answer. */
export const openRequestOf = ({ sleepRequests }: Sleeper): SleepRequest | undefined =>
  sleepRequests?.open === true ? sleepRequests.last : undefined;

/** Whether the container sleeps, and will run as soon as it can. Its room is reserved, so that nobody else gets it. */
export const isWaking = (container: Sleeper): boolean => {
  const asleep = container.allocation?.asleep;
  if (asleep === undefined) return false;
  return asleep.lacks !== "" || asleep.wakesAfterBoot || openRequestOf(container)?.wake === true;
};

/** Whether the container sleeps, and nothing has asked for it. */
export const isDormant = (container: Sleeper): boolean => isAsleep(container) && !isWaking(container);

/** Returns the room that a container with these limits takes on a node now. */
export function reservedOf(container: Sleeper, limits: Resources): Resources {
  const asleep = container.allocation?.asleep;
  if (asleep === undefined) return limits;
  const withFiles = { ...limits, diskBytes: limits.diskBytes + asleep.diskBytes };
  return isWaking(container) ? withFiles : { ...withFiles, memoryBytes: 0, cpuMillis: 0, pids: 0 };
}

/** Call this within `reindex`. */
export function request(container: Container, wake: boolean): void {
  const generation = (container.sleepRequests?.last?.generation ?? 0) + 1;
  container.sleepRequests = { last: { generation, wake }, open: true };
}

/** Call this within `reindex`. */
export function closeRequest(container: Container): void {
  if (container.sleepRequests?.open === true)
    container.sleepRequests = { ...container.sleepRequests, open: false };
}
