/** Runs godwit-trees (agent/c/trees). */

import { text } from "node:stream/consumers";

import { GodwitError } from "../../../shared/error.ts";
import {
  type Output,
  outputOf,
  type OutputRun,
  type Standby,
} from "../../../shared/programs/piped-command.ts";
import { findOwnProgram } from "../../config.ts";

const LONGEST_RUN_MS = 3_600_000;

export function program(): string {
  const path = findOwnProgram("trees");
  if (path === undefined)
    throw new GodwitError("unavailable", "godwit-trees is missing: run deploy/setup.sh");
  return path;
}

export const start = (args: readonly string[], signal: AbortSignal, standby?: Standby<OutputRun>): Output =>
  standby?.take()?.(args, signal) ?? outputOf(program(), args, signal);

export async function answerTo(
  args: readonly string[],
  standby?: Standby<OutputRun>,
  signal = AbortSignal.timeout(LONGEST_RUN_MS),
): Promise<string> {
  await using output = start(args, signal, standby);
  return (await text(output)).trim();
}
