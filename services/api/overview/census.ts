/** Counts a cluster's containers and sorts them by host, in slices between which the scheduler does its own work. */

import { setImmediate as turn } from "node:timers/promises";

import { projectOfSpec } from "../../../proto/contract/rights.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { type DeepReadonlyState, isDown, type Scheduler } from "../../../scheduler/mod.ts";
import { containerState, type StateContainer } from "../view/container.ts";

/** The census yields to the event loop after this many containers, which take less than a millisecond. */
export const SLICE = 250;

/** Neither a name nor a search has a capital letter, so a search cannot match across two names. */
const BETWEEN_NAMES = "X";

export interface Census {
  /** Names of the nodes, by rack and then by name. */
  readonly nodes: readonly string[];
  readonly nodesReady: number;
  readonly nodesOff: number;
  /** Containers without a host are under the empty name. */
  readonly onNode: ReadonlyMap<string, readonly StateContainer[]>;
  /** Each host has its containers' names in one text, so that a search need not look at every container. */
  readonly namesOn: ReadonlyMap<string, string>;
  readonly ofProject: ReadonlyMap<string, { readonly running: number; readonly total: number }>;
}

type StateNode = DeepReadonlyState["nodes"][string];

export const byNumbers = new Intl.Collator("en", { numeric: true }).compare;

export const rackOf = (node: StateNode | undefined): string =>
  node?.labels["rack"] ?? node?.info?.labels["rack"] ?? "";

/** @param before the last census, whose order of the nodes is nearly right and therefore quick to sort */
export async function takeCensus(
  scheduler: Pick<Scheduler, "containerIds" | "state">,
  before: Census | undefined,
): Promise<Census> {
  const state = scheduler.state();
  const onNode = new Map<string, StateContainer[]>();
  const ofProject = new Map<string, { running: number; total: number }>();
  let seen = 0;
  for (const id of scheduler.containerIds()) {
    if ((seen += 1) % SLICE === 0) await turn();
    const container = state.containers[id];
    if (container === undefined) continue;
    const node = state.nodes[container.allocation?.node ?? ""];
    const [host, project] = [node?.info?.name ?? "", projectOfSpec(container.spec) ?? ""];
    if (onNode.get(host)?.push(container) === undefined) onNode.set(host, [container]);
    const counts = ofProject.get(project) ?? { running: 0, total: 0 };
    if (counts.total === 0) ofProject.set(project, counts);
    const name = containerState(container, node?.state === NodeState.LOST);
    counts.total += 1;
    counts.running += Number(name === "running" || name === "migrating");
  }
  const namesOn = new Map<string, string>();
  seen = 0;
  for (const [host, containers] of onNode) {
    namesOn.set(host, containers.map(({ spec }) => spec?.name).join(BETWEEN_NAMES));
    if ((seen += containers.length) < SLICE) continue;
    seen = 0;
    await turn();
  }
  const nodes = [...new Set([...(before?.nodes ?? []), ...Object.keys(state.nodes)])]
    .filter((name) => state.nodes[name] !== undefined)
    .sort((a, b) => byNumbers(rackOf(state.nodes[a]), rackOf(state.nodes[b])) || byNumbers(a, b));
  const on = nodes.filter((name) => !isDown(state.nodes[name]));
  const nodesReady = on.filter((name) => state.nodes[name]?.state === NodeState.READY).length;
  return { namesOn, nodes, nodesReady, nodesOff: nodes.length - on.length, onNode, ofProject };
}
