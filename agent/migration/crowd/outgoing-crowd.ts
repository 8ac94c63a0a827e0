/**
 * Takes a container's crowd aside with the program of agent/c/crowd: the many threads, sibling processes and connections for
 * each of which CRIU would take long. CRIU dumps the rest.
 */

import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

import { GodwitError } from "../../../shared/error.ts";
import { CROWD_KINDS } from "../../criu/changes.ts";
import type { Pages } from "../../memory/page-runs.ts";
import { MIN_CROWD } from "../../model/crowd-size.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import type { AddressRange } from "../../native/pagemap-scan.ts";
import type { KnownWriters } from "../../runtime/layer/writers.ts";
import { contentsOf, siblingsAmong } from "../forecast/contents.ts";
import type { Copy } from "../copy/copy-job.ts";
import type { RseqArea } from "./crowd-note.ts";
import { logMissed } from "../../criu/report.ts";
import { WITH_CROWD } from "../../../proto/contract/crowd-fault.ts";

/** A process that the target makes by forking its model, another child of the same parent. */
export interface Sibling {
  readonly pid: number;
  readonly innerPid: number;
  /** The model's pid inside the container. */
  readonly model: number;
  /** The sibling's own pages. All others are absent, or shared copy-on-write with its model. */
  readonly own: readonly Pages[];
  /** The pages of `own` that cannot be inherited by forking the model. */
  readonly fresh: readonly Pages[];
  /** The pages of `own` that the kernel has not marked as written. */
  readonly unmarked: readonly Pages[];
}

export interface Crowd extends KnownWriters {
  readonly siblings: readonly Sibling[];
  /** The threads and siblings. Each has the timer slack and the personality of the process that creates it. */
  readonly tasks: readonly { readonly tid: number; readonly maker: number; readonly rseq: RseqArea }[];
  readonly connections: number;
  /** CRIU sees each of these rows of stacks as one mapping. */
  readonly rows: readonly (AddressRange & { readonly pid: number })[];
}

/** A post-copy's pager relies on the mappings in CRIU's dump, so stacks and siblings are then left to CRIU. */
const isPossible = (kind: (typeof CROWD_KINDS)[number], { order }: Copy): boolean =>
  kind === "threads" || kind === "connections" || order.mode !== MigrationMode.POSTCOPY;

export class OutgoingCrowd implements AsyncDisposable {
  readonly #copy: Copy;
  readonly #child: ChildProcessWithoutNullStreams;
  readonly #lines: AsyncIterator<string>;
  readonly #exited: Promise<unknown>;
  #complaint = "";

  private constructor(copy: Copy, program: string, kinds: readonly string[]) {
    const { runtime, waitingDump } = copy;
    const words = [
      runtime.paths.images,
      runtime.cgroup.freezerPath,
      kinds.join(),
      `${waitingDump.session.pid}`,
    ];
    this.#copy = copy;
    this.#child = spawn(program, words, { cwd: "/" });
    this.#exited = once(this.#child, "close").catch(() => undefined); // the missing answer reports it
    const killing = runtime.onKill(() => this.#child.kill("SIGKILL"));
    void this.#exited.then(() => killing[Symbol.dispose]());
    this.#lines = createInterface(this.#child.stdout)[Symbol.asyncIterator]();
    this.#child.stdin.on("error", () => undefined); // the same
    this.#child.stderr.on("data", (text: Buffer) => (this.#complaint = String(text).trim()));
  }

  /** Looks at the running container. Returns undefined if CRIU is to dump all of it. */
  static async look(copy: Copy): Promise<OutgoingCrowd | undefined> {
    const { host, purpose, runtime, sender } = copy;
    const { takesAllCrowds = false, withoutShortcuts = [] } = host.config;
    const kinds = CROWD_KINDS.filter((kind) => !withoutShortcuts.includes(kind) && isPossible(kind, copy));
    if (purpose.kind !== "move" || host.crowdProgram === undefined || kinds.length === 0) return undefined;
    const pids = runtime.cgroup.processes();
    const { connections, threads } = contentsOf(pids, 0);
    if (
      !takesAllCrowds &&
      siblingsAmong(pids) < MIN_CROWD.siblings &&
      threads < MIN_CROWD.threads &&
      connections < MIN_CROWD.connections
    )
      return undefined;
    if (!sender.peer.takesCrowd || purpose.crowd.isSuspected) {
      const why = sender.peer.takesCrowd
        ? "the container's last move had one, and failed"
        : "the target does not take it";
      logMissed(host.logger, "crowd", why);
      return undefined;
    }
    await using started = new AsyncDisposableStack();
    const words = [...kinds, host.writeTracking.kind, ...(takesAllCrowds ? ["all"] : [])];
    const crowd = started.use(new OutgoingCrowd(copy, host.crowdProgram, words));
    const { isWorthIt, missed } = await crowd.#ask<{ isWorthIt: boolean }>(crowd.#pidsLine());
    if (!isWorthIt) {
      if (missed !== "") logMissed(host.logger, "crowd", missed);
      return undefined;
    }
    started.move();
    return crowd;
  }

  /**
   * Call this when the container is frozen. It is frozen again afterwards.
   * @param unplug is called when no task is in the middle of a system call any more
   */
  async takeAside(unplug: () => void): Promise<Crowd> {
    const { host, order, purpose } = this.#copy;
    if (purpose.kind === "move") purpose.crowd.wasTaken = true;
    await this.#ask(this.#pidsLine());
    unplug();
    const crowd = await this.#ask<Crowd>("");
    const { connections, siblings, tasks } = crowd;
    const threads = tasks.length - siblings.length;
    host.logger.info(
      { migration: order.id, threads, siblings: siblings.length, connections },
      "took the crowd aside",
    );
    return crowd;
  }

  /** Call this when CRIU has dumped and the container is frozen again. Resolves when the crowd is in the dump's folder. */
  async complete(): Promise<void> {
    const { missed } = await this.#ask("");
    if (missed !== "") logMissed(this.#copy.host.logger, "crowd", missed);
  }

  #pidsLine(): string {
    const { running, runtime } = this.#copy;
    return [...new Set([running.init.pid, ...runtime.cgroup.processes()])].join(" ");
  }

  async #ask<T>(line: string): Promise<T & { readonly missed: string }> {
    this.#child.stdin.write(`${line}\n`);
    const answer = await this.#lines.next();
    if (answer.done !== true && answer.value.endsWith('"}'))
      return JSON.parse(answer.value) as T & { missed: string };
    await this.#exited;
    if (this.#copy.purpose.kind === "move") this.#copy.purpose.crowd.wasTaken = true;
    const why =
      this.#complaint || `the program has ended with ${this.#child.signalCode ?? this.#child.exitCode}`;
    throw new GodwitError(
      "internal",
      `${WITH_CROWD}: cannot dump its threads, processes or connections: ${why}`,
    );
  }

  /** Lets go of the crowd. The program is not killed, because a task may be running its code. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.stdin.end();
    this.#child.stdout.resume();
    await this.#exited;
  }
}
