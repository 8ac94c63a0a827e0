/** Says which nodes save power, and what still needs a node that is to be switched off. Pure. */

import { type NodePower, PowerPhase } from "../../proto/gen/godwit/v1/power.ts";
import type { Cluster } from "./cluster.ts";
import { type Outcome, reject } from "./rejection.ts";

type Powered = { readonly power?: Readonly<NodePower> | undefined; readonly leaving?: unknown } | undefined;

export const phaseOf = (node: Powered): PowerPhase => node?.power?.phase ?? PowerPhase.UNSPECIFIED;

/** Whether the node is out of service to save power: it is being emptied, or is down. */
export const isSavingPower = (node: Powered): boolean => phaseOf(node) !== PowerPhase.UNSPECIFIED;

/** Whether the host was told to power off and is not back in service. It is empty, and is expected to be silent. */
export const isDown = (node: Powered): boolean =>
  isSavingPower(node) && phaseOf(node) !== PowerPhase.EMPTYING;

/** Whether the node saves power, and can be expected to take containers when they need it. */
export function isInReserve(node: Powered): boolean {
  const hangsInShutdown = phaseOf(node) === PowerPhase.STILL_ON && node?.leaving !== undefined;
  return (
    isSavingPower(node) &&
    phaseOf(node) !== PowerPhase.STILL_OFF &&
    !hangsInShutdown &&
    node?.power?.cordoned !== true
  );
}

export const downText = (name: string): string =>
  `node ${name} is off to save power: "godwit node wake ${name}" switches it on`;

/** Returns why the host has not gone off, or has not come on. */
export function powerFaultOf(node: Powered): string | undefined {
  if (phaseOf(node) === PowerPhase.STILL_ON) return `did not go off: ${node?.power?.reason}`;
  return phaseOf(node) === PowerPhase.STILL_OFF ? `did not wake: ${node?.power?.reason}` : undefined;
}

/** Refuses to remove a node that is powering off: it could rejoin and get containers before "off" takes effect. */
export const stoppingCheck = (name: string, node: Powered): Outcome =>
  phaseOf(node) === PowerPhase.STOPPING
    ? reject("refused", `node ${name} is being switched off: try again in a few minutes`)
    : undefined;

/** Returns what the log still has on the node; undefined means that it may be switched off. */
export function dutyOf({ index, state }: Cluster, name: string): string | undefined {
  if (index.onNode.has(name) || index.arriving.has(name) || index.leaving.has(name))
    return "it has containers";
  if (index.volumes.onNode.has(name)) return "it has volumes";
  if (index.keeping.has(name)) return "it keeps checkpoints";
  if (state.voters?.nodes.includes(name) || state.voters?.previous.includes(name)) return "it is a voter";
  return state.connectivity?.entry?.node === name ? "it holds the entry address" : undefined;
}
