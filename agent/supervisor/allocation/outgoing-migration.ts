/** Moves a container from this host to another one. */

import { attemptAllSync } from "../../../shared/attempt-all.ts";
import { GodwitError } from "../../../shared/error.ts";
import type { DesiredAllocation, MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { SubjectSampler } from "../../migration/sampling/subject-sampler.ts";
import { copyStopped } from "../../migration/cold/cold-source.ts";
import { type CopyOutcome, copyToTarget } from "../../migration/source/source.ts";
import type { CrowdHistory } from "../../migration/copy/copy-job.ts";
import { servePages } from "../../migration/postcopy/page-service.ts";
import type { MigrationProgress } from "../../migration/progress.ts";
import { untilAborted } from "../../migration/until-aborted.ts";
import { learnOverhead } from "../../model/move-costs.ts";
import { mayResumeAlone, type RecordStatus } from "../../model/record.ts";
import type { RecordedContainer } from "./container.ts";

interface Measured {
  readonly migrationId: string;
  readonly sampler: SubjectSampler;
  readonly orderedAtMs: number;
}

/** One session in which the target of a post-copy migration asks for pages. */
interface Service {
  readonly session: number;
  readonly over: AbortController;
  readonly ended: Promise<void>;
}

/** The moves that are ordered on each host, and whether each has had the host to itself. */
const ordered = new WeakMap<object, Map<OutgoingMigration, { isAlone: boolean }>>();

/**
 * Measures a container when its move is ordered, copies it, and keeps its memory pages for a while after it
 * has left.
 */
export class OutgoingMigration implements Disposable {
  readonly #container: RecordedContainer;
  /** Measurement of the container while the target prepares. */
  #measured: Measured | undefined;
  /** The outcome of the completed copy to the target, and when the move was ordered. */
  #copied: (CopyOutcome & { readonly migrationId: string; readonly orderedAtMs: number }) | undefined;

  /** Forecasts assume a single move, so the overhead is learned only from moves that overlapped no other. */
  #company = { isAlone: true };
  #service: Service | undefined;
  #crowd: CrowdHistory | undefined;

  constructor(container: RecordedContainer) {
    this.#container = container;
  }

  /** Whether `order` is a post-copy migration for which this host has the frozen container. */
  servesFor(order: MigrationOrder | undefined): order is MigrationOrder {
    const { status } = this.#container;
    return (
      order?.mode === MigrationMode.POSTCOPY &&
      status?.kind === "frozen" &&
      status.migrationId === order.id &&
      !mayResumeAlone(status)
    );
  }

  /** Sends the target the pages that it asks for, in the session that it has named last. Idempotent. */
  serve(order: MigrationOrder, progressOf: () => MigrationProgress): void {
    if (this.#service?.session === order.pageSession) return;
    this.#service?.over.abort(new GodwitError("cancelled", "the target has started another session"));
    const progress = progressOf();
    const over = new AbortController();
    this.#service = {
      session: order.pageSession,
      over,
      ended: this.#serve(order, progress, over.signal),
    };
  }

  async #serve(order: MigrationOrder, progress: MigrationProgress, signal: AbortSignal): Promise<void> {
    const { host, runtime, logger } = this.#container;
    const { pageSession: session } = order;
    const before = progress.report();
    const [sentBefore, rawBefore] = [before.figures?.sentBytes ?? 0, before.bytesDone];
    const first = this.#copied?.migrationId === order.id ? this.#copied.pageSession : undefined;
    if (first?.number !== session) first?.[Symbol.dispose]();
    try {
      const served = servePages({
        host,
        runtime,
        order,
        session,
        prepared: first?.number === session ? first : undefined,
        signal,
        told: (sentBytes, rawBytes) => {
          progress.figures({ sentBytes: sentBefore + sentBytes });
          progress.sent(rawBefore + rawBytes);
        },
      });
      await untilAborted(served, signal);
      logger.info({ migration: order.id, session }, "the target has all of the container's memory");
    } catch (error) {
      if (signal.aborted) return;
      const failure = GodwitError.from(error);
      // The target also ends the session if the container was so small that it lacks no page.
      const level = failure.code === "cancelled" ? "info" : "warn";
      logger[level]({ err: failure, migration: order.id, session }, "stopped sending pages");
      // Any other failure may be transient: the target retries.
      if (failure.code === "not-found") progress.fail(failure);
    }
  }

  /** Stops sending pages. Either nobody asks for them any more, or the container is about to change them. */
  async endService(): Promise<void> {
    const service = this.#service;
    this.#service = undefined;
    service?.over.abort(new GodwitError("cancelled", "the frozen copy is no longer needed"));
    await service?.ended;
  }

  /** @param order undefined means that the container stays, or is not to be moved from here */
  expect(order: MigrationOrder | undefined): void {
    if (this.#measured?.migrationId === order?.id) return;
    if (this.#measured !== undefined && this.#container.status?.kind === "running") void this.#announce();
    this[Symbol.dispose]();
    if (order === undefined || this.#container.status?.kind !== "running") return;
    // A cold move sends no memory.
    if (order.mode === MigrationMode.COLD) return;
    const all = ordered.get(this.#container.host) ?? new Map<OutgoingMigration, { isAlone: boolean }>();
    for (const other of all.values()) other.isAlone = false;
    this.#company = { isAlone: all.size === 0 };
    ordered.set(this.#container.host, all.set(this, this.#company));
    this.#measured = {
      migrationId: order.id,
      sampler: this.#sample(order),
      orderedAtMs: performance.now(),
    };
  }

  #sample({ peerNode }: MigrationOrder): SubjectSampler {
    const { host, record, runtime } = this.#container;
    return new SubjectSampler({ host, runtime, spec: record?.spec, to: peerNode });
  }

  /**
   * Announces the container's address again after a move that failed. Until the target gave up, it may have
   * told the other hosts to send it the container's packets, even after this host had thawed the container.
   */
  async #announce(): Promise<void> {
    const { runtime, record, logger } = this.#container;
    if (record === undefined) return;
    try {
      (await runtime.plug(record)).announce();
    } catch (error) {
      logger.warn({ err: error }, "the container's address could not be announced again");
    }
  }

  async copy(order: MigrationOrder, progress: MigrationProgress, signal: AbortSignal): Promise<void> {
    const { host, record } = this.#container;
    try {
      await this.#copy(order, progress, signal);
    } catch (error) {
      host.volumes.gatheringOf(order)?.fail(record?.spec.name ?? "", error);
      throw error;
    }
  }

  /** Records a stopped container that has never been on this host, so that it can go along with its group. */
  async recordIfMissing(desired: DesiredAllocation): Promise<void> {
    const { group, stoppedWith: exitCode } = desired.migration ?? {};
    if (this.#container.record !== undefined || group === undefined || exitCode === undefined) return;
    this.#container.begin(desired, { restarts: 0, health: desired.health });
    this.#container.found({ kind: "stopped", exitCode, failed: false, message: "", startAtMs: 0 });
    await this.#container.runtime.makeFolders();
  }

  async #copy(order: MigrationOrder, progress: MigrationProgress, signal: AbortSignal): Promise<void> {
    const { host, runtime, record } = this.#container;
    if (record === undefined) return;
    this.stayed();
    const setStatus = (status: RecordStatus): void => this.#container.setStatus(status);
    const inputs = { host, runtime, record, order, signal, setStatus, progress };
    if (order.mode === MigrationMode.COLD) {
      await copyStopped(inputs);
      return;
    }
    const orderedAtMs = this.#measured?.orderedAtMs ?? performance.now();
    this.#crowd = { isSuspected: this.#crowd?.wasTaken === true, wasTaken: false };
    const sampler = this.#measured?.sampler ?? this.#sample(order);
    const copied = await copyToTarget({ ...inputs, sampler }, this.#crowd);
    this.#copied = { ...copied, migrationId: order.id, orderedAtMs };
  }

  /**
   * Call this when the container is gone from this host.
   *
   * @param migrationId the migration by which it left; undefined means that it was removed
   */
  gone(migrationId: string | undefined): void {
    const copied = this.#copied;
    if (copied === undefined || copied.migrationId !== migrationId) {
      this.stayed();
      return;
    }
    this.#copied = this.#crowd = undefined;
    const { host } = this.#container;
    const overheadMs = performance.now() - copied.orderedAtMs - copied.forecastMs;
    attemptAllSync([
      () => this.#company.isAlone && host.costs.learn((costs) => learnOverhead(costs, overheadMs)),
      () => copied.recording && host.heldMemory.keep(copied.recording),
      () => copied.tracking[Symbol.dispose](),
      () => copied.pageSession?.[Symbol.dispose](),
    ]);
  }

  /** Call this when the move for which the container was copied has failed. */
  stayed(): void {
    const copied = this.#copied;
    this.#copied = undefined;
    attemptAllSync([
      () => copied?.recording && this.#container.host.heldMemory.drop(copied.recording),
      () => copied?.tracking[Symbol.dispose](),
      () => copied?.pageSession?.[Symbol.dispose](),
    ]);
  }

  [Symbol.dispose](): void {
    this.#measured?.sampler[Symbol.dispose]();
    this.#measured = undefined;
    ordered.get(this.#container.host)?.delete(this);
  }
}
