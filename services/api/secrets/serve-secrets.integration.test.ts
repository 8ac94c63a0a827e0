import { expect, test } from "vitest";

import { secretSubject } from "../../../proto/contract/subjects.ts";
import { Secret, SecretAnswer, SecretQuestion } from "../../../proto/gen/godwit/v1/secret.ts";
import type { DeepReadonlyState } from "../../../scheduler/mod.ts";
import { State } from "../../../proto/gen/godwit/v1/log.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { seal } from "./seal.ts";
import { serveSecrets } from "./serve-secrets.ts";

const KEY = "ab".repeat(32);
const ref = (name: string, project = "shop") => ({ name, project, config: false });
const stored = (name: string, sealedAs = name): [string, Secret] => [
  `shop/secret/${name}`,
  Secret.create({ ...ref(name), sealed: seal(KEY, ref(sealedAs), Buffer.from(`value of ${sealedAs}`)) }),
];

test("a host gets only what a container of its own mounts, and only under the name that was sealed", async () => {
  await using server = await NatsServer.start();
  const connection = await server.connect();
  await using _ = { [Symbol.asyncDispose]: () => connection.close() };
  const state: DeepReadonlyState = State.create({
    containers: {
      c: {
        allocation: { node: "n1" },
        spec: {
          project: "shop",
          secrets: [{ name: "own" }, { name: "swapped" }, { name: "pinned", version: 3 }],
        },
      },
    },
    secrets: Object.fromEntries([
      stored("own"),
      stored("other"),
      stored("swapped", "other"),
      stored("pinned", "other"),
    ]),
    earlierSecrets: { "shop/secret/pinned@3": { ...stored("pinned")[1], version: 3 } },
  });
  using _served = serveSecrets(connection, { leads: true, state: () => state }, KEY, {
    error: () => undefined,
  });
  const ask = async (node: string, name: string): Promise<string> => {
    const question = SecretQuestion.encode({ containerId: "c", secret: ref(name, "") }).finish();
    const { errorCode, value } = SecretAnswer.decode(
      (await connection.request(secretSubject(node), question, { timeout: 30_000 })).data,
    );
    return errorCode || value.toString();
  };
  const answers = await Promise.all([
    ask("n1", "own"),
    ask("n2", "own"),
    ask("n1", "other"),
    ask("n1", "swapped"),
    ask("n1", "pinned"),
  ]);
  expect(answers).toEqual(["value of own", "denied", "denied", "corrupt", "value of pinned"]);
});
