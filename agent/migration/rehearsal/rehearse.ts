/** Tries out whether CRIU can dump a running container, without moving it. */

import { GodwitError } from "../../../shared/error.ts";
import { Admission } from "../admission/admission.ts";
import { dump, EXTERNAL_NETNS } from "../../criu/criu.ts";
import { correctFiles } from "../../criu/dump-files/correct-files.ts";
import { noteOtherNames } from "../../criu/dump-files/other-names.ts";
import { keepSettings } from "../../criu/settings/read-settings.ts";
import { isGuest } from "../../model/guest.ts";
import { findOtherNames } from "../../volumes/other-names.ts";
import { filled } from "../../pager/lazy-pages.ts";
import { noteWatchedFiles } from "../../criu/dump-files/watched-files.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import type { MigrationHost } from "../migration-host.ts";
import { dumpOptionsOf } from "../copy/dump-options.ts";
import { listDumpFiles, makeDumpFolder } from "../files/dump-folder.ts";
import { reasonOf } from "../reason.ts";
import { freezeAtRest, unplug } from "../copy/freeze-processes.ts";
import { settleConnections } from "../parts/settle-connections.ts";
import { thaw } from "../source/thaw.ts";
import { PreparedDump } from "../copy/prepared-dump.ts";
import type { ContainerRecord, RecordStatus } from "../../model/record.ts";
import { unmountAndRemove } from "../../native/remove-tree.ts";
import { runFirst } from "../../native/scheduling.ts";
import { shutdownSocket } from "../../native/sockets.ts";
import type { NetworkPlug } from "../../runtime/network/plug.ts";
import type { Stragglers } from "../../runtime/network/stragglers.ts";
import { watchesOf } from "../../criu/watches.ts";
import { dropPages } from "./drop-pages.ts";

/**
 * How long connections and processes may take to settle. The container keeps running meanwhile, except for moments.
 */
const AT_REST_MS = 500;
/** Longest wait for CRIU to set itself up. The container runs meanwhile. */
const START_MS = 30_000;
/** How long CRIU may take to give up after it was told to. After that it is killed. */
const HANGS_AFTER_MS = 10_000;
/** Used instead of a migration's id in the record of a frozen container. No migration has this id. */
const REHEARSAL = "rehearsal";

export interface RehearsalInputs {
  readonly host: MigrationHost;
  readonly runtime: ContainerRuntime;
  /** Returns the present record: its status changes during the rehearsal. */
  readonly record: () => ContainerRecord | undefined;
  /** Longest freeze; after that the rehearsal is given up. */
  readonly limitMs: number;
  readonly signal: AbortSignal;
  /** Persists the status before it returns. */
  readonly setStatus: (status: RecordStatus) => void;
  /** Called with the time for which the container was frozen, whatever the outcome. */
  readonly frozenFor: (ms: number) => void;
}

/**
 * Has CRIU dump a running container as in a move, but without its memory: CRIU only lists which pages there
 * are. What it refuses here it would also refuse in a move. The container is thawed afterwards in any case.
 * If the agent dies halfway, the record tells the next agent to thaw it.
 *
 * @throws GodwitError `refused` with CRIU's reason; any other error says nothing about the container
 */
export async function rehearseDump(inputs: RehearsalInputs): Promise<void> {
  const { host, record, runtime } = inputs;
  const before = record();
  const running = before?.status;
  if (before === undefined || running?.kind !== "running")
    throw new GodwitError("unavailable", "the container is not running");
  const { init, startedAtMs } = running;
  using deadline = new Deadline(inputs.signal);
  const { signal } = deadline;
  await filled(runtime.paths.lazyPages, signal);
  using _paused = await runtime.warming.pause();
  await using undo = new AsyncDisposableStack();
  undo.defer(() => unmountAndRemove(runtime.paths.images));
  await makeDumpFolder(runtime.paths.images);
  const waitingDump = undo.use(await PreparedDump.start(host, init.pid, runtime.paths.images));
  const plug = await runtime.plug(before);
  const stragglers = await plug.openStragglers(true);
  undo.defer(() => plug.dropStragglers());
  deadline.set(START_MS, `its open files were not listed within ${START_MS} ms`);
  const watches = await watchesOf(runtime.cgroup.processes(), signal);
  noteWatchedFiles(runtime.paths.images, (await runtime.watchedPaths.find(init.pid, watches)).files);
  signal.throwIfAborted();
  let frozenAtMs: number | undefined;
  let isDumped = false;
  let isRefused = false;
  let refusal: GodwitError | undefined;
  // From here on the host changes things that a thaw reverts. An agent that finds this status thaws the container.
  inputs.setStatus({ kind: "frozen", init, startedAtMs, migrationId: REHEARSAL, sent: "no" });
  const freeze = async (): Promise<void> => {
    deadline.set(AT_REST_MS, `its processes and connections did not settle within ${AT_REST_MS} ms`);
    await settleConnections({ plug, initPid: init.pid, usesCookies: false }, signal);
    frozenAtMs = performance.now();
    // A CPU limit would also slow down the code that CRIU runs inside the container. The thaw sets the limit again.
    runtime.cgroup.limitCpu(0);
    const { exitCodes } = await freezeAtRest(runtime, init.pid, { plug }, undefined, signal);
    deadline.set(inputs.limitMs, `the dump took longer than ${Math.round(inputs.limitMs)} ms`);
    // The target also checks the settings that travel with the dump.
    const frozen = runtime.cgroup.processes();
    await keepSettings(runtime.paths.images, frozen, exitCodes, before.spec.limits?.cpuset);
    noteOtherNames(runtime.paths.images, await findOtherNames(init.pid, frozen, before.spec.volumes));
  };
  try {
    deadline.set(START_MS, `CRIU did not start within ${START_MS} ms`);
    await dumpWithoutMemory(inputs, {
      spec: before.spec,
      initPid: init.pid,
      link: { plug, stragglers },
      waitingDump,
      freeze,
      signal,
    });
    isDumped = true;
  } catch (error) {
    // CRIU may be waiting for an answer that will never come, and releases the processes only when it ends.
    await waitingDump.session[Symbol.asyncDispose]();
    const reason = reasonOf(error, signal, runtime, init);
    isRefused = GodwitError.from(reason).code === "refused";
    throw reason;
  } finally {
    const now = record();
    const thawed =
      now && (await thaw(runtime, now, { isIntact: isDumped && running.unfinished === undefined }));
    if (frozenAtMs !== undefined) inputs.frozenFor(performance.now() - frozenAtMs);
    if (isDumped) refusal = await refusalElsewhere(host.criuVersion, runtime, before);
    const isKnownToWork = refusal === undefined && (isDumped || (running.dumped === true && !isRefused));
    if (thawed !== undefined) inputs.setStatus({ ...thawed, ...(isKnownToWork && { dumped: true }) });
  }
  if (refusal !== undefined) throw refusal;
}

