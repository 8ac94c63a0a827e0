/** Replaces agent/runtime/container/record-store.ts: records are on the simulated host's disk. */

import type { AgentConfig } from "../../../agent/config.ts";
import {
  decodeRecord,
  encodeRecord,
  lacksMemory,
  type ContainerRecord,
} from "../../../agent/model/record.ts";
import { OVERTAKEN } from "../../../agent/supervisor/allocation/group-arrival.ts";
import { context, machineOf } from "../context.ts";

/** Few records say that a post-copy has ended. At the usual rate, thousands of seeds would lose none of them. */
const FAILED_END_OF_POSTCOPY = 0.5;

export function writeRecord(config: AgentConfig, record: ContainerRecord): void {
  const machine = machineOf({ config });
  const { conditions, count, kernel, random } = context();
  // The agent reports this even if the disk does not take it.
  if (record.status.kind === "stopped" && record.status.message?.includes(OVERTAKEN) === true) {
    kernel.overtaken(machine, record.containerId);
    count("overtaken by its group");
  }
  machine.writes();
  const { failedWrite } = conditions.troubles;
  const isRare =
    failedWrite > 0 && !lacksMemory(record.status) && lacksMemory(machine.record(record.containerId)?.status);
  if (random.chance(isRare ? FAILED_END_OF_POSTCOPY : failedWrite)) throw new Error("EIO: i/o error, write");
  machine.records.set(record.containerId, encodeRecord(record));
}

export function readRecord(config: AgentConfig, containerId: string): ContainerRecord | undefined {
  const text = machineOf({ config }).records.get(containerId);
  return text === undefined ? undefined : decodeRecord(text);
}

export function listContainers(config: AgentConfig): string[] {
  return [...machineOf({ config }).records.keys()];
}

/** Does nothing, because the simulated disk has no copies of records. */
export const forgetRecord = (): Promise<void> => Promise.resolve();

// Check that these functions have the types of the real ones.
({ forgetRecord, writeRecord, readRecord, listContainers }) satisfies Pick<
  typeof import("../../../agent/runtime/container/record-store.ts"),
  "forgetRecord" | "writeRecord" | "readRecord" | "listContainers"
>;

/** A simulated disk loses no record. */
export const syncRecord = (): Promise<void> => Promise.resolve();
