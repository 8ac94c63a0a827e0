import { expect, test } from "vitest";

import { Feature } from "../../../proto/contract/sandbox.ts";
import { AllocationState, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import {
  FailoverPolicy,
  HealthState,
  ImageConfig,
  RestartPolicy,
  VolumeMount,
} from "../../../proto/gen/godwit/v1/spec.ts";
import { SleepReport } from "../../../proto/gen/godwit/v1/sleep.ts";
import { command } from "../../state/command.ts";
import { placeOne } from "../../plan/placement/choose-node.ts";
import { Drive, idOf } from "../../testing/drive.ts";
import { FakeObservedCluster } from "../../testing/fake-observed-cluster.ts";
import { memoryLimit, MIB, sampleImage, sampleNode } from "../../testing/sample.ts";
import { backupWarnings, dueVolumes, nextBackup } from "../backups/schedule.ts";
import { nodeWarnings } from "../../leader/requests/node-warnings.ts";
import { planReplicas } from "../../plan/replicas.ts";
import { strandedWarning, strandingOf } from "../../plan/stranded.ts";
import { lossWarnings } from "../../state/rules/losses.ts";
import { whatIf } from "./what-if.ts";

const restart = RestartPolicy.ALWAYS;
const volume = (name: string, copies = 0) => ({
  volumes: [VolumeMount.create({ name, path: "/data", sizeBytes: 64 * MIB, copies })],
});

/** Each node has 1,000 MiB. The container db takes 600 of n1, and has its replica on n2. */
class Rack extends Drive {
  readonly seen = new FakeObservedCluster();

  constructor() {
    super();
    for (const node of ["n1", "n2", "n3"]) {
      const info = sampleNode(node, {
        features: [Feature.volumes],
        memoryBytes: 1_000 * MIB,
        diskBytes: 2 ** 34,
      });
      this.must(command("nodeJoined", { info, incarnation: node }));
      this.must(command("nodeFenceSet", { node, fenceMs: 6_000, fault: "" }));
    }
    this.run(1, "db", "n1", { ...volume("data", 2), restart, ...memoryLimit(600) });
    this.must(command("volumeReplicaSet", { name: "data", node: "n2" }));
    const { generation = 0, id: volumeId = "" } = this.cluster.state.volumes["data"] ?? {};
    this.seen.report("n2", [], true, { replicas: [{ volumeId, generation, copiedAtMs: 700 }] });
  }

  lose(nodes: string[], dying = 0) {
    return whatIf(this.cluster, this.seen, {
      nodes,
      leaseMs: 6_000,
      nowMs: 1_000,
      schedulers: { all: 3, silent: 0, dying },
    });
  }
}

test("each container gets its way, or the command that would protect it, and the cluster stays as it is", () => {
  const rack = new Rack();
  rack.run(2, "files", "n1", { restart, ...memoryLimit(10) });
  rack.run(5, "once", "n1", { restart: RestartPolicy.NEVER, ...memoryLimit(10) });
  rack.run(3, "single", "n1", { ...volume("only"), restart, ...memoryLimit(10) });
  rack.run(4, "web", "n1", {
    failover: FailoverPolicy.AUTO,
    failoverSaid: true,
    restart,
    ...memoryLimit(10),
  });
  const before = JSON.stringify(rack.cluster.state);
  expect(rack.lose(["n1"]).fates).toMatchObject([
    { container: "db", way: "replica", to: "n2", lostMs: 300 },
    { container: "files", way: "waits", remedy: "godwit update files --checkpoint-every 1m" },
    { container: "once", way: "waits", remedy: "godwit update once --restart-policy always" },
    { container: "single", way: "waits", remedy: "godwit volume copies only 2" },
    { container: "web", way: "image" },
  ]);
  expect(rack.lose(["n1", "n2"]).fates[0]?.reason).toBe("its replica is on n2, which dies too");
  expect(rack.lose(["n1"], 2).fates[0]?.reason).toContain("too few control machines");
  expect(JSON.stringify(rack.cluster.state)).toBe(before);
});

test.each([
  [-1, "replica"],
  [0, "replica"],
  [1, "waits"],
])(
  "a container of priority %i that fills the replica's node makes room unless it is more important",
  (priority, way) => {
    const rack = new Rack();
    rack.run(2, "other", "n2", { priority, ...memoryLimit(600) });
    expect(rack.lose(["n1"])).toMatchObject({
      fates: [{ way }],
      notices: way === "waits" ? [] : ["other moves to n3 to make room on n2"],
    });
  },
);

test("status says that a container waits for an old replica, and then what that has cost, even after its removal", () => {
  const rack = new Rack();
  const { cluster, seen } = rack;
  rack.atMs = 300_700;
  seen.leases.set("n1", rack.atMs);
  rack.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "", silentMs: 0 }));
  rack.must(command("nodeFenced", { node: "n1" }));
  expect(planReplicas(cluster, seen, rack.atMs)).toEqual([]);
  expect(nodeWarnings(cluster, undefined).join()).toContain("db runs nowhere else");
  expect(strandedWarning(cluster)).toContain("db (n1)");
  expect(strandingOf(cluster, rack.container(1), seen)?.reason).toContain("too old to take over by itself");

  rack.must(command("dataGivenUp", { containerId: idOf(1), epoch: 1 }));
  for (const one of planReplicas(cluster, seen, rack.atMs)) rack.must(one);
  expect(nodeWarnings(cluster, undefined).join()).toContain("none of them waits");
  rack.must(command("containerRemoveRequested", { id: idOf(1), force: true }));
  rack.must(command("containerRemoved", { id: idOf(1) }));
  expect(lossWarnings(cluster)[0]?.text).toMatch(
    /^container db .*writes to its volumes after \S+ \(5 ?m.* before n1 fell silent/,
  );
});

