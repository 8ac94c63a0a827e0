/** Random commands about access, the audit trail, hooks and secrets, for property tests. */

import fc from "fast-check";

import { AuditRecord, AuditSegment, Binding } from "../../proto/gen/godwit/v1/access.ts";
import { Secret } from "../../proto/gen/godwit/v1/secret.ts";
import { command } from "../state/command.ts";

const subject = fc.constantFrom("token:ci", "cert:alice", "group:ops", "nobody");
const grants = fc.array(
  fc.record({ role: fc.constantFrom("admin", "viewer", "king"), project: fc.constantFrom("", "shop") }),
  { maxLength: 2 },
);
const id = fc.constantFrom("a", "b", "c");
const small = fc.integer({ min: 1, max: 2 });
const secret = fc.record({ project: fc.constantFrom("default", "shop"), name: id, config: fc.boolean() });

export const accessCommands = fc.oneof(
  fc
    .record({ subject, grants, secretHash: fc.constantFrom("", "00") })
    .map((binding) => command("bindingSet", { binding: Binding.create(binding) })),
  fc.record({ subject }).map((removed) => command("bindingRemoved", removed)),
  fc
    .record({ id, result: fc.constantFrom("", "denied") })
    .map((record) => command("callBegun", { record: AuditRecord.create(record) })),
  fc
    .record({ id, withdrawn: fc.constantFrom(undefined, true) })
    .map((end) => command("callEnded", { ...end, result: "ok", error: "" })),
  fc
    .record({ first: small, last: small, revision: small })
    .map((segment) => command("auditArchived", { segment: AuditSegment.create(segment) })),
  id.map((name) => command("hookAdvanced", { name, position: { atMs: 1, sequence: 2, index: 0 } })),
  secret.map((ref) =>
    command("secretSet", { secret: Secret.create({ ...ref, sealed: Buffer.from("sealed") }) }),
  ),
  secret.map((ref) => command("secretRemoved", { secret: ref })),
);
