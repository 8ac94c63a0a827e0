/** Names the address spaces of processes: "1-" and the pid inside the container. Shared memory has "2-". Pure. */

const OF_PROCESS = "1-";

export const spaceOfProcess = (pid: number): string => OF_PROCESS + pid;

/** Returns the pid of the process that an address space belongs to, or undefined for shared memory. */
export const processOf = (space: string): number | undefined =>
  space.startsWith(OF_PROCESS) ? Number(space.slice(OF_PROCESS.length)) : undefined;
