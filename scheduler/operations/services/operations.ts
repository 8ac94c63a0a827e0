/** Services: sets of containers with one template, and their roll-outs. */

import { GodwitError } from "../../../shared/error.ts";
import { DEFAULT_PROJECT, projectOfSpec } from "../../../proto/contract/rights.ts";
import { encoded } from "../../../proto/encoded.ts";
import {
  Command,
  RolloutState,
  type Service,
  type ServicesApplied,
  type RestoredReplica,
} from "../../../proto/gen/godwit/v1/log.ts";
import { type FailureOutput, ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import { ContainerSpec, Networking } from "../../../proto/gen/godwit/v1/spec.ts";
import { checkCommandSize } from "../../model/command-size.ts";
import { resolveSpec } from "../../model/resolve-spec.ts";
import { checkServiceSpec } from "../../model/service-check.ts";
import { templateChange, updateRules } from "../../model/service-policy.ts";
import { command } from "../../state/command.ts";
import { disruptionsAllowed, PlannedDisruptions } from "../../plan/disruption.ts";
import { joinedChanges, planVolumes, type VolumePlan } from "../../plan/service-volumes.ts";
import { creationRefusal, holdUpOf, isOverdue, isRollingOut } from "../../plan/service-waits.ts";
import { outageOf } from "../../plan/service-outage.ts";
import { gateOf } from "../../plan/service-gate.ts";
import { nodesOfGlobal, oneOnEachNode } from "../../plan/service-global.ts";
import { hasCompleted, hasEnded } from "../../state/ended.ts";
import { membersOf } from "../../plan/service-members.ts";
import { isAvailable } from "../../state/availability.ts";
import { ownDataOf } from "../../state/own-data.ts";
import { claimsOf } from "../../state/port-claims.ts";
import { CHECKS_PORTS, portNotices, portsCheck } from "../../state/port-owners.ts";
import { presentVersion, versionKey, withVersions } from "../../state/secret-versions.ts";
import { requestCheck } from "../../state/isolation-rule.ts";
import { allow, Operations } from "../operations.ts";
import { secretsCheck } from "../../state/rules/secrets.ts";
import { claimantOf, servicesCheck } from "../../state/rules/services.ts";
import { pathsCheck, routeNotices } from "../../state/route-owners.ts";
import { sameValue } from "../../../shared/same-value.ts";
import { hasNewSetting } from "../../state/upgrade.ts";
import { withDiskQuota, withNetworking, withSecretFiles } from "../containers/completed-spec.ts";

const changeKinds = (service: Service, before: ServiceSpec, after: ServiceSpec): ServiceChangeKind[] => {
  const template =
    before.template === undefined || after.template === undefined
      ? "rolling"
      : templateChange(before.template, after.template);
  const policies = (spec: ServiceSpec): unknown => ({ ...spec, replicas: 0, template: undefined });
  const kinds: ServiceChangeKind[] = [];
  if (before.replicas !== after.replicas) kinds.push("scale");
  if (template === "in-place" || !sameValue(policies(before), policies(after))) kinds.push("in-place");
  if (template === "rolling") kinds.push("rolling");
  if (kinds.length === 0 && service.rollout?.state === RolloutState.PAUSED) kinds.push("resume");
  return kinds;
};

export interface ServiceApplication {
  readonly spec: ServiceSpec;
  /**
   * Version that the change is based on; 0 means that the service must not exist yet. Absent means any
   * version.
   */
  readonly expectedVersion?: number;
  /** Replaces its containers even if the template is the same. */
  readonly restarts?: boolean;
  /** It may take over the routes of these services, which the same application changes or removes in another step. */
  readonly siblings?: readonly string[];
  /** The files with which the replicas of a new service begin. */
  readonly restored?: readonly RestoredReplica[];
  /** The versions that a restored service gets instead of the present ones, by the `versionKey` of its backup. */
  readonly versions?: ReadonlyMap<string, number>;
}

export type ServiceChangeKind = "scale" | "in-place" | "rolling" | "resume" | "start";

export interface ServicePlan extends VolumePlan {
  readonly name: string;
  readonly action: "create" | "update" | "none";
  readonly how: readonly ServiceChangeKind[];
  /** Version before the change; 0 when the service did not exist. */
  readonly version: number;
  readonly before?: ServiceSpec;
  /** Includes the digest of its image. */
  readonly after: ServiceSpec;
}

export interface ServiceWait {
  readonly reason: string;
  /** See ServiceInfo.overdue. */
  readonly overdue: boolean;
  /** False for the waits that every roll-out has, until they are overdue. */
  readonly needsAttention: boolean;
}

export class ServiceOperations extends Operations {
  #service(name: string): Service {
    const service = this.cluster.state.services[name];
    if (service === undefined)
      throw new GodwitError("not-found", `there is no service ${name}: "godwit service ls" lists them`);
    return service;
  }

  /** Gives the template the present versions of its secrets. */
  #pinned(template: ContainerSpec, versions?: ServiceApplication["versions"]): ContainerSpec {
    return withVersions(
      template,
      (ref) => versions?.get(versionKey(ref)) ?? presentVersion(this.cluster, ref) ?? ref.version,
    );
  }

  /** While the ingress is off, Traefik's labels are only labels, so they can neither change a service nor be refused. */
  #withoutIdleLabels(spec: ServiceSpec): ServiceSpec {
    const { template } = spec;
    return template?.routing?.fromLabels && !this.cluster.state.ingress?.containerId
      ? { ...spec, template: { ...template, routing: undefined } }
      : spec;
  }

  /** Checks the service, and adds the digest of its image and the versions of its secrets as they are now. */
  #resolved({ spec, versions }: ServiceApplication): ServiceSpec {
    const given =
      spec.global && spec.template ? { ...spec, template: oneOnEachNode(spec.template, spec.name) } : spec;
    checkServiceSpec(given);
    if (hasNewSetting({ ...given.template, name: given.name })) this.requireUpgrade();
    allow(
      secretsCheck(
        this.cluster,
        given.template && withVersions(given.template, (ref) => versions?.get(versionKey(ref))),
      ),
    );
    const image = this.cluster.state.images[given.template?.image ?? ""];
    if (image === undefined)
      throw new GodwitError(
        "not-found",
        `there is no image ${given.template?.image ?? ""}, which the service ${given.name} needs: import it first ("godwit image import")`,
      );
    const templateOf = (withSandbox: boolean): ContainerSpec =>
      this.#pinned(
        resolveSpec(ContainerSpec.fromPartial(given.template ?? {}), image, withSandbox),
        versions,
      );
    const before = this.cluster.state.services[given.name]?.spec?.template;
    const asBefore = templateOf(before?.sandbox !== undefined);
    if (asBefore.limits !== undefined) {
      asBefore.limits.diskEnforced ??= before?.limits?.diskEnforced;
      asBefore.limits.diskOnXfs ??= before?.limits?.diskOnXfs;
    }
    if (before?.networking !== undefined) asBefore.networking ??= Networking.create();
    const { bound, version } = before?.secrets[0] ?? {};
    asBefore.secrets = asBefore.secrets.map((one) => ({ ...one, bound, version: version && one.version }));
    // Containers are never replaced only because the cluster was upgraded since the file was last applied.
    const isKept = before !== undefined && templateChange(before, asBefore) !== "rolling";
    const template = isKept
      ? asBefore
      : withDiskQuota(withNetworking(withSecretFiles(templateOf(true))), this.cluster);
    allow(requestCheck(this.cluster, template));
    const resolved = ServiceSpec.fromPartial({ ...given, template });
    return given.global ? { ...resolved, replicas: nodesOfGlobal(this.cluster, resolved).size } : resolved;
  }

  #changes(applications: readonly ServiceApplication[]): ServicePlan[] {
    return applications.map((application) => {
      const spec = this.#withoutIdleLabels(application.spec);
      const after = this.#resolved({ ...application, spec });
      const service = this.cluster.state.services[spec.name];
      const ofVolumes = planVolumes(this.cluster, service?.spec, after);
      if (service?.spec === undefined)
        return { name: spec.name, action: "create", how: [], version: 0, after, ...ofVolumes };
      if (service.removing)
        throw new GodwitError(
          "refused",
          `the service ${spec.name} is being removed: try again when it is gone`,
        );
      const before = structuredClone(service.spec);
      const how = changeKinds(service, before, after);
      if (application.restarts === true && !how.includes("rolling")) how.push("rolling");
      const mayStart = after.likeCompose === true && after.replicas > 0 && !how.includes("rolling");
      if (mayStart && membersOf(this.cluster, spec.name, service).active.some(hasEnded)) how.push("start");
      const action = how.length === 0 ? "none" : "update";
      return { name: spec.name, action, how, version: service.version, before, after, ...ofVolumes };
    });
  }

  /** Returns the plans and the command that carries them out, or throws what the log would reject it with now. */
  #application(applications: readonly ServiceApplication[]): {
    plans: ServicePlan[];
    applied: ServicesApplied;
  } {
    const plans = this.#changes(applications);
    const services = plans.flatMap(({ action, after, how, version, volumes }, at) => {
      const expectedVersion = applications[at]?.expectedVersion ?? version;
      const replicas = [...(applications[at]?.restored ?? [])];
      const restored = { templateDigest: after.template?.imageDigest ?? "", list: replicas };
      const restarts = applications[at]?.restarts === true && action === "update";
      const again = {
        ...(restarts && { restarts }),
        ...((restarts || how.includes("start")) && { revives: true }),
      };
      // An unchanged service is checked too if another version is expected: somebody may have
      // changed it since the caller looked.
      return action === "none" && volumes.length === 0 && expectedVersion === version
        ? []
        : [{ spec: after, expectedVersion, ...again, ...(replicas.length > 0 && { restored }) }];
    });
    const list = joinedChanges(plans.flatMap(({ volumes }) => volumes));
    const yielding = [...new Set(applications.flatMap(({ siblings = [] }) => siblings))];
    // A port may pass from one of these services to another, so what counts among them is who names it afterwards.
    const publishing = new Set(this.cluster.index.ports.claims.values().map(({ publisher }) => publisher.id));
    const solePorts = {
      yielding: [...new Set([...yielding, ...plans.map(({ name }) => name)])].filter((name) =>
        publishing.has(name),
      ),
    };
    const applied = { services, ...(list.length > 0 && { volumes: { list } }), checksPorts: true, solePorts };
    // Skip the check on a retry, which would conflict with the versions that its first attempt raised.
    if (services.length > 0 && !this.isRequestDone) {
      checkCommandSize(encoded(Command, command("servicesApplied", applied)));
      allow(servicesCheck(this.cluster, applied));
      const alongside = plans.flatMap(({ after, name }) =>
        claimsOf({ kind: "service", id: name }, after.template),
      );
      for (const { after, name } of plans)
        allow(
          portsCheck(this.cluster, { kind: "service", id: name }, after.template, { solePorts, alongside }),
        );
      allow(
        pathsCheck(
          this.cluster,
          plans.map(({ after }) => claimantOf(after)),
          yielding,
        ),
      );
    }
    for (const [at, plan] of plans.entries()) {
      const { after, name, notices } = plan;
      const said = [
        ...portNotices(this.cluster, { kind: "service", id: name }, after.template),
        ...routeNotices(this.cluster, applications[at]?.spec.template),
        ...this.#holdUp(plan),
      ];
      notices.push(...said.map((notice) => `${name}: ${notice}`));
    }
    return { plans, applied };
  }

  /** Says why a roll-out that begins with one more container will have to wait. It is not refused, as room may come. */
  #holdUp({ after, before, how, name }: ServicePlan): string[] {
    const isSurge = how.includes("rolling") && updateRules(after).startFirst && after.replicas > 0;
    const grows = after.replicas > (before?.replicas ?? 0) && !how.includes("rolling");
    const refusal = isSurge || grows ? creationRefusal(this.cluster, name, after.template) : undefined;
    return refusal === undefined ? [] : [`no container can be made now: ${refusal}`];
  }

  /** Returns what `apply` would change. Throws what `apply` would throw. */
  plan(applications: readonly ServiceApplication[]): ServicePlan[] {
    return this.#application(applications).plans;
  }

  /** Whether applying the specification would replace the service's containers. */
  replaces(spec: ServiceSpec): boolean {
    return this.#changes([{ spec }]).some(({ how }) => how.includes("rolling"));
  }

  /** Applies all of them or none. */
  async apply(applications: readonly ServiceApplication[]): Promise<ServicePlan[]> {
    const { applied, plans } = this.#application(applications);
    if (applied.services.length > 0) await this.propose(command("servicesApplied", applied));
    return plans;
  }

  async scale(name: string, replicas: number): Promise<void> {
    if (this.#service(name).spec?.global)
      throw new GodwitError("refused", `${name} has one container on each node, and cannot be scaled`);
    await this.propose(command("serviceScaled", { name, replicas }));
  }

  /** Revision 0 means the last one before the present one that has not failed. */
  async rollBack(name: string, revision: number): Promise<void> {
    const service = this.#service(name);
    // After a rollback there may be no earlier revision left, so a repeated request must not look for one.
    if (this.isRequestDone) return;
    // Skip revisions with the current template, because a rollback to one of them would change nothing.
    const isRepeated = (template: ContainerSpec | undefined): boolean =>
      service.spec?.likeCompose === true && sameValue(template, service.spec.template);
    const earlier = service.history.filter(
      (one) => one.revision < service.revision && !isRepeated(one.template),
    );
    const to = revision || earlier.findLast(({ failure, recovered }) => !failure || recovered)?.revision;
    if (to === undefined) {
      const rest = earlier.length === 0 ? "" : " that has not failed: choose one with --to";
      throw new GodwitError("refused", `the service ${name} has no earlier revision${rest}`);
    }
    // The log checks the ports only once all schedulers are upgraded.
    const template = service.history.find((one) => one.revision === to)?.template;
    allow(portsCheck(this.cluster, { kind: "service", id: name }, template));
    const present = service.spec?.template;
    if (template && present && templateChange(present, template) === "rolling")
      this.#checkMountsData(`revision ${to} of ${name}`, template);
    await this.propose(command("serviceRolledBack", { name, revision: to, ...CHECKS_PORTS }));
  }

  /** Refuses to replace containers by those of a template from before version 0.5, which would begin without their data. */
  #checkMountsData(what: string, template: ContainerSpec): void {
    const [path] = ownDataOf(this.cluster, template);
    if (path !== undefined)
      throw new GodwitError(
        "refused",
        `${what} has no volume at ${path}, where its image keeps data, so new containers would begin empty: apply a file that mounts a volume there, or a tmpfs if those files are temporary`,
      );
  }

  /** Makes a revision that replaces all containers, and has the present secrets. */
  async restart(name: string): Promise<void> {
    const { spec, version } = this.#service(name);
    if (this.isRequestDone || spec?.template === undefined) return;
    this.#checkMountsData(name, spec.template);
    const template = this.#pinned(spec.template);
    const services = [{ spec: { ...spec, template }, expectedVersion: version, restarts: true }];
    await this.propose(command("servicesApplied", { services }));
  }

  /** Lists the failed containers whose last lines of output have yet to be stored. */
  awaitedOutputs(): { name: string; containerId: string }[] {
    return [...this.cluster.unsettled].flatMap((name) =>
      (this.cluster.state.services[name]?.history ?? []).flatMap(({ awaitedContainer: containerId }) =>
        containerId === undefined ? [] : { name, containerId },
      ),
    );
  }

  async keepOutput(name: string, containerId: string, output: FailureOutput): Promise<void> {
    await this.record(command("serviceOutputKept", { name, containerId, output }));
  }

  /** Resolves when the removal is recorded; the service is gone once its containers are. */
  async remove(name: string, dependents: string[] = []): Promise<void> {
    this.#service(name);
    await this.propose(
      command("serviceRemoveRequested", {
        name,
        ...(dependents.length > 0 && { dependents: { services: dependents } }),
      }),
    );
  }

  /** Ids of the service's containers, including those that are being removed. */
  containersOf(name: string): readonly string[] {
    return [...(this.cluster.index.ofService.get(name) ?? [])];
  }

  /** Number of further containers of the service that may be made unavailable now. */
  disruptionsAllowed(name: string): number {
    const planned = new PlannedDisruptions(this.cluster);
    return Math.min(disruptionsAllowed(this.cluster, planned, name), planned.availableOf(name).size);
  }

  /** Says what the service waits for, apart from its new containers coming up. */
  waitOf(name: string): ServiceWait | undefined {
    const { cluster } = this;
    const service = cluster.state.services[name];
    if (service === undefined) return undefined;
    const gate = gateOf(cluster, service);
    if (gate !== undefined)
      return { reason: gate.reason, overdue: false, needsAttention: gate.outlook !== "coming" };
    const members = membersOf(cluster, name, service);
    const holdUp = holdUpOf(cluster, service, members);
    if (holdUp === undefined) return undefined;
    const { isOfRevision, reason } = holdUp;
    // If the revision itself causes the wait, the planner ends the roll-out.
    const mayLast = !isOfRevision && isRollingOut(service) && !service.removing;
    const clock = {
      leaderSinceMs: this.context.reports()?.leaderSinceMs ?? Infinity,
      nowMs: this.context.nowMs(),
    };
    const overdue = mayLast && isOverdue(service, members, clock);
    return { reason, overdue, needsAttention: overdue || !mayLast };
  }

  /** Warns of services that have no replica, or wait for something that an operator has to mend. */
  warnings(explained?: ReadonlySet<string>): { projects: string[]; text: string }[] {
    const { cluster } = this;
    return Object.keys(cluster.state.services)
      .filter((name) => !explained?.has(name))
      .sort()
      .flatMap((name) => {
        const wait = cluster.unsettled.has(name) ? this.waitOf(name) : undefined;
        const outage = outageOf(cluster, name, this.context.nowMs());
        const project = projectOfSpec(cluster.state.services[name]?.spec?.template);
        return [
          ...(wait?.needsAttention === true ? [`service ${name} is waiting: ${wait.reason}`] : []),
          ...(outage === undefined
            ? []
            : [`service ${name} has no available replica${outage && `: ${outage}`}`]),
        ].map((text) => ({ projects: [project ?? DEFAULT_PROJECT], text }));
      });
  }

  hasCompleted(containerId: string): boolean {
    const container = this.cluster.state.containers[containerId];
    return container !== undefined && hasCompleted(this.cluster, container);
  }

  /** Whether the container does its work, as far as the log knows, and is meant to continue. */
  isAvailable(containerId: string): boolean {
    const container = this.cluster.state.containers[containerId];
    return container !== undefined && isAvailable(this.cluster, container);
  }
}
