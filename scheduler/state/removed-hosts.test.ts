import { expect, test } from "vitest";
import { NodeState, type NodeInfo } from "../../proto/gen/godwit/v1/log.ts";
import { command } from "./command.ts";
import { knownPeer } from "../plan/desired.ts";
import { planStolenHosts } from "../plan/stolen-hosts.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { sampleNode } from "../testing/sample.ts";
import { isStolen } from "./removed-hosts.ts";
import type { Outcome } from "./rejection.ts";

const key = (letter: string): Buffer => Buffer.alloc(32, letter);
const STOLEN = { streamKey: key("s"), certificateFingerprint: "AB:CD" };
const join = (drive: Drive, name: string, rest: Partial<NodeInfo>): Outcome =>
  drive.try(command("nodeJoined", { info: sampleNode(name, rest), incarnation: `${Math.random()}` }));
const putOut = (drive: Drive, node: string): void =>
  drive.must(command("hostBarred", { node, putOut: true }));

test("a host that was marked as stolen is refused by its name, its key and its certificate, for good", () => {
  const drive = new Drive("n1");
  expect(join(drive, "n2", STOLEN)).toBeUndefined();
  drive.run(1, "web", "n2");
  putOut(drive, "n2");
  const { state } = drive.cluster;
  expect(state.nodes["n2"]?.state).toBe(NodeState.LOST);
  // Other nodes drop its address and its key at once.
  expect(knownPeer(drive.cluster, "n2")).toMatchObject({
    underlayAddress: "",
    leasePort: 0,
    streamKey: Buffer.alloc(0),
  });
  expect(
    drive.try(command("nodeStateChanged", { node: "n2", state: NodeState.READY, reason: "" })),
  ).toMatchObject({ code: "refused" });
  for (const [name, rest] of [
    ["n2", STOLEN],
    ["n2", { streamKey: key("x") }],
    ["n3", { streamKey: STOLEN.streamKey }],
    ["n3", { streamKey: key("x"), certificateFingerprint: "AB:CD" }],
  ] as const)
    expect(join(drive, name, rest)).toMatchObject({
      code: "refused",
      message: expect.stringContaining("marked as stolen"),
    });
  expect(join(drive, "n3", { streamKey: key("x") })).toBeUndefined();
});

test("a host that was marked as stolen is removed from the nodes as soon as nothing can run there", () => {
  const drive = new Drive("n1");
  join(drive, "n2", STOLEN);
  join(drive, "n3", { streamKey: key("t") });
  drive.run(1, "web", "n2");
  drive.must(command("nodeFenceSet", { node: "n2", fenceMs: 5_000, fault: "" }));
  putOut(drive, "n2");
  putOut(drive, "n3");
  const removal = (node: string) => command("nodeRemoved", { node, stopsOneShots: true });
  expect(planStolenHosts(drive.cluster)).toEqual([removal("n3")]);
  drive.must(command("nodeFenced", { node: "n2" }));
  expect(planStolenHosts(drive.cluster)).toEqual([removal("n2"), removal("n3")]);
  for (const one of planStolenHosts(drive.cluster)) drive.must(one);
  expect(drive.cluster.index.unplaced.size).toBe(1);
  expect(planStolenHosts(drive.cluster)).toEqual([]);
  expect(isStolen(drive.cluster.state, "n2")).toBe(true);
});

test("another machine can have the name once an operator trusts its key, and can be marked as stolen in turn", () => {
  const drive = new Drive("n1");
  join(drive, "n2", STOLEN);
  putOut(drive, "n2");
  const trust = (letter: string): Outcome =>
    drive.try(command("nodeKeyTrusted", { node: "n2", key: key(letter) }));
  expect(trust("x")?.message).toMatch(/still has containers/);
  drive.must(command("nodeRemoved", { node: "n2" }));
  expect(trust("s")?.message).toMatch(/stays refused/);
  expect(trust("x")).toBeUndefined();
  expect(join(drive, "n2", { streamKey: key("y") })?.message).toMatch(/godwit node trust n2/);
  expect(join(drive, "n2", { streamKey: key("x"), certificateFingerprint: "AB:CD" })?.message).toMatch(
    /certificate/,
  );
  expect(join(drive, "n2", { streamKey: key("x") })).toBeUndefined();
  expect(isStolen(drive.cluster.state, "n2")).toBe(false);
  putOut(drive, "n2");
  drive.must(command("nodeRemoved", { node: "n2" }));
  for (const letter of ["s", "x"]) expect(trust(letter)?.message).toMatch(/stays refused/);
});

test("a host that was only removed can join again, and its certificate is remembered", () => {
  const drive = new Drive("n1");
  join(drive, "n2", STOLEN);
  drive.must(command("hostBarred", { node: "n2", putOut: false }));
  expect(drive.cluster.state.nodes["n2"]?.state).toBe(NodeState.READY);
  drive.must(command("nodeRemoved", { node: "n2" }));
  expect(drive.cluster.state.barredHosts["n2"]).toMatchObject({
    certificateFingerprints: ["AB:CD"],
    putOut: false,
  });
  expect(join(drive, "n2", STOLEN)).toBeUndefined();
  expect(drive.try(command("hostBarred", { node: "n9", putOut: true }))).toMatchObject({ code: "not-found" });
});

test("a step of a move that was planned before a host was marked as stolen does not give it the container", () => {
  const drive = new Drive("n1", "n2");
  drive.run(1, "arriving", "n1");
  drive.run(2, "leaving", "n2");
  expect([drive.startMove(11, 1, "n2"), drive.startMove(12, 2, "n1")]).toEqual([undefined, undefined]);
  drive.must(command("migrationSwitched", { id: idOf(12) }));
  putOut(drive, "n2");
  for (const step of [
    command("migrationSwitched", { id: idOf(11) }),
    command("migrationReturned", { id: idOf(12), reason: "" }),
  ])
    expect(drive.try(step)?.message).toMatch(/n2 is marked as stolen/);
  expect([1, 2].map((number) => drive.container(number).allocation?.node)).toEqual(["n1", "n1"]);
});
