/** The streams of one host share its NATS connections and the port for direct links; blackouts get priority. */

import type { Logger } from "pino";

import { GodwitError } from "../../shared/error.ts";
import { DirectPort } from "./direct-line.ts";
import { type NatsAccess, NatsLine, type NatsLineUser } from "./nats-line.ts";
import { WindowShares } from "./window-shares.ts";

/** Number of idle connections that are pooled for later streams. A post-copy has three streams. */
const IDLE_LINES = 3;
/** A container decides how much there is to send in its blackout, so other streams give way for this long at most. */
const GIVE_WAY_MS = 10_000;

export interface StreamHostOptions {
  readonly nats: NatsAccess;
  /** This host's address on the hosts' network, and its TCP port for direct links. */
  readonly address: string;
  readonly directPort: number;
  readonly logger: Pick<Logger, "warn">;
}

export interface LentLine extends Disposable {
  publish(bytes: Uint8Array): void;
}

export class StreamHost implements Disposable {
  readonly address: string;
  readonly logger: Pick<Logger, "warn">;
  readonly directPort: DirectPort;
  readonly windows = { sending: new WindowShares(), receiving: new WindowShares() };
  readonly #nats: NatsAccess;
  readonly #idle: NatsLine[] = [];
  readonly #users = new Set<NatsLineUser>();
  readonly #blackouts = new Set<Disposable>();
  readonly #watchers = new Set<() => void>();
  /** This timer starts with the first of overlapping blackouts. Other streams are throttled while it is set. */
  #givingWay: NodeJS.Timeout | undefined;
  #isClosed = false;

  constructor({ address, directPort, logger, nats }: StreamHostOptions) {
    this.address = address;
    this.logger = logger;
    this.directPort = new DirectPort(address, directPort);
    this.#nats = nats;
  }

  /** Size of the largest message that the server accepts, if it is known. */
  get maxPayloadBytes(): number | undefined {
    return this.#nats.connection.info?.max_payload;
  }

  /** Gives a stream a connection to NATS of its own. It need not be connected yet. */
  lendLine(user: NatsLineUser): LentLine {
    if (this.#isClosed) throw closedError();
    const line = this.#takeIdle() ?? new NatsLine(this.#nats, this.logger);
    line.serve(user);
    this.#users.add(user);
    return {
      publish: (bytes) => {
        if (this.#users.has(user)) line.publish(bytes);
      },
      [Symbol.dispose]: () => {
        if (!this.#users.delete(user)) return;
        line.serve(undefined);
        if (line.isReusable && !this.#isClosed && this.#idle.length < IDLE_LINES) this.#idle.push(line);
        else line[Symbol.dispose]();
      },
    };
  }

  #takeIdle(): NatsLine | undefined {
    for (let line = this.#idle.pop(); line !== undefined; line = this.#idle.pop()) {
      if (line.isReusable) return line;
      line[Symbol.dispose]();
    }
    return undefined;
  }

  /** Whether a stream from or to this host has lately begun to carry a blackout's bytes. All other streams then give way. */
  get hasBlackout(): boolean {
    return this.#givingWay !== undefined;
  }

  beginBlackout(): Disposable {
    const blackout: Disposable = {
      [Symbol.dispose]: () => {
        if (this.#blackouts.delete(blackout) && this.#blackouts.size === 0) this.#giveWay(false);
      },
    };
    if (this.#blackouts.add(blackout).size === 1) this.#giveWay(true);
    return blackout;
  }

  #giveWay(isOn: boolean): void {
    if (isOn === this.hasBlackout) return;
    clearTimeout(this.#givingWay);
    this.#givingWay = isOn ? setTimeout(() => this.#giveWay(false), GIVE_WAY_MS).unref() : undefined;
    for (const watcher of this.#watchers) watcher();
  }

  /** Calls `changed` whenever `hasBlackout` changes, until the result is disposed. */
  watchBlackouts(changed: () => void): Disposable {
    this.#watchers.add(changed);
    return { [Symbol.dispose]: () => void this.#watchers.delete(changed) };
  }

  [Symbol.dispose](): void {
    this.#isClosed = true;
    for (const user of this.#users) user.closed(closedError());
    for (const line of this.#idle.splice(0)) line[Symbol.dispose]();
  }
}

const closedError = (): GodwitError => new GodwitError("unavailable", "the connection to NATS is closed");
