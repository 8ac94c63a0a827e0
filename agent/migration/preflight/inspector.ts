/**
 * Inspects the host's containers in turn and keeps the results, so that it is known why a container cannot be
 * moved before anyone tries. A result is dropped when the container has a new first process.
 */

import { setTimeout as delay } from "node:timers/promises";

import type { Logger } from "pino";

import type { VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { type Findings, inspect } from "./inspect.ts";
import type { WatchedPaths } from "../../criu/watches.ts";

export interface Inspected {
  readonly id: string;
  /** Undefined means that the container does not run or is being moved, so there is nothing to inspect. */
  readonly initPid: number | undefined;
  readonly pids: () => readonly number[];
  readonly watchedPaths: WatchedPaths;
  readonly volumes?: readonly VolumeMount[];
}

const NOTHING: Findings = { blockers: [], needs: [], backlog: new Set(), partial: true };

/** Time after which a container is inspected again. */
const INTERVAL_MS = 12_000;
/**
 * The same for a container that cannot be moved. It is shorter because an operator who has just removed the
 * obstacle is waiting for the result.
 */
const BLOCKED_INTERVAL_MS = 2_000;
const TICK_MS = 500;
/** Caps the pause between inspections: the CPU time that it is computed from includes the agent's other work. */
const LONGEST_PAUSE_MS = 30_000;
/**
 * Largest share of a core that inspections may take. If there are many containers, each is inspected less often. Waiting
 * does not count: on a busy host, an obstacle that has gone would otherwise go on refusing moves.
 */
const SHARE = 0.02;

function cpuMs(): number {
  const { system, user } = process.threadCpuUsage();
  return (system + user) / 1000;
}

export class Inspector implements AsyncDisposable {
  readonly #containers: () => Iterable<Inspected>;
  readonly #changed: () => void;
  readonly #logger: Logger;
  readonly #shouldChoresWait: () => boolean;
  readonly #known = new Map<string, { initPid: number; atMs: number; findings: Findings }>();
  readonly #abort = new AbortController();
  #loop: Promise<void> = Promise.resolve();

  constructor(options: {
    readonly containers: () => Iterable<Inspected>;
    /** Called when the blockers of a container have changed. */
    readonly changed: () => void;
    readonly logger: Logger;
    readonly shouldChoresWait?: () => boolean;
  }) {
    this.#shouldChoresWait = options.shouldChoresWait ?? (() => false);
    this.#containers = options.containers;
    this.#changed = options.changed;
    this.#logger = options.logger;
  }

  start(): void {
    this.#loop = this.#run();
  }

  findings(id: string, initPid: number): Findings | undefined {
    const known = this.#known.get(id);
    return known?.initPid === initPid ? known.findings : undefined;
  }

  async #run(): Promise<void> {
    const { signal } = this.#abort;
    while (!signal.aborted) {
      const [beganMs, cpuBeforeMs] = [performance.now(), cpuMs()];
      try {
        while (performance.now() - beganMs < TICK_MS * SHARE && (await this.#lookAtOne()));
      } catch (error) {
        this.#logger.error({ err: error }, "could not check whether containers can be moved");
      }
      const pauseMs = Math.min(LONGEST_PAUSE_MS, Math.max(TICK_MS, (cpuMs() - cpuBeforeMs) / SHARE));
      await delay(pauseMs, undefined, { signal }).catch(() => undefined);
    }
  }

  /** Inspects the container that is most overdue. Returns false if none is due. */
  async #lookAtOne(): Promise<boolean> {
    if (this.#shouldChoresWait()) return false;
    const nowMs = performance.now();
    const present = new Set<string>();
    let next: (Inspected & { readonly initPid: number }) | undefined;
    let nextOverdueMs = 0;
    for (const container of this.#containers()) {
      const { id, initPid } = container;
      present.add(id);
      if (initPid === undefined) continue;
      const overdueMs = this.#overdueMs(id, initPid, nowMs);
      if (overdueMs <= nextOverdueMs) continue;
      next = { ...container, initPid };
      nextOverdueMs = overdueMs;
    }
    for (const id of this.#known.keys()) if (!present.has(id)) this.#known.delete(id);
    if (next === undefined) return false;
    const { id, initPid, pids } = next;
    const known = this.#known.get(id);
    const before = known?.initPid === initPid ? known.findings : undefined;
    let findings = before ?? NOTHING;
    try {
      findings = await inspect({ ...next, pids: pids() }, before);
    } finally {
      // This is also done for a container that cannot be inspected. It would otherwise always be the next
      // one, and keep all others from their turn.
      this.#known.set(id, { initPid, atMs: performance.now(), findings });
    }
    const tookMs = performance.now() - nowMs;
    this.#logger.debug({ container: id, tookMs, partial: findings.partial }, "inspected a container");
    if (JSON.stringify(findings.blockers) !== JSON.stringify(known?.findings.blockers ?? [])) this.#changed();
    return true;
  }

  #overdueMs(id: string, initPid: number, nowMs: number): number {
    const known = this.#known.getOrInsert(id, { initPid: 0, atMs: nowMs, findings: NOTHING });
    // A new init process gets a head start, not priority: containers that keep restarting would starve the others.
    if (known.initPid !== initPid) return nowMs - known.atMs + INTERVAL_MS;
    const { blockers, backlog } = known.findings;
    const interval = blockers.length > 0 || backlog.size > 0 ? BLOCKED_INTERVAL_MS : INTERVAL_MS;
    return nowMs - known.atMs - interval;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#abort.abort();
    await this.#loop;
  }
}
