/** Forgets hosts that are marked as stolen as soon as nothing runs there: whatever they had never comes back. */

import type { Command } from "../../proto/gen/godwit/v1/log.ts";
import { isStolen } from "../state/removed-hosts.ts";
import type { Cluster } from "../state/cluster.ts";
import { command } from "../state/command.ts";
import { stoppingCheck } from "../state/power.ts";

export const planStolenHosts = ({ index, state }: Cluster): Command[] =>
  Object.keys(state.barredHosts).flatMap((name) => {
    const node = state.nodes[name];
    if (node === undefined || !isStolen(state, name) || stoppingCheck(name, node) !== undefined) return [];
    const holds = index.onNode.has(name) || index.arriving.has(name) || index.leaving.has(name);
    return holds && !node.fenced ? [] : command("nodeRemoved", { node: name, stopsOneShots: true });
  });
