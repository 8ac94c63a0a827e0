import { expect, test } from "vitest";

import { RedisClient } from "../demo/client-process.ts";
import { mainPathOf } from "../ci/main-path.ts";
import { REDIS_COMMAND, redisClientArgv, until } from "./cluster.ts";
import { PowerCluster } from "./power-cluster.ts";

test(
  "a host is emptied unnoticed, switched off without an alarm, and switched on when it is needed",
  mainPathOf("power"),
  async () => {
    await using power = await PowerCluster.start(4);
    const { cluster } = power;
    for (const name of ["cache", "sleeper"])
      await cluster.must("run", "--node", "n4", name, "redis", "--", ...REDIS_COMMAND);
    await cluster.untilRedisAnswers("sleeper");
    await cluster.sh("sleeper", "redis-cli set key kept");
    await cluster.must("sleep", "sleeper");
    await cluster.must(
      "run",
      "--node",
      "n4",
      "--stop-signal",
      "KILL",
      "stopped",
      "redis",
      "--",
      "sleep",
      "100000",
    );
    await cluster.must("stop", "stopped");
    await using client = new RedisClient(
      redisClientArgv(cluster, "n1", (await cluster.container("cache")).address, 20),
    );
    await client.fill(5);

    await power.savePower("recommend");
    await until("the advice", async () =>
      /Power:? +would empty n4 \(3 to move\)/.test(await cluster.must("balance")),
    );
    expect(power.commands).toEqual([]);

    await power.savePower();
    await power.untilState("n4", "off");
    expect(await client.mark()).toMatchObject({ connections: 1, wrong: 0, lost: 0, error: "" });
    expect(await cluster.container("stopped")).toMatchObject({
      state: "stopped",
      node: expect.stringMatching(/n[123]/),
    });
    expect((await cluster.sh("sleeper", "redis-cli get key")).trim()).toBe("kept");
    const status = await cluster.must("status");
    expect(status).toContain("3 of 4 ready, 1 off to save power");
    expect(status).not.toMatch(/Warning.*n4/);
    expect(await cluster.must("node", "ls")).toMatch(/^n4 +off +0 /m);
    expect((await cluster.cli(["move", "cache", "n4"])).stderr).toContain(
      '"godwit node wake n4" switches it on',
    );
    await cluster.must("image", "prune");

    power.misbehave("on", "n4", "fails");
    expect(await cluster.cli(["node", "wake", "n4"])).toMatchObject({
      code: 1,
      stderr: expect.stringContaining(
        'n4 did not wake: the command "on" ended with exit code 1 (no route to the BMC)',
      ),
    });
    await power.untilWarning("node n4 did not wake");
    power.misbehave("on", "n4");
    expect(await cluster.must("node", "wake", "n4")).toContain("n4 is on");

    await power.untilState("n4", "off");
    await cluster.must(
      "run",
      "--detach",
      "--node",
      "n4",
      "--migration",
      "never",
      "late",
      "redis",
      "--",
      ...REDIS_COMMAND,
    );
    await until("it to run", async () => (await cluster.container("late")).state === "running");
    expect(power.commands).toEqual(["off n4", "on n4", "on n4", "off n4", "on n4"]);
    expect(power.harmed).toEqual([]);
    const events = await power.eventsOf("n4");
    expect(events).toEqual(
      expect.arrayContaining(["power.emptying", "power.off", "power.failed", "power.on"]),
    );
    expect(events.filter((kind) => kind === "node.lost" || kind === "node.fenced")).toEqual([]);
  },
);