/**
 * Returns why other hosts would reject the dump, or undefined if they would take it. They compare it with
 * what they allow their own containers.
 */
async function refusalElsewhere(
  criuVersion: string,
  { paths }: ContainerRuntime,
  { spec }: ContainerRecord,
): Promise<GodwitError | undefined> {
  try {
    correctFiles(paths.images, { isGuest: isGuest(spec) });
    const names = listDumpFiles(paths.images);
    await Admission.prepare(paths, process.pid, criuVersion, spec).foresee(names, EXTERNAL_NETNS);
    return undefined;
  } catch (error) {
    return GodwitError.from(error);
  }
}

interface DumpOptions {
  readonly spec: ContainerRecord["spec"];
  readonly initPid: number;
  readonly link: { readonly plug: NetworkPlug; readonly stragglers: Stragglers };
  readonly waitingDump: PreparedDump;
  readonly freeze: () => Promise<void>;
  readonly signal: AbortSignal;
}

async function dumpWithoutMemory(
  { host, runtime }: RehearsalInputs,
  { freeze, initPid, link, signal, spec, waitingDump }: DumpOptions,
): Promise<void> {
  const { pageSocket, session } = waitingDump;
  const pages = dropPages(pageSocket, host.criuVersion);
  pages.catch(() => shutdownSocket(pageSocket)); // this makes the dump fail
  // Without its page socket CRIU cannot go on. It then reverts its changes and releases the processes.
  const giveUp = (): void => shutdownSocket(pageSocket);
  signal.addEventListener("abort", giveUp, { once: true });
  const hang = endWhenHanging(waitingDump, host, signal);
  try {
    await dump({
      ...dumpOptionsOf(runtime, spec, initPid),
      session,
      pageSocketIndex: 0,
      onBegun: async () => {
        await freeze();
        runFirst(session.pid);
      },
      onNetworkLock: () => {
        signal.throwIfAborted();
        unplug(link);
        return Promise.resolve();
      },
      // CRIU has thawed the cgroup and stops the tasks by tracing them. They must not run before their
      // network link is back.
      onDumped: () => runtime.cgroup.freeze(signal),
    });
  } finally {
    hang[Symbol.dispose]();
    signal.removeEventListener("abort", giveUp);
    shutdownSocket(pageSocket);
    await pages.catch(() => undefined);
  }
}

/**
 * Kills a CRIU that hangs after the rehearsal was given up. Waits longer while the host's fence is closed:
 * processes in frozen containers cannot end then, and neither can a CRIU that waits for them.
 */
function endWhenHanging(
  waitingDump: PreparedDump,
  { fence, logger }: Pick<MigrationHost, "fence" | "logger">,
  signal: AbortSignal,
): Disposable {
  let timer: NodeJS.Timeout | undefined;
  const wait = (): void => {
    timer = setTimeout(() => {
      if (fence.isClosed) return wait();
      logger.error({ criu: waitingDump.session.pid }, "CRIU hangs in a rehearsal; killing it");
      void waitingDump.session[Symbol.asyncDispose]();
    }, HANGS_AFTER_MS);
  };
  signal.addEventListener("abort", wait, { once: true });
  return {
    [Symbol.dispose]: () => {
      signal.removeEventListener("abort", wait);
      clearTimeout(timer);
    },
  };
}

/** Aborts with the given signal, or when the time limit that was set last has passed. */
class Deadline implements Disposable {
  readonly signal: AbortSignal;
  readonly #late = new AbortController();
  #timer: NodeJS.Timeout | undefined;

  constructor(signal: AbortSignal) {
    this.signal = AbortSignal.any([signal, this.#late.signal]);
  }

  set(ms: number, why: string): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#late.abort(new GodwitError("deadline", why)), ms);
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
  }
}
