import { jetstreamManager } from "@nats-io/jetstream";
import { connect } from "@nats-io/transport-node";
import { expect, onTestFinished, test } from "vitest";

import { EVENT_STREAM, LOG_STREAM, SNAPSHOT_STORE } from "../../proto/contract/subjects.ts";
import { NatsCluster } from "../testing/nats-cluster.ts";
import { silent } from "../testing/sample.ts";
import { connectionOptions } from "./connection.ts";
import { openLog } from "./open.ts";

test("snapshots and events get as many copies as the log when that number is raised", async () => {
  await using nats = await NatsCluster.start();
  const settings = { ...connectionOptions, servers: [...nats.urls] };
  const connection = await connect(settings);
  onTestFinished(() => connection.close());
  for (const replicas of [1, 3]) {
    const { events } = await openLog(connection, { logger: silent, replicas, settings, writer: "s1" });
    await events[Symbol.asyncDispose]();
  }
  const { streams } = await jetstreamManager(connection);
  for (const name of [LOG_STREAM, EVENT_STREAM, `OBJ_${SNAPSHOT_STORE}`])
    await expect
      .poll(async () => (await streams.info(name)).cluster?.replicas, { timeout: 60_000 })
      .toHaveLength(2);
});
