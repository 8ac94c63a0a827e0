/**
 * Handles the call that feeds the web UI. Many browsers ask every second. Those who may see the same projects and ask
 * for the same hosts get the very same object, so that it is also encoded only once.
 */

import { randomUUID } from "node:crypto";
import { isDeepStrictEqual } from "node:util";

import { projectsWith } from "../../../proto/contract/rights.ts";
import { type MigrationInfo, OverviewPage, type OverviewRequest } from "../../../proto/gen/godwit/v1/api.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { presentScope, sight } from "../access/scope.ts";
import { projectOfContainer } from "../find.ts";
import { migrationInfo, runningThenNewest } from "../view/migration.ts";
import { type Census, takeCensus } from "./census.ts";
import { type HostRows, hostRows } from "./host-rows.ts";
import { Pace } from "./pace.ts";

const MAX_MOVES = 12;
const MAX_KEPT_VIEWS = 256;
const MOVES_FRESH_MS = 200;
const FRESH_MS = 500;
/** The census of a large cluster is kept longer, so that its leader has time for its work. */
const FRESH_MS_PER_CONTAINER = 0.2;
/** While such a census is under way, the one before is shown, unless it has been due for longer than this. */
const OVERDUE_MS = 5_000;

type Source = Pick<Scheduler, "balancing" | "containerIds" | "runtime" | "state">;

interface SharedView {
  readonly hosts: Promise<HostRows>;
  answer?: OverviewPage;
  movesUntilMs: number;
}

interface Round {
  readonly census: Census;
  readonly untilMs: number;
  readonly isLarge: boolean;
  readonly views: Map<string, SharedView>;
}

export class OverviewService {
  readonly #scheduler: Source;
  readonly #pace = new Pace();
  #round: Round | undefined;
  #next: Promise<Round> | undefined;

  constructor(scheduler: Source) {
    this.#scheduler = scheduler;
  }

  async overview(request: OverviewRequest): Promise<OverviewPage> {
    const pauseMs = this.#pace.pauseMs(performance.now());
    const answer = await this.#shared(request, pauseMs);
    const { version } = answer;
    return version === request.knownVersion
      ? OverviewPage.create({ pauseMs, version, unchanged: true })
      : answer;
  }

  async #shared({ node, search, skip }: OverviewRequest, pauseMs: number): Promise<OverviewPage> {
    const { census, views } = await this.#present();
    const wanted = { node: node.slice(0, 64), search: search.trim().toLowerCase().slice(0, 64), skip };
    const key = JSON.stringify([wanted, projectsWith(presentScope().grants, "view")]);
    const view = views.get(key) ?? { hosts: hostRows(this.#scheduler, census, wanted), movesUntilMs: 0 };
    if (views.size < MAX_KEPT_VIEWS) views.set(key, view);
    const hosts = await view.hosts;
    if (view.answer !== undefined && performance.now() < view.movesUntilMs) return view.answer;
    view.movesUntilMs = performance.now() + MOVES_FRESH_MS;
    const migrations = this.#moves();
    if (view.answer === undefined || !isDeepStrictEqual(migrations, view.answer.migrations))
      view.answer = { ...hosts, migrations, pauseMs, version: randomUUID(), unchanged: false };
    return view.answer;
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
    const keptMs = census.ofProject
      .values()
      .reduce((sum, { total }) => sum + total * FRESH_MS_PER_CONTAINER, 0);
    const untilMs = performance.now() + Math.max(FRESH_MS, keptMs);
    return (this.#round = { census, untilMs, isLarge: keptMs > FRESH_MS, views: new Map() });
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
