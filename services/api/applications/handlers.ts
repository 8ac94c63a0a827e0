/** Handles the API's calls about applications. */

import { createHash } from "node:crypto";
import {
  applicationKey,
  isBind,
  isChange,
  COMPONENT_KINDS,
  componentKey,
  componentsWithout,
} from "../../../proto/contract/applications.ts";
import type {
  ApplicationPlan,
  ApplicationRequest,
  ApplyApplicationRequest,
} from "../../../proto/gen/godwit/v1/api.ts";
import type {
  ApplicationInfo,
  ApplicationPart,
  ApplicationPartInfo,
  ApplicationRef,
  ListApplicationsResponse,
  PruneApplicationRequest,
  PruneApplicationResponse,
} from "../../../proto/gen/godwit/v1/application.ts";
import { RolloutState } from "../../../proto/gen/godwit/v1/log.ts";
import { type DeepReadonlyState, type Scheduler } from "../../../scheduler/mod.ts";
import { GodwitError, isErrorCode } from "../../../shared/error.ts";
import { type Handlers, inProject } from "../access/policy.ts";
import { demand, may } from "../access/scope.ts";
import { withAnonymousVolumes } from "./anonymous.ts";
import { newBinds } from "../components/binds.ts";
import { claim, converge } from "./converge.ts";
import { leftoversOf } from "../components/leftovers.ts";
import { versionOf } from "../components/ownership.ts";
import { type Means, Pass } from "./pass.ts";
import { stopOrder } from "./stop-order.ts";
import { stateOf } from "./view.ts";
import { componentsOf, projectOf, type Wanted, wantedOf } from "../components/wanted.ts";
import type { Calls } from "../calls.ts";
import { ServiceService } from "../service/services.ts";
import type { VolumeService } from "../service/volumes.ts";

type ApplicationRecord = DeepReadonlyState["applications"][string];

interface Options extends Means {
  readonly scheduler: Scheduler;
  readonly volumes: VolumeService;
}

const changedMeanwhile = (name: string): GodwitError =>
  new GodwitError(
    "refused",
    `the application ${name} was just changed by somebody else: check "godwit diff" and try again`,
  );

export class ApplicationService {
  readonly #options: Options;
  readonly #scheduler: Scheduler;
  readonly #services: ServiceService;
  /** The last change of each project that has not ended. */
  readonly #turns = new Map<string, Promise<unknown>>();

  constructor(options: Options) {
    this.#options = options;
    this.#scheduler = options.scheduler;
    this.#services = new ServiceService(options.scheduler);
  }

  /**
   * A change takes several entries of the log, which must not mix with those of another. A queue in this process is
   * enough for that, because the log rejects the entries of a former leader.
   */
  async #inTurn<T>(project: string, change: () => Promise<T>): Promise<T> {
    const turn = Promise.allSettled([this.#turns.get(project)]).then(change);
    this.#turns.set(project, turn);
    try {
      return await turn;
    } finally {
      if (this.#turns.get(project) === turn) this.#turns.delete(project);
    }
  }

  #record(ref: ApplicationRef): ApplicationRecord | undefined {
    return this.#scheduler.state().applications[applicationKey(ref)];
  }

  #wanted(request: ApplicationRequest): Wanted {
    return withAnonymousVolumes(this.#scheduler, wantedOf(this.#scheduler, request), request.filled);
  }

  /** Volumes have no versions, and some are wanted only until they are filled. */
  #versions(wanted: Wanted): Map<string, number> {
    const state = this.#scheduler.state();
    const owned = componentsOf(wanted).filter(({ external, kind }) => !external && kind !== "volume");
    return new Map(owned.map((one) => [componentKey(one), versionOf(state, wanted.project, one) ?? 0]));
  }

  /** The basis is a hash over the versions of everything that an apply would overwrite. */
  #standing(wanted: Wanted): Pick<ApplicationPlan, "basis" | "version"> {
    const { createdAtMs = 0, version = 0 } = this.#record(wanted) ?? {};
    const all = JSON.stringify([createdAtMs, version, ...this.#versions(wanted)]);
    return { version, basis: createHash("sha256").update(all).digest("hex").slice(0, 32) };
  }

  async #dryRun(wanted: Wanted, versions: ReadonlyMap<string, number>): Promise<ApplicationPlan> {
    const standing = { ...this.#standing(wanted), ...leftoversOf(this.#scheduler.state(), wanted) };
    const pass = new Pass(this.#scheduler.dryRun(), wanted, this.#options, versions);
    await converge(pass, "");
    const { changes, notices, refusals } = pass;
    for (const { name } of wanted.keepsLeftovers ? standing.inTheWay : []) {
      const message = `the service ${name} is no longer in the files, and has a volume, name or port that another one is to get: --prune removes it first`;
      if (standing.renamed.every(({ from }) => from !== name))
        refusals.push({ kind: "", name: "", message, code: "refused" });
    }
    return { name: wanted.name, project: wanted.project, ...standing, changes, notices, refusals };
  }

  async plan(request: ApplicationRequest): Promise<ApplicationPlan> {
    return await this.#inTurn(projectOf(request), () => {
      const wanted = this.#wanted(request);
      return this.#dryRun(wanted, this.#versions(wanted));
    });
  }

