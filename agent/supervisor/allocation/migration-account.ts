/** Tracks the progress of a container's migration, for the reports to the leader. */

import { GodwitError } from "../../../shared/error.ts";
import {
  type DesiredAllocation,
  type MigrationReport,
  MigrationPhase,
  Role,
} from "../../../proto/gen/godwit/v1/agent.ts";
import { MigrationProgress } from "../../migration/progress.ts";
import type { IncomingMigration } from "./incoming-migration.ts";
import type { RecordedContainer } from "./container.ts";
import { endedReport, releasedReport, settledReport } from "./settled-report.ts";

/** Reports the container's one migration, from the step that works on it or from the container's record. */
export class MigrationAccount {
  readonly #container: RecordedContainer;
  #progress: MigrationProgress | undefined;

  constructor(container: RecordedContainer) {
    this.#container = container;
  }

  /** Undefined means that this agent has not begun a migration. */
  get progress(): MigrationProgress | undefined {
    return this.#progress;
  }

  /** Migrations that have failed here and wait for the leader to abort them. */
  get failed(): ReadonlySet<string> {
    return new Set(this.#progress?.failed === true ? [this.#progress.id] : []);
  }

  /** The migration for which this agent has sent everything. */
  get sent(): string | undefined {
    return this.#progress?.phase === MigrationPhase.DUMPED ? this.#progress.id : undefined;
  }

  begin(migrationId: string, role: Role, phase: MigrationPhase): MigrationProgress {
    const { changed, id } = this.#container;
    this.#progress = new MigrationProgress(migrationId, id, role, phase, changed);
    return this.#progress;
  }

  /** Stops reporting a migration that is no longer ordered. */
  expect(desired: DesiredAllocation | undefined): void {
    if (desired?.migration?.id !== this.#progress?.id) this.#progress = undefined;
  }

  /** Fails a migration that was under way when the agent restarted: its stream has ended with the earlier agent. */
  failUnfinished(desired: DesiredAllocation | undefined): void {
    const order = desired?.migration;
    const { status } = this.#container;
    if (order === undefined || status === undefined) return;
    if (desired?.role === Role.TARGET && status.kind === "restoring" && status.migrationId === order.id)
      this.#failRestarted(order.id, Role.TARGET, MigrationPhase.RECEIVING, "target's");
    // Two cases are not reported as failed here. A frozen container that has sent nothing is thawed first. If
    // it has sent everything, the target reports how the move goes on.
    const mayLackItsEnd = status.kind === "frozen" && status.sent === "maybe" && !order.switched;
    const hasNoProcesses = status.kind === "halted" || (status.kind === "asleep" && order.copy);
    const isHalted = hasNoProcesses && status.sent !== "yes" && !order.switched;
    const isSending = status.kind === "running" || order.stoppedWith !== undefined;
    const isCutOff = (isSending && order.copy) || mayLackItsEnd || isHalted;
    if (desired?.role === Role.SOURCE && isCutOff)
      this.#failRestarted(order.id, Role.SOURCE, MigrationPhase.COPYING, "source's");
  }

  #failRestarted(migrationId: string, role: Role, phase: MigrationPhase, whose: string): void {
    this.begin(migrationId, role, phase).fail(
      new GodwitError("unavailable", `the ${whose} agent restarted during the move`),
    );
  }

  report(
    desired: DesiredAllocation | undefined,
    arrival: Pick<IncomingMigration, "isCleared" | "pageSession">,
  ): MigrationReport | undefined {
    const order = desired?.migration;
    const { id, record } = this.#container;
    if (desired?.role === Role.RELEASED && order !== undefined && record === undefined)
      return releasedReport(order, id, this.#progress?.report());
    const isOwner = desired?.role === Role.OWNER && order?.switched === true;
    const report =
      this.#progress?.report() ??
      (isOwner ? settledReport(order, id, record?.status, arrival.isCleared) : undefined);
    return report === undefined
      ? undefined
      : { ...endedReport(report, record?.status), pageSession: arrival.pageSession };
  }

  /**
   * Reports that the container runs, or sleeps, after a cold move. It is started like any other container if it could not
   * be started at the switch itself.
   */
  startedAfterSwitch(desired: DesiredAllocation | undefined): void {
    const order = desired?.migration;
    const kind = this.#container.status?.kind;
    if (
      order?.switched === true &&
      this.#progress?.id === order.id &&
      (kind === "running" || kind === "asleep")
    )
      this.#progress.enter(MigrationPhase.RUNNING);
  }
}
