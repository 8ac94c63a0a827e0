/** Describes a container's sleep as users see it. Pure. */

import { type SleepInfo, WakeCause } from "../../../proto/gen/godwit/v1/sleep.ts";
import { type ContainerRuntime, type DeepReadonlyState, openRequestOf } from "../../../scheduler/mod.ts";

type StateContainer = DeepReadonlyState["containers"][string];

export function sleepInfo(
  container: StateContainer,
  report: ContainerRuntime["sleep"],
): SleepInfo | undefined {
  const { asleep, sleepFailure: failure = "" } = container.allocation ?? {};
  const request = openRequestOf(container);
  const { wakeMs = 0, wokenBy = WakeCause.UNSPECIFIED } = report ?? {};
  if (!asleep && !request && failure === "" && wokenBy === WakeCause.UNSPECIFIED) return undefined;
  const requested = request === undefined ? "" : request.wake ? "wake" : "sleep";
  return { asleep: asleep && { ...asleep }, requested, failure, wokenBy, wakeMs };
}

/** Says why a sleeper does not wake; undefined if nothing keeps it from that. */
export function sleepMessage({ allocation }: StateContainer): string | undefined {
  if (allocation?.asleep === undefined) return undefined;
  const { asleep, node, sleepFailure } = allocation;
  if (asleep.lacks !== "") return `it waits for room to wake: ${node} lacks ${asleep.lacks}`;
  return sleepFailure && `it could not be woken: ${sleepFailure}`;
}
