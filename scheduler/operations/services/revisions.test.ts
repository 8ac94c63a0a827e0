/** Tests what a revision keeps: the versions of its configs, and the evidence of its failure. */

import { describe, expect, test } from "vitest";
import { JobSpec } from "../../../proto/gen/godwit/v1/job.ts";
import { RolloutState } from "../../../proto/gen/godwit/v1/log.ts";
import { Secret } from "../../../proto/gen/godwit/v1/secret.ts";
import { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { command } from "../../state/command.ts";
import { refsOf, secretOf } from "../../state/secret-versions.ts";
import { idOf } from "../../testing/drive.ts";
import { contextOf } from "../../testing/operations-context.ts";
import { ServiceWorld, webSpec } from "../../testing/service-world.ts";
import { operationsOf } from "../all.ts";
import { digestOf } from "../../testing/sample.ts";

const CONFIG = { project: "default", name: "conf", config: true };

class World extends ServiceWorld {
  readonly on = operationsOf(contextOf(this.drive, { newId: () => idOf(999) }));

  set(value: string | Buffer, name = "conf"): Promise<void> {
    return this.on.secrets.set(Secret.create({ ...CONFIG, name, sealed: Buffer.from(value) }));
  }
  /** Applies the service and lets the roll-out end. Returns how the service has changed. */
  async deploy(value: string, secrets: object[] = [CONFIG]): Promise<readonly string[] | undefined> {
    const [plan] = await this.on.services.apply([
      { spec: webSpec(value, { replicas: 2, template: { secrets } }) },
    ]);
    this.settle();
    return plan?.how;
  }
  /** The value that each container gets at its next start. */
  get values(): string[] {
    return this.containers.flatMap(({ spec }) =>
      refsOf(spec).map((ref) => String(secretOf(this.cluster.state, ref)?.sealed)),
    );
  }
  get kept(): number[] {
    return Object.values(this.cluster.state.earlierSecrets).map(({ version }) => version);
  }
}

async function steady(value: string | Buffer = "good"): Promise<World> {
  const world = new World();
  await world.set(value);
  await world.deploy("a");
  world.trace.length = 0;
  world.beganAtMs = world.drive.atMs;
  return world;
}

describe("a rollback without a number", () => {
  test("passes over a revision that has failed", async () => {
    const world = await steady();
    world.behaviour.set("b", "crashes");
    for (const value of ["b", "c"]) await world.deploy(value);
    await world.on.services.rollBack("web", 0);
    expect(world.cluster.state.services["web"]?.revision).toBe(1);
  });

  test("returns to one that has worked since its failure", async () => {
    const world = await steady();
    world.behaviour.set("b", "crashes");
    await world.deploy("b");
    world.behaviour.delete("b");
    await world.on.services.rollBack("web", 2);
    world.settle();
    await world.deploy("c");
    await world.on.services.rollBack("web", 0);
    expect(world.cluster.state.services["web"]?.revision).toBe(2);
  });
});

describe("the configs of a revision", () => {
  test("change with the next revision, and come back with a rollback", async () => {
    const world = await steady();
    expect(await world.deploy("a")).toEqual([]);
    await world.set("better");
    expect(world.values).toEqual(["good", "good"]);
    expect(await world.deploy("a")).toEqual(["rolling"]);
    expect(world.values).toEqual(["better", "better"]);

    await world.set("bad");
    world.behaviour.set("b", "crashes");
    await world.deploy("b");
    expect(world.values).toEqual(["better", "better"]);
    await world.on.services.rollBack("web", 1);
    world.settle();
    expect(world.values).toEqual(["good", "good"]);
  });

  test("are dropped with the last revision that names them", async () => {
    const world = await steady();
    for (const value of ["never used", "used"]) await world.set(value);
    expect(world.kept).toEqual([1]);
    for (let round = 0; round < 10; round += 1) await world.deploy(`v${round}`);
    expect(world.kept).toEqual([]);
    await world.set("last");
    expect(world.kept).toEqual([3]);
    await world.on.services.remove("web");
    while (world.plan().length > 0) world.act();
    expect(world.cluster.state).toMatchObject({ services: {} });
    expect(world.kept).toEqual([]);
  });

  test("outlast the removal of the config, whose next value gets a new number", async () => {
    const world = await steady();
    await world.deploy("a", []);
    await world.on.secrets.remove(CONFIG);
    await world.set("other");
    await world.on.services.rollBack("web", 1);
    world.settle();
    expect(world.values).toEqual(["good", "good"]);
  });

  test("count against the project's limit, where those of old revisions give way", async () => {
    const large = Buffer.alloc(3 * 2 ** 20);
    const world = await steady(large);
    await world.set(large);
    await expect(world.set(large, "third")).rejects.toThrow(
      /earlier versions that its services use count too/,
    );
    await world.deploy("a");
    await world.set(large, "third");
    expect(world.kept).toEqual([]);
    await expect(world.on.services.rollBack("web", 1)).rejects.toThrow(
      /version 1 of the config conf is no longer kept/,
    );
  });

  test("stay the present ones for a service that pins none, until its containers are replaced anyway", async () => {
    const world = new World();
    await world.set("good");
    const spec = webSpec("a", { replicas: 2, template: { secrets: [CONFIG], imageDigest: digestOf("a") } });
    world.drive.must(command("servicesApplied", { services: [{ spec, expectedVersion: 0 }] }));
    world.settle();
    await world.set("new");
    expect(await world.deploy("a")).toEqual([]);
    expect(world.values).toEqual(["new", "new"]);
    await world.deploy("b");
    await world.set("newer");
    expect(world.values).toEqual(["new", "new"]);
  });

  test("cannot be chosen by a caller, and a container of its own has none", async () => {
    const world = await steady();
    await world.set("new");
    await world.deploy("a", [{ ...CONFIG, version: 1 }]);
    expect(world.values).toEqual(["new", "new"]);
    const spec = ContainerSpec.create({ name: "own", image: "redis", secrets: [{ ...CONFIG, version: 1 }] });
    await world.on.containers.create(spec);
    expect(refsOf(world.cluster.state.containers[idOf(999)]?.spec)).toEqual([CONFIG]);
  });

  test("stay with a job too, until it is applied again", async () => {
    const world = new World();
    const spec = JobSpec.create({
      name: "nightly",
      schedule: "0 3 * * *",
      template: { image: "redis", secrets: [CONFIG] },
    });
    await world.set("old");
    await world.on.jobs.apply([{ spec }]);
    await world.set("new");
    expect(world.kept).toEqual([1]);
    expect(await world.on.jobs.apply([{ spec }])).toMatchObject([{ action: "update" }]);
    expect(world.kept).toEqual([]);
  });

  test("come back with a restored service, beside the present value", async () => {
    const world = new World();
    await world.set("bad");
    const version = await world.on.secrets.keepEarlier(
      Secret.create({ ...CONFIG, sealed: Buffer.from("good") }),
    );
    const spec = webSpec("a", { replicas: 1, template: { secrets: [{ ...CONFIG, version: 7 }] } });
    await world.on.services.apply([{ spec, versions: new Map([["default/config/conf@7", version]]) }]);
    world.settle();
    expect(world.values).toEqual(["good"]);
    expect(String(secretOf(world.cluster.state, CONFIG)?.sealed)).toBe("bad");
  });
});

test.each([undefined, "new"])("a restart replaces every container, with the config %s", async (value) => {
  const world = await steady();
  const before = world.containers.map(({ id }) => id);
  if (value !== undefined) await world.set(value);
  await world.on.services.restart("web");
  world.settle();
  expect(world.service).toMatchObject({ revision: 2, stableRevision: 2 });
  expect(world.containers.filter(({ id }) => before.includes(id))).toEqual([]);
  expect(world.values).toEqual([value ?? "good", value ?? "good"]);
  expect(world.fewest).toBe(1);
  expect(await world.deploy("a")).toEqual([]);
});

test("a replica that somebody restarts gets the present value, and the others keep the revision's", async () => {
  const world = await steady();
  const ids = world.containers.map(({ id }) => id);
  await world.set("new");
  await world.on.containers.setDesired(ids[0] ?? "", "restart");
  world.settle();
  expect(world.containers.map(({ id }) => id)).toEqual(ids);
  expect(world.containers.map(({ spec }) => spec?.env)).toEqual([{ V: "a" }, { V: "a" }]);
  expect(world.values).toEqual(["new", "good"]);
  await world.set("newer");
  expect(world.values).toEqual(["new", "good"]);
  await world.deploy("a");
  expect(world.values).toEqual(["newer", "newer"]);
  expect(world.containers.filter(({ id }) => ids.includes(id))).toEqual([]);
});

test("a restart that was rolled back does not make a later change replace the containers", async () => {
  const world = await steady();
  await world.on.services.restart("web");
  await world.on.services.rollBack("web", 1);
  world.settle();
  await world.on.services.apply([
    { spec: webSpec("a", { replicas: 2, template: { secrets: [CONFIG], labels: { a: "b" } } }) },
  ]);
  world.settle();
  expect(world.trace.map((line) => line.replace(/^\d+: /, ""))).toEqual([
    "r1 is out",
    "amend web-1",
    "amend web-2",
    "r3 is out",
  ]);
});

describe("without a monitor", () => {
  test("the first new container has to last five seconds, and the others count at once", async () => {
    const world = await steady();
    await world.deploy("b");
    expect(world.trace.slice(2)).toEqual([
      "2000: create web-1 of r2",
      "8000: retire web-2",
      "9000: remove web-2",
      "10000: create web-2 of r2",
      "12000: r2 is out",
    ]);
  });

  test("a revision that crashes after three seconds is rolled back", async () => {
    const world = await steady();
    world.apply(webSpec("b", { replicas: 2 }));
    world.settle(6);
    expect(world.summary).toBe("web-1:b web-2:a");
    world.behaviour.set("b", "crashes");
    world.settle();
    expect(world.service).toMatchObject({ revision: 1, rollout: { state: RolloutState.ROLLED_BACK } });
    expect(world.fewest).toBe(1);
  });
});

describe("a failed revision", () => {
  test("keeps its reason and exit code, and the last three keep their output", async () => {
    const world = await steady();
    for (const value of "bcde") {
      world.behaviour.set(value, "crashes");
      await world.deploy(value);
    }
    const failed = world.service.history.slice(1);
    expect(failed[0]?.failure).toMatchObject({
      reason: "web-1 exited with code 1",
      container: "web-1",
      exitCode: 1,
    });
    expect(failed.map(({ output }) => output?.problem || String(output?.lines).slice(0, 9))).toEqual([
      "only the last 3 failures keep their output",
      ...Array<string>(3).fill("output of"),
    ]);
  });

  test("keeps its container for five seconds if nobody reads the output", async () => {
    const world = await steady();
    world.readsOutput = false;
    world.behaviour.set("b", "crashes");
    await world.deploy("b");
    expect(world.trace.slice(3, 6)).toEqual([
      "4000: r2 failed: web-1 exited with code 1",
      "5000: retire web-1",
      "9000: remove web-1",
    ]);
    expect(world.on.services.awaitedOutputs()).toHaveLength(1);
  });

  test("records nothing for an entry of an earlier version", async () => {
    const world = await steady();
    world.apply(webSpec("b"));
    world.drive.must(command("serviceRolloutEnded", { name: "web", revision: 2, failure: "ill" }));
    expect(Object.keys(world.service.history[1] ?? {})).toEqual(["revision", "template", "atMs"]);
  });
});

test("a service without a replica is a warning, unless it wants none or has just begun", async () => {
  const world = new World();
  const warnings = (): string[] => world.on.services.warnings().map(({ text }) => text);
  world.apply(webSpec("a"));
  expect(warnings()).toEqual([]);
  world.settle();
  expect(warnings()).toEqual([]);
  world.behaviour.set("a", "crashes");
  world.settle();
  expect(warnings()).toEqual(["service web has no available replica: web-1 exited with code 1"]);
  await world.on.services.scale("web", 0);
  expect(warnings()).toEqual([]);
});
