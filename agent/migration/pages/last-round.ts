/**
 * The last round of copying memory, while the container is frozen and CRIU dumps into a socket instead of
 * files. The round sends the pages written since the previous one, and lists pages sent earlier that no
 * longer exist. So its duration grows with what was written, and not with how fragmented the memory is.
 */

import { GodwitError } from "../../../proto/contract/error.ts";
import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { joined, type Pages, pagesOf, union, without } from "../../memory/page-runs.ts";
import type { PageSegment, PageServerHeader } from "../../criu/page-server.ts";
import { ProcessMemory } from "../../memory/process-memory.ts";
import { within } from "../../memory/rising-ranges.ts";
import { fairTurns } from "../../native/fair-turns.ts";
import { shutdownSocket } from "../../native/sockets.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { encodeRecordHeader } from "../../stream/records.ts";
import type { LastMapping, TrackedProcess } from "../../memory/tracking/tracked-process.ts";
import type { WriteTracker } from "../../memory/tracking/write-tracker.ts";
import { hearDump } from "./dump-listener.ts";
import type { RoundFigures } from "./round-figures.ts";
import { PageBuffer, type PageCopier, spaceOf } from "./page-copier.ts";
import { LAST_ROUND } from "./page-run.ts";
import { PageWriter } from "./page-writer.ts";

export interface DumpToServe {
  /** The socket that CRIU writes to. */
  readonly descriptor: number;
  readonly header: PageServerHeader;
  readonly pids: Iterable<number>;
  /**
   * Resolves when CRIU has begun to dump, which it does on another core. Work done here before that would delay CRIU.
   */
  readonly begun: Promise<void>;
  readonly signal: AbortSignal;
}

interface OpenProcess {
  readonly memory: ProcessMemory;
  readonly tracked: TrackedProcess;
}

/** A process whose memory CRIU believes to be in a parent dump. */
interface FrozenProcess {
  readonly memory: ProcessMemory;
  /**
   * The mappings by rising address. CRIU names only one page of each mapping that it would dump
   * (deploy/criu/tracking.c). That page stands for all pages listed here. Undefined means that CRIU itself
   * knows what was written.
   */
  readonly mappings: readonly LastMapping[] | undefined;
  readonly named: Set<LastMapping>;
}

export class LastRound {
  readonly #copier: PageCopier;
  readonly #tracker: WriteTracker;
  readonly #buffers = [new PageBuffer(), new PageBuffer()] as const;
  readonly #processes = new Map<string, FrozenProcess>();
  /** The pages that CRIU has named, by address space and in CRIU's order. */
  readonly #named = new Map<string, Pages[]>();

  constructor(copier: PageCopier, tracker: WriteTracker) {
    this.#copier = copier;
    this.#tracker = tracker;
  }

  /**
   * Runs the first part of `serve` on a container that still runs, and discards the result. Code takes
   * several times as long when it runs for the first time, and that should not happen during the freeze.
   */
  async rehearse(pids: Iterable<number>, signal: AbortSignal): Promise<void> {
    for (const pid of new Set(pids)) {
      using memory = ProcessMemory.open(pid);
      const tracked = memory === undefined ? undefined : this.#tracker.find(memory);
      if (memory === undefined || tracked === undefined) continue;
      const mappings = (await tracked.lookAtLast(memory, fairTurns(signal))) ?? [];
      const there = joined(mappings.flatMap((mapping) => mapping.there));
      const known = this.#copier.ledger.runs(spaceOf(memory));
      without(there, known);
      without(known, there);
    }
  }

  /** Serves CRIU's page-server protocol until CRIU closes the socket. */
  async serve({ descriptor, header, pids, begun, signal }: DumpToServe): Promise<RoundFigures> {
    await begun;
    const startedAt = performance.now();
    const { sender } = this.#copier;
    using opened = new DisposableStack();
    const tracked = this.#openTracked(pids, opened);
    const [written, writer] = [new PageWriter(sender), new PageWriter(sender)];
    // CRIU goes on meanwhile. It waits only if it has content to send, which belongs to the round after this one.
    const writtenSent = this.#sendWritten(tracked, written, signal);
    const heard = hearDump({ descriptor, header }, this.#buffers, {
      opened: (space) => {
        this.#named.set(space, []);
        return tracked.has(space);
      },
      take: (segment, buffer) => this.#take(segment, buffer, writer),
      flush: async (buffer) => {
        if (!writer.hasAny) return;
        await writtenSent;
        await writer.flush(buffer.bytes);
      },
    });
    // Both use descriptors that are closed afterwards, so neither may be left running when the other fails.
    await Promise.allSettled([writtenSent.catch(() => shutdownSocket(descriptor)), heard]);
    await writtenSent;
    await heard;
    this.#noteNamedMappings();
    for (const [space, process] of this.#processes) await this.#sendUntold(space, process, writer, signal);
    const pages = await this.#sendLists(writer, signal);
    await sender.write(encodeRecordHeader({ kind: RecordKind.ROUND_END, name: LAST_ROUND }));
    await sender.flush();
    return {
      pages,
      changedPages: written.contentPages + writer.contentPages,
      cachedPages: written.cachedPages + writer.cachedPages,
      tookMs: performance.now() - startedAt,
    };
  }

