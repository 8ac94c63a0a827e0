/** Copies the streams of a working cluster to another nats-server, and lets a scheduler go on there. */

import { randomBytes } from "node:crypto";

import { jetstream, jetstreamManager } from "@nats-io/jetstream";
import { Objm } from "@nats-io/obj";
import { expect, test, vi } from "vitest";

import { IMAGE_STREAM } from "../../../proto/contract/image-pieces.ts";
import { EVENT_STREAM, IMAGE_STORE, LOG_STREAM, SNAPSHOT_STORE } from "../../../proto/contract/subjects.ts";
import { rewriteState, startScheduler } from "../../../scheduler/mod.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { until } from "../../../test/support/until.ts";
import { NatsCluster } from "../../../scheduler/testing/nats-cluster.ts";
import { silent } from "../../../scheduler/testing/sample.ts";
import { SimulatedAgent } from "../../../scheduler/testing/simulated-agent.ts";
import { tarOf } from "../../api/image/testing/archives.ts";
import { ApiCluster } from "../../api/testing/api-cluster.ts";
import { loadStreams, saveStreams } from "./streams.ts";

test("the copy has the state and the images, and keeps a rewritten state through restarts and snapshots", async () => {
  await using cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) => SimulatedAgent.start(url, name),
  );
  await cluster.importTar(
    "base",
    await tarOf([{ name: "bin/app", content: randomBytes(3 * 2 ** 20).toString("hex") }]),
  );
  const { id } = await cluster.run("web", "n1");
  await saveStreams(cluster.connection, cluster.folder);

  await using server = await NatsServer.start();
  await using connection = await server.connect();
  await loadStreams(connection, cluster.folder, 1);
  const layers = async (from: typeof connection): Promise<unknown[]> => {
    const store = await new Objm(from).open(IMAGE_STORE);
    return await Promise.all(
      (await store.list()).map(async ({ name }) =>
        Buffer.from((await store.getBlob(name)) ?? []).toString("base64"),
      ),
    );
  };
  expect(await layers(connection)).toEqual(await layers(cluster.connection));
  await expect(loadStreams(connection, cluster.folder, 1)).rejects.toThrow("nats-server says");

  await rewriteState(connection, (state) => Promise.resolve({ ...state, epoch: 1_000, keepSeconds: 77 }));
  for (const epoch of [1_001, 1_002]) {
    await using scheduler = await startScheduler({
      connection,
      settings: server.settings,
      id: "s2",
      logger: silent,
      snapshotEvery: 1,
    });
    await cluster.until("it to lead", () => scheduler.leads);
    expect(scheduler.state()).toMatchObject({
      epoch,
      keepSeconds: 77,
      containers: { [id]: { allocation: { node: "n1" } } },
    });
  }
});

test(
  "the copy goes on when the log's leader dies just before it is asked",
  { timeout: 120_000 },
  async () => {
    await using nats = await NatsCluster.start();
    await using server = await NatsServer.start();
    await using first = await nats.connect();
    const { streams } = await jetstreamManager(first);
    for (const name of [EVENT_STREAM, `OBJ_${SNAPSHOT_STORE}`, LOG_STREAM, IMAGE_STREAM])
      await until(`the stream ${name}`, () => streams.add({ name, num_replicas: 3 }).catch(() => false));
    await jetstream(first).publish(LOG_STREAM, "kept");
    const { cluster } = await streams.info(LOG_STREAM);
    const leader = nats.servers.find((_, at) => `nats${at + 1}` === cluster?.leader);
    await using connection = await (nats.servers.find((one) => one !== leader) ?? expect.fail()).connect();
    const request = connection.request.bind(connection);
    vi.spyOn(connection, "request").mockImplementation(async (subject, ...rest) => {
      if (subject === `$JS.API.STREAM.SNAPSHOT.${LOG_STREAM}`) await (leader ?? expect.fail()).kill();
      return await request(subject, ...rest);
    });

    await saveStreams(connection, server.folder);

    await using target = await server.connect();
    await loadStreams(target, server.folder, 1);
    const copied = await (await jetstreamManager(target)).streams.getMessage(LOG_STREAM, { seq: 1 });
    expect(copied?.string()).toBe("kept");
  },
);
