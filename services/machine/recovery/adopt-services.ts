/** Adjusts each service of a restored state to the containers that it has now, so that none is replaced. Pure. */

import {
  type Container,
  Rollout,
  RolloutState,
  Service,
  type State,
} from "../../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { templateChange, underRule } from "../../../scheduler/mod.ts";
import type { Findings } from "./findings.ts";

/** Returns the revision whose template the container has, and adds one if there is none. */
function revisionOf(state: State, service: Service, { createdAtMs, spec }: Container): number {
  const template = ContainerSpec.create({ ...spec, name: "", node: "" });
  const known = service.history.findLast(
    (one) =>
      one.template &&
      [one.template, underRule(state, one.template)].some(
        (made) => templateChange(made, template) === "none",
      ),
  );
  if (known !== undefined) return known.revision;
  service.lastRevision += 1;
  service.history.push({ revision: service.lastRevision, template, atMs: createdAtMs });
  return service.lastRevision;
}

/** @param changed ids of the containers whose settings are not those of the backup */
export function adoptServices(
  state: State,
  { directory, nowMs }: Findings,
  changed: ReadonlySet<string>,
  notes: string[],
): void {
  if (directory === undefined) return;
  const members = Map.groupBy(
    Object.values(state.containers).sort((a, b) => a.createdAtMs - b.createdAtMs),
    ({ service }) => service,
  );
  members.delete("");
  for (const name of new Set([...Object.keys(state.services), ...members.keys()])) {
    const [known, own = [], listed] = [state.services[name], members.get(name), directory.services.get(name)];
    if (listed === undefined && own.length === 0) {
      delete state.services[name];
      notes.push(`service ${name} was removed after the backup`);
      continue;
    }
    const service = (state.services[name] = known ?? Service.create({ spec: { name }, createdAtMs: nowMs }));
    const { spec } = service;
    const ids = new Set([...own, ...(directory.replicas.get(name) ?? [])].map(({ id }) => id));
    const replicas = [...ids].filter((id) => state.containers[id]?.retiring !== true).length;
    const newer = own.filter(({ id }) => changed.has(id));
    if (spec === undefined || (newer.length === 0 && replicas === spec.replicas)) continue;
    for (const container of newer)
      service.revision = container.serviceRevision = revisionOf(state, service, container);
    const isUniform = own.every(({ serviceRevision }) => serviceRevision === service.revision);
    if (isUniform) service.stableRevision = service.revision;
    service.spec = {
      ...spec,
      replicas,
      template: service.history.find(({ revision }) => revision === service.revision)?.template,
    };
    service.rollout = Rollout.create({
      state: isUniform ? RolloutState.DONE : RolloutState.RUNNING,
      startedAtMs: nowMs,
      endedAtMs: isUniform ? nowMs : 0,
    });
    service.version += 1;
    service.address = listed?.address || service.address;
    notes.push(
      `service ${name} now wants the containers that it has; apply its file again for its other rules`,
    );
  }
}
