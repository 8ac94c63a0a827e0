/** Finds out which processes of a container the kernel's OOM killer has killed. */

import type { MemoryKills } from "../../../proto/gen/godwit/v1/spec.ts";
import { runCommand } from "../../../shared/programs/command.ts";

/** Shortest time between two searches of the kernel's log for one container. */
const SEARCH_MS = 10_000;

const readKernelLog = async (): Promise<string> =>
  (await runCommand("dmesg", ["--kernel", "--since", "-1min"])).stdout;

/**
 * Returns the name of the process that was killed last in a container, according to the kernel's log. Returns
 * undefined if the log names none: when many processes are killed in a row, the kernel does not log all of
 * them. Pure.
 */
export function victimIn(kernelLog: string, containerId: string): string | undefined {
  const entry = new RegExp(
    String.raw`oom-kill:.*,task_memcg=[^,]*/${containerId}(?:/[^,]*)?,task=(.*),pid=\d+,uid=\d+`,
    "g",
  );
  return [...kernelLog.matchAll(entry)].at(-1)?.[1];
}

/**
 * Counts the processes killed in a container, across all cgroups that it has had, and finds the name of the
 * last one.
 */
export class KillWatch {
  readonly #containerId: string;
  readonly #readLog: () => Promise<string>;
  /** Processes killed in earlier cgroups of the container, and in its present one. */
  #before = 0;
  #now = 0;
  /** The kill count when the kernel's log was last searched. */
  #searched = 0;
  #searchedAtMs = -Infinity;
  #process = "";

  constructor(containerId: string, readLog = readKernelLog) {
    this.#containerId = containerId;
    this.#readLog = readLog;
  }

  /** @param now number of processes killed since the cgroup was made; 0 if there is no cgroup */
  note(now: number): MemoryKills | undefined {
    if (now < this.#now) this.#before += this.#now;
    this.#now = now;
    const count = this.#before + now;
    if (count > this.#searched && performance.now() - this.#searchedAtMs >= SEARCH_MS) {
      this.#searched = count;
      void this.#search();
    }
    return count === 0 ? undefined : { count, process: this.#process };
  }

  async #search(): Promise<void> {
    this.#searchedAtMs = performance.now();
    try {
      this.#process = victimIn(await this.#readLog(), this.#containerId) ?? "";
    } catch {
      // The kills are reported without a name then.
      this.#process = "";
    }
  }
}
