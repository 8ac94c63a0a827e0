/** Commands that take a node through the phases of saving power. */

import { isId } from "../../../proto/contract/ids.ts";
import { type Node, NodeState, type PowerChanged } from "../../../proto/gen/godwit/v1/log.ts";
import { NodePower, type NodePowerSet, PowerPhase } from "../../../proto/gen/godwit/v1/power.ts";
import { BalancePolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { LONGEST_REASON } from "../command.ts";
import type { Cluster } from "../cluster.ts";
import { dutyOf, isSavingPower, phaseOf } from "../power.ts";
import { type ApplyContext, noSuchNode, type Outcome, reject } from "../rejection.ts";
import { balanceSettingsOf } from "./balancing.ts";
import { drainStarted, endDrain } from "./maintenance.ts";

const { EMPTYING, OFF, STARTING, STILL_OFF, STILL_ON, STOPPING, UNSPECIFIED: ON } = PowerPhase;

/** The allowed transitions. A phase may follow itself when its power command is retried. */
const NEXT: Readonly<Record<PowerPhase, readonly PowerPhase[]>> = {
  [ON]: [EMPTYING],
  [EMPTYING]: [STOPPING, ON],
  [STOPPING]: [STOPPING, OFF, STILL_ON],
  [OFF]: [STARTING, ON],
  [STILL_ON]: [OFF, ON],
  [STARTING]: [STARTING, STILL_OFF, ON],
  [STILL_OFF]: [STILL_OFF, STARTING, ON],
};

const PARALLEL_MOVES = 2;

/** Whether hosts are switched off. If not, those that are off are switched on. */
export function switchesHostsOff({ state }: Pick<Cluster, "state">): boolean {
  const { policy, savePower } = balanceSettingsOf(state);
  return savePower === true && policy === BalancePolicy.AUTO;
}

/** The planner could not see what operators have asked for meanwhile, so this is checked again. */
function whyNotDown(cluster: Cluster, node: Node, { node: name, to }: PowerChanged): string | undefined {
  if (!switchesHostsOff(cluster)) return "the cluster does not save power";
  if (node.power?.exempt === true || node.power?.wanted === true) return "an operator wants it on";
  if (node.state !== NodeState.READY) return "it is lost";
  if (to === STOPPING) return dutyOf(cluster, name);
  return node.schedulable ? undefined : "it is cordoned";
}

function changeCheck(cluster: Cluster, node: Node, change: PowerChanged): Outcome {
  const { from, id, node: name, to } = change;
  if (!isId(id)) return reject("invalid", `${id} is not a valid id`);
  if (phaseOf(node) !== from) return reject("refused", `node ${name} is no longer in the phase ${from}`);
  if (!NEXT[from].includes(to)) return reject("invalid", `the phase ${to} does not follow ${from}`);
  const why = to === EMPTYING || to === STOPPING ? whyNotDown(cluster, node, change) : undefined;
  if (why !== undefined) return reject("refused", `node ${name} stays on: ${why}`);
  return to === ON && from !== EMPTYING && (node.state !== NodeState.READY || node.leaving !== undefined)
    ? reject("refused", `node ${name} is not up`)
    : undefined;
}

export function powerChanged(cluster: Cluster, change: PowerChanged, context: ApplyContext): Outcome {
  const { from, id, node: name, plan, reason, to, waitMs } = change;
  const node = cluster.state.nodes[name];
  if (node === undefined) return noSuchNode(name);
  const drain = { node: name, drainId: id, deadlineMs: 0, parallel: PARALLEL_MOVES, force: false, all: true };
  const refused =
    changeCheck(cluster, node, change) ??
    (to === EMPTYING ? drainStarted(cluster, { ...drain, plan }, context) : undefined);
  if (refused !== undefined) return refused;
  if (to === ON && node.drain?.outcome === "") endDrain(cluster, name, "cancelled", context.atMs);
  const { cordoned = false, exempt = false, wanted = false } = node.power ?? {};
  node.schedulable = to === ON && !cordoned;
  node.power = {
    phase: to,
    id,
    changedAtMs: context.atMs,
    reason: reason.slice(0, LONGEST_REASON),
    waitMs,
    exempt,
    wanted: wanted && to !== ON && !(from === STARTING && to === STILL_OFF),
    cordoned: cordoned && to !== ON,
    wasDown: to === ON && from !== EMPTYING,
  };
  cluster.altered.add(name);
  (to === ON ? cluster.news.freed : cluster.news.gained).add(name);
  return undefined;
}

export function nodePowerSet(cluster: Cluster, { exempt, node: name, wake }: NodePowerSet): Outcome {
  const node = cluster.state.nodes[name];
  if (node === undefined) return noSuchNode(name);
  const power = (node.power ??= NodePower.create());
  power.exempt = exempt ?? power.exempt;
  if (wake && isSavingPower(node)) power.wanted = true;
  return undefined;
}
