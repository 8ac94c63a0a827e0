/** Copies the last lines of a container that has made a roll-out fail into its revision, before it is removed. */

import { setTimeout as delay } from "node:timers/promises";

import type { NatsConnection } from "@nats-io/transport-node";
import type { Logger } from "pino";

import { messageOf } from "../../../shared/error.ts";
import { MAX_FAILURE_OUTPUT_BYTES } from "../../../proto/contract/limits.ts";
import type { FailureOutput } from "../../../proto/gen/godwit/v1/service.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { BETWEEN_LINES, readLines } from "./log-lines.ts";
import { LogSource } from "./log-source.ts";

const LINES = 20;
const READ_MS = 4_000;
const RETRY_MS = 1_000;
/** The output of this many containers is read at the same time. */
const AT_ONCE = 16;

interface Surroundings {
  readonly scheduler: Scheduler;
  readonly connection: NatsConnection;
  readonly logger: Pick<Logger, "warn">;
}

async function lastLines({ connection, scheduler }: Surroundings, id: string): Promise<FailureOutput> {
  let lines = Buffer.alloc(0);
  const { allocation, spec } = scheduler.state().containers[id] ?? {};
  if (allocation === undefined) return { lines, problem: "the container was gone before they were read" };
  const request = {
    id,
    name: spec?.name ?? id,
    follow: false,
    waits: false,
    tail: LINES,
    fromOffset: undefined,
  };
  const late = AbortSignal.timeout(READ_MS);
  let state = BETWEEN_LINES;
  let problem = "";
  try {
    for await (const { data } of new LogSource(scheduler, connection, request).pieces(late)) {
      const read = readLines(state, data, false);
      state = read.state;
      lines = Buffer.concat([lines, ...read.pieces.map(({ bytes }) => bytes)]).subarray(
        -MAX_FAILURE_OUTPUT_BYTES,
      );
    }
    if (late.aborted) problem = `${allocation.node} did not answer in time`;
  } catch (error) {
    problem = messageOf(error);
  }
  return { lines, problem };
}

/** Resolves after `stopping` has aborted. The log says what is still to be read, so a new leader continues. */
export async function keepFailureOutputs(surroundings: Surroundings, stopping: AbortSignal): Promise<void> {
  const { logger, scheduler } = surroundings;
  const reading = new Set<string>();
  const keep = async (name: string, containerId: string): Promise<void> => {
    try {
      await scheduler.services.keepOutput(name, containerId, await lastLines(surroundings, containerId));
    } catch (error) {
      logger.warn(
        { service: name, reason: messageOf(error) },
        "could not keep the output of a failed update",
      );
      await delay(RETRY_MS, undefined, { ref: false });
    }
    reading.delete(containerId);
    look();
  };
  const look = (): void => {
    if (stopping.aborted || !scheduler.leads) return;
    for (const { containerId, name } of scheduler.services.awaitedOutputs()) {
      if (reading.has(containerId) || reading.size >= AT_ONCE) continue;
      reading.add(containerId);
      void keep(name, containerId);
    }
  };
  for await (const _ of scheduler.changes(stopping)) look();
}
