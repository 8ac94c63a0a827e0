/** Decides which output of jobs is kept. Pure. */

import { projectOfSpec } from "../../../proto/contract/rights.ts";
import type { KeptOutput } from "../../../proto/gen/godwit/v1/job.ts";
import type { DeepReadonlyState } from "../../../scheduler/mod.ts";
import type { LogPiece } from "../session/log-source.ts";

/** An attempt keeps this much of the end of its log, with the lines' times. That fits one message of any nats-server. */
export const ATTEMPT_BYTES = 1_000_000;
/** The control machines store the output, so no project may fill their disks. */
export const PROJECT_BYTES = 128 * 2 ** 20;
const NEWLINE = 10;

export interface LogEnd {
  readonly offset: number;
  readonly data: Buffer;
}

/** Two leaders may both have fetched an output. The name says which of them the log means. */
export const pieceName = (containerId: string, { bytes, offset }: Omit<KeptOutput, "lost">): string =>
  `${containerId}.${offset}.${bytes}`;

/** Adds a piece to the end of a log, and drops whole lines from its beginning if it gets too long. */
export function withPiece(end: LogEnd, piece: LogPiece): LogEnd {
  if (piece.data.length === 0) return end;
  const isFirst = piece.hole || end.data.length === 0;
  const { data, offset } = isFirst
    ? piece
    : { offset: end.offset, data: Buffer.concat([end.data, piece.data]) };
  const cut =
    data.length <= ATTEMPT_BYTES
      ? 0
      : data.indexOf(NEWLINE, data.length - ATTEMPT_BYTES - 1) + 1 || data.length;
  return { offset: offset + cut, data: data.subarray(cut) };
}

/** Returns where the last `count` lines begin. */
export function tailStart(data: Buffer, count: number): number {
  let start = data.length;
  for (let left = count; left > 0 && start > 0; left -= 1)
    start = start < 2 ? 0 : data.lastIndexOf(NEWLINE, start - 2) + 1;
  return start;
}

/** Returns a test that says whether a stored piece is still needed. Each project keeps its newest PROJECT_BYTES of output. */
export function neededPieces({ jobs }: Pick<DeepReadonlyState, "jobs">): (name: string) => boolean {
  const attempts = Object.values(jobs).flatMap(({ runs, spec }) =>
    runs.flatMap((run) => run.attempts.map((one) => ({ ...one, project: projectOfSpec(spec?.template) }))),
  );
  const used = new Map<string | undefined, number>();
  const needed = new Set<string>();
  for (const { containerId, output, project } of attempts.sort((a, b) => b.endedAtMs - a.endedAtMs)) {
    const bytes = (used.get(project) ?? 0) + (output?.bytes ?? 0);
    used.set(project, bytes);
    // An output that is being stored is not in the log yet.
    if (output === undefined) needed.add(containerId);
    else if (bytes <= PROJECT_BYTES) needed.add(pieceName(containerId, output));
  }
  return (name) => needed.has(name) || needed.has(name.split(".", 1)[0] ?? "");
}
