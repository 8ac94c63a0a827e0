/** Orders the removal of services: each stops after those that depend on it, also through a job. Pure. */

import { partKey } from "../../../proto/contract/applications.ts";
import { kindAwaited } from "../../../proto/contract/order.ts";
import type { ApplicationPart } from "../../../proto/gen/godwit/v1/application.ts";
import type { DeepReadonlyState } from "../../../scheduler/mod.ts";

/** Maps each service among the parts to its dependents among them, which come earlier in the map. */
export function stopOrder(
  state: DeepReadonlyState,
  parts: readonly ApplicationPart[],
): Map<string, string[]> {
  const services = parts.filter(({ kind }) => kind === "service");
  const dependents = new Map(services.map(({ name }): [string, string[]] => [name, []]));
  for (const service of services) {
    const reached = new Map([[partKey(service), service]]);
    for (const part of reached.values()) {
      if (part !== service && part.kind === "service") dependents.get(part.name)?.push(service.name);
      for (const one of (part.kind === "job" ? state.jobs : state.services)[part.name]?.spec?.after ?? []) {
        const awaited = { kind: kindAwaited(one), name: one.name };
        reached.set(partKey(awaited), awaited);
      }
    }
  }
  return new Map([...dependents].sort(([, a], [, b]) => a.length - b.length));
}
