/** Follows a service until its roll-out is complete or has failed. */

import type { ServiceInfo, ServiceRevisionInfo } from "../../../proto/gen/godwit/v1/api.ts";
import type { ApiClient } from "../../client/api-client.ts";
import { isCallFailure } from "../../client/call-failure.ts";
import { EXIT, ExitWith } from "../failure.ts";
import { followStream } from "../follow.ts";
import { formatDuration } from "../../../shared/text/quantity.ts";
import { remark } from "../../local/say.ts";
import { failedSince, noOutputText } from "../shape/service.ts";

// oxlint-disable-next-line no-control-regex
const COLOUR = /\u001b\[[0-9;]*m/g;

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

/** Sets a container's output apart from Godwit's own lines. */
export const quotedLines = (text: string): string[] =>
  text
    .trimEnd()
    .replaceAll(COLOUR, "")
    .split("\n")
    .map((line) => `  | ${line}`);

/** Prints why a revision has failed, and the last lines of its container. */
async function remarkFailure(
  api: ApiClient,
  name: string,
  { failure, revision }: ServiceRevisionInfo,
): Promise<void> {
  const lines = [`${name}: revision ${revision} has failed: ${failure?.reason}`];
  if (failure !== undefined && failure.container !== "")
    try {
      const { output } = await api.call("readServiceFailure", { name, revision });
      const text = output?.lines.toString().trimEnd() ?? "";
      if (text === "") lines.push(noOutputText(failure.container, output));
      else
        lines.push(
          `the last lines of ${failure.container} ('godwit service logs ${name} --revision ${revision}' prints them again):`,
          ...quotedLines(text),
        );
    } catch (error) {
      // The roll-out is followed to its end, also by somebody who may not read logs.
      if (!isCallFailure(error)) throw error;
      lines.push(`cannot show the last lines of ${failure.container}: ${error.details}`);
    }
  remark(lines.join("\n"));
}

/**
 * Returns the service when its roll-out is over. It prints the progress, and the evidence of a failure.
 * @throws ExitWith when the service is removed meanwhile, or when the time is up.
 */
export async function untilRolledOut(
  api: ApiClient,
  name: string,
  { afterVersion, timeoutMs }: RollOutOptions,
  interrupted: AbortSignal,
): Promise<ServiceInfo> {
  const late = AbortSignal.timeout(timeoutMs);
  let last: ServiceInfo | undefined;
  let said = "";
  let toldVersion = afterVersion;
  try {
    const signal = AbortSignal.any([interrupted, late]);
    for await (const info of followStream(() => api.stub.watchService({ name }), signal)) {
      if (info.version <= afterVersion) continue;
      last = info;
      const failed = failedSince(info, toldVersion);
      for (const revision of failed) await remarkFailure(api, name, revision);
      toldVersion = failed.at(-1)?.failure?.version ?? toldVersion;
      // The reason for a failure was printed once, and would only be repeated.
      const line = progress(
        toldVersion > afterVersion ? { ...info, message: info.message.split("; now ")[1] ?? "" } : info,
      );
      if (line !== said) remark(line);
      said = line;
      if (isOver(info)) return info;
      if (info.overdue === true)
        throw new ExitWith(
          EXIT.failed,
          `the roll-out of ${name} has timed out: ${info.message}; ${continues(name)}`,
        );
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
