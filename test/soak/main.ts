/**
 * npm run test:long -- soak [--moves N --seed N]: makes N moves (500) of different containers between three hosts, with
 * random faults. The seed decides which container moves where, and what goes wrong when. How far a move has
 * come by then depends on the machine. All invariants are checked after each move. Exits with 1 at the first
 * violation, and prints how to repeat it.
 */

import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";

import { VERIFICATION_FAILED } from "../../proto/contract/verification.ts";
import { TestCluster, until } from "../e2e/cluster.ts";
import { PYTHON_IMAGE } from "../e2e/workload-program.ts";
import { leftovers } from "../faults/host-view.ts";
import { keepLogs } from "../faults/kept-logs.ts";
import { FIXTURES, LEASE_MS } from "../faults/laboratory.ts";
import { Random } from "./random.ts";
import { pythonTenant, redisTenant, type Tenant, treeTenant } from "./tenants.ts";
import { type Trouble, trouble, TROUBLES } from "./troubles.ts";

const HOSTS = ["n1", "n2", "n3"] as const;
/** Host of the clients, where no faults are caused. */
const CLIENT_HOST = "n4";
const LATEST_MS = 1_500;
const LONGEST_MS = LEASE_MS * 1.5;
/** On a busy machine, the first round of a container with many processes may take minutes. */
const SETTLE_MS = 300_000;
const MAX_AGENT_MEGABYTES = 300;
/** An agent returns a move's buffers when it has been idle for a second. */
const RETURN_MS = 10_000;
/** On a busy machine, an agent may be silent for a whole lease without a fault. That must be rare. */
const MISSED = /^node \w+ was lost \(no report/;
const MAX_MISSED = 0.02;

const { values } = parseArgs({ options: { moves: { type: "string" }, seed: { type: "string" } } });
const moves = Number(values.moves ?? 500);
const seed = Number(values.seed ?? Math.floor(Math.random() * 2 ** 31));
const random = new Random(seed);
const say = (text: string): void => void process.stdout.write(`${text}\n`);

interface Plan {
  readonly tenant: Tenant;
  readonly trouble: Trouble;
  readonly target: number;
  readonly afterMs: number;
  readonly lastsMs: number;
}

/**
 * Draws a plan for one move. It always draws the same number of values, so that the same seed gives the same
 * plans whatever happened in earlier moves.
 */
const draw = (tenants: readonly Tenant[]): Plan => ({
  tenant: random.pick(tenants),
  trouble: random.pick(TROUBLES),
  target: random.below(HOSTS.length - 1),
  afterMs: random.below(LATEST_MS),
  lastsMs: 200 + random.below(LONGEST_MS),
});

/**
 * Makes one move, and returns how it ended.
 * @throws When a rule was violated.
 */
async function move(cluster: TestCluster, plan: Plan): Promise<string> {
  const { tenant } = plan;
  await until(
    "all hosts to be ready",
    async () => (await cluster.nodes()).every(({ state }) => state === "ready"),
    SETTLE_MS,
  );
  for (const name of HOSTS) await agentIsBack(cluster, name);
  const { node: source } = await cluster.info(tenant.name);
  const others = HOSTS.filter((name) => name !== source);
  const target = others[plan.target] ?? "n1";
  const other = others[1 - plan.target] ?? "n1";
  const { id } = await cluster.startMove(tenant.name, target);
  await delay(plan.afterMs);
  const { lastsMs } = plan;
  await trouble(plan.trouble, {
    cluster,
    source,
    target,
    other,
    containerId: tenant.id,
    migration: id,
    lastsMs,
  });
  const ended = await until(
    `migration ${id} to end`,
    async () => {
      const info = await cluster.migration(id);
      return info?.state === "finished" || info?.state === "aborted" ? info : undefined;
    },
    SETTLE_MS,
  );
  if (ended.error.includes(VERIFICATION_FAILED)) throw new Error(ended.error);
  const home = ended.state === "finished" ? target : source;
  if (plan.trouble === "none" && home !== target) {
    if (!MISSED.test(ended.error)) throw new Error(`it was called off: ${ended.error}`);
    missed += 1;
  }
  await checkWhole(cluster, tenant, home);
  return `${source} → ${target} ${ended.state}${ended.error === "" ? "" : ` (${ended.error})`}`;
}

/** Pid of each host's agent that is known to have reported. */
const agents = new Map<string, number>();

/**
 * Waits until a new agent has reported. An agent that was just killed is starting again, which would abort
 * the next move, although its host still counts as ready.
 */
async function agentIsBack(cluster: TestCluster, host: string): Promise<void> {
  const pid = await cluster.dev.node(host).agentPid();
  if (agents.get(host) === pid) return;
  // The lease does not tell: it can still grow after the earlier agent has died.
  await until(
    `a report of the new agent of ${host}`,
    () => {
      const log = readFileSync(`${cluster.dev.dataDir}/logs/${host}.log`, "utf8");
      return log.lastIndexOf("the scheduler accepts reports") > log.lastIndexOf("starting it again");
    },
    SETTLE_MS,
  );
  agents.set(host, pid);
}

async function checkWhole(cluster: TestCluster, tenant: Tenant, home: string): Promise<void> {
  await until(
    `one running copy of ${tenant.name}, on ${home}`,
    () => cluster.runningOn(tenant.id).join() === home,
  );
  await until("ps to say so", async () => {
    const row = await cluster.info(tenant.name);
    if (row.restarts !== 0) throw new Error(`it was started again ${row.restarts} times`);
    return row.state === "running" && row.node === home;
  });
  await tenant.check(home);
  await until(
    "nothing to be left of the move",
    () => {
      const left = HOSTS.flatMap((name) => leftovers(cluster, name, tenant.id, name === home));
      if (left.length > 0) throw new Error(left.join("; "));
      return true;
    },
    60_000,
  );
}

/** Returns the memory of the largest agent in megabytes. It must not grow, whatever happened. */
async function agentMegabytes(cluster: TestCluster): Promise<number> {
  const pids = await Promise.all(HOSTS.map((name) => cluster.dev.node(name).agentPid()));
  return Math.max(
    ...pids.map((pid) => {
      const kilobytes = /^VmRSS:\s*(\d+)/m.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1];
      // An agent that was just killed still exists, but without memory. Its successor must be measured.
      if (kilobytes === undefined) throw new Error(`agent ${pid} is about to end`);
      return Math.round(Number(kilobytes) / 1024);
    }),
  );
}

