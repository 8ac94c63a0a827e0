/** The record of one container, in memory and on disk. */

import { setTimeout as delay } from "node:timers/promises";

import type { Logger } from "pino";

import { GodwitError } from "../../../shared/error.ts";
import type { DesiredAllocation } from "../../../proto/gen/godwit/v1/agent.ts";
import { ContainerSpec, Image, type HealthState } from "../../../proto/gen/godwit/v1/spec.ts";
import { readRecord, writeRecord } from "../../runtime/container/record-store.ts";
import { ContainerRuntime } from "../../runtime/runtime.ts";
import type { AgentContext } from "../agent-context.ts";
import type { ContainerRecord, RecordStatus, SleepNotes } from "../../model/record.ts";

const LOOK_MS = 100;

/** One container's record, and the objects to work on the container. All steps for the container share this. */
export class RecordedContainer {
  readonly id: string;
  readonly host: AgentContext;
  readonly runtime: ContainerRuntime;
  readonly logger: Logger;
  /** Called when something has changed that is to be reported. */
  readonly changed: () => void;
  /** Why this agent has ended the container's processes; empty if it has not. */
  endedBecause = "";
  #record: ContainerRecord | undefined;
  /** Whether the record could not be written to disk after its last change. */
  #isBehind = false;

  constructor(host: AgentContext, id: string, changed: () => void) {
    this.id = id;
    this.host = host;
    this.changed = changed;
    this.logger = host.logger.child({ container: id });
    this.runtime = new ContainerRuntime(host, id);
    this.#record = readRecord(host.config, id);
  }

  /** Undefined means that this host has nothing of the container. */
  get record(): ContainerRecord | undefined {
    return this.#record;
  }

  get status(): RecordStatus | undefined {
    return this.#record?.status;
  }

  /** Begins a new record from the orders. It is persisted with the first status. */
  begin(
    desired: DesiredAllocation,
    past: Pick<ContainerRecord, "restarts" | "recentRestarts" | "health">,
  ): ContainerRecord {
    this.endedBecause = "";
    this.#record = {
      containerId: desired.containerId,
      epoch: desired.epoch,
      spec: desired.spec ?? ContainerSpec.fromPartial({}),
      image: desired.image ?? Image.fromPartial({}),
      address: desired.address,
      mac: desired.mac,
      addresses: desired.addresses,
      restartGeneration: desired.restartGeneration,
      ...past,
      ...(this.#record?.sleepNotes && { sleepNotes: this.#record.sleepNotes }),
      status: { kind: "starting" },
    };
    return this.#record;
  }

  /** Records an intended status. Persists before it returns; if that fails, it throws and leaves the record unchanged. */
  setStatus(status: RecordStatus): void {
    this.#write({ status: keepKnown(this.status, status) });
  }

  /** Records an observed status. If the record cannot be written now, the write is retried later. */
  found(status: RecordStatus): void {
    const endsPause = status.kind === "stopped" && this.isPaused;
    this.#note({ status: keepKnown(this.status, status), ...(endsPause && { paused: false }) });
  }

  setHealth(health: HealthState): void {
    this.#note({ health });
  }

  noteSleep(notes: SleepNotes): void {
    if (this.#record === undefined) return;
    this.#note({ sleepNotes: { ...this.#record.sleepNotes, ...notes } });
  }

  get isPaused(): boolean {
    return this.#record?.paused === true;
  }

  /** A container that fills the disk can be paused too, so the record may be written later. */
  setPaused(paused: boolean): void {
    this.#note({ paused });
  }

  /** Ends a freeze, unless a user has paused the container. */
  thaw(): void {
    if (!this.isPaused) this.runtime.cgroup.thaw();
  }

  /** Retries a failed write of the record. Cheap; called regularly. */
  catchUp(): void {
    if (this.#isBehind) this.#persist();
  }

  #with(change: Partial<ContainerRecord>): ContainerRecord {
    if (this.#record === undefined)
      throw new GodwitError("internal", "the container has no record to change");
    return { ...this.#record, ...change };
  }

  /** The change counts at once, even if it reaches the disk later. */
  #note(change: Partial<ContainerRecord>): void {
    this.#record = this.#with(change);
    this.#persist();
    this.changed();
  }

  /** The change counts only if it has reached the disk. */
  #write(change: Partial<ContainerRecord>): void {
    const record = this.#with(change);
    writeRecord(this.host.config, record);
    this.#record = record;
    this.#isBehind = false;
    this.changed();
  }

  #persist(): void {
    if (this.#record === undefined) return;
    try {
      writeRecord(this.host.config, this.#record);
      this.#isBehind = false;
    } catch (error) {
      // This is tried again each second, but logged only once.
      if (!this.#isBehind)
        this.logger.error({ err: error }, "could not record the container's state; trying again");
      this.#isBehind = true;
    }
  }

  /** Resolves when the record is on disk. */
  async recorded(signal: AbortSignal): Promise<void> {
    while (this.#isBehind) await delay(LOOK_MS, undefined, { signal });
  }

  /** Resets the restart backoff, once the container has run for long enough. Persisted with the next status. */
  recover(): void {
    if (this.#record !== undefined) this.#record = { ...this.#record, recentRestarts: 0 };
  }

  /** Records settings that are in effect. If the record is not written before a crash, they are applied again. */
  setSpec(spec: ContainerSpec): void {
    this.#note({ spec });
  }

  /** Gives the unchanged container a newer epoch. Persists before it returns. */
  inherit(epoch: number): void {
    this.#write({ epoch });
  }

  /** Forgets the record after its file was deleted with the container's other files. */
  forget(): void {
    this.#record = undefined;
    this.#isBehind = false;
  }
}

/** Carries over what the record says about the received dump, which is needed until the container runs. */
function keepKnown(before: RecordStatus | undefined, status: RecordStatus): RecordStatus {
  if (status.kind !== "restoring" || before?.kind !== "restoring") return status;
  const description = status.description ?? before.description;
  const following = status.following ?? before.following;
  return {
    ...status,
    ...(description === undefined ? {} : { description }),
    ...(following === undefined ? {} : { following }),
  };
}
