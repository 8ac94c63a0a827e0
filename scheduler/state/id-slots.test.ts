import { expect, test } from "vitest";
import { SLOTS } from "../../proto/contract/isolation.ts";
import { Feature } from "../../proto/contract/sandbox.ts";
import { Sandbox } from "../../proto/gen/godwit/v1/spec.ts";
import { command } from "./command.ts";
import { placeAtOnce } from "../plan/placement/on-creation.ts";
import { desiredFor } from "../testing/desired-for.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { FakeObservedCluster } from "../testing/fake-observed-cluster.ts";
import { digestOf, sampleNode, sampleSpec } from "../testing/sample.ts";
import { decodeCluster, decodeFirstFormat } from "./decode.ts";
import { canonicalPieces, firstFormatPieces } from "./hash.ts";

const isolated = { sandbox: Sandbox.create({ isolated: true }) };
const seen = new FakeObservedCluster();

/** Returns three nodes, of which n1 has this many isolated containers. */
function driveWith(count: number): Drive {
  const drive = new Drive();
  for (const name of ["n1", "n2", "n3"])
    drive.must(
      command("nodeJoined", {
        info: sampleNode(name, { features: Object.values(Feature) }),
        incarnation: name,
      }),
    );
  for (let at = 1; at <= count; at += 1) drive.run(at, `c${at}`, "n1", isolated);
  return drive;
}

test("a slot is in the orders of both hosts of a move, and rests after its container is gone", () => {
  const drive = driveWith(1);
  const slot = drive.container(1).idSlot ?? expect.unreachable();
  expect(drive.startMove(100, 1, "n2")).toBeUndefined();
  for (const node of ["n1", "n2"])
    expect(desiredFor(drive.cluster, seen, node)?.allocations[0]?.spec?.sandbox?.idSlot).toBe(slot);
  drive.must(command("containerRemoveRequested", { id: idOf(1), force: true }));
  drive.must(command("containerRemoved", { id: idOf(1) }));
  expect(drive.cluster.index.idSlots.size).toBe(0);
  expect(drive.create(2, "next", isolated).idSlot).toBe(slot + 1);
  expect(drive.run(3, "plain", "n1").idSlot).toBeUndefined();
});

test("when all slots are taken, no node gets one twice, and snapshots keep them all", () => {
  const drive = driveWith(SLOTS);
  const { cluster } = drive;
  expect(cluster.index.idSlots.size).toBe(SLOTS);
  const { idSlot } = drive.create(10_000, "more", isolated);
  expect(() => drive.place(10_000, "n1")).toThrow("no user ids left");
  const [twin = ""] = cluster.index.idSlots.get(`${idSlot}`) ?? [];
  expect(drive.startMove(20_000, Number.parseInt(twin, 16), "n2")).toBeUndefined();
  drive.place(10_000, "n2");
  expect(drive.container(10_000).idSlot).toSatisfy((slot: number) => slot >= 0 && slot !== idSlot);

  const spec = sampleSpec("pinned", { ...isolated, imageDigest: digestOf("a"), node: "n2" });
  const created = command("containerCreated", { id: idOf(10_001), spec });
  for (const one of [created, ...placeAtOnce(cluster, seen, [created])]) drive.must(one);
  const pinned = drive.container(10_001);
  expect(pinned.allocation?.node).toBe("n2");
  expect([undefined, idSlot, drive.container(10_000).idSlot]).not.toContain(pinned.idSlot);

  drive.run(10_002, "moving", "n3", isolated);
  expect(drive.startMove(20_001, 10_002, "n1")?.message).toContain("the same user ids");

  const slots = ({ state }: typeof cluster) =>
    Object.keys(cluster.state.containers).map((id) => state.containers[id]?.idSlot);
  for (const copy of [
    decodeCluster(Buffer.concat([...canonicalPieces(cluster)])),
    decodeFirstFormat(Buffer.concat([...firstFormatPieces(cluster)])),
  ])
    expect([copy.index.idSlots.size, slots(copy)]).toEqual([SLOTS, slots(cluster)]);
});
