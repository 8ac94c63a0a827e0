/** Marks the tests with real containers that `npm test` runs. docs.test.ts checks that each page of the manual has one. */

import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";

import type { TestOptions } from "vitest";

declare module "vitest" {
  interface TaskMeta {
    pages?: readonly string[];
  }
}

/** @param pages names of files in docs, without ".md" */
export const mainPathOf = (...pages: string[]): TestOptions => ({ tags: ["main"], meta: { pages } });

/** Returns the files with such tests, each with its pages. Reading them is much faster than loading them. */
export function mainPaths(): Map<string, string[]> {
  const files = globSync(join(import.meta.dirname, "../e2e/*.test.ts"));
  const pagesIn = (file: string): string[] =>
    [...readFileSync(file, "utf8").matchAll(/mainPathOf\((".*?")\)/g)].flatMap(
      ([, list]) => JSON.parse(`[${list}]`) as string[],
    );
  return new Map(files.map((file) => [file, pagesIn(file)] as const).filter(([, pages]) => pages.length > 0));
}
