import { expect, test } from "vitest";

import { mustRun } from "../../../../shared/programs/command.ts";
import { SHARES } from "../../../model/shares.ts";
import { flowsOf } from "../../../native/conntrack.ts";
import { PacketFilter } from "../packet-filter.ts";
import { ADDRESS, TestWire } from "../testing/wire.ts";
import { connectionShares, neighbourShare } from "./share-tables.ts";

const SEND = `import socket, sys
link = socket.socket(type=socket.SOCK_DGRAM)
for port in range(int(sys.argv[2])):
    try: link.sendto(b"", (sys.argv[1], 10000 + port))
    except PermissionError: pass`;

test("a host tracks only a share of connections to an isolated container, also after a restart of its agent", async () => {
  await using wire = await TestWire.make();
  await wire.ip(wire.host, ["link set inner master br0", "addr add 10.80.0.2/24 dev br0"]);
  const path = wire.path(wire.host);
  const trackedAfter = async (isolated: string, count: number): Promise<number> => {
    await new PacketFilter(path).apply([connectionShares([isolated])]);
    await mustRun("ip", ["netns", "exec", wire.host, "python3", "-S", "-c", SEND, ADDRESS, `${count}`]);
    return [...flowsOf(path)].length;
  };
  expect(await trackedAfter(ADDRESS, SHARES.inbound / 2)).toBe(SHARES.inbound / 2);
  const full = await trackedAfter(ADDRESS, SHARES.inbound);
  expect(full).toBeGreaterThan(SHARES.inbound * 0.9);
  expect(full).toBeLessThanOrEqual(SHARES.inbound);
  expect(await trackedAfter("10.80.0.10", 4_000)).toBeGreaterThan(SHARES.inbound);
}, 60_000);

test("the rules can come and go, and cover IPv6", async () => {
  await using wire = await TestWire.make();
  const filter = new PacketFilter(wire.path(wire.inside));
  for (const isolated of [[], [ADDRESS], [], [ADDRESS]]) {
    await filter.apply([connectionShares(isolated), neighbourShare("10.80.0.2", true)]);
    const { stdout } = await mustRun("ip", ["netns", "exec", wire.inside, "nft", "list", "ruleset"]);
    expect(stdout.includes("ct count")).toBe(isolated.length > 0);
    expect(stdout).toContain("rt ip6 nexthop");
  }
});
