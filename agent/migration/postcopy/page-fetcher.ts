/**
 * Fetches the rest of a container's memory after a post-copy. It runs on the target and asks the source,
 * which keeps the frozen copy. When a session breaks off, for whatever reason, another one follows. As long
 * as the log does not say that the source is gone, the container waits for its pages.
 */

import { setTimeout as delay } from "node:timers/promises";

import { GodwitError } from "../../../shared/error.ts";
import type { MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import { RecordKind } from "../../../proto/gen/godwit/v1/stream.ts";
import { pagesOf } from "../../memory/page-runs.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import type { PageMessage } from "../../pager/page-messages.ts";
import type { MigrationHost } from "../migration-host.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { encodeRecordHeader, readRecords, type StreamRecord } from "../../stream/records.ts";
import type { ImageSender, LinkedSender } from "../../stream/sender.ts";
import { PagerConnection } from "./pager-connection.ts";
import { ArrivingPages } from "./arriving-pages.ts";
import { decodePageRun, MAX_RUN_PAGES, PAGE_RUN_HEAD_BYTES } from "../pages/page-run.ts";
import { PageSet } from "../pages/page-set.ts";
import { PageSession } from "./page-session.ts";
import { untilAborted } from "../until-aborted.ts";
import { encodeWanted, MAX_WANTED_RUNS } from "./wanted-pages.ts";
import { spaceOfProcess } from "../../model/address-space.ts";

/** Pause before a broken session is opened again. */
const PAUSE_MS = 500;

export interface PageFetcherOptions {
  readonly host: MigrationHost;
  readonly runtime: ContainerRuntime;
  readonly order: MigrationOrder;
  /** Called for each further session, of which the source has to be told. */
  readonly changed: () => void;
}

export class PageFetcher implements AsyncDisposable {
  readonly migrationId: string;
  readonly #options: PageFetcherOptions;
  readonly #over = new AbortController();
  readonly #runs = Promise.withResolvers<void>();
  #session: number;
  #ended: Promise<void> | undefined;
  #prepared: PageSession | undefined;
  /** The round trips in which processes have waited for pages so far, and when the last one ends. */
  readonly waits = { count: 0, roundTripMs: 0, untilMs: 0 };

  /** @param session 0 for the first session, which the source expects; another number after a restart of the agent */
  constructor(options: PageFetcherOptions, session: number) {
    this.#options = options;
    this.#session = session;
    this.migrationId = options.order.id;
  }

  get session(): number {
    return this.#session;
  }

  /** Connects to the source ahead of the blackout. */
  prepare(): void {
    const { host, order } = this.#options;
    this.#prepared ??= new PageSession(host, "target", order, this.#session);
  }

  /**
   * Call this when the pager is running. From then on the pager is told which pages arrive, and pages that a
   * process waits for are requested.
   */
  begin(): void {
    this.#ended ??= this.#follow(this.#over.signal);
  }

  /** Requests the pages that no process waits for, too. Before the container runs, that delays it. */
  requestAll(): void {
    this.#runs.resolve();
  }

  async #follow(signal: AbortSignal): Promise<void> {
    const { host, order } = this.#options;
    while (!signal.aborted) {
      try {
        await untilAborted(this.#fetch(signal), signal);
        return;
      } catch (error) {
        if (signal.aborted) return;
        host.logger.warn(
          { err: error, migration: order.id, session: this.#session },
          "stopped receiving the rest of the container's memory; requesting it again",
        );
      }
      await delay(PAUSE_MS, undefined, { signal }).catch(() => undefined);
      // A session number that neither this agent nor an earlier one has used.
      this.#session = Date.now();
      this.#options.changed();
    }
  }

  /** Runs one session. Resolves when no page is missing. */
  async #fetch(moves: AbortSignal): Promise<void> {
    const { host, order, runtime } = this.#options;
    const over = new AbortController();
    const signal = AbortSignal.any([moves, over.signal]);
    using prepared = this.#prepared;
    this.#prepared = undefined;
    try {
      using files = new ArrivingPages(runtime.paths.images);
      // The container was so small that all of it was sent at once. There is no pager to talk to.
      if (files.isEmpty) return;
      using pager = await PagerConnection.open(runtime.paths.images, signal);
      const lacking = await pager.lacking();
      if (lacking.length === 0) return;
      using session = prepared ?? new PageSession(host, "target", order, this.#session);
      const { receiver, sender } = await session.streams(signal);
      // The restore waits for pages, so requests are part of the blackout until the container runs.
      sender.hurry();
      await sendRequest(sender, RecordKind.MISSING_PAGES, lacking);
      const arrival = takePages(readRecords(receiver.chunks()), { files, pager, lacking });
      const requesting = this.#requestPages(pager, sender, arrival);
      await Promise.race([arrival, requesting.then(() => arrival)]);
      await requesting;
    } finally {
      over.abort(new GodwitError("cancelled", "the session is over"));
    }
  }

  /**
   * Requests pages until all have arrived: those that a process waits for, and all of them once the container runs.
   */
  async #requestPages(pager: PagerConnection, sender: LinkedSender, arrival: Promise<void>): Promise<void> {
    const all = arrival.then(() => "all" as const);
    let runs: Promise<"runs"> | undefined = this.#runs.promise.then(() => "runs" as const);
    const listen = (): Promise<readonly PageMessage[]> => {
      const words = pager.awaited();
      words.catch(() => undefined); // reported by the race below, if that still goes on
      return words;
    };
    let awaited = listen();
    for (;;) {
      const next = await Promise.race([all, awaited, ...(runs === undefined ? [] : [runs])]);
      if (next === "all") {
        await sender.write(encodeRecordHeader({ kind: RecordKind.END }));
        await sender.finish();
        return;
      }
      if (next === "runs") {
        runs = undefined;
        sender.relax();
        await sender.write(encodeRecordHeader({ kind: RecordKind.ROUND_END }));
      } else {
        awaited = listen();
        this.#countWait(sender.roundTripMs);
        await sendRequest(sender, RecordKind.AWAITED_PAGES, next);
      }
      await sender.flush();
    }
  }

  /** Requests that are under way at the same time count once. */
  #countWait(roundTripMs: number | undefined): void {
    const nowMs = performance.now();
    if (roundTripMs === undefined || nowMs < this.waits.untilMs) return;
    Object.assign(this.waits, { count: this.waits.count + 1, roundTripMs, untilMs: nowMs + roundTripMs });
  }

  /** Ends the present session, whatever its state. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#over.abort(new GodwitError("cancelled", "no more pages are needed"));
    this.#prepared?.[Symbol.dispose]();
    await this.#ended;
  }
}

async function sendRequest(
  sender: ImageSender,
  kind: RecordKind,
  words: readonly PageMessage[],
): Promise<void> {
  const byProcess = Map.groupBy(words, ({ pid }) => pid);
  for (const [pid, runs] of byProcess)
    for (let first = 0; first < runs.length; first += MAX_WANTED_RUNS) {
      const body = encodeWanted(runs.slice(first, first + MAX_WANTED_RUNS));
      await sender.write(encodeRecordHeader({ kind, length: body.byteLength, name: spaceOfProcess(pid) }));
      await sender.write(body);
    }
}

interface Arriving {
  readonly files: ArrivingPages;
  readonly pager: PagerConnection;
  readonly lacking: readonly PageMessage[];
}

/** Stores arriving pages until none is missing. */
async function takePages(
  records: AsyncIterable<StreamRecord>,
  { files, pager, lacking }: Arriving,
): Promise<void> {
  let left = pagesOf(lacking);
  const arrived = new Map<string, PageSet>();
  for await (const { header, body } of records) {
    if (header.kind !== RecordKind.PAGES)
      throw new GodwitError("corrupt", `unexpected record (kind ${header.kind}) among pages`);
    const { address, pages, content } = await readRun(header.length, body);
    files.write(header.name, address, content);
    pager.arrived({ pid: Number(header.name.slice(2)), address, pages });
    let known = arrived.get(header.name);
    if (known === undefined) arrived.set(header.name, (known = new PageSet()));
    for (let index = 0; index < pages; index += 1) if (known.add(address + index * PAGE_BYTES)) left -= 1;
    if (left <= 0) return;
  }
  throw new GodwitError("corrupt", "the source stopped sending before all pages had arrived");
}

async function readRun(
  length: number,
  body: AsyncIterable<Uint8Array>,
): Promise<{ readonly address: number; readonly pages: number; readonly content: Buffer }> {
  if (length > PAGE_RUN_HEAD_BYTES + MAX_RUN_PAGES * PAGE_BYTES)
    throw new GodwitError("corrupt", "page record too long");
  const whole = Buffer.allocUnsafe(length);
  let filled = 0;
  for await (const piece of body) {
    whole.set(piece, filled);
    filled += piece.byteLength;
  }
  const run = decodePageRun(whole.subarray(0, PAGE_RUN_HEAD_BYTES), length - PAGE_RUN_HEAD_BYTES);
  if (run?.kind !== "content") throw new GodwitError("corrupt", "malformed page record");
  return { address: run.address, pages: run.pages, content: whole.subarray(PAGE_RUN_HEAD_BYTES) };
}
