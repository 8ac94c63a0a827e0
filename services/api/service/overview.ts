/** Handles the call that feeds the page. Many browsers ask every second, so they share one pass over the containers. */

import { setImmediate as turn } from "node:timers/promises";

import { projectsWith, projectOfSpec } from "../../../proto/contract/rights.ts";
import type {
  ContainerTile,
  MigrationInfo,
  OverviewPage,
  OverviewRequest,
} from "../../../proto/gen/godwit/v1/api.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { DeepReadonlyState, Scheduler } from "../../../scheduler/mod.ts";
import { presentScope, sight } from "../access/scope.ts";
import { projectOfContainer } from "../find.ts";
import { containerState } from "../view/container.ts";
import { migrationInfo, runningThenNewest } from "../view/migration.ts";
import { nodeStats } from "../view/stats.ts";

const HOSTS_PER_PAGE = 24;
const TILES_PER_HOST = 24;
const TILES_OF_ONE_HOST = 1_000;
const MOST_MOVES = 12;
const MOST_KEPT_PAGES = 256;
const FRESH_MS = 500;
/** A pass is kept for this many times as long as it took, so that a large cluster's leader has time for its work. */
const PASS_FACTOR = 50;
/** A pass lets other work in after this many containers, which take about two milliseconds. */
const SLICE = 2_000;
/** While a long pass is under way, the one before is shown, unless it has been due for longer than this. */
const OVERDUE_MS = 5_000;

type Page = Omit<OverviewPage, "migrations">;

interface View {
  readonly tiles: Pass["tiles"];
  readonly counts: Pick<Page, "containersRunning" | "containersTotal">;
}

interface Pass {
  readonly untilMs: number;
  readonly isLong: boolean;
  readonly nodes: readonly string[];
  /** Containers without a host are under the empty name. */
  readonly tiles: ReadonlyMap<string, readonly ContainerTile[]>;
  readonly views: Map<string, View>;
  readonly pages: Map<string, Page>;
}

const byNumbers = new Intl.Collator("en", { numeric: true }).compare;
const rackOf = (node: DeepReadonlyState["nodes"][string] | undefined): string =>
  node?.labels["rack"] ?? node?.info?.labels["rack"] ?? "";
const isUp = ({ state }: ContainerTile): boolean => state === "running" || state === "migrating";
const first = (tiles: readonly ContainerTile[], count: number): ContainerTile[] =>
  tiles
    .toSorted(
      (a, b) => Number(a.state === "running") - Number(b.state === "running") || (a.name < b.name ? -1 : 1),
    )
    .slice(0, count);

async function passOver(state: DeepReadonlyState): Promise<Pass> {
  const beganMs = performance.now();
  const tiles = new Map<string, ContainerTile[]>();
  const containers = Object.values(state.containers);
  for (const [at, container] of containers.entries()) {
    if (at % SLICE === SLICE - 1) await turn();
    const { allocation, id, spec } = container;
    const node = state.nodes[allocation?.node ?? ""];
    const key = node?.info?.name ?? "";
    const name = containerState(container, node?.state === NodeState.LOST);
    const list = tiles.get(key) ?? [];
    if (list.length === 0) tiles.set(key, list);
    list.push({ id, name: spec?.name ?? id, project: projectOfSpec(spec) ?? "", state: name });
  }
  const nodes = Object.keys(state.nodes).sort(
    (a, b) => byNumbers(rackOf(state.nodes[a]), rackOf(state.nodes[b])) || byNumbers(a, b),
  );
  const endedMs = performance.now();
  return {
    untilMs: endedMs + Math.max(FRESH_MS, (endedMs - beganMs) * PASS_FACTOR),
    isLong: containers.length >= SLICE,
    nodes,
    tiles,
    views: new Map(),
    pages: new Map(),
  };
}

