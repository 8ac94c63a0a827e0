/** Tests that files on a lost node are given up only when an operator says so. */

import { describe, expect, test } from "vitest";
import { CheckpointPhase } from "../../proto/gen/godwit/v1/checkpoint.ts";
import { AllocationState, DesiredState, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import {
  FailoverPolicy,
  RestartPolicy,
  type ContainerSpec,
  VolumeMount,
} from "../../proto/gen/godwit/v1/spec.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { FakeObservedCluster } from "../testing/fake-observed-cluster.ts";
import { sampleNode } from "../testing/sample.ts";
import { command } from "../state/command.ts";
import { eventsOf } from "../operations/events.ts";
import { WaitingRoom } from "./placement/waiting-room.ts";
import { reconcile } from "./reconcile.ts";
import { strandedWarning, strandingOf } from "./stranded.ts";

const WEB = 1;
const LEASE_MS = 15_000;

class Scene {
  readonly drive = new Drive("n1", "n2", "n3");
  readonly #observed = new FakeObservedCluster();
  readonly #room = new WaitingRoom();

  constructor() {
    for (const node of ["n2", "n3"]) this.#observed.report(node, []);
    this.drive.must(command("nodeFenceSet", { node: "n1", fenceMs: LEASE_MS, fault: "" }));
  }

  lose(node = "n1"): void {
    this.drive.must(
      command("nodeStateChanged", { node, state: NodeState.LOST, reason: "silent", silentMs: 0 }),
    );
    this.drive.must(command("nodeFenced", { node, holdsWriters: true }));
  }
  back(node = "n1"): void {
    this.drive.must(command("nodeStateChanged", { node, state: NodeState.READY, reason: "" }));
  }
  /** Applies what the leader plans, and returns the node on which that placed the container. */
  home(): string | undefined {
    const before = this.drive.container(WEB).allocation;
    for (const one of reconcile(this.drive.cluster, this.#observed, {
      leaseMs: LEASE_MS,
      nowMs: this.drive.atMs,
      newId: () => idOf(900),
      newKey: () => Buffer.alloc(32, 1),
      waiting: this.#room,
    }))
      if (one.command?.$case === "allocationPlaced") this.drive.must(one);
    const now = this.drive.container(WEB).allocation;
    return now?.epoch === before?.epoch ? undefined : now?.node;
  }
  /** Records a complete checkpoint on the given nodes. */
  checkpoint(keepers: string[] = ["n2"]): void {
    const id = idOf(50);
    const key = Buffer.alloc(32, 1);
    const start = { id, containerId: idOf(WEB), epoch: 1, keepers, key, reason: "periodic", baseId: "" };
    this.drive.must(command("checkpointStarted", start));
    const sizes = { sizeBytes: 1, memoryBytes: 1, blackoutMs: 1, wholeBytes: 1 };
    this.drive.must(command("checkpointStored", { id, baseId: "", ...sizes }));
    for (const keeper of keepers)
      this.#observed.report(keeper, [], true, { checkpoints: [{ id, phase: CheckpointPhase.STORED }] });
  }
  get stranding(): string | undefined {
    return strandingOf(this.drive.cluster, this.drive.container(WEB))?.reason;
  }
}

const PERIODIC = { checkpointEverySeconds: 60 };
const said: Partial<ContainerSpec> = { failover: FailoverPolicy.AUTO, failoverSaid: true };

