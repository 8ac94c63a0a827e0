/** Sends the output of a job's attempt: from its container while that has it, and then from what was kept. */

import { GodwitError } from "../../../shared/error.ts";
import { runContainerName } from "../../../proto/contract/jobs.ts";
import type { LogsResponse } from "../../../proto/gen/godwit/v1/api.ts";
import type { JobLogsRequest } from "../../../proto/gen/godwit/v1/job.ts";
import { formatBytes, type Scheduler } from "../../../scheduler/mod.ts";
import { LogSource } from "../session/log-source.ts";
import { LogReader } from "../session/logs.ts";
import type { JobOutput } from "./keeper.ts";
import { pieceName, PROJECT_BYTES, tailStart } from "./kept.ts";

function findAttempt(scheduler: Scheduler, { attempt, name, run: number }: JobLogsRequest) {
  const run = scheduler
    .state()
    .jobs[name]?.runs.findLast((one) => (number === 0 ? one.attempts.length > 0 : one.number === number));
  const found = run?.attempts.at(attempt - 1);
  if (run !== undefined && found !== undefined) return { id: found.containerId, run: run.number };
  const what =
    run === undefined
      ? `the job ${name} ${number === 0 ? "has not started a container yet" : `has no run ${number}`}`
      : `run ${run.number} of ${name} has ${attempt === 0 ? "started no container" : `no attempt ${attempt}`}`;
  throw new GodwitError("not-found", `${what}: "godwit job inspect ${name}" lists its runs`);
}

/** @param request has the job's full name, and the caller may read its output */
export async function* readJobOutput(
  { connection, readers, scheduler, store }: JobOutput,
  request: JobLogsRequest,
  signal: AbortSignal,
): AsyncGenerator<LogsResponse> {
  const { follow, fromOffset, name, tail = -1 } = request;
  const { id, run } = findAttempt(scheduler, request);
  const attemptNow = () =>
    scheduler
      .state()
      .jobs[name]?.runs.find(({ number }) => number === run)
      ?.attempts.find(({ containerId }) => containerId === id);
  const reader = new LogReader(request);

  if (attemptNow()?.output === undefined) {
    // The container's log is left as soon as the kept one exists, because its host may never answer again.
    const left = new AbortController();
    const until = AbortSignal.any([signal, left.signal]);
    void (async () => {
      for await (const _ of scheduler.changes(until)) if (attemptNow()?.output !== undefined) left.abort();
    })();
    const source = { id, name: runContainerName(name, run), follow, waits: follow, tail, fromOffset };
    readers.set(reader, id);
    try {
      for await (const piece of new LogSource(scheduler, connection, source).pieces(until))
        yield* reader.take(piece);
    } catch (error) {
      if (!until.aborted) throw error;
    } finally {
      readers.delete(reader);
      left.abort();
    }
  }

  const output = attemptNow()?.output;
  if (output === undefined || signal.aborted) return;
  const missing = (why: string) =>
    new GodwitError("not-found", `the output of run ${run} of ${name} is not kept: ${why}`);
  if (output.lost !== "") throw missing(output.lost);
  const { bytes, offset } = output;
  if (bytes === 0 || (reader.next ?? 0) >= offset + bytes) return;
  const stored = await store.get(pieceName(id, output), ({ length }) => length === bytes);
  if (stored === undefined) throw missing(`a project keeps only the newest ${formatBytes(PROJECT_BYTES)}`);
  const data = Buffer.from(stored);
  const start =
    reader.next === undefined && tail >= 0 ? tailStart(data, tail) : Math.max(0, (reader.next ?? 0) - offset);
  const hole = start === 0 && offset > (reader.next ?? 0);
  if (hole)
    yield {
      stdout: Buffer.alloc(0),
      stderr: Buffer.from("godwit: earlier lines are missing, because only the end of the output is kept\n"),
      nextOffset: offset,
    };
  yield* reader.take({ offset: offset + start, data: data.subarray(start), hole });
}