/** Returns the part of a pass that the caller may see. All who see the same projects share it. */
function viewOf({ tiles, views }: Pass): View {
  const key = JSON.stringify(projectsWith(presentScope().grants, "view"));
  const known = views.get(key);
  if (known !== undefined) return known;
  const sees = sight();
  const view = {
    tiles: new Map<string, ContainerTile[]>(),
    counts: { containersRunning: 0, containersTotal: 0 },
  };
  for (const [node, all] of tiles) {
    const own = all.filter(({ project }) => sees(project));
    view.tiles.set(node, own);
    view.counts.containersTotal += own.length;
    for (const one of own) view.counts.containersRunning += Number(isUp(one));
  }
  if (views.size < MOST_KEPT_PAGES) views.set(key, view);
  return view;
}

export class OverviewService {
  readonly #scheduler: Pick<Scheduler, "balancing" | "runtime" | "state">;
  #pass: Pass | undefined;
  #next: Promise<Pass> | undefined;

  constructor(scheduler: Pick<Scheduler, "balancing" | "runtime" | "state">) {
    this.#scheduler = scheduler;
  }

  async #present(): Promise<Pass> {
    const last = this.#pass;
    const dueMs = performance.now() - (last?.untilMs ?? 0);
    if (last !== undefined && dueMs < 0) return last;
    this.#next ??= passOver(this.#scheduler.state())
      .then((pass) => (this.#pass = pass))
      .finally(() => (this.#next = undefined));
    return last?.isLong === true && dueMs < OVERDUE_MS ? last : await this.#next;
  }

  async overview(request: OverviewRequest): Promise<OverviewPage> {
    const pass = await this.#present();
    const { pages } = pass;
    const wanted = {
      ...request,
      search: request.search.trim().toLowerCase().slice(0, 64),
      node: request.node.slice(0, 64),
    };
    const key = JSON.stringify([wanted, projectsWith(presentScope().grants, "view")]);
    const page = pages.get(key) ?? this.#page(pass, wanted);
    if (pages.size < MOST_KEPT_PAGES) pages.set(key, page);
    return { ...page, migrations: this.#moves() };
  }

  #page(pass: Pass, { node: only, search, skip }: OverviewRequest): Page {
    const [state, runtime] = [this.#scheduler.state(), this.#scheduler.runtime()];
    const { counts, tiles } = viewOf(pass);
    const [waiting, ...hosts] = ["", ...pass.nodes].map((name) => {
      const own = tiles.get(name) ?? [];
      const node = state.nodes[name];
      const isNamed = name.includes(search) || rackOf(node).toLowerCase().includes(search);
      const found = isNamed
        ? own
        : own.filter((one) => one.name.includes(search) || one.project.includes(search));
      const matches = only === "" ? isNamed || found.length > 0 : name === only;
      return { name, node, count: own.length, found, matches };
    });
    const matching = hosts.filter(({ matches }) => matches);
    return {
      ...counts,
      hosts: matching.slice(skip, skip + HOSTS_PER_PAGE).flatMap(({ count, found, name, node }) =>
        node === undefined
          ? []
          : {
              stats: nodeStats(
                name,
                node,
                count,
                runtime.node(name)?.load,
                this.#scheduler.balancing.nodeUsage(name),
              ),
              schedulable: node.schedulable,
              rack: rackOf(node),
              containers: first(found, only === "" ? TILES_PER_HOST : TILES_OF_ONE_HOST),
              containersMatching: found.length,
            },
      ),
      hostsMatching: matching.length,
      hostsPerPage: HOSTS_PER_PAGE,
      hostsReady: hosts.filter(({ node }) => node?.state === NodeState.READY).length,
      hostsTotal: hosts.length,
      waiting: first(waiting?.found.slice(0, TILES_OF_ONE_HOST) ?? [], TILES_PER_HOST),
      waitingTotal: waiting?.found.length ?? 0,
    };
  }

  #moves(): MigrationInfo[] {
    const [state, runtime, sees] = [this.#scheduler.state(), this.#scheduler.runtime(), sight()];
    return Object.values(state.migrations)
      .filter(({ containerId }) => sees(projectOfContainer(state, containerId)))
      .sort(runningThenNewest)
      .slice(0, MOST_MOVES)
      .map((record) => migrationInfo(record, runtime.migration(record.id)));
  }
}
