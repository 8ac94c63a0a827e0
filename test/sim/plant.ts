/** Plants a bug into the source of a file. Pure. */

import type { SeedKind } from "./seed-kind.ts";

interface Rewrite {
  readonly file: string;
  /** Text that must occur exactly once in the file. */
  readonly line: string;
  readonly instead: string;
}

export interface Rewritten {
  readonly name: string;
  readonly what: string;
  readonly rewrites: readonly Rewrite[];
}

export interface Planted extends Rewritten {
  /** The only kind of seeds in which the bug can show, or is likely to. */
  readonly seeds?: SeedKind;
}

/** Returns the file's source with the bug in it. */
export const plant = (bug: Rewritten, file: string, source: string): string => {
  let planted = source;
  for (const { file: of, line, instead } of bug.rewrites) {
    if (of !== file) continue;
    if (planted.split(line).length !== 2)
      throw new Error(
        `the bug "${bug.name}" is planted at a line of ${file} that is not there once: ${line}`,
      );
    planted = planted.replace(line, () => instead);
  }
  return planted;
};
