/** The balancer: its view of the cluster, its plan and its settings. */

import { GodwitError } from "../../../shared/error.ts";
import type { ObservedAllocation } from "../../../proto/gen/godwit/v1/agent.ts";
import type { BalanceNode } from "../../../proto/gen/godwit/v1/api.ts";
import type { Migration, Node } from "../../../proto/gen/godwit/v1/log.ts";
import type { BalanceSettings, BalanceAdvice, MigrationForecast } from "../../../proto/gen/godwit/v1/spec.ts";
import { balanceFault, mergedSettings } from "../../model/balance-settings.ts";
import { checkedForecast } from "../../model/forecast-check.ts";
import { adviceOf, frozenBecause, questionsOf } from "../../plan/balance/balancer.ts";
import type { ContainerLoad, NodeUsage } from "../../plan/balance/load.ts";
import { missesInARow, settlingNodes } from "../../plan/balance/measure.ts";
import { nodeLoadOf, strainOf } from "../../plan/balance/node-load.ts";
import { exclusionOf } from "../../plan/balance/simulate.ts";
import { command } from "../../state/command.ts";
import { observedOn } from "../../plan/observed-cluster.ts";
import { type LeaderReports, Operations } from "../operations.ts";
import { balanceSettingsOf } from "../../state/rules/balancing.ts";
import { isPowerSetting, powerSettingsOf } from "../../model/power-settings.ts";

const MOVES_SHOWN = 20;
/** Largest number of moves in one run; the settings allow no more. */
const MAX_AT_ONCE = 1_000;
const FORECAST_PASSES = 2;
const NOT_LEADING = "this scheduler is not the leader, and only the leader balances";

/** Returns the id of one of the moves that a request starts. A retry of the request gets the same ids. */
const idWithin = (request: string, number: number): string =>
  BigInt.asUintN(64, BigInt(`0x${request}`) + BigInt(number))
    .toString(16)
    .padStart(16, "0");

export interface BalanceView {
  readonly settings: Readonly<BalanceSettings>;
  /** Why the balancer paused itself; empty while it is not paused. */
  readonly pausedReason: string;
  readonly pausedAtMs: number;
  /** Why the balancer moves nothing, or nothing more, now. */
  readonly idleBecause: readonly string[];
  /** Load of the hottest node minus the mean load, as a share of a node (0 to 1). */
  readonly imbalance: number;
  readonly meanLoad: number;
  /** Sorted by load, hottest first. */
  readonly nodes: readonly BalanceNode[];
  readonly advice: readonly BalanceAdvice[];
  readonly advisedAtMs: number;
  /** Moves made by the balancer, newest first. */
  readonly moves: readonly Migration[];
  readonly missesInARow: number;
}

export interface BalanceProposal {
  readonly moves: readonly BalanceAdvice[];
  /** Why there are no more moves. */
  readonly idleBecause: readonly string[];
}

/** Asks a container's host what its move would cost. Resolves with undefined if it does not say. */
export type AskForecast = (move: {
  readonly containerId: string;
  readonly from: string;
  readonly to: string;
  readonly blackoutBudgetMs: number;
}) => Promise<MigrationForecast | undefined>;

export class BalanceOperations extends Operations {
  status(): BalanceView {
    const { cluster, nowMs } = this.context;
    const { balancing } = cluster.state;
    const settings = balanceSettingsOf(cluster.state);
    const nodes = this.#nodes(settings, nowMs());
    const counted = nodes.filter(({ remark }) => remark === "" || remark === SETTLES || remark === CORDONED);
    const cores = (name: string): number => cluster.state.nodes[name]?.info?.cpuMillis ?? 0;
    const total = counted.reduce((sum, { node }) => sum + cores(node), 0);
    const meanLoad =
      counted.reduce((sum, { load, node }) => sum + load * cores(node), 0) / Math.max(1, total);
    const reports = this.context.reports();
    return {
      settings: structuredClone(settings),
      pausedReason: balancing?.pausedReason ?? "",
      pausedAtMs: balancing?.pausedAtMs ?? 0,
      idleBecause: reports === undefined ? [NOT_LEADING] : [...reports.balancer.remarks],
      imbalance: Math.max(0, ...counted.map(({ load }) => load - meanLoad)),
      meanLoad,
      nodes,
      advice: structuredClone(balancing?.advice ?? []),
      advisedAtMs: balancing?.advisedAtMs ?? 0,
      moves: this.#moves(),
      missesInARow: missesInARow(cluster).length,
    };
  }

