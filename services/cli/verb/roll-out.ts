/** Follows a service until its roll-out is complete or has failed. */

import type { ServiceInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { followStream } from "../follow.ts";
import { patiently, type WaitsFor } from "../patience.ts";
import { formatDuration } from "../quantity.ts";
import { isWatched } from "../session.ts";
import { remark } from "../say.ts";

export interface RollOutOptions {
  /** Only states of the service with a later version than this count. */
  readonly afterVersion: number;
  readonly timeoutMs: number;
}

/**
 * Returns true when the service has the wanted number of containers, all of the present revision and working,
 * or when its roll-out is paused.
 */
const isOver = (info: ServiceInfo): boolean => {
  switch (info.state) {
    case "paused":
      return true;
    // A service that was rolled back keeps this state, also after it was scaled.
    case "rolled-back":
    case "steady": {
      const wanted = info.spec?.replicas ?? 0;
      return info.updated === wanted && info.containers.length === wanted;
    }
    default:
      return false;
  }
};

const progress = (info: ServiceInfo): string => {
  const wanted = info.spec?.replicas ?? 0;
  const why = info.message === "" ? "" : ` (${info.message})`;
  return `${info.name}: ${info.state}, ${info.updated} of ${wanted} at revision ${info.revision}, ${info.available} available${why}`;
};

const continues = (name: string): string =>
  `it continues in the background, check it with 'godwit service inspect ${name}'`;

/**
 * Returns the service when its roll-out is over.
 * @throws ExitWith when the service is removed meanwhile, or when the time is up.
 */
export function untilRolledOut(
  api: ApiClient,
  name: string,
  options: RollOutOptions,
  interrupted: AbortSignal,
): Promise<ServiceInfo> {
  // The timeout of a roll-out also counts the time in which there is progress.
  const terms = { hint: () => continues(name), limitMs: Infinity };
  return patiently(terms, interrupted, (signal, waitsFor) => follow(api, name, options, signal, waitsFor));
}

async function follow(
  api: ApiClient,
  name: string,
  { afterVersion, timeoutMs }: RollOutOptions,
  interrupted: AbortSignal,
  waitsFor: WaitsFor,
): Promise<ServiceInfo> {
  const late = AbortSignal.timeout(timeoutMs);
  let last: ServiceInfo | undefined;
  let said = "";
  try {
    const signal = AbortSignal.any([interrupted, late]);
    for await (const info of followStream(() => api.stub.watchService({ name }), signal)) {
      if (info.version <= afterVersion) continue;
      last = info;
      const line = progress(info);
      if (isWatched() && line !== said) remark(line);
      said = line;
      if (isOver(info)) return info;
      if (info.overdue === true)
        throw new ExitWith(
          EXIT.failed,
          `the roll-out of ${name} has timed out: ${info.message}; ${continues(name)}`,
        );
      if (!isWatched()) waitsFor(info.message === "" ? undefined : line);
    }
  } catch (error) {
    if (!late.aborted || interrupted.aborted) throw error;
    const how = last === undefined ? "" : `: ${progress(last)}`;
    throw new ExitWith(
      EXIT.failed,
      `the roll-out of ${name} did not finish within ${formatDuration(timeoutMs)}${how}; ${continues(name)}`,
    );
  }
  throw new ExitWith(EXIT.failed, `service ${name} was removed in the meantime`);
}
