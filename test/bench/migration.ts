/**
 * npm run bench -- migration [--quick] [--sizes 4,128,566] [--rates 0,10] [--rounds N] [--baseline-rounds N]
 *                               [--processes 1,40] [--threads 1,2000] [--connections 1,10000] [--files 10,100000]
 *                               [--pairs 2500] [--services 1,10] [--budget MS] [--only METHODS] [--modes MODES] [--json FILE]
 *                               [--verify]
 *
 * Measures what a client notices while a redis of a given size moves between two hosts, with Godwit and with the
 * tools that one would use without it, in one run on one machine. The pause, or stall, is the longest time that one request
 * waited.
 *
 *   godwit    `godwit move` in mode auto and in mode checkpoint
 *   runc      `runc checkpoint` + `runc restore`, with the dump on a tmpfs that both hosts see
 *   podman    `podman container checkpoint -e --compress zstd` + `restore -i`, with the archive on that tmpfs
 *
 * All of them run on the same two hosts (n1, n2) of one cluster, with the client on n3, one open connection and the
 * same CRIU. The baselines have advantages: their files cross no network, both hosts already have the root file
 * system, the route to their container does not use VXLAN, and their network is set up beforehand.
 *
 *   --quick     sizes 4 and 64, rate 0 and 3 rounds, unless given
 *   --sizes     megabytes of keys
 *   --rates     megabytes a second that a second connection overwrites meanwhile; size 0 has nothing to overwrite
 *   --processes, --threads, --connections, --pairs, --files
 *               measures a Python program in place of redis, with each of these numbers of one kind at a time;
 *               pairs are connections with both ends inside
 *   --services  measures a Debian guest with systemd and that many redis services; it has no baselines, and needs
 *               `deploy/images/build.sh inits`
 *   --rounds    counted moves for each method (10), after one that is not counted
 *   --baseline-rounds
 *               another number for runc and podman, which are compared only by their medians
 *   --budget    blackout budget of Godwit's moves, in ms; counts those that keep it and those that are refused
 *   --verify    verifies Godwit's moves
 *   --only      some of godwit,runc,podman
 *   --modes     some of Godwit's: auto,checkpoint
 *   --json      file for the figures of each move (dist/bench-migration.json, which git ignores)
 *
 * Asserts nothing about time. Tools that are not installed are reported and left out. Exits with 1 if a series
 * has failed; Ctrl-C takes everything down.
 */

import { spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { cpus, release, totalmem } from "node:os";
import { dirname, resolve } from "node:path";
import { parseArgs } from "node:util";

import { AS_IN_PRODUCTION, PREFIX, TestCluster } from "../e2e/cluster.ts";

import type { Baseline, BaselinePlace } from "./baseline.ts";
import { measureBaseline, type BaselineHosts } from "./baseline-series.ts";
import { BenchAddress } from "./bench-address.ts";
import { BenchHost } from "./bench-host.ts";
import { measureGodwit, MODES } from "./godwit-series.ts";
import { loadArgv } from "./place.ts";
import { PodmanBaseline } from "./podman-baseline.ts";
import { budgetsOf, detailsOf, notesOf, stepsOf, summaryOf, tailOf } from "./report.ts";
import { RuncBaseline } from "./runc-baseline.ts";
import { KINDS, type Series, type SeriesPlan, titleOf } from "./series.ts";
import { isGuest, limitMegabytes, workloadOf } from "./workload.ts";
import { printTable } from "./table.ts";

/** After an interrupted measurement, time for it to notice that its cluster is gone, and to end. */
const UNWIND_TIMEOUT_MS = 15_000;
const HOSTS = 3;
const METHODS = ["godwit", "runc", "podman"];

const say = (text: string): void => void process.stdout.write(`${text}\n`);

function numbers(text: string, what: string, least: number): number[] {
  const found = text.split(",").map(Number);
  if (found.some((value) => !Number.isFinite(value) || value < least))
    throw new Error(`--${what} wants numbers from ${least} on, separated by commas, not '${text}'`);
  return found;
}

function readArguments() {
  const { values } = parseArgs({
    options: {
      quick: { type: "boolean", default: false },
      verify: { type: "boolean", default: false },
      sizes: { type: "string" },
      rates: { type: "string" },
      processes: { type: "string" },
      threads: { type: "string" },
      connections: { type: "string" },
      pairs: { type: "string" },
      files: { type: "string" },
      services: { type: "string" },
      rounds: { type: "string" },
      "baseline-rounds": { type: "string" },
      budget: { type: "string", default: "0" },
      only: { type: "string", default: METHODS.join(",") },
      modes: { type: "string", default: MODES.join(",") },
      json: { type: "string", default: resolve(import.meta.dirname, "../../dist/bench-migration.json") },
    },
  });
  const methods = values.only.split(",");
  for (const method of methods)
    if (!METHODS.includes(method))
      throw new Error(`--only wants some of ${METHODS.join(",")}, not '${method}'`);
  const modes = values.modes.split(",").map((mode) => {
    const known = MODES.find((name) => name === mode);
    if (known === undefined) throw new Error(`--modes wants some of ${MODES.join(",")}, not '${mode}'`);
    return known;
  });
  const [rounds = 1] = numbers(values.rounds ?? (values.quick ? "3" : "10"), "rounds", 1);
  const [baselineRounds = 1] = numbers(values["baseline-rounds"] ?? `${rounds}`, "baseline-rounds", 1);
  return {
    verify: values.verify,
    sizes: numbers(values.sizes ?? (values.quick ? "4,64" : "4,128,566"), "sizes", 0),
    rates: numbers(values.rates ?? (values.quick ? "0" : "0,10"), "rates", 0),
    crowds: KINDS.flatMap((kind) =>
      values[kind] === undefined
        ? []
        : numbers(values[kind], kind, 1).map((count) => ({ kind, count: Math.round(count) })),
    ),
    rounds: Math.round(rounds),
    baselineRounds: Math.round(baselineRounds),
    budgetMs: numbers(values.budget, "budget", 0)[0] ?? 0,
    methods: new Set(methods),
    modes,
    json: values.json,
  };
}

/**
 * A folder on a tmpfs that is deleted when it is disposed of. The deletion does not cross mounts, because a
 * dead runc may have left some in the folder.
 */
class SharedFolder implements Disposable {
  readonly path = mkdtempSync("/dev/shm/godwit-bench-");

  [Symbol.dispose](): void {
    const { status, stderr } = spawnSync("rm", ["-rf", "--one-file-system", this.path], { encoding: "utf8" });
    if (status !== 0) process.stderr.write(`bench: ${this.path} stays: ${stderr.trim()}\n`);
  }
}

type Arguments = ReturnType<typeof readArguments>;

function plans({ sizes, rates, crowds, rounds, budgetMs }: Arguments): SeriesPlan[] {
  return sizes.flatMap((sizeMegabytes) =>
    (sizeMegabytes === 0 ? [0] : rates).flatMap((writeMegabytesPerSecond) =>
      (crowds.length > 0 ? crowds : [undefined]).map((crowd) => ({
        ...{ sizeMegabytes, writeMegabytesPerSecond, crowd, rounds, budgetMs },
        warmups: 1,
      })),
    ),
  );
}

/**
 * Measures all series, and passes each to `add` as soon as it is complete, so that an interrupted run keeps
 * its results.
 */
async function measure(
  cluster: TestCluster,
  sharedDir: string,
  options: Arguments,
  add: (series: Series) => void,
  signal: AbortSignal,
): Promise<void> {
  const { dataDir } = cluster.dev;
  const enter = (name: string): BenchHost =>
    new BenchHost({
      name,
      underlayAddress: cluster.dev.node(name).underlayAddress,
      dataDir,
      toolsDir: `${PREFIX}/tools/bin`,
    });
  await using first = enter("n1");
  await using second = enter("n2");
  await using clientHost = enter("n3");
  const address = new BenchAddress(clientHost);
  const hosts: BaselineHosts = {
    ...{ first, second, address },
    clientArgv: loadArgv(dataDir, "n3", address.address),
  };
  const leftOut = new Set<string>(METHODS.filter((method) => !options.methods.has(method)));
  for (const [at, plan] of plans(options).entries()) {
    const what = titleOf(plan);
    if (options.methods.has("godwit")) {
      signal.throwIfAborted();
      const series = await measureGodwit(cluster, plan, options.modes, (text) => say(`${what}: ${text}`));
      series.forEach(add);
    }
    if (isGuest(plan)) continue;
    const place: BaselinePlace = { ...workloadOf(plan), sharedDir: `${sharedDir}/${at}`, address };
    mkdirSync(place.sharedDir);
    for (const baseline of [new RuncBaseline(place), new PodmanBaseline(place)]) {
      signal.throwIfAborted();
      if (leftOut.has(baseline.name)) continue;
      const why = await readyOrWhy(baseline, [first, second], at === 0);
      if (why !== undefined) {
        leftOut.add(baseline.name);
        say(`Left out: ${baseline.name}: ${why}`);
        continue;
      }
      say(`${what}: ${baseline.name} …`);
      const series = await measureBaseline(baseline, hosts, { ...plan, rounds: options.baselineRounds });
      add(series);
      // Leftovers of the baseline would disturb its next series, and it is not safe to remove
      // them by force.
      if (series.note !== "") {
        leftOut.add(baseline.name);
        say(`Left out from here on: ${baseline.name}: ${series.note}`);
      }
    }
  }
}

async function readyOrWhy(
  baseline: Baseline,
  hosts: readonly [BenchHost, BenchHost],
  isFirst: boolean,
): Promise<string | undefined> {
  try {
    const missing = await baseline.missing(hosts[0]);
    if (missing !== undefined) return missing;
    await baseline.prepare(hosts);
    if (isFirst) say(`Baseline: ${await baseline.describe(hosts[0])}`);
    return undefined;
  } catch (error) {
    return error instanceof Error ? error.message : String(error);
  }
}

async function untilInterrupted(signal: AbortSignal): Promise<never> {
  return await new Promise((_, reject) => {
    const stop = (): void => reject(signal.reason as Error);
    if (signal.aborted) stop();
    else signal.addEventListener("abort", stop, { once: true });
  });
}

async function bench(options: Arguments, add: (series: Series) => void, signal: AbortSignal): Promise<void> {
  let work: Promise<void> = Promise.resolve();
  const interrupted = untilInterrupted(signal);
  interrupted.catch(() => undefined); // the race below reports it
  using shared = new SharedFolder();
  try {
    say("Starting a cluster of three hosts on this machine …");
    // Two of the three hosts hold the largest container in turn, and the third holds none. So each host may
    // report enough memory for it, although they share this machine's.
    const largest = Math.max(...plans(options).map(limitMegabytes)) * 2 ** 20;
    await using cluster = await TestCluster.start(HOSTS, {
      ...AS_IN_PRODUCTION,
      verifyMoves: options.verify,
      ...(largest > totalmem() / HOSTS && { memoryBytes: largest }),
    });
    work = measure(cluster, shared.path, options, add, signal);
    await Promise.race([work, interrupted]);
  } finally {
    // The cluster is down, with everything that the measurement started, so the measurement must end soon.
    let patience: NodeJS.Timeout | undefined;
    const enough = new Promise((resolve) => (patience = setTimeout(resolve, UNWIND_TIMEOUT_MS)));
    await Promise.race([work.catch(() => undefined), enough]);
    clearTimeout(patience);
  }
}

function argumentsOrExit(): Arguments {
  try {
    return readArguments();
  } catch (error) {
    process.stderr.write(`bench: ${error instanceof Error ? error.message : String(error)}\n`);
    process.exit(2);
  }
}

const options = argumentsOrExit();
const all: Series[] = [];
const startedAt = new Date();
const controller = new AbortController();
for (const name of ["SIGINT", "SIGTERM", "SIGHUP"] as const)
  process.on(name, () => controller.abort(new Error(`interrupted by ${name}`)));
try {
  await bench(
    options,
    (series) => {
      // A series that failed because everything was taken down says nothing about its method.
      if (!controller.signal.aborted) all.push(series);
      else if (series.samples.length > 0) all.push({ ...series, note: "interrupted" });
    },
    controller.signal,
  );
} catch (error) {
  process.stderr.write(`bench: ${error instanceof Error ? error.message : String(error)}\n`);
  process.exitCode = 1;
}
if (all.length > 0) {
  const [cpu] = cpus();
  const machine = { kernel: release(), cpus: cpus().length, cpuModel: cpu?.model, memoryBytes: totalmem() };
  const { sizes, rates, crowds, rounds } = options;
  const document = { startedAt, machine, sizes, rates, crowds, rounds, series: all };
  printTable(all.map(summaryOf));
  printTable(all.map((series) => detailsOf(series, all)));
  say("The pause is the client's longest request. The other figures are the mover's own.");
  printTable(stepsOf(all));
  say("Steps of Godwit's blackouts in ms: the median, and in brackets the move with the longest stall.");
  for (const line of all.flatMap(tailOf)) say(line);
  for (const line of budgetsOf(all)) say(line);
  for (const note of notesOf(all)) say(`Note: ${note}`);
  mkdirSync(dirname(resolve(options.json)), { recursive: true });
  writeFileSync(options.json, `${JSON.stringify(document, undefined, 2)}\n`);
  say(`Figures of each move: ${resolve(options.json)}`);
}
if (all.some(({ note, samples }) => note !== "" || samples.length === 0)) process.exitCode = 1;
process.exit();
