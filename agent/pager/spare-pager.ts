/** Keeps one pager waiting while a sleeper of this host needs one: its start takes longer than a wake should. */

import { type ChildProcess, spawn } from "node:child_process";
import { closeSync } from "node:fs";
import { fileURLToPath } from "node:url";

import { openPacketPair } from "../native/sockets.ts";
import { AGENT_FLAGS } from "../shim/agent-flags.ts";

const PAGER_PROGRAM = fileURLToPath(new URL("./main.ts", import.meta.url));
/** The next spare starts this much later, so that it does not take a core from the container that has just woken. */
const REPLACE_AFTER_MS = 500;

export interface SpawnedPager {
  readonly child: ChildProcess;
  /** The pager ends when this is closed before it has begun to fill memory. */
  readonly socket: number;
}

/** @param imagesDir without it, the pager waits for a packet that names the folder */
export function spawnPager(imagesDir?: string): SpawnedPager {
  const [socket, theirs] = openPacketPair();
  try {
    const child = spawn(
      process.execPath,
      [...AGENT_FLAGS, PAGER_PROGRAM, ...(imagesDir === undefined ? [] : [imagesDir])],
      {
        stdio: ["ignore", "ignore", "inherit", theirs],
        detached: true,
        cwd: "/",
      },
    );
    child.once("error", () => undefined); // its socket then reports the failure
    child.unref();
    return { child, socket };
  } finally {
    closeSync(theirs);
  }
}

export class SparePager implements Disposable {
  readonly #wishes = new Set<Disposable>();
  #spare: SpawnedPager | undefined;
  #timer: NodeJS.Timeout | undefined;

  /** Keeps a spare pager running until every caller has disposed of its result. */
  want(): Disposable {
    const wish = {
      [Symbol.dispose]: (): void => {
        if (this.#wishes.delete(wish) && this.#wishes.size === 0) this[Symbol.dispose]();
      },
    };
    this.#wishes.add(wish);
    if (this.#timer === undefined) this.#spare ??= spawnPager();
    return wish;
  }

  take(): SpawnedPager | undefined {
    const spare = this.#spare;
    if (spare === undefined) return undefined;
    this.#spare = undefined;
    this.#timer = setTimeout(() => this.#replace(), REPLACE_AFTER_MS).unref();
    if (spare.child.exitCode === null && spare.child.signalCode === null) return spare;
    closeSync(spare.socket);
    return undefined;
  }

  #replace(): void {
    this.#timer = undefined;
    try {
      this.#spare = spawnPager();
    } catch {
      // The host is out of processes or descriptors. A wake starts its own pager, and reports it if that fails too.
    }
  }

  [Symbol.dispose](): void {
    clearTimeout(this.#timer);
    if (this.#spare !== undefined) closeSync(this.#spare.socket);
    this.#spare = this.#timer = undefined;
  }
}
