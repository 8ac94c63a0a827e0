/** Handles the API's calls about containers, except for exec and logs. */

import type { NatsConnection } from "@nats-io/transport-node";
import { withFullNames } from "../access/own-names.ts";
import type {
  ContainerInfo,
  ContainerRef,
  ListContainersRequest,
  ListContainersResponse,
  MigrationInfo,
  RemoveContainerRequest,
  RemoveContainerResponse,
  RunRequest,
  SetDesiredRequest,
  SignalContainerRequest,
  UpdateContainerRequest,
  WhyReport,
} from "../../../proto/gen/godwit/v1/api.ts";
import { GodwitError } from "../../../shared/error.ts";
import { signalNumber } from "../../../shared/linux/signals.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import { concernsHost, formatBytes, sameValue, type Scheduler } from "../../../scheduler/mod.ts";
import { demand, sight } from "../access/scope.ts";
import { authorizeSpec, checkPrivileges, checkProcesses } from "../access/specs.ts";
import { findContainer, findNode } from "../find.ts";
import { follow, waitFor } from "../follow.ts";
import { containerWithImageVolumes } from "../image-volumes.ts";
import { sendSignal } from "../session/signal.ts";
import { containerInfo } from "../view/container.ts";
import { migrationInfo, type MigrationRecord } from "../view/migration.ts";
import { type Handlers, inProject } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

const ACTIONS = ["start", "stop", "restart", "kill", "pause", "unpause", "sleep", "wake"] as const;
const isAction = (word: string): word is (typeof ACTIONS)[number] => ACTIONS.some((one) => one === word);

/** Clients give a call 30 s, of which a change of leader may take a good part. */
const HOST_PATIENCE_MS = 10_000;

export class ContainerService {
  readonly #scheduler: Scheduler;
  readonly #connection: NatsConnection;

  constructor(scheduler: Scheduler, connection: NatsConnection) {
    this.#scheduler = scheduler;
    this.#connection = connection;
  }

