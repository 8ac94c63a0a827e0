/**
 * npm run bench -- limits, npm run bench -- limits-vm
 *
 * Measures each limit before and after a move, beside a container without limits, and what a disk quota costs.
 * With --vm, the hosts are virtual machines with pure cgroup v2. They are emulated, so only their limited figures mean
 * something. Asserts nothing.
 */

import { AS_IN_PRODUCTION, TestCluster } from "../e2e/cluster.ts";
import { VmCluster } from "../vm/cluster.ts";
import { printLimits } from "./limits-table.ts";

await using cluster = process.argv.includes("--vm")
  ? await VmCluster.start([
      { name: "n1", suite: "bookworm" },
      { name: "n2", suite: "trixie" },
    ])
  : await TestCluster.start(2, AS_IN_PRODUCTION);
await printLimits(cluster);
