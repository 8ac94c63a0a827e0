/** Runs the tests in which a host or a container runs out of something. They take too long for CI. */

import { defineConfig } from "vitest/config";

export default defineConfig({
  test: {
    name: "exhaustion",
    dir: "test/exhaustion",
    testTimeout: 400_000,
    hookTimeout: 240_000,
    fileParallelism: false,
    maxWorkers: 1,
  },
});
