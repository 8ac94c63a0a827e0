/** Derives the report on a migration from the container's record, when no step is working on the migration. */

import {
  type MigrationOrder,
  type MigrationReport,
  MigrationPhase,
  Role,
} from "../../../proto/gen/godwit/v1/agent.ts";
import { MigrationProgress } from "../../migration/progress.ts";
import { lacksMemory, type RecordStatus } from "../../model/record.ts";

/**
 * Reports what became of the container on the target after the agent crashed between the switch and its
 * report. Only the record is left to tell. Returns undefined if nothing has happened yet.
 *
 * @param isCleared whether a restore that was given up has been cleaned up
 */
export function settledReport(
  order: MigrationOrder,
  containerId: string,
  status: RecordStatus | undefined,
  isCleared: boolean,
): MigrationReport | undefined {
  // The restore was interrupted at its very end. It may still need pages from the source.
  const isBeginning =
    status?.kind === "restoring" && status.stage === "ran" && status.following !== undefined;
  const phase = isBeginning
    ? MigrationPhase.RESTORED
    : lacksMemory(status)
      ? MigrationPhase.FILLING
      : MigrationPhase.RUNNING;
  const settled = new MigrationProgress(order.id, containerId, Role.TARGET, phase);
  if (status?.kind === "restoring" && status.stage === "given-up" && isCleared)
    settled.giveUp(status.failure ?? "");
  else if (status?.kind !== "running" && !isBeginning) return undefined;
  return settled.report();
}

/**
 * Corrects the report on a post-copy migration whose container exited while its memory was still being fetched. Nothing
 * more is needed from the source then, even if the container has been restarted since. If the report still said
 * FILLING, the leader would consider the memory lost as soon as the source has freed it.
 */
export const endedReport = (report: MigrationReport, status: RecordStatus | undefined): MigrationReport =>
  report.phase === MigrationPhase.FILLING && !lacksMemory(status)
    ? { ...report, phase: MigrationPhase.RUNNING }
    : report;

/** @param measured what the source has measured; its figures are part of the report on the whole move */
export function releasedReport(
  order: MigrationOrder,
  containerId: string,
  measured: MigrationReport | undefined,
): MigrationReport {
  const released = new MigrationProgress(
    order.id,
    containerId,
    Role.RELEASED,
    MigrationPhase.RELEASED,
  ).report();
  return { ...released, figures: measured?.figures, forecast: measured?.forecast, steps: measured?.steps };
}
