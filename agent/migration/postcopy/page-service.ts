/**
 * Sends pages of a frozen container to the target of a post-copy, where the container runs already or is about to.
 */

import { GodwitError } from "../../../shared/error.ts";
import type { MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import type { Pages } from "../../memory/page-runs.ts";
import { ProcessMemory } from "../../memory/process-memory.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import type { MigrationHost } from "../migration-host.ts";
import { fairTurns } from "../../../shared/async/fair-turns.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { readRecords, type StreamRecord } from "../../stream/records.ts";
import type { ImageSender } from "../../stream/sender.ts";
import { pageBuffers, spaceOf } from "../pages/page-copier.ts";
import { PageSet } from "../pages/page-set.ts";
import { PageWriter } from "../pages/page-writer.ts";
import { PageSession } from "./page-session.ts";
import { decodeWanted, MAX_WANTED_BYTES } from "./wanted-pages.ts";

/** Pages sent before looking again whether a process waits for others. */
const BLOCK_PAGES = 64;
const TELL_EVERY_MS = 1_000;

export interface PageServiceOptions {
  readonly host: MigrationHost;
  readonly runtime: ContainerRuntime;
  readonly order: MigrationOrder;
  readonly session: number;
  /** That session, if it was opened ahead. */
  readonly prepared?: PageSession | undefined;
  /** Called with the number of bytes sent so far, after and before compression. */
  readonly told: (sentBytes: number, rawBytes: number) => void;
  readonly signal: AbortSignal;
}

interface PageRequest extends Pages {
  readonly space: string;
}

/**
 * Runs one session. Sends first the pages that a process waits for, and once the container runs on the target
 * also all others that the target lacks. Resolves when it lacks none.
 *
 * @throws GodwitError `not-found` when a page no longer exists here: it is lost then
 */
export async function servePages(options: PageServiceOptions): Promise<void> {
  const { host, order, session } = options;
  const over = new AbortController();
  const signal = AbortSignal.any([options.signal, over.signal]);
  using opened = options.prepared ?? new PageSession(host, "source", order, session);
  const { receiver, sender } = await opened.streams(signal);
  // The pages that the restore waits for are part of the blackout.
  sender.hurry();
  const requests = new PageRequests(() => sender.relax());
  const heard = requests.hear(readRecords(receiver.chunks()));
  heard.catch(() => undefined); // a failure also ends sendRequested
  const timer = setInterval(() => options.told(sender.sentBytes, sender.rawBytes), TELL_EVERY_MS);
  try {
    await sendRequested(options.runtime, requests, sender, signal);
    await heard;
  } finally {
    clearInterval(timer);
    options.told(sender.sentBytes, sender.rawBytes);
    over.abort(new GodwitError("cancelled", "the session is over"));
  }
}

async function sendRequested(
  runtime: ContainerRuntime,
  requests: PageRequests,
  sender: ImageSender,
  signal: AbortSignal,
): Promise<void> {
  using opened = new DisposableStack();
  const memories = new Map<string, ProcessMemory>();
  for (const pid of runtime.cgroup.processes()) {
    const memory = ProcessMemory.open(pid);
    if (memory !== undefined) memories.set(spaceOf(memory), opened.use(memory));
  }
  const sent = new Map<string, PageSet>();
  const buffer = pageBuffers.take();
  const writer = new PageWriter(sender);
  const turn = fairTurns(signal);
  for (;;) {
    const request = requests.take(BLOCK_PAGES);
    if (request === undefined) {
      await sender.flush();
      if (await requests.more()) continue;
      return pageBuffers.giveBack(buffer);
    }
    const { space, address, pages } = request;
    const memory = memories.get(space);
    let known = sent.get(space);
    if (known === undefined) sent.set(space, (known = new PageSet()));
    const read = memory?.readPages(buffer.bytes, 0, address, pages) ?? 0;
    if (read < pages)
      throw new GodwitError(
        "not-found",
        `page ${(address + read * PAGE_BYTES).toString(16)} of ${space} no longer exists in the frozen container`,
      );
    for (let index = 0; index < pages; index += 1) {
      const at = address + index * PAGE_BYTES;
      if (known.add(at)) writer.add(space, at, "content", index * PAGE_BYTES);
    }
    await writer.flush(buffer.bytes);
    if (!requests.isAnyAwaited && request.isAwaited) await sender.flush();
    await turn();
  }
}

/** The pages that the target has requested and that have not been sent yet. */
class PageRequests {
  readonly #awaited: PageRequest[] = [];
  readonly #lacking: PageRequest[] = [];
  readonly #runs: () => void;
  /** Whether the container runs on the target. Only then are pages sent that no process waits for. */
  #isRunning = false;
  #isOver = false;
  #failure: unknown;
  #news = Promise.withResolvers<void>();

  /** @param runs is called when the container runs on the target */
  constructor(runs: () => void) {
    this.#runs = runs;
  }

  get isAnyAwaited(): boolean {
    return this.#awaited.length > 0;
  }

  /** Reads requests until the target lacks nothing more. */
  async hear(records: AsyncIterable<StreamRecord>): Promise<void> {
    try {
      for await (const { header, body } of records) {
        switch (header.kind) {
          case RecordKind.MISSING_PAGES:
            this.#lacking.push(...(await requestsIn(header.name, header.length, body)));
            break;
          case RecordKind.AWAITED_PAGES:
            this.#awaited.push(...(await requestsIn(header.name, header.length, body)));
            break;
          case RecordKind.ROUND_END:
            this.#isRunning = true;
            this.#runs();
            break;
          case RecordKind.END:
            this.#isOver = true;
            break;
          default:
            throw new GodwitError("corrupt", `unexpected record (kind ${header.kind}) among page requests`);
        }
        this.#tell();
      }
    } catch (error) {
      this.#failure = error;
      this.#tell();
      throw error;
    }
  }

  /** Returns the next pages to send, or undefined if there are none for now. */
  take(most: number): (PageRequest & { readonly isAwaited: boolean }) | undefined {
    const isAwaited = this.#awaited.length > 0;
    const queue = isAwaited ? this.#awaited : this.#isRunning ? this.#lacking : [];
    const [first] = queue;
    if (first === undefined) return undefined;
    const { space, address, pages } = first;
    if (pages <= most) queue.shift();
    else queue[0] = { space, address: address + most * PAGE_BYTES, pages: pages - most };
    return { space, address, pages: Math.min(pages, most), isAwaited };
  }

  /** Waits until there is something to send. Returns false when nothing more will be requested. */
  async more(): Promise<boolean> {
    for (;;) {
      if (this.#failure !== undefined) throw this.#failure;
      if (this.#isOver) return false;
      if (this.#awaited.length > 0 || (this.#isRunning && this.#lacking.length > 0)) return true;
      await this.#news.promise;
    }
  }

  #tell(): void {
    this.#news.resolve();
    this.#news = Promise.withResolvers();
  }
}

async function requestsIn(
  space: string,
  length: number,
  body: AsyncIterable<Uint8Array>,
): Promise<PageRequest[]> {
  if (length > MAX_WANTED_BYTES) throw new GodwitError("corrupt", "page request too long");
  const pieces: Uint8Array[] = [];
  for await (const piece of body) pieces.push(Uint8Array.from(piece));
  return decodeWanted(Buffer.concat(pieces)).map((run) => ({ space, ...run }));
}
