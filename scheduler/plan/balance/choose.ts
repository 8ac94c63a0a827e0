/** Chooses which containers to move off nodes that are hot, full or run out of memory, and where to. Pure functions. */

import type { Container } from "../../../proto/gen/godwit/v1/log.ts";
import {
  MigrationPolicy,
  type BalanceForecast,
  type BalanceSettings,
} from "../../../proto/gen/godwit/v1/spec.ts";
import { formatSeconds } from "../../model/quantity.ts";
import { byName, limitsOf, type Cluster } from "../../state/cluster.ts";
import { hasRoom } from "../../state/capacity.ts";
import { stayCheck, targetRefusals } from "../movable.ts";
import type { ObservedMoves } from "../observed-cluster.ts";
import { PlannedUse } from "../placement/choose-node.ts";
import { jointCost, MoveHistory } from "./cost.ts";
import type { HostForecasts } from "./forecasts.ts";
import type { Heat } from "./heat.ts";
import { jointLoad, type LoadBook } from "./load.ts";
import { strainOf, type NodeLoad } from "./node-load.ts";
import { forecastOf, optionsOf, type Candidate, type Member, type Option } from "./option.ts";
import { leadMsOf, memoryLastsMs, OUT_OF_MEMORY, rankRescues } from "./rescue.ts";
import { CPU_SHARE, isFull, Shares } from "./shares.ts";
import type { Simulation } from "./simulate.ts";
import { MIN_WAITING, waitingOf } from "./waiting.ts";
import { movesAsGroup } from "../../state/group-move.ts";
import { staysStopped } from "../../state/conditions.ts";
import { sharersOf } from "../../state/sharing.ts";
import { isAsleep } from "../../state/sleep.ts";
import { takesReplicaRoom } from "../../state/replica-room.ts";

/** Number of the coldest nodes that are considered as targets. */
const TARGETS_LOOKED_AT = 8;
/** Number of hot nodes that are considered for each move that may begin. */
const SOURCES_LOOKED_AT = 4;
/**
 * For this many cool-down periods the balancer does not move a container back to a node that it took it from,
 * because whatever made that node hot may return.
 */
const RETURN_TIMES = 3;
/** Minimum pause for a container after a move or a failed attempt, whatever the cool-down is. */
const MIN_REST_MS = 5_000;
/** A container that gained little CPU from a move for a higher share gets no other such move for this long. */
const SATED_MS = 86_400_000;

/** The goal of a move: less waiting, not running out of memory, or a higher CPU share (see shares.ts). */
type Aim = "relief" | "rescue" | "share";

/** The order of targets for each aim, the lowest first. */
const RANKS: Readonly<Record<Aim, (load: NodeLoad) => number>> = {
  // Adding CPU and disk load prefers the idler of two nodes with the same strain.
  relief: (load) => strainOf(load) + load.cpu + load.disk,
  rescue: (load) => load.comingBytes - Math.min(load.spareBytes, (1 - load.memory) * load.memoryBytes),
  share: (load) => -load.topShare,
};

export interface BalanceMove {
  readonly container: Container;
  /** The container, and those that run and share volumes with it. */
  readonly members: readonly Container[];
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
  /** Nodes to relieve, the most urgent first. */
  readonly sources: readonly Source[];
  /** The loads of earlier rounds. Without them, the present loads are taken to last. */
  readonly heat: Heat | undefined;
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
  /** Sources for which no move was found. */
  readonly stuck?: readonly string[];
}

/** A node that containers should leave. */
export interface Source {
  readonly node: string;
  /** False for a node that is a source only because its CPUs are full and shares are higher elsewhere. */
  readonly isHot: boolean;
  /** How long it has been hot. */
  readonly hotMs: number;
  /** Whether its memory will run out if its containers go on growing. */
  readonly isEndangered: boolean;
}

/** The smaller one of the container's and the balancer's blackout budgets; 0 when neither is set. */
export const budgetOf = (container: Container, { blackoutBudgetMs }: Readonly<BalanceSettings>): number => {
  const own = container.spec?.blackoutBudgetMs ?? 0;
  return own === 0 || blackoutBudgetMs === 0 ? own || blackoutBudgetMs : Math.min(own, blackoutBudgetMs);
};

