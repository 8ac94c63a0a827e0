/** Runs the tests of real programs, separately from the other tests. */

import { defineConfig } from "vitest/config";

export default defineConfig({
  test: {
    name: "programs",
    dir: "test/programs",
    env: { GODWIT_PULL: "never", GODWIT_BUILDER: "buildah" },
    // The default reporter keeps the reason for a failure until the end of the run.
    reporters: ["verbose"],
    testTimeout: 400_000,
    hookTimeout: 240_000,
    fileParallelism: false,
    maxWorkers: 1,
  },
});
