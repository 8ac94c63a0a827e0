/** Drives real containers in the ways other than flags of `run`: an application's file, a compose file, HTTP and the library. */

import { once } from "node:events";
import { mkdtempDisposableSync, writeFileSync } from "node:fs";
import { type IncomingMessage, request } from "node:http";
import { tmpdir } from "node:os";
import { json } from "node:stream/consumers";

import { afterAll, beforeAll, expect, test } from "vitest";

import { connect, ContainerSpec } from "../../services/client/mod.ts";
import { mainPathOf } from "../ci/main-path.ts";
import { type ContainerRow, REDIS_COMMAND, TestCluster } from "./cluster.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.borrow();
});
afterAll(() => cluster[Symbol.asyncDispose]());

const application = (migration: string): string => `application: shop
services:
  db:
    update: {monitor: 0s}
    container: {image: redis, command: ${JSON.stringify(REDIS_COMMAND)}, health: {tcp: 6379, interval: 1s}}
  web:
    after: {migrate: succeeded}
    update: {monitor: 0s}
    container: {image: redis, command: [sh, -c, "redis-cli -h db get schema; exec sleep 9999"], stopSignal: KILL}
jobs:
  migrate:
    after: {db: healthy}
    retries: 0
    container: {image: redis, command: [redis-cli, -e, -h, db, ${migration}, schema]}
`;

test(
  "an application starts in its order, and a job that fails says why",
  mainPathOf("applications", "jobs"),
  async () => {
    using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-application-`);
    const file = `${folder.path}/shop.yaml`;
    writeFileSync(file, application("incr"));
    await cluster.must("apply", file);
    await expect.poll(() => cluster.must("logs", "web-1.shop")).toBe("1\n");
    expect(await cluster.must("job", "run", "migrate.shop")).toBe("2\n");

    writeFileSync(file, application("mistake"));
    const { code, stderr, stdout } = await cluster.cli(["apply", file]);
    expect([code, stdout + stderr]).toEqual([1, expect.stringContaining("unknown command 'mistake'")]);
    expect(await cluster.container("web-1.shop")).toMatchObject({ state: "running", restarts: 0 });
    await cluster.must("down", file);
    expect(await cluster.json("job", "ls")).toEqual([]);
  },
);

const COMPOSE = `name: guestbook
services:
  db:
    image: redis
    command: [redis-server, --protected-mode, "no", --dir, /data, --appendonly, "yes"]
    volumes: [data:/data]
    healthcheck: {test: [CMD, redis-cli, ping], interval: 1s}
  visitor:
    image: redis
    command: sh -c 'until redis-cli -h db append names $NAME; do sleep 1; done; exec sleep 9999'
    stop_signal: SIGKILL
    depends_on: {db: {condition: service_healthy}}
volumes:
  data: {x-godwit: {size: 128m}}
`;

test("a compose file finds its data again after a move and a down", mainPathOf("compose"), async () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-compose-`);
  writeFileSync(`${folder.path}/compose.yaml`, COMPOSE);
  for (const [name, all] of [
    ["first", "first\n"],
    ["second", "firstsecond\n"],
  ]) {
    writeFileSync(`${folder.path}/.env`, `NAME=${name}\n`);
    await cluster.must("apply", folder.path);
    const db =
      (await cluster.json<ContainerRow[]>("ps")).find((row) => row.name.startsWith("db"))?.name ?? "";
    await cluster.must("move", db);
    await expect.poll(() => cluster.sh(db, "redis-cli get names")).toBe(all);
    await cluster.must("down", folder.path);
    expect(await cluster.must("ps")).not.toContain("guestbook");
  }
});

test(
  "a token runs a container by HTTP, and is in the audit trail",
  mainPathOf("http", "audit", "rights"),
  async () => {
    const token = (await cluster.must("token", "create", "robot", "--role", "operator:lab")).trim();
    const call = async (name: string, body: object): Promise<unknown> => {
      const asked = request({
        socketPath: cluster.target.replace("unix:", ""),
        method: "POST",
        path: `/godwit.v1.Godwit/${name}`,
        headers: { authorization: `Bearer ${token}`, "content-type": "application/json" },
      }).end(JSON.stringify(body));
      return await json(((await once(asked, "response")) as [IncomingMessage])[0]);
    };
    await call("Run", { spec: { name: "web", image: "redis", command: REDIS_COMMAND } });
    await expect.poll(() => call("ListContainers", {})).toMatchObject({ containers: [{ state: "running" }] });
    await cluster.untilRedisAnswers("web.lab");
    expect(await call("CreateToken", { name: "more" })).toMatchObject({ code: "permission_denied" });
    await expect.poll(() => cluster.must("audit", "--who", "token:robot")).toMatch(/run .*image=redis/);
  },
);

test(
  "the library moves a container, as events and stats show",
  mainPathOf("library", "monitoring"),
  async () => {
    using godwit = await connect({ address: cluster.target });
    const spec = ContainerSpec.create({ name: "lent", image: "redis", node: "n1", command: REDIS_COMMAND });
    const { id } = await godwit.run({ spec });
    for await (const { state } of godwit.watchContainer({ nameOrId: id })) if (state === "running") break;

    const move = await godwit.move({ nameOrId: id, node: "n2" });
    expect((await Array.fromAsync(godwit.watchMigration({ id: move.id }))).at(-1)?.state).toBe("finished");
    expect(await cluster.must("events", "--subject", "lent")).toContain("migration.finished");
    await expect.poll(() => cluster.must("stats")).toMatch(/^lent .*n2 .*MiB/m);
  },
);
