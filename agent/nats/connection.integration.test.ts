import { writeFileSync } from "node:fs";
import { join } from "node:path";

import { expect, test } from "vitest";

import { until } from "../../test/support/until.ts";
import { NatsServer } from "../../test/support/nats-server.ts";
import { connectToNats } from "./connection.ts";

const userWith = (password: string): string =>
  `authorization { timeout: 2, users: [ { user: "agent-n1", password: "${password}" } ] }\n`;

test("a connection keeps trying while the server refuses its user, and uses a new password", async () => {
  await using server = await NatsServer.start({ extra: userWith("first") });
  const natsPasswordFile = join(server.folder, "password");
  writeFileSync(natsPasswordFile, "first\n", { mode: 0o600 });
  const said: string[] = [];
  const say = (fields: unknown, text?: string): void => void said.push(text ?? String(fields));
  const connection = await connectToNats(
    { node: "n1", natsUrl: server.url, natsUser: "agent-n1", natsPasswordFile },
    "agent",
    { info: say, warn: say },
  );
  let refusals = 0;
  void (async () => {
    for await (const { type } of connection.status()) if (type === "error") refusals += 1;
  })();
  try {
    await server.kill();
    writeFileSync(join(server.folder, "nats.conf"), userWith("second"));
    await server.launch();
    // Unless told otherwise, the client gives up at the second refusal in a row.
    await until("several refusals", () => refusals >= 4 || connection.isClosed());
    expect(connection.isClosed()).toBe(false);
    writeFileSync(natsPasswordFile, "second\n", { mode: 0o600 });
    await until("the server to let it in again", () => said.includes("reconnected to NATS"));
    await connection.flush();
  } finally {
    await connection.close();
  }
});
