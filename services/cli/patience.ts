/** Waits for the cluster with a timeout, and prints the reason for a long wait. */

import { stopGraceMs } from "../../proto/contract/stop-grace.ts";
import type { ContainerInfo } from "../../proto/gen/godwit/v1/api.ts";
import { EXIT, ExitWith } from "./failure.ts";
import { formatDuration } from "../../shared/text/quantity.ts";
import { remark } from "../local/say.ts";

/** A reason is printed when it has held for this long. */
const SAY_AFTER_MS = 15_000;
export const PATIENCE_MS = 30 * 60_000;
/** A timer fires at once if its time is longer than this. */
const LONGEST_TIMER_MS = 2 ** 31 - 1;

/** Reports what the command waits for. Undefined means that there is progress, which starts the time limit anew. */
export type WaitsFor = (reason: string | undefined) => void;

interface Terms {
  /** Says how to follow the rest after a timeout. */
  readonly hint: () => string;
  readonly limitMs?: number;
  /** A wait of this length is normal. It is added to the timeout, and to the delay before a reason is printed. */
  readonly expectedMs?: number;
}

/** @throws ExitWith with the last reason, when `work` has been waiting for too long */
export async function patiently<T>(
  { expectedMs = 0, hint, limitMs = PATIENCE_MS }: Terms,
  interrupted: AbortSignal,
  work: (signal: AbortSignal, waitsFor: WaitsFor) => Promise<T>,
): Promise<T> {
  const late = new AbortController();
  const after = (ms: number, run: () => void) => setTimeout(run, Math.min(expectedMs + ms, LONGEST_TIMER_MS));
  let last: string | undefined;
  let saying: NodeJS.Timeout | undefined;
  let limit: NodeJS.Timeout | undefined;
  const waitsFor: WaitsFor = (reason) => {
    if (reason === last || late.signal.aborted) return;
    last = reason;
    clearTimeout(saying);
    if (reason === undefined) {
      clearTimeout(limit);
      limit = undefined;
    } else {
      saying = after(SAY_AFTER_MS, () => remark(`waiting: ${reason}`));
      limit ??= after(limitMs, () => late.abort());
    }
  };
  try {
    return await work(AbortSignal.any([interrupted, late.signal]), waitsFor);
  } catch (error) {
    if (!late.signal.aborted || interrupted.aborted) throw error;
    throw new ExitWith(
      EXIT.failed,
      `timed out after ${formatDuration(expectedMs + limitMs)}: ${last}; ${hint()}`,
    );
  } finally {
    clearTimeout(saying);
    clearTimeout(limit);
  }
}

/** Waits for a container to start, stop or go away. Its grace period counts as normal. */
export const waitForContainer = <T>(
  { id, spec, state }: ContainerInfo,
  interrupted: AbortSignal,
  work: (signal: AbortSignal, see: (info: ContainerInfo) => void) => Promise<T>,
): Promise<T> => {
  const name = spec?.name ?? id;
  const hint = (): string => `the cluster keeps trying; check it with 'godwit inspect ${name}'`;
  const expectedMs = ["running", "stopping", "asleep"].includes(state) ? stopGraceMs(spec) : 0;
  return patiently({ hint, expectedMs }, interrupted, (signal, waitsFor) =>
    work(signal, ({ message, node, state }) =>
      waitsFor(`${name} is ${state}${node && ` on ${node}`}${message && `: ${message}`}`),
    ),
  );
};
