/** Sorts a service's containers by what the present revision means for them. */

import type { Container, Service } from "../../proto/gen/godwit/v1/log.ts";
import { templateChange } from "../model/service-policy.ts";
import type { Cluster } from "../state/cluster.ts";
import { asMadeOfTemplate } from "../state/restored-replicas.ts";
import type { ReplicaChange } from "../../proto/settings/setting.ts";

export interface Members {
  /** Number of all containers, including those that are being removed. */
  readonly count: number;
  /** Containers that are not on their way out: `current`, `old` and `amendable` together. */
  readonly active: readonly Container[];
  /** Containers of the present revision. */
  readonly current: readonly Container[];
  /** Containers to be replaced by new ones of the present revision. */
  readonly old: readonly Container[];
  /** Containers that can take over the present revision as they are. */
  readonly amendable: readonly Container[];
  /** Containers that were told to stop and will then be removed. */
  readonly retiring: readonly Container[];
  /** Containers that are being removed. */
  readonly leaving: readonly Container[];
}

/** Whether a restart separates an earlier revision from the present one. */
const isRestartBetween = ({ history, revision }: Service, earlier: number): boolean => {
  const [from, to] = [earlier, revision].map((wanted) => history.find((one) => one.revision === wanted));
  return from?.restartRevision !== to?.restartRevision;
};

export const membersOf = ({ index, state }: Cluster, name: string, service: Service): Members => {
  const all = [...(index.ofService.get(name) ?? [])].flatMap((id) => state.containers[id] ?? []);
  const active: Container[] = [];
  const current: Container[] = [];
  const old: Container[] = [];
  const amendable: Container[] = [];
  const retiring: Container[] = [];
  const leaving: Container[] = [];
  const template = service.spec?.template;
  /** Containers of one revision all differ from the template in the same way, so each revision is compared once. */
  const changes = new Map<number, ReplicaChange>();
  for (const container of all) {
    if (container.removing) leaving.push(container);
    else if (container.retiring) retiring.push(container);
    else {
      active.push(container);
      const { serviceRevision, spec } = container;
      if (serviceRevision === service.revision) {
        current.push(container);
        continue;
      }
      let change = isRestartBetween(service, serviceRevision) ? "rolling" : changes.get(serviceRevision);
      if (change === undefined && spec !== undefined && template !== undefined)
        changes.set(
          serviceRevision,
          (change = templateChange(asMadeOfTemplate(service, serviceRevision, spec), template)),
        );
      (change === "rolling" ? old : amendable).push(container);
    }
  }
  return { count: all.length, active, current, old, amendable, retiring, leaving };
};