/** Throws unless the agents come back below their limit by themselves. */
async function memoryIsReturned(cluster: TestCluster, before: number): Promise<void> {
  const megabytes = await until(
    "the agents to return memory",
    async () => {
      const now = await agentMegabytes(cluster);
      if (now > MAX_AGENT_MEGABYTES) throw new Error(`an agent holds ${now} MB`);
      return now;
    },
    RETURN_MS,
  );
  say(`an agent had ${before} MB right after the move, and then ${megabytes} MB`);
}

let stopping = false;
for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, () => (stopping = true));
say(`seed ${seed}: ${moves} moves`);
const counts = new Map<string, number>();
let done = 0;
let largest = 0;
let missed = 0;
let doing = "";
await using stack = new AsyncDisposableStack();
const cluster = stack.use(await TestCluster.start(HOSTS.length + 1, { leaseMs: LEASE_MS, ...FIXTURES }));
try {
  await cluster.must("image", "import", "python", PYTHON_IMAGE);
  await cluster.must("node", "cordon", CLIENT_HOST);
  const tenants: Tenant[] = [];
  for (const starting of [
    redisTenant(cluster, "n1", CLIENT_HOST),
    treeTenant(cluster, "n2"),
    pythonTenant(cluster, "n3", "channels"),
    pythonTenant(cluster, "n1", "processes"),
    pythonTenant(cluster, "n2", "memory"),
  ])
    tenants.push(stack.use(await starting));
  for (; done < moves && !stopping; done += 1) {
    const plan = draw(tenants);
    doing = `${plan.tenant.name}, ${plan.trouble} after ${plan.afterMs} ms`;
    const startedAt = performance.now();
    const outcome = await move(cluster, plan);
    const megabytes = await until("the agents' memory", () => agentMegabytes(cluster));
    largest = Math.max(largest, megabytes);
    if (megabytes > MAX_AGENT_MEGABYTES) await memoryIsReturned(cluster, megabytes);
    const seconds = ((performance.now() - startedAt) / 1000).toFixed(1);
    say(
      `${done + 1}/${moves} ${plan.tenant.name} ${outcome}; ${plan.trouble} after ${plan.afterMs} ms; ${seconds} s, ${megabytes} MB`,
    );
    const key = `${plan.trouble}: ${outcome.includes("finished") ? "moved" : "stayed"}`;
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  for (const name of HOSTS) await agentIsBack(cluster, name);
  for (const tenant of tenants) await tenant.finish((await cluster.container(tenant.name)).node);
} catch (error) {
  say(`move ${done + 1} (${doing}): VIOLATION: ${error instanceof Error ? error.message : String(error)}`);
  say(`logs: ${keepLogs(cluster, `soak-${seed}-${done + 1}`)}`);
  say(`again: npm run test:long -- soak --seed ${seed} --moves ${done + 1}`);
  process.exitCode = 1;
}
say(`seed ${seed}: ${done} moves; the largest agent had ${largest} MB`);
for (const [what, count] of [...counts].toSorted(([a], [b]) => (a < b ? -1 : 1))) say(`  ${count} × ${what}`);
if (missed > Math.max(3, done * MAX_MISSED)) {
  say(
    `${missed} undisturbed moves were called off because a host was silent: the machine is too slow for this`,
  );
  process.exitCode = 1;
}
if (stopping) process.exitCode = 1;