  async run(request: RunRequest): Promise<ContainerInfo> {
    if (request.spec === undefined) throw new GodwitError("invalid", "the request has no spec");
    const given = authorizeSpec(this.#scheduler, request.spec);
    const spec = containerWithImageVolumes(this.#scheduler, given);
    const { volumes } = this.#scheduler.state();
    const notices = spec.volumes
      .slice(given.volumes.length)
      .map(({ name, path, sizeBytes }) =>
        volumes[name] === undefined
          ? `${path} is the new volume ${name} of ${formatBytes(sizeBytes)}`
          : `${path} is the volume ${name}, with the data of an earlier ${spec.name}`,
      );
    const container = await this.#scheduler.containers.create(spec);
    // Check the project again: the client may have reused the id of a request that created another project's container.
    const info = this.#info(container.id);
    demand(projectOfSpec(info.spec));
    // A repeated request has created nothing.
    const isAsPlanned = sameValue(
      info.spec?.volumes.map(({ name }) => name),
      spec.volumes.map(({ name }) => name),
    );
    return this.#withNotice(info, isAsPlanned ? notices : []);
  }

  #withNotice(info: ContainerInfo, others: readonly string[] = []): ContainerInfo {
    const notices = [...this.#scheduler.containers.notices(info.id), ...others];
    return { ...info, notice: notices.join("; ") || undefined };
  }

  async list(request: ListContainersRequest): Promise<ListContainersResponse> {
    const state = this.#scheduler.state();
    const node = request.node === "" ? undefined : findNode(state, request.node, { byPrefix: true }).name;
    const sees = sight();
    const containers = Object.values(state.containers)
      .filter(({ spec }) => sees(projectOfSpec(spec)))
      .filter((container) => node === undefined || container.allocation?.node === node)
      .map((container) => this.#view(container.id))
      .filter((info) => info !== undefined)
      .sort((a, b) => compare(a.spec?.name ?? a.id, b.spec?.name ?? b.id));
    return { containers };
  }

  async inspect(request: ContainerRef): Promise<ContainerInfo> {
    const { nameOrId, prefix: byPrefix = false } = request;
    const { id } = findContainer(this.#scheduler.state(), nameOrId, { byPrefix });
    const progress = this.#scheduler.containers.settingsProgress(id);
    return {
      ...this.#info(id),
      ...(progress.kind === "pending" && { settingsPending: true }),
      ...(progress.kind === "failed" && { settingsFailure: progress.why }),
    };
  }

  async why(request: ContainerRef): Promise<WhyReport> {
    const { id } = findContainer(this.#scheduler.state(), request.nameOrId, { byPrefix: true });
    const view = this.#scheduler.why(id);
    if (view === undefined) throw new GodwitError("not-found", `container ${id} was removed in the meantime`);
    const runtime = this.#scheduler.runtime();
    const move = (record: MigrationRecord | undefined): MigrationInfo | undefined =>
      record === undefined ? undefined : migrationInfo(record, runtime.migration(record.id));
    return {
      container: this.#info(id),
      history: view.history.map((step) => ({ ...step })),
      nodes: view.nodes.map((one) => ({ ...one, reasons: [...one.reasons] })),
      reasons: view.reasons.map((count) => ({ ...count })),
      staysBecause: [...view.staysBecause],
      lastMove: move(view.lastMove),
      lastFailure: move(view.lastFailure),
    };
  }

  /** Yields the container each time it changes, until it no longer exists. */
  async *watch(request: ContainerRef, signal: AbortSignal): AsyncGenerator<ContainerInfo> {
    const { id } = findContainer(this.#scheduler.state(), request.nameOrId, { byPrefix: true });
    // The memory in use is never the same twice, so a change of that alone is not reported.
    yield* follow(this.#scheduler, signal, () => this.#view(id), {
      key: (info) => JSON.stringify({ ...info, memoryBytes: 0, restartInMs: 0 }),
    });
  }

  async setDesired(request: SetDesiredRequest): Promise<ContainerInfo> {
    const { action } = request;
    if (!isAction(action)) {
      throw new GodwitError(
        "invalid",
        `unknown action ${JSON.stringify(action)}; use start, stop, restart, kill, pause, unpause, sleep or wake`,
      );
    }
    const { id } = findContainer(this.#scheduler.state(), request.nameOrId);
    if (request.anew === true) {
      if (action !== "start" && action !== "restart")
        throw new GodwitError(
          "invalid",
          `the action ${action} cannot also restart the container from its image; use start or restart`,
        );
      await this.#scheduler.failover.giveUpFiles(id);
    } else if (action === "kill") await this.#scheduler.containers.kill(id);
    else if (action === "pause" || action === "unpause")
      await this.#scheduler.containers.setPaused(id, action === "pause");
    else if (action === "sleep" || action === "wake")
      await this.#scheduler.sleep.request(id, action === "wake");
    else await this.#scheduler.containers.setDesired(id, action);
    return this.#info(id);
  }

  async signal(request: SignalContainerRequest, cancelled: AbortSignal): Promise<ContainerInfo> {
    const { id } = findContainer(this.#scheduler.state(), request.nameOrId);
    const signal = signalNumber(request.signal);
    if (signal === undefined)
      throw new GodwitError(
        "invalid",
        `unknown signal ${JSON.stringify(request.signal)}; use one such as HUP`,
      );
    // The signal may end the container, and with --rm remove it.
    const before = this.#info(id);
    await sendSignal(this.#scheduler, this.#connection, { containerId: id, signal }, cancelled);
    return this.#view(id) ?? before;
  }

  async update({ nameOrId, ...change }: UpdateContainerRequest, signal: AbortSignal): Promise<ContainerInfo> {
    const { id } = findContainer(this.#scheduler.state(), nameOrId);
    const { diskUsedBytes = 0, memoryBytes, sleep, spec, state } = this.#info(id);
    const usedBytes = sleep?.asleep?.memoryBytes ?? memoryBytes;
    checkPrivileges(change.after, spec);
    checkProcesses(this.#scheduler, change.after, spec);
    const quotaBytes = change.after?.limits?.diskBytes || Infinity;
    if (quotaBytes < diskUsedBytes && quotaBytes < (spec?.limits?.diskBytes || Infinity))
      throw new GodwitError(
        "refused",
        `the files of ${spec?.name} take ${Math.ceil(diskUsedBytes / 2 ** 20)} MiB; delete some first`,
      );
    const limitBytes = change.after?.limits?.memoryBytes ?? 0;
    const isNew = limitBytes > 0 && limitBytes !== spec?.limits?.memoryBytes;
    if (isNew && limitBytes < usedBytes && (state === "running" || state === "asleep") && !change.restart)
      throw new GodwitError(
        "refused",
        `${spec?.name} uses ${Math.ceil(usedBytes / 2 ** 20)} MiB, and a lower limit could kill its processes; add --restart`,
      );
    await this.#scheduler.containers.update({
      id,
      ...change,
      after: change.after && withFullNames(this.#scheduler, change.after, spec, false),
    });
    const info = this.#info(id);
    // A restart needs no wait here, because the start fails if the host cannot apply a setting.
    const waits = !change.restart && spec && info.spec && concernsHost(spec, info.spec);
    return waits ? await this.#whenApplied(id, signal) : this.#withNotice(info);
  }

  async #whenApplied(id: string, signal: AbortSignal): Promise<ContainerInfo> {
    const read = () => this.#scheduler.containers.settingsProgress(id);
    const ended = (): ReturnType<typeof read> | undefined => (read().kind === "pending" ? undefined : read());
    const progress = await waitFor(
      this.#scheduler,
      signal,
      HOST_PATIENCE_MS,
      () => "the host is late",
      ended,
    ).catch((error: unknown) => {
      if (GodwitError.from(error).code !== "deadline") throw error;
      return read();
    });
    const info = this.#info(id);
    const name = info.spec?.name ?? id;
    if (progress.kind === "failed")
      throw new GodwitError("internal", `${name} is not fully updated: ${progress.why}`);
    return {
      ...this.#withNotice(info, [
        ...(progress.kind === "unknown" ? [progress.why] : []),
        ...(info.state === "asleep" ? [`${name} is asleep, and the change takes effect when it wakes`] : []),
      ]),
      ...(progress.kind === "pending" && { settingsPending: true }),
    };
  }

  async remove(request: RemoveContainerRequest): Promise<RemoveContainerResponse> {
    const { id } = findContainer(this.#scheduler.state(), request.nameOrId);
    await this.#scheduler.containers.remove(id, request.force);
    return { id };
  }

  #view(id: string): ContainerInfo | undefined {
    const state = this.#scheduler.state();
    const container = Object.hasOwn(state.containers, id) ? state.containers[id] : undefined;
    if (container === undefined) return undefined;
    return containerInfo(state, container, {
      ...this.#scheduler.runtime().container(id),
      stranding: this.#scheduler.failover.strandingOf(id),
    });
  }

  #info(id: string): ContainerInfo {
    const info = this.#view(id);
    if (info === undefined) throw new GodwitError("not-found", `container ${id} was removed in the meantime`);
    return info;
  }
}

const compare = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

export const containerHandlers = (calls: Calls, containers: ContainerService) =>
  ({
    run: [inProject("run"), calls.change((request) => containers.run(request))],
    listContainers: [inProject("view"), calls.unary((request) => containers.list(request))],
    why: [inProject("view"), calls.unary((request) => containers.why(request))],
    inspectContainer: [inProject("view"), calls.unary((request) => containers.inspect(request))],
    watchContainer: [
      inProject("view"),
      calls.leaderStream((request, signal) => containers.watch(request, signal)),
    ],
    setDesired: [inProject("run"), calls.change((request) => containers.setDesired(request))],
    signalContainer: [inProject("run"), calls.unary((request, signal) => containers.signal(request, signal))],
    updateContainer: [
      inProject("run"),
      calls.change((request, signal) => containers.update(request, signal)),
    ],
    removeContainer: [inProject("run"), calls.change((request) => containers.remove(request))],
  }) satisfies Handlers;
