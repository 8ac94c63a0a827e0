/**
 * Runs the balancer's rounds: finds out which nodes are hot and for how long, what to move, and what moves
 * have gained. Between rounds it keeps only what a new leader can find out again. Time and ids are arguments.
 */

import type { Command, Container, Migration } from "../../../proto/gen/godwit/v1/log.ts";
import {
  BalancePolicy,
  MigrationMode,
  type BalanceAdvice,
  type BalanceSettings,
} from "../../../proto/gen/godwit/v1/spec.ts";
import { isWithin } from "../../model/maintenance-window.ts";
import { formatPoints, formatTime } from "../../model/quantity.ts";
import { balanceSettingsOf, settingsAtMsOf } from "../../state/rules/balancing.ts";
import { nameOf, type Cluster } from "../../state/cluster.ts";
import { command } from "../../state/command.ts";
import type { ObservedMoves } from "../observed-cluster.ts";
import { ApartPlanner } from "./apart.ts";
import { budgetOf, chooseMoves, type BalanceMove, type Choice, type Source } from "./choose.ts";
import { HostForecasts } from "./forecasts.ts";
import { Heat, type HotNode } from "./heat.ts";
import type { LoadBook } from "./load.ts";
import { measureMoves, missesInARow, settlingNodes } from "./measure.ts";
import { memoryLastsMs, OUT_OF_MEMORY } from "./rescue.ts";
import { isFull } from "./shares.ts";
import { Simulation } from "./simulate.ts";
import { OUTLOOK_MS } from "./smooth.ts";
import { MIN_WAITING, waitingOf } from "./waiting.ts";

/** A node for which no move was found has its full urgency again after this many rounds. */
const REST_ROUNDS = 12;
/** Forecasts are fetched for this many moves of a hot node, so that the later ones need not wait for theirs. */
const MOVES_AHEAD = 4;
/** Advice that is older than this is replaced if it has changed. */
const ADVICE_MS = 600_000;

export interface RoundOptions {
  readonly cluster: Cluster;
  readonly seen: ObservedMoves;
  readonly nowMs: number;
}

/** A host forecasts the move of one container at a time. */
export type Question = Pick<BalanceMove, "blackoutBudgetMs" | "container" | "from" | "to">;

export const questionsOf = (move: BalanceMove): Question[] =>
  move.members.map((container) => ({ ...move, container }));

/** Why nothing may be moved now, not even on request; undefined when moves are allowed. */
export const frozenBecause = (settings: Readonly<BalanceSettings>, nowMs: number): string | undefined => {
  if (settings.freezeUntilMs > nowMs)
    return `nothing is moved until ${formatTime(settings.freezeUntilMs)} (--freeze-until)`;
  return isWithin(settings.windows, nowMs)
    ? undefined
    : `outside its windows (${settings.windows.join(", ")}; it is ${formatTime(nowMs)})`;
};

const startOf = (
  cluster: Cluster,
  { container, forecast, from, to, blackoutBudgetMs }: BalanceMove,
  id: string,
): Command =>
  command("migrationStarted", {
    id,
    containerId: container.id,
    from,
    to,
    epoch: (container.allocation?.epoch ?? 0) + 1,
    mode: MigrationMode.AUTO,
    blackoutBudgetMs,
    drainId: "",
    bandwidthBytesPerSecond: 0,
    reason: "balance",
    balance: forecast,
    settingsAtMs: settingsAtMsOf(cluster),
  });

export const adviceOf = ({ container, forecast, from, to }: BalanceMove): BalanceAdvice => ({
  containerId: container.id,
  container: nameOf(container),
  from,
  to,
  forecast,
});

export class Balancer {
  readonly book: LoadBook;
  readonly forecasts = new HostForecasts();
  /** Moves that wait for a forecast. While it is undefined, nobody fetches forecasts, and no move waits. */
  #questions: readonly Question[] | undefined;
  readonly #heat = new Heat();
  /** When no move was found for a node, during the last REST_ROUNDS. */
  readonly #stuckAtMs = new Map<string, number>();
  #nextRoundMs: number;
  #remarks: readonly string[] = ["no balancing round has run yet"];
  readonly #apart = new ApartPlanner();

  constructor(book: LoadBook, nowMs: number) {
    this.book = book;
    this.#nextRoundMs = nowMs;
  }

  get hot(): ReadonlyMap<string, HotNode> {
    return this.#heat.hot;
  }
  /** Why the last round did not move more. */
  get remarks(): readonly string[] {
    return this.#remarks;
  }

  /** Returns the moves whose hosts should be asked for a forecast. */
  takeQuestions(): readonly Question[] {
    const questions = this.#questions ?? [];
    this.#questions = [];
    return questions;
  }

  lacksForecast({ container, from }: Question, nowMs: number): boolean {
    return this.forecasts.of(container.id, from, nowMs) === undefined;
  }

