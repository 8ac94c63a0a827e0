/** Chooses which containers to move off hot nodes, and where to. Pure functions. */

import type { Container } from "../../../proto/gen/godwit/v1/log.ts";
import {
  MigrationPolicy,
  type BalanceForecast,
  type BalanceSettings,
} from "../../../proto/gen/godwit/v1/spec.ts";
import { formatSeconds } from "../../model/quantity.ts";
import { limitsOf, type Cluster } from "../../state/cluster.ts";
import { hasRoom } from "../../state/capacity.ts";
import { stayCheck, targetRefusals } from "../movable.ts";
import type { ObservedMoves } from "../observed-cluster.ts";
import { PlannedUse } from "../placement/choose-node.ts";
import { coreSecondsOf, MoveHistory, type MoveCost } from "./cost.ts";
import type { HostForecasts } from "./forecasts.ts";
import { loadOf, strainOf, type ContainerLoad, type LoadBook, type NodeLoad } from "./load.ts";
import type { Effect, Simulation } from "./simulate.ts";
import { movesAsGroup } from "../../state/group-move.ts";
import { isAsleep } from "../../state/sleep.ts";

/** Number of the coldest nodes that are considered as targets. */
const TARGETS_LOOKED_AT = 8;
/** Number of hot nodes that are considered for each move that may begin. */
const SOURCES_LOOKED_AT = 4;
/**
 * How far a target may be above the mean after a move, as a part of the threshold: it must not become hot
 * itself.
 */
const TARGET_PART = 0.75;
/** Smallest gain that is considered. Whether a larger gain is worth its move is decided separately. */
const MIN_GAIN = 0.002;
/** A move must still be a gain when the two nodes' loads are off by this many times their likely error. */
const NOISE_TIMES = 3;
/**
 * For this many cool-down periods the balancer does not move a container back to a node that it took it from,
 * because whatever made that node hot may return.
 */
const RETURN_TIMES = 3;
/** Minimum pause for a container after a move or a failed attempt, whatever the cool-down is. */
const MIN_REST_MS = 5_000;

export interface BalanceMove {
  readonly container: Container;
  readonly from: string;
  readonly to: string;
  readonly blackoutBudgetMs: number;
  readonly forecast: BalanceForecast;
}

export interface ChooseInputs {
  readonly cluster: Cluster;
  readonly seen: ObservedMoves;
  readonly book: LoadBook;
  readonly forecasts: HostForecasts;
  readonly simulation: Simulation;
  readonly settings: Readonly<BalanceSettings>;
  readonly nowMs: number;
  /** Nodes to relieve, hottest first, and how long each has been hot. */
  readonly sources: readonly { readonly node: string; readonly hotMs: number }[];
  /** Why a node takes no containers now; undefined when it does. */
  readonly closed: (node: string) => string | undefined;
  /** Running moves of any kind, by node. */
  readonly underWay: ReadonlyMap<string, number>;
  /** Number of moves that may begin now. */
  readonly slots: number;
}

export interface Choice {
  readonly moves: readonly BalanceMove[];
  /** Why the nodes that are still hot are not relieved further. */
  readonly remarks: readonly string[];
}

interface Option {
  readonly container: Container;
  readonly load: ContainerLoad;
  readonly to: NodeLoad;
  readonly effect: Effect;
  readonly cost: MoveCost;
  readonly benefitCoreSeconds: number;
  readonly costCoreSeconds: number;
}

const netOf = ({ benefitCoreSeconds, costCoreSeconds }: Option, gainOverCost: number): number =>
  benefitCoreSeconds - gainOverCost * costCoreSeconds;

/** The smaller one of the container's and the balancer's blackout budgets; 0 when neither is set. */
export const budgetOf = (container: Container, { blackoutBudgetMs }: Readonly<BalanceSettings>): number => {
  const own = container.spec?.blackoutBudgetMs ?? 0;
  return own === 0 || blackoutBudgetMs === 0 ? own || blackoutBudgetMs : Math.min(own, blackoutBudgetMs);
};

class Chooser {
  readonly #inputs: ChooseInputs;
  readonly #planned: PlannedUse;
  readonly #history: MoveHistory;
  readonly #endedAtMs = new Map<string, number>();
  readonly #chosen = new Set<string>();
  readonly #underWay: Map<string, number>;
  readonly #meanStrain: number;

  constructor(inputs: ChooseInputs) {
    const { cluster } = inputs;
    this.#inputs = inputs;
    this.#planned = new PlannedUse(cluster);
    this.#history = new MoveHistory(cluster);
    this.#underWay = new Map(inputs.underWay);
    this.#meanStrain = inputs.simulation.meanStrain();
    for (const id of cluster.index.ended) {
      const migration = cluster.state.migrations[id];
      if (migration !== undefined) this.#endedAtMs.set(migration.containerId, migration.endedAtMs);
    }
  }

