/** Runs the tests that install the package on machines with systemd. */

import { fileURLToPath } from "node:url";

import { defineConfig } from "vitest/config";

/** These tests run separately, because they need the package, and a Debian to install it on. */
export default defineConfig({
  test: {
    root: fileURLToPath(new URL("../..", import.meta.url)),
    include: ["test/rack/**/*.test.ts"],
    // The default reporter keeps the reason for a failure until the end of the run.
    reporters: ["verbose"],
    testTimeout: 3_600_000,
    hookTimeout: 900_000,
    fileParallelism: false,
    maxWorkers: 1,
  },
});