describe("a container that has run, on a node that is lost", () => {
  test("waits for its files, says so, and continues with them when the node is back", () => {
    const scene = new Scene();
    scene.drive.run(WEB, "web", "n1");
    expect(scene.stranding).toBeUndefined();
    scene.lose();
    expect(scene.home()).toBeUndefined();
    expect(scene.stranding).toMatch(/files are on n1, which is lost.*"godwit start --anew web"/);
    expect(strandedWarning(scene.drive.cluster)).toMatch(
      /^1 container waits for files on lost nodes: web \(n1\);/,
    );
    scene.back();
    expect([scene.home(), scene.stranding]).toEqual([undefined, undefined]);
    expect(strandedWarning(scene.drive.cluster)).toBeUndefined();
    expect(scene.drive.container(WEB).allocation).toMatchObject({ node: "n1", epoch: 1 });
  });

  test.each<[string, Partial<ContainerSpec>, boolean]>([
    ["auto, as older clients always send it", { failover: FailoverPolicy.AUTO }, false],
    ["auto, set explicitly", said, true],
    ["never", { failover: FailoverPolicy.NEVER }, false],
    ["auto, but with the restart policy never", { ...said, restart: RestartPolicy.NEVER }, false],
  ])("with the failover policy %s", (_, spec, isPlaced) => {
    const scene = new Scene();
    scene.drive.run(WEB, "web", "n1", spec);
    scene.lose();
    expect(scene.home() !== undefined).toBe(isPlaced);
  });

  test.each([
    ["restarting", AllocationState.STARTING, 0, false],
    ["having ended", AllocationState.EXITED, 1, false],
    ["having failed to start again", AllocationState.FAILED, 127, false],
  ])("waits for its files after %s, too", (_, state, exitCode, isPlaced) => {
    const scene = new Scene();
    scene.drive.run(WEB, "web", "n1");
    scene.drive.observe(WEB, state, exitCode);
    scene.lose();
    expect(scene.home() !== undefined).toBe(isPlaced);
  });

  test("is restored from its checkpoint, and waits for a node that keeps it", () => {
    const scene = new Scene();
    scene.drive.run(WEB, "web", "n1", PERIODIC);
    scene.checkpoint();
    scene.drive.must(command("nodeSchedulableSet", { node: "n2", schedulable: false }));
    scene.lose();
    expect(scene.home()).toBeUndefined();
    expect(scene.stranding).toMatch(
      /restored from its checkpoint of .* as soon as n2 can take it, unless n1/,
    );
    scene.drive.must(command("nodeSchedulableSet", { node: "n2", schedulable: true }));
    expect(scene.home()).toBe("n2");
    expect(scene.drive.container(WEB).allocation?.restoreFrom).toBe(idOf(50));
  });

  test("is not restarted from its image when its new node is lost before the restore", () => {
    const scene = new Scene();
    scene.drive.run(WEB, "web", "n1", PERIODIC);
    scene.checkpoint();
    scene.lose();
    expect(scene.home()).toBe("n2");
    scene.drive.must(command("nodeFenceSet", { node: "n2", fenceMs: LEASE_MS, fault: "" }));
    scene.lose("n2");
    expect(scene.home()).toBeUndefined();
  });

  test("is restarted from its image when its node was removed, unless other nodes keep a checkpoint", () => {
    const plain = new Scene();
    plain.drive.run(WEB, "web", "n1");
    plain.lose();
    plain.drive.must(command("nodeRemoved", { node: "n1" }));
    expect(plain.home()).toMatch(/n[23]/);

    const kept = new Scene();
    kept.drive.run(WEB, "web", "n1", PERIODIC);
    kept.checkpoint();
    kept.drive.must(command("nodeSchedulableSet", { node: "n2", schedulable: false }));
    kept.lose();
    kept.drive.must(command("nodeRemoved", { node: "n1" }));
    expect(kept.home()).toBeUndefined();
    expect(kept.stranding).toMatch(/n1, which was removed: it is restored from its checkpoint/);
  });
});

test("a container that has never run is placed elsewhere", () => {
  const scene = new Scene();
  scene.drive.create(WEB, "web");
  scene.drive.place(WEB, "n1");
  scene.drive.observe(WEB, AllocationState.STARTING);
  scene.drive.observe(WEB, AllocationState.FAILED, 127);
  scene.lose();
  expect(scene.home()).toMatch(/n[23]/);
});

