/** Runs one scenario with one method of balancing, and measures what the clients get. */

import { setTimeout as delay } from "node:timers/promises";

import type { BalanceReport, ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { connect, type Godwit } from "../../../services/client/mod.ts";
import type { TestCluster } from "../../e2e/cluster.ts";
import { Random } from "../../sim/random.ts";
import { failuresOf, p99Of, type Sample } from "./clients.ts";
import { EVICT_EVERY_SECONDS, planEvictions } from "./descheduler.ts";
import type { Scenario } from "./scenarios.ts";
import { Stage } from "./stage.ts";

export const METHODS = ["auto", "evict", "none"] as const;
export type Method = (typeof METHODS)[number];

/** The quiet value, and each later value that is compared with it, is taken over this time. */
const WINDOW_MS = 8_000;
/** Clients count as well served while their 99th percentile is within this factor of the quiet one. */
const WELL = 1.5;
/** A request takes 4 ms. With a quiet value above this, the machine has other work, and no comparison with it means anything. */
export const MAX_QUIET_MS = 40;
const QUIET_TRIES = 3;
/** Evicting is given up when the goal of a minute is missed. */
const EVICT_SECONDS = 60;

export interface Result {
  readonly quietMs: number;
  /** The 99th percentile from the start of the trouble on, and in the last window. */
  readonly overallMs: number;
  readonly lastMs: number;
  /** When the last stretch of good windows began: 0 if all were good, and undefined if the last one was not. */
  readonly backSeconds: number | undefined;
  readonly seconds: number;
  /** Live moves, or evictions. */
  readonly moves: number;
  /** The number of containers on each host at the end. */
  readonly placed: readonly number[];
  readonly kills: number;
  readonly failed: number;
}

/** Nothing but the kernel ends these containers, apart from evictions, which remove them. */
const wasKilled = ({ memoryKills, restarts, state }: ContainerInfo): boolean =>
  memoryKills !== undefined || restarts > 0 || state === "exited" || state === "failed";

const percent = (share: number): string => `${(100 * share).toFixed(0)}%`;

/** Describes the balancer's state in lines, of which the trace prints those that are new. */
const linesOf = ({ idleBecause, moves }: BalanceReport, sinceMs: number): string[] => [
  ...idleBecause.map((remark) => remark.replace(/ \(the hottest .*/, "")),
  ...moves
    .filter(({ startedAtMs }) => startedAtMs >= sinceMs)
    .map(({ balance, balanceOutcome, container, endedAtMs, error, figures, from, to }) => {
      const move = `${container} ${from} → ${to}`;
      if (balanceOutcome?.remark === "")
        return `${move} gained ${percent(balanceOutcome.actualGain)} of ${percent(balance?.predictedGain ?? 0)}`;
      if (endedAtMs > 0)
        return `${move} ${error || `is done, with a blackout of ${figures?.blackoutMs.toFixed(0)} ms`}`;
      return `${move} begins for ${balance?.cause}: saves ${balance?.benefitCoreSeconds.toFixed(1)} s, costs ${balance?.costCoreSeconds.toFixed(1)} s`;
    }),
];

/** Evicts in the background, so that the measuring goes on meanwhile. */
class Evictor {
  count = 0;
  work: Promise<void> = Promise.resolve();
  isBusy = false;
  readonly #random = new Random(1);

  start(api: Godwit, stage: Stage, trace: (line: string) => void): void {
    if (this.isBusy) return;
    this.isBusy = true;
    this.work = (async () => {
      for (const { from, name, to } of planEvictions(await api.listStats(), this.#random)) {
        trace(`${name} is evicted from ${from} and restarted on ${to}`);
        this.count += 1;
        await stage.restart(name, to);
      }
      this.isBusy = false;
    })();
    // Whoever awaits the work gets the error. Until then, no further eviction starts.
    this.work.catch(() => undefined);
  }
}

export async function runScenario(
  cluster: TestCluster,
  scenario: Scenario,
  method: Method,
  print: (line: string) => void,
): Promise<Result> {
  using api = await connect({ address: cluster.target });
  await using stage = new Stage(cluster);
  const switchOn = (): Promise<string> =>
    cluster.must("balance", "set", "--policy", method === "auto" ? "auto" : "off");
  await cluster.must("balance", "set", "--policy", "off");
  await scenario.prepare(stage);
  const sinceMs = Date.now();
  if (scenario.startsBlind !== true) await switchOn();
  // The disk may still be writing what the start of the containers has left.
  let quietMs = Infinity;
  for (let tries = 0; tries < QUIET_TRIES && quietMs > MAX_QUIET_MS; tries += 1) {
    await stage.clients.take();
    await delay(WINDOW_MS);
    quietMs = p99Of(await stage.clients.take());
  }
  if (scenario.startsBlind === true) await switchOn();

  const beganMs = Date.now();
  const trace = (line: string): void =>
    print(`${((Date.now() - beganMs) / 1_000).toFixed(0).padStart(4)} s  ${line}`);
  const mostSeconds = {
    auto: scenario.mostSeconds,
    evict: Math.min(scenario.mostSeconds, EVICT_SECONDS),
    none: scenario.clearSeconds,
  }[method];
  const samples: Sample[] = [];
  const evictor = new Evictor();
  const killed = new Set<string>();
  let told: string[] = [];
  let [moves, lastMs, second] = [0, Number.NaN, 0];
  let backSeconds: number | undefined;
  while (second < mostSeconds && killed.size === 0) {
    await scenario.at(second, stage);
    second += 1;
    await delay(Math.max(0, beganMs + second * 1_000 - Date.now()));
    if (method === "evict" && second % EVICT_EVERY_SECONDS === 0 && second < mostSeconds)
      evictor.start(api, stage, trace);
    const [status, { containers }] = await Promise.all([api.balanceStatus(), api.listContainers()]);
    samples.push(...(await stage.clients.take()));
    const fromMs = Date.now() - WINDOW_MS;
    const window = samples.filter(({ atMs }) => atMs >= fromMs);
    lastMs = p99Of(window);

    for (const { spec } of containers.filter(wasKilled)) killed.add(spec?.name ?? "");
    for (const name of killed) trace(`${name} was killed for memory`);
    const lines = method === "auto" ? linesOf(status, sinceMs) : [];
    for (const line of lines) if (!told.includes(line)) trace(line);
    told = lines;
    const loads = status.nodes
      .map(
        ({ cpu, cpuPressure = 0, diskWaiting = 0, memory, node }) =>
          `${node} ${[cpu, cpuPressure, memory, diskWaiting].map((share) => (100 * share).toFixed(0)).join("/")}`,
      )
      .sort();
    if (second % 5 === 0)
      trace(`[99 % within ${lastMs.toFixed(1)} ms, quiet ${quietMs.toFixed(1)} ms; ${loads.join(", ")}]`);

    const own = status.moves.filter(({ startedAtMs }) => startedAtMs >= sinceMs);
    moves = own.length + evictor.count;
    if (fromMs < beganMs) continue;
    const isWell =
      quietMs <= MAX_QUIET_MS && lastMs <= WELL * quietMs && failuresOf(window) === 0 && killed.size === 0;
    backSeconds = isWell ? (backSeconds ?? Math.round((fromMs - beganMs) / 1_000)) : undefined;
    const isAtRest = !evictor.isBusy && own.every(({ endedAtMs }) => endedAtMs > 0);
    if (isWell && isAtRest && second >= scenario.leastSeconds) break;
  }
  await evictor.work;
  const { containers } = await api.listContainers();
  return {
    quietMs,
    overallMs: p99Of(samples),
    lastMs,
    backSeconds,
    seconds: second,
    moves,
    placed: cluster.dev.nodes.map(({ name }) => containers.filter(({ node }) => node === name).length),
    kills: killed.size,
    failed: failuresOf(samples),
  };
}
