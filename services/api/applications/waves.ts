/**
 * Orders the requests for an application's jobs and services. The scheduler judges a dependency by what the log has at
 * that moment. So a job must be in the log before the service that waits for it, and the other way round, or the old
 * revision would count. Pure.
 */

import { componentKey } from "../../../proto/contract/applications.ts";
import { cycleFrom, kindAwaited } from "../../../proto/contract/order.ts";
import type { Wanted } from "../components/wanted.ts";

/** The jobs of a wave are applied before its services. */
type Wave = Pick<Wanted, "jobs" | "services">;
type Workload = Wave["jobs" | "services"][number];

export function wavesOf({ jobs, services }: Wave): { list: Wave[] } | { cycle: Workload[] } {
  const byKey = new Map([...jobs, ...services].map((one) => [componentKey(one), one]));
  const awaitedBy = ({ spec }: Workload): Workload[] =>
    spec.after.flatMap((one) => byKey.get(componentKey({ kind: kindAwaited(one), name: one.name })) ?? []);
  const cycle = cycleFrom(byKey.values(), awaitedBy);
  if (cycle !== undefined) return { cycle };
  const numbers = new Map<Workload, number>();
  function numberOf(component: Workload): number {
    const after = (other: Workload): number =>
      numberOf(other) + Number(component.kind === "job" && other.kind === "service");
    const number = numbers.get(component) ?? Math.max(0, ...awaitedBy(component).map(after));
    numbers.set(component, number);
    return number;
  }
  const length = Math.max(0, ...byKey.values().map(numberOf)) + 1;
  const list = Array.from({ length }, (_, at) => ({
    jobs: jobs.filter((one) => numberOf(one) === at),
    services: services.filter((one) => numberOf(one) === at),
  }));
  return { list };
}
