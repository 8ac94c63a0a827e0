import { expect, test } from "vitest";

import { CheckpointPhase, type CheckpointReport } from "../../proto/gen/godwit/v1/checkpoint.ts";
import { AllocationState, NodeState, type Command } from "../../proto/gen/godwit/v1/log.ts";
import { LONGEST_CHAIN } from "../state/checkpoint-chain.ts";
import { desiredFor } from "../testing/desired-for.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { FakeObservedCluster } from "../testing/fake-observed-cluster.ts";
import { placeWithCheckpoint, planCheckpoints } from "./checkpoints.ts";
import { command } from "../state/command.ts";

const EVERY_MS = 10_000;
const FINISHED = { id: idOf(7), figures: undefined };
const NODES = ["n1", "n2", "n3", "n4"];

/** Container 1 runs on n1, and a checkpoint of it is taken every ten seconds. */
class Site {
  readonly drive = new Drive(...NODES);
  readonly observed = new FakeObservedCluster();
  /** Last report of each checkpoint, by node and checkpoint id. */
  readonly #said = new Map<string, Map<string, Partial<CheckpointReport>>>();
  readonly #free = new Map<string, number>();
  #ids = 100;

  constructor() {
    this.drive.run(1, "web", "n1", { checkpointEverySeconds: EVERY_MS / 1_000 });
  }

  say(node: string, id: string, phase: CheckpointPhase, rest: Partial<CheckpointReport> = {}): void {
    const said = this.#said.get(node) ?? new Map<string, Partial<CheckpointReport>>();
    this.#said.set(node, said.set(id, { id, phase, ...rest }));
    this.#report(node);
  }

  /** Limits the node's free disk space from now on. */
  fill(node: string, diskBytesFree: number): void {
    this.#free.set(node, diskBytesFree);
    this.#report(node);
  }

