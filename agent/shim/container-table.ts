/** Keeps track of the containers whose output the shim reads and whose exit it records. */

import { readFileSync, rmSync, statSync } from "node:fs";
import { isAbsolute, join } from "node:path";

import { GodwitError } from "../../shared/error.ts";
import { processStat } from "../../shared/linux/process.ts";
import { orUndefined } from "../../shared/or-undefined.ts";
import { ContainerOutput } from "./container-output.ts";
import { ExitRecorder } from "./exit-recorder.ts";
import type {
  AttachAnswer,
  AttachRequest,
  ContainerStatus,
  DetachAnswer,
  ExitEvent,
  PartialLines,
  RecordedExit,
} from "./protocol.ts";
import { replaceFileSync } from "../../shared/files/replace-file.ts";

/** Number of answers to `detach` that are remembered, in case an agent has died before it could read one. */
const REMEMBERED_DETACHES = 1024;

interface Entry {
  readonly container: string;
  readonly dir: string;
  readonly logBytes: number | undefined;
  readonly output: ContainerOutput;
  initPid: number;
  /** Start time of the init; 0 means that it is not known. */
  startTicks: number;
  exit: RecordedExit | undefined;
}

/** The state of one container that a shim hands over to the next. */
export interface HandedOver {
  readonly container: string;
  readonly dir: string;
  readonly initPid: number;
  readonly startTicks: number;
  readonly descriptors: { readonly o: number | undefined; readonly e: number | undefined };
  readonly partial: PartialLines;
  readonly logBytes?: number;
}

/** The containers that are attached to this shim. */
export class ContainerTable implements Disposable {
  readonly #entries = new Map<string, Entry>();
  readonly #detached = new Map<string, DetachAnswer>();
  readonly #exits: ExitRecorder;
  readonly #publish: (event: ExitEvent) => void;

  constructor(ownChildren: ReadonlySet<number>, publish: (event: ExitEvent) => void) {
    this.#publish = publish;
    this.#exits = new ExitRecorder(ownChildren, (pid, exit) => this.#record(pid, exit));
  }

  reap(): void {
    this.#exits.reap();
  }

  sweep(): void {
    this.#exits.sweep();
  }

  /**
   * Begins to read a container's output. Attaching the same pipes again changes nothing. If the pipes are
   * others, the former ones are read to their present end first.
   */
  attach(request: Omit<AttachRequest, "op">): AttachAnswer {
    const { container, dir } = request;
    if (!isAbsolute(dir))
      throw new GodwitError("invalid", `the log folder of ${container} must be an absolute path`);
    if (request.initPid !== 0) checkPid(request.initPid);
    const former = this.#entries.get(container);
    if (former !== undefined && former.dir === dir && former.output.reads(inodes(request))) {
      if (request.initPid > 0) this.#setInit(former, request.initPid, request.startTicks);
      return { offset: former.output.offset };
    }
    if (former !== undefined) {
      former.output.drain();
      this.#drop(former);
    }
    const partial =
      request.partial ?? former?.output.position().partial ?? this.#detached.get(container)?.partial;
    const { logBytes } = request;
    const output = new ContainerOutput(dir, request, partial, logBytes);
    this.#detached.delete(container);
    const entry: Entry = { container, dir, logBytes, output, initPid: 0, startTicks: 0, exit: undefined };
    this.#entries.set(container, entry);
    if (request.initPid > 0) this.#setInit(entry, request.initPid, request.startTicks);
    return { offset: output.offset };
  }

  setInit(container: string, initPid: number, startTicks: number | undefined): void {
    checkPid(initPid);
    this.#setInit(this.#find(container), initPid, startTicks);
  }

  /** Reads what is in the pipes and releases the container. If called again, it returns the same answer. */
  detach(container: string): DetachAnswer {
    const entry = this.#entries.get(container);
    if (entry === undefined) {
      const before = this.#detached.get(container);
      if (before !== undefined) return before;
      throw notAttached(container);
    }
    entry.output.drain();
    const answer = entry.output.position();
    this.#drop(entry);
    this.#detached.set(container, answer);
    if (this.#detached.size > REMEMBERED_DETACHES) {
      for (const oldest of this.#detached.keys()) {
        this.#detached.delete(oldest);
        break;
      }
    }
    return answer;
  }

