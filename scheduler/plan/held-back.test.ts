/** Tests that a container that may have taken one host down is not handed to the next one. */

import { expect, test } from "vitest";
import { AllocationState, NodeState } from "../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { FakeObservedCluster } from "../testing/fake-observed-cluster.ts";
import { command } from "../state/command.ts";
import { WaitingRoom } from "./placement/waiting-room.ts";
import { reconcile } from "./reconcile.ts";
import { strandingOf } from "./stranded.ts";

const WEB = 1;
const LEASE_MS = 15_000;
const MINUTE_MS = 60_000;

class Scene {
  readonly drive = new Drive("n1", "n2", "n3");
  #observed = new FakeObservedCluster();
  #room = new WaitingRoom();

  constructor(state: AllocationState, spec: Partial<ContainerSpec> = {}) {
    this.#hearFrom("n2", "n3");
    for (const node of ["n1", "n2", "n3"])
      this.drive.must(command("nodeFenceSet", { node, fenceMs: LEASE_MS, fault: "" }));
    this.drive.create(WEB, "web", spec);
    this.drive.place(WEB, "n1");
    this.drive.observe(WEB, state);
  }
  #hearFrom(...nodes: string[]): void {
    for (const node of nodes) this.#observed.report(node, []);
  }
  lose(node: string): void {
    this.drive.must(command("nodeStateChanged", { node, state: NodeState.LOST, reason: "silent" }));
    this.drive.must(command("nodeFenced", { node }));
  }
  /** Another scheduler takes over, and knows only what is in the log. */
  anotherLeader(): void {
    this.#observed = new FakeObservedCluster();
    this.#room = new WaitingRoom();
    this.#hearFrom("n2", "n3");
  }
  /** Applies what the leader plans after this time, and returns where the container is to run then. */
  after(ms: number): string | undefined {
    this.drive.atMs += ms;
    for (const one of reconcile(this.drive.cluster, this.#observed, {
      leaseMs: LEASE_MS,
      nowMs: this.drive.atMs,
      newId: () => idOf(900),
      newKey: () => Buffer.alloc(32, 1),
      waiting: this.#room,
    }))
      if (["allocationPlaced", "startHeldBack"].includes(one.command?.$case ?? "")) this.drive.must(one);
    return this.drive.container(WEB).allocation?.node;
  }
  get reason(): string | undefined {
    return strandingOf(this.drive.cluster, this.drive.container(WEB))?.reason;
  }
}

test("a container waits if its host was lost during its first start, and longer each time", () => {
  const scene = new Scene(AllocationState.STARTING);
  scene.lose("n1");
  expect(scene.after(0)).toBe("n1");
  expect(scene.reason).toMatch(/^n1 was lost while it first started.*"godwit start --anew web"$/);
  scene.anotherLeader();
  expect(scene.after(MINUTE_MS)).toBe("n1");
  const second = scene.after(MINUTE_MS) ?? "";
  expect(["n2", "n3"]).toContain(second);
  expect(scene.reason).toBeUndefined();
  scene.drive.observe(WEB, AllocationState.STARTING);
  scene.lose(second);
  expect(scene.after(0)).toBe(second);
  expect(scene.after(9 * MINUTE_MS)).toBe(second);
  expect(scene.after(MINUTE_MS)).not.toBe(second);
  // Once the container has run, all of that is forgotten.
  scene.drive.observe(WEB, AllocationState.RUNNING);
  expect(scene.drive.container(WEB).heldBack).toBeUndefined();
});

test("a container no longer waits when an operator gives up its files", () => {
  const scene = new Scene(AllocationState.STARTING);
  scene.lose("n1");
  expect(scene.after(0)).toBe("n1");
  scene.drive.must(command("dataGivenUp", { containerId: idOf(WEB), epoch: 1 }));
  expect(scene.after(0)).not.toBe("n1");
});

test("a container does not wait if its node had not begun to prepare it", () => {
  const scene = new Scene(AllocationState.PENDING);
  scene.lose("n1");
  expect(scene.after(0)).not.toBe("n1");
});

test("a container stays on its node if that returns while it waits", () => {
  const scene = new Scene(AllocationState.STARTING);
  scene.lose("n1");
  scene.after(0);
  scene.drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.READY, reason: "" }));
  expect(scene.reason).toBeUndefined();
  expect(scene.after(10 * MINUTE_MS)).toBe("n1");
  expect(scene.drive.container(WEB).allocation?.epoch).toBe(1);
});
