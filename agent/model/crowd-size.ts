/** Scales down a container's size for the forecast of a move that takes its crowd aside. Pure. */

import type { MoveSize } from "./move-costs.ts";

/** Below all of these, a crowd cannot gain enough. */
export const MIN_CROWD = { siblings: 4, threads: 64, connections: 250 };

/** A thread or a connection of the crowd takes this share of the time that it would take with CRIU. */
const THREAD_SHARE = 0.25;
const CONNECTION_SHARE = 0.12;
/** A sibling takes the time of a thread, and this share of what a process takes beyond that. */
const SIBLING_SHARE = 0.15;

const saved = (count: number, least: number, share: number): number =>
  Math.round(Math.max(0, count - least) * (1 - share));

/** Returns the size of a container that CRIU alone would move in the same time. */
export function withCrowd(size: MoveSize, siblings: number): MoveSize {
  const { connections = 0, descriptors = 0, processes, threads = 0 } = size;
  const fewerConnections = saved(connections, MIN_CROWD.connections, CONNECTION_SHARE);
  const fewerProcesses = siblings < MIN_CROWD.siblings ? 0 : saved(siblings, 0, SIBLING_SHARE);
  return {
    ...size,
    processes: Math.max(1, processes - fewerProcesses),
    threads: threads - saved(threads - processes, MIN_CROWD.threads, THREAD_SHARE),
    connections: connections - fewerConnections,
    descriptors: Math.max(0, descriptors - fewerConnections),
  };
}