  #report(node: string): void {
    const checkpoints = [...(this.#said.get(node)?.values() ?? [])];
    const load = { diskBytesFree: this.#free.get(node) ?? 1e12 };
    this.observed.report(node, [], true, { checkpoints, load });
  }

  plan(): Command["command"][] {
    const terms = {
      nowMs: this.drive.atMs,
      newId: () => idOf((this.#ids += 1)),
      newKey: () => new Uint8Array(32),
    };
    return planCheckpoints(this.drive.cluster, this.observed, terms).map((one) => one.command);
  }

  /** Starts the next checkpoint that is due. */
  begin(): { id: string; baseId: string; keepers: string[] } {
    this.drive.atMs += EVERY_MS;
    const [planned] = this.plan();
    if (planned?.$case !== "checkpointStarted") throw new Error(`${planned?.$case} instead of a checkpoint`);
    this.drive.must({ command: planned });
    return planned.value;
  }

  /** Takes a checkpoint that all keepers store. */
  take(sizeBytes = 10): string {
    const { baseId, id, keepers } = this.begin();
    this.say("n1", id, CheckpointPhase.SENT, { sizeBytes, baseId, wholeBytes: 100 });
    for (const keeper of keepers) this.say(keeper, id, CheckpointPhase.STORED);
    const [planned] = this.plan();
    if (planned?.$case !== "checkpointStored") throw new Error(`${planned?.$case} instead of its end`);
    this.drive.must({ command: planned });
    return id;
  }
}

test("a checkpoint builds on the one before it, and its keepers keep both", () => {
  const site = new Site();
  const first = site.take(100);
  const second = site.begin();
  expect(second).toMatchObject({ baseId: first, keepers: ["n2", "n3"] });
  expect(desiredFor(site.drive.cluster, site.observed, "n1")?.allocations[0]?.checkpoint).toMatchObject({
    id: second.id,
    baseId: first,
  });
  expect(desiredFor(site.drive.cluster, site.observed, "n2")?.keptCheckpoints.map(({ id }) => id)).toEqual(
    [first, second.id].toSorted(),
  );
});

test("no checkpoint is started of a container that is being removed", () => {
  const site = new Site();
  site.drive.atMs += EVERY_MS;
  expect(site.plan()).toMatchObject([{ $case: "checkpointStarted" }]);
  site.drive.must(command("containerRemoveRequested", { id: idOf(1), force: true }));
  expect(site.plan()).toEqual([]);
});

test("a checkpoint fails when a keeper has lost the one it builds on, and the next one is complete", () => {
  const site = new Site();
  const first = site.take(100);
  const second = site.begin();
  site.say("n1", second.id, CheckpointPhase.SENT, { baseId: first });
  site.say("n2", second.id, CheckpointPhase.STORED);
  site.say("n3", second.id, CheckpointPhase.STORED);
  site.say("n3", first, CheckpointPhase.TAKING);
  const [failed] = site.plan();
  expect(failed).toMatchObject({
    $case: "checkpointFailed",
    value: { id: second.id, error: `n3 no longer has checkpoint ${first}, which this one builds upon` },
  });
  site.drive.must({ command: failed });
  expect(site.begin().baseId).toBe("");
});

test("a complete checkpoint replaces the old ones when the source no longer knows the one before", () => {
  const site = new Site();
  site.take(100);
  const { id } = site.begin();
  site.say("n1", id, CheckpointPhase.SENT, { sizeBytes: 90 });
  for (const keeper of ["n2", "n3"]) site.say(keeper, id, CheckpointPhase.STORED);
  for (const planned of site.plan()) site.drive.must({ command: planned });
  expect(Object.keys(site.drive.cluster.state.checkpoints)).toEqual([id]);
  // The source built upon a checkpoint that its orders did not name. The keepers may not have that one.
  const next = site.begin();
  site.say("n1", next.id, CheckpointPhase.SENT, { baseId: idOf(5) });
  expect(site.plan()).toMatchObject([{ $case: "checkpointFailed" }]);
});

test("a new chain begins when the old one is too long or large, a keeper is lost or the container moved", () => {
  const long = new Site();
  long.take(1_000);
  for (let link = 1; link < LONGEST_CHAIN; link += 1) long.take(1);
  expect(long.begin().baseId).toBe("");

  const large = new Site();
  large.take(100);
  large.take(60);
  large.take(41);
  expect(large.begin().baseId).toBe("");

  const bereft = new Site();
  bereft.take(100);
  bereft.drive.must(command("nodeStateChanged", { node: "n2", state: NodeState.LOST, reason: "" }));
  expect(bereft.begin()).toMatchObject({ baseId: "", keepers: ["n4", "n3"] });

  const moved = new Site();
  moved.take(100);
  moved.drive.startMove(7, 1, "n4");
  moved.drive.must(command("migrationSwitched", { id: idOf(7) }));
  moved.drive.must(command("migrationFinished", FINISHED));
  moved.drive.observe(1, AllocationState.RUNNING);
  expect(moved.begin().baseId).toBe("");
});

test("a node with a full disk gets no new checkpoint if another has room", () => {
  const site = new Site();
  site.fill("n2", 50);
  // The size of the first checkpoint is not known in advance.
  const first = site.take(80);
  site.fill("n2", 90);
  expect(site.begin()).toMatchObject({ baseId: first, keepers: ["n2", "n3"] });
  const other = new Site();
  other.take(80);
  other.fill("n3", 70);
  expect(other.begin()).toMatchObject({ baseId: "", keepers: ["n4", "n2"] });
  const everywhere = new Site();
  const only = everywhere.take(80);
  for (const node of NODES) everywhere.fill(node, 70);
  expect(everywhere.begin()).toMatchObject({ baseId: only, keepers: ["n2", "n3"] });
});

test("a container is restored where its whole chain of checkpoints is, or else from an older one", () => {
  const site = new Site();
  const byHand = site.take(100);
  const stored = site.drive.cluster.state.checkpoints[byHand];
  if (stored !== undefined) stored.reason = "operator";
  const newest = site.take();
  const where = (): unknown =>
    placeWithCheckpoint(
      site.drive.cluster,
      site.drive.container(1),
      { seen: site.observed },
      site.drive.atMs,
    );
  expect(where()).toEqual({ node: "n2", checkpointId: newest });
  site.say("n2", byHand, CheckpointPhase.FAILED);
  expect(where()).toEqual({ node: "n3", checkpointId: newest });
  site.say("n3", newest, CheckpointPhase.TAKING);
  expect(where()).toEqual({ node: "n3", checkpointId: byHand });
  const orders = (): unknown =>
    desiredFor(site.drive.cluster, site.observed, "n3")?.allocations[0]?.restore?.base.map(({ id }) => id);
  site.drive.must(command("nodeFenceSet", { node: "n1", fenceMs: 15_000, fault: "" }));
  site.drive.must(command("nodeStateChanged", { node: "n1", state: NodeState.LOST, reason: "" }));
  site.drive.must(command("nodeFenced", { node: "n1" }));
  const placed = { containerId: idOf(1), node: "n3", epoch: 2, checkpointId: newest };
  site.drive.must(command("allocationPlaced", placed));
  expect(orders()).toEqual([byHand]);
});
