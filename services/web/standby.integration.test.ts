/** Uses the page of a control machine whose scheduler does not lead. Its calls then go to the leader over TLS. */

import { readFileSync } from "node:fs";

import { expect, test } from "vitest";

import { NatsServer } from "../../test/support/nats-server.ts";
import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { ApiCluster } from "../api/testing/api-cluster.ts";
import { startOtherLeader, startSecuredApi } from "../api/testing/secured-api.ts";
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

  const scheduler = await startOtherLeader(cluster, server, { caFile, folder });

  const cordon = async (client: UiClient) =>
    (await client.call("setSchedulable", { node: "n1" })).error?.code ?? "ok";
  await expect.poll(() => cordon(viewer)).toBe("denied");
  await expect.poll(() => cordon(operator)).toBe("ok");
  await expect
    .poll(() => scheduler.state().audit?.ended.at(-1))
    .toMatchObject({ who: "token:operator", from: "127.0.0.1 via 127.0.0.1", result: "ok" });
});
