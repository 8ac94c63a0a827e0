/**
 * Makes snapshots in a separate thread: encoding a large state takes seconds, and the leader must not block
 * for so long.
 */

import { once } from "node:events";
import { getHeapStatistics } from "node:v8";
import { Worker } from "node:worker_threads";
import type { Logger } from "pino";
import { GodwitError, type ErrorCode } from "../../shared/error.ts";
import type { NodeConnectionOptions } from "@nats-io/transport-node";
import type { MakeSnapshot } from "./snapshot-making.ts";
import type { SnapshotSaved } from "./snapshots.ts";

const MIB = 1024 ** 2;

const cancelled = (): GodwitError => new GodwitError("cancelled", "the scheduler is shutting down");

export interface SnapshotThreadOptions {
  /** Connection options as plain data, because the thread opens its own connection. */
  readonly settings: NodeConnectionOptions;
  readonly replicas: number;
}

export type FromSnapshotThread =
  | { readonly kind: "saved"; readonly saved: SnapshotSaved }
  | { readonly kind: "failed"; readonly code: ErrorCode; readonly message: string }
  | { readonly kind: "warning"; readonly fields: Record<string, string>; readonly text: string };

/**
 * Returns a MakeSnapshot that starts a new thread for each snapshot, so that all of its memory is freed afterwards.
 */
export const snapshotThread =
  (options: SnapshotThreadOptions, logger: Pick<Logger, "warn">): MakeSnapshot =>
  async (sequence, signal) => {
    if (signal.aborted) throw cancelled();
    const worker = new Worker(new URL("snapshot-program.ts", import.meta.url), {
      name: "snapshot",
      workerData: { ...options, sequence },
      resourceLimits: { maxOldGenerationSizeMb: Math.ceil(getHeapStatistics().heap_size_limit / MIB) },
    });
    const answer = Promise.withResolvers<SnapshotSaved>();
    worker.on("message", (message: FromSnapshotThread) => {
      if (message.kind === "warning") logger.warn(message.fields, message.text);
      else if (message.kind === "saved") answer.resolve(message.saved);
      else answer.reject(new GodwitError(message.code, message.message));
    });
    worker.on("error", (error) => answer.reject(error));
    const giveUp = (): void => answer.reject(cancelled());
    signal.addEventListener("abort", giveUp, { once: true });
    const ended = once(worker, "exit").then(() =>
      answer.reject(new GodwitError("internal", "the snapshot thread ended without a result")),
    );
    try {
      return await answer.promise;
    } finally {
      signal.removeEventListener("abort", giveUp);
      await worker.terminate();
      await ended;
    }
  };
