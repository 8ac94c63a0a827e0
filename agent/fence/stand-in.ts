/** Keeps a standby process (stand-in-main.ts) running while the host's lease is short. */

import { type ChildProcess, spawn } from "node:child_process";
import { fileURLToPath } from "node:url";

import { LONG_LEASE_MS } from "../../proto/contract/lease.ts";
import type { FenceLogger } from "./host-fence.ts";
import type { ThreadOptions } from "./messages.ts";

export type StandInOrder = Pick<ThreadOptions, "incarnation" | "nats" | "stateDir">;

const PROGRAM = fileURLToPath(new URL("stand-in-main.ts", import.meta.url));
const AGAIN_MS = 10_000;

export class StandIn {
  readonly #order: StandInOrder;
  readonly #logger: FenceLogger;
  #child: ChildProcess | undefined;
  #startedMs = -Infinity;

  constructor({ incarnation, nats, stateDir }: StandInOrder, logger: FenceLogger) {
    this.#order = { incarnation, nats, stateDir };
    this.#logger = logger;
  }

  /** Call this in the lease thread, whose priority the process inherits. */
  keepFor(leaseMs: number, nowMs: number): void {
    if (leaseMs === 0 || leaseMs >= LONG_LEASE_MS) this.#child?.kill("SIGKILL");
    else if (this.#child === undefined && nowMs - this.#startedMs >= AGAIN_MS) {
      this.#startedMs = nowMs;
      try {
        this.#start();
      } catch (error) {
        this.#failed(error);
      }
    }
  }

  #start(): void {
    // It has a session of its own, so that it survives the signals that end the agent.
    this.#child = spawn(process.execPath, [PROGRAM], {
      detached: true,
      cwd: "/",
      stdio: ["pipe", "ignore", "inherit"],
    })
      .on("error", (error) => this.#failed(error))
      .on("close", () => (this.#child = undefined));
    this.#child.stdin?.on("error", (error) => this.#failed(error)).write(JSON.stringify(this.#order));
  }

  #failed(error: unknown): void {
    this.#logger.warn(
      { why: String(error) },
      "cannot start the process that keeps the lease between two agents",
    );
  }
}
