/** Steers a copy into files of this host, for a checkpoint or a sleep. It needs no forecast and no progress reports. */

import { MigrationOrder, MigrationPhase, Role } from "../../../proto/gen/godwit/v1/agent.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { MigrationProgress } from "../progress.ts";
import type { CopyJob, OutgoingMove } from "../copy/copy-job.ts";

interface Course extends Pick<OutgoingMove, "runtime" | "setStatus" | "signal"> {
  readonly id: string;
  readonly verify: boolean;
  /** The number of rounds before the freeze. */
  readonly rounds: number;
  readonly committed?: () => void;
}

interface StoredCopy {
  readonly job: Pick<CopyJob, "order" | "pilot" | "progress" | "runtime" | "setStatus">;
  /** Returns the time since the freeze began. */
  readonly frozenMs: () => number;
}

export function storedCopy({
  committed,
  id,
  rounds,
  runtime,
  setStatus,
  signal,
  verify,
}: Course): StoredCopy {
  const nothing = (): void => undefined;
  let [roundsLeft, frozenAt] = [rounds, 0];
  return {
    job: {
      runtime,
      order: MigrationOrder.fromPartial({ id, mode: MigrationMode.PRECOPY, verify }),
      progress: new MigrationProgress(id, runtime.id, Role.OWNER, MigrationPhase.COPYING, nothing),
      pilot: {
        signal,
        follow: nothing,
        wantsAnotherRound: () => roundsLeft > 0,
        add: () => void (roundsLeft -= 1),
        freezes: () => {
          frozenAt = performance.now();
          // A CPU limit would also slow down CRIU's work inside the container. A thaw sets it again.
          runtime.cgroup.limitCpu(0);
        },
        committed: committed ?? nothing,
        sent: nothing,
      },
      // No other host runs this copy, so an agent that finds the container frozen may thaw it.
      setStatus: (status) => setStatus(status.kind === "frozen" ? { ...status, sent: "no" } : status),
    },
    frozenMs: () => performance.now() - frozenAt,
  };
}
