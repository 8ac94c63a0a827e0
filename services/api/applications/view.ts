/** Sums up the states of an application's components. Pure. */

import type { ApplicationInfo, ApplicationPartInfo } from "../../../proto/gen/godwit/v1/application.ts";

/** The first row that matches any component's state gives the application its state. */
const STATES: readonly (readonly [application: string, components: readonly string[]])[] = [
  ["failed", ["paused", "rolled-back", "rolling-back", "failed"]],
  ["incomplete", ["missing"]],
  ["updating", ["rolling-out", "removing"]],
  ["degraded", ["degraded"]],
];

export function stateOf(
  components: readonly ApplicationPartInfo[],
  isDown: boolean,
): Pick<ApplicationInfo, "message" | "state"> {
  const about = ({ kind, message, name, state }: ApplicationPartInfo): string =>
    `${kind} ${name} is ${state}${message && `: ${message}`}`;
  if (isDown) {
    const left = components.find(({ kind }) => kind !== "volume");
    return left === undefined ? { state: "down", message: "" } : { state: "removing", message: about(left) };
  }
  for (const [state, ofComponents] of STATES) {
    const reason = components.find((one) => ofComponents.includes(one.state));
    if (reason !== undefined) return { state, message: about(reason) };
  }
  return { state: "running", message: "" };
}