  async apply({ application, basis, claimOnly }: ApplyApplicationRequest): Promise<ApplicationPlan> {
    if (application === undefined) throw new GodwitError("invalid", "the request has no application");
    const requestId = this.#scheduler.applications.beginRequest();
    return await this.#inTurn(projectOf(application), async () => {
      const wanted = this.#wanted(application);
      const versions = this.#versions(wanted);
      const plan = await this.#dryRun(wanted, versions);
      const record = this.#record(wanted);
      const isRepeated = requestId !== "" && record?.requestId === requestId;
      if ((basis ?? plan.basis) !== plan.basis && !isRepeated) throw changedMeanwhile(wanted.name);
      const [refusal] = plan.refusals;
      if (refusal !== undefined)
        throw new GodwitError(isErrorCode(refusal.code) ? refusal.code : "refused", refusal.message);
      const pass = new Pass(this.#scheduler, wanted, this.#options, versions);
      const undone = plan.changes.find(({ fill, kind }) => kind === "image" || fill !== undefined);
      if (claimOnly) {
        for (const { action, earlier, fill, name } of plan.changes)
          if (fill !== undefined && action === "update")
            await this.#options.volumes.remove({ name, now: earlier === undefined });
        await claim(pass, requestId);
      } else if (undone !== undefined)
        throw new GodwitError("not-found", `the ${componentKey(undone)} has to be imported first`);
      else if (plan.changes.some(isChange) || (record !== undefined && this.#isOutdated(record, wanted)))
        await converge(pass, requestId);
      await this.#dropMissing(
        wanted,
        componentsWithout(this.#record(wanted)?.parts ?? [], componentsOf(wanted)),
      );
      return { ...plan, ...this.#standing(wanted) };
    });
  }

  /** A service stays "rolled-back", but that is the application's failure only until the next apply. */
  #hasRolledBack({ changedAtMs }: ApplicationRecord, { kind, name }: ApplicationPart): boolean {
    const rollout = kind === "service" ? this.#scheduler.state().services[name]?.rollout : undefined;
    return rollout?.state === RolloutState.ROLLED_BACK && rollout.endedAtMs >= changedAtMs;
  }

  /** An outdated record is rewritten even by an apply that changes no component. */
  #isOutdated(record: ApplicationRecord, wanted: Wanted): boolean {
    const scheduler = this.#scheduler;
    if (scheduler.applications.recordsBinds && newBinds(scheduler.state(), wanted) !== undefined) return true;
    return record.down || record.parts.some((one) => this.#hasRolledBack(record, one));
  }

  async prune(request: PruneApplicationRequest): Promise<PruneApplicationResponse> {
    const { name, project } = request;
    demand(project, "run");
    const requestId = this.#scheduler.applications.beginRequest();
    return await this.#inTurn(project, async () => {
      const record = this.#record(request);
      if (record === undefined) return { version: 0, left: [], notices: [] };
      if (record.version !== request.expectedVersion && (requestId === "" || record.requestId !== requestId))
        throw changedMeanwhile(name);
      const keys = new Set(request.parts.map(componentKey));
      const doomed = COMPONENT_KINDS.flatMap((kind) =>
        record.parts.filter((one) => one.kind === kind && keys.has(componentKey(one))),
      );
      if (doomed.some(({ kind }) => kind === "config" || kind === "secret"))
        demand(project, "secrets", "removing its configs and secrets");
      if (request.down && !record.down) {
        const set = { name, project, parts: [], expectedVersion: record.version, down: true, requestId };
        await this.#scheduler.applications.set(set);
      }
      const version = this.#record(request)?.version ?? 0;
      const answer: PruneApplicationResponse = { version, left: [], notices: [] };
      const missing = await this.#dropMissing(request, request.down ? record.parts : doomed);
      for (const [service, dependents] of stopOrder(
        this.#scheduler.state(),
        componentsWithout(doomed, missing),
      ))
        if (this.#scheduler.state().services[service]?.removing === false)
          await this.#services.remove({ name: service }, dependents);
      for (const component of componentsWithout(doomed, missing))
        if (component.kind === "volume" && isBind(record, component)) {
          const message = `the volume ${component.name} stands for a mounted file or folder: "godwit volume rm" removes it`;
          answer.left.push({ ...component, state: "in-use", message });
        } else await this.#remove(project, component, answer);
      return answer;
    });
  }

