/** Each dry run must end with the same error as the real request. */

import { expect, test } from "vitest";
import { NodeState, Project } from "../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { command } from "../state/command.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { contextOf } from "../testing/operations-context.ts";
import { memoryLimit, MIB } from "../testing/sample.ts";
import { webSpec } from "../testing/service-world.ts";
import { operationsOf } from "./all.ts";
import type { OperationsContext } from "./operations.ts";
import type { ServiceApplication } from "./services/operations.ts";

const operations = (drive: Drive, given?: Partial<OperationsContext>) =>
  operationsOf(contextOf(drive, { newId: () => idOf(99), ...given }));

async function expectBoth(refusal: RegExp, dry: () => unknown, real: () => Promise<unknown>): Promise<void> {
  expect(dry).toThrow(refusal);
  await expect(real()).rejects.toThrow(refusal);
}

test.each<[Parameters<typeof ContainerSpec.fromPartial>[0], RegExp]>([
  [{ volumes: [{ name: "data", path: "/data" }] }, /there is no volume data/],
  [{ secrets: [{ name: "key", path: "/key" }] }, /key/],
  [memoryLimit(5_000), /more than any node has/],
])("run with %j", async (given, refusal) => {
  const { containers } = operations(new Drive("n1"));
  const spec = ContainerSpec.fromPartial({ name: "a", image: "redis", ...given });
  await expectBoth(
    refusal,
    () => containers.plan(spec),
    () => containers.create(spec),
  );
});

const withVolume = (mib: number) =>
  webSpec("a", { template: { volumes: [{ name: "data", path: "/data", sizeBytes: mib * MIB }] } });
const large = (_: unknown, at: number) => ({ spec: webSpec("x".repeat(20_000), { name: `s${at}` }) });

test.each<[RegExp, ServiceApplication[]]>([
  [/given twice/, [{ spec: webSpec("a", { name: "b" }) }, { spec: webSpec("b", { name: "b" }) }]],
  [/network/, [{ spec: webSpec("a", { template: { networking: { networks: [{ network: "none" }] } } }) }]],
  [/changed by somebody else/, [{ spec: webSpec("b"), expectedVersion: 7 }]],
  [/cannot change the volume web-2-data.*300 MiB/, [{ spec: withVolume(160) }]],
  [/too large for the log/, Array.from({ length: 30 }, large)],
])("apply that ends with %s", async (refusal, applications) => {
  const drive = new Drive("n1");
  const { services } = operations(drive);
  drive.must(
    command("projectSet", { project: Project.fromPartial({ name: "default", volumeBytes: 300 * MIB }) }),
  );
  await services.apply([{ spec: withVolume(100) }]);
  for (const number of [1, 2])
    drive.must(
      command("serviceContainerCreated", {
        id: `${number}`.repeat(16),
        service: "web",
        revision: 1,
        name: `web-${number}`,
      }),
    );
  await expectBoth(
    refusal,
    () => services.plan(applications),
    () => services.apply(applications),
  );
});

test("drains and returns of a node that is lost or being drained", async () => {
  const drive = new Drive("n1", "n2");
  const { maintenance } = operations(drive);
  const terms = { deadlineMs: 0, parallel: 1, perLink: 1, force: false };
  await maintenance.startDrain({ ...terms, node: "n1" });
  drive.must(command("nodeStateChanged", { node: "n2", state: NodeState.LOST, reason: "" }));
  for (const [node, refusal] of [
    ["n1", /is being drained/],
    ["n2", /is lost/],
  ] as const) {
    await expectBoth(
      refusal,
      () => maintenance.planDrain(node),
      () => maintenance.startDrain({ ...terms, node }),
    );
    await expectBoth(
      refusal,
      () => maintenance.planReturn(node),
      () => maintenance.startReturn({ ...terms, node }),
    );
  }
});
