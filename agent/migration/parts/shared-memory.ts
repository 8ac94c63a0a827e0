/** The segments of memory that processes share. Those that are not sent here, CRIU sends whole in the freeze. */

import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import type { Amounts } from "../../model/forecast.ts";
import { OutgoingSegments } from "../segments/outgoing-segments.ts";
import type { Copy } from "../source/copy-job.ts";
import type { Freeze } from "../source/freeze.ts";
import type { Described, Part, Subject } from "./part.ts";

export class SharedMemory implements Part {
  /** Undefined if one of the two hosts cannot copy shared memory ahead. */
  readonly segments: OutgoingSegments | undefined;
  /** The number of pages that were sent in the freeze. */
  lastPages = 0;
  readonly #copy: Copy;

  private constructor(copy: Copy, segments: OutgoingSegments | undefined) {
    this.#copy = copy;
    this.segments = segments;
  }

  static estimate({ sample: { sharedPages } }: Subject): Amounts {
    return { memoryPages: sharedPages, sharedPages };
  }

  static open(copy: Copy): SharedMemory {
    const { afterwards, host, order, sender, signal, writer } = copy;
    const canLeaveOut =
      host.writeTracking.criuLibrary !== undefined && order.mode !== MigrationMode.CHECKPOINT;
    if (host.segmentsProgram === undefined || !canLeaveOut || !sender.takesSegments)
      return new SharedMemory(copy, undefined);
    return new SharedMemory(copy, afterwards.use(new OutgoingSegments(host.segmentsProgram, writer, signal)));
  }

  async copy(): Promise<{ readonly pages: number; readonly changedPages: number }> {
    const changedPages = (await this.segments?.copyRunning(this.#copy.runtime.cgroup.processes())) ?? 0;
    return { pages: this.segments?.pages ?? 0, changedPages };
  }

  async finish(freeze: Freeze): Promise<Described> {
    const { segments } = this;
    if (segments === undefined) return {};
    freeze.sentAhead = (inode) => segments.leavesOut(inode);
    await freeze.seized;
    this.lastPages = await segments.copyFrozen(freeze.inTurn);
    await freeze.dumped;
    return { segments: segments.describe() };
  }
}
