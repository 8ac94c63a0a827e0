/** Processes, threads and open files. CRIU dumps them, except for the crowd; this part adds what CRIU leaves out. */

import { attemptAll } from "../../../shared/attempt-all.ts";
import type { RememberedFile } from "../../../proto/gen/godwit/v1/stream.ts";
import { noteWatchedFiles } from "../../criu/dump-files/watched-files.ts";
import { keepSettings } from "../../criu/settings/read-settings.ts";
import { CROWD_KINDS } from "../../criu/changes.ts";
import { watchesOf } from "../../criu/watches.ts";
import type { Amounts } from "../../model/forecast.ts";
import { isGuest } from "../../model/guest.ts";
import { bootIdOf } from "../../runtime/container/boot-id.ts";
import { saveCgroups } from "../../runtime/container/delegation.ts";
import { OutgoingCrowd } from "../crowd/outgoing-crowd.ts";
import { contentsOf, siblingsAmong } from "../forecast/contents.ts";
import { findRememberedFiles, programsWithSqlite, type SqliteUsers } from "../inodes/remembered-files.ts";
import type { Copy } from "../copy/copy-job.ts";
import { providedIn } from "../copy/dump-options.ts";
import { endExecSessions } from "../copy/exec-sessions.ts";
import { ONE_CORE_FROM_PROCESSES, shareOneCore } from "./one-core.ts";
import type { Described, Frozen, Part, Subject } from "./part.ts";
import { reported } from "../../criu/report.ts";
import { hiddenState } from "../preflight/hidden-state.ts";
import { halfReadFolder } from "../preflight/folders.ts";
import { awaitPassing, PASSES_WITHIN_MS, firstObstacle } from "../copy/passing.ts";
import { prepareAdjustments, noteSystemV } from "../../criu/system-v.ts";
import { DumpRefused } from "../../criu/dump-refused.ts";

export class Processes implements Part {
  /** Undefined if CRIU dumps all of the container. */
  crowd: OutgoingCrowd | undefined;
  readonly #copy: Copy;
  #blockedSessions: Disposable | undefined;
  #withSqlite: SqliteUsers = { programs: new Set(), isComplete: false };

  private constructor(copy: Copy) {
    this.#copy = copy;
  }

  static estimate({ host, runtime, sample }: Subject): Amounts {
    const pids = runtime.cgroup.processes();
    const { descriptors, threads } = contentsOf(pids, runtime.watchedPaths.count);
    const isOff = CROWD_KINDS.some((kind) => host.config.withoutShortcuts?.includes(kind));
    const crowd = host.crowdProgram === undefined || isOff ? {} : { siblings: siblingsAmong(pids) };
    return { processes: sample.processes, threads, descriptors, ...crowd };
  }

  static open(copy: Copy): Processes {
    return new Processes(copy);
  }

  /** Waits, while the container runs, until none of its processes is in a state that cannot move. */
  async awaitMovable(): Promise<void> {
    const { record, running, runtime, signal } = this.#copy;
    const find = (pid: number) => hiddenState(pid) ?? halfReadFolder(pid, record.spec.volumes);
    await awaitPassing(() => runtime.cgroup.processes(), find, performance.now() + PASSES_WITHIN_MS, signal);
    prepareAdjustments(running.init.pid, runtime.cgroup.processes());
  }

  async settle(): Promise<void> {
    this.#blockedSessions = await endExecSessions(this.#copy);
    this.crowd = await OutgoingCrowd.look(this.#copy);
  }

  /** Call this right before the freeze, because programs may open files at any time. */
  async lookAhead(): Promise<void> {
    const { record, running, runtime } = this.#copy;
    this.#withSqlite = await programsWithSqlite(this.#curable(), record.spec.volumes);
    const { files } = await runtime.watchedPaths.find(
      running.init.pid,
      await watchesOf(runtime.cgroup.processes(), this.#copy.signal),
    );
    noteWatchedFiles(runtime.paths.images, files);
  }

  async saveSettings({ atRest, crowd, pids }: Frozen): Promise<void> {
    const { record, runtime } = this.#copy;
    const cpuset = record.spec.limits?.cpuset;
    const makers = new Map(crowd?.tasks.map(({ maker, tid }) => [tid, maker]));
    const settings = await keepSettings(runtime.paths.images, pids, atRest.exitCodes, cpuset, makers);
    // The crowd is dumped on all cores, so a container that has one is not pinned.
    if (crowd === undefined && pids.length >= ONE_CORE_FROM_PROCESSES) shareOneCore(this.#copy, settings);
  }

  /** Refuses state that no dump can hold, saves a guest's cgroups, and returns the notes on System V objects. */
  saveKernelState({ pids }: Frozen): readonly string[] {
    const { record, running, runtime } = this.#copy;
    const hidden = firstObstacle(pids, hiddenState);
    if (hidden !== undefined) throw new DumpRefused(hidden.blocker.reason);
    const ofSystemV = noteSystemV(running.init.pid, pids);
    if (isGuest(record.spec)) saveCgroups(runtime.cgroup.v2Folder, runtime.paths.images);
    return ofSystemV;
  }

  describe(ofSystemV: readonly string[]): Described {
    const { host, record, running, runtime } = this.#copy;
    return {
      containerId: runtime.id,
      criuVersion: host.criuVersion,
      platform: host.platform,
      bootId: bootIdOf(runtime.paths),
      externalMounts: providedIn(runtime, record.spec, running.init.pid),
      watchedFiles: runtime.watchedPaths.count,
      restarts: record.restarts,
      taskNotes: [...reported(runtime.paths.images, "note"), ...ofSystemV],
    };
  }

  /** Returns the processes whose memory may be corrected. */
  #curable(): readonly number[] {
    const { record, runtime } = this.#copy;
    return record.spec.noCures ? [] : runtime.cgroup.processes();
  }

  async findRemembered(): Promise<RememberedFile[]> {
    const { host, order, record } = this.#copy;
    const { files, isComplete } = await findRememberedFiles(
      this.#curable(),
      this.#withSqlite,
      record.spec.volumes,
    );
    if (!isComplete)
      host.logger.warn({ migration: order.id }, "too many open files; some processes keep old inode numbers");
    return files;
  }

  async undo(): Promise<void> {
    await attemptAll([
      () => this.#blockedSessions?.[Symbol.dispose](),
      // The crowd is held until CRIU has ended, and a CRIU that undoes its dump waits for its session to end.
      () => this.crowd && this.#copy.waitingDump.session[Symbol.asyncDispose](),
      () => this.crowd?.[Symbol.asyncDispose](),
    ]);
  }
}
