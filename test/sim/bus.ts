/**
 * Core NATS between simulated processes: each message is delivered at most once, in an order that the seed
 * decides.
 */

import {
  NoRespondersError,
  RequestError,
  TimeoutError,
  type Msg,
  type MsgHdrs,
  type NatsConnection,
  type Status,
} from "@nats-io/transport-node";
import {
  ALL_REPORTS_SUBJECT,
  CONTAINER_GONE_SUBJECT,
  desiredSubject,
  SCHEDULER_BEAT_SUBJECT,
  SCHEDULER_LEADER_SUBJECT,
} from "../../proto/contract/subjects.ts";
import type { Conditions } from "./conditions.ts";
import type { Random } from "./random.ts";
import type { Process, World } from "./world.ts";

interface Outgoing {
  readonly subject: string;
  readonly data: Uint8Array;
  readonly reply: string | undefined;
  readonly headers: MsgHdrs | undefined;
}

const MAX_PAYLOAD = 1024 * 1024;
/** Time after which a client notices that its server is gone. */
const NOTICE_MS = 800;

const matches = (pattern: string, subject: string): boolean => {
  if (pattern === subject) return true;
  const wanted = pattern.split(".");
  const given = subject.split(".");
  for (const [at, token] of wanted.entries()) {
    if (token === ">") return given.length > at;
    if (given[at] === undefined || (token !== "*" && token !== given[at])) return false;
  }
  return wanted.length === given.length;
};

const ANSWER = "_INBOX";
const KINDS: readonly (readonly [pattern: string, kind: string])[] = [
  [ALL_REPORTS_SUBJECT, "report"],
  [desiredSubject("*"), "order"],
  [SCHEDULER_BEAT_SUBJECT, "beat"],
  [SCHEDULER_LEADER_SUBJECT, "question for the leader"],
  [CONTAINER_GONE_SUBJECT, "farewell"],
];
const kindOf = (subject: string): string =>
  subject.startsWith(`${ANSWER}.`)
    ? `answer to a ${subject.split(".")[1] ?? ""}`
    : (KINDS.find(([pattern]) => matches(pattern, subject))?.[1] ?? "other");

/** A subscription of one connection, read through a callback or by iterating. */
class Subscription {
  readonly pattern: string;
  /** Common prefix of all matching subjects, if only the last token is a wildcard. */
  readonly #prefix: string | undefined;
  readonly #isExact: boolean;
  readonly #waiting: Msg[] = [];
  #wake = Promise.withResolvers<void>();
  #ended = false;
  readonly #callback: ((error: null, message: Msg) => void) | undefined;
  readonly #onEnd: () => void;

  constructor(
    pattern: string,
    callback: ((error: null, message: Msg) => void) | undefined,
    onEnd: () => void,
  ) {
    this.pattern = pattern;
    this.#isExact = !/[*>]/.test(pattern);
    this.#prefix = /^[^*>]+\.\*$/.test(pattern) ? pattern.slice(0, -1) : undefined;
    this.#callback = callback;
    this.#onEnd = onEnd;
  }
  hears(subject: string): boolean {
    if (this.#isExact) return this.pattern === subject;
    const prefix = this.#prefix;
    if (prefix === undefined) return matches(this.pattern, subject);
    return subject.startsWith(prefix) && !subject.includes(".", prefix.length);
  }
  take(message: Msg): void {
    if (this.#callback !== undefined) {
      this.#callback(null, message);
      return;
    }
    this.#waiting.push(message);
    this.#wake.resolve();
  }
  unsubscribe(): void {
    this.#ended = true;
    this.#onEnd();
    this.#wake.resolve();
  }
  async *[Symbol.asyncIterator](): AsyncGenerator<Msg> {
    while (!this.#ended) {
      const next = this.#waiting.shift();
      if (next !== undefined) {
        yield next;
        continue;
      }
      await this.#wake.promise;
      this.#wake = Promise.withResolvers();
    }
  }
}

/** The connection between one process and the NATS servers. */
export class Link {
  /** True while no message gets through in either direction. */
  cut = false;
  /** True while messages from the process get through, but none reach it. */
  deaf = false;
  /** True once the client has noticed that the connection is lost. It then queues what it sends. */
  noticed = false;
  /** If set, what the process sends while it is cut off waits here, as in a socket that retransmits. */
  stuck: { readonly sentMs: number; readonly outgoing: Outgoing }[] | undefined;
}

export class SimConnection {
  readonly owner: Process;
  readonly link = new Link();
  readonly subscriptions = new Set<Subscription>();
  readonly info = { max_payload: MAX_PAYLOAD, server_name: "simulated" };
  readonly #bus: Bus;
  readonly #outbox: Outgoing[] = [];
  readonly #statuses: Status[] = [];
  #statusWake = Promise.withResolvers<void>();
  readonly #nobody = new Map<string, () => void>();
  #closed = false;
  #inboxes = 0;

