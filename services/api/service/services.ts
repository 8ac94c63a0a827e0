/** Handles the API's calls about services. */

import type {
  ApplyServicesRequest,
  ListServicesResponse,
  RollBackServiceRequest,
  ScaleServiceRequest,
  ServiceFailure,
  ServiceFailureRequest,
  ServiceInfo,
  ServiceRef,
} from "../../../proto/gen/godwit/v1/api.ts";
import { GodwitError } from "../../../shared/error.ts";
import { MAX_SERVICES_APPLIED } from "../../../proto/contract/limits.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { follow, waitFor } from "../follow.ts";
import { demand, lookUpOwn, may } from "../access/scope.ts";
import type { LookUpOptions } from "../../../proto/contract/lookup.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import { containerInfo } from "../view/container.ts";
import { serviceInfo } from "../view/service.ts";
import { applyServices, charged, REPLICAS_A_CALL } from "./apply-services.ts";
import type { VolumeService } from "./volumes.ts";
import { charge } from "../access/call-meter.ts";
import { type Handlers, inProject } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

/** A failure is recorded a moment before its output. A call waits this long for that. */
const OUTPUT_MS = 10_000;

export class ServiceService {
  readonly #scheduler: Scheduler;

  constructor(scheduler: Scheduler) {
    this.#scheduler = scheduler;
  }

  #projectOf(name: string): string | undefined {
    return projectOfSpec(this.#scheduler.state().services[name]?.spec?.template);
  }

