import { expect } from "vitest";

import type { TestCluster } from "../../e2e/cluster.ts";
import { AS_USER, Holder } from "./holder.ts";

/** Expects a move to be refused with these words, unless this kernel has no such state. The program must notice nothing. */
export async function expectRefusal(cluster: TestCluster, kind: string, words: string): Promise<void> {
  await using holder = new Holder(cluster, kind);
  await holder.start(["--memory", "32m", ...AS_USER], "holder", ["--all", `--only=refused-${kind}`]);
  const { code, stderr } = await cluster.cli(["move", kind, "n2"]);
  const counts = (await holder.check("SIGUSR2")).get(`refused-${kind}`);
  if (counts?.lacking === 1) return;
  expect([code, counts?.done, stderr], kind).toEqual([3, 1, expect.stringContaining(words)]);
}
