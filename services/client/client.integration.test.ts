/** Uses a real API through the library. */

import { afterAll, beforeAll, expect, test } from "vitest";

import { NatsServer } from "../../test/support/nats-server.ts";
import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { tarOf } from "../api/image/testing/archives.ts";
import { ApiCluster } from "../api/testing/api-cluster.ts";
import { connect, ContainerSpec, GodwitError } from "./mod.ts";

let cluster: ApiCluster;
beforeAll(async () => {
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) => SimulatedAgent.start(url, name),
  );
  await cluster.importTar("base", await tarOf([{ name: "bin/app", content: "app" }]));
});
afterAll(() => cluster[Symbol.asyncDispose]());

test("a program runs a container and moves it, with only the fields that it needs", async () => {
  using godwit = await connect({ address: cluster.unixAddress });
  const { id } = await godwit.run({ spec: ContainerSpec.create({ name: "web", image: "base", node: "n1" }) });
  for await (const { state } of godwit.watchContainer({ nameOrId: id })) if (state === "running") break;
  const move = await godwit.move({ nameOrId: "web", node: "n2" });
  expect((await Array.fromAsync(godwit.watchMigration({ id: move.id }))).at(-1)?.state).toBe("finished");
  expect((await godwit.listContainers()).containers).toMatchObject([{ id, node: "n2" }]);
});

test("failures have a code, and a signal ends a stream", async () => {
  using godwit = await connect({ address: cluster.unixAddress });
  for (const call of [
    () => godwit.inspectContainer({ nameOrId: "none" }),
    () => godwit.watchContainer({ nameOrId: "none" }).next(),
  ])
    await expect(call()).rejects.toMatchObject({ name: GodwitError.name, code: "not-found" });
  await expect(
    Array.fromAsync(godwit.events({ follow: true }, AbortSignal.timeout(100))),
  ).rejects.toMatchObject({ name: "TimeoutError" });
  await expect(connect({ address: `unix:${cluster.folder}/nobody` })).rejects.toMatchObject({
    code: "unavailable",
  });
});
