/** Names the address spaces of processes: "1-" and the pid inside the container. Shared memory has "2-". Pure. */

const OF_PROCESS = "1-";
const OF_SEGMENT = "2-";

/** An anonymous segment of shared memory has this name, also when CRIU has restored it as a memfd. */
export const ANONYMOUS_SEGMENT = "/dev/zero";

export const spaceOfProcess = (pid: number): string => OF_PROCESS + pid;
export const spaceOfSegment = (inode: number): string => OF_SEGMENT + inode;

/** Returns the pid of the process that an address space belongs to, or undefined for shared memory. */
export const processOf = (space: string): number | undefined =>
  space.startsWith(OF_PROCESS) ? Number(space.slice(OF_PROCESS.length)) : undefined;

/** Returns the inode of a segment of shared memory, or its id if it is one of System V; undefined for a process. */
export const segmentOf = (space: string): number | undefined =>
  space.startsWith(OF_SEGMENT) ? Number(space.slice(OF_SEGMENT.length)) : undefined;
