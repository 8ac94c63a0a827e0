/** Runs the tests on virtual machines. */

import { fileURLToPath } from "node:url";

import { defineConfig } from "vitest/config";

/** These tests run separately, because emulated machines are about thirty times slower than their host. */
export default defineConfig({
  test: {
    root: fileURLToPath(new URL("../..", import.meta.url)),
    include: ["test/vm/**/*.test.ts"],
    // The default reporter keeps the reason for a failure until the end of the run.
    reporters: ["verbose"],
    testTimeout: 14_400_000,
    hookTimeout: 3_600_000,
    fileParallelism: false,
    maxWorkers: 1,
  },
});
