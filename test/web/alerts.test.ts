/** Injects the fault of each alert into a real cluster, which Debian's Prometheus scrapes. */

import { execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, mkdtempDisposableSync, readFileSync, rmSync, statfsSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";

import { afterAll, beforeAll, expect, test } from "vitest";
import { parse, stringify } from "yaml";

import { connect, type Godwit } from "../../services/client/mod.ts";
import { CONTROL_ADDRESS, planCluster } from "../../services/dev/plan.ts";
import { REDIS_COMMAND, TestCluster, until } from "../e2e/cluster.ts";
import { certificateFor } from "../support/certificates.ts";

const BIN = `${process.env["GODWIT_PREFIX"] ?? "/opt/godwit"}/prometheus/usr/bin`;
const MONITORING = `${import.meta.dirname}/../../deploy/monitoring`;
const RULES = `${MONITORING}/alerts.yml`;
const [API_PORT, AGENT_PORT] = [7447, 7448];

const { groups } = parse(readFileSync(RULES, "utf8")) as { groups: { rules: { alert: string }[] }[] };

const stack = new AsyncDisposableStack();
let cluster: TestCluster;
let root: Godwit;
let inControl: string[];

const promtool = (words: readonly string[]): string =>
  execFileSync("ip", [...inControl, `${BIN}/promtool`, ...words], {
    encoding: "utf8",
    stdio: "pipe",
    timeout: 60_000,
  });
const query = (expression: string): { metric: Record<string, string> }[] =>
  JSON.parse(promtool(["query", "instant", "-o", "json", "http://127.0.0.1:9090", expression])) as [];
const firing = (): (string | undefined)[] =>
  query('ALERTS{alertstate="firing"}').map(({ metric }) => metric["alertname"]);

const editJson = (path: string, more: object): void =>
  writeFileSync(path, JSON.stringify({ ...(JSON.parse(readFileSync(path, "utf8")) as object), ...more }));

beforeAll(async () => {
  const hooks = [{ name: "broken", command: ["/bin/false"], events: ["project.set"] }];
  cluster = stack.use(
    await TestCluster.start(3, {
      schedulers: 3,
      apiSettings: { hooks },
      agentSettings: { metricsListen: `0.0.0.0:${AGENT_PORT}` },
    }),
  );
  const plan = planCluster(cluster.dev.dataDir, 3, 3);
  inControl = ["netns", "exec", plan.controlNetns];
  // The APIs share one network namespace, so each needs a port of its own.
  const apis = plan.schedulers.map((_, at) => `${CONTROL_ADDRESS}:${API_PORT + at}`);
  for (const [at, { configPath, name }] of plan.schedulers.entries()) {
    editJson(configPath, { metricsListen: apis[at] });
    await cluster.dev.killApi(name);
    await cluster.dev.startApi(undefined, name);
  }
  root = stack.use(await connect({ address: cluster.target }));
  await cluster.must("run", "--node", "n1", "cache", "redis", "--", ...REDIS_COMMAND);

  const { path } = stack.use(mkdtempDisposableSync(`${tmpdir()}/godwit-prometheus-`));
  const targets = [...apis, ...plan.nodes.map(({ underlayAddress }) => `${underlayAddress}:${AGENT_PORT}`)];
  const config = {
    global: { scrape_interval: "10s", scrape_timeout: "5s", evaluation_interval: "10s" },
    rule_files: [RULES],
    scrape_configs: [{ job_name: "godwit", static_configs: [{ targets }] }],
  };
  writeFileSync(`${path}/prometheus.yml`, stringify(config));
  const flags = [
    `--config.file=${path}/prometheus.yml`,
    `--storage.tsdb.path=${path}/data`,
    "--web.listen-address=127.0.0.1:9090",
  ];
  const prometheus = spawn("ip", [...inControl, `${BIN}/prometheus`, ...flags], { stdio: "ignore" });
  const ended = once(prometheus, "exit");
  stack.defer(async () => void (prometheus.kill("SIGKILL"), await ended));
  await until("Prometheus to have scraped all", () => query("up == 1").length === targets.length);
});
afterAll(() => stack.disposeAsync());

/** The faults are those of these alerts. How long each took is printed, because a busy machine takes longer. */
async function expectAlerts(names: readonly string[], inject: () => Promise<unknown>): Promise<void> {
  await until(
    `${names.join()} to be quiet`,
    () => firing().every((name) => !names.includes(name ?? "")),
    120_000,
  );
  const beganMs = performance.now();
  await inject();
  const waiting = new Set(names);
  await expect
    .poll(
      () => {
        for (const name of firing())
          if (waiting.delete(name ?? ""))
            process.stdout.write(`${name}: ${Math.round((performance.now() - beganMs) / 1_000)} s\n`);
        return [...waiting];
      },
      { timeout: 120_000, interval: 1_000 },
    )
    .toEqual([]);
}

const leaderName = async (): Promise<string> => {
  const { id } = await root.leader();
  return cluster.dev.schedulers.find((one) => one.id === id)?.name ?? "";
};

test("every alert has a fault in this file and a case for promtool, and both pass its checks", () => {
  const [source, cases] = [import.meta.filename, `${import.meta.dirname}/alerts.promtool.yml`].map((path) =>
    readFileSync(path, "utf8"),
  );
  for (const { alert } of groups.flatMap(({ rules }) => rules))
    expect([source, cases]).toEqual([expect.stringContaining(`"${alert}"`), expect.stringContaining(alert)]);
  expect(promtool(["check", "rules", RULES])).toContain("SUCCESS");
  expect(promtool(["test", "rules", `${import.meta.dirname}/alerts.promtool.yml`])).toContain("SUCCESS");
});

test("a healthy cluster fires nothing, and every panel of the dashboard has data", async () => {
  expect(firing()).toEqual([]);
  await cluster.must("move", "cache", "n2", "--blackout-budget", "1m");
  await cluster.must("move", "cache", "n1");
  const { panels } = JSON.parse(readFileSync(`${MONITORING}/dashboard.json`, "utf8")) as {
    panels: { targets: { expr: string }[] }[];
  };
  const expressions = panels.flatMap(({ targets }) => targets.map(({ expr }) => expr));
  await expect
    .poll(() => expressions.filter((one) => query(one).length === 0), { interval: 3_000 })
    .toEqual([]);
  for (const address of [`127.0.0.1:${AGENT_PORT}`, `${CONTROL_ADDRESS}:${API_PORT}`]) {
    const { stdout } = await cluster.dev.run("n1", [
      process.execPath,
      "-e",
      `console.log(await (await fetch("http://${address}/metrics")).text())`,
    ]);
    const { stderr } = spawnSync(`${BIN}/promtool`, ["check", "metrics"], {
      input: stdout,
      encoding: "utf8",
    });
    expect([
      stdout.includes("godwit_build_info"),
      stderr.split("\n").filter((line) => line !== "" && !line.startsWith("nodejs_")),
    ]).toEqual([true, []]);
  }
});

test("faults of containers, hooks and callers", async () => {
  await expectAlerts(
    ["GodwitContainersDown", "GodwitBackupFailed", "GodwitHookFails", "GodwitStrangers", "GodwitMovesFail"],
    async () => {
      await cluster.must("run", "--detach", "--constraint", "rack=none", "homeless", "redis");
      await root.setProject({ name: "shop", containers: 1 });
      for (let count = 0; count < 25; count += 1)
        await connect({ address: cluster.target, token: "wrong" }).catch(() => undefined);
      // The repository was never made.
      await cluster.cli(["backup", "create", "cache"]);
      // The container dies in the middle of its move.
      await cluster.must("move", "cache", "n2", "--bandwidth", "20k", "--detach");
      const { id } = await root.inspectContainer({ nameOrId: "cache" });
      await until("the copy", async () => (await root.listMigrations()).migrations[0]?.copy?.round);
      for (const pid of cluster.processesOn("n1", id)) process.kill(pid, "SIGKILL");
    },
  );
  await cluster.must("rm", "-f", "homeless");
});

test("a host is cut off from the schedulers and the other hosts, but not from Prometheus", async () => {
  const nft = (script: string) => cluster.dev.run("n1", ["nft", script]);
  const drop =
    "add table ip cut; add chain ip cut out { type filter hook output priority 0; }; add rule ip cut out th dport 4222-4223 drop";
  await expectAlerts(["GodwitNodeLost", "GodwitHostFrozen"], () => nft(drop));
  await nft("delete table ip cut");
  await until("the host", async () => (await root.status()).nodesReady === 3);
});

test("one control machine dies", async () => {
  const leader = await leaderName();
  const standby = cluster.dev.schedulers.findLast(({ name }) => name !== leader)?.name;
  await expectAlerts(["GodwitProcessDown", "GodwitLogCopyBehind"], async () => {
    await cluster.dev.killApi(standby);
    await cluster.dev.killNats(cluster.dev.servers[2]);
  });
  await cluster.dev.startDead();
});

test("the log loses its majority", async () => {
  await expectAlerts(["GodwitLogStuck"], async () => {
    const { schedulers } = await root.status();
    const own = schedulers.find(({ role }) => role === "leader")?.server;
    for (const name of cluster.dev.servers.filter((one) => one !== own).slice(0, 2))
      await cluster.dev.killNats(name);
  });
  await cluster.dev.startDead();
});

test("all nats-servers and the leader die", async () => {
  const leader = await until("a leader", leaderName);
  await expectAlerts(["GodwitNatsUnreachable", "GodwitNoLeader"], async () => {
    for (const name of cluster.dev.servers) await cluster.dev.killNats(name);
    await cluster.dev.killApi(leader);
  });
  await cluster.dev.startDead();
});

test("a certificate will expire", async () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-certificates-`);
  const { configPath = "", name = "" } = planCluster(cluster.dev.dataDir, 3, 3).schedulers[0] ?? {};
  await expectAlerts(["GodwitCertificateExpires"], async () => {
    editJson(configPath, { tls: await certificateFor(folder.path, "api", 10) });
    await cluster.dev.killApi(name);
    await cluster.dev.startApi(undefined, name);
  });
  editJson(configPath, { tls: undefined });
});

test("an API's disk fills up", async () => {
  await using own = new AsyncDisposableStack();
  const folder = `${cluster.dev.dataDir}/small`;
  mkdirSync(folder);
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=8m,mode=700", "small", folder]);
  own.defer(() => void execFileSync("umount", ["--lazy", folder]));
  const { configPath = "", name = "" } = planCluster(cluster.dev.dataDir, 3, 3).schedulers[0] ?? {};
  editJson(configPath, { dataDir: folder });
  await cluster.dev.killApi(name);
  await cluster.dev.startApi(undefined, name);
  const { bavail, bsize } = statfsSync(folder);
  await expectAlerts(["GodwitDiskLow"], async () =>
    writeFileSync(`${folder}/ballast`, Buffer.alloc(bavail * bsize)),
  );
  rmSync(`${folder}/ballast`);
});
