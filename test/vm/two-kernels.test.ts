import { afterAll, afterEach, beforeAll, describe, expect, onTestFailed, test } from "vitest";

import { RedisClient } from "../demo/client-process.ts";
import { type MoveRow, REDIS_COMMAND, until } from "../e2e/cluster.ts";
import { expectSandboxMoves, expectSystemContainerMoves } from "../e2e/sandbox-moves.ts";
import { TREE } from "../e2e/workload/tree.ts";
import { journalsOf, VmCluster } from "./cluster.ts";
import { expectNetworks } from "./networks.ts";

/** A step that takes a second on real hosts takes half a minute here. */
const PATIENCE_MS = 900_000;
const MEGABYTES = 16;
/** Number of this capability in linux/capability.h. */
const CAP_SYS_RESOURCE = 24n;

describe("two machines with different kernels, cgroup v2 and systemd", () => {
  let cluster: VmCluster;
  beforeAll(async () => {
    cluster = await VmCluster.start([
      { name: "n1", suite: "bookworm" },
      { name: "n2", suite: "trixie" },
    ]);
    // Users' programs move between kernels with random addresses, which the machines boot without.
    for (const machine of cluster.machines) await machine.sh("echo 2 >/proc/sys/kernel/randomize_va_space");
  });
  afterAll(async () => {
    await cluster[Symbol.asyncDispose]();
  });

  afterEach(async () => {
    for (const { name } of await cluster.json<{ name: string }[]>("ps")) await cluster.must("rm", "-f", name);
  });

  /** Prints the units' last log lines if the test fails. */
  function explain(): void {
    onTestFailed(async () => {
      process.stdout.write(`${await journalsOf(cluster.machines)}\n`);
    });
  }

  async function startRedis(): Promise<{ client: RedisClient; id: string; address: string }> {
    await cluster.must("run", "--node", "n1", "--memory", "128m", "cache", "redis", "--", ...REDIS_COMMAND);
    const { address, id } = await cluster.container("cache");
    // The client runs on the other host, so that its packets cross the link between the machines.
    const client = new RedisClient(cluster.redisClientArgv("n2", address));
    await client.fill(MEGABYTES);
    return { client, id, address };
  }

  test("have the expected kernels, cgroups and services", async () => {
    explain();
    const [n1 = "", n2 = ""] = await Promise.all(
      cluster.machines.map((machine) =>
        machine.sh(
          "uname -r; stat -f -c %T /sys/fs/cgroup; systemctl is-active godwit-agent godwit-containers; journalctl -o cat -u godwit-agent | grep 'agent is up'",
        ),
      ),
    );
    expect(n1).toMatch(/^6\.1\./);
    expect(n2).toMatch(/^6\.12\./);
    for (const said of [n1, n2]) {
      expect(said).toContain("cgroup2fs\n");
      expect(said).toContain("active\nactive\n");
      expect(said).toContain('"cgroups":"v2"');
    }
    // Both kernels have soft-dirty bits, which not every development machine has.
    expect(n1).toContain('"writeTracking":{"kind":"soft-dirty"');
    expect(n2).toContain('"writeTracking":{"kind":"write-protect"');
  });

  test("connections to and from other networks, a service and a private network outlast moves", async () => {
    explain();
    try {
      await expectNetworks(cluster);
    } finally {
      await cluster.cli(["service", "rm", "echo"]);
    }
    expect(await cluster.must("status")).not.toMatch(/could not/);
  });

  test("redis moves there and back under load: one TCP connection, no wrong, repeated or lost answer", async () => {
    explain();
    const { client, id, address } = await startRedis();
    await using _client = client;
    for (const target of ["n2", "n1", "n2", "n1"]) {
      const source = target === "n1" ? "n2" : "n1";
      await client.mark();
      const move = await cluster.json<MoveRow>("move", "cache", target);
      expect(move).toMatchObject({ state: "finished", from: source, to: target, mode: "precopy" });
      expect(move.memoryBytes).toBeGreaterThan(MEGABYTES * 1024 * 1024);
      await until("answers after the move", async () => (await client.mark()).requests > 0, PATIENCE_MS);
      expect(await client.mark()).toMatchObject({ connections: 1, wrong: 0, lost: 0, error: "" });
      expect(await cluster.runningOn(id)).toEqual([target]);
      expect(await cluster.container("cache")).toMatchObject({ node: target, address, restarts: 0 });
      await until(
        `nothing left on ${source}`,
        async () => (await cluster.leftOn(source, id)) === "",
        PATIENCE_MS,
      );
      // Limits that were removed for the restore are set again.
      expect(await cluster.cgroupFile(target, id, "memory.max")).toBe(String(128 * 1024 * 1024));
    }
    expect(await client.wrongKeys()).toBe(0);
  });

  test("a system container keeps its disk quota, its rates and its mount namespaces", async () => {
    explain();
    const limits =
      "--disk 20m --memory 64m --swap 0 --cpuset 0 --cpu-weight 50 --io-weight 70 --io-write 9m --net-rate 1m";
    const flags = `--node n1 --system --cap-add SYS_ADMIN ${limits}`.split(" ");
    const script =
      "unshare -m sh -c 'mount -t tmpfs own /root; echo kept >/root/file; exec sleep 9999'; true";
    await cluster.must("run", ...flags, "limited", "redis", "--", "sh", "-c", script);
    const { id } = await cluster.container("limited");
    const unitsFile = (): Promise<string> => cluster.sh("limited", "cat /proc/$(pidof sleep)/root/root/file");
    await until("its mount", unitsFile, PATIENCE_MS);
    for (const node of ["n2", "n1"]) {
      await cluster.must("move", "limited", node);
      const files = ["io.max", "io.weight", "cpu.weight", "cpuset.cpus", "memory.swap.max"];
      expect(await Promise.all(files.map((file) => cluster.cgroupFile(node, id, file)))).toEqual([
        expect.stringContaining("wbps=9437184"),
        ...["default 70", "50", "0", "0"],
      ]);
      const fill = "dd if=/dev/zero bs=64k count=999 2>&1 >>/fill; du -m /fill; ip link show eth0";
      expect(await cluster.sh("limited", fill)).toMatch(/No space left.*\n(19|20|21)\t.*qdisc tbf/s);
      expect(await unitsFile()).toBe("kept\n");
    }
  });

  test("a volume moves to another kernel and back, with its snapshot", async () => {
    explain();
    const godwit = (line: string): Promise<string> => cluster.must(...line.split(" "));
    await godwit(
      "run --node n1 --system --stop-signal KILL --volume data:/data:size=64m db redis -- sleep 99999",
    );
    await godwit("volume snapshot create data empty");
    for (const node of ["n2", "n1"]) {
      await cluster.sh("db", `echo ${node} >>/data/route`);
      await godwit(`move db ${node}`);
    }
    expect(await cluster.sh("db", "cat /data/route; stat -c %u /data/route")).toBe("n2\nn1\n0\n");
    expect(await godwit("volume snapshot ls data")).toContain("empty");
  });

  test("a process tree keeps its pids, its output, its pipe and its file positions", async () => {
    explain();
    await cluster.must("run", "--node", "n1", "--memory", "64m", "tree", "redis", "--", "sh", "-c", TREE);
    const { id } = await cluster.container("tree");
    const numbers = async (): Promise<number[]> =>
      (await cluster.sh("tree", "cat /var/data/numbers")).trim().split("\n").map(Number);
    const children = async (): Promise<string[]> =>
      (await cluster.sh("tree", "cat /proc/1/task/1/children")).trim().split(" ").toSorted();
    await until("numbers in the file", async () => (await numbers()).length > 30, PATIENCE_MS);
    const before = await children();
    expect(before).toHaveLength(2);
    const countBefore = (await numbers()).length;
    for (const target of ["n2", "n1"]) {
      expect(await cluster.json<MoveRow>("move", "tree", target)).toMatchObject({ state: "finished" });
      expect(await cluster.runningOn(id)).toEqual([target]);
      expect(await children()).toEqual(before);
    }
    await until("more numbers", async () => (await numbers()).length > countBefore + 30, PATIENCE_MS);
    const after = await numbers();
    expect(after).toEqual(after.map((_, index) => index + 1));
    expect(await cluster.sh("tree", "cat /proc/1/fd/7")).toBe("kept\n");
    const lines = (await cluster.must("logs", "tree")).trim().split("\n");
    expect(lines).toEqual(lines.map((_, index) => `line ${(index + 1) * 25}`));
  });

  test("a container of another user moves with the original CRIU, because the hosts have CAP_SYS_RESOURCE", async () => {
    explain();
    const name = "user";
    await cluster.must(
      "run",
      "--node",
      "n1",
      "-u",
      "redis",
      "-w",
      "/tmp",
      name,
      "redis",
      "--",
      "sleep",
      "1000",
    );
    for (const machine of cluster.machines) {
      expect(await machine.sh("ls /opt/godwit/tools/criu/lib")).not.toContain("godwit");
      const capabilities = await machine.sh(
        "sed -n 's/^CapEff:\\t//p' /proc/$(systemctl show -P MainPID godwit-agent)/status",
      );
      expect((BigInt(`0x${capabilities.trim()}`) >> CAP_SYS_RESOURCE) & 1n).toBe(1n);
    }
    expect(await cluster.json<MoveRow>("move", name, "n2")).toMatchObject({ state: "finished", to: "n2" });
    expect(await cluster.sh(name, "id -un; readlink /proc/1/cwd")).toBe("redis\n/tmp\n");
  });

  test("a container does not notice when its agent is killed or restarted by systemd", async () => {
    explain();
    const { client, id } = await startRedis();
    await using _client = client;
    const ways = [
      "kill -9 $(sed 's/.*\"pid\":\\([0-9]*\\).*/\\1/' /var/lib/godwit/state/agent.json)",
      "systemctl restart godwit-agent",
    ];
    for (const way of ways) {
      const pid = await cluster.agentPid("n1");
      await client.mark();
      await cluster.machine("n1").sh(way);
      await until("another agent", async () => (await cluster.agentPid("n1")) !== pid, PATIENCE_MS);
      await until("it to let commands in", () => cluster.sh("cache", "echo still here"), PATIENCE_MS);
      expect(await client.mark()).toMatchObject({ connections: 1, wrong: 0, lost: 0, error: "" });
      expect(await cluster.runningOn(id)).toEqual(["n1"]);
      expect(await cluster.container("cache")).toMatchObject({ node: "n1", state: "running", restarts: 0 });
    }
  });

  test.each([
    ["target's", "n2", "receiving"],
    ["source's", "n1", "frozen"],
  ])(
    "the %s agent is killed during a move: exactly one copy runs and keeps its connection",
    async (_, node, phase) => {
      explain();
      const { client, id } = await startRedis();
      await using _client = client;
      const { id: migration } = await cluster.startMove("cache", "n2");
      const pid = await cluster.agentPid(node);
      await cluster.watchMigration(migration, (info) => info.phase === phase);
      await cluster.machine(node).sh(`kill -9 ${pid}`);
      const ended = await cluster.watchMigration(migration, () => false);
      expect(["aborted", "finished"]).toContain(ended.state);
      const [home, other] = ended.state === "aborted" ? ["n1", "n2"] : ["n2", "n1"];
      await until(
        `one copy, on ${home}`,
        async () => (await cluster.runningOn(id)).join() === home,
        PATIENCE_MS,
      );
      await until("answers", async () => (await client.mark()).requests > 0, PATIENCE_MS);
      await until(
        `nothing left on ${other}`,
        async () => (await cluster.leftOn(other, id)) === "",
        PATIENCE_MS,
      );
      await until(
        "ps to say so",
        async () => (await cluster.container("cache")).state === "running",
        PATIENCE_MS,
      );
      expect(await cluster.runningOn(id)).toEqual([home]);
      expect(await client.mark()).toMatchObject({ connections: 1, wrong: 0, lost: 0, error: "" });
      expect(await client.wrongKeys()).toBe(0);
      expect(await cluster.container("cache")).toMatchObject({ node: home, restarts: 0 });
    },
  );

  test("a container keeps its sandbox in a move", async () => {
    explain();
    await expectSandboxMoves(cluster, PATIENCE_MS);
  });

  test("a system container keeps its sandbox in a move", async () => {
    explain();
    await expectSystemContainerMoves(cluster, PATIENCE_MS);
    await cluster.must("clone", "server", "twin", "--node", "n2");
    expect(await cluster.sh("twin", "stat -c %u:%g /owned")).toBe("33:70000\n");
    await cluster.must("rm", "-f", "twin");
  });

  test("a host is drained", async () => {
    explain();
    const { client, id } = await startRedis();
    await using _client = client;
    const result = await cluster.json<{ moved: unknown[]; failed: unknown[]; remaining: unknown[] }>(
      "node",
      "drain",
      "n1",
    );
    expect(result).toMatchObject({ failed: [], remaining: [] });
    expect(result.moved).toHaveLength(1);
    expect(await cluster.runningOn(id)).toEqual(["n2"]);
    expect(await client.mark()).toMatchObject({ connections: 1, wrong: 0, lost: 0, error: "" });
    await cluster.must("node", "uncordon", "n1");
  });
});
