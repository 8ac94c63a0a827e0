import { expect, test } from "vitest";

import { partnerOf, whyLeftOut } from "./plan.ts";

test("a partner is another node of the same zone that takes containers", () => {
  const nodes = [{}, { state: "lost" }, { zone: "secure" }, {}, { schedulable: false }, {}].map(
    (own, at) => ({
      name: `n${at}`,
      state: "ready",
      schedulable: true,
      zone: "",
      ...own,
    }),
  );
  expect(nodes.map((node) => whyLeftOut(node) ?? partnerOf(node, nodes))).toEqual([
    "n5",
    "lost",
    undefined,
    "n0",
    "cordoned",
    "n3",
  ]);
});
