/** Tests lost nodes, with a real log and simulated agents that freeze their containers when their lease ends. */

import { pino } from "pino";
import { expect, test } from "vitest";
import { reportSubject } from "../../proto/contract/subjects.ts";
import { MigrationPhase, Report } from "../../proto/gen/godwit/v1/agent.ts";
import { CheckpointState } from "../../proto/gen/godwit/v1/checkpoint.ts";
import { AllocationState, MigrationState, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import { FailoverPolicy, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import type { Scheduler } from "../mod.ts";
import { ended, move, ready, running, runOn, stateOf, SimulatedCluster } from "../testing/cluster.ts";
import { Drive } from "../testing/drive.ts";
import { until } from "../../test/support/until.ts";
import { sampleNode } from "../testing/sample.ts";
import { Reports } from "./hosts/reports.ts";
import type { SimulatedAgent } from "../testing/simulated-agent.ts";

const LEASE = { leaseMs: 500 };
const DAY_MS = 86_400_000;

const armed = (s: Scheduler, ...names: string[]): Promise<unknown> =>
  until("the fences to be armed", () =>
    names.every((name) => s.state().nodes[name]?.fenceMs === LEASE.leaseMs),
  );
const nodeOf = (s: Scheduler, id: string): string | undefined => s.state().containers[id]?.allocation?.node;
const fenced = (s: Scheduler, name: string): Promise<unknown> =>
  until(`${name} to be fenced`, () => s.state().nodes[name]?.fenced === true);

const up = async (
  cluster: SimulatedCluster,
  nodes: number,
): Promise<{ s: Scheduler; agents: SimulatedAgent[] }> => {
  const { s, agents } = await cluster.up(nodes, LEASE);
  for (const agent of agents) agent.hasFence = true;
  await armed(s, ...agents.map((agent) => agent.info.name));
  return { s, agents };
};

test("containers of a lost node start elsewhere once they are frozen, and old copies are removed later", async () => {
  await using cluster = await SimulatedCluster.start();
  const { s, agents } = await up(cluster, 2);
  const [n1, n2] = agents as [SimulatedAgent, SimulatedAgent];
  const web = await runOn(s, "web", "n1", { failover: FailoverPolicy.AUTO });
  const db = await runOn(s, "db", "n1");
  const once = await runOn(s, "once", "n1", { restart: RestartPolicy.NEVER });
  const waits = await runOn(s, "waits", "n1", { failover: FailoverPolicy.NEVER });
  n1.mute(true);
  // The first copy has to be frozen when the second one is started.
  let overlap = "";
  n2.onRun = (id) => {
    if (!n1.isClosed) overlap = `${id} runs twice`;
  };
  await until("web to run on n2", () => nodeOf(s, web) === "n2" && n2.held.has(web));
  expect(overlap).toBe("");
  await running(s, web);
  expect(s.state().containers[web]?.allocation?.epoch).toBe(2);
  expect([nodeOf(s, db), nodeOf(s, once), nodeOf(s, waits)]).toEqual(["n1", "n1", "n1"]);
  expect(s.status().warnings.join()).toMatch(/1 container waits for files on lost nodes.*db \(n1\)/);
  expect(s.status().warnings.join()).toMatch(/n1 is lost.*frozen there/);
  n1.mute(false);
  await ready(s, "n1");
  await until("the old copy to be gone", () => !n1.held.has(web));
  expect([...n1.held.keys()].toSorted()).toEqual([db, once, waits].toSorted());
  expect(n1.isClosed).toBe(false);
});

test("containers of a stolen host start elsewhere once they are frozen, and its reports are refused", async () => {
  await using cluster = await SimulatedCluster.start();
  const { s, agents } = await up(cluster, 3);
  const [n1, n2] = agents as [SimulatedAgent, SimulatedAgent];
  const db = await runOn(s, "db", "n1");
  let overlap = "";
  for (const agent of agents.slice(1))
    agent.onRun = (id) => {
      if (!n1.isClosed) overlap = `${id} runs twice`;
    };
  expect(await s.nodes.markStolen("n1")).toEqual(["db"]);
  await until("others not to know it any more", () =>
    (n2.desired?.peers ?? []).every(({ node, underlayAddress }) => node !== "n1" || underlayAddress === ""),
  );
  await until("db to go on elsewhere", () => ["n2", "n3"].includes(nodeOf(s, db) ?? ""));
  await running(s, db);
  expect(overlap).toBe("");
  expect(s.state().nodes["n1"]).toBeUndefined();
  // The host can still reach NATS until operators remove its user.
  await until("status to say so", () => /put-out\.ts n1/.test(s.status().warnings.join()));
  expect(n1.replies.at(-1)?.accepted).toBe(false);
  // It was told nothing more, not even that it is no longer a member.
  expect(n1.desired?.peers.map(({ node }) => node)).toEqual(["n1", "n2", "n3"]);
});

test("a node that returns in time keeps its containers, and so does a lost node without a fence", async () => {
  await using cluster = await SimulatedCluster.start();
  const { s, agents } = await up(cluster, 2);
  const [n1, n2] = agents as [SimulatedAgent, SimulatedAgent];
  const web = await runOn(s, "web", "n1");
  n1.mute(true);
  await until("n1 to be lost", () => s.state().nodes["n1"]?.state === NodeState.LOST);
  expect(n1.isClosed).toBe(true);
  n1.mute(false);
  await ready(s, "n1");
  expect(s.state().containers[web]?.allocation).toMatchObject({ node: "n1", epoch: 1 });
  expect(n2.held.size).toBe(0);

  n1.hasFence = false;
  await until("the log to know", () => s.state().nodes["n1"]?.fenceMs === 0);
  n1.mute(true);
  await until("n1 to be lost", () => s.state().nodes["n1"]?.state === NodeState.LOST);
  expect(s.status().warnings.join()).toMatch(/containers may still run there.*node rm --is-off n1/);
  const untilMs = performance.now() + 2_500;
  await until("any failover to be due", () => performance.now() > untilMs);
  expect(nodeOf(s, web)).toBe("n1");
});

test("with failover off nothing is frozen or started elsewhere, and switching it on waits for the fences", async () => {
  await using cluster = await SimulatedCluster.start();
  const { s, agents } = await up(cluster, 2);
  const [n1] = agents as [SimulatedAgent];
  const web = await runOn(s, "web", "n1");
  await s.failover.set(false);
  expect(s.state().nodes["n1"]?.fenceMs).toBe(0);
  await until("n1 to know", () => n1.replies.at(-1)?.fencing === false);
  n1.mute(true);
  await until("n1 to be lost", () => s.state().nodes["n1"]?.state === NodeState.LOST);
  expect(n1.isClosed).toBe(false);
  // The setting alone is not enough: n1 has not heard of it, so no fence freezes its containers.
  await s.failover.set(true);
  const untilMs = performance.now() + 2_500;
  await until("any failover to be due", () => performance.now() > untilMs);
  expect(nodeOf(s, web)).toBe("n1");
  n1.mute(false);
  await armed(s, "n1", "n2");
});

test("a container returns to its source when the target is lost and fenced after the switch", async () => {
  await using cluster = await SimulatedCluster.start();
  const { s, agents } = await up(cluster, 2);
  const [n1, n2] = agents as [SimulatedAgent, SimulatedAgent];
  const web = await runOn(s, "web", "n1");
  n2.script = { allows: (phase) => phase !== MigrationPhase.RUNNING };
  const { id } = await move(s, web, "n2");
  await until("the switch", () => s.state().migrations[id]?.state === MigrationState.SWITCHED);
  n2.mute(true);
  await fenced(s, "n2");
  expect(await ended(s, id)).toMatchObject({ state: MigrationState.ABORTED });
  expect(s.state().containers[web]?.allocation).toMatchObject({ node: "n1", epoch: 3, inheritsEpoch: 1 });
  await until("n1 to run it", () => n1.held.get(web)?.state === AllocationState.RUNNING);
});

test("a container waits with checkpoints that were taken by hand, and is restored from any on request", async () => {
  await using cluster = await SimulatedCluster.start();
  const { s, agents } = await up(cluster, 3);
  const [n1] = agents as [SimulatedAgent];
  const web = await runOn(s, "web", "n1");
  const first = await s.checkpoints.create(web);
  const isStored = (id: string) => (): boolean => s.state().checkpoints[id]?.state === CheckpointState.STORED;
  await until("the first to be stored", isStored(first));
  expect(s.state().checkpoints[first]).toMatchObject({ keepers: ["n2", "n3"], sizeBytes: 3, blackoutMs: 1 });
  const second = await s.checkpoints.create(web);
  await until("the second to be stored", isStored(second));
  n1.mute(true);
  await fenced(s, "n1");
  expect(s.status().warnings.join()).toMatch(/n1 is lost.*web runs nowhere else/);
  expect(s.why(web)?.staysBecause[0]).toContain(`"godwit checkpoint restore ${second}"`);
  await s.checkpoints.restore(second);
  await until("it to run elsewhere", () => agents.some((agent) => agent.restored.has(web)));
  const home = nodeOf(s, web);
  const agent = agents.find(({ info }) => info.name === home);
  expect(["n2", "n3"]).toContain(home);
  expect(agent?.restored.get(web)).toBe(second);
  await running(s, web);

  const other = home === "n2" ? "n3" : "n2";
  await expect(s.checkpoints.restore(first)).rejects.toMatchObject({ code: "refused" });
  await s.containers.setDesired(web, "stop");
  await until("it to be stopped", () => stateOf(s, web) === AllocationState.EXITED);
  expect(await s.checkpoints.restore(first, other)).toBe(other);
  await until("it to go on there", () => agents.some((one) => one.restored.get(web) === first));
  await running(s, web);
  expect(nodeOf(s, web)).toBe(other);
  await s.checkpoints.remove(first);
});

test("a stopped container stays on its lost node until an operator gives up its files", async () => {
  await using cluster = await SimulatedCluster.start();
  const { s, agents } = await up(cluster, 2);
  const [n1] = agents as [SimulatedAgent];
  const web = await runOn(s, "web", "n1");
  await s.containers.setDesired(web, "stop");
  await until("it to be stopped", () => stateOf(s, web) === AllocationState.EXITED);
  n1.mute(true);
  await fenced(s, "n1");
  expect(nodeOf(s, web)).toBe("n1");
  await s.containers.setDesired(web, "start");
  await until("it to wait for its files", () => s.failover.strandingOf(web)?.node === "n1");
  expect(s.why(web)?.staysBecause[0]).toMatch(/its files are on n1, which is lost/);
  await s.failover.giveUpFiles(web);
  await until("it to run on n2", () => nodeOf(s, web) === "n2");
});

test("failover waits for the end of leases that an earlier leader may have granted", () => {
  const { cluster } = new Drive("n1");
  const reports = new Reports(15_000, 100_000);
  // A leader that does not know yet that it was overtaken may grant leases for this long.
  reports.grace(104_000);
  expect(reports.fencedFromMs("n1", 15_000)).toBe(104_000 + 15_000 + 15_000 + 5_000);
  const report = Report.fromPartial({ info: sampleNode("n1"), incarnation: "i" });
  reports.accept(cluster, "n1", report, true, 160_000);
  expect(reports.fencedFromMs("n1", 15_000)).toBe(160_000 + 15_000 + 5_000);
  // This lease was granted by an earlier leader, whose leases were longer.
  expect(reports.fencedFromMs("n1", 20_000)).toBe(160_000 + 20_000 + 5_000);
});

test("a clock that is set forward or back by a day loses no node, and recorded times never decrease", async () => {
  await using cluster = await SimulatedCluster.start();
  let offMs = 0;
  const { s, agents } = await cluster.up(2, { ...LEASE, nowMs: () => Date.now() + offMs });
  for (const agent of agents) agent.hasFence = true;
  await armed(s, "n1", "n2");
  const web = await runOn(s, "web", "n1");
  for (const off of [DAY_MS, -DAY_MS, 0]) {
    offMs = off;
    const before = agents.map(({ replies }) => replies.length);
    await until("reports under that clock", () =>
      agents.every(({ replies }, at) => replies.length > (before[at] ?? 0) + 5),
    );
    expect(Object.values(s.state().nodes).map(({ state }) => state)).toEqual([
      NodeState.READY,
      NodeState.READY,
    ]);
    const { id } = await move(s, web, nodeOf(s, web) === "n1" ? "n2" : "n1");
    expect(await ended(s, id)).toMatchObject({ state: MigrationState.FINISHED });
  }
  const times = Object.values(s.state().migrations).map(({ startedAtMs }) => startedAtMs);
  expect(times).toEqual(times.toSorted((a, b) => a - b));
  expect(s.state().containers[web]?.allocation?.epoch).toBe(4);
});

test("a report about an outdated copy is logged and changes nothing", async () => {
  await using cluster = await SimulatedCluster.start();
  const lines: string[] = [];
  const logger = pino({ level: "warn" }, { write: (line: string) => void lines.push(line) });
  const { s, agents } = await cluster.up(2, { ...LEASE, logger });
  const [n1] = agents as [SimulatedAgent];
  const web = await runOn(s, "web", "n1");
  const { id } = await move(s, web, "n2");
  await ended(s, id);
  const connection = await cluster.connect();
  const before = s.state().containers[web]?.allocation;
  const told = (): string[] => lines.filter((line) => line.includes("outdated copy"));
  for (let times = 0; times < 2; times += 1) {
    const report = Report.fromPartial({
      info: n1.info,
      incarnation: n1.incarnation,
      allocations: [{ containerId: web, epoch: 1, state: AllocationState.FAILED, message: "forged" }],
    });
    await connection.request(reportSubject("n1"), Report.encode(report).finish(), { timeout: 30_000 });
  }
  expect(told().length).toBeGreaterThan(0);
  expect(told()[0]).toMatch(new RegExp(`"container":"${web}","epoch":1.*"owner":"n2","present":2`));
  expect(s.state().containers[web]?.allocation).toEqual(before);
});