  /** Returns the commands to record now; none until the next round is due. */
  round(options: RoundOptions, newId: () => string): Command[] {
    const { cluster, nowMs } = options;
    if (nowMs < this.#nextRoundMs) return [];
    this.book.forget(cluster);
    const settings = balanceSettingsOf(cluster.state);
    this.#nextRoundMs = nowMs + settings.roundMs;
    const outcomes = measureMoves(cluster, this.book, settings, nowMs);
    const measured = outcomes.map((one) => command("balanceMeasured", one));
    if (settings.policy === BalancePolicy.OFF) {
      this.#heat.clear();
      this.#remarks = ["the policy is off"];
      return measured;
    }
    const isFrozen = frozenBecause(settings, nowMs) !== undefined;
    const budget = (container: Container): number => budgetOf(container, settings);
    const apart = isFrozen ? [] : this.#apart.plan({ ...options, budgetOf: budget }, newId);
    // Which nodes are hot is decided in the next round, when these moves are taken into account.
    if (apart.length > 0) return [...measured, ...apart];
    const simulation = this.#simulate(options);
    this.#heat.judge(simulation, this.book, settings, nowMs);
    const wanted = this.#choose(options, simulation, settings, false);
    for (const [node, atMs] of this.#stuckAtMs)
      if (nowMs - atMs >= REST_ROUNDS * settings.roundMs) this.#stuckAtMs.delete(node);
    for (const node of wanted.stuck ?? []) this.#stuckAtMs.set(node, nowMs);
    const choice = this.#forecastOnly(options, settings, wanted);
    if (settings.policy === BalancePolicy.RECOMMEND) {
      this.#remarks = ["the policy is recommend", ...choice.remarks];
      return [...measured, ...this.#advise(cluster, choice, nowMs)];
    }
    const pause = this.#pause(cluster, settings);
    const stopped = cluster.state.balancing?.pausedReason || frozenBecause(settings, nowMs);
    this.#remarks = [...(stopped === undefined ? [] : [stopped]), ...choice.remarks];
    // A missed prediction that is not in the log yet may be the one that pauses the balancer, so start no
    // moves in this round.
    const hasMissed = outcomes.some(({ outcome }) => outcome.missed);
    if (hasMissed || pause.length > 0 || stopped !== undefined) return [...measured, ...pause];
    return [...measured, ...choice.moves.map((move) => startOf(cluster, move, newId()))];
  }

  /** Returns the moves that would be started now, without waiting for an imbalance to last. */
  plan(options: RoundOptions): Choice {
    const settings = balanceSettingsOf(options.cluster.state);
    return this.#choose(options, this.#simulate(options), settings, true);
  }

  startNow(
    cluster: Cluster,
    choice: Choice,
    newId: () => string,
  ): { readonly id: string; readonly command: Command }[] {
    return choice.moves.map((move) => {
      const id = newId();
      return { id, command: startOf(cluster, move, id) };
    });
  }

  /** Puts off the moves that have no forecast yet. Hosts are asked as soon as they are hot, so that few have to wait. */
  #forecastOnly(options: RoundOptions, settings: Readonly<BalanceSettings>, choice: Choice): Choice {
    if (this.#questions === undefined) return choice;
    // A rescue has no time for a forecast. Its source still checks the budget before the freeze.
    const lacks = (move: BalanceMove): boolean =>
      move.forecast.cause !== OUT_OF_MEMORY &&
      questionsOf(move).some((one) => this.lacksForecast(one, options.nowMs));
    const unhurried = {
      ...settings,
      parallelPerNode: Math.max(MOVES_AHEAD, settings.parallelPerNode),
      settleMs: 0,
    };
    const ahead =
      this.hot.size > 0 ? this.#choose(options, this.#simulate(options), unhurried, true).moves : [];
    const lacking = [...ahead, ...choice.moves].filter(lacks).flatMap(questionsOf);
    this.#questions = [...new Map(lacking.map((move) => [move.container.id, move])).values()];
    // Each move assumes that those before it are made, so all from the first without a forecast must wait.
    const first = choice.moves.findIndex(lacks);
    const waiting = choice.moves[first];
    if (waiting === undefined) return choice;
    const remark = `${nameOf(waiting.container)} waits for the forecast of ${waiting.from}`;
    return { moves: choice.moves.slice(0, first), remarks: [remark, ...choice.remarks] };
  }

  #simulate({ cluster, nowMs }: RoundOptions): Simulation {
    for (const id of cluster.index.moving) {
      const containerId = cluster.state.migrations[id]?.containerId;
      if (containerId !== undefined) this.book.relocate(cluster, containerId);
    }
    return new Simulation(cluster, this.book, nowMs);
  }

  /** Lists the nodes that containers should leave: first those that run out of memory, then those above the mean or with low shares. */
  #sources(
    simulation: Simulation,
    settings: Readonly<BalanceSettings>,
    nowMs: number,
    isAtOnce: boolean,
  ): Source[] {
    const { holdRounds, roundMs, threshold } = settings;
    const holds = (one: HotNode | undefined): boolean => one !== undefined && one.rounds >= holdRounds;
    const loads = [...simulation.loads];
    // Nodes that have much less load than all others take containers from those that have most.
    const hasColdNode =
      this.#heat.cold.values().some(holds) ||
      (isAtOnce && loads.some((load) => simulation.slackOf(load) > threshold));
    const topShare = loads.reduce((most, load) => Math.max(most, load.topShare), 0);
    const sources: (Source & { readonly urgency: number })[] = [];
    for (const load of loads) {
      const { node } = load;
      const [excess, lastsMs, hot] = [simulation.excessOf(load), memoryLastsMs(load), this.hot.get(node)];
      const isEndangered = lastsMs < OUTLOOK_MS;
      const isHot =
        isEndangered ||
        holds(hot) ||
        (isAtOnce && excess > threshold) ||
        (hasColdNode && excess > 0 && waitingOf(load) >= MIN_WAITING);
      const shortfall =
        isFull(load) && load.topShare * (1 + threshold) < topShare ? 1 - load.topShare / topShare : 0;
      if (!isHot && shortfall === 0) continue;
      // A round looks at only a few nodes, so those where nothing could be done lately give way to the others.
      const rested = Math.min(
        1,
        (nowMs - (this.#stuckAtMs.get(node) ?? -Infinity)) / (REST_ROUNDS * roundMs),
      );
      const urgency = rested * (Math.max(shortfall, excess) + OUTLOOK_MS / Math.max(1_000, lastsMs) - 1);
      sources.push({ node, hotMs: nowMs - (hot?.sinceMs ?? nowMs), isEndangered, isHot, urgency });
    }
    return sources.sort((a, b) => b.urgency - a.urgency || (a.node < b.node ? -1 : 1));
  }

  #choose(
    { cluster, nowMs, seen }: RoundOptions,
    simulation: Simulation,
    settings: Readonly<BalanceSettings>,
    isAtOnce: boolean,
  ): Choice {
    if (simulation.size < 2)
      return { moves: [], remarks: ["fewer than two nodes report and are not being drained"] };
    const sources = this.#sources(simulation, settings, nowMs, isAtOnce);
    if (sources.length === 0) return { moves: [], remarks: [this.#evenness(simulation, settings)] };
    const settling = settlingNodes(cluster, settings, nowMs);
    const underWay = new Map<string, number>();
    let own = 0;
    for (const id of cluster.index.moving) {
      const migration: Migration | undefined = cluster.state.migrations[id];
      if (migration === undefined) continue;
      if (migration.balance !== undefined) own += 1;
      for (const node of [migration.from, migration.to]) underWay.set(node, (underWay.get(node) ?? 0) + 1);
    }
    return chooseMoves({
      cluster,
      seen,
      book: this.book,
      forecasts: this.forecasts,
      simulation,
      settings,
      nowMs,
      sources,
      heat: isAtOnce ? undefined : this.#heat,
      closed: (node) => (settling.has(node) ? "settles after a move" : undefined),
      underWay,
      slots: Math.max(0, settings.parallel - own),
    });
  }

  #evenness(simulation: Simulation, { holdRounds, threshold }: Readonly<BalanceSettings>): string {
    const waiting = [...this.hot].find(([, { rounds }]) => rounds < holdRounds);
    if (waiting !== undefined)
      return `${waiting[0]} has been hot for ${waiting[1].rounds} of ${holdRounds} rounds`;
    const most = Math.max(0, ...[...simulation.loads].map((load) => simulation.excessOf(load)));
    return `balanced: no node is ${formatPoints(threshold)} above the mean (the hottest is ${formatPoints(most)} above it)`;
  }

  #pause(cluster: Cluster, { misses }: Readonly<BalanceSettings>): Command[] {
    if (misses === 0 || (cluster.state.balancing?.pausedReason ?? "") !== "") return [];
    const missed = missesInARow(cluster);
    if (missed.length < misses) return [];
    const said = missed.slice(0, misses).map(({ balance, balanceOutcome, containerName, to }) => {
      const expected = formatPoints(balance?.predictedGain ?? 0);
      const gained = balanceOutcome?.remark || `gained ${formatPoints(balanceOutcome?.actualGain ?? 0)}`;
      return `${containerName} to ${to}: expected ${expected}, ${gained}`;
    });
    const reason = `the last ${misses} moves gained less than predicted (${said.join("; ")}); to resume, "godwit balance set --policy auto"`;
    return [command("balancePaused", { reason })];
  }

  /** Records advice once, and again only when it no longer applies, or is old and has changed. */
  #advise({ state }: Cluster, { moves }: Choice, nowMs: number): Command[] {
    const given = state.balancing?.advice ?? [];
    const holds = given.every(
      ({ containerId, from }) => state.containers[containerId]?.allocation?.node === from,
    );
    // Advice that is being followed needs no update.
    const isDone = given.some(({ containerId }) => (state.containers[containerId]?.migrationId ?? "") !== "");
    if (moves.length === 0 && (given.length === 0 || (holds && isDone))) return [];
    const isSame =
      moves.length === given.length &&
      moves.every(({ container, to }) =>
        given.some((one) => one.containerId === container.id && one.to === to),
      );
    const isFresh = nowMs - (state.balancing?.advisedAtMs ?? 0) < ADVICE_MS;
    if (isSame || (given.length > 0 && moves.length > 0 && holds && isFresh)) return [];
    return [command("balanceAdvised", { moves: moves.map(adviceOf) })];
  }
}
