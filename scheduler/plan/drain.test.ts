/** Tests drains, evacuations and returns as a whole: what a leader does round by round, however its moves end. */

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  AllocationState,
  type Command,
  type Container,
  DesiredState,
  type Migration,
  MigrationState,
  Node,
  NodeState,
  Project,
} from "../../proto/gen/godwit/v1/log.ts";
import { ServiceSpec, UpdateOrder } from "../../proto/gen/godwit/v1/service.ts";
import {
  MigrationForecast,
  MigrationMode,
  MigrationPolicy,
  Sandbox,
} from "../../proto/gen/godwit/v1/spec.ts";
import { plannedDrain, plannedReturn } from "../operations/maintenance/progress.ts";
import { nameOf, type Cluster } from "../state/cluster.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { FakeObservedCluster } from "../testing/fake-observed-cluster.ts";
import { digestOf, memoryLimit, MIB, sampleNode, sampleSpec } from "../testing/sample.ts";
import { command } from "../state/command.ts";
import { PlannedDisruptions } from "./disruption.ts";
import { OVERTIME_MS, planDrains, viewDrain, WORK_OVERTIME_MS } from "./drain.ts";
import { MigrationPhase } from "../../proto/gen/godwit/v1/agent.ts";
import { expectedDrainMs } from "./drain-forecast.ts";
import { comingImages } from "./drain-images.ts";
import { MoveLimits, MOVES_PER_TARGET } from "./move-limits.ts";
import { planReturns } from "./return.ts";
import { planServices } from "./services.ts";
import { planMigrations } from "./migrations.ts";
import { desiredAllocation } from "./desired.ts";
import { SHORTEST_DRAIN_MS, SLACK_MS, TENANTS_TURN_MS } from "../state/tenant-times.ts";
import { withGraceWithin } from "../../proto/contract/stop-grace.ts";
import { Feature } from "../../proto/contract/sandbox.ts";

const NODES = ["n1", "n2", "n3", "n4"];
const BLOCKED = { kind: "io-uring", reason: "process 1 (x) uses io_uring", passing: false };

/** Plays the leader, and ends moves as the test says. */
class Rounds {
  readonly drive = new Drive(...NODES);
  readonly seen = new FakeObservedCluster();
  nowMs = 10_000;
  #next = 1_000;

