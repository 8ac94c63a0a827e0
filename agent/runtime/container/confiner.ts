/** Starts runc under the seccomp filter and resource limits that it cannot set itself, so that containers inherit them. */

import { isIsolated } from "../../../proto/contract/isolation.ts";
import { CAPABILITIES_NEEDING_FILTER } from "../../../proto/contract/sandbox.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { GodwitError } from "../../../shared/error.ts";
import { readText } from "../../../shared/linux/proc.ts";
import { hardLimit } from "../../../shared/linux/process.ts";
import { findOwnProgram } from "../../../shared/programs/installed.ts";
import { hasUserNamespace } from "../../model/user-ids.ts";
import { ALLOW_LIST, KNOWN_CALLS } from "./allow-list.ts";
import { restrictionsOf } from "./bundle.ts";

const CAP_SYS_RESOURCE = 1n << 24n;
const OWN_CAPABILITIES = BigInt(`0x${/^CapEff:\s*(\w+)/m.exec(readText("/proc/self/status"))?.[1] ?? 0}`);

/** runc needs CAP_SYS_RESOURCE to set rlimits in a user namespace. A host that is itself a container may lack it. */
const inheritsLimits = (spec: ContainerSpec): boolean =>
  hasUserNamespace(spec) && (OWN_CAPABILITIES & CAP_SYS_RESOURCE) === 0n;

/** Leaves out the resource limits that `confinerOf` sets. */
export function specForRunc(spec: ContainerSpec): ContainerSpec {
  if (!inheritsLimits(spec)) return spec;
  const { limits, sandbox } = spec;
  return {
    ...spec,
    limits: limits && { ...limits, openFiles: 0 },
    sandbox: sandbox && { ...sandbox, ulimits: [] },
  };
}

function limiterOf(spec: ContainerSpec): string[] {
  const rlimits = inheritsLimits(spec) ? restrictionsOf(spec, hardLimit("open files")).rlimits : undefined;
  if (rlimits === undefined) return [];
  const flags = rlimits.map(
    ({ hard, soft, type }) => `${type.replace("RLIMIT_", "--").toLowerCase()}=${soft}:${hard}`,
  );
  return ["prlimit", ...flags.map((flag) => flag.replaceAll("Infinity", "unlimited"))];
}

function filterOf(spec: ContainerSpec): Buffer | undefined {
  if (isIsolated(spec)) return ALLOW_LIST;
  // In a user namespace, capabilities do not reach the host.
  const reachesHost =
    !hasUserNamespace(spec) &&
    spec.sandbox?.capAdd.some((name) => CAPABILITIES_NEEDING_FILTER.includes(name)) === true;
  return reachesHost ? KNOWN_CALLS : undefined;
}

/** Returns the command prefix for each runc call that starts a process of this container. */
export function confinerOf(spec: ContainerSpec): string[] {
  const filter = filterOf(spec);
  if (filter === undefined) return limiterOf(spec);
  const program = findOwnProgram("confine");
  if (program === undefined)
    throw new GodwitError("refused", "godwit-confine is not built here; run deploy/setup.sh");
  return [program, filter.toString("hex"), ...limiterOf(spec)];
}