  constructor(bus: Bus, owner: Process) {
    this.#bus = bus;
    this.owner = owner;
  }

  subscribe(pattern: string, options: { callback?: (error: null, message: Msg) => void } = {}): Subscription {
    const subscription = new Subscription(pattern, options.callback, () =>
      this.subscriptions.delete(subscription),
    );
    this.subscriptions.add(subscription);
    return subscription;
  }

  publish(
    subject: string,
    data: Uint8Array | string = new Uint8Array(),
    options: { reply?: string; headers?: MsgHdrs } = {},
  ): void {
    if (this.#closed) throw new Error("closed connection");
    const bytes = typeof data === "string" ? Buffer.from(data) : data;
    if (bytes.length > MAX_PAYLOAD) throw new Error("max_payload size exceeded");
    const outgoing = { subject, data: bytes, reply: options.reply, headers: options.headers };
    if (this.link.noticed) this.#outbox.push(outgoing);
    else this.#bus.send(this, outgoing);
  }

  async request(
    subject: string,
    data?: Uint8Array | string,
    options: { timeout?: number; reply?: string } = {},
  ): Promise<Msg> {
    const inbox = options.reply ?? `${ANSWER}.${kindOf(subject)}.${this.owner.name}.${(this.#inboxes += 1)}`;
    const { promise, resolve, reject } = Promise.withResolvers<Msg>();
    const subscription = this.subscribe(inbox, { callback: (_, message) => resolve(message) });
    const timer = setTimeout(() => reject(new TimeoutError()), options.timeout ?? 1_000);
    this.#nobody.set(inbox, () =>
      reject(new RequestError("no responders", { cause: new NoRespondersError(subject) })),
    );
    try {
      this.publish(subject, data, { reply: inbox });
      return await promise;
    } finally {
      clearTimeout(timer);
      this.#nobody.delete(inbox);
      subscription.unsubscribe();
    }
  }

  /** Fails a request, because nobody is subscribed to its subject. */
  nobody(inbox: string): void {
    this.#nobody.get(inbox)?.();
  }

  isClosed(): boolean {
    return this.#closed;
  }
  async close(): Promise<void> {
    this.#closed = true;
    this.subscriptions.clear();
    this.#statusWake.resolve();
    await Promise.resolve();
  }
  async flush(): Promise<void> {
    await Promise.resolve();
  }
  async drain(): Promise<void> {
    await this.close();
  }
  getServer(): string {
    return "simulated";
  }

  async *status(): AsyncGenerator<Status> {
    while (!this.#closed) {
      const next = this.#statuses.shift();
      if (next !== undefined) {
        yield next;
        continue;
      }
      await this.#statusWake.promise;
      this.#statusWake = Promise.withResolvers();
    }
  }

