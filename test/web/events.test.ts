/** Looks at gaps in the list of events, in front of simulated agents. */

import { jetstreamManager } from "@nats-io/jetstream";
import { pino } from "pino";
import { expect, test } from "vitest";

import { EVENT_STREAM } from "../../proto/contract/subjects.ts";
import { gapEvent } from "../../scheduler/log/events.ts";
import { startScheduler } from "../../scheduler/mod.ts";
import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { ApiCluster } from "../../services/api/testing/api-cluster.ts";
import { startSecuredApi } from "../../services/api/testing/secured-api.ts";
import { NatsServer } from "../support/nats-server.ts";
import { expectAccessible, openTab, screenshot } from "./browser.ts";

/** Leaves a log with a snapshot and without its events, as the restore of a cluster does. */
async function serverWithoutEvents(): Promise<NatsServer> {
  await using stack = new AsyncDisposableStack();
  const server = stack.use(await NatsServer.start());
  const connection = await server.connect();
  {
    const options = { connection, settings: server.settings, logger: pino({ level: "silent" }) };
    await using scheduler = await startScheduler({ ...options, id: "s1", snapshotEvery: 2 });
    await using _first = await SimulatedAgent.start(server.url, "n1");
    await using _second = await SimulatedAgent.start(server.url, "n2");
    await expect.poll(() => scheduler.status().snapshotSequence).toBeGreaterThan(1);
  }
  await (await jetstreamManager(connection)).streams.purge(EVENT_STREAM);
  await connection.close();
  stack.move();
  return server;
}

test("a gap stands out among the events, and says which time it covers", async () => {
  await using cluster = await ApiCluster.start(serverWithoutEvents, (url, name) =>
    SimulatedAgent.start(url, name),
  );
  const api = await startSecuredApi(cluster);
  await using tab = await openTab(`https://${api.page}/#token=${await api.token("anna", "viewer")}`, {
    timezoneId: "Asia/Tokyo",
    locale: "en-GB",
  });
  const { page } = tab;
  await page.getByRole("link", { name: "Events" }).click();
  await page.getByRole("cell", { name: /^Gap: events before .* may be missing\.$/ }).waitFor();

  // A cluster drops events only after 110,000 of them, so this kind of gap is put into the stream on its way.
  const dropped = {
    ...gapEvent({ events: 1_200, fromMs: Date.UTC(2026, 0, 31, 12) }, "shop"),
    atMs: Date.UTC(2026, 0, 31, 13),
  };
  await page.routeWebSocket(/calls/, (socket) => {
    const server = socket.connectToServer();
    socket.onMessage((text) => {
      const { call, id } = JSON.parse(String(text)) as { call?: string; id?: number };
      if (call === "events") socket.send(JSON.stringify({ id, message: dropped }));
      server.send(text);
    });
  });
  await page.reload();
  await page
    .getByText("1,200 events of project shop between 31/01/2026, 21:00:00 and 31/01/2026, 22:00:00")
    .waitFor();
  await page.getByRole("cell", { name: "token:anna" }).waitFor();
  await screenshot(page, "gap", { forManual: false });
  await expectAccessible(page);
  expect(tab.faults).toEqual([]);
});
