import { describe, expect, test } from "vitest";
import { AllocationState, DesiredState } from "../../../proto/gen/godwit/v1/log.ts";
import { PowerPhase } from "../../../proto/gen/godwit/v1/power.ts";
import { Asleep, SleepReport } from "../../../proto/gen/godwit/v1/sleep.ts";
import { BalancePolicy, HealthState, MigrationPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import { Volume } from "../../../proto/gen/godwit/v1/volume.ts";
import { ShutdownKind } from "../../../proto/gen/godwit/v1/leaving.ts";
import { nodeWarnings } from "../../leader/requests/node-warnings.ts";
import { phaseOf } from "../../state/power.ts";
import { idOf } from "../../testing/drive.ts";
import { PowerWorld, TIMES } from "../../testing/power-world.ts";
import { memoryLimit, MIB } from "../../testing/sample.ts";
import { webSpec } from "../../testing/service-world.ts";
import { command } from "../../state/command.ts";
import { powerWarnings } from "./warnings.ts";

const warningsOf = ({ cluster, planner, times }: PowerWorld): string[] => [
  ...nodeWarnings(cluster, undefined),
  ...powerWarnings(cluster, planner, times !== undefined),
];
const wake = (world: PowerWorld, node: string): void =>
  world.drive.must(command("nodePowerSet", { node, wake: true }));
const exempt = (world: PowerWorld, ...nodes: string[]): void => {
  for (const node of nodes) world.drive.must(command("nodePowerSet", { node, exempt: true, wake: false }));
};
const cordon = (world: PowerWorld, node: string, schedulable = false): void =>
  world.drive.must(command("nodeSchedulableSet", { node, schedulable }));
const drain = (node: string) =>
  command("drainStarted", { node, drainId: "d", deadlineMs: 0, parallel: 2, force: false });

/** Returns a cluster in which only n1 and n2 are on, with the containers a and b. */
function packed(hosts = 4): PowerWorld {
  const world = new PowerWorld(hosts);
  world.run("a", "n1", memoryLimit(300));
  world.run("b", "n2", memoryLimit(300));
  world.go(120);
  expect(world.on).toBe("n1 n2");
  world.commands.length = 0;
  return world;
}

/** Returns a cluster of three hosts, of which only n3 may be switched off. */
function withCandidate(): PowerWorld {
  const world = new PowerWorld(3);
  exempt(world, "n1", "n2");
  return world;
}

describe("packing", () => {
  test("waits until the load has been low, moves each container once, and raises no alarm", () => {
    const world = new PowerWorld(5);
    for (const at of [1, 2, 3, 4, 5]) world.run(`c${at}`, `n${at}`, memoryLimit(100));
    world.go(29);
    expect(world.events).toEqual([]);
    expect(world.planner.remarks[0]).toMatch(/^in \d s, will empty n5 \(1 to move\) and switch it off/);
    world.go(120);
    expect(world.commands).toEqual(["off n5", "off n4", expect.stringMatching(/^off n[123]$/)]);
    const moves = Object.values(world.cluster.state.migrations);
    expect(moves.map(({ reason }) => reason)).toEqual(["power", "power", "power"]);
    expect(moves.map(({ blackoutBudgetMs }) => blackoutBudgetMs)).not.toContain(0);
    expect(world.events.filter((event) => event.endsWith(" n5"))).toEqual(
      ["power.emptying", "drain.ended", "power.stopping", "power.off"].map((kind) => `${kind} n5`),
    );
    expect([world.harmed, warningsOf(world)]).toEqual([[], []]);
  });

  test("one peak of load keeps the hosts on for the whole time again", () => {
    const world = withCandidate();
    for (const at of [1, 2, 3]) world.run(`c${at}`, `n${at}`);
    world.go(20);
    for (const at of [1, 2, 3]) world.cpu.set(`c${at}`, 2_000);
    world.go(2);
    world.cpu.clear();
    world.go(28);
    expect(world.events).toEqual([]);
    world.go(20);
    expect(world.on).toBe("n1 n2");
  });

  test.each([
    [0, 1],
    [1, 2],
    [2, 3],
  ])("with %i spare hosts, %i stay on", (spareHosts, hosts) => {
    const world = new PowerWorld(5, { spareHosts });
    world.run("a", "n1", memoryLimit(600));
    world.go(200);
    expect(world.on.split(" ")).toHaveLength(hosts);
  });

  test("spare room counts only if the containers of a lost host fit into it", () => {
    const world = new PowerWorld(4);
    for (const at of [1, 2, 3]) world.run(`c${at}`, `n${at}`, memoryLimit(600));
    world.go(100);
    expect(world.on).toBe("n1 n2 n3 n4");
    expect(world.planner.remarks).toContain("n4 stays on: without it, there is no room for the loss of n1");
  });

  test("each trust zone keeps its own spare room", () => {
    const world = new PowerWorld(6);
    for (const at of [1, 2, 3, 4, 5, 6])
      world.drive.must(command("nodeZoneSet", { node: `n${at}`, zone: at > 3 ? "red" : "blue" }));
    world.go(200);
    expect(world.on).toBe("n1 n2 n4 n5");
  });

  test("a voter hands its vote over first, and three stay on", () => {
    const world = new PowerWorld(6, {}, { hasVoters: true });
    world.go(300);
    expect(world.commands.toSorted()).toEqual(["off n4", "off n5", "off n6"]);
    expect(world.cluster.state.voters).toMatchObject({ nodes: ["n1", "n2", "n3"], previous: [] });
    world.dark.add("n1");
    world.go(30);
    expect(world.commands.slice(3)).toEqual(["on n4"]);
  });

  test("the policy recommend only says what it would do", () => {
    const world = new PowerWorld(3, { policy: BalancePolicy.RECOMMEND });
    world.times = undefined;
    world.go(100);
    expect([world.events, warningsOf(world)]).toEqual([[], []]);
    expect(world.planner.remarks[0]).toMatch(/^would empty n3 /);
  });

  test("a leader without commands says so", () => {
    const world = new PowerWorld(3);
    world.times = undefined;
    world.go(100);
    expect(world.events).toEqual([]);
    expect(warningsOf(world)).toEqual(['no power is saved: the leader has no "power" in its api.json']);
  });

  test("a stopped container is copied away before its host goes off", () => {
    const world = withCandidate();
    const number = world.run("a", "n3");
    world.drive.must(
      command("containerDesiredSet", {
        id: idOf(number),
        desired: DesiredState.STOPPED,
        restartGeneration: 0,
      }),
    );
    world.drive.observe(number, AllocationState.EXITED);
    world.go(60);
    expect([world.on, world.nodeOf("a"), world.harmed]).toEqual(["n1 n2", "n1", []]);
  });

  test("an empty host waits for the connections that go through it", () => {
    const world = withCandidate();
    world.gateways.add("n3");
    world.go(200);
    expect(world.planner.remarks[0]).toBe(
      "n3 is about to go off: connections go through it, such as a client",
    );
    world.gateways.clear();
    world.go(5);
    expect(world.on).toBe("n1 n2");
  });
});

describe("a host stays on", () => {
  const service = (
    world: PowerWorld,
    nodes: readonly string[],
    rest: Parameters<typeof webSpec>[1] = {},
  ): void => {
    const spec = webSpec("a", { replicas: nodes.length, ...rest });
    world.drive.must(command("servicesApplied", { services: [{ spec, expectedVersion: 0 }] }));
    for (const [at, node] of nodes.entries()) {
      const id = idOf(100 + at);
      world.drive.must(
        command("serviceContainerCreated", { id, service: "web", revision: 1, name: `web-${at + 1}` }),
      );
      world.drive.place(100 + at, node);
    }
  };
  const rack = (world: PowerWorld, node: string, value: string): void =>
    world.drive.must(command("nodeLabelsSet", { node, set: { rack: value }, remove: [] }));
  const web = { key: "app", value: "web" };

  test.each<[string, (world: PowerWorld) => unknown]>([
    ["it is exempt", (world) => exempt(world, "n3")],
    ["it is a control machine", (world) => world.control.add("n3")],
    [
      "it is a control machine",
      (world) => world.control.add(world.cluster.state.nodes["n3"]?.info?.underlayAddress ?? ""),
    ],
    ["it has kept files", (world) => world.keptFiles.add("n3")],
    ["a would be restarted by a move", (world) => world.run("a", "n3", { migration: MigrationPolicy.COLD })],
    ['the migration policy "never"', (world) => world.run("a", "n3", { migration: MigrationPolicy.NEVER })],
    [
      "anti-affinity",
      (world) =>
        [1, 2, 3].map((at) => world.run(`c${at}`, `n${at}`, { labels: { app: "web" }, antiAffinity: [web] })),
    ],
    [
      "the replicated volume data",
      (world) => {
        const volume = Volume.fromPartial({
          id: idOf(9),
          name: "data",
          node: "n3",
          sizeBytes: 512 * MIB,
          copies: 2,
        });
        world.drive.must(command("volumeCreated", { volume }));
      },
    ],
    [
      "it keeps a checkpoint of a",
      (world) => {
        const containerId = idOf(world.run("a", "n1"));
        const terms = { epoch: 1, keepers: ["n3"], key: Buffer.alloc(32), reason: "operator", baseId: "" };
        world.drive.must(command("checkpointStarted", { id: idOf(9), containerId, ...terms }));
      },
    ],
    [
      "the service web would be spread less well",
      (world) => {
        for (const node of ["n1", "n2", "n3"]) rack(world, node, node === "n3" ? "b" : "a");
        service(world, ["n1", "n3"], { spread: [{ label: "rack", maxSkew: 0 }] });
      },
    ],
    ["maxSkew", (world) => service(world, ["n1", "n2", "n3"], { spread: [{ label: "", maxSkew: 1 }] })],
    [
      "n1 would be overloaded",
      (world) => {
        world.set({ spareHosts: 0 });
        world.run("a", "n3");
        world.cpu.set("a", 3_500);
      },
    ],
  ])("%s", (why, arrange) => {
    const world = withCandidate();
    arrange(world);
    world.go(100);
    expect(world.events.filter((event) => event.startsWith("power."))).toEqual([]);
    expect(world.planner.remarks.find((remark) => remark.startsWith("n3 stays on: "))).toContain(why);
  });

  test("but the containers of a service without rules may share hosts, as long as two have them", () => {
    const world = new PowerWorld(4, { spareHosts: 0 });
    service(world, ["n1", "n2", "n3", "n4"]);
    world.go(200);
    expect(world.on.split(" ")).toHaveLength(2);
  });

  test("and a spread rule switches a host on, instead of being bent", () => {
    const world = packed(3);
    service(world, ["n1", "n2"], { replicas: 3, spread: [{ label: "", maxSkew: 1 }] });
    world.drive.must(
      command("serviceContainerCreated", { id: idOf(102), service: "web", revision: 1, name: "web-3" }),
    );
    world.go(10);
    expect(world.nodeOf("web-3")).toBe("n3");
  });
});

describe("a host is switched on", () => {
  test("for a load that lasts, and not for one between the two thresholds", () => {
    const world = new PowerWorld(3, { spareHosts: 0 });
    world.run("a", "n1");
    world.go(120);
    world.cpu.set("a", 3_000);
    world.go(200);
    world.cpu.set("a", 3_600);
    world.go(3);
    world.cpu.set("a", 3_000);
    world.go(20);
    expect(world.on).toBe("n1");
    world.cpu.set("a", 3_600);
    world.go(10);
    expect(world.on).toBe("n1 n2");
  });

  test("for each waiting container that needs one, and none for a container that fits nowhere", () => {
    const world = packed(6);
    world.set({ spareHosts: 0 });
    world.run("huge", "", memoryLimit(5_000));
    world.go(20);
    expect(world.commands.filter((one) => one.startsWith("on"))).toEqual([]);
    for (const name of ["c", "d"]) world.run(name, "", memoryLimit(900));
    world.go(30);
    expect(world.commands.filter((one) => one.startsWith("on"))).toHaveLength(2);
    expect([world.nodeOf("c"), world.nodeOf("d")]).not.toContain(undefined);
  });

  test("for a container that asks for it", () => {
    const world = packed();
    world.run("c", "", { node: "n4" });
    world.go(10);
    expect([world.commands, world.nodeOf("c")]).toEqual([["on n4"], "n4"]);
  });

  test("for a sleeper that lacks room", () => {
    const world = packed();
    world.set({ spareHosts: 0, lowForMs: 600_000 });
    const containerId = idOf(world.run("c", "n1", memoryLimit(700)));
    const report = (lacks: string): void =>
      world.drive.must(
        command("allocationObserved", {
          ...{
            containerId,
            node: "n1",
            epoch: 1,
            exitCode: 0,
            restarts: 0,
            message: "",
            health: HealthState.UNSPECIFIED,
          },
          state: AllocationState.ASLEEP,
          sleep: SleepReport.create({ asleep: Asleep.create({ lacks }) }),
        }),
      );
    report("");
    for (const node of ["n1", "n2"]) world.run(`on-${node}`, node, memoryLimit(500));
    world.go(20);
    expect(world.commands).toEqual([]);
    report("700 MiB of memory");
    world.go(10);
    expect(world.commands).toEqual(["on n3"]);
  });

  test("when a lost host has taken the spare room", () => {
    const world = packed();
    world.dark.add("n2");
    world.go(20);
    expect(world.commands).toEqual(["on n3"]);
    expect(warningsOf(world)).toEqual([expect.stringContaining("node n2 is lost")]);
  });

  test("for a drain, which waits for it", () => {
    const world = packed();
    world.set({ spareHosts: 0, lowForMs: 600_000 });
    world.run("c", "n1", memoryLimit(700));
    world.drive.must(drain("n2"));
    world.go(20);
    expect([world.cluster.state.nodes["n2"]?.drain?.outcome, world.nodeOf("b")]).toEqual(["drained", "n3"]);
  });

  test("by hand, and then stays on for a while", () => {
    const world = packed(3);
    wake(world, "n3");
    world.go(110);
    expect(world.commands).toEqual(["on n3"]);
    expect(world.cluster.state.nodes["n3"]?.schedulable).toBe(true);
    world.go(30);
    expect(world.commands).toEqual(["on n3", "off n3"]);
  });

  test.each([{ savePower: false }, { policy: BalancePolicy.RECOMMEND }])(
    "with all others by %o",
    (settings) => {
      const world = packed();
      world.set(settings);
      world.go(5);
      expect(Object.values(world.cluster.state.nodes).map(({ schedulable }) => schedulable)).toEqual([
        true,
        true,
        true,
        true,
      ]);
    },
  );

  test("but not for its room if an operator has cordoned it, which it then stays", () => {
    const world = packed(3);
    cordon(world, "n3");
    world.run("c", "", memoryLimit(900));
    world.go(20);
    expect(world.commands).toEqual([]);
    wake(world, "n3");
    world.go(5);
    expect(world.cluster.state.nodes["n3"]).toMatchObject({
      schedulable: false,
      power: { phase: PowerPhase.UNSPECIFIED },
    });
  });

  test("and one that somebody has switched on is taken into service", () => {
    const world = packed(3);
    world.dark.clear();
    world.go(3);
    expect([world.commands, world.cluster.state.nodes["n3"]?.schedulable]).toEqual([[], true]);
  });
});

describe("faults", () => {
  test.each([
    ["failing", "it failed"],
    ["ignored", "no report within 24 s"],
  ] as const)("a command 'on' that is %s is a warning, and the next host is tried", (how, why) => {
    const world = packed();
    world[how].add("on n3");
    world.set({ spareHosts: 0, lowForMs: 600_000 });
    world.run("c", "", memoryLimit(900));
    world.go(40);
    expect(world.nodeOf("c")).toBe("n4");
    expect(warningsOf(world)).toEqual([expect.stringContaining(`node n3 did not wake: ${why}`)]);
    expect(world.planner.remarks).toEqual(["no host is emptied until n3 is on"]);
    world[how].clear();
    world.go(30);
    expect(warningsOf(world)).toEqual([]);
  });

  test("a host that does not go off is a warning, and is used again only when it is needed", () => {
    const world = withCandidate();
    world.failing.add("off n3");
    world.until("power.stopping n3");
    world.go(1);
    expect(warningsOf(world)).toEqual(["node n3 may not go off: it failed"]);
    world.go(100);
    expect(warningsOf(world)).toEqual([expect.stringContaining("node n3 did not go off: it failed")]);
    world.run("c", "", { node: "n3" });
    world.go(5);
    expect([world.commands, world.nodeOf("c"), warningsOf(world)]).toEqual([["off n3"], "n3", []]);
  });

  test.each(["power.stopping n3", "power.waking n3"])("a new leader runs the command of %s", (event) => {
    const world = withCandidate();
    if (event.includes("waking")) {
      world.until("power.off n3");
      wake(world, "n3");
    }
    world.until(event);
    world.elect();
    world.go(3);
    expect(world.dark.has("n3")).toBe(event.includes("stopping"));
  });

  test("a late 'off' of an earlier leader finds its host empty, although that was needed meanwhile", () => {
    const world = withCandidate();
    world.offAfterMs = TIMES.commandMs + TIMES.offMs;
    world.until("power.stopping n3");
    world.go(1);
    world.elect();
    wake(world, "n3");
    cordon(world, "n3", true);
    world.run("c", "", { node: "n3" });
    expect(world.drive.try(command("nodeRemoved", { node: "n3" }))?.message).toContain(
      "is being switched off",
    );
    world.go(40);
    expect([world.commands, world.harmed, world.nodeOf("c")]).toEqual([["off n3", "on n3"], [], "n3"]);
  });

  test.each([
    ["a cordon", command("nodeSchedulableSet", { node: "n3", schedulable: false }), false],
    ["an uncordon", command("nodeSchedulableSet", { node: "n3", schedulable: true }), true],
    ["a drain", drain("n3"), false],
    ["a wake", command("nodePowerSet", { node: "n3", wake: true }), true],
  ])("%s ends the emptying of a host", (_, given, schedulable) => {
    const world = withCandidate();
    world.run("a", "n3");
    world.until("power.emptying n3");
    world.drive.must(given);
    world.go(60);
    expect(world.commands).toEqual([]);
    expect(world.cluster.state.nodes["n3"]).toMatchObject({
      schedulable,
      power: { phase: PowerPhase.UNSPECIFIED },
    });
  });

  test.each(["power.emptying n3", "power.stopping n3"])(
    "a host that shuts down after %s is not cordoned for good",
    (event) => {
      const world = withCandidate();
      world.until(event);
      const leaving = { node: "n3", id: "l" };
      world.drive.must(
        command("leavingStarted", { ...leaving, goneAtMs: 0, shutdown: ShutdownKind.POWEROFF }),
      );
      world.go(20);
      wake(world, "n3");
      world.go(5);
      expect(world.cluster.state.nodes["n3"]?.schedulable).toBe(false);
      world.drive.must(command("leavingEnded", { ...leaving, cancelled: false }));
      world.go(2);
      const node = world.cluster.state.nodes["n3"];
      expect([node?.schedulable, phaseOf(node)]).toEqual([true, PowerPhase.UNSPECIFIED]);
    },
  );
});
