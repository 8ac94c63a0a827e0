/** Starts, stops and removes the containers of this host, and prepares what a restored one needs. */

import { closeSync, constants, existsSync, openSync } from "node:fs";
import { mkdir, writeFile } from "node:fs/promises";
import { basename } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

import { attemptAll } from "../../shared/attempt-all.ts";
import { GodwitError } from "../../shared/error.ts";
import { hasUserNamespace, rootIdOf } from "../model/user-ids.ts";
import { runTool } from "../native/run-tool.ts";
import { diskQuotaOf, featuresFor } from "../../proto/contract/rates.ts";
import { stopGraceMs } from "../../proto/contract/stop-grace.ts";
import { hasRootVolume } from "../../proto/contract/volumes.ts";
import { endFilling } from "../pager/lazy-pages.ts";
import { dropCarriedConfigs, saveCarriedConfigs } from "./container/carried-configs.ts";
import { confinerOf, specForRunc } from "./container/confiner.ts";
import type { RuntimeHost } from "./runtime-host.ts";
import type { ContainerRecord, InitProcess } from "../model/record.ts";
import { unmountAndRemove, unmountBelow } from "../native/remove-tree.ts";
import { isAlive, hardLimit, processStat } from "../../shared/linux/process.ts";
import { isGuest, SHUTDOWN_COMMANDS } from "../model/guest.ts";
import { readLink } from "../../shared/linux/proc.ts";
import { type ContainerSpec, type EndedConnections, ImageConfig } from "../../proto/gen/godwit/v1/spec.ts";
import type { AttachRequest } from "../shim/protocol.ts";
import { WatchedPaths } from "../criu/watches.ts";
import { type Attachment, attachmentOf } from "./network/attachment.ts";
import { withMappedLayers } from "./guest/layers.ts";
import { makeUserNamespaces } from "./guest/namespaces.ts";
import { reachablePath } from "./container/staging.ts";
import { prepareSystemd } from "./guest/systemd.ts";
import { enforceLimits } from "./limits/container-limits.ts";
import { JOURNAL_PROBE } from "./layer/journal.ts";
import { layerParentIn, QuotaDisk } from "../disks/quota-disk.ts";
import { mountVolumes, prepareVolumeFolders } from "./mounts/container-mounts.ts";
import { ContainerStorage } from "./mounts/container-storage.ts";
import { type LayerFolders, layerInVolume, mountRootVolume, placeholderOf } from "./mounts/root-volume.ts";
import { expectBootId, renewBootId } from "./container/boot-id.ts";
import { type BoundFile, boundFilesOf } from "./container/bound-files.ts";
import { commandOf, ociConfig, ociJson, stopSignalOf } from "./container/bundle.ts";
import { CacheWarming, warmTreesOf } from "./container/cache-warming.ts";
import { removeLeftovers, throwAway } from "./trash.ts";
import { spareMemoryBytes } from "./container/host-reserve.ts";
import { homeOf } from "./container/home.ts";
import { allowsSetuid, capabilitiesOf } from "./container/confinement.ts";
import {
  checkMountPoints,
  fitMemoryMounts,
  keepMemoryMounts,
  makeMemoryMounts,
  memoryMountsOf,
} from "./container/memory-mounts.ts";
import { fillEtc, takeOverEtc } from "./container/etc-files.ts";
import { WaitingClients } from "./network/waiting-clients.ts";
import { CLOSING_RULES } from "./network/closings.ts";
import { deliverLastAnswers, openConnections } from "./network/last-answers.ts";
import { NetworkPlug } from "./network/plug.ts";
import { noteConnections } from "./network/sleeper-connections.ts";
import { SleeperLink } from "./network/sleeper-link.ts";
import { TrafficWatch } from "./network/traffic-watch.ts";
import type { ContainerCgroup } from "./container/cgroup.ts";
import { findPipe, type OutputNames, readOutputNames, writeOutputNames } from "./container/output-names.ts";
import { OutputPipes } from "./container/output-pipes.ts";
import { type ContainerPaths, containerPaths } from "./container/paths.ts";
import { dropPingCapability } from "./container/ping.ts";
import { prepareProvidedMounts, providedMountsOf, lateMountsOf } from "./container/provided-mounts.ts";
import { provideSecrets } from "./container/secret-files.ts";
import { forgetRecord } from "./container/record-store.ts";
import { type OverlayMount, prepareOverlay, type ResolvedUser, resolveUser } from "./container/rootfs.ts";
import { syncFolder } from "../../shared/files/replace-file.ts";
import { stage, stagedPath } from "../native/bind-mount.ts";
import { disownMutexes } from "../native/robust-list.ts";
import { LIMIT_KINDS } from "../../proto/settings/declared/limits.ts";

