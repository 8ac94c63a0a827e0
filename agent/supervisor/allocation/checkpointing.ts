/** Takes the checkpoints of one container when the leader orders them. */

import { GodwitError } from "../../../shared/error.ts";
import {
  CheckpointPhase,
  CheckpointReport,
  type CheckpointOrder,
} from "../../../proto/gen/godwit/v1/checkpoint.ts";
import {
  type RememberedCheckpoint,
  sendToKeepers,
  takeCheckpoint,
  type TakenCheckpoint,
} from "../../checkpoints/take.ts";
import type { RecordedContainer } from "./container.ts";

/** A container's current checkpoint: a step takes it, and then it is sent to its keepers in the background. */
export class Checkpointing implements Disposable {
  readonly #container: RecordedContainer;
  #report: CheckpointReport | undefined;
  /** Possible bases for the next checkpoint: the last one known to be stored, and the one after that. */
  #remembered: RememberedCheckpoint[] = [];
  #sending = new AbortController();

  constructor(container: RecordedContainer) {
    this.#container = container;
  }

  /** Id of the most recently started checkpoint, whether or not it succeeded. */
  get begun(): string | undefined {
    return this.#report?.id;
  }

  get report(): CheckpointReport | undefined {
    return this.#report;
  }

  expect(order: CheckpointOrder | undefined): void {
    if (this.#report === undefined || this.#report.id === order?.id) return;
    this[Symbol.dispose]();
    this.#container.host.checkpoints.removeSpool(this.#report.id);
    this.#report = undefined;
  }

  async take(order: CheckpointOrder, signal: AbortSignal): Promise<void> {
    const { host, logger, runtime } = this.#container;
    this.#tell({ id: order.id, phase: CheckpointPhase.TAKING });
    // Forget all checkpoints except the one that the leader names: the keepers may not have the others.
    const base = this.#remembered.find(({ id }) => id === order.baseId);
    this.#remembered = base === undefined ? [] : [base];
    try {
      if (host.checkpoints.wasCutOff(order.id))
        throw new GodwitError("unavailable", "the agent restarted while taking the checkpoint");
      const { figures, remembered } = await takeCheckpoint({
        host,
        runtime,
        record: () => this.#container.record,
        order,
        base,
        signal,
        setStatus: (status) =>
          status.kind === "running" ? this.#container.found(status) : this.#container.setStatus(status),
      });
      logger.info({ checkpoint: order.id, ...figures }, "took a checkpoint");
      if (remembered !== undefined) this.#remembered.push(remembered);
      this.#sending = new AbortController();
      void this.#send(order, figures, this.#sending.signal);
    } catch (error) {
      logger.warn({ err: error, checkpoint: order.id }, "could not take a checkpoint");
      this.#tell({ id: order.id, phase: CheckpointPhase.FAILED, error: GodwitError.from(error).message });
    }
  }

  [Symbol.dispose](): void {
    this.#sending.abort(new GodwitError("cancelled", "the checkpoint is no longer wanted"));
  }

  async #send(order: CheckpointOrder, taken: TakenCheckpoint, signal: AbortSignal): Promise<void> {
    const { host, logger } = this.#container;
    try {
      await sendToKeepers(host, order, signal);
      if (!signal.aborted) this.#tell({ id: order.id, phase: CheckpointPhase.SENT, ...taken });
    } catch (error) {
      if (signal.aborted) return;
      logger.warn(
        { err: error, checkpoint: order.id },
        "could not send a checkpoint to the nodes that keep it",
      );
      this.#tell({ id: order.id, phase: CheckpointPhase.FAILED, error: GodwitError.from(error).message });
    }
  }

  #tell(report: Partial<CheckpointReport>): void {
    this.#report = CheckpointReport.fromPartial(report);
    this.#container.changed();
  }
}
