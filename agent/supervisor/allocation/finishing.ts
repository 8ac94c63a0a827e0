/** Repeats the parts of a thaw, a restore or a clean-up that have failed, until they succeed. */

import { attemptAll, faultOf } from "../../../shared/attempt-all.ts";
import { finishThaw } from "../../migration/source/thaw.ts";
import { type ContainerRecord, type InitProcess, unfinishedOf } from "../../model/record.ts";
import type { RecordedContainer } from "./container.ts";
import type { Lifecycle } from "./lifecycle.ts";

const AGAIN_MS = 5_000;

export class Finishing {
  readonly #container: RecordedContainer;
  readonly #lifecycle: Lifecycle;
  #againAtMs = 0;

  constructor(container: RecordedContainer, lifecycle: Lifecycle) {
    this.#container = container;
    this.#lifecycle = lifecycle;
  }

  get isDue(): boolean {
    return unfinishedOf(this.#container.status) !== undefined && performance.now() >= this.#againAtMs;
  }

  /** It completes a sentence that begins with the container's name. */
  get warning(): string | undefined {
    const { status } = this.#container;
    const unfinished = unfinishedOf(status);
    return unfinished && `is ${status?.kind}, but its host has work left and keeps trying: ${unfinished}`;
  }

  async take(): Promise<void> {
    const { logger, record } = this.#container;
    logger.warn({ why: unfinishedOf(record?.status) }, "repeating what has failed");
    const unfinished = await (record?.status.kind === "running"
      ? faultOf(this.#reconnect(record, record.status.init))
      : this.#lifecycle.cleanUp());
    this.#againAtMs = performance.now() + AGAIN_MS;
    const { status } = this.#container;
    if ((status?.kind === "running" || status?.kind === "stopped") && status.unfinished !== unfinished)
      this.#container.found({ ...status, unfinished });
  }

  #reconnect(record: ContainerRecord, init: InitProcess): Promise<void> {
    const { host, id, runtime } = this.#container;
    return attemptAll([
      () => finishThaw(runtime, record, init),
      () => host.runc.adoptInit(id, init.pid, init.startTicks, runtime.paths.rootfs),
      () => runtime.applyLimits(record.spec),
    ]);
  }
}