  get cluster(): Cluster {
    return this.drive.cluster;
  }
  /** Makes agents report this obstacle to moving the container. */
  block(number: number): void {
    const { allocation } = this.drive.container(number);
    const before = this.seen.nodes.get(allocation?.node ?? "")?.allocations.values() ?? [];
    this.seen.report(allocation?.node ?? "", [
      ...before,
      { containerId: idOf(number), epoch: allocation?.epoch ?? 0, blockers: [BLOCKED] },
    ]);
  }
  drain(
    rest: {
      deadlineMs?: number;
      parallel?: number;
      force?: boolean;
      perLink?: number;
      evacuate?: boolean;
      node?: string;
    } = {},
  ): void {
    this.drive.must(
      command("drainStarted", {
        ...{ node: "n1", drainId: "d1", deadlineMs: 0, parallel: 2, force: false, ...rest },
      }),
    );
  }
  giveBack(node = "n1"): void {
    this.drive.must(command("returnStarted", { node, returnId: `r-${node}`, parallel: 4, perLink: 0 }));
  }
  plan(): Command[] {
    const round = {
      newId: () => idOf((this.#next += 1)),
      nowMs: this.nowMs,
      disruptions: new PlannedDisruptions(this.cluster),
      limits: new MoveLimits(this.cluster, this.seen, this.nowMs),
    };
    return [...planReturns(this.cluster, this.seen, round), ...planDrains(this.cluster, this.seen, round)];
  }
  step(): Command[] {
    this.drive.atMs = this.nowMs;
    const commands = this.plan();
    for (const one of commands) {
      this.drive.must(one);
      if (one.command?.$case === "containerDesiredSet")
        this.drive.observe(Number.parseInt(one.command.value.id, 16), AllocationState.EXITED, 143);
    }
    return commands;
  }
  /** Ends the oldest of the running moves. */
  endMove(well: boolean): void {
    const [id] = this.cluster.index.moving;
    const migration = this.cluster.state.migrations[id ?? ""];
    if (id === undefined || migration === undefined) return;
    if (!well) {
      this.drive.must(command("migrationAborted", { id, reason: "it failed" }));
      return;
    }
    this.drive.must(command("migrationSwitched", { id }));
    this.#observe(migration.containerId);
    this.drive.must(command("migrationFinished", { id, figures: undefined }));
  }
  #observe(id: string): void {
    this.drive.observe(Number.parseInt(id, 16), AllocationState.RUNNING);
  }
  /** Runs the drain or return to its end, with all moves succeeding. Returns its outcome. */
  finish(name = "n1"): string {
    for (let round = 0; round < 200; round += 1) {
      const node = this.cluster.state.nodes[name];
      const outcome = node?.return?.outcome === "" ? "" : node?.drain?.outcome;
      if (outcome !== "" && node?.return?.outcome !== "") return node?.return?.outcome ?? outcome ?? "";
      this.step();
      this.endMove(true);
      this.nowMs += 1_000;
    }
    throw new Error("it does not come to an end");
  }
  on(number: number): string {
    return this.drive.container(number).allocation?.node ?? "";
  }
}

const service = (
  rounds: Rounds,
  name: string,
  from: number,
  count: number,
  maxUnavailable: number,
  migration: MigrationPolicy = MigrationPolicy.COLD,
): void => {
  const spec = ServiceSpec.fromPartial({
    name,
    replicas: count,
    template: { image: "redis", imageDigest: digestOf("a"), migration },
    update: { order: UpdateOrder.START_FIRST },
    disruption: { limit: { $case: "maxUnavailable", value: maxUnavailable } },
  });
  rounds.drive.must(command("servicesApplied", { services: [{ spec, expectedVersion: 0 }] }));
  for (let number = from; number < from + count; number += 1) {
    const id = idOf(number);
    rounds.drive.must(
      command("serviceContainerCreated", { id, service: name, revision: 1, name: `${name}-${number}` }),
    );
    rounds.drive.place(number, "n1");
    rounds.drive.observe(number, AllocationState.RUNNING);
  }
};

const planOf = (rounds: Rounds, options: { force?: boolean; deadlineMs?: number } = {}): string[] =>
  plannedDrain(rounds.cluster, rounds.seen, "n1", {
    ...{ force: false, deadlineMs: 0, nowMs: rounds.nowMs, ...options },
  }).plan.map(
    ({ action, atDeadline, container, to }) =>
      `${container} ${action}${to === "" ? "" : ` ${to}`}${atDeadline ? " last" : ""}`,
  );

describe("a drain", () => {
  const mixed = (): Rounds => {
    const rounds = new Rounds();
    rounds.drive.run(1, "blocked", "n1");
    rounds.drive.run(2, "cold", "n1", { migration: MigrationPolicy.COLD });
    rounds.drive.run(3, "live", "n1");
    rounds.drive.run(4, "never", "n1", { migration: MigrationPolicy.NEVER });
    rounds.block(1);
    return rounds;
  };

  test("treats each container as the plan said", () => {
    const rounds = mixed();
    expect(planOf(rounds)).toEqual(["blocked stay", "cold cold n2", "live live n3", "never stay"]);
    rounds.drain();
    expect(rounds.finish()).toMatch(/^failed: cannot be moved: blocked .*io_uring.*never .*policy "never"/);
    expect([1, 2, 3, 4].map((number) => rounds.on(number))).toEqual(["n1", "n2", "n3", "n1"]);
    const modes = Object.values(rounds.cluster.state.migrations).map(({ containerName, mode }) => [
      containerName,
      mode,
    ]);
    expect(Object.fromEntries(modes)).toEqual({ cold: MigrationMode.COLD, live: MigrationMode.PRECOPY });
  });

  test("moves containers cold at the deadline that cannot move live, but none that may not be moved", () => {
    const rounds = mixed();
    expect(planOf(rounds, { deadlineMs: 60_000 })).toEqual([
      "blocked cold n2 last",
      "cold cold n2",
      "live live n3",
      "never stay",
    ]);
    rounds.drain({ deadlineMs: rounds.nowMs + 60_000 });
    expect(rounds.finish()).toMatch(/^failed: cannot be moved: never/);
    expect(rounds.nowMs).toBeGreaterThan(70_000);
    expect(rounds.on(1)).not.toBe("n1");
  });

  test("stops containers that fit nowhere in the end, if it is forced", () => {
    const rounds = mixed();
    rounds.drive.run(5, "pinned", "n1", { labels: {} });
    // No other node has room for the container.
    for (const [at, node] of ["n2", "n3", "n4"].entries())
      rounds.drive.run(20 + at, `big-${at}`, node, memoryLimit(900));
    const large = rounds.drive.run(6, "large", "n1", memoryLimit(200));
    expect(planOf(rounds, { force: true })).toContain("large stop last");
    rounds.drain({ force: true });
    expect(rounds.finish()).toBe("drained");
    expect(large.desired).toBe(DesiredState.STOPPED);
    for (const number of [1, 2, 3, 4, 5]) expect(rounds.on(number)).not.toBe("n1");
  });

  test("aborts moves to the node, and keeps new containers away from it", () => {
    const rounds = new Rounds();
    rounds.drive.run(1, "a", "n2");
    expect(rounds.drive.startMove(77, 1, "n1")).toBeUndefined();
    rounds.drive.create(2, "b");
    rounds.drain();
    expect(rounds.cluster.state.migrations[idOf(77)]).toMatchObject({
      state: MigrationState.ABORTED,
      error: "node n1 is being drained",
    });
    expect(rounds.drive.startMove(78, 1, "n1")?.message).toMatch(/being drained/);
    const place = command("allocationPlaced", { containerId: idOf(2), node: "n1", epoch: 1 });
    expect(rounds.drive.try(place)?.message).toMatch(/being drained/);
    expect(rounds.finish()).toBe("drained");
    expect(rounds.on(1)).toBe("n2");
  });

  test("uses the targets of the plan that was shown, as long as they fit", () => {
    const rounds = new Rounds();
    rounds.drive.run(1, "a", "n1");
    rounds.drive.run(2, "b", "n1");
    rounds.drive.must(
      command("drainStarted", {
        ...{ node: "n1", drainId: "d1", deadlineMs: 0, parallel: 2, force: false },
        plan: {
          moves: [
            { containerId: idOf(1), to: "n4" },
            { containerId: idOf(2), to: "n3" },
          ],
        },
      }),
    );
    rounds.drive.must(command("nodeSchedulableSet", { node: "n3", schedulable: false }));
    expect(rounds.finish()).toBe("drained");
    expect([rounds.on(1), rounds.on(2)]).toEqual(["n4", "n2"]);
  });

  test("waits for a disruption budget until some time after the deadline, and then names it", () => {
    const rounds = new Rounds();
    service(rounds, "web", 1, 3, 0);
    rounds.drain({ deadlineMs: rounds.nowMs + 5_000 });
    expect(rounds.finish()).toMatch(
      /^failed: the deadline passed with 3 still there: web-1 .*have to|has to stay/,
    );
    expect(rounds.nowMs).toBeGreaterThan(10_000 + OVERTIME_MS);
    const others = new Rounds();
    service(others, "web", 1, 3, 1);
    others.drain({ parallel: 8 });
    expect(others.finish()).toBe("drained");
  });
});

describe("a service that may miss no container gets an extra one before a drain moves a container", () => {
  let rounds = new Rounds();
  let next = 50;
  const tend = (): string[] => {
    const { cluster, drive, nowMs } = rounds;
    const options = { nowMs, leaderSinceMs: 0, newId: () => idOf((next += 1)) };
    const commands = planServices(cluster, { ...options, planned: new PlannedDisruptions(cluster) });
    for (const one of commands) drive.must(one);
    return commands.map((one) => one.command?.$case ?? "");
  };
  const begin = (migration: MigrationPolicy): void => {
    rounds = new Rounds();
    next = 50;
    service(rounds, "one", 1, 1, 0, migration);
    for (let round = 0; round < 5; round += 1) {
      rounds.nowMs += 60_000;
      tend(); // The roll-out ends.
    }
  };
  const standIn = (): void => {
    expect(tend()).toEqual(["serviceContainerCreated"]);
    expect(rounds.step()).toEqual([]); // The new container does not run yet.
    rounds.drive.place(51, "n2");
    rounds.drive.observe(51, AllocationState.RUNNING);
    expect(rounds.finish()).toBe("drained");
    expect(rounds.on(1)).not.toBe("n1");
    rounds.nowMs += 60_000;
    expect(tend()).toEqual(["serviceContainerRetired"]);
  };

  test("that always moves cold", () => {
    begin(MigrationPolicy.COLD);
    rounds.drain();
    expect(rounds.step()).toEqual([]);
    standIn();
  });

  test("that cannot move live, after the deadline", () => {
    begin(MigrationPolicy.LIVE);
    rounds.block(1);
    rounds.drain({ deadlineMs: rounds.nowMs + 5_000 });
    expect(rounds.step()).toEqual([]);
    expect(tend()).toEqual([]);
    rounds.nowMs += 5_000;
    expect(rounds.step()).toEqual([]);
    standIn();
  });
});

test("draining one host after the other keeps the containers of a service on different hosts", () => {
  const rounds = new Rounds();
  service(rounds, "web", 1, 3, 1);
  const placesOf = (): string[] => [1, 2, 3].map((number) => rounds.on(number)).sort();
  for (const node of [...NODES, ...NODES]) {
    rounds.drain({ node });
    expect(rounds.finish(node)).toBe("drained");
    expect(placesOf()).toEqual(NODES.filter((other) => other !== node));
    rounds.drive.must(command("nodeSchedulableSet", { node, schedulable: true }));
  }
});

test("a forced drain keeps to a disruption budget only until its deadline", () => {
  const rounds = new Rounds();
  service(rounds, "web", 1, 3, 0);
  rounds.drain({ deadlineMs: rounds.nowMs + 5_000, force: true });
  expect(rounds.step()).toEqual([]);
  expect(rounds.finish()).toBe("drained");
});

test("a drain finds the only node with room among very many, and uses the others evenly", () => {
  const rounds = new Rounds();
  const { nodes } = rounds.cluster.state;
  for (let at = 5; at <= 600; at += 1) {
    const info = sampleNode(`n${at}`, { memoryBytes: at === 300 ? 4096 * MIB : 1024 * MIB });
    nodes[`n${at}`] = Node.fromPartial({ info, state: NodeState.READY, schedulable: true, index: at });
  }
  rounds.drive.must(
    command("nodeJoined", { info: sampleNode("n1", { memoryBytes: 8192 * MIB }), incarnation: "i-n1" }),
  );
  for (let number = 1; number <= 8; number += 1)
    rounds.drive.run(number, `c${number}`, "n1", memoryLimit(100));
  rounds.drive.run(9, "large", "n1", memoryLimit(2_000));
  const { plan } = plannedDrain(rounds.cluster, rounds.seen, "n1", { force: false, deadlineMs: 0, nowMs: 0 });
  expect(new Set(plan.map(({ to }) => to)).size).toBe(9);
  expect(plan.find(({ container }) => container === "large")?.to).toBe("n300");
});

describe("evacuate and return", () => {
  test("a return brings evacuated containers back, except those that were moved or removed meanwhile", () => {
    const rounds = new Rounds();
    for (const [at, name] of ["a", "b", "c", "d"].entries()) rounds.drive.run(at + 1, name, "n1");
    rounds.drain({ evacuate: true });
    expect(rounds.finish()).toBe("drained");
    expect(rounds.drive.container(1).origins).toEqual({ nodes: ["n1"] });
    // An operator moves b, and c is removed.
    const to = rounds.on(2) === "n2" ? "n3" : "n2";
    expect(rounds.drive.startMove(77, 2, to)).toBeUndefined();
    rounds.endMove(true);
    rounds.drive.must(command("containerRemoveRequested", { id: idOf(3), force: true }));
    rounds.drive.must(command("containerRemoved", { id: idOf(3) }));
    const plan = plannedReturn(rounds.cluster, rounds.seen, "n1").plan;
    expect(plan.map(({ action, container }) => `${container} ${action}`)).toEqual([
      "a live",
      "b stay",
      "c stay",
      "d live",
    ]);
    rounds.giveBack();
    expect(rounds.finish()).toBe("returned");
    expect([1, 2, 4].map((number) => rounds.on(number))).toEqual(["n1", to, "n1"]);
    expect(rounds.cluster.state.nodes["n1"]).toMatchObject({
      schedulable: true,
      return: {
        leftAlone: [
          { containerName: "b", reason: `was moved since: it is on ${to}` },
          { containerName: "c", reason: "was removed since" },
        ],
      },
    });
    expect(rounds.cluster.state.nodes["n1"]?.evacuees).toBeUndefined();
    for (const number of [1, 2, 4]) expect(rounds.drive.container(number).origins).toBeUndefined();
  });

  test("a return brings a container that was evacuated twice back step by step, or directly", () => {
    const twice = (): { rounds: Rounds; second: string } => {
      const rounds = new Rounds();
      rounds.drive.run(1, "a", "n1");
      rounds.drain({ evacuate: true });
      expect(rounds.finish()).toBe("drained");
      const second = rounds.on(1);
      rounds.drive.must(
        command("drainStarted", {
          ...{ node: second, drainId: "d2", deadlineMs: 0, parallel: 1, force: false, evacuate: true },
        }),
      );
      for (let round = 0; round < 3; round += 1) {
        rounds.step();
        rounds.endMove(true);
      }
      expect(rounds.drive.container(1).origins).toEqual({ nodes: ["n1", second] });
      return { rounds, second };
    };
    const steps = twice();
    steps.rounds.giveBack(steps.second);
    expect(steps.rounds.finish(steps.second)).toBe("returned");
    expect(steps.rounds.on(1)).toBe(steps.second);
    steps.rounds.giveBack();
    expect(steps.rounds.finish()).toBe("returned");
    const home = twice();
    home.rounds.giveBack();
    expect(home.rounds.finish()).toBe("returned");
    for (const { rounds, second } of [steps, home]) {
      expect(rounds.on(1)).toBe("n1");
      expect(rounds.drive.container(1).origins).toBeUndefined();
      for (const name of ["n1", second]) expect(rounds.cluster.state.nodes[name]?.evacuees).toBeUndefined();
    }
  });

  test("a return also brings containers back that the balancer has moved meanwhile", () => {
    const rounds = new Rounds();
    rounds.drive.run(1, "a", "n1");
    rounds.drain({ evacuate: true });
    rounds.finish();
    const to = rounds.on(1) === "n2" ? "n3" : "n2";
    const { epoch = 0, node: from = "" } = rounds.drive.container(1).allocation ?? {};
    rounds.drive.must(
      command("migrationStarted", {
        ...{ id: idOf(77), containerId: idOf(1), from, to, epoch: epoch + 1, mode: MigrationMode.AUTO },
        ...{ blackoutBudgetMs: 0, drainId: "", reason: "balance", bandwidthBytesPerSecond: 0 },
      }),
    );
    rounds.endMove(true);
    expect(rounds.on(1)).toBe(to);
    rounds.giveBack();
    expect(rounds.finish()).toBe("returned");
    expect(rounds.on(1)).toBe("n1");
  });

  test("a return's plan says what else keeps a container from going back to a cordoned node", () => {
    const rounds = new Rounds();
    rounds.drive.run(1, "a", "n1");
    rounds.drain({ evacuate: true });
    rounds.finish();
    rounds.drive.must(command("nodeZoneSet", { node: "n1", zone: "dmz" }));
    const { plan } = plannedReturn(rounds.cluster, rounds.seen, "n1");
    expect(plan).toMatchObject([{ container: "a", reason: expect.stringMatching(/zone/) }]);
  });

  test("a return that was cancelled can be started again", () => {
    const rounds = new Rounds();
    rounds.drive.run(1, "a", "n1");
    rounds.drain({ evacuate: true });
    rounds.finish();
    rounds.giveBack();
    rounds.drive.must(command("returnEnded", { node: "n1", returnId: "r-n1", outcome: "cancelled" }));
    expect(rounds.step()).toEqual([]);
    rounds.drive.must(command("returnStarted", { node: "n1", returnId: "r2", parallel: 1, perLink: 0 }));
    expect(rounds.finish()).toBe("returned");
    expect(rounds.on(1)).toBe("n1");
  });
});

interface Kind {
  readonly policy: MigrationPolicy;
  readonly memoryMib: number;
  readonly isBlocked: boolean;
  readonly isStarting: boolean;
}

const kind: fc.Arbitrary<Kind> = fc.record({
  policy: fc.constantFrom(MigrationPolicy.LIVE, MigrationPolicy.COLD, MigrationPolicy.NEVER),
  memoryMib: fc.constantFrom(0, 100, 400, 900),
  isBlocked: fc.boolean(),
  isStarting: fc.constantFrom(false, false, false, true),
});

const unavailable = (cluster: Cluster): number => 3 - new PlannedDisruptions(cluster).availableOf("web").size;

test("every drain keeps to limits and budgets, ends or says why not, and can be cancelled at any step", () => {
  let drained = 0;
  let cold = 0;
  fc.assert(
    fc.property(
      fc.array(kind, { maxLength: 12 }),
      fc.record({
        parallel: fc.integer({ min: 1, max: 6 }),
        perLink: fc.integer({ min: 1, max: 3 }),
        force: fc.boolean(),
        deadlineSeconds: fc.constantFrom(0, 0, 5, 30),
      }),
      fc.integer({ min: 0, max: 2 }),
      fc.infiniteStream(fc.integer({ min: 0, max: 9 })),
      fc.option(fc.integer({ min: 0, max: 25 }), { nil: undefined, freq: 3 }),
      (kinds, { deadlineSeconds, ...terms }, budget, luck, cancelAt) => {
        const rounds = new Rounds();
        const { cluster, drive } = rounds;
        service(rounds, "web", 101, 3, budget);
        for (const [at, { isBlocked, isStarting, memoryMib, policy }] of kinds.entries()) {
          const number = at + 1;
          if (
            drive.try(
              command("containerCreated", {
                id: idOf(number),
                spec: {
                  ...sampleSpec(`c${number}`, { imageDigest: digestOf("a") }),
                  migration: policy,
                  ...memoryLimit(memoryMib),
                },
              }),
            ) !== undefined
          )
            continue;
          if (
            drive.try(command("allocationPlaced", { containerId: idOf(number), node: "n1", epoch: 1 })) !==
            undefined
          )
            continue;
          if (!isStarting) drive.observe(number, AllocationState.RUNNING);
          if (isBlocked) rounds.block(number);
        }
        const deadlineMs = deadlineSeconds === 0 ? 0 : rounds.nowMs + deadlineSeconds * 1000;
        rounds.drain({ ...terms, deadlineMs });
        const isOver = (): boolean => cluster.state.nodes["n1"]?.drain?.outcome !== "";
        const limitMs = rounds.nowMs + 60_000 + WORK_OVERTIME_MS;
        for (let at = 0; !isOver(); at += 1) {
          if (at === cancelAt) {
            drive.must(command("drainEnded", { node: "n1", drainId: "d1", outcome: "cancelled" }));
            expect(rounds.plan()).toEqual([]);
            return;
          }
          const before = unavailable(cluster);
          for (const { command: one } of rounds.step())
            if (one?.$case === "migrationStarted" && one.value.mode === MigrationMode.COLD) cold += 1;
          const goesOn = terms.force && deadlineMs > 0 && rounds.nowMs >= deadlineMs;
          if (!goesOn) expect(unavailable(cluster)).toBeLessThanOrEqual(Math.max(before, budget));
          const moving = [...cluster.index.moving].flatMap((id) => cluster.state.migrations[id] ?? []);
          expect(moving.length).toBeLessThanOrEqual(terms.parallel);
          for (const target of NODES) {
            const there = moving.filter(({ to }) => to === target).length;
            expect(there).toBeLessThanOrEqual(Math.min(MOVES_PER_TARGET, terms.perLink));
          }
          // At random, starting containers come up, and moves succeed or fail.
          const chance = luck.next().value;
          if (chance < 8) rounds.endMove(chance > 1);
          if (chance === 0) for (const [number] of kinds.entries()) start(rounds, number + 1);
          rounds.nowMs += 3_000;
          if (rounds.nowMs <= limitMs) continue;
          const { drain } = cluster.state.nodes["n1"] ?? {};
          const { waiting } = viewDrain(cluster, rounds.seen, "n1", { drain, nowMs: rounds.nowMs });
          // Only a drain without a deadline may still wait here: for a disruption budget, or for a container
          // to start.
          expect(deadlineMs).toBe(0);
          expect(waiting).not.toEqual([]);
          for (const { reason } of waiting) expect(reason).toMatch(/has to stay for now|is starting/);
          return;
        }
        const { outcome = "" } = cluster.state.nodes["n1"]?.drain ?? {};
        const left = [...(cluster.index.onNode.get("n1") ?? [])].flatMap(
          (id) => cluster.state.containers[id] ?? [],
        );
        if (outcome === "drained") {
          drained += 1;
          expect(left.filter(isAtWork)).toEqual([]);
        } else
          for (const container of left.filter(isAtWork).slice(0, 1))
            expect(outcome).toContain(nameOf(container).slice(0, 1));
        // Containers whose policy forbids moves have stayed, unless the drain was forced.
        for (const [at, { policy }] of kinds.entries())
          if (
            policy === MigrationPolicy.NEVER &&
            !terms.force &&
            cluster.state.containers[idOf(at + 1)]?.allocation !== undefined
          )
            expect(rounds.on(at + 1)).toBe("n1");
        for (const { containerId, mode, state } of Object.values(cluster.state.migrations))
          if (state === MigrationState.FINISHED && mode !== MigrationMode.COLD)
            expect(cluster.state.containers[containerId]?.spec?.migration).not.toBe(MigrationPolicy.COLD);
      },
    ),
    { numRuns: 150 },
  );
  expect(drained).toBeGreaterThan(10);
  expect(cold).toBeGreaterThan(50);
});

const isAtWork = ({ allocation, desired }: Container): boolean =>
  desired === DesiredState.RUNNING && allocation?.state === AllocationState.RUNNING;

const start = (rounds: Rounds, number: number): void => {
  const container = rounds.cluster.state.containers[idOf(number)];
  if (container?.allocation?.state === AllocationState.PENDING)
    rounds.drive.observe(number, AllocationState.RUNNING);
};

describe("the pace of a drain", () => {
  function draining(count: number, parallel: number): Rounds {
    const rounds = new Rounds();
    for (const node of ["n3", "n4"])
      rounds.drive.must(command("nodeSchedulableSet", { node, schedulable: false }));
    for (let number = 1; number <= count; number += 1) rounds.drive.run(number, `c${number}`, "n1");
    rounds.drain({ parallel, perLink: parallel });
    return rounds;
  }

  test("the next move begins when one has sent everything, and no third while both are unfinished", () => {
    const rounds = draining(4, 1);
    const begunAt = (phase: MigrationPhase): number => {
      for (const id of rounds.cluster.index.moving) rounds.seen.migration(id, "source", phase);
      return rounds.step().length;
    };
    expect(rounds.step()).toHaveLength(1);
    expect([MigrationPhase.FROZEN, MigrationPhase.DUMPED, MigrationPhase.DUMPED].map(begunAt)).toEqual([
      0, 1, 0,
    ]);
    expect(rounds.finish()).toBe("drained");
  });

  test("a target is told of an image once for all containers, until it has it", () => {
    const { cluster, nowMs, seen } = draining(3, 1);
    expect([...comingImages(cluster, seen, nowMs)]).toMatchObject([["n2", [{ digest: digestOf("a") }]]]);
    seen.report("n2", [], true, { images: [digestOf("a")] });
    expect(comingImages(cluster, seen, nowMs).size).toBe(0);
  });

  const moveOf = (sendingMs: number) => ({
    to: "n2",
    forecast: MigrationForecast.create({
      totalMs: 600 + sendingMs,
      blackoutMs: 100,
      memoryBytes: sendingMs,
      copyBytesPerSecond: 1_000,
    }),
  });

  test("its forecast lies between the time of its bytes and that of one move after the other", () => {
    const { cluster } = new Rounds();
    fc.assert(
      fc.property(
        fc.array(fc.nat(60_000), { minLength: 1 }),
        fc.integer({ min: 1, max: 8 }),
        (times, parallel) => {
          const beyondMs =
            expectedDrainMs(cluster, times.map(moveOf), { parallel }) - times.reduce((a, b) => a + b);
          expect(Math.round(beyondMs)).toBeGreaterThanOrEqual(600);
          expect(Math.round(beyondMs)).toBeLessThanOrEqual(600 * times.length);
        },
      ),
    );
  });

  test.each([600, 1_200])("its forecast follows an earlier drain in which two moves took %i ms", (pairMs) => {
    const rounds = draining(10, 2);
    const { cluster, drive } = rounds;
    for (let pair = 0; pair < 5; pair += 1) {
      rounds.step();
      drive.atMs = rounds.nowMs += pairMs;
      // The hosts get busy, and expect longer blackouts.
      const predicted = { ...moveOf(0).forecast, ...(pair > 0 && { blackoutMs: 200, totalMs: 700 }) };
      for (const id of Array.from(cluster.index.moving)) {
        drive.must(command("migrationSwitched", { id }));
        drive.must(command("migrationFinished", { id, figures: undefined, predicted }));
      }
    }
    const expectedMs = expectedDrainMs(
      cluster,
      Array.from({ length: 30 }, () => moveOf(0)),
      { parallel: 2 },
    );
    expect(Math.abs(expectedMs / (15 * pairMs) - 1)).toBeLessThan(0.1);
  });
});

describe("isolated containers that prolong their moves", () => {
  const TICK_MS = 5_000;
  const withStrangers = (count: number, isolated = true): Rounds => {
    const rounds = new Rounds();
    for (const name of NODES)
      rounds.drive.must(
        command("nodeJoined", {
          info: sampleNode(name, { features: Object.values(Feature) }),
          incarnation: `i-${name}`,
        }),
      );
    rounds.drive.must(command("projectSet", { project: Project.fromPartial({ name: "a" }) }));
    for (let number = 1; number <= count; number += 1)
      rounds.drive.run(number, `a${number}`, "n1", { project: "a", sandbox: Sandbox.create({ isolated }) });
    return rounds;
  };
  const movesOf = ({ cluster }: Rounds): Migration[] => Object.values(cluster.state.migrations);
  /** Moves never complete. A new leader has just been elected in each round, so their lack of progress does not count. */
  const runFor = (rounds: Rounds, ms: number, failAfterMs = Infinity): void => {
    for (const endMs = rounds.nowMs + ms; rounds.nowMs <= endMs; rounds.nowMs += TICK_MS) {
      rounds.seen.leaderSinceMs = rounds.drive.atMs = rounds.nowMs;
      for (const one of planMigrations(rounds.cluster, rounds.seen, rounds.nowMs)) rounds.drive.must(one);
      for (const { endedAtMs, id, startedAtMs } of movesOf(rounds))
        if (endedAtMs === 0 && rounds.nowMs - startedAtMs >= failAfterMs)
          rounds.drive.must(command("migrationAborted", { id, reason: "it failed" }));
      rounds.step();
    }
  };

  test("delay another project's move by two turns at most, and keep to the limits themselves", () => {
    const some = (max: number) => fc.integer({ min: 1, max });
    fc.assert(
      fc.property(some(12), some(4), some(2), some(200), (count, parallel, perLink, failAfterSeconds) => {
        const rounds = withStrangers(count);
        rounds.drive.run(99, "neighbour", "n1");
        rounds.drain({ parallel, perLink });
        runFor(rounds, 2 * TENANTS_TURN_MS, failAfterSeconds * 1000);
        expect(movesOf(rounds).map(({ containerId }) => containerId)).toContain(idOf(99));
        const own = movesOf(rounds).filter(
          ({ containerId, endedAtMs }) => endedAtMs === 0 && containerId !== idOf(99),
        );
        expect(own.length).toBeLessThanOrEqual(Math.min(parallel, 3 * perLink));
      }),
    );
  });

  /** Says how long a container takes for each step. It may never end, and it may lie about its live move. */
  interface Conduct {
    readonly liveMs: number;
    readonly coldMs: number;
    readonly stopMs: number;
    readonly claimedMs?: number | undefined;
    readonly fileMs?: number;
  }
  const SECOND = 1_000;

  /** Plays the leader and the agents until the drain has ended, and returns how long that has taken. */
  function play(rounds: Rounds, conducts: readonly Conduct[], spanMs: number, force: boolean): number {
    const { cluster, drive, nowMs: startMs, seen } = rounds;
    const stoppedAtMs = new Map<number, number>();
    drive.atMs = startMs;
    rounds.drain({ deadlineMs: startMs + spanMs, force });
    for (; cluster.index.draining.size > 0; rounds.nowMs += SECOND) {
      const nowMs = (seen.leaderSinceMs = drive.atMs = rounds.nowMs);
      for (const [at, { claimedMs, coldMs, fileMs = 0, liveMs, stopMs }] of conducts.entries()) {
        const { allocation, desired, migrationId: id } = drive.container(at + 1);
        if (desired === DesiredState.STOPPED && allocation?.state === AllocationState.RUNNING) {
          const sinceMs = stoppedAtMs.get(at) ?? nowMs;
          stoppedAtMs.set(at, sinceMs);
          if (allocation.kill === true || nowMs >= sinceMs + stopMs)
            drive.observe(at + 1, AllocationState.EXITED, 137);
        }
        const move = cluster.state.migrations[id];
        if (move === undefined) continue;
        const leftMs = move.startedAtMs + (move.mode === MigrationMode.COLD ? coldMs : liveMs) - nowMs;
        seen.migration(id, "target", MigrationPhase.RECEIVING);
        seen.migration(id, "source", MigrationPhase.COPYING, {
          copy: { remainingMs: claimedMs ?? leftMs },
          forecast: { filesystemBytes: fileMs, copyBytesPerSecond: SECOND },
        });
        if (leftMs > 0) continue;
        drive.must(command("migrationSwitched", { id }));
        drive.observe(at + 1, AllocationState.RUNNING);
        drive.must(command("migrationFinished", { id, figures: undefined }));
      }
      for (const one of planMigrations(cluster, seen, nowMs)) drive.must(one);
      for (const one of rounds.plan()) drive.must(one);
    }
    return drive.atMs - startMs;
  }
  const outcomeOf = ({ cluster }: Rounds): string | undefined => cluster.state.nodes["n1"]?.drain?.outcome;
  const seconds = (min: number, max: number) => fc.integer({ min, max }).map((count) => count * SECOND);

  test("cannot hold a drain up beyond its deadline, and are stopped only by force", () => {
    const time = fc.oneof(seconds(0, 100), fc.constant(Infinity));
    const conduct = fc.record({
      liveMs: time,
      coldMs: time,
      stopMs: time,
      claimedMs: fc.option(time, { nil: undefined }),
      isBlocked: fc.boolean(),
    });
    fc.assert(
      fc.property(fc.array(conduct), seconds(1, 200), fc.boolean(), (conducts, spanMs, force) => {
        const rounds = withStrangers(conducts.length);
        for (const [at, { isBlocked }] of conducts.entries()) if (isBlocked) rounds.block(at + 1);
        expect(play(rounds, conducts, spanMs, force)).toBeLessThanOrEqual(
          Math.max(spanMs, SHORTEST_DRAIN_MS) + SLACK_MS,
        );
        const left = conducts
          .map((_, at) => rounds.drive.container(at + 1))
          .filter(({ allocation }) => allocation?.node === "n1");
        expect(left.map(({ allocation }) => allocation?.state)).toEqual(
          left.map(() => (force ? AllocationState.EXITED : AllocationState.RUNNING)),
        );
        expect(outcomeOf(rounds) === "drained").toBe(force || left.length === 0);
      }),
    );
  });

  test("move cold only if that ends in time and a live move does not", () => {
    fc.assert(
      fc.property(
        seconds(1, 300),
        fc.constantFrom(2 * SECOND, 100 * SECOND),
        seconds(30, 200),
        (liveMs, coldMs, spanMs) => {
          const rounds = withStrangers(1);
          const tookMs = play(rounds, [{ liveMs, coldMs, fileMs: coldMs, stopMs: 0 }], spanMs, false);
          const goesCold = liveMs > spanMs && coldMs < spanMs / 4;
          expect(movesOf(rounds).map(({ mode }) => mode === MigrationMode.COLD)).toEqual(
            goesCold ? [false, true] : [false],
          );
          expect(outcomeOf(rounds) === "drained" && tookMs <= spanMs).toBe(goesCold || liveMs <= spanMs);
        },
      ),
    );
  });

  test("are the only ones that get no overtime", () => {
    const rounds = withStrangers(1, false);
    expect(play(rounds, [{ liveMs: 500 * SECOND, coldMs: 0, stopMs: 0 }], 100 * SECOND, true)).toBe(
      500 * SECOND,
    );
    expect(movesOf(rounds)).toMatchObject([{ mode: MigrationMode.PRECOPY, state: MigrationState.FINISHED }]);
  });

  test.each([
    [true, 3600, 800, 700],
    [true, 3600, 1, 23],
    [true, 5, 1, 5],
    [false, 3600, 1, 3600],
  ])(
    "isolated %s: a grace period of %i s and a deadline in %i s leave %i s",
    (isolated, stopGraceSeconds, inSeconds, expected) => {
      const rounds = withStrangers(0);
      const own = {
        migration: MigrationPolicy.COLD,
        stopGraceSeconds,
        sandbox: Sandbox.create({ isolated }),
      };
      rounds.drive.run(1, "slow", "n1", own);
      rounds.drive.atMs = rounds.nowMs;
      rounds.drain({ deadlineMs: rounds.nowMs + inSeconds * 1000 });
      rounds.step();
      const { stopWithinMs = Infinity } =
        desiredAllocation(rounds.cluster, rounds.seen, "n1", idOf(1))?.migration ?? {};
      expect(withGraceWithin(sampleSpec("slow", own), stopWithinMs).stopGraceSeconds).toBe(expected);
    },
  );
});
