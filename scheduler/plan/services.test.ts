/** Tests the planner with scripts of what happens to a service, second by second. */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { NodeState, Project, RolloutState, State } from "../../proto/gen/godwit/v1/log.ts";
import { OnFailure, UpdateOrder, type UpdatePolicy } from "../../proto/gen/godwit/v1/service.ts";
import { budgetOf, TRIAL_MS } from "../model/service-policy.ts";
import { operationsOf } from "../operations/all.ts";
import { clusterOf } from "../state/cluster.ts";
import { idOf } from "../testing/drive.ts";
import { contextOf } from "../testing/operations-context.ts";
import { ENDED, ServiceWorld, webSpec, type Behaviour } from "../testing/service-world.ts";
import type { LeaderReports } from "../operations/operations.ts";
import { command } from "../state/command.ts";

const update = (rest: Partial<UpdatePolicy>): { update: UpdatePolicy } => ({
  update: {
    batch: 1,
    pauseMs: 0,
    order: UpdateOrder.STOP_FIRST,
    onFailure: OnFailure.ROLLBACK,
    monitorMs: 1,
    timeoutMs: 60_000,
    ...rest,
  },
});

/** The service "web" with three healthy containers whose environment has V=a. */
const steady = (rest: Parameters<typeof webSpec>[1] = {}): ServiceWorld => {
  const world = new ServiceWorld();
  world.apply(webSpec("a", rest));
  world.settle();
  expect(world.service.rollout?.state).toBe(RolloutState.DONE);
  world.trace.length = 0;
  world.drive.atMs += 100_000;
  world.beganAtMs = world.drive.atMs;
  return world;
};

const servicesOf = ({ drive }: ServiceWorld) =>
  operationsOf(contextOf(drive, { reports: () => ({ leaderSinceMs: 0 }) as LeaderReports })).services;

const limitTo = ({ drive }: ServiceWorld, containers: number): void =>
  drive.must(command("projectSet", { project: Project.fromPartial({ name: "default", containers }) }));

