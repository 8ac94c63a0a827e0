/** Shared memory segments. CRIU sends any segment that this part does not, in full, during the freeze. */

import { STOP_AND_COPY } from "../../../proto/contract/stop-and-copy.ts";
import type { Amounts } from "../../model/forecast.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { hasUserNamespace } from "../../model/user-ids.ts";
import { capabilitiesOf } from "../../runtime/container/confinement.ts";
import { OutgoingSegments } from "../segments/outgoing-segments.ts";
import { isWorthWatching, MAPPINGS_FOR_A_HASH } from "../segments/segment-watch.ts";
import { baseOf, type Copy } from "../copy/copy-job.ts";
import type { Part, Subject } from "./part.ts";

/** With these capabilities, a process can open an anonymous segment through /proc, and write to it untracked. */
const OPENERS = new Set(["CAP_SYS_ADMIN", "CAP_CHECKPOINT_RESTORE"]);

const canWatch = ({ writeTracking }: Subject["host"], spec: Subject["spec"]): boolean =>
  writeTracking.kind === "write-protect" &&
  spec !== undefined &&
  (hasUserNamespace(spec) || !capabilitiesOf(spec).some((name) => OPENERS.has(name)));

export class SharedMemory implements Part {
  /** Undefined if one of the two ends cannot copy shared memory ahead. */
  readonly segments: OutgoingSegments | undefined;
  /** The number of pages that were sent in the freeze. */
  lastPages = 0;

  private constructor(segments: OutgoingSegments | undefined) {
    this.segments = segments;
  }

  static estimate({ host, runtime, sample, spec }: Subject): Amounts {
    const { pids, segments, sharedPages } = sample;
    // If a process started or exited during sampling, expect more of that, which would end write tracking.
    const isSteady = new Set(runtime.cgroup.processes()).symmetricDifference(new Set(pids)).size === 0;
    let hashedBytes = sharedPages * PAGE_BYTES;
    for (const found of isSteady && canWatch(host, spec) ? segments : []) {
      using segment = found.open();
      if (segment !== undefined && isWorthWatching(segment, found.mappings))
        hashedBytes -= segment.heldBytes * (1 - found.mappings / MAPPINGS_FOR_A_HASH);
    }
    return { memoryPages: sharedPages, sharedPages, hashedBytes: Math.max(0, hashedBytes) };
  }

  static open(copy: Copy): SharedMemory {
    const { afterwards, host, order, runtime, sender, signal, tracker, writer } = copy;
    const { logger, segmentsProgram: path } = host;
    const canLeaveOut = order.mode !== STOP_AND_COPY;
    if (path === undefined || !canLeaveOut || !sender.peer.takesSegments) return new SharedMemory(undefined);
    const watch =
      canWatch(host, copy.record.spec) && tracker.tracer
        ? { tracer: tracker.tracer, logger: logger.child({ migration: order.id }) }
        : undefined;
    const pids = (): readonly number[] => runtime.cgroup.processes();
    return new SharedMemory(
      afterwards.use(
        new OutgoingSegments({ path, writer, pids, signal, watch, base: baseOf(copy)?.segments }),
      ),
    );
  }

  async copy(): Promise<{
    readonly pages: number;
    readonly changedPages: number;
    readonly hashedPages: number;
  }> {
    const changedPages = (await this.segments?.copyRunning()) ?? 0;
    return { pages: this.segments?.pages ?? 0, changedPages, hashedPages: this.segments?.hashedPages ?? 0 };
  }
}
