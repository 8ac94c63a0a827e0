/** Says which room a node should keep free for the containers that would fail over to its replicas. Pure. */

import { type Container, DesiredState } from "../../proto/gen/godwit/v1/log.ts";
import { hasRoom } from "./capacity.ts";
import { type Cluster, type NodeUse, roomOf } from "./cluster.ts";
import { usersOf } from "./sharing.ts";

/** Returns the containers whose volumes have replicas on this node. */
function standingBy(cluster: Cluster, node: string): Container[] {
  const { index, state } = cluster;
  const volumes = [...(index.volumes.onNode.get(node) ?? [])].flatMap((name) => state.volumes[name] ?? []);
  return [
    ...new Set(volumes.flatMap((volume) => (volume.replicaNode === node ? usersOf(cluster, volume) : []))),
  ];
}

const plus = (use: Readonly<NodeUse>, containers: readonly Container[]): NodeUse =>
  containers.map(roomOf).reduce<NodeUse>(
    (sum, { cpuMillis, memoryBytes }) => ({
      ...sum,
      cpuMillis: sum.cpuMillis + cpuMillis,
      memoryBytes: sum.memoryBytes + memoryBytes,
    }),
    { ...use },
  );

/** Whether the `arriving` containers would leave this node too little room for the failover of any one host. */
export function takesReplicaRoom(
  cluster: Cluster,
  name: string,
  use: Readonly<NodeUse>,
  arriving: readonly Container[],
): boolean {
  const [node, [first, ...others]] = [cluster.state.nodes[name], arriving];
  if (node === undefined || first === undefined) return false;
  const expected = standingBy(cluster, name).filter(
    (one) => one.desired === DesiredState.RUNNING && !arriving.includes(one),
  );
  return Map.groupBy(expected, ({ allocation }) => allocation?.node)
    .values()
    .some((ofHost) => !hasRoom(node, plus(use, [...ofHost, ...others]), roomOf(first)));
}
