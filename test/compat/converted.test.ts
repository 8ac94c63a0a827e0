/** Runs `convert` and `apply` against a real API, which has the services that 0.2 made of the same compose file. */

import { cp, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { Feature } from "../../proto/contract/sandbox.ts";
import { sampleImage } from "../../scheduler/testing/sample.ts";
import { SimulatedAgent } from "../../scheduler/testing/simulated-agent.ts";
import { ApiCluster } from "../../services/api/testing/api-cluster.ts";
import { type SecuredApi, startSecuredApi } from "../../services/api/testing/secured-api.ts";
import { CommandProcess } from "../e2e/command-process.ts";
import { NatsServer } from "../support/nats-server.ts";
import { REPOSITORY } from "./tree.ts";

const RECORDED = join(import.meta.dirname, "spoken/v2/shop");
const COMPOSE = await readFile(join(RECORDED, "compose.yaml"), "utf8");
const DATABASE = "services:\n  db: {image: redis, volumes: ['db_data:/var/lib/data']}\n";
const VOLUMES = "volumes: {db_data: {}}";

let cluster: ApiCluster;
let secured: SecuredApi;
let root: ReturnType<typeof userWith>;

function userWith(env: NodeJS.ProcessEnv) {
  const cwd = join(cluster.folder, "shop");
  const command = cluster.stack.use(
    new CommandProcess(REPOSITORY, { cwd, env: { PATH: process.env["PATH"], GODWIT_PULL: "never", ...env } }),
  );
  const run = (line: string) => command.run(line.split(" "), 60_000);
  const must = async (line: string): Promise<string> => {
    const { code, stderr, stdout } = await run(line);
    expect(code, stderr).toBe(0);
    return stdout;
  };
  const convert = async (text: string, ...flags: string[]): Promise<void> => {
    await writeFile(join(cwd, "compose.yaml"), text);
    await writeFile(join(cwd, "out.yaml"), await must(["convert", ...flags, "compose.yaml"].join(" ")));
  };
  const planned = async (): Promise<string[]> =>
    (JSON.parse(await must("apply --dry-run -o json out.yaml")) as Record<string, string>[])
      .filter(({ kind }) => kind === "service")
      .map(({ action, name }) => `${action} ${name}`);
  return { run, must, convert, planned };
}

beforeAll(async () => {
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) => SimulatedAgent.start(url, name, { info: { features: Object.values(Feature) } }),
  );
  secured = await startSecuredApi(cluster);
  await cluster.scheduler.images.add(sampleImage());
  await cp(RECORDED, join(cluster.folder, "shop"), { recursive: true });
  root = userWith({ GODWIT_API: secured.socket });
  await root.must("secret set password variables.txt");
  await root.must("config set settings variables.txt");
  await root.must("apply --detach services.yaml");
}, 120_000);
afterAll(() => cluster[Symbol.asyncDispose]());

test.for([{ flags: [] }, { flags: ["--services"] }])(
  "an unchanged file changes nothing, with $flags",
  async ({ flags }) => {
    await root.convert(COMPOSE, ...flags);
    expect((await root.run("diff out.yaml")).stdout).toMatch(/^(= .*\n){3}$/);
  },
);

test("a changed or a further service is applied beside the others", async () => {
  await root.convert(COMPOSE.replace("monday", "tuesday"));
  expect(await root.planned()).toEqual(["none web-app", "update db", "none migrate"]);
  await root.convert(COMPOSE.replace("services:\n", "services:\n  cache: {image: redis}\n"));
  expect(await root.planned()).toEqual(["create cache", "none web-app", "none db", "none migrate"]);
});

test("another file with a service of the same name is an application", async () => {
  await root.convert(`${DATABASE}${VOLUMES}`.replaceAll("db_data", "posts"));
  expect(await root.planned()).toEqual(["create db.shop"]);
  await root.convert(`name: blog\n${DATABASE}${VOLUMES}`);
  expect(await root.planned()).toEqual(["create db.blog"]);
});

test("a member of one project updates that project's service", async () => {
  const token = await secured.token("ci", "operator:team");
  const member = userWith({
    GODWIT_API: secured.address,
    GODWIT_TLS_CA: secured.caFile,
    GODWIT_TOKEN: token,
  });
  await member.convert(`${DATABASE}${VOLUMES}`, "--services");
  await member.must("apply --detach out.yaml");
  await member.convert(`${DATABASE}${VOLUMES}`);
  expect(await member.planned()).toEqual(["none db.team"]);
});

test("a doubt is refused, and an application that exists stays one", async () => {
  const similar = `${DATABASE}  blog: {image: redis}\n${VOLUMES}`;
  await root.convert(similar);
  expect(await root.run("apply out.yaml")).toMatchObject({
    code: 3,
    stderr: expect.stringContaining("convert -p shop"),
  });
  await root.convert(similar, "-p", "shop");
  await root.must("apply --detach out.yaml");
  await root.convert(similar);
  expect(await root.planned()).toEqual(["none db.shop", "none blog.shop"]);
});
