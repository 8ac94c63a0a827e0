/** Uses the page of a control machine whose scheduler does not lead. Its calls then go to the leader over TLS. */

import { readFileSync } from "node:fs";

import { pino } from "pino";
import { expect, test } from "vitest";

import { startScheduler } from "../../scheduler/mod.ts";
import { freePort } from "../../test/support/free-port.ts";
import { NatsServer } from "../../test/support/nats-server.ts";
import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { LayerStore } from "../api/image/layer-store.ts";
import { startApi } from "../api/server.ts";
import { ApiCluster } from "../api/testing/api-cluster.ts";
import { startSecuredApi } from "../api/testing/secured-api.ts";
import { UiClient } from "./testing/ui-client.ts";

test("the browser's roles hold there, and the trail names its address", async () => {
  const server = await NatsServer.start();
  await using cluster = await ApiCluster.start(
    async () => server,
    (url, name) => SimulatedAgent.start(url, name),
  );
  const { caFile, folder, page, token } = await startSecuredApi(cluster);
  const open = async (role: string) =>
    await UiClient.open(`wss://${page}/calls`, await token(role, role), { ca: readFileSync(caFile) });
  using viewer = await open("viewer");
  using operator = await open("operator");

  const [connection, logger, port] = [await server.connect(), pino({ level: "silent" }), await freePort()];
  cluster.stack.defer(() => connection.close());
  const scheduler = cluster.stack.use(
    await startScheduler({
      connection,
      settings: server.settings,
      id: "s2",
      logger,
      addresses: [`127.0.0.1:${port}`],
      leaderLeaseMs: 15_000,
    }),
  );
  cluster.stack.use(
    await startApi({
      ...{
        scheduler,
        connection,
        logger,
        maxImageBytes: 2 ** 30,
        version: "1.2.3",
        dataDir: `${cluster.folder}/s2`,
      },
      layers: await LayerStore.open(connection, 1),
      listen: [{ kind: "tcp", host: "127.0.0.1", port }],
      tls: { caFile, certFile: `${folder}/api.crt`, keyFile: `${folder}/api.key` },
    }),
  );
  await scheduler.lead();
  await expect
    .poll(() => cluster.scheduler.schedulers())
    .toContainEqual(expect.objectContaining({ id: "s2", role: "leader" }));

  const cordon = async (client: UiClient) =>
    (await client.call("setSchedulable", { node: "n1" })).error?.code ?? "ok";
  await expect.poll(() => cordon(viewer)).toBe("denied");
  await expect.poll(() => cordon(operator)).toBe("ok");
  await expect
    .poll(() => scheduler.state().audit?.ended.at(-1))
    .toMatchObject({ who: "token:operator", from: "127.0.0.1 via 127.0.0.1", result: "ok" });
});
