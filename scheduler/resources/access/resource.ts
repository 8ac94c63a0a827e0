/** Access: the rights of names, the audit trail, and the positions of hooks. */

import type { AuditRecord, Binding, CallEnded, HookAdvanced } from "../../../proto/gen/godwit/v1/access.ts";
import type { Command } from "../../../proto/gen/godwit/v1/log.ts";
import { command } from "../../plan/command.ts";
import { SINCE } from "../../state/log-version.ts";
import { Operations } from "../operations.ts";
import { callBegun, callEnded } from "./audit.ts";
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

  advanceHook(advance: HookAdvanced): Promise<void> {
    return this.record(command("hookAdvanced", advance));
  }
}

/** Whether a command only keeps records, so that the planners need not look at it. */
export const isBookkeeping = ({ command: one }: Command): boolean =>
  one?.$case === "callBegun" || one?.$case === "callEnded" || one?.$case === "hookAdvanced";

export const access = {
  commands: { bindingRemoved, bindingSet, hookAdvanced, callBegun, callEnded },
  events,
  Operations: AccessOperations,
};
