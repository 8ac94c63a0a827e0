/** The events of services. */

import { RolloutState } from "../../../proto/gen/godwit/v1/log.ts";
import { updateRules } from "../../model/service-policy.ts";
import { containerName, event, type Events } from "../event.ts";
import { volumeChangedEvent } from "../volumes/events.ts";

export const events: Events = {
  servicesApplied: ({ services, volumes }, { state }) => [
    ...services.map(({ spec }) => {
      const name = spec?.name ?? "";
      const kind = state.services[name] === undefined ? "service.created" : "service.changed";
      return event(kind, name, `${spec?.replicas ?? 0} × ${spec?.template?.image ?? ""}`);
    }),
    ...(volumes?.list ?? []).map(volumeChangedEvent),
  ],
  serviceScaled: ({ name, replicas }, { state }) =>
    event("service.scaled", name, `from ${state.services[name]?.spec?.replicas ?? 0} to ${replicas}`),
  serviceRolledBack: ({ name, revision }) => event("service.rolled-back", name, `to revision ${revision}`),
  serviceRolloutEnded({ failure, name, revision }, { state }) {
    const service = state.services[name];
    const isBack = service?.rollout?.state === RolloutState.ROLLING_BACK;
    if (failure === "")
      return event("service.rolled-out", name, `revision ${revision}${isBack ? ", rolled back" : ""}`);
    const stable = service?.stableRevision ?? 0;
    const goesBack =
      !isBack && stable !== 0 && stable !== revision && service?.spec !== undefined
        ? updateRules(service.spec).rollsBack
        : false;
    const then = goesBack ? `rolling back to revision ${stable}` : "the roll-out stops";
    return event("service.failed", name, `revision ${revision}: ${failure}; ${then}`);
  },
  serviceRemoveRequested: ({ name }) => event("service.removing", name),
  serviceRemoved: ({ name }) => event("service.removed", name),
  serviceContainerCreated: ({ name, service }) =>
    event("container.created", name, `for the service ${service}`),
  serviceContainerRetired({ id }, cluster) {
    const { service = "" } = cluster.state.containers[id] ?? {};
    return event("container.retired", containerName(cluster, id), `by its service ${service}`);
  },
};
