/**
 * Tests where containers are placed and why, as users see it: rules, published ports that follow a move,
 * quotas, and preemption.
 */

import { afterAll, beforeAll, describe, expect, test } from "vitest";

import { mainPathOf } from "../ci/main-path.ts";
import { type ContainerRow, REDIS_COMMAND, TestCluster, until } from "./cluster.ts";

interface Plan {
  readonly node: string | null;
  readonly nodes: readonly { readonly node: string; readonly fits: boolean; readonly reasons: string[] }[];
  readonly reasons: readonly { readonly reason: string; readonly nodes: number }[];
  readonly preemption: readonly { readonly container: string; readonly to: string | null }[];
}

describe("placement", () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.borrow();
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  const SLEEP = ["--", "sleep", "100000"];
  const row = async (name: string): Promise<ContainerRow | undefined> =>
    (await cluster.json<ContainerRow[]>("ps")).find((one) => one.name === name);
  const remove = async (...names: string[]): Promise<void> => {
    await cluster.must("rm", "-f", ...names);
  };
  /** Sends PING to a port of a host, from another host. */
  const ping = async (node: string, port: number): Promise<string> => {
    const address = cluster.dev.node(node).underlayAddress;
    const script = `exec 3<>/dev/tcp/${address}/${port} && printf 'PING\\r\\n' >&3 && timeout 5 head -c 5 <&3`;
    const from = node === "n2" ? "n3" : "n2";
    const { stdout, stderr } = await cluster.dev.run(from, ["timeout", "10", "bash", "-c", script]);
    return stdout || stderr;
  };

  test(
    "keeps containers apart by anti-affinity, and their published ports follow a move",
    mainPathOf("scheduling"),
    async () => {
      const rules = ["--label", "app=web", "--anti-affinity", "app=web", "--memory", "64m"];
      await cluster.must("run", ...rules, "--publish", "8080:6379", "w1", "redis", "--", ...REDIS_COMMAND);
      const taken = await cluster.cli(["run", "--publish", "8080:6379", "w2", "redis"]);
      expect([taken.code, taken.stderr]).toEqual([3, expect.stringContaining("8080/tcp belongs to w1")]);
      await cluster.must("run", ...rules, "w2", "redis", "--", ...REDIS_COMMAND);
      const [first, second] = [await row("w1"), await row("w2")];
      expect(first?.node).not.toBe(second?.node);
      const third = ["n1", "n2", "n3"].find((node) => node !== first?.node && node !== second?.node) ?? "";
      await cluster.must("node", "cordon", third);

      const refused = await cluster.cli(["run", "--dry-run", "-o", "json", ...rules, "w3", "redis"]);
      expect(refused.code).toBe(3);
      const plan = JSON.parse(refused.stdout) as Plan;
      expect(plan.node).toBeNull();
      expect(plan.reasons.map(({ nodes, reason }) => `${nodes} ${reason}`)).toEqual(
        [
          "2 have a container with app=web (anti-affinity)",
          "2 have a container that must not run beside app=web",
          "1 cordoned",
        ].toSorted((a, b) => Number(b[0]) - Number(a[0]) || (a.slice(2) < b.slice(2) ? -1 : 1)),
      );
      await cluster.must("node", "uncordon", third);

      await until("the port to lead to the container", async () =>
        /\+PONG/.test(await ping(first?.node ?? "", 8080)),
      );
      await cluster.must("move", "w1", third);
      await until("the port to have followed it", async () => /\+PONG/.test(await ping(third, 8080)));
      expect(await ping(first?.node ?? "", 8080)).toContain("+PONG");
      expect((await cluster.cli(["move", "w2", third])).code).toBe(3);
      await remove("w1", "w2");
      await until("it to be gone with its containers", async () => /refused/.test(await ping(third, 8080)));
    },
  );

  test("respects node labels, affinity and the limits of projects", async () => {
    await cluster.must("node", "label", "n2", "zone=a", "tier=old");
    await cluster.must("node", "label", "n2", "tier-");
    const nodes = await cluster.json<{ name: string; labels: object; pressure: object | null }[]>(
      "node",
      "ls",
    );
    expect(nodes.find(({ name }) => name === "n2")?.labels).toEqual({ zone: "a" });

    const flags = ["--memory", "64m", "--project", "team"];
    await cluster.must("project", "set", "team", "--memory", "150m");
    await cluster.must(
      "run",
      ...flags,
      "--constraint",
      "zone=a",
      "--label",
      "app=db",
      "db",
      "redis",
      ...SLEEP,
    );
    await cluster.must("run", ...flags, "--affinity", "app=db", "beside", "redis", ...SLEEP);
    expect([(await row("db"))?.node, (await row("beside"))?.node]).toEqual(["n2", "n2"]);
    const over = await cluster.cli(["run", ...flags, "more", "redis", ...SLEEP]);
    expect(over).toMatchObject({
      code: 3,
      stderr: expect.stringMatching(/project team uses .* of at most 150 MiB of memory/),
    });
    const projects = await cluster.json<{ name: string; used: { containers: number } }[]>("project", "ls");
    expect(projects.find(({ name }) => name === "team")?.used.containers).toBe(2);
    await remove("db", "beside");
    await cluster.must("project", "rm", "team");
    await cluster.must("node", "label", "n2", "zone-");
  });

  test("gives a container the cluster's default limits, which it keeps when it moves", async () => {
    const limits = async (name: string): Promise<unknown> =>
      (await cluster.json<{ limits: object }[]>("ps")).find((one) => (one as { name?: string }).name === name)
        ?.limits;
    const openFiles = async (name: string): Promise<string[]> => {
      const of = (process: string): Promise<string> =>
        cluster.must("exec", name, "--", "sh", "-c", `grep "open files" /proc/${process}/limits`);
      return (await Promise.all(["1", "self"].map(of))).map((line) => line.split(/\s+/)[4] ?? "");
    };
    await cluster.must("limits", "set", "--memory", "300m", "--pids", "77", "--files", "1234");
    await cluster.must("run", "--node", "n1", "plain", "redis", ...SLEEP);
    await cluster.must("run", "--node", "n1", "--memory", "none", "--files", "99", "own", "redis", ...SLEEP);
    await cluster.must("limits", "set", "--recommended");
    await cluster.must("move", "plain", "n2");
    expect(await openFiles("plain")).toEqual(["1234", "1234"]);
    expect(await openFiles("own")).toEqual(["99", "99"]);
    expect(await limits("plain")).toMatchObject({
      memoryBytes: { limit: 300 * 2 ** 20, from: "cluster" },
      pids: { limit: 77, from: "cluster" },
    });
    expect(await limits("own")).toMatchObject({ memoryBytes: { limit: null, from: "container" } });
    // A hundred processes exceed its limit.
    const { code } = await cluster.cli([
      ...["exec", "plain", "--", "sh", "-c"],
      "i=0; while [ $i -lt 100 ]; do sleep 3 & i=$((i+1)); done; wait",
    ]);
    expect(code).not.toBe(0);
    await remove("plain", "own");
  });

  test("makes room by a live move, or by stopping a container that allows it, which runs again later", async () => {
    const nodes = await cluster.json<{ memoryBytes: number }[]>("node", "ls");
    const part = (percent: number): string =>
      String(Math.floor((Math.min(...nodes.map(({ memoryBytes }) => memoryBytes)) * percent) / 100));
    const run = (name: string, percent: number, ...rest: string[]) =>
      cluster.must("run", "--memory", part(percent), ...rest, name, "redis", "--", ...REDIS_COMMAND);
    await run("a", 40, "--node", "n1");
    await run("b", 40, "--node", "n2");
    await run("c", 70, "--node", "n3", "--preemption", "never");
    await run("urgent", 90, "--priority", "10");
    const urgent = await row("urgent");
    expect(["n1", "n2"]).toContain(urgent?.node);
    const other = urgent?.node === "n1" ? "n2" : "n1";
    expect([(await row("a"))?.node, (await row("b"))?.node]).toEqual([other, other]);
    const [move] = await cluster.json<{ reason: string; state: string }[]>("migrations");
    expect(move).toMatchObject({ reason: "preemption", state: "finished" });

    // Now no container can be moved, so room can only be made by stopping one that allows it.
    await remove("a", "b");
    await run("spare", 80, "--node", other, "--preemption", "stop");
    await cluster.must("exec", "spare", "--", "busybox", "sh", "-c", "echo mine > /kept");
    const asked = ["run", "--dry-run", "--memory", part(80), "--priority", "5", "second", "redis"];
    const plan = await cluster.json<Plan>(...asked);
    expect(plan.preemption).toMatchObject([{ container: "spare", to: null }]);
    await run("second", 80, "--priority", "5");
    expect((await row("second"))?.node).toBe(other);
    expect((await row("spare"))?.state).toBe("pending");
    expect(await cluster.must("why", "spare")).toMatch(/to make room for second \(priority 5\)/);
    await remove("second");
    await until("it to run again", async () => (await row("spare"))?.state === "running");
    expect(await row("spare")).toMatchObject({ node: other, epoch: 1 });
    expect(await cluster.must("exec", "spare", "--", "busybox", "cat", "/kept")).toBe("mine\n");
  });
});
