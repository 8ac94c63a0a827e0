/**
 * Tests put-out.ts with a nats-server of its own, and a systemctl that makes this server reload its
 * configuration.
 */

import { execFile } from "node:child_process";
import { chmod, mkdir, readdir, readFile, stat, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";
import { connect, type NatsConnection } from "@nats-io/transport-node";
import { expect, test } from "vitest";
import { NatsServer } from "../../test/support/nats-server.ts";
import { agentUser } from "../../proto/contract/subjects.ts";
import { rightsOf, SCHEDULER_USER } from "../../proto/contract/nats-rights.ts";

const PROGRAM = fileURLToPath(new URL("put-out.ts", import.meta.url));
const USERS = [SCHEDULER_USER, agentUser("n1"), agentUser("n10")];

const run = async (
  path: string,
  ...args: string[]
): Promise<{ readonly code: number; readonly stdout: string; readonly stderr: string }> =>
  promisify(execFile)(process.execPath, [PROGRAM, ...args], { env: { ...process.env, PATH: path } }).then(
    ({ stderr, stdout }) => ({ code: 0, stdout, stderr }),
    (error: unknown) => error as { code: number; stdout: string; stderr: string },
  );

test.each([
  [
    "users.ts writes",
    `authorization ${JSON.stringify({
      users: USERS.map((user) => ({ user, password: `of-${user}`, permissions: rightsOf(user) })),
    })}`,
  ],
  [
    "older configurations have",
    `authorization { users: [\n${USERS.map((user) => `  { user: "${user}", password: "of-${user}", permissions: {\n  publish: ["godwit.>"] } }`).join("\n")}\n] }`,
  ],
])(
  "a node that is marked as stolen, and no other, is disconnected, with users as %s them",
  async (_, users) => {
    await using server = await NatsServer.start({
      extra: 'include "users.conf"\n',
      files: { "users.conf": users },
    });
    const file = join(server.folder, "users.conf");
    await chmod(file, 0o640);
    const tools = join(server.folder, "bin");
    await mkdir(tools);
    const [ports = ""] = (await readdir(server.folder)).filter((name) => name.endsWith(".ports"));
    const [, pid] = /_(\d+)\.ports$/.exec(ports) ?? [];
    await writeFile(
      join(tools, "systemctl"),
      `#!/bin/sh\n[ "$*" = "reload nats-server" ] && kill -HUP ${pid}\n`,
      {
        mode: 0o755,
      },
    );
    const as = (user: string): Promise<NatsConnection> =>
      connect({ servers: server.url, user, pass: `of-${user}`, reconnect: false });
    const others = await Promise.all([SCHEDULER_USER, agentUser("n10")].map(as));
    const stolen = await as(agentUser("n1"));
    try {
      expect(await run(`${tools}:/bin`, "n1", file)).toMatchObject({ code: 0, stderr: "" });
      await stolen.closed();
      await expect(as(agentUser("n1"))).rejects.toThrow(/authorization/i);
      for (const other of others) await other.flush();
      await (await as(agentUser("n10"))).close();
      expect((await stat(file)).mode & 0o777).toBe(0o640);
      // Run it again, as an operator does who is unsure whether it was done.
      expect(await run(`${tools}:/bin`, "n1", file)).toMatchObject({ code: 0 });
    } finally {
      for (const connection of [...others, stolen]) await connection.close();
    }
  },
);

test("an unknown user or an invalid name is reported, and nothing is changed", async () => {
  await using server = await NatsServer.start();
  const file = join(server.folder, "nats.conf");
  const before = await readFile(file, "utf8");
  expect(await run("/bin", "n1", file)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("has no user agent-n1"),
  });
  expect(await run("/bin", "N 1", file)).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("give the name of a node"),
  });
  expect(await readFile(file, "utf8")).toBe(before);
});

test("a server that could not be reloaded is reported, with the command that remains to be run", async () => {
  await using server = await NatsServer.start();
  const file = join(server.folder, "users.conf");
  await writeFile(file, 'users: [{ user: "agent-n1", password: "x" }]');
  const { code, stderr } = await run("/nonexistent", "n1", file);
  expect({ code, stderr }).toMatchObject({
    code: 1,
    stderr: expect.stringContaining("systemctl reload nats-server"),
  });
  expect(await readFile(file, "utf8")).not.toContain('"x"');
});
