/** Runs programs with low priority. */

/**
 * Returns the command that runs a program with low priority for CPU and disk. This makes the program slower
 * and not the containers that run. The pid of the command is the program's own.
 */
export function inBackground(path: string, args: readonly string[]): [path: string, args: string[]] {
  // The class is "best effort", at the lowest of its eight levels. In the class "idle", the program would
  // never get its turn on a busy disk.
  return ["nice", ["-n", "5", "ionice", "-c", "2", "-n", "7", path, ...args]];
}