  choose(): Choice {
    const { settings, slots, sources } = this.#inputs;
    const moves: BalanceMove[] = [];
    const remarks: string[] = [];
    // Take one move per source in turn, so that a single hot node does not use every slot.
    let open = sources.slice(0, Math.max(1, slots) * SOURCES_LOOKED_AT);
    while (open.length > 0 && moves.length < slots) {
      const next: typeof open = [];
      for (const source of open) {
        if (moves.length >= slots) break;
        if ((this.#underWay.get(source.node) ?? 0) >= settings.parallelPerNode) {
          if (!moves.some(({ from, to }) => from === source.node || to === source.node))
            remarks.push(`${source.node} is at its limit of concurrent moves`);
          continue;
        }
        const found = this.#best(source.node, source.hotMs);
        if (typeof found === "string") remarks.push(found);
        else {
          moves.push(this.#take(source.node, found));
          next.push(source);
        }
      }
      open = next;
    }
    if (slots <= 0) remarks.push("the cluster is at its limit of concurrent moves");
    return { moves, remarks };
  }

  #take(from: string, option: Option): BalanceMove {
    const { simulation, settings } = this.#inputs;
    const { container, load, to } = option;
    const source = simulation.of(from);
    const forecast: BalanceForecast = {
      fromLoad: source === undefined ? 0 : loadOf(source),
      toLoad: loadOf(to),
      cpuMillis: load.cpuMillis,
      memoryBytes: Math.round(load.memoryBytes),
      predictedGain: option.effect.gain,
      blackoutMs: option.cost.blackoutMs,
      totalMs: option.cost.totalMs,
      sentBytes: Math.round(option.cost.sentBytes),
      benefitCoreSeconds: option.benefitCoreSeconds,
      costCoreSeconds: option.costCoreSeconds,
    };
    simulation.move(container, load, from, to.node);
    this.#planned.add(to.node, container);
    this.#chosen.add(container.id);
    for (const node of [from, to.node]) this.#underWay.set(node, (this.#underWay.get(node) ?? 0) + 1);
    return { container, from, to: to.node, blackoutBudgetMs: budgetOf(container, settings), forecast };
  }

  /** The nodes with the least load that may take a container, coldest first. */
  #targets(from: string): NodeLoad[] {
    const { closed, cluster, settings, simulation } = this.#inputs;
    const coldest: NodeLoad[] = [];
    for (const load of simulation.loads) {
      const last = coldest.at(-1);
      if (coldest.length === TARGETS_LOOKED_AT && last !== undefined && strainOf(load) >= strainOf(last))
        continue;
      if (load.node === from || strainOf(load) >= this.#meanStrain) continue;
      if (cluster.state.nodes[load.node]?.schedulable !== true || closed(load.node) !== undefined) continue;
      if ((this.#underWay.get(load.node) ?? 0) >= settings.parallelPerNode) continue;
      coldest.push(load);
      coldest.sort((a, b) => strainOf(a) - strainOf(b) || (a.node < b.node ? -1 : 1));
      if (coldest.length > TARGETS_LOOKED_AT) coldest.pop();
    }
    return coldest;
  }

  /** Returns the most valuable move off the node, or why there is none. */
  #best(from: string, hotMs: number): Option | string {
    const { cluster, settings, simulation } = this.#inputs;
    const source = simulation.of(from);
    if (source === undefined) return `${from} does not report`;
    const targets = this.#targets(from);
    if (targets.length === 0) return `${from} is hot, but no other node can take containers now`;
    const tally = new Map<string, number>();
    const count = (why: string): void => void tally.set(why, (tally.get(why) ?? 0) + 1);
    const options: Option[] = [];
    for (const id of cluster.index.onNode.get(from) ?? []) {
      const container = cluster.state.containers[id];
      if (container === undefined || this.#chosen.has(id)) continue;
      const found = this.#optionsOf(container, source, targets, hotMs);
      if (typeof found === "string") count(found);
      else options.push(...found);
    }
    options.sort(
      (a, b) =>
        netOf(b, settings.gainOverCost) - netOf(a, settings.gainOverCost) ||
        (a.container.id < b.container.id ? -1 : 1),
    );
    const refused = new Set<string>();
    for (const option of options) {
      const why = this.#refusal(option);
      if (why === undefined) return option;
      if (!refused.has(option.container.id)) count(why);
      refused.add(option.container.id);
    }
    const reasons = [...tally]
      .toSorted(([a, x], [b, y]) => y - x || (a < b ? -1 : 1))
      .map(([why, times]) => `${times} ${why}`);
    return reasons.length === 0
      ? `${from} is hot, but has no containers to move`
      : `${from} is hot, but none of its containers can move: ${reasons.join(", ")}`;
  }

  #optionsOf(
    container: Container,
    source: NodeLoad,
    targets: readonly NodeLoad[],
    hotMs: number,
  ): Option[] | string {
    const { book, forecasts, nowMs, settings, simulation } = this.#inputs;
    const load = book.container(container.id);
    const policy = container.spec?.migration;
    if (container.migrationId !== "") return "already moving";
    if (container.removing || container.retiring) return "being removed";
    if (policy === MigrationPolicy.NEVER || policy === MigrationPolicy.COLD) return "never moved live";
    if (load === undefined || load.watchedMs < settings.smoothingMs) return "not measured for long enough";
    if (this.#restsUntilMs(container) > nowMs)
      return `moved (or tried) within the last ${formatSeconds(settings.coolDownMs)}`;
    const cost =
      forecasts.of(container.id, source.node, nowMs)?.cost ??
      this.#history.expect(container.id, load.memoryBytes);
    const budgetMs = budgetOf(container, settings);
    if (budgetMs > 0 && cost.blackoutMs > budgetMs) return "over the blackout budget";
    const stayMs = Math.min(
      Math.max(settings.expectedStayMs, hotMs),
      this.#history.stayMs(container.id) ?? Infinity,
    );
    const options: Option[] = [];
    const left = this.#leftLately(container.id);
    let isUseful = false;
    for (const to of targets) {
      if (left.has(to.node)) continue;
      const effect = simulation.effect(container, load, source, to);
      if (!this.#isEven(effect, Math.hypot(source.noise, to.noise))) continue;
      isUseful = true;
      const benefitCoreSeconds = (effect.relief * stayMs) / 1_000;
      const costCoreSeconds = coreSecondsOf(cost, load.cpuMillis, [strainOf(source), strainOf(to)]);
      const option = { container, load, to, effect, cost, benefitCoreSeconds, costCoreSeconds };
      if (netOf(option, settings.gainOverCost) > 0) options.push(option);
    }
    if (options.length > 0) return options;
    return isUseful ? "not worth the cost of a move" : "would not improve the balance";
  }

  /** Whether the move helps by more than noise and does not make the target the next hot node. */
  #isEven({ gain, gainIfOff, relief, to }: Effect, noise: number): boolean {
    const { threshold } = this.#inputs.settings;
    return (
      relief > 0 &&
      gain >= MIN_GAIN &&
      gainIfOff(noise * NOISE_TIMES) > 0 &&
      strainOf(to) <= this.#meanStrain + threshold * TARGET_PART
    );
  }

  #leftLately(containerId: string): ReadonlySet<string> {
    const { nowMs, settings } = this.#inputs;
    const sinceMs = nowMs - RETURN_TIMES * settings.coolDownMs;
    const moves = this.#history.of(containerId);
    return new Set(
      moves
        .filter(({ balance, switchedAtMs }) => balance !== undefined && switchedAtMs > sinceMs)
        .map(({ from }) => from),
    );
  }

  /**
   * Returns until when the container is left alone after a move or a failed attempt. An epoch above 1 means
   * that the container was placed again after its creation, which counts as a move.
   */
  #restsUntilMs({ allocation, id }: Container): number {
    const placedAtMs = (allocation?.epoch ?? 1) > 1 ? allocation?.placedAtMs : undefined;
    const { coolDownMs } = this.#inputs.settings;
    return Math.max(
      (placedAtMs ?? -Infinity) + coolDownMs,
      (this.#endedAtMs.get(id) ?? -Infinity) + Math.max(coolDownMs, MIN_REST_MS),
    );
  }

  /** Whether more containers of its service are on the target than on its present node. */
  #crowds(container: Container, to: string): boolean {
    const { nodes } = this.#inputs.cluster.state;
    const from = container.allocation?.node ?? "";
    const [source, target] = [nodes[from], nodes[to]];
    const rank = this.#planned.crowds.rankFor(container);
    if (rank === undefined || source === undefined || target === undefined) return false;
    return rank.of(to, target) > rank.of(from, source);
  }

  /** Why the placement filters refuse the move. They cost more than all earlier checks, so they come last. */
  #refusal({ container, to }: Option): string | undefined {
    const { cluster, seen } = this.#inputs;
    if (movesAsGroup(cluster, container)) return "tied to others by a shared volume";
    if (isAsleep(container) || stayCheck(cluster, seen, container, false) !== undefined)
      return "not movable now";
    if (targetRefusals(cluster, seen, container, to.node).length > 0) return "refused by cooler nodes";
    const node = cluster.state.nodes[to.node];
    if (this.#crowds(container, to.node)) return "would join others of its service";
    return node !== undefined && hasRoom(node, this.#planned.of(to.node), limitsOf(container))
      ? undefined
      : "without room on cooler nodes";
  }
}

export const chooseMoves = (inputs: ChooseInputs): Choice => new Chooser(inputs).choose();
