import { defineConfig } from "vitest/config";

import { CODE_CACHE } from "./services/dev/launch.ts";

/** On a busy machine everything takes longer, and a limit that is not reached costs nothing. */
const SHARED = {
  expect: { poll: { timeout: 60_000 } },
  // A test that names a missing image must not ask Docker Hub for it.
  env: { ...CODE_CACHE, GODWIT_PULL: "never" },
  // Node runs the TypeScript itself, as in production. That is faster than what Vite makes of it.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  setupFiles: ["test/ci/equal-buffers.ts", "test/ci/property-seed.ts"],
};
/** Settings for tests of whole clusters on the real kernel. */
export const CLUSTER = {
  ...SHARED,
  testTimeout: 600_000,
  hookTimeout: 600_000,
  globalSetup: ["test/e2e/leftovers.ts"],
};
/** They are about how busy hosts are, or how long something takes. */
const MEASURING = ["test/e2e/balance.test.ts", "test/e2e/budget.test.ts"];

export default defineConfig({
  test: {
    reporters: ["default"],
    projects: [
      {
        // Tests without a server finish within a minute. The files share their modules, which halves the time.
        test: {
          name: "unit",
          include: [
            "{agent,scheduler,services,shared,proto,deploy}/**/*.test.ts",
            "test/{ci,faults}/{docs,skips,states}.test.ts",
          ],
          exclude: ["**/*.integration.test.ts"],
          ...SHARED,
          testTimeout: 240_000,
          hookTimeout: 240_000,
          isolate: false,
          sequence: { groupOrder: 0 },
          maxWorkers: 2,
        },
      },
      {
        // One part each, with real servers, processes or the kernel. They wait more than they work.
        test: {
          name: "integration",
          include: [
            "{agent,scheduler,services,shared,deploy}/**/*.integration.test.ts",
            "test/{sim,compat,fuzz}/*.test.ts",
          ],
          ...SHARED,
          testTimeout: 240_000,
          hookTimeout: 240_000,
          isolate: false,
          sequence: { groupOrder: 1 },
          maxWorkers: 4,
        },
      },
      {
        // Three at a time keep two cores busy; more only make each of them slower.
        test: {
          name: "cluster",
          include: ["test/{e2e,faults,churn}/**/*.test.ts"],
          exclude: ["test/faults/states.test.ts", ...MEASURING],
          ...CLUSTER,
          sequence: { groupOrder: 2 },
          maxWorkers: 3,
        },
      },
      {
        test: {
          name: "measuring",
          include: MEASURING,
          ...CLUSTER,
          fileParallelism: false,
          sequence: { groupOrder: 3 },
          maxWorkers: 1,
        },
      },
    ],
  },
});
