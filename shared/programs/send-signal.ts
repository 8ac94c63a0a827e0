import { GodwitError } from "../error.ts";

/** Signals a process, or the group of a negative pid. Returns false if it has already ended. */
export function sendSignal(pid: number, signal: NodeJS.Signals | number): boolean {
  try {
    return process.kill(pid, signal);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === "ESRCH") return false;
    throw GodwitError.from(error);
  }
}
