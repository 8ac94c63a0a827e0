import { expect, test } from "vitest";

import { keptSubject } from "../../../proto/contract/subjects.ts";
import { KeptAnswer, KeptQuestion, KeptVolumeKind } from "../../../proto/gen/godwit/v1/kept.ts";
import { SimulatedAgent } from "../../../scheduler/testing/simulated-agent.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { runCommand } from "../../cli/testing/run-command.ts";
import { ApiCluster } from "../testing/api-cluster.ts";

test("a volume's copy is listed although 0.4 has hidden it, and is deleted only with --now", async () => {
  const server = await NatsServer.start();
  await using cluster = await ApiCluster.start(
    () => Promise.resolve(server),
    (url, name) => SimulatedAgent.start(url, name),
  );
  const connection = await server.connect();
  cluster.stack.defer(() => connection.close());
  const copy = { id: "c0ffee", hidden: true, volume: { name: "data", kind: KeptVolumeKind.REMOVED } };
  const removed: string[] = [];
  for (const [node, copies] of Object.entries({ n1: [copy], n2: [] }))
    connection.subscribe(keptSubject(node), {
      callback: (_, message) => {
        const { remove } = KeptQuestion.decode(message.data);
        if (remove !== "") removed.push(remove);
        message.respond(KeptAnswer.encode(KeptAnswer.fromPartial({ copies })).finish());
      },
    });
  await connection.flush();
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
