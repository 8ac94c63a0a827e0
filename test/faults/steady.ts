/**
 * npm run test:long -- steady [--minutes N --loops N]
 *
 * Kills agents, restarts them with their shims as an upgrade does, and takes machines away for three seconds, beside busy
 * loops on the hosts. Exits with 1 if the lease of a new cluster has ended anywhere.
 */

import { once } from "node:events";
import { setTimeout as delay } from "node:timers/promises";
import { parseArgs } from "node:util";

import { AS_IN_PRODUCTION, TestCluster, until } from "../e2e/cluster.ts";
import { signal } from "./faults.ts";
import { orderBlock } from "./hold.ts";
import { FIXTURES } from "./laboratory.ts";
import { outagesOf } from "./silence.ts";

const { values } = parseArgs({
  options: { minutes: { type: "string", default: "30" }, loops: { type: "string", default: "20" } },
});
const say = (text: string): void => void process.stdout.write(`${text}\n`);

await using cluster = await TestCluster.start(3, {
  ...AS_IN_PRODUCTION,
  leaseMs: undefined,
  schedulers: 3,
  agentMain: FIXTURES.agentMain,
});
const { dev } = cluster;
for (const { name } of dev.nodes)
  await cluster.must(...`run --node ${name} --failover auto on-${name} redis -- sleep 99999`.split(" "));
// This host repeats a SYN as seldom as Linux before 6.5, which lacks the setting.
const sysctl = dev.exec("n3", ["sysctl", "-qew", "net.ipv4.tcp_syn_linear_timeouts=0"], { stdio: "inherit" });
if ((await once(sysctl, "exit"))[0] !== 0) throw new Error("sysctl could not slow the SYNs of n3 down");
using loops = new DisposableStack();
// The loops compete with the agents as equals, which those in containers would not.
for (let at = 0; at < Number(values.loops); at += 1)
  loops.use(dev.exec(`n${(at % 3) + 1}`, ["sh", "-c", "while :; do :; done"], { stdio: "ignore" }));

async function silence(node: string): Promise<void> {
  await dev.setSilent(node, true);
  await delay(3_000);
  await dev.setSilent(node, false);
}

const FAULTS: Record<string, (node: string) => Promise<unknown>> = {
  "killed agent": async (node) => signal(await dev.node(node).agentPid(), "SIGKILL"),
  upgrade: async (node) => {
    const agent = await dev.node(node).agentPid();
    await dev.killShim(node);
    await dev.startShim(node);
    signal(agent, "SIGTERM");
  },
  "3 s of silence": silence,
  "3 s of silence with a blocked main loop": async (node) => {
    orderBlock(dev.node(node).stateDir, 13_000);
    // Only beats renew the lease then, and the silence may begin anywhere between two of them.
    await delay(3_000 + Math.random() * 3_000);
    await silence(node);
  },
};

const endMs = performance.now() + Number(values.minutes) * 60_000;
let [faults, outages] = [0, [] as string[]];
for (let round = 0; performance.now() < endMs && outages.length === 0; round += 1)
  for (const [name, fault] of Object.entries(FAULTS)) {
    const node = `n${(round % 3) + 1}`;
    const beganMs = performance.now();
    await fault(node);
    // The loops delay this program too, so a silence may last longer than it should.
    const seconds = ((performance.now() - beganMs) / 1_000).toFixed(1);
    await delay(10_000);
    await until(`${node} to work again`, () => cluster.sh(`on-${node}`, "echo"), 300_000);
    faults += 1;
    outages = await outagesOf(cluster);
    say(`${node}, ${name} (took ${seconds} s): ${outages.join("; ") || "unnoticed"}`);
  }
say(`${faults} faults, ${outages.length} outages`);
process.exitCode = outages.length === 0 ? 0 : 1;
