/** Finds and enters the namespaces of a cluster's hosts and of its client. */

import { openSync } from "node:fs";
import { join } from "node:path";

import { enterNamespace, Namespace, recordedProcess, unshare } from "../../shared/linux/process.ts";
import { GodwitError } from "../../shared/error.ts";
import { isPureV2 } from "./cgroups.ts";
import { planCluster } from "./plan.ts";
import { clusterGroups, type DevRecord, processLives, type ProcessRecord } from "./record.ts";

/**
 * Name of the cgroup for a host's own processes. cgroup v2 allows no processes in the host's root group, so
 * they go into this one.
 */
export const OWN_GROUP = "host";

/** Lists the groups that processes of this host are in, one for each hierarchy, as seen from outside the host. */
export const ownGroups = (record: DevRecord, node: string): string[] =>
  clusterGroups(record).map((group) => join(group, node, isPureV2(record.hierarchies) ? OWN_GROUP : ""));

/** Returns the agent that the host's shim has recorded; undefined when it is not alive. */
export const recordedAgent = (stateDir: string): ProcessRecord | undefined =>
  recordedProcess(join(stateDir, "agent.json"));

/** Returns the pid of a process that keeps the host's namespaces: its shim, or its agent while the shim is dead. */
export function namespaceHolder(record: DevRecord, node: string): number {
  const shim = record.processes[node];
  if (!/^n\d+$/.test(node) || shim === undefined) {
    throw new GodwitError("not-found", `there is no host '${node}'; use n1 to n${record.nodeCount}`);
  }
  if (processLives(record, shim)) return shim.pid;
  const agent = recordedAgent(join(record.dataDir, "hosts", node, "state"));
  if (agent === undefined) throw new GodwitError("unavailable", `host ${node} is not running`);
  return agent.pid;
}

/** Enters the network, UTS, cgroup and mount namespaces of this process. Only synchronous file calls see them. */
export function enterNamespacesOf(pid: number): void {
  const kinds = {
    net: Namespace.network,
    uts: Namespace.uts,
    cgroup: Namespace.cgroup,
    mnt: Namespace.mount,
  };
  const opened = Object.entries(kinds).map(([name, kind]) => ({
    kind,
    descriptor: openSync(`/proc/${pid}/ns/${name}`, "r"),
  }));
  unshare(Namespace.fileSystemState); // a thread that shares this state may not change its mount namespace
  for (const { kind, descriptor } of opened) enterNamespace(descriptor, kind);
}

/** Enters the client's network namespace. Everything else of the client is this machine's. */
export function enterClient({ clientDistance, dataDir, nodeCount }: DevRecord): void {
  if (clientDistance === undefined)
    throw new GodwitError(
      "not-found",
      "this cluster has no client; 'godwit dev up --client-distance' adds one",
    );
  const { clientNetns } = planCluster(dataDir, nodeCount);
  enterNamespace(openSync(`/run/netns/${clientNetns}`, "r"), Namespace.network);
}
