/**
 * The only round of copying memory in a post-copy, while the container is frozen. It lists the pages that
 * exist, and sends only those that a restore cannot do without (see lazyRanges). The target asks for the
 * others when the container runs there.
 */

import { readFileSync } from "node:fs";

import { GodwitError } from "../../../shared/error.ts";
import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { type Pages, pagesOf } from "../../memory/page-runs.ts";
import { lazyRanges } from "../../criu/dump-files/pagemap-image.ts";
import type { PageSegment } from "../../criu/page-server.ts";
import { ProcessMemory } from "../../memory/process-memory.ts";
import { splitByRanges } from "../../memory/split-ranges.ts";
import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { shutdownSocket } from "../../native/sockets.ts";
import { encodeRecordHeader } from "../../stream/records.ts";
import type { ImageSender } from "../../stream/sender.ts";
import { lookAtMappings } from "../../memory/tracking/look.ts";
import { hearDump, takeDumpBuffers } from "./dump-listener.ts";
import { dumpedPages } from "./dumped-pages.ts";
import { type DumpToServe, type FrozenProcess, sendWhole } from "./last-round.ts";
import type { RoundFigures } from "./round-figures.ts";
import { type PageBuffer, PageCopier, spaceOf } from "./page-copier.ts";
import { LAST_ROUND } from "./page-run.ts";
import { PageWriter } from "./page-writer.ts";

export class PostcopyRound {
  readonly #copier: PageCopier;
  readonly #imagesDir: string;
  readonly #buffers = takeDumpBuffers();
  readonly #spaces = new Map<string, FrozenProcess>();
  /** The pages that CRIU has named, by address space and in CRIU's order. */
  readonly #named = new Map<string, Pages[]>();

  /** @param imagesDir folder into which CRIU dumps */
  constructor(sender: ImageSender, imagesDir: string) {
    this.#copier = new PageCopier(sender, undefined);
    this.#imagesDir = imagesDir;
  }

  /** Serves CRIU's page-server protocol until CRIU has finished. */
  async serve(dump: DumpToServe): Promise<RoundFigures> {
    const { descriptor, inTurn, pids, seized, signal } = dump;
    const startedAt = performance.now();
    using opened = new DisposableStack();
    for (const pid of new Set(pids)) {
      const memory = opened.use(ProcessMemory.open(pid));
      if (memory !== undefined) this.#spaces.set(spaceOf(memory), { memory, mappings: [] });
    }
    const looked = seized.then(async () => {
      const turn = fairTurns(signal);
      for (const process of this.#spaces.values())
        process.mappings = await lookAtMappings(process.memory, turn);
    });
    const writer = new PageWriter(this.#copier.sender);
    const heard = hearDump(dump, this.#buffers, {
      opened: (space) => {
        this.#named.set(space, []);
        return this.#spaces.has(space);
      },
      take: (segment, buffer) => this.#take(segment, buffer, writer),
      flush: async (buffer) => {
        if (writer.hasAny) await inTurn(() => writer.flush(buffer.bytes));
      },
    });
    // Both use descriptors that are closed afterwards, so neither may be left running when the other fails.
    await Promise.allSettled([looked.catch(() => shutdownSocket(descriptor)), heard]);
    await looked;
    await heard;
    let pages = 0;
    await inTurn(async () => {
      for (const [space, named] of this.#named) {
        const { there } = dumpedPages(this.#spaces.get(space)?.mappings ?? [], named);
        pages += pagesOf(there);
        await this.#sendNames(space, there, writer, signal);
      }
      await this.#copier.sender.write(encodeRecordHeader({ kind: RecordKind.ROUND_END, name: LAST_ROUND }));
    });
    const { contentPages: changedPages, heldPages } = writer;
    return { pages, changedPages, heldPages, tookMs: performance.now() - startedAt };
  }

  #take({ space, address, pages, offset }: PageSegment, buffer: PageBuffer, writer: PageWriter): void {
    const named = this.#named.get(space);
    if (named === undefined) throw new GodwitError("internal", "CRIU sent pages of an unknown address space");
    named.push({ address, pages });
    // This is shared memory. It belongs to no single process, so the content that CRIU sends is used.
    if (!this.#spaces.has(space) && offset !== undefined)
      this.#copier.compare(buffer, offset, { space, address, pages }, writer);
  }

  /** Lists the pages that are sent later, and sends the others. */
  async #sendNames(
    space: string,
    there: readonly Pages[],
    writer: PageWriter,
    signal: AbortSignal,
  ): Promise<void> {
    const memory = this.#spaces.get(space)?.memory;
    const ranges = memory === undefined ? [] : lazyRanges(this.#mmImage(memory));
    const [following, now]: [Pages[], Pages[]] = [[], []];
    for (const run of there)
      for (const { address, pages, inside } of splitByRanges(run, ranges))
        (inside ? following : now).push({ address, pages });
    if (memory !== undefined) await sendWhole(this.#copier, memory, now, writer, signal);
    await writer.writeSpace(space, []);
    await writer.writeFollowing(space, following);
  }

  #mmImage({ innerPid }: ProcessMemory): Buffer {
    return readFileSync(`${this.#imagesDir}/mm-${innerPid}.img`);
  }
}