  #moves(): Migration[] {
    const { index, state } = this.cluster;
    return [...index.ended, ...index.moving]
      .flatMap((id) => state.migrations[id] ?? [])
      .filter(({ balance }) => balance !== undefined)
      .slice(-MOVES_SHOWN)
      .reverse();
  }

  #nodes(settings: Readonly<BalanceSettings>, nowMs: number): BalanceNode[] {
    const { cluster } = this;
    const settling = settlingNodes(cluster, settings, nowMs);
    return Object.entries(cluster.state.nodes)
      .map(([name, node]) => this.#node(name, node, settling, nowMs))
      .sort((a, b) => b.load - a.load || (a.node < b.node ? -1 : 1));
  }

  #node(name: string, node: Node, settling: ReadonlySet<string>, nowMs: number): BalanceNode {
    const balancer = this.context.reports()?.balancer;
    const usage = balancer?.book.node(name);
    const load = usage === undefined || node.info === undefined ? undefined : nodeLoadOf(node.info, usage);
    const isSilent = balancer?.book.isSilent(name, nowMs) ?? true;
    return {
      node: name,
      load: load === undefined ? 0 : strainOf(load),
      cpu: load?.cpu ?? 0,
      memory: load?.memory ?? 0,
      ...(load?.pressure === undefined
        ? {}
        : { cpuPressure: load.pressure.cpu, memoryPressure: load.pressure.memory, diskWaiting: load.disk }),
      hotRounds: balancer?.hot.get(name)?.rounds ?? 0,
      remark:
        exclusionOf(node) ??
        (isSilent ? "does not report" : undefined) ??
        (node.schedulable ? undefined : CORDONED) ??
        (settling.has(name) ? SETTLES : ""),
    };
  }

  /** Sets the named fields and keeps the others. Ends a pause. */
  async set(settings: BalanceSettings, fields: readonly string[]): Promise<void> {
    const { cluster } = this;
    if (fields.length === 0) throw new GodwitError("invalid", "no balancer setting given");
    const merged = mergedSettings(balanceSettingsOf(cluster.state), settings, fields);
    const fault =
      merged === undefined ? `unknown balancer setting: ${fields.join(", ")}` : balanceFault(merged);
    if (fault !== undefined) throw new GodwitError("invalid", fault);
    const isOfPower = fields.some(isPowerSetting);
    const whole = isOfPower && merged !== undefined ? { ...merged, ...powerSettingsOf(merged) } : merged;
    await this.propose(command("balanceSet", { settings: whole }));
  }

  /**
   * Fetches the forecasts that the next round waits for, or those that `plan` and `run` would lack now. Once this has
   * been called for a round, it must be called regularly, because later rounds wait for forecasts too.
   */
  async fetchForecasts(ask: AskForecast, of: "round" | "plan"): Promise<void> {
    const { nowMs, reports } = this.context;
    const balancer = reports()?.balancer;
    // A forecast may change the plan.
    for (let pass = 0; balancer !== undefined && pass < FORECAST_PASSES; pass += 1) {
      const questions = of === "plan" ? this.#choice().moves.flatMap(questionsOf) : balancer.takeQuestions();
      const unknown = questions.filter((question) => balancer.lacksForecast(question, nowMs()));
      if (unknown.length === 0) return;
      await Promise.all(
        unknown.map(async ({ blackoutBudgetMs, container: { id }, from, to }) => {
          const forecast = await ask({ containerId: id, from, to, blackoutBudgetMs });
          balancer.forecasts.note(id, from, forecast && checkedForecast(forecast), nowMs());
        }),
      );
    }
  }

  /** Returns the moves that the balancer would start now, without waiting for an imbalance to last. */
  plan(): BalanceProposal {
    const { moves, remarks } = this.#choice();
    return { moves: moves.map(adviceOf), idleBecause: [...remarks] };
  }

  /** Starts the moves that `plan` returns; `migrationIds` are in the same order. */
  async run(): Promise<BalanceProposal & { readonly migrationIds: readonly string[] }> {
    const { append, cluster, newId, nowMs } = this.context;
    const request = this.context.takeRequestId();
    const before = request === undefined ? [] : this.#begunBy(request);
    if (before.length > 0)
      return {
        moves: before.map(({ containerId, containerName, from, to, balance }) => ({
          containerId,
          container: containerName,
          from,
          to,
          forecast: balance,
        })),
        migrationIds: before.map(({ id }) => id),
        idleBecause: [],
      };
    const frozen = frozenBecause(balanceSettingsOf(cluster.state), nowMs());
    if (frozen !== undefined) throw new GodwitError("refused", `balancing is frozen: ${frozen}`);
    const choice = this.#choice();
    let number = 0;
    const nextId = request === undefined ? newId : () => idWithin(request, number++);
    const starts = this.#reports.balancer.startNow(cluster, choice, nextId);
    // Each start is a command of its own, because the log may already contain some of them when a request is
    // repeated.
    const outcomes = await Promise.all(
      starts.map(({ command: start, id }) =>
        append(request === undefined ? start : { ...start, requestId: id }),
      ),
    );
    // Leaves out moves that have become impossible since they were planned; the answer says why.
    const begun = starts.map(
      ({ id }, at) => outcomes[at] === undefined && cluster.state.migrations[id] !== undefined,
    );
    return {
      moves: choice.moves.map(adviceOf).filter((_, at) => begun[at] === true),
      migrationIds: starts.map(({ id }) => id).filter((_, at) => begun[at] === true),
      idleBecause: [...outcomes.flatMap((outcome) => outcome?.message ?? []), ...choice.remarks],
    };
  }

  /** Finds the moves that an earlier attempt of the same request has started. */
  #begunBy(request: string): Migration[] {
    const { migrations } = this.cluster.state;
    return Array.from({ length: MAX_AT_ONCE }, (_, at) => migrations[idWithin(request, at)]).filter(
      (one) => one !== undefined,
    );
  }

  get #reports(): LeaderReports {
    const reports = this.context.reports();
    if (reports === undefined) throw new GodwitError("unavailable", NOT_LEADING);
    return reports;
  }

  #choice(): ReturnType<LeaderReports["balancer"]["plan"]> {
    const { cluster, nowMs } = this.context;
    const reports = this.#reports;
    return reports.balancer.plan({
      cluster,
      seen: reports,
      nowMs: nowMs(),
    });
  }

  /** Resource use of a container as its node last reported it; undefined when it has not been reported. */
  usageOf(
    containerId: string,
  ): { readonly observed: ObservedAllocation; readonly load: ContainerLoad | undefined } | undefined {
    const reports = this.context.reports();
    const allocation = this.cluster.state.containers[containerId]?.allocation;
    const observed = observedOn(reports?.nodes.get(allocation?.node ?? ""), containerId);
    if (observed === undefined || observed.epoch !== allocation?.epoch) return undefined;
    return { observed, load: reports?.balancer.book.container(containerId) };
  }

  nodeUsage(name: string): NodeUsage | undefined {
    return this.context.reports()?.balancer.book.node(name);
  }
}

const SETTLES = "waits until its last move has settled";
const CORDONED = "cordoned";