/** One container's presence on this host: its folders, mounts, network, cgroup and processes. */
export class ContainerRuntime {
  /** Paths of the files that the container's processes watch with inotify. */
  readonly watchedPaths = new WatchedPaths();
  readonly id: string;
  readonly paths: ContainerPaths;
  readonly attachment: Attachment;
  readonly cgroup: ContainerCgroup;
  readonly disk: QuotaDisk;
  readonly storage: ContainerStorage;
  readonly sleeper: SleeperLink;
  readonly waitingClients: WaitingClients;
  readonly warming: CacheWarming;
  /** This says what a start is doing, for the warning that it takes long. It completes the sentence "its host is …". */
  startStage = "";
  readonly #host: RuntimeHost;
  readonly #killers = new Set<() => unknown>();
  /**
   * Reading ends of the output pipes. The container's writes succeed as long as one reader is open: the
   * shim's or these.
   */
  #spareReaders: readonly (number | undefined)[] = [];
  #plug: NetworkPlug | undefined;
  #isAbandoned = false;

  constructor(host: RuntimeHost, id: string) {
    this.#host = host;
    this.id = id;
    this.paths = containerPaths(host.config, id);
    this.attachment = attachmentOf(id);
    this.cgroup = host.cgroups.container(this.paths.cgroup);
    const logger = host.logger.child({ container: id });
    this.disk = new QuotaDisk(this.paths.data, logger);
    this.waitingClients = new WaitingClients(this.attachment.namespacePath, this.paths.openRequests);
    this.sleeper = new SleeperLink(this.attachment, this.paths.sleeperConnections, logger);
    this.warming = new CacheWarming(this.cgroup, logger);
    this.storage = new ContainerStorage(host.config, this.paths);
  }

  async makeFolders(): Promise<void> {
    for (const folder of [this.paths.dir, this.paths.bundle, this.paths.log, this.paths.data]) {
      await mkdir(folder, { recursive: true, mode: 0o700 });
    }
  }

  /** Makes the writable layer, unless it exists. The container's folders must exist. */
  async prepareLayer({ spec }: ContainerRecord, signal: AbortSignal): Promise<void> {
    await this.disk.prepare(diskQuotaOf(spec.limits), signal, spec.limits?.diskOnXfs ? "xfs" : "btrfs");
    await mkdir(this.paths.upper, { recursive: true });
  }

  /** Prepares the container up to its first instruction. It is not connected to the container network yet. */
  async create(record: ContainerRecord, signal: AbortSignal): Promise<InitProcess> {
    const { spec } = record;
    // Fetch the image first, so that nothing is half made while that takes long, or if it fails.
    this.startStage = "fetching its image";
    await this.#host.images.ensure(record.image, signal);
    this.#isAbandoned = false;
    this.startStage = "preparing its files and its network";
    await this.tearDown();
    this.sleeper.forget();
    await this.dropSleep();
    await this.makeFolders();
    await this.prepareLayer(record, signal);
    await makeMemoryMounts(spec, this.paths);
    await prepareProvidedMounts(spec, this);
    const namespace = Promise.withResolvers<void>();
    const network = this.prepareNetwork(record, { onNamespace: namespace.resolve });
    // runc needs only the namespace, unless it is to set sysctls: those may name its links, and replace their defaults.
    await (spec.sandbox?.sysctls.length ? network : Promise.race([namespace.promise, network]));
    let init: InitProcess;
    try {
      init = await this.#createInit(record, signal);
    } finally {
      // A clean-up must not begin while the network is still being made.
      this.startStage = "preparing its network";
      await network;
    }
    await this.applyOwnLimits(spec);
    return init;
  }