describe("a service", () => {
  test("creates all containers at once in its first roll-out", () => {
    const world = new ServiceWorld();
    world.apply(webSpec("a"));
    world.settle();
    expect(world.trace).toEqual([
      "0: create web-1 of r1",
      "0: create web-2 of r1",
      "0: create web-3 of r1",
      "6000: r1 is out",
    ]);
    expect(world.summary).toBe("web-1:a web-2:a web-3:a");
  });

  test("replaces one container at a time with stop-first, with a pause in between", () => {
    const world = steady(update({ pauseMs: 3_000 }));
    world.apply(webSpec("b", update({ pauseMs: 3_000 })));
    world.settle();
    expect(world.trace).toEqual([
      "0: retire web-1",
      "1000: remove web-1",
      "2000: create web-1 of r2",
      "7000: retire web-2",
      "8000: remove web-2",
      "9000: create web-2 of r2",
      "14000: retire web-3",
      "15000: remove web-3",
      "16000: create web-3 of r2",
      "18000: r2 is out",
    ]);
    expect(world.summary).toBe("web-1:b web-2:b web-3:b");
    expect(world.fewest).toBe(2);
  });

  test("starts each new container before it stops an old one with start-first", () => {
    const terms = {
      ...update({ order: UpdateOrder.START_FIRST }),
      disruption: { limit: { $case: "maxUnavailable", value: 0 } as const },
    };
    const world = steady(terms);
    world.apply(webSpec("b", terms));
    world.settle();
    expect(world.trace.slice(0, 5)).toEqual([
      "0: create web-4 of r2",
      "2000: retire web-1",
      "3000: remove web-1",
      "4000: create web-1 of r2",
      "6000: retire web-2",
    ]);
    expect(world.summary).toBe("web-1:b web-2:b web-4:b");
    expect(world.fewest).toBe(3);
  });

  test.each<[Behaviour, string, number]>([
    ["crashes", "web-1 exited with code 1", 4_000],
    ["is-ill", "web-1 is unhealthy", 4_000],
    ["hangs", "web-1 was not up after 60 s: its health check has not succeeded", 62_000],
  ])("rolls back an update that %s", (behaviour, why, atMs) => {
    const world = steady(update({}));
    world.behaviour.set("b", behaviour);
    world.apply(webSpec("b", update({})));
    world.settle();
    expect(world.trace).toEqual([
      "0: retire web-1",
      "1000: remove web-1",
      "2000: create web-1 of r2",
      `${atMs}: r2 failed: ${why}`,
      `${atMs + 1_000}: retire web-1`,
      `${atMs + 2_000}: remove web-1`,
      `${atMs + 3_000}: create web-1 of r1`,
      `${atMs + 5_000}: r1 is out`,
    ]);
    expect(world.service).toMatchObject({
      revision: 1,
      stableRevision: 1,
      lastRevision: 2,
      rollout: { state: RolloutState.ROLLED_BACK, failure: why, failedRevision: 2 },
    });
    expect(world.summary).toBe("web-1:a web-2:a web-3:a");
  });

  test("pauses a failed update if its policy says so, and continues when it is applied again", () => {
    const world = steady(update({ onFailure: OnFailure.PAUSE }));
    world.behaviour.set("b", "crashes");
    const next = webSpec("b", update({ onFailure: OnFailure.PAUSE }));
    world.apply(next);
    world.settle();
    expect(world.service.rollout).toMatchObject({ state: RolloutState.PAUSED, failedRevision: 2 });
    expect(world.summary).toBe("web-1:b! web-2:a web-3:a");
    world.behaviour.delete("b");
    world.apply(next);
    world.settle();
    expect(world.service.rollout?.state).toBe(RolloutState.DONE);
    expect(world.summary).toBe("web-1:b web-2:b web-3:b");
  });

  test("finishes a paused roll-out when its containers have recovered", () => {
    const world = new ServiceWorld();
    world.behaviour.set("a", "crashes");
    world.apply(webSpec("a"));
    world.settle();
    expect(world.service.rollout).toMatchObject({ state: RolloutState.PAUSED });
    world.behaviour.delete("a");
    world.act();
    world.drive.atMs += TRIAL_MS;
    world.settle();
    expect(world.service).toMatchObject({ stableRevision: 1, rollout: { state: RolloutState.DONE } });
  });

  test("pauses a roll-out when the new and the old revision both fail", () => {
    const world = steady(update({}));
    world.behaviour.set("a", "crashes").set("b", "crashes");
    world.apply(webSpec("b", update({})));
    world.settle();
    expect(world.service.rollout).toMatchObject({
      state: RolloutState.PAUSED,
      failure: expect.stringMatching(
        /web-\d exited with code 1; and going back: web-\d was not up after 60 s/,
      ),
    });
  });

  test("removes unhealthy containers first when it is scaled down, then the newest", () => {
    const world = steady({ replicas: 4 });
    world.drive.atMs += 10_000;
    world.drive.must(command("serviceScaled", { name: "web", replicas: 5 }));
    world.settle();
    world.trace.length = 0;
    world.drive.observe(2, "ALLOCATION_STATE_RUNNING", 0, "HEALTH_STATE_UNHEALTHY");
    world.drive.must(command("serviceScaled", { name: "web", replicas: 3 }));
    world.plan();
    expect(world.trace.map((line) => line.split(": ")[1])).toEqual(["retire web-2", "retire web-5"]);
    world.settle();
    expect(world.summary).toBe("web-1:a web-3:a web-4:a");
  });

  test("changes containers in place if that needs no restart", () => {
    const world = steady();
    const spec = webSpec("a");
    if (spec.template !== undefined) spec.template.labels = { tier: "front" };
    world.apply(spec);
    world.settle();
    expect(world.trace).toEqual(["0: amend web-1", "0: amend web-2", "0: amend web-3", "1000: r2 is out"]);
    expect(world.containers.every((one) => one.spec?.labels["tier"] === "front")).toBe(true);
  });

  test("leaves a moving container alone until its move has ended", () => {
    const world = steady();
    expect(world.drive.startMove(90, 1, "n2")).toBeUndefined();
    world.apply(webSpec("b"));
    world.plan();
    world.drive.must(command("serviceScaled", { name: "web", replicas: 0 }));
    world.plan();
    world.act();
    world.plan();
    expect(world.trace.filter((line) => line.includes("web-1"))).toEqual([]);
    world.drive.must(command("migrationAborted", { id: idOf(90), reason: "" }));
    world.settle();
    expect(world.summary).toBe("");
  });

  test("replaces containers that were removed by hand, but not those that were stopped", () => {
    const world = steady();
    world.drive.must(command("containerRemoveRequested", { id: idOf(1), force: true }));
    const stopped = world.drive.container(2);
    const { restartGeneration } = stopped;
    world.drive.must(
      command("containerDesiredSet", { id: stopped.id, desired: "DESIRED_STATE_STOPPED", restartGeneration }),
    );
    world.settle();
    expect(world.trace).toEqual(["1000: create web-1 of r1"]);
    expect(world.summary).toBe("web-1:a web-2:a! web-3:a");
  });

  test("waits with an update while a node is lost, and does not blame the revision", () => {
    const world = steady(update({}));
    world.drive.must(command("nodeStateChanged", { node: "n3", state: NodeState.LOST, reason: "" }));
    world.apply(webSpec("b", update({})));
    for (let second = 0; second < 200; second += 1) {
      world.plan();
      for (const one of world.containers)
        if (one.allocation?.node === "n3" && one.spec?.env["V"] === "b")
          throw new Error("the test places nothing on the lost node");
      if (world.containers.some((one) => one.removing || one.retiring || one.allocation === undefined)) break;
      world.drive.atMs += 1_000;
    }
    // One container is missing already, which uses up the budget: no working container is stopped.
    expect(world.trace).toEqual([]);
    expect(world.service.rollout?.state).toBe(RolloutState.RUNNING);
    expect(servicesOf(world).waitOf("web")).toMatchObject({
      reason: "web-3 is on n3, which is lost",
      overdue: true,
    });
    world.drive.must(command("nodeStateChanged", { node: "n3", state: NodeState.READY, reason: "" }));
    world.settle();
    expect(world.summary).toBe("web-1:b web-2:b web-3:b");
  });

  test("pauses with the reason when it cannot create a container, and continues when it can", () => {
    const world = new ServiceWorld();
    const project = { name: "shop", memoryBytes: 0, cpuMillis: 0, diskBytes: 0, containers: 2 };
    world.drive.must(command("projectSet", { project }));
    const terms = update({});
    world.apply(webSpec("a", { ...terms, template: { project: "shop" } }));
    world.settle();
    expect(world.containers).toHaveLength(2);
    expect(world.service.rollout).toMatchObject({
      state: RolloutState.PAUSED,
      failure: expect.stringContaining("project shop has 2 of at most 2 containers"),
    });
    world.drive.must(command("projectSet", { project: { ...project, containers: 3 } }));
    world.settle();
    expect(world.containers).toHaveLength(3);
    expect(world.service.rollout?.state).toBe(RolloutState.DONE);
  });

  test("names the quota while start-first has no room, and goes back after the timeout", () => {
    const terms = update({ order: UpdateOrder.START_FIRST });
    const world = steady(terms);
    limitTo(world, 3);
    const reason = /^start-first needs room for one more container: project default has 3 of at most 3/;
    expect(
      servicesOf(world)
        .plan([{ spec: webSpec("b", terms) }])[0]
        ?.notices.join(),
    ).toContain("at most 3");
    world.apply(webSpec("b", terms));
    expect(servicesOf(world).waitOf("web")?.reason).toMatch(reason);
    expect(servicesOf(world).warnings()).toMatchObject([{ projects: ["default"] }]);
    world.settle();
    expect(world.trace[0]).toMatch(/^60000: r2 failed/);
    expect(world.service.rollout).toMatchObject({
      state: RolloutState.ROLLED_BACK,
      failure: expect.stringMatching(reason),
    });
    expect([world.summary, servicesOf(world).waitOf("web")]).toEqual(["web-1:a web-2:a web-3:a", undefined]);
  });

  test.each([
    [UpdateOrder.STOP_FIRST, 3],
    [UpdateOrder.START_FIRST, 4],
  ])("takes longer than its timeout in all, if each step just fits the quota (order %i)", (order, most) => {
    const terms = update({ order, pauseMs: 20_000, timeoutMs: 5_000 });
    const world = steady(terms);
    limitTo(world, most);
    world.apply(webSpec("b", terms));
    for (let second = 0; second < 80; second += 1) {
      world.settle(1);
      expect(servicesOf(world).waitOf("web")?.overdue).not.toBe(true);
    }
    expect(world.service).toMatchObject({ revision: 2, rollout: { state: RolloutState.DONE } });
  });

  test("names an old container that does not stop, and is overdue after its grace period and the timeout", () => {
    const world = steady(update({}));
    world.apply(webSpec("b", update({})));
    world.plan();
    const after = (ms: number) => {
      world.drive.atMs += ms;
      expect(world.plan()).toEqual([]);
      return servicesOf(world).waitOf("web");
    };
    expect(after(69_000)).toEqual({
      reason: "web-1 has not stopped yet",
      overdue: false,
      needsAttention: false,
    });
    expect(after(1_000)).toMatchObject({ overdue: true, needsAttention: true });
  });

  test("names the lost node that its removal waits for", () => {
    const world = steady();
    world.drive.must(command("nodeStateChanged", { node: "n2", state: NodeState.LOST, reason: "" }));
    world.drive.must(command("serviceRemoveRequested", { name: "web" }));
    expect(servicesOf(world).warnings()[0]?.text).toBe(
      "service web is waiting: web-2 is on n2, which is lost",
    );
  });

  test("stops all containers when it is removed, and is then gone", () => {
    const world = steady();
    world.drive.must(command("serviceRemoveRequested", { name: "web" }));
    for (let second = 0; second < 5; second += 1) {
      world.plan();
      world.act();
    }
    expect(world.trace.map((line) => line.split(": ")[1])).toEqual([
      ...["retire web-1", "retire web-2", "retire web-3"],
      ...["remove web-1", "remove web-2", "remove web-3", "gone"],
    ]);
    expect(world.cluster.state.services).toEqual({});
    expect([...world.cluster.unsettled]).toEqual([]);
  });

  test("is not planned again while nothing changes", () => {
    const world = steady();
    world.plan();
    expect([...world.cluster.unsettled]).toEqual([]);
    world.drive.observe(1, "ALLOCATION_STATE_EXITED", 1);
    expect([...world.cluster.unsettled]).toEqual(["web"]);
  });
});

