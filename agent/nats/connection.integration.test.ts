import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { expect, test } from "vitest";

import { certificateFor } from "../../test/support/certificates.ts";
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

test("an agent says that its certificate has expired, and connects as soon as it is renewed", async () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-expiry-`);
  const { caFile, certFile, keyFile } = await certificateFor(folder.path, "nats", 100);
  const files = `cert_file: "${certFile}", key_file: "${keyFile}", ca_file: "${caFile}"`;
  await using server = await NatsServer.start({
    extra: `tls { ${files}, verify: true, handshake_first: true }`,
  });
  const natsTls = await certificateFor(folder.path, "n1", 0);
  const said: string[] = [];
  const say = (text: unknown): void => void said.push(String(text));
  const connecting = connectToNats({ node: "n1", natsUrl: server.url, natsTls }, "agent", {
    info: say,
    warn: say,
  });
  try {
    await until("the agent to say why", () => said.length > 0);
    expect(said[0]).toMatch(/^cannot connect to NATS: the certificate \S+n1.crt expired on [\d-]+: see/);
  } finally {
    await certificateFor(folder.path, "n1", 100);
    await (await connecting).close();
  }
});