  async #createInit(record: ContainerRecord, signal: AbortSignal): Promise<InitProcess> {
    const { spec } = record;
    await this.mountRootfs(record, signal, ({ givenEtc }) =>
      takeOverEtc(this.paths.rootfs, record, givenEtc),
    );
    checkMountPoints(spec, this.paths.rootfs);
    this.startStage = "mounting its volumes and secrets";
    await this.mountVolumes(record);
    await this.storage.mount(spec, signal);
    fillEtc(this.paths.rootfs, record, (layerInVolume(spec, this.paths) ?? this.paths).upper);
    await provideSecrets(this.#host, record, this.paths, signal);
    const run = memoryMountsOf(spec, this.paths).find(({ destination }) => destination === "/run");
    if (isGuest(spec) && run !== undefined) prepareSystemd(this.paths.rootfs, run.folder, rootIdOf(spec));
    if (allowsSetuid(spec) && !capabilitiesOf(spec).includes("CAP_NET_RAW"))
      dropPingCapability(this.paths.rootfs);
    await this.writeBundle(record, this.paths.rootfs, boundFilesOf(spec, this.paths));
    signal.throwIfAborted();
    this.startStage = "waiting for runc and the shim";
    using pipes = new OutputPipes(spec);
    const launcher = confinerOf(spec);
    if (isGuest(spec)) launcher.push("nsenter", `--time=${this.paths.timeNamespace}`);
    const pid = await this.#host.runc
      .create(this.id, this.paths.bundle, [pipes.writeStdout, pipes.writeStderr], signal, launcher)
      .catch((error: unknown) => {
        throw withEntrypointHint(GodwitError.from(error), record);
      });
    const init = this.initProcess(pid);
    await renewBootId(this.paths, pid, this.#host.bindProgram);
    await this.attachOutput(record, pipes, init);
    return init;
  }

  /** Connects a created container to the container network and runs its command. */
  async begin(record: ContainerRecord, init: InitProcess, signal: AbortSignal): Promise<void> {
    (await this.plug(record)).plugIn();
    await this.#host.runc.start(this.id, init, signal);
  }

  /**
   * Makes the cgroups, the network namespace and runc's state for a container that will be restored. runc
   * creates a placeholder with the same configuration, whose init waits and is never started. Everything that
   * runc sets up (device rules, limits, namespaces) is thereby right for this host.
   *
   * @param needsImage is called once all steps that do not need the image are done
   */
  async createPlaceholder(
    record: ContainerRecord,
    pipes: OutputPipes,
    signal: AbortSignal,
    needsImage?: () => void,
  ): Promise<number> {
    this.#isAbandoned = false;
    await this.storage.unmount();
    await keepMemoryMounts(record.spec, this.paths);
    await prepareProvidedMounts(record.spec, this);
    expectBootId(record.spec, this.paths);
    await prepareVolumeFolders(this.#host, { spec: record.spec, paths: this.paths });
    if (!this.sleeper.isListening) await this.prepareNetwork(record, { rules: CLOSING_RULES });
    await this.storage.mount(record.spec, signal);
    const { placeholderRootfs: target, placeholderLayer: layer } = this.paths;
    const [upper, work] = [`${layer}/upper`, `${layer}/work`];
    const spec = placeholderOf(record.spec, upper);
    needsImage?.();
    const mountIt = await this.#prepareOverlay(record, { upper, work, target }, signal);
    mountIt();
    await this.writeBundle({ ...record, spec }, this.paths.placeholderRootfs);
    return await this.#host.runc.create(
      this.id,
      this.paths.bundle,
      [pipes.writeStdout, pipes.writeStderr],
      signal,
    );
  }

  /** Kills CRIU and the tasks of a restore that was interrupted before they ran. The dump stays. */
  async discardHalfRestored(): Promise<void> {
    await this.cgroup.killAll();
    await attemptAll([
      () => endFilling(this.paths.lazyPages),
      () => this.#detachOutput(),
      // Sockets that had left TCP repair mode linger, and would conflict with a second restore.
      () => this.#detachNetwork(),
      () => unmountBelow(this.paths.rootfs),
      () => this.removePlaceholder(),
      () => this.#host.runc.forget(this.id),
    ]);
  }

  removeProbes(): Promise<void> {
    return removeLeftovers(layerParentIn(this.paths.data), JOURNAL_PROBE, this.#host.logger);
  }

  async removePlaceholder(): Promise<void> {
    const { placeholderRootfs: rootfs, placeholderLayer: layer } = this.paths;
    await attemptAll(
      [stagedPath(this.paths, rootfs), rootfs, layer].map(
        (folder) => () => unmountAndRemove(folder, { isAbandoned: true }),
      ),
    );
  }

  /**
   * Mounts the root file system over the writable layer as it is now.
   * @param adjust is called only for a layer that is in a volume; see `mountRootVolume`
   */
  async mountRootfs(
    record: ContainerRecord,
    signal: AbortSignal,
    adjust?: (layer: LayerFolders) => void,
  ): Promise<void> {
    if (!hasRootVolume(record.spec)) return (await this.prepareRootfs(record, signal))();
    const mountOverlay = async ({ upper, work }: LayerFolders): Promise<void> => {
      const folders = { upper, work, target: this.paths.rootfs, isPortable: true };
      (await this.#prepareOverlay(record, folders, signal))();
    };
    await mountRootVolume(this.#host, record.spec, this.paths, mountOverlay, adjust);
  }

  /**
   * Prepares the mount of the root file system while the writable layer is still being filled. Returns a
   * function that mounts it when the layer is complete.
   */
  async prepareRootfs(record: ContainerRecord, signal: AbortSignal): Promise<() => void> {
    const { rootfs: target, upper, work } = this.paths;
    return await this.#prepareOverlay(record, { upper, work, target }, signal);
  }

  async #prepareOverlay(
    { image, spec }: ContainerRecord,
    folders: Omit<OverlayMount, "allowsSetuid" | "lower">,
    signal: AbortSignal,
  ): Promise<() => void> {
    const { lowerDirs } = await this.#host.images.ensure(image, signal);
    const overlay = { ...folders, lower: lowerDirs, allowsSetuid: allowsSetuid(spec) };
    if (!hasUserNamespace(spec)) return await prepareOverlay(overlay);
    const mountIt = await prepareOverlay(await withMappedLayers(overlay, spec, this.paths));
    return () => {
      mountIt();
      stage(this.paths, folders.target);
    };
  }

  async mountVolumes({ spec, status }: ContainerRecord): Promise<void> {
    await mountVolumes(this.#host, { spec, paths: this.paths, wakes: "sleep" in status });
  }

  /** Begins to read the files that the move's source had in its page cache. Call this when the memory is restored. */
  warmCache(record: ContainerRecord | undefined): void {
    if (this.warming.list === undefined || record?.status.kind !== "running") return;
    this.warming.begin({
      trees: warmTreesOf(record.spec, this.paths),
      initPid: record.status.init.pid,
      limitBytes: record.spec.limits?.memoryBytes ?? 0,
      hostBytes: spareMemoryBytes(this.#host.cgroups, this.#host.config),
    });
  }

  /** Changes the limits of a container that may be running. */
  async applyLimits(spec: ContainerSpec, before = spec, kinds = LIMIT_KINDS): Promise<void> {
    await attemptAll([
      () => enforceLimits(this, spec.limits, before.limits, kinds),
      ["resize its tmpfs mounts", () => kinds.includes("memory") && fitMemoryMounts(spec, this.paths)],
    ]);
  }

  /** Applies the limits if there are any that runc does not set. */
  async applyOwnLimits({ limits }: ContainerSpec): Promise<void> {
    if (featuresFor(limits).length > 0) await enforceLimits(this, limits);
  }

  /** `onNamespace` is called when the namespace exists, before it has its links and rules. It gets `rules` besides the usual ones. */
  async prepareNetwork(
    record: ContainerRecord,
    { onNamespace, rules }: { onNamespace?: () => void; rules?: string } = {},
  ): Promise<void> {
    this.#dropPlug();
    this.sleeper.stopListening();
    const makeNamespace = async (name: string): Promise<void> => {
      await (hasUserNamespace(record.spec)
        ? makeUserNamespaces(record.spec, this.paths, this.attachment)
        : runTool("ip", ["netns", "add", name]));
      onNamespace?.();
    };
    await this.#host.network.attach(record, makeNamespace, rules);
  }

  /** Returns the container's connection to the container network. Its network namespace must exist. */
  async plug(record: ContainerRecord): Promise<NetworkPlug> {
    this.#plug ??= NetworkPlug.open(this.attachment, record);
    this.#plug.findLinks();
    return this.#plug;
  }

  watchTraffic({ mac }: ContainerRecord): TrafficWatch {
    return new TrafficWatch(this.attachment, mac);
  }

  /**
   * Records the TCP connections of the frozen processes, and holds the packets that arrive until the sleeper listens.
   * Call this when the container has been saved, before its processes are killed.
   */
  fallAsleep(): void {
    this.sleeper.forget();
    this.sleeper.inherit(this.#plug?.releaseStragglers()?.asHold());
    try {
      noteConnections(this.paths.sleeperConnections, this.cgroup.processes());
    } catch (error) {
      this.#host.logger.warn(
        { container: this.id, err: error },
        "could not list the container's connections; their keepalive probes will wake it",
      );
    }
  }

  /** Puts a container that has no processes on the network as a sleeper; see `SleeperLink.listen`. */
  listenAsleep(record: ContainerRecord, onCall: () => void): Promise<void> {
    return this.sleeper.listen(record, onCall, () => this.prepareNetwork(record));
  }

  get hasSleepFiles(): boolean {
    return existsSync(this.paths.sleep);
  }

  /** Deletes the saved memory of a sleeper. A power cut afterwards does not bring it back. */
  async dropSleep(): Promise<void> {
    if (!this.hasSleepFiles) return;
    await unmountAndRemove(this.paths.sleep);
    await syncFolder(this.paths.data);
  }

  async #detachNetwork(): Promise<void> {
    await attemptAll([
      () => this.#dropPlug(),
      () => this.sleeper.stopListening(),
      () => this.#host.network.detach(this.id),
    ]);
  }

  #dropPlug(): void {
    const plug = this.#plug;
    this.#plug = undefined;
    plug?.[Symbol.dispose]();
  }

  /** @param files a placeholder has none, because they and their mount points have not arrived yet */
  async writeBundle(
    record: ContainerRecord,
    rootfs: string,
    files: readonly BoundFile[] = [],
  ): Promise<void> {
    const config = record.image.config ?? ImageConfig.create();
    if (commandOf(record.spec, config).length === 0) {
      throw new GodwitError(
        "invalid",
        `the image ${record.image.name} has no default command; give one after --`,
      );
    }
    const absent = rootfs === this.paths.placeholderRootfs ? lateMountsOf(record.spec, this.paths) : [];
    const user = userOf(record, rootfs);
    const bundle = ociConfig({
      spec: specForRunc(record.spec),
      isFirstStart: record.epoch === 1 && record.restarts + record.restartGeneration === 0,
      image: config,
      rootfs: reachablePath(record.spec, this.paths, rootfs),
      provided: [
        ...providedMountsOf(record.spec, this).filter(({ source }) =>
          absent.every((one) => one.source !== source),
        ),
        ...files.map(({ destination, options, source }) => ({ destination, options, source })),
      ],
      usernsPath: this.paths.userNamespace,
      netnsPath: this.attachment.namespacePath,
      cgroupsPath: this.#host.cgroups.runcPath(this.paths.cgroup),
      user,
      // A placeholder runs none of the container's programs.
      ...(rootfs === this.paths.rootfs && { home: homeOf(record.spec, this.paths, user.uid) }),
      mostOpenFiles: hardLimit("open files"),
    });
    await writeFile(`${this.paths.bundle}/config.json`, ociJson(bundle), { mode: 0o600 });
  }

  initProcess(pid: number): InitProcess {
    const stat = processStat(pid);
    if (stat === undefined)
      throw new GodwitError("internal", `the container's first process (${pid}) ended unexpectedly`);
    return { pid, startTicks: stat.startTicks };
  }

  /** Makes the shim read the container's output and record the exit of `init`. */
  async attachOutput(
    { spec }: Pick<ContainerRecord, "spec">,
    pipes: OutputPipes,
    init: InitProcess,
    partial?: { o: string; e: string },
  ): Promise<void> {
    this.#dropSpareReaders();
    const [stdout, stderr] = (this.#spareReaders = pipes.takeReaders());
    writeOutputNames(this.paths.outputNames, [stdout, stderr]);
    await this.#attach(spec, init, {
      stdout: `/proc/${process.pid}/fd/${stdout}`,
      stderr: `/proc/${process.pid}/fd/${stderr}`,
      ...(partial === undefined ? {} : { partial }),
    });
  }

  /**
   * Reconnects the output after a restart of the agent or the shim. After a restart of the agent, the pipes
   * are found through the container's processes.
   */
  async reattachOutput({ spec }: Pick<ContainerRecord, "spec">, init: InitProcess): Promise<void> {
    await this.#attach(spec, init, { stdout: this.#findOutput(init, 1), stderr: this.#findOutput(init, 2) });
  }

  /**
   * Opens the pipes of a frozen container that an earlier agent has started. A dump takes them from the shim, and
   * without any reader the container's next write would end it with SIGPIPE.
   */
  holdOutput(init: InitProcess): void {
    if (this.#spareReaders.length > 0) return;
    this.#spareReaders = [this.#findOutput(init, 1), this.#findOutput(init, 2)].map((path) =>
      path === ""
        ? undefined
        : openSync(path, constants.O_RDONLY | constants.O_NONBLOCK | constants.O_NOCTTY),
    );
  }

  /** Returns a path that opens the pipe, or "" if the container has closed it. */
  #findOutput(init: InitProcess, descriptor: 1 | 2): string {
    const spare = this.#spareReaders[descriptor - 1];
    if (spare !== undefined) return `/proc/${process.pid}/fd/${spare}`;
    const name = this.outputNames()[descriptor === 1 ? "stdout" : "stderr"];
    return findPipe(name, `/proc/${init.pid}/fd/${descriptor}`, this.cgroup.processes());
  }

  /** Returns the names of the pipes that carry the container's output, whichever of its processes have them open. */
  outputNames(): OutputNames {
    return readOutputNames(this.paths.outputNames);
  }

  async #attach(
    { limits }: ContainerSpec,
    init: InitProcess,
    output: Pick<AttachRequest, "partial" | "stderr" | "stdout">,
  ): Promise<void> {
    const { logBytes = 0 } = limits ?? {};
    await this.#host.shim.attach({
      container: this.id,
      dir: this.paths.log,
      initPid: init.pid,
      startTicks: init.startTicks,
      ...(logBytes === 0 ? {} : { logBytes }),
      ...output,
    });
  }

  isRunning(init: InitProcess): boolean {
    return isAlive(init.pid, init.startTicks);
  }

  /**
   * Sends the stop signal, and SIGKILL after the grace period. Its connections get the rest of that period. Resolves when
   * none of its processes runs, and its peers know that.
   */
  async halt(record: ContainerRecord, init: InitProcess, signal: AbortSignal): Promise<EndedConnections> {
    const untilMs = performance.now() + stopGraceMs(record.spec);
    const open = await this.#unlessFailing(() => openConnections(this.attachment));
    await this.askToEnd(record, init, signal);
    const reset = await this.killAndDeliver(untilMs - performance.now(), signal);
    return { ended: new Set([...open, ...reset]).size, reset: reset.length };
  }

  /** Kills the processes of a container that ends for good, and lets its connections finish; see last-answers.ts. */
  async killAndDeliver(withinMs: number, hurry?: AbortSignal): Promise<string[]> {
    const untilMs = performance.now() + withinMs;
    await this.cgroup.killAll();
    const reset = await this.#unlessFailing(() => deliverLastAnswers(this.attachment, untilMs, hurry));
    if (reset.length > 0)
      this.#host.logger.info(
        { container: this.id, connections: reset.length },
        "reset unfinished connections",
      );
    return reset;
  }

  /** A stop takes effect whatever becomes of the connections. */
  async #unlessFailing(work: () => string[] | Promise<string[]>): Promise<string[]> {
    try {
      return await work();
    } catch (error) {
      this.#host.logger.warn(
        { container: this.id, err: error },
        "could not see to the connections of a stopping container",
      );
      return [];
    }
  }

  /** Sends the stop signal, and waits until the first process has ended or the grace period is over. Never rejects. */
  async askToEnd(record: ContainerRecord, init: InitProcess, signal: AbortSignal): Promise<void> {
    const deadlineMs = performance.now() + stopGraceMs(record.spec);
    await attemptAll([
      () => this.cgroup.thaw(),
      () => this.isRunning(init) && this.#askToStop(record, init, signal),
    ]).catch((err: unknown) =>
      this.#host.logger.warn(
        { container: this.id, err },
        "could not ask the container to stop; it will be killed after its grace period",
      ),
    );
    while (this.isRunning(init) && performance.now() < deadlineMs && !signal.aborted) await delay(20);
  }

  /** Kills the container, and the programs that work on it from outside, so that no step waits for them any more. */
  async kill(): Promise<void> {
    // A traced process is gone only when its tracer is, so kill both concurrently.
    await Promise.all([this.cgroup.killAll(), attemptAll([...this.#killers])]);
  }

  /** Registers `end` to be called by `kill`, until the result is disposed. */
  onKill(end: () => unknown): Disposable {
    this.#killers.add(end);
    return { [Symbol.dispose]: () => void this.#killers.delete(end) };
  }

  async #askToStop({ image, spec }: ContainerRecord, init: InitProcess, signal: AbortSignal): Promise<void> {
    const program = basename(readLink(`/proc/${init.pid}/exe`), " (deleted)");
    const hasSignal = Boolean(spec.stopSignal || image.config?.stopSignal);
    const command = isGuest(spec) && !hasSignal ? SHUTDOWN_COMMANDS.get(program) : undefined;
    if (command === undefined)
      return await this.#host.runc.kill(this.id, stopSignalOf(spec, image.config, program));
    const inTime = AbortSignal.any([signal, AbortSignal.timeout(stopGraceMs(spec))]);
    const outcome = await this.#host
      .exec()
      .command(this.id, command, inTime)
      .catch((error: unknown) => ({ code: undefined, err: error }));
    // The shutdown itself may end the command.
    if (outcome.code !== 0 && this.isRunning(init))
      this.#host.logger.warn(
        { container: this.id, command, ...outcome },
        "the shutdown command failed; the container will be killed after its grace period",
      );
  }

  /** A frozen container with a dump is restored elsewhere or later, so killing it must not release its robust mutexes. */
  async #killCopy(): Promise<void> {
    if (existsSync(this.paths.images) && this.cgroup.isFrozen()) disownMutexes(this.cgroup.processes());
    await Promise.all([this.warming.end(), this.cgroup.killAll()]);
  }

  /** Kills all processes of the container and removes its mounts, network and cgroup. Its files stay. Idempotent. */
  async tearDown(): Promise<void> {
    // Kill first, so that no live process loses its mounts or its network.
    if (!this.#isAbandoned) await this.#killCopy();
    const releaseAll = (): Promise<void> =>
      attemptAll([
        // A shim that is late may still be about to open the spare readers by their numbers.
        ["disconnect its output", () => this.#detachOutput().then(() => this.#dropSpareReaders())],
        ["remove its network", () => this.#detachNetwork()],
        () => this.storage.unmount(),
        () => unmountAndRemove(this.paths.staging),
        () => saveCarriedConfigs(this.paths).then(() => unmountBelow(this.paths.dir)),
        () => this.removePlaceholder(),
        () => endFilling(this.paths.lazyPages),
      ]);
    await attemptAll([
      // Remove the dump's folder last: while it exists, `clearRemains` retries a sleeper's teardown.
      () => releaseAll().then(() => unmountAndRemove(this.paths.images)),
      () => this.#host.runc.forget(this.id),
      () => this.#isAbandoned || this.cgroup.remove(),
    ]);
  }

  /**
   * Kills the processes of a container that leaves this host. Processes that are blocked on hung storage may not exit,
   * but never run again. They are left in their cgroup, which is removed later.
   */
  async abandon(): Promise<void> {
    if (this.#isAbandoned) return;
    await this.#killCopy().catch((error: unknown) => {
      if (this.storage.silent === undefined) throw error;
      this.#host.logger.warn(
        { container: this.id, err: error },
        "left processes that wait for shared storage",
      );
      this.#isAbandoned = true;
    });
  }

  /** Tears the container down and removes its files too: nothing is left of it. */
  async remove(): Promise<void> {
    await attemptAll([
      () => dropCarriedConfigs(this.paths),
      () => this.tearDown(),
      () => this.sleeper.forget(),
    ]);
    // Files are deleted only when nothing uses them. The record goes last, so that a failed removal is repeated.
    await throwAway(this.paths.data, this.#host.config.dataDir, this.#host.logger);
    await forgetRecord(this.#host.config, this.id);
    await unmountAndRemove(this.paths.dir, { isAbandoned: true });
  }

  async #detachOutput(): Promise<void> {
    try {
      await this.#host.shim.detach(this.id);
    } catch (error) {
      if (GodwitError.from(error).code !== "not-found") throw error;
    }
  }

  #dropSpareReaders(): void {
    for (const descriptor of this.#spareReaders) if (descriptor !== undefined) closeSync(descriptor);
    this.#spareReaders = [];
  }
}

/** Returns the user that the container's command starts as. */
export const userOf = ({ image, spec }: ContainerRecord, rootfs: string): ResolvedUser =>
  resolveUser(rootfs, isGuest(spec) ? "" : spec.user || (image.config?.user ?? ""), spec.sandbox?.groupAdd);

/** Users of Docker expect a command to be passed to the image's entrypoint, but here it replaces that. */
function withEntrypointHint(error: GodwitError, { image, spec }: ContainerRecord): GodwitError {
  const [entrypoint] = image.config?.entrypoint ?? [];
  const isReplaced = entrypoint !== undefined && (spec.command[0] ?? entrypoint) !== entrypoint;
  if (!isReplaced || !error.message.includes("exec: ")) return error;
  const hint = `to pass the command to the image's entrypoint ${entrypoint}, run it with --args`;
  return new GodwitError(error.code, `${error.message}; ${hint}`, { cause: error });
}
