/** Checks hosts that are off to save power, from the state alone. */

import { CheckpointState } from "../../../proto/gen/godwit/v1/checkpoint.ts";
import { MigrationState, type Node, type State } from "../../../proto/gen/godwit/v1/log.ts";
import { PowerPhase } from "../../../proto/gen/godwit/v1/power.ts";

export const isOff = (node: Node | undefined): boolean =>
  node?.power !== undefined &&
  node.power.phase !== PowerPhase.UNSPECIFIED &&
  node.power.phase !== PowerPhase.EMPTYING;

/** Returns why the node must not be off. */
export function whatNeeds(state: State, name: string): string | undefined {
  const { checkpoints, containers, migrations, nodes, volumes, voters } = state;
  if (nodes[name]?.schedulable === true) return "takes containers";
  if (Object.values(containers).some(({ allocation }) => allocation?.node === name)) return "has a container";
  const moves = Object.values(migrations).filter(
    (one) => one.state === MigrationState.RUNNING || one.state === MigrationState.SWITCHED,
  );
  if (moves.some(({ from, to }) => from === name || to === name)) return "takes part in a move";
  if (Object.values(volumes).some(({ node, replicaNode }) => node === name || replicaNode === name))
    return "has a volume or a replica";
  if (
    Object.values(checkpoints).some(
      (one) => one.state !== CheckpointState.FAILED && one.keepers.includes(name),
    )
  )
    return "keeps a checkpoint";
  return voters?.nodes.includes(name) || voters?.previous.includes(name) ? "is a voter" : undefined;
}

export function powerFault(state: State): string | undefined {
  for (const [name, node] of Object.entries(state.nodes)) {
    const need = isOff(node) ? whatNeeds(state, name) : undefined;
    if (need !== undefined) return `${name} is switched off, and ${need}`;
  }
  return undefined;
}
