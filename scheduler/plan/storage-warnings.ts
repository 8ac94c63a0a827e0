/** Warns of shared storage that does not answer. Pure. */

import { storageFeature } from "../../proto/contract/volumes.ts";
import { NodeState } from "../../proto/gen/godwit/v1/log.ts";
import { someOf } from "../model/quantity.ts";
import type { Cluster } from "../state/cluster.ts";
import type { ObservedNodes } from "./observed-cluster.ts";

export function storageWarnings({ state }: Cluster, { nodes }: ObservedNodes): string[] {
  const silent = [...nodes].flatMap(([node, { report }]) => {
    const known = state.nodes[node]?.state === NodeState.READY ? state.nodes[node].info?.features : undefined;
    return (report.silentStorages ?? []).flatMap((name) =>
      known?.includes(storageFeature(name)) ? { name, node } : [],
    );
  });
  return [...Map.groupBy(silent, ({ name }) => name)].map(
    ([name, where]) =>
      `the storage ${name} does not answer on ${someOf(where.map(({ node }) => node))}: its containers wait for it`,
  );
}