describe("giving up a container's files", () => {
  const giveUp = (epoch = 1) => command("dataGivenUp", { containerId: idOf(WEB), epoch });

  test("lets it start elsewhere, whatever its policies are", () => {
    for (const spec of [{}, { failover: FailoverPolicy.NEVER }, { restart: RestartPolicy.NEVER }]) {
      const scene = new Scene();
      scene.drive.run(WEB, "web", "n1", spec);
      scene.lose();
      expect(eventsOf(scene.drive.cluster, giveUp())).toMatchObject([
        { kind: "container.given-up", subject: "web" },
      ]);
      scene.drive.must(giveUp());
      expect(scene.home()).toMatch(/n[23]/);
    }
  });

  test("applies only to the present loss of its node", () => {
    const scene = new Scene();
    scene.drive.run(WEB, "web", "n1");
    expect(scene.drive.try(giveUp())?.message).toMatch(/which is not lost/);
    scene.drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "silent" }));
    expect(scene.drive.try(giveUp(2))).toMatchObject({ code: "refused" });
    scene.drive.must(giveUp());
    // The container may still run until the fence has certainly closed.
    expect(scene.home()).toBeUndefined();
    scene.back();
    scene.lose();
    expect(scene.home()).toBeUndefined();
    expect(scene.drive.container(WEB)).toMatchObject({ desired: DesiredState.RUNNING, givenUpEpoch: 0 });
  });

  test("is refused while the container may still run", () => {
    const scene = new Scene();
    scene.drive.run(WEB, "web", "n1");
    scene.drive.must(command("nodeFenceSet", { node: "n1", fenceMs: 0, fault: "it has died" }));
    scene.drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "silent" }));
    expect(scene.drive.try(giveUp())?.message).toMatch(/may still run on n1.*node rm --is-off n1/);
  });
});

describe("a container with shared storage, on a node that is lost", () => {
  function withStorage(mount: Partial<VolumeMount> = {}, ...features: string[]): Scene {
    const scene = new Scene();
    for (const name of ["n1", "n2", "n3"]) {
      const info = sampleNode(name);
      info.features.push("storage:nas", ...features);
      scene.drive.must(command("nodeJoined", { info, incarnation: `i-${name}` }));
      scene.drive.must(command("nodeFenceSet", { node: name, fenceMs: LEASE_MS, fault: "" }));
    }
    const volumes = [VolumeMount.fromPartial({ name: "nas", folder: "/db", path: "/data", ...mount })];
    scene.drive.run(WEB, "web", "n1", { ...said, volumes });
    return scene;
  }

  test.each([
    command("dataGivenUp", { containerId: idOf(WEB), epoch: 1 }),
    command("nodeRemoved", { node: "n1" }),
  ])("waits until an operator says that the node no longer writes: $command.$case", (word) => {
    const scene = withStorage();
    scene.lose();
    expect(scene.home()).toBeUndefined();
    expect(scene.stranding).toMatch(/n1 is lost and may still write to the storage nas.*start --anew web/);
    expect(strandedWarning(scene.drive.cluster)).toContain("web (n1)");
    scene.drive.must(word);
    expect(scene.home()).toBe("n2");
  });

  test("fails over if it only reads, or if the storage is fenced", () => {
    for (const scene of [withStorage({ readOnly: true }), withStorage({}, "fenced-storage:nas")]) {
      scene.lose();
      expect(scene.home()).toBe("n2");
    }
  });

  test("does not go back to the source of its move, because it may have written on the target", () => {
    const scene = withStorage();
    expect(scene.drive.startMove(70, WEB, "n2")).toBeUndefined();
    scene.drive.must(command("migrationSwitched", { id: idOf(70) }));
    scene.lose("n2");
    expect(scene.home()).toBeUndefined();
    expect(scene.drive.container(WEB).allocation?.node).toBe("n2");
    scene.drive.must(command("nodeRemoved", { node: "n2" }));
    expect(scene.drive.container(WEB).allocation?.node).toBe("n1");
  });
});