  async list(): Promise<ListServicesResponse> {
    const names = Object.keys(this.#scheduler.state().services)
      .filter((name) => may("view", this.#projectOf(name)))
      .sort();
    return { services: names.map((name) => this.#view(name)).filter((info) => info !== undefined) };
  }

  async inspect({ name }: ServiceRef): Promise<ServiceInfo> {
    return this.#info(this.#find(name, { byPrefix: true }));
  }

  /** Yields the service each time it changes, until it no longer exists. */
  async *watch({ name }: ServiceRef, signal: AbortSignal): AsyncGenerator<ServiceInfo> {
    const found = this.#find(name, { byPrefix: true });
    yield* follow(this.#scheduler, signal, () => this.#view(found), {
      // Figures that change all the time are left out, so that a change of these alone is not reported.
      key: (info) =>
        JSON.stringify({
          ...info,
          containers: info.containers.map((one) => ({ ...one, memoryBytes: 0, restartInMs: 0 })),
        }),
    });
  }

  async scale({ name, replicas }: ScaleServiceRequest): Promise<ServiceInfo> {
    const found = this.#find(name);
    await charged(this.#scheduler, [{ name: found, replicas }], () =>
      this.#scheduler.services.scale(found, replicas),
    );
    return this.#info(found);
  }

  async rollBack({ name, revision }: RollBackServiceRequest): Promise<ServiceInfo> {
    const found = this.#find(name);
    // An earlier revision may have been in another project.
    for (const { template } of this.#scheduler.state().services[found]?.history ?? [])
      demand(projectOfSpec(template));
    await this.#scheduler.services.rollBack(found, revision);
    return this.#info(found);
  }

  async restart({ name }: ServiceRef): Promise<ServiceInfo> {
    const found = this.#find(name);
    await this.#scheduler.services.restart(found);
    charge((this.#scheduler.state().services[found]?.spec?.replicas ?? 0) / REPLICAS_A_CALL);
    return this.#info(found);
  }

  async readFailure(request: ServiceFailureRequest, signal: AbortSignal): Promise<ServiceFailure> {
    const name = this.#find(request.name, { byPrefix: true });
    const read = (): ServiceFailure | undefined => {
      const [failed] = (this.#scheduler.state().services[name]?.history ?? [])
        .filter(({ failure, revision }) => failure !== undefined && [0, revision].includes(request.revision))
        .sort((a, b) => (b.failure?.version ?? 0) - (a.failure?.version ?? 0));
      if (failed === undefined)
        throw new GodwitError(
          "not-found",
          `the service ${name} has no failed revision${request.revision === 0 ? "" : ` ${request.revision}`}: 'godwit service history ${name}' lists its revisions`,
        );
      // An earlier revision may have been in another project.
      demand(projectOfSpec(failed.template));
      const { awaitedContainer, failure, output, revision } = failed;
      return awaitedContainer === undefined ? { revision, failure, output } : undefined;
    };
    const late = (): string => `the last lines of ${name} have not been read yet; try again`;
    return await waitFor(this.#scheduler, signal, OUTPUT_MS, late, read);
  }

  async remove({ name }: ServiceRef, dependents?: string[]): Promise<ServiceInfo> {
    const found = this.#find(name);
    const before = this.#info(found);
    await charged(this.#scheduler, [{ name: found, replicas: 0 }], () =>
      this.#scheduler.services.remove(found, dependents),
    );
    return this.#view(found) ?? before;
  }

  #find(wanted: string, options?: LookUpOptions): string {
    const named = Object.keys(this.#scheduler.state().services).map((name) => ({
      name,
      project: this.#projectOf(name),
    }));
    return lookUpOwn(named, wanted, "service", "'godwit service ls' lists them", options).name;
  }

  #view(name: string): ServiceInfo | undefined {
    const state = this.#scheduler.state();
    const service = Object.hasOwn(state.services, name) ? state.services[name] : undefined;
    if (service === undefined) return undefined;
    const { services } = this.#scheduler;
    const runtime = this.#scheduler.runtime();
    const members = services.containersOf(name).flatMap((id) => {
      const container = state.containers[id];
      if (container === undefined || !may("view", projectOfSpec(container.spec))) return [];
      const info = containerInfo(state, container, runtime.container(id));
      return [
        {
          info,
          isAvailable: services.isAvailable(id),
          hasCompleted: services.hasCompleted(id),
          isLeaving: container.retiring || container.removing,
        },
      ];
    });
    return serviceInfo(service, members, {
      disruptionsAllowed: services.disruptionsAllowed(name),
      wait: services.waitOf(name),
    });
  }

  #info(name: string): ServiceInfo {
    const info = this.#view(name);
    if (info === undefined) throw new GodwitError("not-found", `service ${name} was removed in the meantime`);
    return info;
  }
}

export const serviceHandlers = (calls: Calls, scheduler: Scheduler, volumes: VolumeService) => {
  const services = new ServiceService(scheduler);
  const planned = calls.unary((request: ApplyServicesRequest) => {
    const images = request.assumed?.images.slice(0, MAX_SERVICES_APPLIED) ?? [];
    const copy = images.length === 0 ? undefined : scheduler.dryRun();
    for (const name of images) copy?.assumeImage(name);
    return applyServices(copy ?? scheduler, volumes, request);
  });
  const applied = calls.change((request: ApplyServicesRequest) => applyServices(scheduler, volumes, request));
  return {
    // A dry run only reads, and what it reads must not be stale.
    applyServices: [
      inProject("run"),
      (call, callback) => (call.request.dryRun ? planned : applied)(call, callback),
    ],
    listServices: [inProject("view"), calls.unary(() => services.list())],
    inspectService: [inProject("view"), calls.unary((request) => services.inspect(request))],
    watchService: [
      inProject("view"),
      calls.leaderStream((request, signal) => services.watch(request, signal)),
    ],
    scaleService: [inProject("run"), calls.change((request) => services.scale(request))],
    rollBackService: [inProject("run"), calls.change((request) => services.rollBack(request))],
    restartService: [inProject("run"), calls.change((request) => services.restart(request))],
    readServiceFailure: [
      inProject("logs"),
      calls.unary((request, signal) => services.readFailure(request, signal)),
    ],
    removeService: [inProject("run"), calls.change((request) => services.remove(request))],
  } satisfies Handlers;
};
