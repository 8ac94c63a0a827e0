/** Runs godwit-trees (agent/c/trees). */

import { closeSync, readFileSync, writeFileSync } from "node:fs";
import { text } from "node:stream/consumers";

import { GodwitError } from "../../../shared/error.ts";
import { findOwnProgram } from "../../../shared/programs/installed.ts";
import {
  type Output,
  outputOf,
  type OutputRun,
  type Standby,
} from "../../../shared/programs/piped-command.ts";
import { makeMemfd } from "../../native/memfd.ts";
import type { Paths } from "./differences.ts";

const LONGEST_RUN_MS = 3_600_000;

/** A file that passes godwit-trees the paths to examine, and receives those that it changed; see agent/c/trees/scope.c. */
export class Sheet implements Disposable {
  readonly path: string;
  readonly #opened = new DisposableStack();

  constructor(scope?: Paths) {
    this.path = `/proc/${process.pid}/fd/${this.#opened.adopt(makeMemfd(Buffer.from("godwit-paths"), false), closeSync)}`;
    if (scope !== undefined) writeFileSync(this.path, ["", ...scope, ""].join("\0"), "latin1");
  }

  /** This is valid once the run has succeeded. */
  get edits(): Paths {
    const all = readFileSync(this.path, "latin1");
    return all === "" ? undefined : new Set(all.split("\0"));
  }

  [Symbol.dispose](): void {
    this.#opened.dispose();
  }
}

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
