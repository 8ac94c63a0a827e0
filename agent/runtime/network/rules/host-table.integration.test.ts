import { expect, test } from "vitest";

import { mustRun } from "../../../../shared/programs/command.ts";
import { Directory } from "../directory.ts";
import { BRIDGE } from "../names.ts";
import { TestWire } from "../testing/wire.ts";
import { hostTable } from "./host-table.ts";
import { creationOf } from "./table.ts";
import { PORTS } from "../../../../proto/contract/ports.ts";

test("a container's packets do not reach the tunnel port of its host", async () => {
  await using wire = await TestWire.make();
  await wire.ip(wire.host, ["link set lo up", "link set inner master br0", "addr add 10.80.0.2/24 dev br0"]);
  await using host = await wire.listen(wire.host);
  await wire.send(wire.inside, "10.80.0.2", "without rules");
  await expect.poll(() => host.heard).toEqual(["without rules"]);

  const view = {
    nodeAddress: "10.80.0.2",
    directory: new Directory(),
    allocations: [],
    links: new Map(),
    hosts: [],
    listening: [],
    vni: 1,
  };
  const input = creationOf(hostTable(view, [], []))
    .replaceAll(BRIDGE, "br0")
    .replaceAll(`${PORTS.vxlan}`, "5000");
  await mustRun("ip", ["netns", "exec", wire.host, "nft", "-f", "-"], { input });
  await wire.send(wire.inside, "10.80.0.2", "of a container");
  await wire.send(wire.host, "10.80.0.2", "not of a container");
  await expect.poll(() => host.heard).toEqual(["without rules", "not of a container"]);
});
