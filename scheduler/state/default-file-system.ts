/** Chooses the file system of a new volume or disk quota for which nobody has named one. */

import type { NodeInfo } from "../../proto/gen/godwit/v1/log.ts";

interface HasNodes {
  readonly nodes: Readonly<Record<string, { readonly info: Pick<NodeInfo, "prefersXfs"> | undefined }>>;
}

/** Below this size, the XFS journal would add more than a quarter to the space used on the host's disk. */
const XFS_FROM_BYTES = 256 * 2 ** 20;

/** Undefined means btrfs. No node of an earlier version's log prefers XFS, so its entries keep their meaning. */
export function defaultFileSystem(state: HasNodes, sizeBytes: number): "xfs" | undefined {
  if (sizeBytes < XFS_FROM_BYTES) return undefined;
  const nodes = Object.values(state.nodes);
  return nodes.length > 0 && nodes.every(({ info }) => info?.prefersXfs) ? "xfs" : undefined;
}
