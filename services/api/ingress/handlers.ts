/** Handles the API's calls about the ingress and routes. */

import { ConcurrencyLimit } from "../../../shared/async/concurrency-limit.ts";
import { withoutPrefix } from "../../../shared/net/ipv4.ts";
import { INGRESS_NAME, LETS_ENCRYPT } from "../../../proto/contract/ingress.ts";
import {
  type IngressInfo,
  IngressSettings,
  type ListRoutesRequest,
  type ListRoutesResponse,
  type StartIngressRequest,
} from "../../../proto/gen/godwit/v1/ingress.ts";
import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { sameValue } from "../../../scheduler/mod.ts";
import { type Handlers, inCluster, inProject } from "../access/policy.ts";
import { may, sight } from "../access/scope.ts";
import type { Calls } from "../calls.ts";
import { waitFor } from "../follow.ts";
import type { IngressKeeper } from "./keeper.ts";
import { BACKUP_SECONDS, prepareProxy, proxyOf } from "./proxy.ts";
import { routeInfo } from "./route-view.ts";
import { changedSettings } from "./settings.ts";
import type { Copying } from "../service/snapshots.ts";

const REPOSITORY_MS = 15_000;
const REMOVAL_MS = 20_000;
/** No public authority can reach a cluster of `godwit dev`. */
const DEFAULTS = IngressSettings.create({
  acmeUrl: process.env["GODWIT_IS_DEV"] === "1" ? "" : LETS_ENCRYPT,
});

/** The repository of backups, as far as the ingress needs it. */
interface Repository {
  list(signal: AbortSignal): Promise<unknown>;
}

export class IngressService {
  readonly #copying: Copying;
  readonly #keeper: IngressKeeper;
  readonly #repository: Repository | undefined;
  readonly #turns = new ConcurrencyLimit(1);

  constructor(copying: Copying, keeper: IngressKeeper, repository: Repository | undefined) {
    this.#copying = copying;
    this.#keeper = keeper;
    this.#repository = repository;
  }

  /** A schedule without a working repository would only bring warnings. The answer says that there is none. */
  async #hasBackups(signal: AbortSignal): Promise<boolean> {
    const late = AbortSignal.any([signal, AbortSignal.timeout(REPOSITORY_MS)]);
    return (await this.#repository?.list(late).catch(() => undefined)) !== undefined;
  }

  async #untilRemoved(signal: AbortSignal): Promise<void> {
    const { scheduler } = this.#copying;
    await waitFor(
      scheduler,
      signal,
      REMOVAL_MS,
      () => `the former proxy is still being removed: see "godwit why ${INGRESS_NAME}"`,
      () => (scheduler.state().containers[scheduler.idOf(INGRESS_NAME) ?? ""]?.removing ? undefined : true),
    );
  }

  async start(change: StartIngressRequest, signal: AbortSignal): Promise<IngressInfo> {
    const { scheduler } = this.#copying;
    using _ = await this.#turns.take(signal);
    await this.#untilRemoved(signal);
    const present = scheduler.state().ingress?.settings;
    const settings = changedSettings(present ?? DEFAULTS, change);
    const proxy = proxyOf(scheduler.state());
    if (proxy === undefined) {
      await scheduler.containers.create(
        await prepareProxy(this.#copying, await this.#hasBackups(signal), signal),
        settings,
      );
      return this.inspect();
    }
    if (!sameValue(present, settings)) await scheduler.ingress.set(settings);
    const before = ContainerSpec.fromPartial(proxy.spec as ContainerSpec);
    if (before.backupEverySeconds === 0 && (await this.#hasBackups(signal))) {
      const after = { ...before, backupEverySeconds: BACKUP_SECONDS };
      await scheduler.containers.update({ id: proxy.id, before, after, restart: false });
    }
    await scheduler.containers.setDesired(proxy.id, "start");
    return this.inspect();
  }

  async stop(signal: AbortSignal): Promise<IngressInfo> {
    const { scheduler } = this.#copying;
    using _ = await this.#turns.take(signal);
    if (scheduler.state().ingress !== undefined) await scheduler.ingress.set(undefined);
    await this.#untilRemoved(signal);
    return this.inspect();
  }

  inspect(): IngressInfo {
    const state = this.#copying.scheduler.state();
    const settings = state.ingress?.settings;
    const { failure, findings, isCurrent, outage } = this.#keeper.situation();
    return {
      settings: settings && { ...settings, email: may("view") ? settings.email : "" },
      node: proxyOf(state)?.allocation?.node ?? "",
      problem:
        outage ||
        (may("view") && failure) ||
        (isCurrent ? "" : "the proxy has not got the present routes yet"),
      internalRoot: (settings?.acmeUrl === "" && findings?.root) || "",
      backedUp: Boolean(proxyOf(state)?.spec?.backupEverySeconds),
      entryAddress: withoutPrefix(state.connectivity?.entry?.lan?.address ?? ""),
    };
  }

  routes(request: ListRoutesRequest): ListRoutesResponse {
    const { scheduler, settings } = this.#copying;
    const [state, situation, sees] = [scheduler.state(), this.#keeper.situation(), sight()];
    const routes = scheduler.ingress
      .routes()
      .filter(({ project }) => sees(project) && [project, ""].includes(request.project))
      .map((route) =>
        routeInfo(state, situation, route, scheduler.ingress.containersOf(route), settings.nowMs()),
      );
    return { routes };
  }
}

export const ingressHandlers = (calls: Calls, ingress: IngressService) =>
  ({
    startIngress: [inCluster("admin"), calls.unary((request, signal) => ingress.start(request, signal))],
    stopIngress: [inCluster("admin"), calls.unary((_, signal) => ingress.stop(signal))],
    inspectIngress: [inProject("view"), calls.unary(async () => ingress.inspect())],
    listRoutes: [inProject("view"), calls.unary(async (request) => ingress.routes(request))],
  }) satisfies Handlers;