const behaviour = fc.constantFrom<Behaviour>("works", "works", "crashes", "is-ill", "hangs");
const terms = fc.record({
  replicas: fc.integer({ min: 1, max: 6 }),
  batch: fc.integer({ min: 1, max: 4 }),
  pauseMs: fc.constantFrom(0, 2_000),
  monitorMs: fc.constantFrom(0, 3_000),
  startFirst: fc.boolean(),
  percent: fc.boolean(),
  unavailable: fc.integer({ min: 1, max: 4 }),
});

test("every roll-out keeps to its disruption budget, and ends with working containers or paused", () => {
  let rolledBack = 0;
  fc.assert(
    fc.property(
      terms,
      behaviour,
      behaviour,
      fc.integer({ min: 0, max: 40 }),
      fc.integer({ min: 0, max: 40 }),
      fc.integer({ min: 0, max: 6 }),
      (given, second, third, pauseAt, restoreAt, scaledTo) => {
        const { percent, replicas, startFirst, unavailable, ...rest } = given;
        const spec = (value: string, count = replicas) =>
          webSpec(value, {
            replicas: count,
            ...update({
              ...rest,
              order: startFirst ? UpdateOrder.START_FIRST : UpdateOrder.STOP_FIRST,
            }),
            disruption: {
              limit: percent
                ? { $case: "maxUnavailablePercent", value: unavailable * 20 }
                : { $case: "maxUnavailable", value: unavailable },
            },
          });
        const world = new ServiceWorld();
        world.apply(spec("a"));
        world.settle();
        world.behaviour.set("b", second).set("c", third);
        world.apply(spec("b"));
        for (let step = 0; step < 60; step += 1) {
          if (step === pauseAt) world.apply(spec("c"));
          if (step === restoreAt)
            world.drive.must(command("serviceScaled", { name: "web", replicas: scaledTo }));
          const floor = Math.min(replicas - budgetOf(spec("a")), scaledTo - budgetOf(spec("a", scaledTo)));
          world.plan();
          world.act();
          // Only new and unhealthy containers may be missing beyond the budget, and at most one batch of
          // them.
          const ill = world.containers.filter(
            (one) => (world.behaviour.get(one.spec?.env["V"] ?? "") ?? "works") !== "works",
          ).length;
          expect(world.available + ill).toBeGreaterThanOrEqual(Math.min(floor, replicas));
          world.drive.atMs += 1_000;
        }
        world.settle(900);
        const { rollout, spec: now } = world.service;
        expect(ENDED.has(rollout?.state ?? RolloutState.UNSPECIFIED)).toBe(true);
        if (rollout?.state === RolloutState.ROLLED_BACK) rolledBack += 1;
        expect(world.containers).toHaveLength(now?.replicas ?? -1);
        if (rollout?.state !== RolloutState.PAUSED) {
          const wanted = now?.template?.env["V"];
          expect(world.containers.every((one) => one.spec?.env["V"] === wanted)).toBe(true);
          expect(world.available).toBe(now?.replicas);
        }
      },
    ),
    { numRuns: 150 },
  );
  expect(rolledBack).toBeGreaterThan(10);
});

test("another leader plans the same from a snapshot at any point of a roll-out", () => {
  const world = steady(update({ batch: 2 }));
  world.behaviour.set("b", "is-ill");
  world.apply(webSpec("b", update({ batch: 2 })));
  for (let step = 0; step < 30; step += 1) {
    const copy = clusterOf(State.decode(State.encode(world.cluster.state).finish()));
    const other = new ServiceWorld();
    Object.assign(other.drive, { cluster: copy });
    other.drive.atMs = world.drive.atMs;
    other.beganAtMs = world.beganAtMs;
    const before = world.trace.length;
    world.plan();
    other.plan();
    expect(other.trace).toEqual(world.trace.slice(before));
    world.act();
    world.drive.atMs += 1_000;
  }
  expect(world.service.rollout?.state).toBe(RolloutState.ROLLED_BACK);
});