/** Returns the `most` nodes of the lowest rank among those that `takes` accepts, without sorting all of them. */
const lowest = (
  loads: Iterable<NodeLoad>,
  most: number,
  rankOf: (load: NodeLoad) => number,
  takes: (node: string) => boolean,
): NodeLoad[] => {
  const found: { readonly load: NodeLoad; readonly rank: number }[] = [];
  for (const load of loads) {
    const rank = rankOf(load);
    if (rank >= (found[most - 1]?.rank ?? Infinity) || !takes(load.node)) continue;
    found.splice(found.findLastIndex((one) => one.rank <= rank) + 1, 0, { load, rank });
    if (found.length > most) found.pop();
  }
  return found.map(({ load }) => load);
};

class Chooser {
  readonly #inputs: ChooseInputs;
  readonly #planned: PlannedUse;
  readonly #history: MoveHistory;
  readonly #endedAtMs = new Map<string, number>();
  readonly #chosen = new Set<string>();
  readonly #underWay: Map<string, number>;
  readonly #shares: Shares;
  /** Nodes that take containers. */
  readonly #open = new Map<Aim, string[]>();

  constructor(inputs: ChooseInputs) {
    const { cluster } = inputs;
    this.#inputs = inputs;
    this.#planned = new PlannedUse(cluster);
    this.#history = new MoveHistory(cluster);
    this.#shares = new Shares(cluster, inputs.book);
    this.#underWay = new Map(inputs.underWay);
    for (const id of cluster.index.ended) {
      const migration = cluster.state.migrations[id];
      if (migration !== undefined) this.#endedAtMs.set(migration.containerId, migration.endedAtMs);
    }
  }

