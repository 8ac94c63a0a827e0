/** Runs tests inside the virtual machine of main.ts, one file at a time. */

import { join } from "node:path";

import { defineConfig } from "vitest/config";

import { CLUSTER } from "../../vitest.config.ts";

export default defineConfig({
  test: {
    ...CLUSTER,
    root: join(import.meta.dirname, "../.."),
    include: [
      "test/{hosts,e2e,faults,churn,programs,exhaustion}/*.test.ts",
      "{agent,services,shared}/**/*.test.ts",
    ],
    env: { ...CLUSTER.env, GODWIT_KEEP_LOGS: "1" },
    // Loading the modules once for all files saves the emulated processor a quarter of a minute for each.
    isolate: false,
    maxWorkers: 1,
  },
});