  status(): ContainerStatus[] {
    return [...this.#entries.values()].map(({ container, initPid, exit }) => ({
      container,
      initPid,
      ...(exit === undefined ? {} : { exit }),
    }));
  }

  /** Returns what the next shim needs, for every attached container. */
  handOver(): HandedOver[] {
    return [...this.#entries.values()].map(({ container, dir, initPid, logBytes, output, startTicks }) => {
      output.drain();
      return {
        container,
        dir,
        initPid,
        startTicks,
        descriptors: output.descriptors(),
        partial: output.position().partial,
        ...(logBytes === undefined ? {} : { logBytes }),
      };
    });
  }

  [Symbol.dispose](): void {
    for (const entry of this.#entries.values()) entry.output[Symbol.dispose]();
    this.#entries.clear();
  }

  #find(container: string): Entry {
    const entry = this.#entries.get(container);
    if (entry === undefined) throw notAttached(container);
    return entry;
  }

  #setInit(entry: Entry, initPid: number, startTicks: number | undefined): void {
    const same = entry.initPid === initPid && (startTicks === undefined || entry.startTicks === startTicks);
    if (same && (entry.exit !== undefined || entry.startTicks !== 0)) return;
    if (entry.initPid !== 0) this.#exits.forget(entry.initPid);
    entry.exit = undefined;
    entry.initPid = initPid;
    entry.startTicks = startTicks ?? 0;
    const recorded = readExit(entry.dir);
    const isOfThis =
      startTicks === undefined ? processStat(initPid) === undefined : recorded?.startTicks === startTicks;
    if (recorded?.initPid === initPid && isOfThis) {
      const { code, signal, atMs } = recorded;
      entry.startTicks = recorded.startTicks;
      entry.exit = { code, signal, atMs };
      this.#publish({ event: "exit", container: entry.container, initPid, ...entry.exit });
      return;
    }
    rmSync(exitPath(entry.dir), { force: true }); // it belongs to an earlier run of the container
    entry.startTicks = this.#exits.watch(initPid, startTicks);
  }

  #drop(entry: Entry): void {
    if (entry.initPid !== 0) this.#exits.forget(entry.initPid);
    entry.output[Symbol.dispose]();
    this.#entries.delete(entry.container);
  }

  #record(pid: number, exit: RecordedExit): void {
    for (const entry of this.#entries.values()) {
      if (entry.initPid !== pid || entry.exit !== undefined) continue;
      // Log the last output before the exit is reported.
      entry.output.drain();
      entry.exit = exit;
      const path = exitPath(entry.dir);
      const record: ExitRecord = { initPid: pid, startTicks: entry.startTicks, ...exit };
      try {
        replaceFileSync(path, `${JSON.stringify(record)}\n`, "unsynced");
      } catch (error) {
        // The disk may be full. As long as this process lives, `status` and the event still report the exit.
        process.stderr.write(`shim: ${path} cannot be written: ${(error as Error).message}\n`);
      }
      this.#publish({ event: "exit", container: entry.container, initPid: pid, ...exit });
    }
  }
}

/** Content of exit.json in the folder of a container's log. */
export interface ExitRecord extends RecordedExit {
  readonly initPid: number;
  readonly startTicks: number;
}
const exitPath = (dir: string): string => join(dir, "exit.json");

/**
 * Reads the last recorded exit of the container with this log folder, or returns undefined when there is
 * none.
 */
export function readExit(dir: string): ExitRecord | undefined {
  // The file is never incomplete, because it is put in place by a rename.
  return orUndefined(() => JSON.parse(readFileSync(exitPath(dir), "utf8")) as ExitRecord);
}

function checkPid(pid: number): void {
  if (!Number.isInteger(pid) || pid < 2)
    throw new GodwitError("invalid", `${pid} cannot be a container's pid`);
}

function notAttached(container: string): GodwitError {
  return new GodwitError("not-found", `container ${container} is not attached to the shim`);
}

function inodes(paths: { stdout: string; stderr: string }): (number | undefined)[] {
  return [paths.stdout, paths.stderr].map((path) =>
    path === "" ? undefined : statSync(path, { throwIfNoEntry: false })?.ino,
  );
}