  /** Opens the processes whose writes are known, and returns them by address space. */
  #openTracked(pids: Iterable<number>, opened: DisposableStack): Map<string, OpenProcess> {
    const found = new Map<string, OpenProcess>();
    for (const pid of new Set(pids)) {
      const memory = opened.use(ProcessMemory.open(pid));
      const tracked = memory === undefined ? undefined : this.#tracker.find(memory);
      if (memory !== undefined && tracked?.knowsWrites === true)
        found.set(spaceOf(memory), { memory, tracked });
    }
    return found;
  }

  /** Sends the pages that were written since the last round, as a round of their own. */
  async #sendWritten(
    processes: ReadonlyMap<string, OpenProcess>,
    writer: PageWriter,
    signal: AbortSignal,
  ): Promise<void> {
    const { sender } = this.#copier;
    const turn = fairTurns(signal);
    for (const [space, { memory, tracked }] of processes) {
      const mappings = await tracked.lookAtLast(memory, turn);
      const runs = (mappings ?? []).flatMap((mapping) => mapping.written ?? []);
      await this.#copier.send(memory, runs, writer, signal);
      this.#processes.set(space, { memory, mappings, named: new Set() });
    }
    if (!writer.hasAny) return;
    await sender.write(encodeRecordHeader({ kind: RecordKind.ROUND_END }));
    // This lets the target process these pages while CRIU dumps the rest.
    await sender.flush();
  }

  #take({ space, address, pages, offset }: PageSegment, buffer: PageBuffer, writer: PageWriter): void {
    const named = this.#named.get(space);
    if (named === undefined) throw new GodwitError("internal", "CRIU sent pages of an unknown address space");
    named.push({ address, pages });
    if (offset !== undefined) this.#copier.compare(buffer, offset, { space, address, pages }, writer);
  }

  #noteNamedMappings(): void {
    for (const [space, { mappings = [], named }] of this.#processes)
      for (const { address, pages } of this.#named.get(space) ?? [])
        for (const mapping of within(mappings, address, address + pages * PAGE_BYTES)) named.add(mapping);
  }

  /**
   * Handles mappings for which nobody knows what was written: compares all of their pages with what the
   * target has, and sends those that differ.
   */
  async #sendUntold(
    space: string,
    { memory, named }: FrozenProcess,
    writer: PageWriter,
    signal: AbortSignal,
  ): Promise<void> {
    if (!this.#named.has(space)) return;
    const runs = [...named].flatMap(({ written, there }) => (written === undefined ? there : []));
    await this.#copier.send(memory, runs, writer, signal);
  }

  /**
   * Tells the target which pages no longer exist, and sends those that it still lacks. Returns the number of
   * pages that the container has.
   */
  async #sendLists(writer: PageWriter, signal: AbortSignal): Promise<number> {
    let pages = 0;
    for (const [space, named] of this.#named) {
      const process = this.#processes.get(space);
      // The mappings are in rising order already. The pages that CRIU has named may not be, but they are few.
      const stoodFor = process?.mappings?.filter((mapping) => process.named.has(mapping)) ?? [];
      const there = union(
        stoodFor.flatMap((mapping) => mapping.there),
        joined(named),
      );
      const missing = without(there, this.#copier.ledger.runs(space));
      if (missing.length > 0) await this.#sendMissing(space, missing, writer, signal);
      await writer.writeSpace(space, without(this.#copier.ledger.runs(space), there));
      pages += pagesOf(there);
    }
    return pages;
  }

  /**
   * Sends pages that CRIU leaves out although the target lacks them, for example those that the kernel itself
   * provides.
   */
  async #sendMissing(
    space: string,
    missing: readonly Pages[],
    writer: PageWriter,
    signal: AbortSignal,
  ): Promise<void> {
    const memory = this.#processes.get(space)?.memory;
    if (memory !== undefined) await this.#copier.send(memory, missing, writer, signal);
    const [still] = without(missing, this.#copier.ledger.runs(space));
    if (still === undefined) return;
    throw new GodwitError(
      "internal",
      `page ${still.address.toString(16)} of ${space} of the frozen container cannot be read`,
    );
  }
}
