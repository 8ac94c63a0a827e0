/**
 * Fills Node's compile cache with the sources in the named tree. An emulated processor would need minutes to remove their
 * types and compile them.
 */

import { globSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

const [, , repo = ""] = process.argv;
const sources = [
  ...globSync("{agent,deploy,proto,scheduler,services,shared}/**/*.ts", {
    cwd: repo,
    exclude: ["**/*.test.ts", "**/ui/**"],
  }),
  ...globSync(["vitest.config.ts", "test/{churn,ci,demo,e2e,faults,hosts}/**/*.ts"], { cwd: repo }),
];
for (const source of sources) {
  // Node loads and compiles a module before it finds that the name is missing, and runs nothing of it.
  const importer = `import { "no such name" as _ } from "${pathToFileURL(join(repo, source)).href}";`;
  await import(`data:text/javascript,${encodeURIComponent(importer)}`).catch(() => undefined);
}
