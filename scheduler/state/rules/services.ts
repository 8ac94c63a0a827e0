/** Commands about services as a whole; those about their containers are in container-commands.ts. */

import { projectOfSpec } from "../../../proto/contract/rights.ts";
import {
  RolloutState,
  type Rollout,
  type Service,
  type ServiceApplied,
  type ServiceRemoved,
  type ServiceRemoveRequested,
  type ServiceRolledBack,
  type ServiceRolloutEnded,
  type ServicesApplied,
  type ServiceScaled,
} from "../../../proto/gen/godwit/v1/log.ts";
import type { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { checkServiceSpec } from "../../model/service-check.ts";
import { templateChange, updateRules } from "../../model/service-policy.ts";
import { giveServiceAddress, networksCheck } from "../addresses.ts";
import { imageOf } from "../image-of.ts";
import { dropUnusedReplaced } from "./images.ts";
import { makeVolumeChange, volumeChangeCheck } from "./volumes.ts";
import { reindexService, type Cluster } from "../cluster.ts";
import { disown } from "../ownership.ts";
import { cycleCheck, isGated } from "../order.ts";
import { claimKey, claimsOf, type PortClaim } from "../port-claims.ts";
import { portsCheck } from "../port-owners.ts";
import { outcomeOf, reject, type ApplyContext, type Outcome } from "../rejection.ts";
import { adoptRestored, restoredCheck } from "../restored-replicas.ts";
import { dropUnneededVersions, refsOf } from "../secret-versions.ts";
import { isolationCheck } from "../isolation-rule.ts";
import { secretsCheck } from "./secrets.ts";
import { recordFailure } from "./service-failures.ts";
import { type Claimant, hostsCheck, routesCheck } from "../route-owners.ts";
import { sameValue } from "../../../shared/same-value.ts";

/** Number of revisions that are kept, so that a service can be rolled back to them. */
const MAX_HISTORY = 10;
/**
 * Largest number of services. All services and their templates have to fit into a log snapshot and its messages;
 * this limit is far beyond what people write.
 */
const MAX_SERVICES = 10_000;

const missing = (name: string): Outcome =>
  reject("not-found", `there is no service ${name}: "godwit service ls" lists them`);

const rollout = (state: RolloutState, atMs: number, rest: Partial<Rollout> = {}): Rollout => ({
  state,
  startedAtMs: atMs,
  endedAtMs: 0,
  failure: "",
  failedRevision: 0,
  ...rest,
});

/** Changes an existing service, and drops images and secrets that only its former revisions needed. */
const change = (cluster: Cluster, service: Service, how: () => void): void => {
  const name = service.spec?.name ?? "";
  const digests = service.history.map(({ template }) => template?.imageDigest ?? "");
  const projects = service.history.flatMap(({ template }) => refsOf(template)[0]?.project ?? []);
  reindexService(cluster, name, how);
  for (const project of new Set(projects)) dropUnneededVersions(cluster, project);
  for (const digest of new Set(digests)) dropUnusedReplaced(cluster, digest);
};

const addRevision = (service: Service, template: ContainerSpec, atMs: number, restarts: boolean): void => {
  const before = service.history.find(({ revision }) => revision === service.revision);
  service.revision = service.lastRevision += 1;
  const restartRevision = restarts ? service.revision : before?.restartRevision;
  service.history.push({
    revision: service.revision,
    template,
    atMs,
    ...(restartRevision && { restartRevision }),
  });
  while (service.history.length > MAX_HISTORY) {
    const oldest = service.history.findIndex(
      ({ revision }) => revision !== service.revision && revision !== service.stableRevision,
    );
    service.history.splice(oldest, 1);
  }
};

/** Templates without secret versions are not checked, because existing log entries may name secrets that were gone. */
const versionsCheck = (cluster: Cluster, template: ContainerSpec): Outcome =>
  template.secrets[0]?.version === undefined ? undefined : secretsCheck(cluster, template);

/** Returns why the specification cannot be applied, or undefined; changes nothing. */
const applicationCheck = (cluster: Cluster, { spec, expectedVersion }: ServiceApplied): Outcome => {
  if (spec === undefined) return reject("invalid", "no service specification given");
  const invalid = outcomeOf(() => checkServiceSpec(spec));
  if (invalid !== undefined) return invalid;
  const { name, template } = spec;
  const service = cluster.state.services[name];
  if (service?.removing === true) return reject("refused", `the service ${name} is being removed`);
  const version = service?.version ?? 0;
  if (version !== expectedVersion)
    return reject(
      "refused",
      service === undefined
        ? `the service ${name} was just removed by somebody else: check "godwit diff" and apply again`
        : `the service ${name} was just changed by somebody else (version ${version}, not ${expectedVersion}): check "godwit diff" and apply again`,
    );
  if (template === undefined || imageOf(cluster, template) === undefined)
    return reject("not-found", `there is no image ${template?.image ?? ""}: "godwit image ls" lists them`);
  return (
    networksCheck(cluster, template) ?? versionsCheck(cluster, template) ?? isolationCheck(cluster, template)
  );
};

/** Applies a specification to an existing service. */
const update = (
  cluster: Cluster,
  service: Service,
  spec: ServiceSpec,
  atMs: number,
  { restarts = false, revives = false }: ServiceApplied,
): void => {
  const { template } = spec;
  const before = service.spec?.template;
  if (template === undefined || before === undefined) return;
  change(cluster, service, () => {
    const isNew = restarts || revives || templateChange(before, template) !== "none";
    const isStuck = service.rollout?.state === RolloutState.PAUSED;
    if (!isNew && !isStuck && service.spec !== undefined && sameValue(service.spec, spec)) return;
    // A restart waits for the service's dependencies only if the revision that it repeats is still waiting for them.
    if (restarts && !revives && spec.after.length > 0 && !isGated(service))
      service.clearedRevision = service.lastRevision + 1;
    service.spec = spec;
    service.version += 1;
    if (isNew) addRevision(service, template, atMs, restarts);
    // Applying a service restarts its paused roll-out: somebody has looked at it and wants it to continue.
    if (isNew || isStuck) service.rollout = rollout(RolloutState.RUNNING, atMs);
  });
};

const create = (cluster: Cluster, spec: ServiceSpec, atMs: number): void => {
  const { name, template } = spec;
  if (template === undefined) return;
  reindexService(cluster, name, () => {
    cluster.state.services[name] = {
      spec,
      version: 1,
      revision: 1,
      lastRevision: 1,
      stableRevision: 0,
      history: [{ revision: 1, template, atMs }],
      rollout: rollout(RolloutState.RUNNING, atMs),
      removing: false,
      createdAtMs: atMs,
    };
  });
};

export const claimantOf = ({ name, template }: ServiceSpec): Claimant => ({
  kind: "service",
  id: name,
  spec: template,
});

/** Returns why `servicesApplied` would be rejected; undefined means that it would take effect. */
export const servicesCheck = (
  cluster: Cluster,
  { checksPorts, services, solePorts, volumes }: ServicesApplied,
): Outcome => {
  if (services.length === 0) return reject("invalid", "no service given");
  const names = new Set<string>();
  const claims: PortClaim[] = [];
  for (const one of services) {
    const { name = "", template } = one.spec ?? {};
    const publisher = { kind: "service", id: name } as const;
    const refused =
      applicationCheck(cluster, one) ??
      restoredCheck(cluster, one) ??
      (checksPorts ? portsCheck(cluster, publisher, template, { solePorts, alongside: claims }) : undefined);
    if (refused !== undefined) return refused;
    if (names.has(name)) return reject("invalid", `the service ${name} is given twice`);
    names.add(name);
    claims.push(
      ...claimsOf(publisher, template).filter((claim) => !cluster.index.ports.claims.has(claimKey(claim))),
    );
  }
  const taken = hostsCheck(
    cluster,
    services.flatMap(({ spec }) => (spec ? claimantOf(spec) : [])),
  );
  if (taken !== undefined) return taken;
  const cycle = cycleCheck(
    cluster,
    "service",
    services.flatMap(({ spec }) => spec ?? []),
  );
  if (cycle !== undefined) return cycle;
  const added = services.filter(({ spec }) => cluster.state.services[spec?.name ?? ""] === undefined);
  if (Object.keys(cluster.state.services).length + added.length > MAX_SERVICES)
    return reject("exhausted", `a cluster can have at most ${MAX_SERVICES} services`);
  const changes = volumes?.list ?? [];
  for (const [at, one] of changes.entries()) {
    const refused = volumeChangeCheck(cluster, one, changes.slice(0, at));
    if (refused !== undefined)
      return reject(refused.code, `cannot change the volume ${one.name}: ${refused.message}`);
  }
  return undefined;
};

export const servicesApplied = (
  cluster: Cluster,
  applied: ServicesApplied,
  { atMs }: ApplyContext,
): Outcome => {
  const { services, volumes } = applied;
  const refused = servicesCheck(cluster, applied);
  if (refused !== undefined) return refused;
  for (const one of volumes?.list ?? []) makeVolumeChange(cluster, one, atMs);
  for (const one of services) {
    const { restored, spec } = one;
    if (spec === undefined) continue;
    const service = cluster.state.services[spec.name];
    if (service === undefined) create(cluster, spec, atMs);
    else update(cluster, service, spec, atMs, one);
    if (restored !== undefined) adoptRestored(cluster, spec.name, restored);
    giveServiceAddress(cluster, spec.name);
  }
  return undefined;
};

export const serviceScaled = (cluster: Cluster, { name, replicas }: ServiceScaled): Outcome => {
  const service = cluster.state.services[name];
  if (service?.spec === undefined) return missing(name);
  if (service.removing) return reject("refused", `the service ${name} is being removed`);
  const spec: ServiceSpec = { ...service.spec, replicas };
  const invalid = outcomeOf(() => checkServiceSpec(spec));
  if (invalid !== undefined) return invalid;
  if (service.spec.replicas === replicas) return undefined;
  change(cluster, service, () => {
    service.spec = spec;
    service.version += 1;
  });
  return undefined;
};

/** Returns the service to the template of an earlier revision. */
const goBack = (service: Service, revision: number, template: ContainerSpec, next: Rollout): void => {
  if (service.spec !== undefined) service.spec = { ...service.spec, template };
  service.revision = revision;
  service.version += 1;
  service.rollout = next;
};

export const serviceRolledBack = (
  cluster: Cluster,
  { checksPorts, name, revision, solePorts }: ServiceRolledBack,
  { atMs }: ApplyContext,
): Outcome => {
  const service = cluster.state.services[name];
  if (service === undefined) return missing(name);
  if (service.removing) return reject("refused", `the service ${name} is being removed`);
  if (service.revision === revision)
    return reject("refused", `the service ${name} is at revision ${revision} already`);
  const template = service.history.find((one) => one.revision === revision)?.template;
  if (template === undefined)
    return reject(
      "not-found",
      `the service ${name} has no revision ${revision}: "godwit service history ${name}" lists those that it can return to`,
    );
  if (imageOf(cluster, template) === undefined)
    return reject(
      "not-found",
      `the image ${template.image} of revision ${revision} of ${name} no longer exists: import it again, then apply`,
    );
  const refused =
    versionsCheck(cluster, template) ??
    isolationCheck(cluster, template) ??
    routesCheck(cluster, { kind: "service", id: name, spec: template }) ??
    (checksPorts ? portsCheck(cluster, { kind: "service", id: name }, template, { solePorts }) : undefined);
  if (refused !== undefined) return refused;
  change(cluster, service, () => goBack(service, revision, template, rollout(RolloutState.RUNNING, atMs)));
  return undefined;
};

/** With `likeCompose`, do not roll back if no container was replaced, or if that would unmount a new writable volume. */
const mayReturnTo = (stable: ContainerSpec, { likeCompose, template = stable }: ServiceSpec): boolean =>
  likeCompose !== true ||
  (templateChange(stable, template) === "rolling" &&
    template.volumes.every(
      ({ name, readOnly }) => readOnly || stable.volumes.some((one) => one.name === name),
    ));

export const serviceRolloutEnded = (
  cluster: Cluster,
  { failedContainer, failure, name, pauses, revision }: ServiceRolloutEnded,
  { atMs }: ApplyContext,
): Outcome => {
  const service = cluster.state.services[name];
  const current = service?.rollout;
  if (service?.spec === undefined || current === undefined) return missing(name);
  if (service.revision !== revision)
    return reject("refused", `the service ${name} is at revision ${service.revision} now`);
  const { state } = current;
  if (state === RolloutState.DONE || state === RolloutState.ROLLED_BACK)
    return reject("refused", `the roll-out of ${name} has ended already`);
  if (failure === "") {
    change(cluster, service, () => {
      const isBack = state === RolloutState.ROLLING_BACK;
      service.stableRevision = revision;
      const succeeded = service.history.find((one) => one.revision === revision);
      if (succeeded?.failure !== undefined) succeeded.recovered = true;
      service.rollout = {
        ...current,
        state: isBack ? RolloutState.ROLLED_BACK : RolloutState.DONE,
        failure: isBack ? current.failure : "",
        endedAtMs: atMs,
      };
    });
    return undefined;
  }
  if (state === RolloutState.PAUSED) return reject("refused", `the roll-out of ${name} is paused already`);
  const stable = service.history.find((one) => one.revision === service.stableRevision);
  const isRolledBack =
    state === RolloutState.RUNNING &&
    updateRules(service.spec).rollsBack &&
    pauses !== true &&
    stable?.template !== undefined &&
    stable.revision !== revision &&
    mayReturnTo(stable.template, service.spec) &&
    isolationCheck(cluster, stable.template) === undefined &&
    imageOf(cluster, stable.template) !== undefined;
  if (failedContainer !== undefined) recordFailure(cluster, service, failure, failedContainer, atMs);
  change(cluster, service, () => {
    if (isRolledBack && stable?.template !== undefined)
      goBack(
        service,
        stable.revision,
        stable.template,
        rollout(RolloutState.ROLLING_BACK, atMs, { failure, failedRevision: revision }),
      );
    else
      service.rollout = {
        ...current,
        state: RolloutState.PAUSED,
        // The reason for the roll-back comes first, because that is what somebody has to repair.
        failure: current.failure === "" ? failure : `${current.failure}; and going back: ${failure}`,
        failedRevision: current.failedRevision || revision,
        endedAtMs: atMs,
      };
  });
  return undefined;
};

export const serviceRemoveRequested = (
  cluster: Cluster,
  { dependents, name }: ServiceRemoveRequested,
): Outcome => {
  const service = cluster.state.services[name];
  if (service === undefined) return missing(name);
  if (service.removing) return undefined;
  change(cluster, service, () => {
    service.removing = true;
    if (dependents !== undefined) service.dependents = dependents;
    service.version += 1;
  });
  return undefined;
};

export const serviceRemoved = (cluster: Cluster, { name }: ServiceRemoved): Outcome => {
  const service = cluster.state.services[name];
  if (service === undefined) return missing(name);
  if (!service.removing) return reject("refused", `nobody asked to remove the service ${name}`);
  if (cluster.index.ofService.has(name)) return reject("refused", `the service ${name} still has containers`);
  change(cluster, service, () => {
    delete cluster.state.services[name];
  });
  cluster.unsettled.delete(name);
  const mounts = service.history.flatMap(({ template }) => template?.volumes ?? []);
  disown(cluster, projectOfSpec(service.spec?.template), { kind: "service", name }, mounts);
  return undefined;
};
