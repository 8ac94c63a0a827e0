/**
 * The only round of copying memory in a post-copy, while the container is frozen. It lists the pages that
 * exist, and sends only those that a restore cannot do without (see lazyRanges). The target asks for the
 * others when the container runs there.
 */

import { readFileSync } from "node:fs";

import { GodwitError } from "../../../proto/contract/error.ts";
import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { joined, type Pages, pagesOf, without } from "../../memory/page-runs.ts";
import { lazyRanges } from "../../criu/dump-files/pagemap-image.ts";
import type { PageSegment } from "../../criu/page-server.ts";
import { ProcessMemory } from "../../memory/process-memory.ts";
import { within } from "../../memory/rising-ranges.ts";
import { splitByRanges } from "../../memory/split-ranges.ts";
import { fairTurns } from "../../native/fair-turns.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { PagemapScanner } from "../../native/pagemap-scan.ts";
import { encodeRecordHeader } from "../../stream/records.ts";
import type { ImageSender } from "../../stream/sender.ts";
import { lookAt } from "../../memory/tracking/look.ts";
import type { WriteTracking } from "../../memory/tracking/support.ts";
import { hearDump } from "./dump-listener.ts";
import type { DumpToServe } from "./last-round.ts";
import type { RoundFigures } from "./round-figures.ts";
import { PageBuffer, PageCopier, spaceOf } from "./page-copier.ts";
import { LAST_ROUND } from "./page-run.ts";
import { PageWriter } from "./page-writer.ts";

/** A mapping of a frozen process, with those of its pages that have content of their own. */
interface NamedMapping {
  readonly start: number;
  readonly end: number;
  readonly there: readonly Pages[];
}

interface FrozenSpace {
  readonly memory: ProcessMemory;
  /**
   * The process's mappings, if CRIU names only one page of each (deploy/criu/tracking.c). Undefined means
   * that it names all pages itself.
   */
  readonly mappings: readonly NamedMapping[] | undefined;
  readonly named: Set<NamedMapping>;
}

export class PostcopyRound {
  readonly #copier: PageCopier;
  readonly #tracking: WriteTracking["kind"];
  readonly #imagesDir: string;
  readonly #buffers = [new PageBuffer(), new PageBuffer()] as const;
  readonly #scanner = new PagemapScanner();
  readonly #spaces = new Map<string, FrozenSpace>();
  /** The pages that exist, by address space and in CRIU's order. */
  readonly #there = new Map<string, Pages[]>();

  /** @param imagesDir folder into which CRIU dumps */
  constructor(sender: ImageSender, tracking: WriteTracking["kind"], imagesDir: string) {
    this.#copier = new PageCopier(sender, undefined);
    this.#tracking = tracking;
    this.#imagesDir = imagesDir;
  }

  /** Serves CRIU's page-server protocol until CRIU has finished. */
  async serve({ descriptor, header, pids, begun, signal }: DumpToServe): Promise<RoundFigures> {
    await begun;
    const startedAt = performance.now();
    using opened = new DisposableStack();
    const turn = fairTurns(signal);
    for (const pid of new Set(pids)) {
      const memory = ProcessMemory.open(pid);
      if (memory === undefined) continue;
      const mappings = this.#tracking === "write-protect" ? await this.#look(memory, turn) : undefined;
      this.#spaces.set(spaceOf(opened.use(memory)), { memory, mappings, named: new Set() });
    }
    const writer = new PageWriter(this.#copier.sender);
    await hearDump({ descriptor, header }, this.#buffers, {
      opened: (space) => {
        this.#there.set(space, []);
        return this.#spaces.get(space)?.mappings !== undefined;
      },
      take: (segment, buffer) => this.#take(segment, buffer, writer),
      flush: (buffer) => writer.flush(buffer.bytes),
    });
    let pages = 0;
    for (const [space, named] of this.#there) {
      const there = joined(named);
      pages += pagesOf(there);
      await this.#sendNames(space, there, writer, signal);
    }
    await this.#copier.sender.write(encodeRecordHeader({ kind: RecordKind.ROUND_END, name: LAST_ROUND }));
    const { contentPages: changedPages, cachedPages } = writer;
    return { pages, changedPages, cachedPages, tookMs: performance.now() - startedAt };
  }

  async #look(memory: ProcessMemory, turn: () => Promise<void>): Promise<NamedMapping[]> {
    const looked: NamedMapping[] = [];
    for (const { start, end } of memory.mappings()) {
      const { there } = await lookAt(this.#scanner, memory.pagemap, { start, end, pages: "all" }, turn);
      looked.push({ start, end, there });
    }
    return looked;
  }

  #take({ space, address, pages, offset }: PageSegment, buffer: PageBuffer, writer: PageWriter): void {
    const there = this.#there.get(space);
    if (there === undefined) throw new GodwitError("internal", "CRIU sent pages of an unknown address space");
    there.push({ address, pages });
    const process = this.#spaces.get(space);
    // This is shared memory. It belongs to no single process, so the content that CRIU sends is used.
    if (process === undefined && offset !== undefined)
      this.#copier.compare(buffer, offset, { space, address, pages }, writer);
    for (const mapping of within(process?.mappings ?? [], address, address + pages * PAGE_BYTES)) {
      if (process === undefined || process.named.has(mapping)) continue;
      process.named.add(mapping);
      there.push(...mapping.there);
    }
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
    if (memory !== undefined) await this.#copier.send(memory, now, writer, signal);
    const [missing] = without(now, this.#copier.ledger.runs(space));
    if (missing !== undefined)
      throw new GodwitError(
        "internal",
        `page ${missing.address.toString(16)} of ${space} of the frozen container cannot be read`,
      );
    await writer.writeSpace(space, []);
    await writer.writeFollowing(space, following);
  }

  #mmImage({ innerPid }: ProcessMemory): Buffer {
    return readFileSync(`${this.#imagesDir}/mm-${innerPid}.img`);
  }
}
