/** Reads the programs that tests run in containers. */

import { readFileSync } from "node:fs";

export const workload = (file: string): string =>
  readFileSync(new URL(`workload/${file}`, import.meta.url), "utf8");
