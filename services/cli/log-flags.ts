/** The flags of all commands that print logs. */

import { Option } from "commander";
import { parseCount, parseSinceMs } from "../../shared/text/quantity.ts";

export interface LogFlags {
  readonly follow: boolean;
  /** Number of last lines to show; a negative number means all. */
  readonly tail: number;
  /** Lines before this time, in milliseconds since 1970, are left out. */
  readonly since?: number;
  /** Lines from this time on are left out. */
  readonly until?: number;
  readonly timestamps: boolean;
  readonly raw: boolean;
}

const parseTime = (text: string): number => parseSinceMs(text, Date.now());

export const logOptions = (): Option[] => [
  new Option("-f, --follow", "keep printing new output").default(false),
  new Option("-n, --tail <lines>", "print only this many of the last lines, or all (default)")
    .argParser((text) => (text === "all" ? -1 : parseCount(text, "number of lines")))
    .default(-1),
  new Option(
    "--since <time>",
    "print only lines from this time on: 10m (ago), 2026-01-31T12:00:00Z, or seconds since 1970",
  ).argParser(parseTime),
  new Option("--until <time>", "print only lines from before this time")
    .argParser(parseTime)
    .conflicts("follow"),
  new Option("-t, --timestamps", "print the time of each line").default(false),
  new Option("--raw", "on a terminal, pass on all escape sequences, and not only colours").default(false),
];
