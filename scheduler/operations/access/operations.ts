/** Access: the rights of names, the audit trail, and the positions of hooks. */

import { ANY_CERTIFICATE, foldedSubject } from "../../../proto/contract/rights.ts";
import {
  type AuditRecord,
  type AuditSegment,
  Binding,
  type CallEnded,
  type HookAdvanced,
} from "../../../proto/gen/godwit/v1/access.ts";
import type { Command } from "../../../proto/gen/godwit/v1/log.ts";
import { command } from "../../state/command.ts";
import { Operations } from "../operations.ts";

export class AccessOperations extends Operations {
  /** Returns a name's effective binding. If the name is stored in several spellings, the one that was set last applies. */
  bindingOf(subject: string): Readonly<Binding> | undefined {
    return this.#spellingsOf(subject).at(-1);
  }

  /** Sets every stored spelling of the name. A binding with a secret must be new. */
  async set(binding: Binding): Promise<void> {
    await this.#changeAll(binding.subject, (subject) =>
      command("bindingSet", { binding: { ...binding, subject } }),
    );
  }

  /** Never adds rights, unless `inherit` asks for that: a name that could inherit some is kept, without roles. */
  async remove(subject: string, inherit = false): Promise<void> {
    const isKept = subject === ANY_CERTIFICATE || (!inherit && this.#couldInherit(subject));
    if (isKept && this.bindingOf(subject) !== undefined) await this.set(Binding.create({ subject }));
    else await this.#changeAll(subject, (one) => command("bindingRemoved", { subject: one }));
  }

  /** Only a caller's credential tells its groups, or whether it is a certificate from before 0.5. So this assumes the most. */
  #couldInherit(subject: string): boolean {
    const { bindings } = this.cluster.state;
    if (subject.startsWith("cert:")) return bindings[ANY_CERTIFICATE]?.grants.length !== 0;
    return (
      subject.startsWith("user:") &&
      Object.values(bindings).some((one) => one.subject.startsWith("group:") && one.grants.length > 0)
    );
  }

  /** The effective binding is changed last, so that an interrupted removal does not bring older roles back. */
  async #changeAll(given: string, change: (subject: string) => Command): Promise<void> {
    if (this.isRequestDone) return;
    const subjects = this.#spellingsOf(given).map(({ subject }) => subject);
    const last = subjects.pop() ?? given;
    for (const subject of subjects) await this.record(change(subject));
    await this.propose(change(last));
  }

  /** Lists a name's bindings, oldest first. Of two that are equally old, the one with fewer roles counts as newer. */
  #spellingsOf(subject: string): Binding[] {
    const { index, state } = this.cluster;
    const folded = foldedSubject(subject);
    return [folded, ...(index.spellings.get(folded) ?? [])]
      .flatMap((one) => state.bindings[one] ?? [])
      .sort(
        (a, b) =>
          a.setAtMs - b.setAtMs || b.grants.length - a.grants.length || (a.subject < b.subject ? -1 : 1),
      );
  }

  /** The record is queued before this returns, so it is in the log before any change that is made afterwards. */
  beginCall(record: AuditRecord): Promise<void> {
    return this.record(command("callBegun", { record, archives: true }));
  }

  endCall(end: CallEnded): Promise<void> {
    return this.record(command("callEnded", end));
  }

  /** The segment's page must be in the stream already. */
  async archive(segment: AuditSegment): Promise<void> {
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
