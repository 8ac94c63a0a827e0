import { expect, test } from "vitest";

import { KeptAnswer, type KeptQuestion, KeptVolumeKind } from "../../../proto/gen/godwit/v1/kept.ts";
import { SimulatedAgent } from "../../../scheduler/testing/simulated-agent.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { runCommand } from "../../cli/testing/run-command.ts";
import { ApiCluster } from "../testing/api-cluster.ts";

test("a volume's copy is listed although 0.4 has hidden it, and is deleted only with --now", async () => {
  const copy = { id: "c0ffee", hidden: true, volume: { name: "data", kind: KeptVolumeKind.REMOVED } };
  const removed: string[] = [];
  const kept = ({ remove }: KeptQuestion): KeptAnswer => {
    if (remove !== "") removed.push(remove);
    return KeptAnswer.fromPartial({ copies: [copy] });
  };
  await using cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) => SimulatedAgent.start(url, name, { script: name === "n1" ? { kept } : {} }),
  );
  const godwit = (line: string) =>
    runCommand(line.split(" "), { api: cluster.unixAddress, timeoutMs: 60_000 });

  expect((await godwit("kept ls")).stdout).toContain("volume/data");
  expect(await godwit("kept rm c0ffee")).toMatchObject({
    code: 3,
    stderr: expect.stringContaining("add --now"),
  });
  expect(removed).toEqual([]);
  expect(await godwit("kept rm --now c0ffee")).toMatchObject({ code: 0 });
  expect(removed).toEqual(["c0ffee"]);
});
