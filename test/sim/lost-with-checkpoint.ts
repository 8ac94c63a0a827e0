/**
 * Plays one more scene in a cluster that has settled: the host of a container with a checkpoint is lost, and comes back. In
 * seeds with sleep, the container sleeps. The random faults almost never bring that about.
 */

import { AllocationState } from "../../proto/gen/godwit/v1/log.ts";
import { FailoverPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import type { SimCluster } from "./cluster.ts";
import type { Operator } from "./operator.ts";
import { POWER_OFFSET } from "./seed-kind.ts";
import { silent } from "./silent.ts";

const STEP_MS = 3_000;
/** After this many leases, the host is lost and fenced. */
const OFF_LEASES = 6;

/** Returns whether anything has happened. */
export async function loseWithCheckpoint(
  cluster: SimCluster,
  operator: Operator,
  seed: number,
): Promise<boolean> {
  const { referee, world } = cluster;
  const random = world.random.fork("lost sleeper");
  // In seeds of the kind "outage", nothing happens to the hosts.
  if (cluster.kind === "outage") return false;
  if (cluster.hasSleep ? !random.chance(0.2) : seed >= POWER_OFFSET || seed % 10 !== 7) return false;
  const { allocation, id = "" } =
    random.maybe(
      Object.values(referee.state.containers).filter(
        (one) =>
          one.allocation?.state === AllocationState.RUNNING &&
          one.spec?.failover === FailoverPolicy.UNSPECIFIED,
      ),
    ) ?? {};
  const machine = cluster.kernel.machines.get(allocation?.node ?? "");
  if (machine === undefined) return false;
  operator.ask("checkpoint", () => silent((scheduler) => scheduler.checkpoints.create(id)));
  await world.runUntil(world.nowMs + STEP_MS);
  if (cluster.hasSleep)
    operator.ask("sleep", () => silent((scheduler) => scheduler.sleep.request(id, false)));
  await world.runUntil(world.nowMs + STEP_MS);
  cluster.powerOff(machine);
  await world.runUntil(world.nowMs + OFF_LEASES * cluster.leaseMs);
  cluster.powerOn(machine, false);
  return true;
}
