/** Writes the pages of docs/reference: `npm run docs`. */

import { writeFile } from "node:fs/promises";
import { join } from "node:path";

import { REFERENCE } from "./pages.ts";

for (const { generate, path } of REFERENCE)
  await writeFile(join(import.meta.dirname, "../..", path), await generate());
