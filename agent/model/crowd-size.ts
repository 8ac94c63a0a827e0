/** Scales down a container's size for the forecast of a move that takes its crowd aside. Pure. */

import type { MoveSize } from "./move-costs.ts";

/** Below all of these, a crowd cannot gain enough. */
export const MIN_CROWD = { siblings: 4, threads: 64, connections: 250 };

/** A thread or a connection of the crowd takes this share of the time that it would take with CRIU. */
const THREAD_SHARE = 0.25;
const CONNECTION_SHARE = 0.12;

const saved = (count: number, least: number, share: number): number =>
  Math.round(Math.max(0, count - least) * (1 - share));

/** Returns the size of a container that CRIU alone would move in the same time. A sibling counts as one thread. */
export function withCrowd(size: MoveSize, siblings: number): MoveSize {
  const { connections = 0, descriptors = 0, processes, threads = 0 } = size;
  const fewerConnections = saved(connections, MIN_CROWD.connections, CONNECTION_SHARE);
  return {
    ...size,
    processes: siblings < MIN_CROWD.siblings ? processes : Math.max(1, processes - siblings),
    threads: threads - saved(threads - processes, MIN_CROWD.threads, THREAD_SHARE),
    connections: connections - fewerConnections,
    descriptors: Math.max(0, descriptors - fewerConnections),
  };
}
