/** Orders the removal of services: each stops after those that depend on it, also through a job. Pure. */

import { componentKey } from "../../../proto/contract/applications.ts";
import { kindAwaited } from "../../../proto/contract/order.ts";
import type { ApplicationPart } from "../../../proto/gen/godwit/v1/application.ts";
import type { DeepReadonlyState } from "../../../scheduler/mod.ts";

/** Maps each service among the components to its dependents among them, which come earlier in the map. */
export function stopOrder(
  state: DeepReadonlyState,
  components: readonly ApplicationPart[],
): Map<string, string[]> {
  const services = components.filter(({ kind }) => kind === "service");
  const dependents = new Map(services.map(({ name }): [string, string[]] => [name, []]));
  for (const service of services) {
    const reached = new Map([[componentKey(service), service]]);
    for (const component of reached.values()) {
      if (component !== service && component.kind === "service")
        dependents.get(component.name)?.push(service.name);
      for (const one of (component.kind === "job" ? state.jobs : state.services)[component.name]?.spec
        ?.after ?? []) {
        const awaited = { kind: kindAwaited(one), name: one.name };
        reached.set(componentKey(awaited), awaited);
      }
    }
  }
  return new Map([...dependents].sort(([, a], [, b]) => a.length - b.length));
}
