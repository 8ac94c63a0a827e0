/** The scheduler's interface for names and their rights, the audit trail, hooks and secrets. */

import type { AuditRecord, Binding, CallEnded, HookAdvanced } from "../proto/gen/godwit/v1/access.ts";
import type { Secret, SecretRef } from "../proto/gen/godwit/v1/secret.ts";

export interface Access {
  /** False while a scheduler of an earlier version runs. All other members reject then. */
  isSupported(): boolean;
  /** A binding with a secret's hash must be new. */
  set(binding: Binding): Promise<void>;
  remove(subject: string): Promise<void>;
  /** The record is queued before this returns, so it is in the log before any change that is made afterwards. */
  beginCall(record: AuditRecord): Promise<void>;
  endCall(end: CallEnded): Promise<void>;
  advanceHook(advance: HookAdvanced): Promise<void>;
  setSecret(secret: Secret): Promise<void>;
  removeSecret(secret: SecretRef): Promise<void>;
}
