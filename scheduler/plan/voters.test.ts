import { describe, expect, test } from "vitest";
import { NodeState } from "../../proto/gen/godwit/v1/log.ts";
import { Drive } from "../testing/drive.ts";
import { FakeObservedCluster } from "../testing/fake-observed-cluster.ts";
import { sampleNode, sampleVoter } from "../testing/sample.ts";
import { command } from "../state/command.ts";
import { ADD_AFTER_MS, voterCount, VoterPlanner } from "./voters.ts";

const LEASE_MS = 15_000;

class World {
  readonly drive = new Drive();
  readonly observed = new FakeObservedCluster();
  readonly #planner = new VoterPlanner();
  nowMs = 0;

  join(...names: string[]): this {
    for (const name of names) {
      this.drive.must(command("nodeJoined", { info: sampleVoter(name), incarnation: name }));
      this.observed.report(name, []);
    }
    return this;
  }
  fence(name: string): void {
    this.drive.must(command("nodeFenceSet", { node: name, fenceMs: LEASE_MS, fault: "" }));
    this.drive.must(command("nodeStateChanged", { node: name, state: NodeState.LOST, reason: "" }));
    this.drive.must(command("nodeFenced", { node: name }));
  }
  /** Plans and applies for three leases, as a leader does. */
  run(): this {
    for (const untilMs = this.nowMs + 3 * LEASE_MS; this.nowMs < untilMs; this.nowMs += 1_000)
      for (const one of this.#planner.plan(this.drive.cluster, this.observed, {
        leaseMs: LEASE_MS,
        nowMs: this.nowMs,
      }))
        this.drive.must(one);
    return this;
  }
  known(version: number, ...names: string[]): void {
    for (const name of names) this.observed.voters.set(name, version);
  }
  get voters(): { version: number; nodes: string[]; previous: string[] } | undefined {
    return this.drive.cluster.state.voters;
  }
}

test.each([
  [1, 1],
  [2, 2],
  [3, 3],
  [4, 3],
  [5, 5],
  [6, 5],
  [500, 5],
])("of %i hosts %i vote", (hosts, voters) => expect(voterCount(hosts)).toBe(voters));

describe("voters", () => {
  test("are chosen when the hosts have been the same for two seconds, and dropped after a lease", () => {
    const world = new World().join("n1", "n2", "n3", "n4");
    const planner = new VoterPlanner();
    const plan = (nowMs: number): number =>
      planner.plan(world.drive.cluster, world.observed, { leaseMs: LEASE_MS, nowMs }).length;
    expect([plan(0), plan(ADD_AFTER_MS - 1)]).toEqual([0, 0]);
    world.join("n5");
    expect([plan(ADD_AFTER_MS), plan(2 * ADD_AFTER_MS - 1), plan(2 * ADD_AFTER_MS)]).toEqual([0, 0, 1]);
    expect(world.run().voters).toEqual({ version: 1, nodes: ["n1", "n2", "n3", "n4", "n5"], previous: [] });
    world.fence("n5");
    expect([plan(LEASE_MS), plan(2 * LEASE_MS - 1), plan(2 * LEASE_MS)]).toEqual([0, 0, 1]);
  });

  test("are not chosen while most hosts run an agent that cannot vote", () => {
    const world = new World().join("n1");
    for (const name of ["n2", "n3"])
      world.drive.must(command("nodeJoined", { info: sampleNode(name), incarnation: name }));
    expect(world.run().voters).toBeUndefined();
    expect(world.join("n2", "n3").run().voters?.nodes).toEqual(["n1", "n2", "n3"]);
  });

  test("that are fenced or removed are replaced, and the previous ones count until all hosts know that", () => {
    const world = new World().join("n1", "n2", "n3", "n4").run();
    world.known(1, "n1", "n2", "n3", "n4");
    world.fence("n2");
    expect(world.run().voters).toEqual({
      version: 2,
      nodes: ["n1", "n3", "n4"],
      previous: ["n1", "n2", "n3"],
    });
    world.known(2, "n1", "n3");
    expect(world.run().voters?.previous).toHaveLength(3);
    // Nothing else changes meanwhile.
    world.join("n5", "n6");
    expect(world.run().voters?.version).toBe(2);
    world.known(2, "n4", "n5", "n6");
    expect(world.run().voters).toMatchObject({ version: 3, nodes: ["n1", "n3", "n4", "n5", "n6"] });
  });

  test("that are lost and may still run stay until they are fenced", () => {
    const world = new World().join("n1", "n2", "n3", "n4").run();
    world.drive.must(command("nodeStateChanged", { node: "n2", state: NodeState.LOST, reason: "" }));
    expect(world.run().voters?.version).toBe(1);
  });
});

test("the log refuses voters that cannot vote, have the wrong version or come too soon", () => {
  const { drive } = new World().join("n1", "n2");
  drive.must(command("nodeJoined", { info: sampleNode("old"), incarnation: "old" }));
  const set = (version: number, ...nodes: string[]): string =>
    drive.try(command("votersSet", { version, nodes }))?.code ?? "done";
  expect(set(2, "n1")).toBe("refused");
  expect(set(1)).toBe("invalid");
  expect(set(1, "n1", "n1")).toBe("invalid");
  expect(set(1, "n9")).toBe("not-found");
  expect(set(1, "old")).toBe("refused");
  expect([set(1, "n1"), set(2, "n1", "n2"), set(3, "n1")]).toEqual(["done", "done", "refused"]);
  expect(drive.try(command("previousVotersDropped", { version: 1 }))?.code).toBe("refused");
  drive.must(command("previousVotersDropped", { version: 2 }));
  expect(set(3, "n1")).toBe("done");
});
