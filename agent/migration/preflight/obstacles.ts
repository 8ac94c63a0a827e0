/** Refuses a container that has opened something that CRIU cannot dump, so that nothing is measured or copied in vain. */

import { GodwitError } from "../../../shared/error.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import { inspect } from "./inspect.ts";

export async function refuseObstacles(
  { cgroup, watchedPaths }: ContainerRuntime,
  { volumes }: ContainerSpec,
  initPid: number,
): Promise<void> {
  const { blockers } = await inspect({ initPid, pids: cgroup.processes(), watchedPaths, volumes });
  if (blockers[0] !== undefined) throw new GodwitError("refused", blockers[0].reason);
}
