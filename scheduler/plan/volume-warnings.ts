/** Warns of volumes that their containers can no longer write to. Pure. */

import { type Cluster, nameOf } from "../state/cluster.ts";
import { userOf } from "../state/volumes.ts";
import type { ObservedNodes } from "./observed-cluster.ts";

const MOST_WARNINGS = 5;

export function readOnlyWarnings(cluster: Cluster, { nodes }: ObservedNodes): string[] {
  const warnings: string[] = [];
  for (const [node, names] of cluster.index.volumes.onNode) {
    const ids = new Set(nodes.get(node)?.report.readOnlyVolumes);
    if (ids.size === 0) continue;
    for (const volume of [...names].flatMap((name) => cluster.state.volumes[name] ?? [])) {
      const user = userOf(cluster, volume);
      if (ids.has(volume.id) && volume.node === node && user !== undefined)
        warnings.push(
          `the volume ${volume.name} is read-only, because the disk of ${node} was full or has failed: make room there, and run "godwit restart ${nameOf(user)}"`,
        );
    }
  }
  return warnings.slice(0, MOST_WARNINGS);
}
