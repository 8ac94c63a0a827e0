import { expect, test } from "vitest";

import { forgetRelisted } from "../state/touched.ts";
import { ServiceWorld, webSpec } from "../testing/service-world.ts";
import { command } from "../state/command.ts";
import { listingsOf } from "./listings.ts";

test("hosts hear of a replica only when it has a node", () => {
  const world = new ServiceWorld();
  const changed = (): string[] =>
    [...listingsOf(world.cluster, world.cluster.relisted)].flatMap(({ item }) =>
      item?.$case === "container" ? item.value.name : [],
    );
  world.apply(webSpec("a"));
  world.plan();
  expect(world.containers).toHaveLength(3);
  expect(changed()).toEqual([]);

  forgetRelisted(world.cluster.relisted);
  const containerId = world.containers[0]?.id ?? "";
  world.drive.must(command("allocationPlaced", { containerId, node: "n1", epoch: 1 }));
  expect(changed()).toEqual(["web-1"]);
});
