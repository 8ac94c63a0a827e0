/** Fails if folders of the source that lie side by side import each other. */

import { execFileSync } from "node:child_process";
import { existsSync, readFileSync } from "node:fs";
import { dirname, join } from "node:path";

import { circlesAmong } from "./folder-circles.ts";

const IS_FOR_TESTS = /^test\/|\.test\.ts$|\/(gen|test|testing)\//;
const IMPORT = /(?:from|import\(?|#include) ?"([^"]+\.(?:ts|h))"/g;

process.chdir(join(import.meta.dirname, "../.."));
const imports = execFileSync("git", ["ls-files", "-co", "--exclude-standard", "*.ts", "*.[ch]"], {
  encoding: "utf8",
})
  .split("\n")
  .filter((file) => existsSync(file) && !IS_FOR_TESTS.test(file))
  .flatMap((file) =>
    [...readFileSync(file, "utf8").matchAll(IMPORT)].map(
      ([, path = ""]) => [file, join(dirname(file), path)] as const,
    ),
  );
const circles = circlesAmong(imports);
for (const circle of circles) console.error(`${circle}\n`);
process.exitCode = circles.length === 0 ? 0 : 1;
