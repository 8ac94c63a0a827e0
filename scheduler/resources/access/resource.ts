/** Access: the rights of names, the audit trail, and the positions of hooks. */

import type {
  AuditRecord,
  AuditSegment,
  Binding,
  CallEnded,
  HookAdvanced,
} from "../../../proto/gen/godwit/v1/access.ts";
import type { Command } from "../../../proto/gen/godwit/v1/log.ts";
import { command } from "../../plan/command.ts";
import { SINCE } from "../../state/log-version.ts";
import { Operations } from "../operations.ts";
import { auditArchived, callBegun, callEnded } from "./audit.ts";
import { bindingRemoved, bindingSet, hookAdvanced } from "./commands.ts";
import { events } from "./events.ts";

export class AccessOperations extends Operations {
  protected override readonly since = SINCE.v0_2;

  /** False while a scheduler of an earlier version runs. All other members reject then. */
  isSupported(): boolean {
    return this.logVersion >= SINCE.v0_2;
  }

  /** A binding with a secret's hash must be new. */
  set(binding: Binding): Promise<void> {
    return this.propose(command("bindingSet", { binding }));
  }

  remove(subject: string): Promise<void> {
    return this.propose(command("bindingRemoved", { subject }));
  }

  /** The record is queued before this returns, so it is in the log before any change that is made afterwards. */
  beginCall(record: AuditRecord): Promise<void> {
    return this.record(command("callBegun", { record }));
  }

  endCall(end: CallEnded): Promise<void> {
    return this.record(command("callEnded", end));
  }

  /** False while a scheduler of an earlier version runs. The state keeps the audit trail's newest records then. */
  canArchive(): boolean {
    return this.logVersion >= SINCE.v0_3;
  }

  /** The segment's page must be in the stream already. */
  async archive(segment: AuditSegment): Promise<void> {
    this.requires(SINCE.v0_3);
    await this.record(command("auditArchived", { segment }));
  }

  /** Returns the time by the clock that dates the records. */
  nowMs(): number {
    return this.context.nowMs();
  }

  advanceHook(advance: HookAdvanced): Promise<void> {
    return this.record(command("hookAdvanced", advance));
  }
}

const BOOKKEEPING = new Set(["auditArchived", "callBegun", "callEnded", "hookAdvanced"]);

/** Whether a command only keeps records, so that the planners need not look at it. */
export const isBookkeeping = ({ command: one }: Command): boolean => BOOKKEEPING.has(one?.$case ?? "");

export const access = {
  commands: { bindingRemoved, bindingSet, hookAdvanced, callBegun, callEnded, auditArchived },
  events,
  Operations: AccessOperations,
};