test("the room for a failover is taken only when no other node fits", () => {
  const rack = new Rack();
  rack.run(2, "small", "n3", memoryLimit(300));
  expect(placeOne(rack.cluster, rack.create(3, "medium", memoryLimit(600)))).toBe("n3");
  expect(placeOne(rack.cluster, rack.create(4, "large", memoryLimit(800)))).toBe("n2");
});

test.each([
  [true, "replica"],
  [false, "waits"],
])("a sleeper fails over only if it was saved for a shutdown (%s)", (wakesAfterBoot, way) => {
  const rack = new Rack();
  const sleep = SleepReport.create({ asleep: { wakesAfterBoot } });
  const seen = {
    state: AllocationState.ASLEEP,
    exitCode: 0,
    restarts: 0,
    message: "",
    health: HealthState.UNSPECIFIED,
  };
  rack.must(command("allocationObserved", { containerId: idOf(1), node: "n1", epoch: 1, ...seen, sleep }));
  expect(rack.lose(["n1"]).fates).toMatchObject([{ way }]);
});

test("a volume's own copies come before its project's default, and that before the cluster's", () => {
  const rack = new Rack();
  expect(nextBackup(rack.cluster, 1_000)).toBeUndefined();
  rack.must(command("protectionSet", { protection: { project: "", copies: 2, backupEverySeconds: 3_600 } }));
  rack.must(command("protectionSet", { protection: { project: "blue", copies: 1 } }));
  rack.create(2, "a", volume("a"));
  rack.create(3, "b", volume("b", 1));
  rack.create(4, "c", { ...volume("c"), project: "blue" });
  expect(["a", "b", "c"].map((name) => rack.cluster.state.volumes[name]?.copies)).toEqual([2, 1, 1]);
  expect(nextBackup(rack.cluster, 1_000)).toBe(idOf(1));
});

/** Imports an image with the VOLUME /store, and returns the settings of a container that mounts nothing there. */
function withOwnData(rack: Rack) {
  const image = { ...sampleImage("store", "b"), config: ImageConfig.create({ volumes: ["/store"] }) };
  rack.must(command("imageAdded", { image }));
  return { image: image.name, imageDigest: image.digest, restart, ...memoryLimit(10) };
}

test("data below an image's VOLUME waits for its host, whatever the policy and the replicas are", () => {
  const rack = new Rack();
  const own = withOwnData(rack);
  rack.run(2, "auto", "n3", { ...own, failover: FailoverPolicy.AUTO, failoverSaid: true });
  rack.run(3, "half", "n3", { ...own, ...volume("half", 2) });
  rack.must(command("volumeReplicaSet", { name: "half", node: "n1" }));
  const { generation = 0, id: volumeId = "" } = rack.cluster.state.volumes["half"] ?? {};
  rack.seen.report("n1", [], true, { replicas: [{ volumeId, generation, copiedAtMs: 700 }] });
  expect(rack.lose(["n3"]).fates).toMatchObject([
    { container: "auto", way: "waits" },
    { container: "half", way: "waits", reason: "half has data in /store, which is in no volume" },
  ]);
});

test("protect backs up a container's own data, and every volume that no lasting container has", () => {
  const rack = new Rack();
  const due = (nowMs: number): string[] => dueVolumes(rack.cluster, nowMs).map(({ name }) => name);
  rack.run(2, "own", "n3", withOwnData(rack));
  rack.run(3, "dump-run1", "n3", volume("dumps"));
  rack.container(3).job = "dump";
  expect(due(1_000)).toEqual([]);
  rack.must(command("protectionSet", { protection: { project: "", backupEverySeconds: 3_600 } }));
  rack.must(command("backupEnded", { containerId: idOf(1), backupId: "b", error: "" }));
  expect(nextBackup(rack.cluster, 1_000)).toBe(idOf(2));
  expect(due(1_000)).toEqual(["dumps"]);

  const { id: volumeId = "" } = rack.cluster.state.volumes["dumps"] ?? {};
  rack.must(command("volumeBackupEnded", { name: "dumps", volumeId, backupId: "", error: "it is full" }));
  expect(backupWarnings(rack.cluster)).toEqual(["the last backup of volume/dumps failed: it is full"]);
  rack.must(command("containerRemoveRequested", { id: idOf(1), force: true }));
  rack.must(command("containerRemoved", { id: idOf(1) }));
  expect([due(1_000), due(3_000_000)]).toEqual([["data"], ["data", "dumps"]]);
});
