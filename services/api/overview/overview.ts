/**
 * Handles the call that feeds the web UI. Many browsers ask every second. Those who may see the same projects and ask
 * for the same list get the very same object, so that it is also encoded only once.
 */

import { randomUUID } from "node:crypto";
import { isDeepStrictEqual } from "node:util";

import { projectsWith } from "../../../proto/contract/rights.ts";
import { type MigrationInfo, OverviewPage, type OverviewRequest } from "../../../proto/gen/godwit/v1/api.ts";
import type { Attention, WorkloadRow } from "../../../proto/gen/godwit/v1/overview.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { GodwitError } from "../../../shared/error.ts";
import { presentScope, sight } from "../access/scope.ts";
import { projectOfContainer } from "../find.ts";
import { migrationInfo, runningThenNewest } from "../view/migration.ts";
import { type Explained, type Warning, warningsOf } from "../warnings.ts";
import { attentionOf, silentSchedulers } from "./attention.ts";
import type { BackupTimes } from "./backup-times.ts";
import { type Census, takeCensus } from "./census.ts";
import { hostRows, totalsOf } from "./host-rows.ts";
import { type Loss, takeLoss } from "./loss.ts";
import { Pace } from "./pace.ts";
import { volumeList } from "./volume-rows.ts";
import { takeWorkloads, workloadList } from "./workloads.ts";

const LISTS = new Set([undefined, "workloads", "volumes"]);
const MAX_MOVES = 12;
const MAX_KEPT_VIEWS = 256;
const MOVES_FRESH_MS = 200;
const FRESH_MS = 500;
/** The census of a large cluster is cached longer, so that its leader has time for its work. */
const FRESH_MS_PER_CONTAINER = 0.2;
const FRESH_MS_PER_WORKLOAD = 1;
/** While a large cluster's census is refreshed, the stale one is served, unless it expired longer ago than this. */
const OVERDUE_MS = 5_000;

type Wanted = Omit<OverviewRequest, "knownVersion">;

interface SharedView {
  readonly content: Promise<OverviewPage>;
  answer?: OverviewPage;
  movesUntilMs: number;
}

interface Round {
  readonly census: Census;
  readonly workloads: readonly WorkloadRow[];
  readonly warnings: readonly Warning[];
  readonly loss: Loss | undefined;
  /** The warnings that do not follow from `loss`. */
  readonly otherWarnings: readonly Warning[];
  /** The key has `byCause`, and the projects that a caller may see. */
  readonly attention: Map<string, Attention>;
  readonly untilMs: number;
  readonly isLarge: boolean;
  readonly views: Map<string, SharedView>;
}

export class OverviewService {
  readonly #scheduler: Scheduler;
  readonly #backups: BackupTimes;
  readonly #pace = new Pace();
  #round: Round | undefined;
  #next: Promise<Round> | undefined;

  constructor(scheduler: Scheduler, backups: BackupTimes) {
    this.#backups = backups;
    this.#scheduler = scheduler;
  }

  async overview(request: OverviewRequest): Promise<OverviewPage> {
    if (!LISTS.has(request.list))
      throw new GodwitError("invalid", 'the list must be "workloads" or "volumes", or absent for the hosts');
    const pauseMs = this.#pace.pauseMs(performance.now());
    const answer = await this.#shared(request, pauseMs);
    const { version } = answer;
    return version === request.knownVersion
      ? OverviewPage.create({ pauseMs, version, unchanged: true })
      : answer;
  }

  async #shared(
    { byCause, list, node, search, skip }: OverviewRequest,
    pauseMs: number,
  ): Promise<OverviewPage> {
    const round = await this.#present();
    const { views } = round;
    const wanted = {
      byCause,
      list,
      node: node.slice(0, 64),
      search: search.trim().toLowerCase().slice(0, 64),
      skip,
    };
    const projects = JSON.stringify(projectsWith(presentScope().grants, "view"));
    const key = JSON.stringify(wanted) + projects;
    const view = views.get(key) ?? { content: this.#content(round, wanted, projects), movesUntilMs: 0 };
    if (views.size < MAX_KEPT_VIEWS) views.set(key, view);
    const content = await view.content;
    if (view.answer !== undefined && performance.now() < view.movesUntilMs) return view.answer;
    view.movesUntilMs = performance.now() + MOVES_FRESH_MS;
    const migrations = this.#moves();
    if (view.answer === undefined || !isDeepStrictEqual(migrations, view.answer.migrations))
      view.answer = { ...content, migrations, pauseMs, version: randomUUID(), unchanged: false };
    return view.answer;
  }

  async #content(round: Round, wanted: Wanted, projects: string): Promise<OverviewPage> {
    const key = `${wanted.byCause} ${projects}`;
    const attention =
      round.attention.get(key) ??
      (wanted.byCause
        ? attentionOf(round.workloads, round.otherWarnings, round.loss)
        : attentionOf(round.workloads, round.warnings));
    round.attention.set(key, attention);
    const page = { ...OverviewPage.create(), ...totalsOf(round.census), attention };
    if (wanted.list === "workloads") return { ...page, workloads: workloadList(round.workloads, wanted) };
    if (wanted.list === "volumes")
      return { ...page, volumes: volumeList(this.#scheduler, this.#backups.known(), wanted) };
    return { ...page, ...(await hostRows(this.#scheduler, round.census, wanted)) };
  }

  async #present(): Promise<Round> {
    const last = this.#round;
    const dueMs = performance.now() - (last?.untilMs ?? 0);
    if (last !== undefined && dueMs < 0) return last;
    this.#next ??= this.#begin().finally(() => (this.#next = undefined));
    return last?.isLarge === true && dueMs < OVERDUE_MS ? last : await this.#next;
  }

  async #begin(): Promise<Round> {
    const census = await takeCensus(this.#scheduler, this.#round?.census);
    const workloads = await takeWorkloads(this.#scheduler);
    const loss = await takeLoss(this.#scheduler, census, workloads);
    const warnings = this.#warnings(census);
    const otherWarnings = loss === undefined ? warnings : this.#warnings(census, loss.explained);
    const keptMs = census.ofProject
      .values()
      .reduce(
        (sum, { total }) => sum + total * FRESH_MS_PER_CONTAINER,
        workloads.length * FRESH_MS_PER_WORKLOAD,
      );
    const untilMs = performance.now() + Math.max(FRESH_MS, keptMs);
    const found = { census, workloads, warnings, loss, otherWarnings, untilMs, isLarge: keptMs > FRESH_MS };
    return (this.#round = { ...found, attention: new Map(), views: new Map() });
  }

  #warnings({ onNode }: Census, explained?: Explained): Warning[] {
    const scheduler = this.#scheduler;
    return [
      ...silentSchedulers(scheduler.schedulers().filter(({ id }) => !explained?.schedulers.has(id))),
      ...warningsOf(scheduler, onNode.get("") ?? [], scheduler.status(explained?.nodes), explained),
    ];
  }

  #moves(): MigrationInfo[] {
    const [state, runtime, sees] = [this.#scheduler.state(), this.#scheduler.runtime(), sight()];
    return Object.values(state.migrations)
      .filter(({ containerId }) => sees(projectOfContainer(state, containerId)))
      .sort(runningThenNewest)
      .slice(0, MAX_MOVES)
      .map((record) => migrationInfo(record, runtime.migration(record.id)));
  }
}
