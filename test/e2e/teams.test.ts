/** Lets two teams run the same file on real hosts, each with nothing but its token. */

import { afterAll, beforeAll, expect, test } from "vitest";

import { runCommand } from "../../services/cli/testing/run-command.ts";
import { CODE_CACHE } from "../../services/dev/mod.ts";
import { mainPathOf } from "../ci/main-path.ts";
import { REDIS_COMMAND, TestCluster, until } from "./cluster.ts";

const FILE = `name: db
update: {monitor: 0s}
container:
  image: redis
  command: ${JSON.stringify(REDIS_COMMAND)}
  volumes: ["data:/data:size=128m"]
  networks: [back]
  allow: ["from=container:app"]
`;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.borrow();
});
afterAll(() => cluster[Symbol.asyncDispose]());

async function team(project: string): Promise<(...words: string[]) => Promise<string>> {
  const token = await cluster.must("token", "create", project, "--role", `operator:${project}`);
  return async (...words) => {
    const env = { ...CODE_CACHE, GODWIT_TOKEN: token };
    const stdin = words[0] === "apply" ? Buffer.from(FILE) : undefined;
    const { code, stderr, stdout } = await runCommand(words, {
      api: cluster.target,
      env,
      stdin,
      timeoutMs: 300_000,
    });
    expect({ words, code, stderr }).toMatchObject({ words, code: 0 });
    return stdout;
  };
}

test(
  "each finds its own database under the same name, through a move, a clone and a new name",
  mainPathOf("access", "networks"),
  async () => {
    const [shop, blog] = [await team("shop"), await team("blog")];
    await Promise.all(
      Object.entries({ shop, blog }).map(async ([project, godwit]) => {
        await godwit("network", "create", "back");
        await godwit("apply", "-");
        await godwit(
          "run",
          "--node",
          "n1",
          "--stop-grace",
          "1s",
          "--network",
          "back",
          "-v",
          "files:/files:size=128m",
          "app",
          "redis",
          "--",
          "sleep",
          "9999",
        );
        await until("the database", () =>
          godwit(
            "exec",
            "app",
            "--",
            "sh",
            "-c",
            `redis-cli -h db set owner ${project} && echo ${project} >/files/note`,
          ),
        );
      }),
    );
    await shop("move", "app", "n2");
    const script =
      "hostname; redis-cli -h db get owner; redis-cli -h db-1.shop get owner; ! redis-cli -h db.blog ping";
    expect(await shop("exec", "app", "--", "sh", "-c", script)).toBe("app\nshop\nshop\n");

    await blog("clone", "app", "copy");
    await blog("rename", "copy", "twin");
    await blog("snapshot", "create", "twin", "first");
    expect(await blog("snapshot", "ls", "twin")).toMatch(/twin\.blog +first/);
    expect(await blog("exec", "twin", "--", "sh", "-c", "cat /files/note; redis-cli -h db get owner")).toBe(
      "blog\nblog\n",
    );
    const volumes = await cluster.json<{ name: string }[]>("volume", "ls");
    expect(volumes.map(({ name }) => name)).toEqual([
      "copy-files.blog",
      "db-1-data.blog",
      "db-1-data.shop",
      "files.blog",
      "files.shop",
    ]);
  },
);
