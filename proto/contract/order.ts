/** Defines the order in which services and jobs start. Pure. */

import { Condition, type Dependency } from "../gen/godwit/v1/job.ts";

export const CONDITIONS = {
  started: Condition.STARTED,
  healthy: Condition.HEALTHY,
  succeeded: Condition.SUCCEEDED,
} as const;

export const conditionWord = (condition: Condition): string =>
  Object.entries(CONDITIONS).find(([, one]) => one === condition)?.[0] ?? "";

/** A service and a job may have the same name. The condition says which of them is meant. */
export const kindAwaited = ({ condition }: Pick<Dependency, "condition">): "service" | "job" =>
  condition === Condition.SUCCEEDED ? "job" : "service";

/**
 * Returns a cycle that can be reached from one of `starts`, with its first member repeated at the end. The search keeps
 * its own stack, because a chain may be as long as there are services.
 */
export function cycleFrom<T>(starts: Iterable<T>, awaitedBy: (one: T) => readonly T[]): T[] | undefined {
  const done = new Set<T>();
  const path = new Set<T>();
  const stack = Array.from(starts, (one) => ({ one, leaves: false })).reverse();
  for (let step = stack.pop(); step !== undefined; step = stack.pop()) {
    const { leaves, one } = step;
    if (leaves) {
      path.delete(one);
      done.add(one);
    } else if (path.has(one)) return [...[...path].slice([...path].indexOf(one)), one];
    else if (!done.has(one)) {
      path.add(one);
      stack.push({ one, leaves: true }, ...awaitedBy(one).map((next) => ({ one: next, leaves: false })));
    }
  }
  return undefined;
}
