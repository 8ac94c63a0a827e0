import { test } from "vitest";

import { TestCluster } from "./cluster.ts";
import { expectShares } from "./shares.ts";

test("an isolated container gets only its share of the kernel's tables, also after a move", async () => {
  await using cluster = await TestCluster.borrow("python");
  await expectShares(cluster);
});
