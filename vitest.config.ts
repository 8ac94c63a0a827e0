import { defineConfig } from "vitest/config";

import { CODE_CACHE } from "./services/dev/launch.ts";
import { BorrowersLast } from "./test/ci/sequencer.ts";

/** On a busy machine everything takes longer, and a limit that is not reached costs nothing. */
const SHARED = {
  expect: { poll: { timeout: 60_000 } },
  // A test that names a missing image must not ask Docker Hub for it, and no build may use the machine's Docker.
  env: { ...CODE_CACHE, GODWIT_PULL: "never", GODWIT_BUILDER: "buildah" },
  // Node runs the TypeScript itself, as in production. That is faster than what Vite makes of it.
  experimental: { viteModuleRunner: false, nodeLoader: false },
  tags: [{ name: "main", description: "the main path of a page of the manual; see test/ci/main-path.ts" }],
  setupFiles: [
    "test/ci/compile-cache.ts",
    "test/ci/equal-buffers.ts",
    "test/ci/property-seed.ts",
    "test/ci/whole-messages.ts",
  ],
};
/** Settings for tests of whole clusters on the real kernel. */
export const CLUSTER = {
  ...SHARED,
  expect: { poll: { ...SHARED.expect.poll, interval: 400 } },
  testTimeout: 600_000,
  hookTimeout: 600_000,
  globalSetup: ["test/e2e/leftovers.ts"],
};
/** They depend on how busy hosts are, or on how long something takes. */
const MEASURING = ["test/e2e/balance.test.ts", "test/e2e/budget.test.ts", "test/e2e/return.test.ts"];
/** These tests use neither the C code nor leases, so CI may run them beside its virtual machine. */
const SERVICES = [
  "{services/api,services/cli,services/client,services/web,shared,deploy}/**/*.integration.test.ts",
  "test/compat/*.test.ts",
];
const INTEGRATION = { ...SHARED, testTimeout: 240_000, hookTimeout: 240_000, isolate: false };
const SIMULATION = "test/sim/sim.test.ts";
/** While some files wait for a lease or a timer, the others keep two cores busy. */
const AT_ONCE = 3;

export default defineConfig({
  test: {
    reporters: ["default"],
    sequence: { sequencer: BorrowersLast },
    projects: [
      {
        // These need no root and no set-up. The files share their modules, which halves the time.
        test: {
          name: "unit",
          include: [
            "{agent,scheduler,services,shared,proto,deploy}/**/*.test.ts",
            "test/{bench/manual/*,churn/state/system-calls,ci/*,compose/*,faults/states,sim/*,swarm/*}.test.ts",
          ],
          exclude: ["**/*.integration.test.ts", SIMULATION],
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
          include: ["{agent,scheduler,services}/**/*.integration.test.ts", "test/fuzz/*.test.ts"],
          exclude: SERVICES,
          ...INTEGRATION,
          sequence: { groupOrder: 1 },
          maxWorkers: AT_ONCE,
        },
      },
      {
        test: {
          name: "services",
          include: SERVICES,
          ...INTEGRATION,
          sequence: { groupOrder: 4 },
          maxWorkers: 1,
        },
      },
      {
        test: {
          name: "cluster",
          include: ["test/{e2e,faults,churn}/**/*.test.ts", "test/web/page.test.ts"],
          exclude: ["test/churn/state/system-calls.test.ts", "test/faults/states.test.ts", ...MEASURING],
          ...CLUSTER,
          sequence: { groupOrder: 1 },
          maxWorkers: AT_ONCE,
        },
      },
      {
        test: {
          name: "measuring",
          include: MEASURING,
          ...CLUSTER,
          fileParallelism: false,
          sequence: { groupOrder: 2 },
          maxWorkers: 1,
        },
      },
      {
        // CI gives it only the CPU time that others leave. Each seed has a limit of CPU time instead.
        test: {
          name: "simulation",
          include: [SIMULATION],
          ...SHARED,
          testTimeout: 0,
          hookTimeout: 0,
          sequence: { groupOrder: 3 },
        },
      },
    ],
  },
});
