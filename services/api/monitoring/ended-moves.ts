/** Reports each move once when it has ended, on the scheduler that leads at that time. */

import type { Scheduler } from "../../../scheduler/mod.ts";
import { migrationEnded, type MigrationRecord } from "../view/migration.ts";

/** The state keeps the last 500 ended moves, and no cluster ends that many in this time. */
const LOOK_EVERY_MS = 1_000;

export function watchEndedMoves(
  scheduler: Pick<Scheduler, "leads" | "state">,
  onEnded: (move: MigrationRecord) => void,
): Disposable {
  const ended = (): MigrationRecord[] => Object.values(scheduler.state().migrations).filter(migrationEnded);
  let known = new Set(ended().map(({ id }) => id));
  return setInterval(() => {
    const now = ended();
    for (const move of scheduler.leads ? now : []) if (!known.has(move.id)) onEnded(move);
    known = new Set(now.map(({ id }) => id));
  }, LOOK_EVERY_MS);
}
