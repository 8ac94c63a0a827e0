import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";
import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import { EVENT_STREAM, EVENT_SUBJECT } from "../../proto/contract/subjects.ts";
import { Event } from "../../proto/gen/godwit/v1/api.ts";
import { NatsServer } from "../../test/support/nats-server.ts";
import { event } from "../operations/event.ts";
import { silent } from "../testing/sample.ts";
import { EventLog, type EventQuery } from "./event-log.ts";

const stack = new AsyncDisposableStack();
const SOON = { timeout: 20_000 };
const never = new AbortController().signal;
let connection: Awaited<ReturnType<typeof connect>>;
let streams: Awaited<ReturnType<typeof jetstreamManager>>["streams"];

beforeAll(async () => {
  connection = await connect({ servers: stack.use(await NatsServer.start()).url });
  stack.defer(() => connection.close());
  ({ streams } = await jetstreamManager(connection));
});
beforeEach(() => async () => void (await streams.delete(EVENT_STREAM)));
afterAll(() => stack.disposeAsync());

const open = (sizes = {}): Promise<EventLog> => EventLog.open(connection, 1, silent, sizes);
/** The first letter of each kind is its project. */
const add = (log: EventLog, sequence: number, ...kinds: string[]): void =>
  log.add(
    { sequence, atMs: sequence },
    kinds.map((kind) => ({ ...event(kind, ""), project: kind.charAt(0) })),
  );
const listed = async (log: EventLog, query: Partial<EventQuery> = {}): Promise<Event[]> =>
  (await Array.fromAsync(log.events({ sinceMs: 0, follow: false, signal: never, ...query }))).flat();
const kindsOf = async (log: EventLog, query: Partial<EventQuery> = {}): Promise<string> =>
  (await listed(log, query)).map(({ kind }) => kind).join(" ");
const stateOf = async () => (await streams.info(EVENT_STREAM)).state;

/** Lists the events as a scheduler does that starts from a snapshot of the log up to this entry. */
async function afterSnapshot(sequence: number, sizes = {}): Promise<Event[]> {
  await using log = await open(sizes);
  add(log, sequence + 1);
  return await listed(log);
}

test("a later leader adds what is missing and repeats nothing", async () => {
  {
    await using first = await open();
    add(first, 1, "a");
    add(first, 2, "b", "c");
    first.start();
    await first.flush(2, never);
  }
  await using second = await open();
  add(second, 1, "a");
  add(second, 2, "b", "c");
  add(second, 3, "d", "e");
  second.start();
  expect(await kindsOf(second)).toBe("a b c d e");
  await second.flush(3, never);
  expect((await stateOf()).messages).toBe(2);
  expect(await afterSnapshot(3)).toEqual(await listed(second));
  expect([await kindsOf(second, { sinceMs: 3 }), await kindsOf(second, { last: 3 })]).toEqual([
    "d e",
    "c d e",
  ]);
});

test("the events of an earlier version are continued, and a gap stands for those that it dropped", async () => {
  await using log = await open();
  for (const [at, kind] of ["a", "b", "c"].entries()) {
    const bytes = Event.encode(Event.create({ sequence: 7, atMs: 7, kind })).finish();
    await jetstream(connection).publish(EVENT_SUBJECT, bytes, { msgID: `7.${at}` });
  }
  await streams.deleteMessage(EVENT_STREAM, 1);
  add(log, 7, "a", "b", "c", "d");
  log.start();
  await log.flush(7, never);
  expect((await afterSnapshot(7)).map(({ kind }) => kind)).toEqual(["events.gap", "b", "c", "d"]);
});

test("events that cannot be stored are listed and counted, and are a gap once the log has lost them", async () => {
  await using log = await open();
  add(log, 1, "a");
  add(log, 2);
  log.start();
  await log.flush(2, never);
  add(log, 3);
  await log.flush(3, never);
  expect(await afterSnapshot(3)).toMatchObject([{ kind: "a" }]);

  await streams.update(EVENT_STREAM, { max_msg_size: 1 });
  add(log, 4, "b", "c");
  await expect.poll(() => log.backlog().lagMs, SOON).toBeGreaterThan(300);
  expect([await kindsOf(log), log.backlog().events]).toEqual(["a b c", 2]);
  expect(await afterSnapshot(4)).toMatchObject([{ kind: "a" }, { gap: { fromMs: 1 } }]);

  await streams.update(EVENT_STREAM, { max_msg_size: -1 });
  await expect.poll(() => log.backlog(), SOON).toEqual({ events: 0, lagMs: 0 });
  expect((await afterSnapshot(4)).map(({ kind }) => kind)).toEqual(["a", "b", "c"]);
});

test("a compaction keeps a quiet project's events and the gap of a loud one", async () => {
  const sizes = { room: 20, compactAfter: { messages: 3, bytes: Infinity } };
  await using log = await open(sizes);
  add(log, 1, "quiet");
  log.start();
  for (let sequence = 2; sequence <= 7; sequence += 1) {
    add(log, sequence, ...Array.from({ length: 30 }, () => "loud"));
    await log.flush(sequence, never);
  }
  await expect.poll(async () => (await stateOf()).first_seq, SOON).toBeGreaterThan(1);
  const found = await afterSnapshot(7, sizes);
  expect(found.slice(0, 2)).toMatchObject([{ kind: "quiet" }, { project: "l", gap: { events: 161 } }]);
  expect(found).toEqual(await listed(log));
});

test("a deposed leader that writes on loses nothing of the new one", async () => {
  const sizes = { compactAfter: { messages: 0, bytes: 0 } };
  await using deposed = await open(sizes);
  await using next = await open();
  for (const log of [deposed, next]) add(log, 1, "a");
  add(next, 2, "b");
  next.start();
  await next.flush(2, never);
  await listed(deposed);
  deposed.start();
  add(next, 3, "c");
  await next.flush(3, never);
  expect((await afterSnapshot(3)).map(({ kind }) => kind)).toEqual(["a", "b", "c"]);
});

test("a follower that falls behind gets a gap, and then the newest events", async () => {
  await using log = await open({ room: 10 });
  add(log, 1, "a1");
  const following = log.events({ sinceMs: 0, follow: true, signal: never });
  expect((await following.next()).value).toMatchObject([{ kind: "a1" }]);
  add(log, 2, ...Array.from({ length: 50 }, () => "a2"));
  const [first, ...rest] = (await following.next()).value as Event[];
  expect([first?.gap, rest.length]).toEqual([{ fromMs: 1, events: 41 }, 10]);
  await following.return(undefined);
});
