import { expect, test } from "vitest";
import { Condition } from "../../proto/gen/godwit/v1/job.ts";
import { RolloutState } from "../../proto/gen/godwit/v1/log.ts";
import { JobWorld } from "../testing/job-world.ts";
import { command } from "../state/command.ts";

const MINUTE = 60_000;
const after = (name: string, condition: Condition) => ({ after: [{ name, condition }] });
const release = (version: number) => ({ template: { env: { V: String(version) } } });
const afterMigration = after("migrate", Condition.SUCCEEDED);
const versions = (world: JobWorld) =>
  world.containers.filter(({ service }) => service === "web").map(({ spec }) => spec?.env["V"]);

function deploy(world: JobWorld, version: number): void {
  world.applyJob("migrate", release(version));
  world.applyService("web", { ...afterMigration, ...release(version) });
  world.settle();
}

/** Returns a world in which the first release runs. */
function released(): JobWorld {
  const world = new JobWorld();
  deploy(world, 1);
  world.exit("migrate-run1", 0);
  world.settle(MINUTE);
  return world;
}

test("a job waits for a healthy service, and another service for that job", () => {
  const world = new JobWorld();
  world.starting.add("db-1");
  world.applyService("web", afterMigration);
  world.applyJob("migrate", after("db", Condition.HEALTHY));
  world.applyService("proxy", after("db", Condition.STARTED));
  world.applyService("db");
  world.settle();
  expect(world.names).toEqual(["db-1", "proxy-1"]);
  expect(world.runs("migrate")).toEqual(["1 waiting: waiting for the service db to be healthy"]);
  expect(world.services.waitOf("web")).toMatchObject({
    reason: "waiting for the job migrate to succeed",
    needsAttention: false,
  });
  world.starting.clear();
  world.settle();
  expect(world.names).toEqual(["db-1", "migrate-run1", "proxy-1"]);
  world.exit("migrate-run1", 0);
  expect(world.names).toEqual(["db-1", "proxy-1", "web-1"]);
});

test("an update leaves the old containers alone for as long as its job takes", () => {
  const world = released();
  deploy(world, 2);
  world.settle(60 * MINUTE);
  expect(versions(world)).toEqual(["1"]);
  world.exit("migrate-run2", 0);
  world.settle(MINUTE);
  expect(versions(world)).toEqual(["2"]);
  expect(world.cluster.state.services["web"]?.rollout?.state).toBe(RolloutState.DONE);
});

test("a failed job fails the update, the old container stays, and the next apply tries again", () => {
  const world = released();
  const [before] = world.containers;
  deploy(world, 2);
  world.exit("migrate-run2", 3);
  world.settle(MINUTE);
  expect(world.containers).toEqual([before]);
  expect(world.cluster.state.services["web"]?.rollout).toMatchObject({
    state: RolloutState.ROLLED_BACK,
    failure: "the job migrate has failed: it exited with code 3",
  });
  deploy(world, 2);
  world.exit("migrate-run3", 0);
  expect(versions(world)).toEqual(["2"]);
});

test("a new service whose job has failed starts when a later run succeeds", async () => {
  const world = new JobWorld();
  deploy(world, 1);
  world.exit("migrate-run1", 1);
  expect([world.names, world.cluster.state.services["web"]?.rollout?.state]).toEqual([
    [],
    RolloutState.PAUSED,
  ]);
  await world.jobs.run("migrate");
  world.settle();
  world.exit("migrate-run2", 0);
  expect(versions(world)).toEqual(["1"]);
});

test("neither scaling nor a rollback waits for a job", () => {
  const world = released();
  deploy(world, 2);
  world.exit("migrate-run2", 0);
  world.settle(MINUTE);
  world.applyJob("migrate", release(3));
  world.drive.must(command("serviceScaled", { name: "web", replicas: 2 }));
  world.settle();
  expect(versions(world)).toEqual(["2", "2"]);
  world.drive.must(command("serviceRolledBack", { name: "web", revision: 1 }));
  for (let step = 0; step < 3; step += 1) world.settle(10_000);
  expect(versions(world)).toEqual(["1", "1"]);
});

test("a restart waits only if the revision that it repeats is waiting", async () => {
  const world = released();
  world.applyJob("migrate", release(2));
  const [before] = world.containers;
  await world.services.restart("web");
  world.settle();
  world.settle(MINUTE);
  expect([versions(world), world.containers.includes(before!)]).toEqual([["1"], false]);
  deploy(world, 2);
  await world.services.restart("web");
  world.settle(MINUTE);
  expect(versions(world)).toEqual(["1"]);
});

test("the containers that an update is about to replace are not healthy for those who wait", () => {
  const world = released();
  world.starting.add("web-1");
  world.applyService("web", release(2));
  world.applyJob("smoke", after("web", Condition.HEALTHY));
  world.settle();
  expect(world.names).toEqual(["web-1"]);
});

test("a service of another project does not exist, and the wait for it ends at the timeout", () => {
  const world = new JobWorld();
  world.applyService("db", { template: { project: "blog" } });
  world.applyService("web.shop", { ...after("db", Condition.STARTED), template: { project: "shop" } });
  world.settle(MINUTE);
  const reason = "waiting for the service db, which does not exist in this project";
  expect(world.services.waitOf("web.shop")).toMatchObject({ reason, needsAttention: true });
  world.settle(4 * MINUTE);
  expect(world.cluster.state.services["web.shop"]?.rollout?.failure).toBe(`after 300 s still ${reason}`);
  world.applyService("db.shop", { template: { project: "shop" } });
  expect(world.services.waitOf("web.shop")?.reason).toBe("waiting for the service db.shop to start");
});

test("a run fails with the service that it waits for", () => {
  const world = new JobWorld();
  world.starting.add("db-1");
  world.applyService("db");
  world.applyJob("migrate", after("db", Condition.HEALTHY));
  world.settle();
  world.exit("db-1", 1);
  world.settle(MINUTE);
  expect(world.runs("migrate")[0]).toMatch(/^1 failed: the service db has failed: db-1 exited with code 1/);
});

test("cycles are refused, also across services and jobs", () => {
  const world = new JobWorld();
  expect(world.applyService("a", after("a", Condition.STARTED))?.message).toBe(
    "these would wait for each other: a → a",
  );
  world.applyService("web", afterMigration);
  world.applyService("proxy", after("web", Condition.HEALTHY));
  expect(world.applyJob("migrate", after("proxy", Condition.HEALTHY))?.message).toBe(
    "these would wait for each other: migrate → proxy → web → migrate",
  );
  expect(world.applyJob("web", after("web", Condition.HEALTHY))).toBeUndefined();
});
