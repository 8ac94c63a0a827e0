/** Tests that a failed revision gets its container's last lines from the agent's own log service. */

import { mkdtempDisposable } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pino } from "pino";
import { expect, test } from "vitest";
import { serveLogs } from "../../../agent/sessions/logs/logs-service.ts";
import { LogWriter } from "../../../agent/shim/log-store.ts";
import type { ServiceFailure } from "../../../proto/gen/godwit/v1/api.ts";
import { ServiceSpec } from "../../../proto/gen/godwit/v1/service.ts";
import { SimulatedAgent } from "../../../scheduler/testing/simulated-agent.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { tarOf } from "../image/testing/archives.ts";
import { ApiCluster, ask } from "../testing/api-cluster.ts";

test("the last twenty lines outlast the container", async () => {
  await using cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) => SimulatedAgent.start(url, name),
  );
  const { client, connection, scheduler } = cluster;
  await cluster.importTar("base", await tarOf([{ name: "bin/app", content: "app" }]));
  await using folder = await mkdtempDisposable(join(tmpdir(), "godwit-logs-"));
  using log = LogWriter.open(folder.path);
  const lines = Array.from({ length: 30 }, (_, at) => `line ${at}\n`);
  log.append(
    Buffer.from(lines.map((line, at) => `${"oe"[at % 2]} 2026-01-31T12:00:00.000Z ${line}`).join("")),
    new Date(),
  );
  await using services = new AsyncDisposableStack();
  const [logger, { signal }] = [pino({ level: "silent" }), new AbortController()];
  for (const node of ["n1", "n2"])
    services.use(await serveLogs({ connection, node, directoryOf: () => folder.path, logger, signal }));

  // No container can pass a monitor that is longer than the timeout.
  const update = { monitorMs: 60_000, timeoutMs: 500 };
  await scheduler.services.apply([
    { spec: ServiceSpec.create({ name: "web", replicas: 1, update, template: { image: "base" } }) },
  ]);
  await cluster.until(
    "the failure",
    () => scheduler.state().services["web"]?.history[0]?.failure !== undefined,
  );
  await scheduler.services.scale("web", 0);
  await cluster.until("the removal", () => scheduler.services.containersOf("web").length === 0);

  const read = (revision: number) =>
    ask<ServiceFailure>((done) => client.readServiceFailure({ name: "web", revision }, done));
  expect(await read(0)).toMatchObject({
    revision: 1,
    failure: { container: "web-1", reason: expect.stringContaining("web-1 was not up after") },
    output: { lines: Buffer.from(lines.slice(10).join("")), problem: "" },
  });
  await expect(read(2)).rejects.toThrow(/has no failed revision 2/);
});
