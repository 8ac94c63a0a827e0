/** Measures those properties of this host that running processes keep relying on after a move. */

import { cpuRanges } from "../../proto/contract/rates.ts";
import type { Platform } from "../../proto/gen/godwit/v1/spec.ts";
import { describeVdso } from "../criu/vdso.ts";
import { mustRun } from "../../shared/programs/command.ts";
import { readText } from "../../shared/linux/proc.ts";

/** @param xsaveProgram the program built from agent/c/platform/xsave.c; without it, the XSAVE area is not known */
export async function measurePlatform(xsaveProgram: string | undefined): Promise<Platform> {
  const xsave = xsaveProgram === undefined ? "0" : (await mustRun(xsaveProgram, [])).stdout;
  const [bytes, ...components] = xsave.trim().split(" ");
  const possible = cpuRanges(readText("/sys/devices/system/cpu/possible").trim()) ?? [];
  return {
    xsaveBytes: Number(bytes),
    xsaveLayout: components.join(" "),
    possibleCpus: possible.reduce((sum, [first, last]) => sum + last - first + 1, 0),
    ...describeVdso(),
  };
}
