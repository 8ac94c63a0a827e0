/** The one place that every call of the API passes: it checks the caller's limits and right, and records the call. */

import { Metadata } from "@grpc/grpc-js";

import { GodwitError } from "../../shared/error.ts";
import { hasRight, projectsWith } from "../../proto/contract/rights.ts";
import { GodwitService } from "../../proto/gen/godwit/v1/api.ts";
import { REPEATABLE_CALLS } from "../../proto/gen/godwit/v1/idempotency.ts";
import { withAuthor } from "../../scheduler/mod.ts";
import type { LeaderGate } from "./leader-gate.ts";
import type { AuditWriter } from "./audit/writer.ts";
import { type CallLimiter, weightOf } from "./access/call-limiter.ts";
import { withMeter } from "./access/call-meter.ts";
import type { Caller, Callers } from "./access/callers.ts";
import { type CallName, isAudited, type Need, needOf } from "./access/policy.ts";
import { lacking, withScope } from "./access/scope.ts";

const NAMES = new Map<string, CallName>(
  Object.entries(GodwitService).map(([name, { path }]) => [path, name as CallName]),
);

/**
 * These calls have no effect before their own entry is in the log. The record is queued ahead of that entry, so they
 * need not wait for it.
 */
const ONLY_THROUGH_LOG: ReadonlySet<string> = new Set(
  REPEATABLE_CALLS.filter((name) => name !== "removeKept"),
);

export interface GuardedCall {
  readonly metadata: Metadata;
  readonly cancelled: boolean;
  getPath(): string;
  sendMetadata(metadata: Metadata): void;
}

/** The header goes out ahead of the answer. A name may have characters that a header cannot. */
function tellWhy(call: GuardedCall, reason: string): void {
  const header = new Metadata();
  header.set("godwit-waiting", reason.replace(/[^ -~]/g, "?"));
  if (!call.cancelled) call.sendMetadata(header);
}

interface Options {
  readonly callers: Callers;
  readonly audit: AuditWriter;
  readonly limiter: CallLimiter;
  readonly gate: Pick<LeaderGate, "look">;
  readonly declaredNeed: (call: CallName) => Need;
  readonly onEnded: (call: CallName, result: string, ms: number) => void;
}

function denialOf(caller: Caller, { perProject, right }: Need): GodwitError | undefined {
  if (right === undefined) return undefined;
  if (perProject)
    return projectsWith(caller.grants, right).length > 0 ? undefined : lacking(caller, right, "");
  return hasRight(caller.grants, right) ? undefined : lacking(caller, right, " for the whole cluster");
}

export class Guard {
  readonly #options: Options;

  constructor(options: Options) {
    this.#options = options;
  }

  /** Aborts when the caller loses its grants. */
  revoked({ metadata }: GuardedCall): AbortSignal {
    return this.#options.callers.of(metadata).revoked.signal;
  }

  /** @param request for a stream of requests, the first one */
  async run<T>(call: GuardedCall, request: unknown, work: () => Promise<T>): Promise<T> {
    const { callers, limiter, onEnded } = this.#options;
    const name = NAMES.get(call.getPath());
    if (name === undefined) throw new GodwitError("internal", `${call.getPath()} has no policy`);
    const caller = callers.of(call.metadata);
    const beganMs = performance.now();
    let result = "ok";
    using _ = callers.watch(caller);
    try {
      const { requestStream, responseStream } = GodwitService[name];
      using meter = await limiter.enter(caller, requestStream || responseStream, {
        isGone: () => call.cancelled,
        tellWhy: (reason) => tellWhy(call, reason),
      });
      caller.revoked.signal.throwIfAborted();
      const answer = await withMeter(meter, () => this.#checked(name, caller, request, work));
      meter?.charge(weightOf(answer));
      return answer;
    } catch (error) {
      result = GodwitError.from(error).code;
      throw error;
    } finally {
      onEnded(name, result, performance.now() - beganMs);
    }
  }

  async #checked<T>(name: CallName, caller: Caller, request: unknown, work: () => Promise<T>): Promise<T> {
    const { audit, declaredNeed, gate } = this.#options;
    const need = needOf(name, request, declaredNeed(name));
    const denial = denialOf(caller, need);
    const scoped = (onChange?: () => void): Promise<T> =>
      withScope({ ...caller, right: need.right ?? "view" }, () => withAuthor(caller.name, work, onChange));
    if (!isAudited(name, request, need)) {
      if (denial !== undefined) throw denial;
      return await scoped();
    }
    gate.look();
    const call = { who: caller.name, from: caller.from, call: name, about: audit.describe(name, request) };
    if (denial !== undefined) {
      audit.denied(call, denial);
      throw denial;
    }
    const open = audit.begin(call, caller);
    try {
      // Root does not wait, so that it can still look into containers while the log's disk is full.
      if (!ONLY_THROUGH_LOG.has(name) && caller.credential.kind !== "root") await open.stored;
      const answer = await scoped(open.onChange);
      open.end();
      return answer;
    } catch (error) {
      open.end(GodwitError.from(error));
      throw error;
    }
  }
}
