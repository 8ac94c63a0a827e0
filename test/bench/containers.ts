/**
 * npm run bench -- containers [--idle 300] [--rounds 9] [--json FILE]
 *
 * Measures what containers cost on one host, beside podman with its default network. Both are driven by their command
 * lines. Asserts nothing.
 */

import { mkdtempDisposableSync, readFileSync, writeFileSync } from "node:fs";
import { parseArgs } from "node:util";

import { AS_IN_PRODUCTION, type MoveRow, PREFIX, TestCluster, until } from "../e2e/cluster.ts";
import { PYTHON_IMAGE } from "../e2e/workload-program.ts";
import type { HostAnswer } from "./bench-host.ts";
import { type Engine, enginesOf, firstOutputMs, hostForEngines } from "./engines.ts";
import { median } from "./statistics.ts";
import { usedMebibytes } from "./memory-use.ts";
import { printTable } from "./table.ts";

const WORK = ["python3", "-c", readFileSync(`${import.meta.dirname}/overhead.py`, "utf8")];

const { values } = parseArgs({
  options: {
    idle: { type: "string", default: "300" },
    rounds: { type: "string", default: "9" },
    json: { type: "string" },
  },
});
const [idle, rounds] = [Number(values.idle), Number(values.rounds)];

const figures: Record<string, Record<string, number>> = {};
function note(what: string, engine: string, value: number): void {
  (figures[what] ??= {})[engine] = Number(value.toFixed(1));
  process.stderr.write(`${engine}: ${what}: ${value.toFixed(1)}\n`);
}

async function repeated<T>(measure: (round: number) => Promise<T>): Promise<T[]> {
  const results: T[] = [];
  for (let round = 0; round < rounds; round += 1) results.push(await measure(round));
  return results;
}

async function measureIdle(engine: Engine): Promise<void> {
  const names = Array.from({ length: idle }, (_, at) => `idle${at}`);
  const before = await usedMebibytes();
  const begunMs = performance.now();
  for (const name of names) await engine.run(name, "sleep", "9999");
  note(
    `${idle} idle containers: started per second, one by one`,
    engine.name,
    idle / ((performance.now() - begunMs) / 1000),
  );
  note(`${idle} idle containers: MiB each`, engine.name, ((await usedMebibytes()) - before) / idle);
  note(
    `${idle} idle containers: ps, ms`,
    engine.name,
    median(await repeated(async () => (await engine.command("ps")).elapsedMs)),
  );
  await engine.remove(...names);
}

/** Runs inside and outside in turns, and compares the best times, which other work has disturbed least. */
async function measureOverhead(engine: Engine, outside: () => Promise<HostAnswer>): Promise<void> {
  await engine.run("worker", "sleep", "9999");
  const timesOf = ({ stdout }: HostAnswer): Record<string, number> =>
    JSON.parse(stdout) as Record<string, number>;
  const pairs = await repeated(async () => ({
    inside: timesOf(await engine.exec("worker", ...WORK)),
    outside: timesOf(await outside()),
  }));
  for (const kind of Object.keys(pairs[0]?.inside ?? {})) {
    const best = (where: "inside" | "outside"): number =>
      Math.min(...pairs.map((pair) => pair[where][kind] ?? Number.NaN));
    note(`overhead, ${kind}, %`, engine.name, (best("inside") / best("outside") - 1) * 100);
  }
  await engine.remove("worker");
}

async function measureGuest(cluster: TestCluster): Promise<void> {
  await cluster.must("image", "import", "debian", `${PREFIX}/images/init-systemd.tar`);
  await cluster.must("run", "--node", "n1", "--system", "server", "debian");
  const booted = (): Promise<string> =>
    until("the boot", () => cluster.sh("server", "systemctl is-system-running --wait"));
  await booted();
  const boots = await repeated(async () => {
    await cluster.must("stop", "server");
    const begunMs = performance.now();
    await cluster.must("start", "server");
    await booted();
    return performance.now() - begunMs;
  });
  note("idle server with systemd: boot, ms", "godwit", median(boots));
  const moves = await repeated(() => cluster.json<MoveRow>("move", "server"));
  note("idle server with systemd: blackout, ms", "godwit", median(moves.map(({ blackoutMs }) => blackoutMs)));
  await cluster.must("rm", "-f", "server");
}

using shared = mkdtempDisposableSync("/dev/shm/godwit-bench-");
await using cluster = await TestCluster.start(2, { ...AS_IN_PRODUCTION, lxcfs: true });
await using host = hostForEngines(cluster);
const root = `${host.scratch}/python`;
await host.must(["mkdir", root]);
await host.must(["tar", "-xf", PYTHON_IMAGE, "-C", root]);
const engines = await enginesOf(cluster, host, shared.path);
for (const engine of engines) {
  note("start to first output, ms", engine.name, median(await repeated(() => firstOutputMs(engine))));
  // The host's own network namespace has firewall rules that a container's lacks.
  await measureOverhead(engine, () =>
    host.must(["unshare", "--net", "sh", "-c", 'ip link set lo up; chroot "$@"', "-", root, ...WORK]),
  );
}
await measureGuest(cluster);
for (const engine of engines) await measureIdle(engine);

printTable(Object.entries(figures).map(([measured, byEngine]) => ({ measured, ...byEngine })));
if (values.json !== undefined) writeFileSync(values.json, `${JSON.stringify(figures, undefined, 2)}\n`);