  /** Gives up those of the components that an apply has claimed and never created, and returns them. */
  async #dropMissing({ name, project }: ApplicationRef, among: readonly ApplicationPart[]) {
    const parts = among.filter((one) => versionOf(this.#scheduler.state(), project, one) === undefined);
    if (parts.length > 0) await this.#scheduler.applications.drop({ name, project, parts });
    return parts;
  }

  async #remove(
    project: string,
    component: ApplicationPart,
    answer: PruneApplicationResponse,
  ): Promise<void> {
    const { kind, name } = component;
    const scheduler = this.#scheduler;
    try {
      if (kind === "job") {
        if (scheduler.state().jobs[name]?.removing === false) await scheduler.jobs.remove(name);
      } else if (kind === "network") await scheduler.networks.remove(name);
      else if (kind === "volume") {
        const { keptCopy, notices } = await this.#options.volumes.remove({ name, now: false });
        answer.notices.push(...notices);
        if (keptCopy !== "")
          answer.notices.push(`'godwit kept restore ${keptCopy}' brings the files of ${name} back`);
      } else if (kind !== "service")
        await scheduler.secrets.remove({ project, name, config: kind === "config" });
    } catch (error) {
      const { code, message } = GodwitError.from(error);
      if (code === "refused") answer.left.push({ kind, name, state: "in-use", message });
      else if (code !== "not-found") throw error;
      return;
    }
    const info = await this.#componentInfo(project, component);
    if (info.state !== "missing") answer.left.push(info);
  }

  async #componentInfo(project: string, component: ApplicationPart): Promise<ApplicationPartInfo> {
    if (versionOf(this.#scheduler.state(), project, component) === undefined)
      return { ...component, state: "missing", message: "" };
    const service = component.kind === "service" ? await this.#services.inspect(component) : undefined;
    const job = component.kind === "job" ? this.#scheduler.jobs.view(component.name) : undefined;
    const { message = "", state = "present" } = service ?? job ?? {};
    return { ...component, state, message };
  }

  async #info(record: ApplicationRecord): Promise<ApplicationInfo> {
    const { changedAtMs, createdAtMs, down, name, project, version } = record;
    const sorted = COMPONENT_KINDS.flatMap((kind) =>
      record.parts.filter((one) => one.kind === kind).sort((a, b) => (a.name < b.name ? -1 : 1)),
    );
    const parts = await Promise.all(sorted.map((one) => this.#componentInfo(project, one)));
    const telling = parts.filter(
      (one) => down || one.state !== "rolled-back" || this.#hasRolledBack(record, one),
    );
    const binds = record.binds && { parts: [...record.binds.parts] };
    return { name, project, version, createdAtMs, changedAtMs, parts, binds, ...stateOf(telling, down) };
  }

  #visible(): ApplicationRecord[] {
    return Object.values(this.#scheduler.state().applications)
      .filter(({ project }) => may("view", project))
      .sort((a, b) => (applicationKey(a) < applicationKey(b) ? -1 : 1));
  }

  async list(): Promise<ListApplicationsResponse> {
    return { applications: await Promise.all(this.#visible().map((record) => this.#info(record))) };
  }

  async inspect({ name, project }: ApplicationRef): Promise<ApplicationInfo> {
    const found = this.#visible().filter(
      (one) => [one.name, applicationKey(one)].includes(name) && (project || one.project) === one.project,
    );
    const [first, second] = found;
    if (first === undefined)
      throw new GodwitError(
        "not-found",
        `there is no application '${name.slice(0, 127)}': 'godwit app ls' lists them`,
      );
    if (second !== undefined)
      throw new GodwitError(
        "invalid",
        `'${name}' could be ${found.map(applicationKey).join(" or ")}; use the full name`,
      );
    return await this.#info(first);
  }
}

export const applicationHandlers = (calls: Calls, applications: ApplicationService) =>
  ({
    planApplication: [inProject("run"), calls.unary((request) => applications.plan(request))],
    applyApplication: [inProject("run"), calls.change((request) => applications.apply(request))],
    pruneApplication: [inProject("run"), calls.change((request) => applications.prune(request))],
    listApplications: [inProject("view"), calls.unary(() => applications.list())],
    inspectApplication: [inProject("view"), calls.unary((request) => applications.inspect(request))],
  }) satisfies Handlers;
