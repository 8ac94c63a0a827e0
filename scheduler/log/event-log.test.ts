import { setTimeout as delay } from "node:timers/promises";
import { jetstreamManager } from "@nats-io/jetstream";
import { connect, nanos } from "@nats-io/transport-node";
import { expect, test } from "vitest";
import { EVENT_STREAM } from "../../proto/contract/subjects.ts";
import { Event } from "../../proto/gen/godwit/v1/api.ts";
import { NatsServer } from "../../test/support/nats-server.ts";
import { silent } from "../testing/sample.ts";
import { EventLog } from "./event-log.ts";

const entry = (sequence: number, ...kinds: string[]): Event[] =>
  kinds.map((kind) => Event.fromPartial({ sequence, kind, atMs: sequence }));

test("a later leader adds the events that are missing and repeats none, even after a long time", async () => {
  await using server = await NatsServer.start();
  const connection = await connect({ servers: server.url });
  try {
    const kindsAfter = async (entries: readonly Event[][], count: number): Promise<string[]> => {
      await using events = await EventLog.open(connection, 1, silent);
      for (const one of entries) events.add(one);
      events.start();
      const kinds: string[] = [];
      for await (const { kind } of events.events({
        sinceMs: 0,
        follow: true,
        signal: AbortSignal.timeout(20_000),
      })) {
        kinds.push(kind);
        if (kinds.length === count) break;
      }
      return kinds;
    };
    expect(await kindsAfter([entry(1, "a"), entry(2, "b", "c")], 3)).toEqual(["a", "b", "c"]);
    // JetStream itself recognises duplicates for a day only; the short window stands for a day that has passed.
    const manager = await jetstreamManager(connection);
    await manager.streams.update(EVENT_STREAM, { duplicate_window: nanos(100) });
    await delay(500);
    const again = [entry(1, "a"), entry(2, "b", "c", "d"), entry(3, "e")];
    expect(await kindsAfter(again, 5)).toEqual(["a", "b", "c", "d", "e"]);
  } finally {
    await connection.close();
  }
});
