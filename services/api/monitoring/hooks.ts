/**
 * Hands events to hooks while this scheduler leads: in order, and at least once. The log keeps how far each hook has
 * come, so that the next leader continues there.
 */

import { execFile } from "node:child_process";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";

import type { Logger } from "pino";

import { GodwitError, messageOf } from "../../../shared/error.ts";
import { fetchOutside, outboundVariables } from "../../../shared/net/outbound.ts";
import { isWanted } from "../../../proto/contract/event-filter.ts";
import type { HookPosition } from "../../../proto/gen/godwit/v1/access.ts";
import type { Event } from "../../../proto/gen/godwit/v1/api.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import type { HookConfig } from "../config-outside.ts";
import { follow } from "../follow.ts";
import { hookBody, hookHeaders } from "./hook-message.ts";

const ATTEMPT_MS = 10_000;
const FIRST_RETRY_MS = 1_000;
const LAST_RETRY_MS = 60_000;
/** An event that still fails when it is this old is dropped, so that it does not hold up the later ones for ever. */
const OLDEST_MS = 24 * 3_600_000;
/** These HTTP statuses mean that the receiver will never accept this event. */
const HOPELESS = [400, 413, 422];

export type Delivery = "delivered" | "failed" | "dropped";

interface Parts {
  readonly scheduler: Pick<Scheduler, "access" | "changes" | "events" | "leads" | "state">;
  readonly logger: Logger;
  readonly onDelivery: (hook: string, result: Delivery) => void;
}

async function attempt({ target }: HookConfig, id: string, body: string, stop: AbortSignal): Promise<void> {
  const signal = AbortSignal.any([stop, AbortSignal.timeout(ATTEMPT_MS)]);
  if ("command" in target) {
    const [program = "", ...words] = target.command;
    const running = promisify(execFile)(program, words, {
      signal,
      killSignal: "SIGKILL",
      env: { PATH: process.env["PATH"], ...outboundVariables(process.env) },
    });
    running.child.stdin?.on("error", () => undefined).end(`${body}\n`);
    await running;
    return;
  }
  const headers = hookHeaders(target.key, id, body, Date.now());
  const {
    body: answer,
    ok,
    status,
  } = await fetchOutside(target.url, { method: "POST", headers, body, signal, redirect: "manual" });
  await answer?.cancel();
  if (!ok)
    throw new GodwitError(HOPELESS.includes(status) ? "invalid" : "unavailable", `it answered ${status}`);
}

async function deliver(
  parts: Parts,
  hook: HookConfig,
  id: string,
  event: Event,
  signal: AbortSignal,
): Promise<void> {
  for (let waitMs = FIRST_RETRY_MS; ; waitMs = Math.min(2 * waitMs, LAST_RETRY_MS)) {
    try {
      await attempt(hook, id, hookBody(id, event), signal);
      return parts.onDelivery(hook.name, "delivered");
    } catch (error) {
      signal.throwIfAborted();
      const isDropped = GodwitError.from(error).code === "invalid" || Date.now() - event.atMs > OLDEST_MS;
      const reason = messageOf(error instanceof GodwitError ? error : ((error as Error).cause ?? error));
      parts.logger.warn({ hook: hook.name, id, reason }, isDropped ? "an event is dropped" : "a hook failed");
      parts.onDelivery(hook.name, isDropped ? "dropped" : "failed");
      if (isDropped) return;
    }
    await delay(waitMs, undefined, { signal });
  }
}

async function serve(parts: Parts, hook: HookConfig, signal: AbortSignal): Promise<void> {
  const { scheduler } = parts;
  const advance = (position: HookPosition): Promise<void> =>
    scheduler.access.advanceHook({ name: hook.name, position });
  // A new hook gets no past events.
  if (scheduler.state().hooks[hook.name] === undefined)
    await advance({ atMs: 0, sequence: scheduler.state().lastSequence + 1, index: 0 });
  const done = scheduler.state().hooks[hook.name] ?? { atMs: 0, sequence: 0, index: 0 };
  const wanted = ({ kind }: Event): boolean => isWanted(hook.events, kind);
  for await (const batch of scheduler.events({ sinceMs: done.atMs, follow: true, signal, wanted }))
    for (const event of batch) {
      signal.throwIfAborted();
      // Hooks count the events of an entry from 1.
      const [sequence, index] = [event.sequence, (event.index ?? 0) + 1];
      if (sequence < done.sequence || (sequence === done.sequence && index <= done.index)) continue;
      await deliver(parts, hook, `${sequence}-${index}`, event, signal);
      await advance({ atMs: event.atMs, sequence, index });
    }
}

/** Resolves after `stopping` has aborted. */
export async function runHook(parts: Parts, hook: HookConfig, stopping: AbortSignal): Promise<void> {
  const { logger, scheduler } = parts;
  const keep = async (term: AbortSignal): Promise<void> => {
    while (!term.aborted) {
      await serve(parts, hook, term).catch((error: unknown) => {
        if (!term.aborted) logger.warn({ hook: hook.name, reason: messageOf(error) }, "a hook has to wait");
      });
      await delay(ATTEMPT_MS, undefined, { signal: term }).catch(() => undefined);
    }
  };
  let term = new AbortController();
  let serving = Promise.resolve();
  for await (const leads of follow(scheduler, stopping, () => scheduler.leads, { key: String })) {
    term.abort();
    await serving;
    term = new AbortController();
    if (leads) serving = keep(AbortSignal.any([term.signal, stopping]));
  }
  await serving;
}
