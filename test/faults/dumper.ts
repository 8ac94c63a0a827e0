/** Finds the CRIU that dumps a process. */

import { readFileSync } from "node:fs";

/** Returns the pid of the CRIU that traces a process, or 0 if there is none. */
export function dumperOf(pid: number): number {
  try {
    const [, tracer = "0"] = /^TracerPid:\s*(\d+)$/m.exec(readFileSync(`/proc/${pid}/status`, "utf8")) ?? [];
    if (tracer === "0") return 0;
    return readFileSync(`/proc/${tracer}/comm`, "utf8").trim() === "criu" ? Number(tracer) : 0;
  } catch {
    return 0; // one of the processes has ended
  }
}
