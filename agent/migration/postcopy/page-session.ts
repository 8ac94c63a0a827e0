/** Opens the two streams of a post-copy session, at either end. */

import { GodwitError } from "../../../shared/error.ts";
import type { MigrationOrder } from "../../../proto/gen/godwit/v1/agent.ts";
import { type ImageReceiver, openReceiver } from "../../stream/receiver.ts";
import { type LinkedSender, openSender } from "../../stream/sender.ts";
import type { MigrationHost } from "../migration-host.ts";
import { bandwidthOf, SESSION_IDLE_MS, sessionEnds } from "../stream-ends.ts";
import { untilAborted } from "../until-aborted.ts";

/**
 * Limits the chunks of pages that queue for the link, to half of the usual number. When a process on the target needs a page,
 * it has to wait until all of them have arrived.
 */
const QUEUED_CHUNKS = 8;

interface Streams {
  readonly sender: LinkedSender;
  readonly receiver: ImageReceiver;
}

/**
 * Connecting takes several round trips, so both hosts open the first session while the container still runs. An agent of 0.4
 * opens its end only in the blackout, so a session waits for its peer without a limit until it is needed.
 */
export class PageSession implements Disposable {
  readonly number: number;
  readonly #over = new AbortController();
  readonly #streams: Promise<Streams>;

  constructor(host: MigrationHost, role: "source" | "target", order: MigrationOrder, number: number) {
    this.number = number;
    const { pages, wanted } = sessionEnds(host, role, order, number);
    const { signal } = this.#over;
    const common = { streams: host.streams, signal, idleTimeoutMs: SESSION_IDLE_MS, waitsForPeer: true };
    const sending =
      role === "source"
        ? { ends: pages, leastChunks: QUEUED_CHUNKS, bytesPerSecond: bandwidthOf({ host, order }) }
        : { ends: wanted };
    this.#streams = Promise.all([
      openReceiver({ ...common, ends: role === "source" ? wanted : pages }),
      openSender({ ...common, ...sending }),
    ]).then(([receiver, sender]) => ({ receiver, sender }));
    this.#streams.catch(() => undefined); // `streams` reports it, if the session is needed
  }

  /** Resolves when the peer is there. The streams end with the signal, or with the session. */
  async streams(signal: AbortSignal): Promise<Streams> {
    signal.throwIfAborted();
    signal.addEventListener("abort", () => this.#over.abort(signal.reason), { signal: this.#over.signal });
    const late = `the other host has not answered for ${SESSION_IDLE_MS / 1000} s`;
    using _timer = setTimeout(() => this.#over.abort(new GodwitError("unavailable", late)), SESSION_IDLE_MS);
    return await untilAborted(this.#streams, this.#over.signal);
  }

  [Symbol.dispose](): void {
    this.#over.abort(new GodwitError("cancelled", "the session is over"));
  }
}
