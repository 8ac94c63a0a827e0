/** Makes one screen of hosts from a census, with the containers that the caller may see. */

import { setImmediate as turn } from "node:timers/promises";

import { projectOfSpec } from "../../../proto/contract/rights.ts";
import type {
  ContainerTile,
  HostOverview,
  OverviewPage,
  OverviewRequest,
} from "../../../proto/gen/godwit/v1/api.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { sight } from "../access/scope.ts";
import { containerState, type StateContainer } from "../view/container.ts";
import { isSchedulable, nodeSummary } from "../view/node.ts";
import { nodeStats } from "../view/stats.ts";
import { type Census, rackOf, SLICE } from "./census.ts";

/** Containers in these states come last, in this order. */
const DULLNESS: readonly string[] = ["running", "asleep"];

const HOSTS_PER_SCREEN = 24;
const TILES_PER_HOST = 24;
const TILES_OF_ONE_HOST = 1_000;

type Totals = Pick<
  OverviewPage,
  "containersRunning" | "containersTotal" | "hostsOff" | "hostsReady" | "hostsTotal"
>;
type HostRows = Pick<OverviewPage, "hosts" | "hostsMatching" | "hostsPerPage" | "waiting" | "waitingTotal">;

export function totalsOf({ nodes, nodesOff, nodesReady, ofProject }: Census): Totals {
  const sees = sight();
  const counts = [...ofProject].filter(([project]) => sees(project)).map(([, ofOne]) => ofOne);
  return {
    hostsReady: nodesReady,
    hostsOff: nodesOff || undefined,
    hostsTotal: nodes.length,
    containersRunning: counts.reduce((sum, { running }) => sum + running, 0),
    containersTotal: counts.reduce((sum, { total }) => sum + total, 0),
  };
}

/** Returns the first tiles. Those that are not simply running come first. */
function tilesOf(containers: readonly StateContainer[], isLost: boolean, count: number): ContainerTile[] {
  return containers
    .map((container) => ({
      id: container.id,
      name: container.spec?.name ?? container.id,
      project: projectOfSpec(container.spec) ?? "",
      state: containerState(container, isLost),
    }))
    .sort((a, b) => DULLNESS.indexOf(a.state) - DULLNESS.indexOf(b.state) || (a.name < b.name ? -1 : 1))
    .slice(0, count);
}

/** @param request with its search in lower case */
export async function hostRows(
  scheduler: Pick<Scheduler, "balancing" | "runtime" | "state">,
  { namesOn, nodes, ofProject, onNode }: Census,
  { node: only, search, skip }: Omit<OverviewRequest, "knownVersion">,
): Promise<HostRows> {
  const [state, runtime, sees] = [scheduler.state(), scheduler.runtime(), sight()];
  const isSeen = ({ spec }: StateContainer): boolean => sees(projectOfSpec(spec) ?? "");
  const isFound = ({ spec }: StateContainer): boolean =>
    spec?.name.includes(search) === true || projectOfSpec(spec)?.includes(search) === true;
  const isNamed = (name: string): boolean =>
    name.includes(search) || rackOf(state.nodes[name]).toLowerCase().includes(search);
  const foundOn = (name: string): { readonly count: number; readonly found: StateContainer[] } => {
    const own = onNode.get(name)?.filter(isSeen) ?? [];
    return { count: own.length, found: isNamed(name) ? own : own.filter(isFound) };
  };

  const isInProject = ofProject.keys().some((project) => project.includes(search) && sees(project));
  let looked = 0;
  const isMatch = (name: string): boolean => {
    if (name === only || isNamed(name)) return true;
    const hasName = namesOn.get(name)?.includes(search) === true;
    if (hasName && sees(undefined)) return true;
    if (!hasName && !isInProject) return false;
    const containers = onNode.get(name) ?? [];
    looked += containers.length;
    return containers.some((one) => isSeen(one) && isFound(one));
  };
  const matching: string[] = [];
  for (const name of only === "" ? nodes : nodes.filter((one) => one === only)) {
    if (isMatch(name)) matching.push(name);
    if (looked < 4 * SLICE) continue;
    looked = 0;
    await turn();
  }

  const hosts: HostOverview[] = [];
  for (const name of matching.slice(skip, skip + HOSTS_PER_SCREEN)) {
    const node = state.nodes[name];
    if (node === undefined) continue;
    const { count, found } = foundOn(name);
    const most = only === "" ? TILES_PER_HOST : TILES_OF_ONE_HOST;
    hosts.push({
      stats: nodeStats(name, node, count, runtime.node(name)?.load, scheduler.balancing.nodeUsage(name)),
      schedulable: isSchedulable(node),
      rack: rackOf(node),
      containers: tilesOf(found, node.state === NodeState.LOST, most),
      containersMatching: found.length,
      address: node.info?.underlayAddress,
      godwitVersion: node.info?.godwitVersion,
      details:
        only === "" ? undefined : nodeSummary(state, name, node, runtime.node(name), onNode.get(name) ?? []),
    });
  }
  const waiting = foundOn("").found;
  return {
    hosts,
    hostsMatching: matching.length,
    hostsPerPage: HOSTS_PER_SCREEN,
    waiting: tilesOf(waiting.slice(0, TILES_OF_ONE_HOST), false, TILES_PER_HOST),
    waitingTotal: waiting.length,
  };
}