  /** Makes the client notice that the connection is lost. */
  notice(): void {
    if (!this.link.cut || this.link.noticed || this.#closed) return;
    this.link.noticed = true;
    this.#tell({ type: "disconnect", server: "simulated" });
  }
  reconnect(): void {
    if (!this.link.noticed || this.#closed) return;
    this.link.noticed = false;
    this.#tell({ type: "reconnect", server: "simulated" });
    for (const outgoing of this.#outbox.splice(0)) this.#bus.send(this, outgoing);
  }
  #tell(status: Status): void {
    this.#statuses.push(status);
    this.#statusWake.resolve();
  }

  /** Returns this connection with the type that the code under test expects. */
  asNats(): NatsConnection {
    return this as unknown as NatsConnection;
  }
}

export class Bus {
  readonly #world: World;
  readonly #conditions: Conditions;
  readonly #random: Random;
  readonly connections = new Set<SimConnection>();
  #isDown = false;
  /** Time at which the last message between two processes arrives, so that later ones can stay in order. */
  readonly #lastArrival = new Map<string, number>();

  constructor(world: World, conditions: Conditions) {
    this.#world = world;
    this.#conditions = conditions;
    this.#random = world.random.fork("bus");
  }

  connect(owner: Process): SimConnection {
    const connection = new SimConnection(this, owner);
    if (this.#isDown) this.cut(connection);
    this.connections.add(connection);
    return connection;
  }
  forget(owner: Process): void {
    for (const connection of this.connections)
      if (connection.owner === owner) this.connections.delete(connection);
  }
  of(owner: Process): SimConnection | undefined {
    return [...this.connections].find((connection) => connection.owner === owner);
  }

  cut(connection: SimConnection): void {
    connection.link.cut = true;
    this.#world.after(NOTICE_MS, connection.owner, () => connection.notice());
  }
  heal(connection: SimConnection): void {
    if (this.#isDown) return;
    connection.link.cut = false;
    connection.link.deaf = false;
    this.#world.after(this.#random.between(10, 200), connection.owner, () => connection.reconnect());
  }

  /** Cuts all connections because all servers are gone. */
  goDown(): void {
    this.#isDown = true;
    for (const connection of this.connections) if (!connection.link.cut) this.cut(connection);
  }
  /** Brings the servers back; clients reconnect one after the other within this time. */
  comeBack(withinMs: number, except: readonly SimConnection[] = []): void {
    this.#isDown = false;
    for (const connection of this.connections)
      if (!except.includes(connection))
        this.#world.after(this.#random.between(0, withinMs), undefined, () => this.heal(connection));
  }

  send(from: SimConnection, outgoing: Outgoing): void {
    if (from.link.cut) from.link.stuck?.push({ sentMs: this.#world.nowMs, outgoing });
    else this.#route(from, outgoing);
  }

  /** Lets the stuck messages through that are older than this, and returns their number. The link stays cut. */
  leak(from: SimConnection, ageMs: number): number {
    const stuck = from.link.stuck ?? [];
    const old = stuck.splice(0, stuck.filter(({ sentMs }) => this.#world.nowMs - sentMs > ageMs).length);
    for (const { outgoing } of old) this.#route(from, outgoing);
    return old.length;
  }

  #route(from: SimConnection, { subject, data, reply, headers }: Outgoing): void {
    // Copy the data, because the sender may reuse its buffer.
    const bytes = Buffer.from(data);
    const kind = kindOf(subject);
    let isHeard = false;
    for (const to of this.connections)
      for (const subscription of to.subscriptions) {
        if (!subscription.hears(subject)) continue;
        isHeard = true;
        const { loss, duplication } = this.#conditions;
        const copies = this.#random.chance(loss) ? 0 : this.#random.chance(duplication) ? 2 : 1;
        if (copies !== 1) {
          this.#world.trace(`${copies === 0 ? "lost" : "twice"} ${subject} to ${to.owner.name}`);
          this.#conditions.befalls(kind, copies === 0 ? "lost" : "doubled");
        }
        for (let copy = 0; copy < copies; copy += 1)
          this.#deliver(kind, from, to, () => {
            if (!to.subscriptions.has(subscription)) return;
            this.#world.trace(`${from.owner.name} -> ${to.owner.name} ${subject} ${bytes.length}`);
            subscription.take(this.#message(to, subject, bytes, reply, headers));
          });
      }
    if (!isHeard && reply !== undefined) this.#deliver(kind, from, from, () => from.nobody(reply));
  }

  #deliver(kind: string, from: SimConnection, to: SimConnection, run: () => void): void {
    const between = `${from.owner.name}>${to.owner.name}`;
    let atMs = this.#world.nowMs + this.#conditions.delayMs(this.#random, kind);
    const last = this.#lastArrival.get(between) ?? 0;
    if (!this.#conditions.reorders) atMs = Math.max(atMs, last + 0.001);
    else if (atMs < last) this.#conditions.befalls(kind, "overtaken");
    this.#lastArrival.set(between, Math.max(last, atMs));
    this.#world.after(atMs - this.#world.nowMs, to.owner, () => {
      if (!to.link.cut && !to.link.deaf) run();
    });
  }

  #message(
    to: SimConnection,
    subject: string,
    data: Uint8Array,
    reply: string | undefined,
    headers: MsgHdrs | undefined,
  ): Msg {
    return {
      subject,
      sid: 0,
      data,
      ...(reply === undefined ? {} : { reply }),
      ...(headers === undefined ? {} : { headers }),
      respond: (answer?: Uint8Array | string) => {
        if (reply === undefined) return false;
        to.publish(reply, answer);
        return true;
      },
      json: <T>() => JSON.parse(Buffer.from(data).toString()) as T,
      string: () => Buffer.from(data).toString(),
    };
  }
}
