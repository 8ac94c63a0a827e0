/** Runs the tests of real programs, separately from the other tests. */

import { defineConfig } from "vitest/config";

export default defineConfig({
  test: {
    name: "programs",
    dir: "test/programs",
    testTimeout: 900_000,
    hookTimeout: 900_000,
    fileParallelism: false,
    maxWorkers: 1,
  },
});
