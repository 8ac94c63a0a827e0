/** Hands out layers piece by piece, as the client requests them. */

import { GodwitError } from "../../shared/error.ts";
import { isId } from "../../proto/contract/ids.ts";
import type { LayerAnswer, LayerQuestion } from "../../proto/gen/godwit/v1/commit.ts";
import { withDeadline } from "../../shared/async/deadline.ts";
import type { LayerPieces } from "./committed-layer.ts";

/** Sessions are limited because each keeps a copy of a container's files on the disk. */
const MAX_SESSIONS = 4;
/** A client can read as slowly as it likes, so each tenant must leave one session for the others. */
const TENANTS_SESSIONS = MAX_SESSIONS - 1;
/** After this time, a question is answered with "not yet", so that the API knows that the agent is alive. */
const ANSWER_MS = 2_000;
/** Idle timeout of a session: after this long without a request, the API is assumed to be gone. */
const ABANDONED_MS = 60_000;

interface Session {
  readonly tenant: string | undefined;
  readonly pieces: LayerPieces;
  readonly stop: AbortController;
  readonly abandoned: NodeJS.Timeout;
  piece: number;
  next: ReturnType<LayerPieces["next"]>;
}

type Open = (question: LayerQuestion, signal: AbortSignal) => LayerPieces;

export class LayerSessions implements AsyncDisposable {
  readonly #sessions = new Map<string, Session>();
  readonly #open: Open;
  readonly #onError: (error: unknown) => void;

  /** @param onError called if a session cannot be cleaned up */
  constructor(open: Open, onError: (error: unknown) => void) {
    this.#open = open;
    this.#onError = onError;
  }

  async answer(question: LayerQuestion, tenant?: string): Promise<Partial<LayerAnswer>> {
    if (question.close) {
      await this.#close(question.session);
      return { end: true };
    }
    const session = this.#sessions.get(question.session) ?? this.#begin(question, tenant);
    session.abandoned.refresh();
    if (question.piece === session.piece + 1) {
      session.piece += 1;
      // Chain the calls, so an error sticks: a generator that has thrown reports "done", like a complete layer.
      session.next = session.next.then(() => session.pieces.next());
    }
    if (question.piece !== session.piece)
      throw new GodwitError("invalid", "pieces must be asked for in order");
    const next = await withDeadline(session.next, ANSWER_MS);
    if (next === undefined) return {};
    return next.done === true ? { end: true } : next.value;
  }

  #begin(question: LayerQuestion, tenant: string | undefined): Session {
    const id = question.session;
    if (!isId(id)) throw new GodwitError("invalid", "invalid id of a session");
    if (question.piece > 0) throw new GodwitError("unavailable", "its agent has restarted; try again");
    const own = [...this.#sessions.values()].filter((one) => tenant !== undefined && one.tenant === tenant);
    if (this.#sessions.size >= MAX_SESSIONS || own.length >= TENANTS_SESSIONS)
      throw new GodwitError(
        "exhausted",
        `${this.#sessions.size} commits and exports are in progress on its host; try again later`,
      );
    const stop = new AbortController();
    const pieces = this.#open(question, stop.signal);
    const abandoned = setTimeout(() => void this.#close(id), ABANDONED_MS);
    const session = { tenant, pieces, stop, abandoned, piece: 0, next: pieces.next() };
    this.#sessions.set(id, session);
    return session;
  }

  async #close(id: string): Promise<void> {
    const session = this.#sessions.get(id);
    if (session === undefined) return;
    this.#sessions.delete(id);
    clearTimeout(session.abandoned);
    session.stop.abort(new GodwitError("cancelled", "the commit was cancelled"));
    await session.pieces.return().catch(this.#onError);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#sessions.keys().map((id) => this.#close(id)));
  }
}
