import { expect, test } from "vitest";
import { LeaseKnown } from "../../../proto/gen/godwit/v1/agent.ts";
import { Withholding } from "./withholding.ts";

const EPOCH = 7;

/** Returns what a voter reports once it has stored this version of the list on its disk. */
const known = (withheldVersion: number, withheldEpoch = EPOCH): LeaseKnown =>
  LeaseKnown.fromPartial({ votersVersion: 1, withheldEpoch, withheldVersion });

const voters = (nodes: string[], previous: string[] = []): Parameters<Withholding["sinceMs"]>[1] => ({
  version: 1,
  nodes,
  previous,
});

test.each<[string, string[], string[], boolean]>([
  ["one other of three is too few", ["n1", "n2", "n3"], ["n2"], false],
  ["both others of three", ["n1", "n2", "n3"], ["n2", "n3"], true],
  ["the other one of two", ["n1", "n2"], ["n2"], true],
  ["two of three, when the host is no voter", ["n2", "n3", "n4"], ["n2", "n4"], true],
  ["three of five", ["n1", "n2", "n3", "n4", "n5"], ["n2", "n3", "n5"], true],
  ["two of five are too few", ["n1", "n2", "n3", "n4", "n5"], ["n2", "n3"], false],
  ["the only voter never stops", ["n1"], ["n2", "n3"], false],
  ["its own confirmation does not count", ["n1", "n2", "n3"], ["n1", "n2"], false],
  ["without voters no confirmation is needed", [], [], true],
])("which voters have to confirm that n1 is withheld: %s", (_, nodes, confirming, isEnough) => {
  const withholding = new Withholding(EPOCH, 1_000);
  withholding.set(["n1"]);
  for (const [at, voter] of confirming.entries()) withholding.hear(voter, known(2), 100 + at);
  const sinceMs = withholding.sinceMs("n1", voters(nodes));
  expect(sinceMs !== undefined).toBe(isEnough);
  if (isEnough && nodes.length > 0) expect(sinceMs).toBe(100 + confirming.length - 1);
});

test("a confirmation counts only for hosts in its version of the list, and only with this leader", () => {
  const withholding = new Withholding(EPOCH, 1_000);
  withholding.set(["n1"]);
  withholding.set(["n1", "n4"]);
  const since = (host: string): number | undefined => withholding.sinceMs(host, voters(["n2", "n3"]));
  withholding.hear("n2", known(3, EPOCH - 1), 10);
  expect(since("n1")).toBeUndefined();
  withholding.hear("n2", known(2), 20);
  expect([since("n1"), since("n4")]).toEqual([20, undefined]);
  withholding.hear("n3", known(3), 30);
  expect([since("n1"), since("n4")]).toEqual([20, 30]);
  // The host was heard and fell silent again, so earlier confirmations no longer count.
  withholding.release("n1");
  withholding.set(["n1", "n4"]);
  expect(since("n1")).toBeUndefined();
  withholding.hear("n2", known(withholding.version), 40);
  expect(since("n1")).toBe(40);
  // No voter can have taken in a version that this leader has not made.
  withholding.set(["n1", "n4", "n5"]);
  withholding.hear("n2", known(withholding.version + 1), 50);
  expect(since("n5")).toBeUndefined();
});

test("the previous voters have to withhold a host as well", () => {
  const withholding = new Withholding(EPOCH, 1_000);
  withholding.set(["n1"]);
  const both = voters(["n2", "n3"], ["n4", "n5", "n6"]);
  withholding.hear("n2", known(2), 10);
  withholding.hear("n4", known(2), 20);
  expect(withholding.sinceMs("n1", both)).toBeUndefined();
  withholding.hear("n6", known(2), 30);
  expect(withholding.sinceMs("n1", both)).toBe(30);
});

test("the time of a confirmation stays nearly exact however often the list changes", () => {
  const withholding = new Withholding(EPOCH, 100);
  withholding.set(["n1"]);
  const confirmedMs = 10;
  withholding.hear("n2", known(2), confirmedMs);
  for (let nowMs = 20; nowMs < 5_000; nowMs += 10) {
    withholding.set(["n1", `x${nowMs}`]);
    withholding.hear("n2", known(withholding.version), nowMs);
    const sinceMs = withholding.sinceMs("n1", voters(["n2"])) ?? Infinity;
    expect(sinceMs).toBeGreaterThanOrEqual(confirmedMs);
    expect(sinceMs).toBeLessThanOrEqual(Math.max(confirmedMs, nowMs - 90));
  }
});
