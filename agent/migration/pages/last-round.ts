/**
 * The last round of copying memory, while the container is frozen and CRIU dumps into a socket instead of
 * files. The round sends the pages written since the previous one, and lists pages sent earlier that no
 * longer exist. So its duration grows with what was written, and not with how fragmented the memory is.
 *
 * Only shared memory that no round has sent is taken from CRIU. It passes pages on by reference, and writes its own
 * instructions into a process's code meanwhile, so private memory is read from the process itself.
 */

import { GodwitError } from "../../../shared/error.ts";
import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { joined, type Pages, pagesOf, union, without } from "../../memory/page-runs.ts";
import type { PageSegment } from "../../criu/page-server.ts";
import { ProcessMemory } from "../../memory/process-memory.ts";
import { spaceOfProcess } from "../../model/address-space.ts";
import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { shutdownSocket } from "../../native/sockets.ts";
import { encodeRecordHeader } from "../../stream/records.ts";
import { changeablePages, type FoundMapping, lookAtMappings } from "../../memory/tracking/look.ts";
import type { WriteTracker } from "../../memory/tracking/write-tracker.ts";
import { pagesOfSiblings, type SiblingPages } from "../crowd/crowd-note.ts";
import type { Crowd, Sibling } from "../crowd/outgoing-crowd.ts";
import { type DumpSocket, hearDump, takeDumpBuffers } from "./dump-listener.ts";
import { dumpedPages, withRows } from "./dumped-pages.ts";
import type { RoundFigures } from "./round-figures.ts";
import { type PageBuffer, type PageCopier, spaceOf } from "./page-copier.ts";
import { LAST_ROUND, SIBLINGS_ROUND } from "./page-run.ts";
import { PageWriter } from "./page-writer.ts";
import type { InTurn } from "../../stream/sender.ts";

export interface DumpToServe extends DumpSocket {
  readonly pids: Iterable<number>;
  readonly crowd?: Pick<Crowd, "rows" | "siblings"> | undefined;
  /** See Freeze. The socket is served even before this resolves: a CRIU that fails early waits for an answer there. */
  readonly seized: Promise<void>;
  readonly inTurn: InTurn;
  readonly signal: AbortSignal;
}

export interface FrozenProcess {
  readonly memory: ProcessMemory;
  mappings: readonly FoundMapping[];
}

/** Each turn on the stream ends with a message, so processes are completed in groups. */
const PROCESSES_AT_ONCE = 3;

export class LastRound {
  readonly siblingPages: SiblingPages[] = [];
  readonly #copier: PageCopier;
  readonly #tracker: WriteTracker;
  readonly #buffers = takeDumpBuffers();
  readonly #processes = new Map<string, FrozenProcess>();
  /** The pages that CRIU has named, by address space and in CRIU's order, until that space is completed. */
  readonly #named = new Map<string, Pages[]>();

  constructor(copier: PageCopier, tracker: WriteTracker) {
    this.#copier = copier;
    this.#tracker = tracker;
  }

  /**
   * Warms up the JIT: runs the first part of `serve` while the container still runs, and discards the result. Code is
   * several times slower on its first run, which should not happen during the freeze.
   */
  async warmUp(pids: Iterable<number>, signal: AbortSignal): Promise<void> {
    for (const pid of new Set(pids)) {
      using memory = ProcessMemory.open(pid);
      const tracked = memory === undefined ? undefined : this.#tracker.find(memory);
      if (memory === undefined || tracked === undefined) continue;
      const mappings = await tracked.look(memory, fairTurns(signal));
      const there = joined(mappings.flatMap((mapping) => mapping.there));
      const known = this.#copier.ledger.runs(spaceOf(memory));
      without(there, known);
      without(known, there);
    }
  }

