import { describe, expect, test } from "vitest";

import { Feature } from "../../../proto/contract/sandbox.ts";
import { NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import { Network } from "../../../proto/gen/godwit/v1/network.ts";
import { ContainerSpec, Networking } from "../../../proto/gen/godwit/v1/spec.ts";
import { command } from "../command.ts";
import { nextEntryNode } from "../../plan/entry.ts";
import { Drive } from "../../testing/drive.ts";
import { digestOf, sampleNode, sampleSpec } from "../../testing/sample.ts";
import { decodeCluster } from "../decode.ts";
import { canonicalPieces } from "../hash.ts";
import { demandOf } from "../fit/demand.ts";

const create = (network: Partial<Network>) =>
  command("networkCreated", { network: Network.create({ project: "default", ...network }) });
const BACK = { name: "back", range: "10.1.0.0/30", range6: "fd00:1::/64" };
const LAN = { name: "lan", project: "", external: "eth0", range: "192.0.2.50-192.0.2.99" };

function withNetworks(): Drive {
  const drive = new Drive();
  for (const [name, more] of [
    ["n1", []],
    ["n2", ["interface:eth0"]],
    ["n3", ["interface:eth0"]],
  ] as const)
    drive.must(
      command("nodeJoined", {
        info: sampleNode(name, { features: ["ipv6", ...more] }),
        incarnation: "a",
      }),
    );
  for (const network of [BACK, LAN]) drive.must(create(network));
  return drive;
}
const joining = (given: Parameters<typeof Networking.create>[0]) => ({
  networking: Networking.create(given),
});
const IN_BACK = joining({ networks: [{ network: "back" }] });
const creation = (spec: Partial<ContainerSpec>) =>
  command("containerCreated", {
    id: "f".repeat(16),
    spec: sampleSpec("new", { imageDigest: digestOf("a"), ...spec }),
  });

describe("a network is refused", () => {
  test.each<[string, Partial<Network>, string]>([
    ["with the name of the container network", { name: "default", range: "10.1.0.0/24" }, "stands for"],
    ["with a range of Godwit's own", { name: "x", range: "10.80.3.0/24" }, "reserved"],
    ["with host bits in its prefix", { name: "x", range: "10.1.0.1/24" }, "not a range"],
    ["with a range that is too large", { name: "x", range: "172.16.0.0/12" }, "too large"],
    [
      "with an IPv6 prefix that is not in its shortest form",
      { name: "x", range: "10.1.0.0/24", range6: "fd00:0::/64" },
      "shortest",
    ],
    [
      "with an interface that is a path",
      { ...LAN, name: "x", external: "../lo" },
      "not the name of an interface",
    ],
    [
      "if it overlaps another LAN",
      { ...LAN, name: "x", range: "192.0.2.99-192.0.2.120" },
      "overlaps the LAN lan",
    ],
  ])("%s", (_, network, why) => expect(withNetworks().try(create(network))?.message).toContain(why));
});

describe("a container is refused", () => {
  test.each<[string, Partial<ContainerSpec>, string]>([
    ["in another project's network", { ...IN_BACK, project: "other" }, "belongs to the project default"],
    ["with a LAN as a private network", joining({ networks: [{ network: "lan" }] }), "use --address"],
    [
      "with an address outside the range",
      joining({ lan: { network: "lan", address: "192.0.2.49" } }),
      "not an address of",
    ],
    [
      "with the broadcast address",
      joining({ networks: [{ network: "back", address: "10.1.0.3" }] }),
      "not an address of",
    ],
    ["with a rule that names nobody", joining({ allow: [{ from: "project:a; drop" }] }), "a rule needs"],
  ])("%s", (_, spec, why) => expect(withNetworks().try(creation(spec))?.message).toContain(why));
});

test("addresses are given out once, also after a snapshot, and return with their container's removal", () => {
  const drive = withNetworks();
  const [first, second] = [drive.create(1, "a", IN_BACK), drive.create(2, "b", IN_BACK)];
  expect(first.addresses?.links).toEqual([
    { network: "back", address: "10.1.0.1/30", address6: "fd00:1::1/64", mac: "06:00:01:50:00:02" },
  ]);
  expect(second.addresses?.links[0]?.address).toBe("10.1.0.2/30");
  expect(drive.try(creation(IN_BACK))?.code).toBe("exhausted");
  expect(decodeCluster(Buffer.concat([...canonicalPieces(drive.cluster)])).index.addresses).toEqual(
    drive.cluster.index.addresses,
  );
  expect(drive.try(command("networkRemoved", { name: "back" }))?.message).toContain("in use by a");
  drive.must(command("containerRemoveRequested", { id: first.id, force: true }));
  drive.must(command("containerRemoved", { id: first.id }));
  expect(drive.create(3, "c", IN_BACK).addresses?.links[0]?.address).toBe("10.1.0.1/30");
});

test("a change of networks needs a restart, and keeps the addresses in those that stay", () => {
  const drive = withNetworks();
  const { id, spec } = drive.run(1, "a", "n2", IN_BACK);
  const before = ContainerSpec.fromPartial(spec ?? {});
  const after = { ...before, ...joining({ networks: [{ network: "back" }], lan: { network: "lan" } }) };
  expect(drive.try(command("containerUpdated", { id, before, after, restart: false }))?.message).toContain(
    "needs a restart",
  );
  drive.must(command("containerUpdated", { id, before, after, restart: true }));
  expect(drive.container(1).addresses).toMatchObject({
    links: [{ address: "10.1.0.1/30" }],
    lan: { address: "192.0.2.50" },
  });
});

test("a container with an address of the LAN goes only to nodes with its interface", () => {
  const drive = withNetworks();
  const { id } = drive.create(1, "a", joining({ lan: { network: "lan" } }));
  expect(
    drive.try(command("allocationPlaced", { containerId: id, node: "n1", epoch: 1 }))?.message,
  ).toContain("interface:eth0");
});

test("the entry address leaves a lost node only when its fence has closed, and nothing is handed over", () => {
  const drive = withNetworks();
  drive.must(command("connectivitySet", { entry: { network: "lan", address: "" } }));
  expect(drive.try(creation(joining({ lan: { network: "lan", address: "192.0.2.50" } })))?.code).toBe(
    "exists",
  );
  expect(nextEntryNode(drive.cluster)).toBe("n2");
  drive.must(command("entryMoved", { node: "n2", id: "1" }));
  drive.must(command("nodeFenceSet", { node: "n2", fenceMs: 1_000, fault: "" }));
  drive.must(command("nodeStateChanged", { node: "n2", state: NodeState.LOST, reason: "" }));
  expect(nextEntryNode(drive.cluster)).toBeUndefined();
  drive.must(command("nodeFenced", { node: "n2" }));
  expect(nextEntryNode(drive.cluster)).toBe("n3");
  drive.must(command("entryMoved", { node: "n3", id: "2" }));
  expect(drive.cluster.state.connectivity?.entry).toMatchObject({ node: "n3", previousNode: "" });
});

test("encryption needs every node, and then keeps containers off one that joins without it", () => {
  const drive = new Drive();
  const join = (name: string, ...more: string[]): void =>
    drive.must(
      command("nodeJoined", {
        info: sampleNode(name, { features: [...more] }),
        incarnation: "a",
      }),
    );
  const on = command("connectivitySet", { encryption: true, entry: undefined });
  join("n1", Feature.encryption);
  join("n2");
  expect(drive.try(on)?.message).toMatch(/^n2 cannot encrypt/);
  join("n2", Feature.encryption);
  drive.must(on);
  drive.must(command("connectivitySet", { isolation: true, entry: undefined }));
  expect(drive.cluster.state.connectivity).toMatchObject({ encryption: true, isolation: true });
  drive.must(creation({}));
  const container = drive.cluster.state.containers["f".repeat(16)];
  expect(container && demandOf(drive.cluster, container).needs).toContain(Feature.encryption);
});
