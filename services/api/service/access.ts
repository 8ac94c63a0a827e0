/** Handles the API's calls about tokens, roles and the audit trail. */

import { GodwitError } from "../../../shared/error.ts";
import {
  type AccessRef,
  type AuditRecord,
  type AuditRequest,
  Binding,
  type CreatedToken,
  type CreateTokenRequest,
  type Identity,
  type ListAccessResponse,
  type SetAccessRequest,
} from "../../../proto/gen/godwit/v1/access.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import type { AuditArchive } from "../audit/archive.ts";
import { readTrail } from "../audit/reader.ts";
import type { AuditWriter } from "../audit/writer.ts";
import type { Callers } from "../access/callers.ts";
import { newToken } from "../access/credential.ts";
import { presentScope } from "../access/scope.ts";
import { ANY_CALLER, type Handlers, inCluster } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

interface Parts {
  readonly scheduler: Scheduler;
  readonly callers: Pick<Callers, "review" | "seen">;
  readonly archive: AuditArchive;
  readonly audit: Pick<AuditWriter, "flushed">;
  readonly nowMs: () => number;
}

export class AccessService {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  async whoAmI(): Promise<Identity> {
    const { expiresAtMs, grants, name } = presentScope();
    return { name, expiresAtMs, grants: [...grants] };
  }

  /** Each spelling of a name is shown with the roles that count for it. */
  #shown(subject: string): Binding {
    const known = this.#parts.scheduler.access.bindingOf(subject);
    if (known === undefined) throw new GodwitError("not-found", `${subject} was removed in the meantime`);
    return { ...known, subject, grants: [...known.grants], secretHash: "" };
  }

  async list(): Promise<ListAccessResponse> {
    const subjects = Object.keys(this.#parts.scheduler.state().bindings).sort();
    return { bindings: subjects.map((subject) => this.#shown(subject)), callers: this.#parts.callers.seen };
  }

  async createToken({ grants, name, validSeconds }: CreateTokenRequest): Promise<CreatedToken> {
    const { nowMs, scheduler } = this.#parts;
    const { secretHash, token } = newToken(name);
    const subject = `token:${name}`;
    const expiresAtMs = validSeconds === 0 ? 0 : nowMs() + validSeconds * 1_000;
    await scheduler.access.set(Binding.create({ subject, grants, secretHash, expiresAtMs }));
    if (scheduler.state().bindings[subject]?.secretHash !== secretHash)
      throw new GodwitError(
        "exists",
        `this request has made ${subject} before: revoke it, and create another`,
      );
    return { token, binding: this.#shown(subject) };
  }

  async set({ grants, subject }: SetAccessRequest): Promise<Binding> {
    await this.#parts.scheduler.access.set(Binding.create({ subject, grants }));
    this.#parts.callers.review();
    return this.#shown(subject);
  }

  async remove({ inherit, subject }: AccessRef): Promise<AccessRef> {
    await this.#parts.scheduler.access.remove(subject, inherit);
    this.#parts.callers.review();
    return { subject };
  }

  async *audit(request: AuditRequest, signal: AbortSignal): AsyncGenerator<AuditRecord> {
    const { archive, audit, scheduler } = this.#parts;
    await audit.flushed();
    yield* readTrail(archive, scheduler, request, signal);
  }
}

export const accessHandlers = (calls: Calls, access: AccessService) =>
  ({
    whoAmI: [ANY_CALLER, calls.glance(() => access.whoAmI())],
    createToken: [inCluster("admin"), calls.change((request) => access.createToken(request))],
    setAccess: [inCluster("admin"), calls.change((request) => access.set(request))],
    removeAccess: [inCluster("admin"), calls.change((request) => access.remove(request))],
    listAccess: [inCluster("admin"), calls.unary(() => access.list())],
    audit: [inCluster("admin"), calls.serverStream((request, signal) => access.audit(request, signal))],
  }) satisfies Handlers;