  /** Serves CRIU's page-server protocol until CRIU closes the socket. */
  async serve(dump: DumpToServe): Promise<RoundFigures> {
    const { descriptor, inTurn, pids, seized, signal } = dump;
    const startedAt = performance.now();
    const { sender } = this.#copier;
    using opened = new DisposableStack();
    // This is put off until CRIU has seized the processes, because until then CRIU waits for other work of the agent.
    const unopened = new Set(pids).difference(new Set(dump.crowd?.siblings.map((sibling) => sibling.pid)));
    const openProcesses = (): void => {
      for (const pid of unopened) {
        const memory = opened.use(ProcessMemory.open(pid));
        if (memory !== undefined) this.#processes.set(spaceOf(memory), { memory, mappings: [] });
      }
      unopened.clear();
    };
    const [written, writer, late] = [new PageWriter(sender), new PageWriter(sender), new PageWriter(sender)];
    // CRIU continues meanwhile. It waits only if it has content to send, which belongs to the next round.
    const writtenSent = seized.then(openProcesses).then(() => this.#sendWritten(written, dump));
    let pages = 0;
    let completed = writtenSent;
    const complete = (spaces: readonly string[], end?: Uint8Array): void => {
      const named = spaces.map((space) => [space, this.#named.get(space) ?? []] as const);
      for (const space of spaces) this.#named.delete(space);
      completed = completed.then(() =>
        inTurn(async () => {
          for (const [space, runs] of named) pages += await this.#complete(space, runs, late, signal);
          if (end !== undefined) await sender.write(end);
        }),
      );
      completed.catch(() => undefined); // awaited below
    };
    const heard = hearDump(dump, this.#buffers, {
      opened: (space) => {
        openProcesses();
        this.#named.set(space, []);
        return this.#processes.has(space);
      },
      take: (segment, buffer) => this.#take(segment, buffer, writer),
      flush: async (buffer) => {
        // CRIU has taken its code out of a process when it begins with the next one.
        const done = [...this.#named.keys()].filter((space) => this.#processes.has(space)).slice(0, -1);
        if (done.length >= PROCESSES_AT_ONCE) complete(done);
        if (!writer.hasAny) return;
        await writtenSent;
        await inTurn(() => writer.flush(buffer.bytes));
      },
    });
    // Both use descriptors that are closed afterwards, so neither may be left running when the other fails.
    await Promise.allSettled([writtenSent.catch(() => shutdownSocket(descriptor)), heard]);
    await completed;
    await heard;
    complete([...this.#named.keys()], encodeRecordHeader({ kind: RecordKind.ROUND_END, name: LAST_ROUND }));
    await completed;
    return {
      pages: pages + pagesOfSiblings(this.siblingPages),
      changedPages: written.contentPages + writer.contentPages + late.contentPages,
      heldPages: written.heldPages + writer.heldPages + late.heldPages,
      tookMs: performance.now() - startedAt,
    };
  }

  /** Sends the pages that were written since the last round, as a round of their own. */
  async #sendWritten(writer: PageWriter, { crowd, inTurn, signal }: DumpToServe): Promise<void> {
    const turn = fairTurns(signal);
    for (const process of this.#processes.values()) {
      const { memory } = process;
      const found = await (this.#tracker.find(memory)?.look(memory, turn) ?? lookAtMappings(memory, turn));
      process.mappings = withRows(found, crowd?.rows.filter(({ pid }) => pid === memory.pid) ?? []);
    }
    await inTurn(async () => {
      for (const { mappings, memory } of this.#processes.values()) {
        const runs = changeablePages(mappings.filter(({ executable }) => !executable));
        await sendWhole(this.#copier, memory, runs, writer, signal);
        await turn();
      }
      for (const sibling of crowd?.siblings ?? []) {
        await this.#sendSibling(sibling, writer, signal);
        await turn();
      }
      const name = this.siblingPages.length > 0 ? SIBLINGS_ROUND : "";
      if (writer.hasAny)
        await this.#copier.sender.write(encodeRecordHeader({ kind: RecordKind.ROUND_END, name }));
    });
  }

  /** CRIU does not touch a sibling, so its own pages can be sent without waiting for the dump. */
  async #sendSibling(sibling: Sibling, writer: PageWriter, signal: AbortSignal): Promise<void> {
    const { fresh, innerPid, model, own, pid, unmarked } = sibling;
    using memory = ProcessMemory.open(pid);
    if (memory === undefined)
      throw new GodwitError("internal", `process ${innerPid} has ended in the freeze`);
    const unchanged = this.#tracker.find(memory)?.unchangedAmong(memory, unmarked) ?? [];
    const lacking = without(own, this.#copier.ledger.runs(spaceOf(memory)));
    await sendWhole(this.#copier, memory, union(without(own, unchanged), lacking), writer, signal);
    // Siblings that did the same work have many pages equal to the model's. On the target they share those pages.
    const equal = this.#copier.ledger.equalPages(spaceOf(memory), spaceOfProcess(model), without(own, fresh));
    this.siblingPages.push({ innerPid, model, there: without(own, equal) });
  }

  #take({ space, address, pages, offset }: PageSegment, buffer: PageBuffer, writer: PageWriter): void {
    const named = this.#named.get(space);
    if (named === undefined) throw new GodwitError("internal", "CRIU sent pages of an unknown address space");
    named.push({ address, pages });
    if (offset !== undefined && !this.#processes.has(space))
      this.#copier.compare(buffer, offset, { space, address, pages }, writer);
  }

  /**
   * Sends the last pages of an address space, and tells the target which pages no longer
   * exist. Returns the number of pages in the space. CRIU must have taken its own code out of the process.
   */
  async #complete(
    space: string,
    named: readonly Pages[],
    writer: PageWriter,
    signal: AbortSignal,
  ): Promise<number> {
    const { ledger } = this.#copier;
    const process = this.#processes.get(space);
    const { there, late } = dumpedPages(process?.mappings ?? [], named);
    if (process !== undefined) {
      const unknown = union(late, without(there, ledger.runs(space)));
      await sendWhole(this.#copier, process.memory, unknown, writer, signal);
    }
    await writer.writeSpace(space, without(ledger.runs(space), there));
    return pagesOf(there);
  }
}

/** Sends pages of a frozen process, where the target lacks their content. All of them must be readable. */
export async function sendWhole(
  copier: PageCopier,
  memory: ProcessMemory,
  runs: readonly Pages[],
  writer: PageWriter,
  signal: AbortSignal,
): Promise<void> {
  const [unread] = await copier.send(memory, runs, writer, signal);
  if (unread !== undefined)
    throw new GodwitError(
      "internal",
      `page ${unread.address.toString(16)} of ${spaceOf(memory)} of the frozen container cannot be read`,
    );
}
