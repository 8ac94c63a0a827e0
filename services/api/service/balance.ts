/** Handles the API's calls about the balancer, and about what containers and nodes use. */

import type { NatsConnection } from "@nats-io/transport-node";
import type {
  BalancePlan,
  BalanceReport,
  ListStatsRequest,
  MigrationInfo,
  SetBalanceRequest,
  StatsReport,
} from "../../../proto/gen/godwit/v1/api.ts";
import { GodwitError } from "../../../shared/error.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import { MigrationMode } from "../../../proto/gen/godwit/v1/spec.ts";
import { isVerified, type Scheduler } from "../../../scheduler/mod.ts";
import { sight } from "../access/scope.ts";
import { findContainer } from "../find.ts";
import { askForecast, NO_FORECAST } from "../session/forecast.ts";
import { migrationInfo } from "../view/migration.ts";
import { containerStats, nodeStats } from "../view/stats.ts";
import { type Handlers, inCluster, inProject } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

export class BalanceService {
  readonly #scheduler: Scheduler;
  readonly #connection: NatsConnection;
  readonly #nowMs: () => number;

  constructor(scheduler: Scheduler, connection: NatsConnection, nowMs: () => number) {
    this.#connection = connection;
    this.#scheduler = scheduler;
    this.#nowMs = nowMs;
  }

  async status(): Promise<BalanceReport> {
    const view = this.#scheduler.balancing.status();
    const runtime = this.#scheduler.runtime();
    return {
      ...view,
      idleBecause: [...view.idleBecause],
      nodes: [...view.nodes],
      advice: [...view.advice],
      powerRemarks: [...this.#scheduler.power.remarks()],
      moves: view.moves.map((record): MigrationInfo => migrationInfo(record, runtime.migration(record.id))),
    };
  }

  async set(request: SetBalanceRequest): Promise<BalanceReport> {
    if (request.settings === undefined) throw new GodwitError("invalid", "the request has no settings");
    await this.#scheduler.balancing.set(request.settings, request.fields);
    return this.status();
  }

  /** Gives the balancer the forecasts that `move --dry-run` and the plan of a drain show. */
  fetchForecasts(of: "round" | "plan"): Promise<void> {
    return this.#scheduler.balancing.fetchForecasts(async ({ containerId, ...move }) => {
      const [state, mode] = [this.#scheduler.state(), MigrationMode.AUTO];
      const verify = isVerified(state, state.containers[containerId]?.spec, { mode });
      const plan = { ...move, verify, mode, bandwidthBytesPerSecond: 0 };
      // A host that refuses the move reports its obstacle anyway.
      return (await askForecast(this.#connection, containerId, plan).catch(() => NO_FORECAST)).forecast;
    }, of);
  }

  async plan(): Promise<BalancePlan> {
    await this.fetchForecasts("plan");
    const { idleBecause, moves } = this.#scheduler.balancing.plan();
    return { moves: [...moves], idleBecause: [...idleBecause], migrationIds: [] };
  }

  async run(): Promise<BalancePlan> {
    await this.fetchForecasts("plan");
    const { idleBecause, migrationIds, moves } = await this.#scheduler.balancing.run();
    return { moves: [...moves], idleBecause: [...idleBecause], migrationIds: [...migrationIds] };
  }

  async stats(request: ListStatsRequest): Promise<StatsReport> {
    const { balancing } = this.#scheduler;
    const state = this.#scheduler.state();
    const runtime = this.#scheduler.runtime();
    const only =
      request.nameOrId === "" ? undefined : findContainer(state, request.nameOrId, { byPrefix: true });
    const containers = only === undefined ? Object.values(state.containers) : [only];
    const home = only?.allocation?.node;
    const counts = new Map<string, number>();
    for (const { allocation } of only === undefined ? containers : Object.values(state.containers))
      if (allocation !== undefined) counts.set(allocation.node, (counts.get(allocation.node) ?? 0) + 1);
    const sees = sight();
    return {
      atMs: this.#nowMs(),
      containers: containers
        .filter(({ spec }) => sees(projectOfSpec(spec)))
        .map((container) => containerStats(state, container, balancing.usageOf(container.id)))
        .sort((a, b) => (b.cpuMillis ?? -1) - (a.cpuMillis ?? -1) || (a.name < b.name ? -1 : 1)),
      nodes: Object.entries(state.nodes)
        .filter(([name]) => only === undefined || name === home)
        .map(([name, node]) =>
          nodeStats(name, node, counts.get(name) ?? 0, runtime.node(name)?.load, balancing.nodeUsage(name)),
        )
        .sort((a, b) => a.node.localeCompare(b.node, "en", { numeric: true })),
    };
  }
}

export const balanceHandlers = (calls: Calls, balance: BalanceService) =>
  ({
    balanceStatus: [inCluster("view"), calls.unary(() => balance.status())],
    setBalance: [inCluster("hosts"), calls.unary((request) => balance.set(request))],
    planBalance: [inCluster("view"), calls.unary(() => balance.plan())],
    runBalance: [inCluster("hosts"), calls.unary(() => balance.run())],
    listStats: [inProject("view"), calls.unary((request) => balance.stats(request))],
  }) satisfies Handlers;
