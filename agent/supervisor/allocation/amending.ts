/** Applies changed settings to a container, and knows which of them the host could not apply. */

import { attemptAll, faultOf } from "../../../shared/attempt-all.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { amendedIn, type Amendment, amendmentsOf, isAmended } from "../../model/amendment.ts";
import type { RecordedContainer } from "./container.ts";

const AGAIN_MS = 5_000;

/** The record has only the settings that are in effect, so a failed one is tried again, also by the next agent. */
export class Amending {
  readonly #container: RecordedContainer;
  #failed: { readonly wanted: ContainerSpec; readonly why: string; readonly atMs: number } | undefined;
  /** Caches the last two specs that compared equal, because every report repeats the comparison for every container. */
  #equal: readonly ContainerSpec[] = [];

  constructor(container: RecordedContainer) {
    this.#container = container;
  }

  /** A container without processes has nothing pending: it gets its settings when it starts or wakes. */
  isPending(wanted: ContainerSpec | undefined): boolean {
    const { spec, status } = this.#container.record ?? {};
    if (spec === undefined || wanted === undefined || status?.kind === "asleep" || status?.kind === "stopped")
      return false;
    if (this.#equal[0] === spec && this.#equal[1] === wanted) return false;
    if (isAmended(spec, wanted)) return true;
    [this.#equal, this.#failed] = [[spec, wanted], undefined];
    return false;
  }

  /** Returns why the last attempt at these very settings has failed. */
  failureOf(wanted: ContainerSpec | undefined): string | undefined {
    const failed = this.#failed;
    return failed && wanted && !isAmended(failed.wanted, wanted) ? failed.why : undefined;
  }

  /** Between two attempts, the container takes its other steps. */
  isPutOff(wanted: ContainerSpec | undefined): boolean {
    return this.failureOf(wanted) !== undefined && performance.now() < (this.#failed?.atMs ?? 0) + AGAIN_MS;
  }

  async take(wanted: ContainerSpec): Promise<void> {
    const { logger, record } = this.#container;
    const amendments = amendmentsOf(record?.spec ?? wanted, wanted);
    const why = await faultOf(
      attemptAll(amendments.map((amendment) => () => this.#apply(amendment, wanted))),
    );
    if (why !== undefined && why !== this.#failed?.why)
      logger.warn({ why }, "could not apply a setting; trying again");
    this.#failed = why === undefined ? undefined : { wanted, why, atMs: performance.now() };
  }

  async #apply(amendment: Amendment, wanted: ContainerSpec): Promise<void> {
    const { host, id, record, runtime } = this.#container;
    if (record === undefined) return;
    const spec = amendedIn(record.spec, wanted, amendment);
    if (amendment !== "later" && record.status.kind === "running") {
      if (amendment === "rules") await host.network.confirmRules(id);
      else {
        // A limit may be half set, and nothing would correct that if the update were taken back.
        await using undo = new AsyncDisposableStack();
        undo.defer(() => runtime.applyLimits(record.spec, spec, [amendment]));
        await runtime.applyLimits(spec, record.spec, [amendment]);
        undo.move();
      }
    }
    this.#container.setSpec(spec);
  }
}