  choose(): Choice {
    const { settings, slots, sources } = this.#inputs;
    const moves: BalanceMove[] = [];
    const remarks: string[] = [];
    const stuck: string[] = [];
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
        const found = this.#best(source);
        if (typeof found === "string") {
          remarks.push(found);
          stuck.push(source.node);
        } else {
          moves.push(found);
          next.push(source);
        }
      }
      open = next;
    }
    if (slots <= 0) remarks.push("the cluster is at its limit of concurrent moves");
    return { moves, remarks, stuck };
  }

  #take(option: Option, cause: string): BalanceMove {
    const { cluster, simulation, settings } = this.#inputs;
    const { before, container } = option;
    const [from, to] = [before.from.node, before.to.node];
    const now = { from: simulation.of(from) ?? before.from, to: simulation.of(to) ?? before.to };
    const forecast = {
      ...forecastOf(option, cause, now),
      ...(movesAsGroup(cluster, container) && { ofGroup: true }),
    };
    for (const one of option.members) {
      simulation.move(one.container, one.load, from, to);
      this.#planned.add(to, one.container);
      this.#chosen.add(one.container.id);
    }
    const members = option.members.map((one) => one.container);
    for (const node of [from, to]) this.#underWay.set(node, (this.#underWay.get(node) ?? 0) + 1);
    return { container, members, from, to, blackoutBudgetMs: budgetOf(container, settings), forecast };
  }

  /** The best nodes that may take a container, at the peak of their loads. */
  #targets(from: string, aim: Aim): NodeLoad[] {
    const { closed, cluster, heat, settings, simulation, slots } = this.#inputs;
    const isFree = (node: string): boolean => (this.#underWay.get(node) ?? 0) < settings.parallelPerNode;
    const rankOf = RANKS[aim];
    let open = this.#open.get(aim);
    if (open === undefined) {
      const takes = (node: string): boolean =>
        cluster.state.nodes[node]?.schedulable === true && closed(node) === undefined && isFree(node);
      open = lowest(simulation.loads, TARGETS_LOOKED_AT + 2 * slots, rankOf, takes).map(({ node }) => node);
      this.#open.set(aim, open);
    }
    const loads = open.flatMap((node) => simulation.of(node) ?? []);
    return lowest(loads, TARGETS_LOOKED_AT, rankOf, (node) => node !== from && isFree(node)).map(
      (load) => heat?.peak(load) ?? load,
    );
  }

  /** Returns the best move off the node, or why there is none. */
  #best({ hotMs, isEndangered, isHot, node }: Source): BalanceMove | string {
    const { heat, simulation } = this.#inputs;
    const load = simulation.of(node);
    if (load === undefined) return `${node} does not report`;
    const rescue = isEndangered ? this.#rescue(load) : undefined;
    if (typeof rescue === "object") return rescue;
    const from = heat?.lasting(load) ?? load;
    const state = `${node} is ${isHot ? "hot" : "full"}`;
    if (waitingOf(from) < MIN_WAITING)
      return rescue ?? `${state}, but its containers do not wait, or only in bursts`;
    const relief = isHot
      ? this.#worthiest(from, hotMs, "relief", (options) => options.filter(({ isRoomy }) => isRoomy))
      : undefined;
    if (typeof relief === "object") return this.#take(relief, relief.resource);
    const share = isFull(from)
      ? this.#worthiest(from, hotMs, "share", (options) =>
          options.flatMap((option) => this.#forShare(option)),
        )
      : "only in bursts";
    return typeof share === "object"
      ? this.#take(share, CPU_SHARE)
      : (rescue ?? `${state}, but ${relief ?? share}`);
  }

  /** Values a move by the CPU that its own containers gain, if the target's shares have been steadily higher. */
  #forShare(option: Option): Option | [] {
    const { threshold } = this.#inputs.settings;
    const { from, to } = option.before;
    const isChanging = this.#underWay.has(from.node) || this.#underWay.has(to.node);
    if (isChanging || !option.hasMemoryAndDisk || to.topShare <= from.topShare * (1 + threshold)) return [];
    if (this.#hasGainedNoShare(option.container)) return [];
    const relief = this.#shares.gainOf(option, threshold);
    return { ...option, relief, benefitCoreSeconds: (relief * option.stayMs) / 1_000 };
  }

  /** Whether its last move for a higher share gained little. Without this check, it might be moved for ever. */
  #hasGainedNoShare({ id }: Container): boolean {
    const { balance, balanceOutcome: outcome } = this.#history.of(id).at(-1) ?? {};
    if (balance?.cause !== CPU_SHARE || outcome?.remark !== "") return false;
    return (
      outcome.actualGain < balance.predictedGain / 4 && this.#inputs.nowMs - outcome.measuredAtMs < SATED_MS
    );
  }

  /** Returns the move whose benefit exceeds its cost most, among those that `weigh` returns, or why there is none. */
  #worthiest(
    from: NodeLoad,
    hotMs: number,
    aim: Aim,
    weigh: (options: Option[]) => Option[],
  ): Option | string {
    const netOf = (option: Option): number =>
      option.benefitCoreSeconds - this.#inputs.settings.gainOverCost * option.costCoreSeconds;
    return this.#search(
      from,
      hotMs,
      aim,
      (options) => {
        const useful = weigh(options).filter(({ relief }) => relief > 0);
        const worthy = useful.filter((option) => netOf(option) > 0);
        if (worthy.length > 0) return worthy;
        return useful.length > 0 ? "not worth the cost of a move" : "would not improve the balance";
      },
      (options) => options.sort((a, b) => netOf(b) - netOf(a)),
    );
  }

  /** Returns the move that keeps the node from running out of memory, or why there is none yet. */
  #rescue(from: NodeLoad): BalanceMove | string {
    const { roundMs } = this.#inputs.settings;
    const lastsMs = memoryLastsMs(from);
    const danger = `${from.node} runs out of memory${lastsMs > 0 ? ` in ${formatSeconds(lastsMs)}` : ""}`;
    const rank = (options: Option[]): Option[] => rankRescues(options, roundMs);
    const found = this.#search(
      from,
      0,
      "rescue",
      (options) => (rank(options).length > 0 ? options : "would not help"),
      rank,
    );
    if (typeof found === "string") return `${danger}, but ${found}`;
    return lastsMs > leadMsOf(found.cost, roundMs)
      ? `${danger} if its containers go on growing`
      : this.#take(found, OUT_OF_MEMORY);
  }

  /**
   * Returns the first move off the node that nothing forbids, or why there is none.
   * @param sift keeps the good moves of one container, or says why it has none
   * @param rank sorts the moves of all containers, the best first
   */
  #search(
    from: NodeLoad,
    hotMs: number,
    aim: Aim,
    sift: (options: Option[]) => Option[] | string,
    rank: (options: Option[]) => Option[],
  ): Option | string {
    const { cluster, settings, simulation } = this.#inputs;
    const isRescue = aim === "rescue";
    const targets = this.#targets(from.node, aim);
    if (targets.length === 0) return "no other node can take containers now";
    const tally = new Map<string, number>();
    const count = (why: string): void => void tally.set(why, (tally.get(why) ?? 0) + 1);
    const options: Option[] = [];
    for (const id of [...(cluster.index.onNode.get(from.node) ?? [])].sort()) {
      const container = cluster.state.containers[id];
      if (container === undefined || this.#chosen.has(id)) continue;
      const candidate = this.#candidateOf(container, from.node, hotMs, isRescue);
      if (typeof candidate === "string") {
        count(candidate);
        continue;
      }
      const left = isRescue ? new Set() : this.#leftLately(id);
      const allowed = targets.filter((to) => !left.has(to.node));
      const found = sift(optionsOf(candidate, from, allowed, simulation.means, settings.threshold));
      if (typeof found === "string") count(found);
      else options.push(...found);
    }
    const refused = new Set<string>();
    for (const option of rank(options)) {
      const why = this.#refusal(option, isRescue);
      if (why === undefined) return option;
      if (!refused.has(option.container.id)) count(why);
      refused.add(option.container.id);
    }
    const reasons = [...tally]
      .toSorted(([a, x], [b, y]) => y - x || (a < b ? -1 : 1))
      .map(([why, times]) => `${times} ${why}`);
    return reasons.length === 0
      ? "has no containers to move"
      : `none of its containers can move: ${reasons.join(", ")}`;
  }

  /** Returns what is known of the container and its group, or why the balancer leaves it where it is. */
  #candidateOf(container: Container, from: string, hotMs: number, isRescue: boolean): Candidate | string {
    const { cluster, settings } = this.#inputs;
    const sharers = sharersOf(cluster, container).filter((one) => !staysStopped(one));
    if (sharers.some((one) => byName(one, container) < 0)) return "moved only with its group";
    const members: Member[] = [];
    for (const one of [container, ...sharers]) {
      const member = this.#memberOf(one, from, isRescue);
      if (typeof member === "string") return member;
      members.push(member);
    }
    const cost = jointCost(members.map((one) => one.cost));
    if (members.some((one) => cost.blackoutMs > (budgetOf(one.container, settings) || Infinity)))
      return "over the blackout budget";
    const stayMs = Math.min(
      Math.max(settings.expectedStayMs, hotMs),
      this.#history.stayMs(container.id) ?? Infinity,
    );
    return { container, members, load: jointLoad(members.map(({ load }) => load)), cost, stayMs };
  }

  #memberOf(container: Container, from: string, isRescue: boolean): Member | string {
    const { book, forecasts, nowMs, settings } = this.#inputs;
    const load = book.container(container.id);
    const policy = container.spec?.migration;
    if (container.migrationId !== "") return "already moving";
    if (container.removing || container.retiring) return "being removed";
    if (policy === MigrationPolicy.NEVER || policy === MigrationPolicy.COLD) return "never moved live";
    if (load === undefined || (load.watchedMs < settings.smoothingMs && !isRescue))
      return "not measured for long enough";
    if (this.#restsUntilMs(container) > nowMs)
      return `moved (or tried) within the last ${formatSeconds(settings.coolDownMs)}`;
    const cost =
      forecasts.of(container.id, from, nowMs)?.cost ?? this.#history.expect(container.id, load.residentBytes);
    return { container, load, cost };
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
  #refusal({ before: { to }, container, members }: Option, isRescue: boolean): string | undefined {
    const { cluster, seen } = this.#inputs;
    const all = members.map((one) => one.container);
    if (all.some(isAsleep) || stayCheck(cluster, seen, container, false) !== undefined)
      return "not movable now";
    if (targetRefusals(cluster, seen, container, to.node).length > 0) return "refused by cooler nodes";
    const node = cluster.state.nodes[to.node];
    if (!isRescue && all.some((one) => this.#crowds(one, to.node))) return "would join others of its service";
    if (!isRescue && takesReplicaRoom(cluster, to.node, this.#planned.of(to.node), all))
      return "would take the room of a failover";
    return node !== undefined && hasRoom(node, this.#planned.of(to.node), limitsOf(container))
      ? undefined
      : "without room on cooler nodes";
  }
}

export const chooseMoves = (inputs: ChooseInputs): Choice => new Chooser(inputs).choose();
