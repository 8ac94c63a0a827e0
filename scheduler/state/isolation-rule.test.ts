import * as fc from "fast-check";
import { expect, test } from "vitest";
import { withIsolation } from "../../proto/contract/isolation.ts";
import { Feature } from "../../proto/contract/sandbox.ts";
import { JobSpec } from "../../proto/gen/godwit/v1/job.ts";
import { type Command, type Container, Project } from "../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec, ImageConfig, type Resources, Sandbox } from "../../proto/gen/godwit/v1/spec.ts";
import { command } from "./command.ts";
import { operationsOf } from "../operations/all.ts";
import { anyCommand, fitting } from "../testing/arbitrary-command.ts";
import { idOf } from "../testing/drive.ts";
import { contextOf } from "../testing/operations-context.ts";
import { digestOf, MIB, sampleImage, sampleNode } from "../testing/sample.ts";
import { ServiceWorld, webSpec } from "../testing/service-world.ts";

const RULE = {
  isolated: true,
  containerMemoryBytes: 64 * MIB,
  containerPids: 50,
  containerDiskBytes: 100 * MIB,
};
type Given = Parameters<typeof ContainerSpec.fromPartial>[0];
const specOf = (given: Given) => ContainerSpec.fromPartial({ name: "one", image: "redis", ...given });

function scene(lacking = "") {
  const world = new ServiceWorld();
  const { drive } = world;
  const features = Object.values(Feature).filter((one) => one !== lacking);
  for (const name of ["n1", "n2", "n3"])
    drive.must(command("nodeJoined", { info: sampleNode(name, { features }), incarnation: `i-${name}` }));
  const operations = operationsOf(contextOf(drive, { newId: () => idOf(500) }));
  return {
    ...{ ...operations, drive, world },
    isolate: (more = {}) => operations.placement.setProject("default", { ...RULE, ...more }),
    warnings: () =>
      operations.placement
        .ruleWarnings()
        .map(({ text }) => text)
        .join("\n"),
    convert: (isOn: boolean, restart = true, more: Partial<Sandbox> = {}) => {
      const before = ContainerSpec.create(drive.container(1).spec);
      const after = { ...before, sandbox: { ...withIsolation(before.sandbox, isOn), ...more } };
      return operations.containers.update({ id: idOf(1), before, after, restart });
    },
  };
}

const follows = ({ idSlot, spec }: Container): boolean =>
  Boolean(
    idSlot !== undefined &&
    spec?.sandbox?.isolated &&
    !spec.sandbox.seccompUnconfined &&
    spec.limits?.memoryBytes &&
    spec.limits.pids &&
    ((spec.limits.diskEnforced && spec.limits.diskBytes) || spec.volumes.some(({ path }) => path === "/")),
  );

test("no sequence of commands makes a container that breaks the rule, or takes one out of it", () => {
  const anyWish = fc.record({
    sandbox: fc.constantFrom<Partial<Sandbox>>(
      {},
      {},
      { isolated: true },
      { isolated: false },
      { seccompUnconfined: true },
    ),
    limits: fc.constantFrom<Partial<Resources>>(
      {},
      { pids: 7 },
      { pids: 0, pidsUnlimited: true },
      { memoryBytes: 0 },
      { diskBytes: 0 },
      { diskBytes: MIB, diskEnforced: false },
    ),
    updated: fc.integer({ min: 1, max: 14 }),
  });
  const steps = fc.array(fc.tuple(anyCommand, anyWish), { minLength: 100, maxLength: 200 });
  const ways = new Set<string>();
  fc.assert(
    fc.property(fc.array(anyCommand, { minLength: 40 }), steps, (earlier, later) => {
      const { drive } = scene();
      const { containers } = drive.cluster.state;
      const job = JobSpec.create({
        name: "once",
        template: specOf({ name: "", imageDigest: digestOf("a") }),
      });
      drive.must(command("jobsApplied", { jobs: [{ spec: job, expectedVersion: 0 }] }));
      for (const one of earlier) drive.try(fitting(drive, one));
      drive.must(command("projectSet", { project: Project.create({ name: "default", ...RULE }) }));
      const older = new Set(Object.values(containers));
      const take = (one: Command): void => {
        if (drive.try(one) !== undefined) return;
        ways.add(one.command?.$case ?? "");
        for (const container of Object.values(containers)) {
          const isUpdated =
            one.command?.$case === "containerUpdated" && one.command.value.id === container.id;
          if (follows(container) || isUpdated) older.delete(container);
          if (container.spec?.project === "" && !older.has(container)) expect(follows(container)).toBe(true);
        }
      };
      take(command("jobAttemptCreated", { name: "once", run: 1, containerId: idOf(8) }));
      for (const [one, { limits, sandbox, updated }] of later) {
        const wished = (spec = specOf({})) =>
          specOf({
            ...spec,
            sandbox: { ...spec.sandbox, ...sandbox },
            limits: { ...spec.limits, ...limits },
          });
        const { command: raw } = one;
        take(
          raw?.$case === "containerCreated"
            ? command(raw.$case, { ...raw.value, spec: wished(raw.value.spec) })
            : fitting(drive, one),
        );
        const before = ContainerSpec.create(containers[idOf(updated)]?.spec);
        take(
          command("containerUpdated", { id: idOf(updated), before, after: wished(before), restart: true }),
        );
      }
    }),
    { numRuns: 100 },
  );
  expect([...ways]).toEqual(
    expect.arrayContaining([
      "containerCreated",
      "containerUpdated",
      "serviceContainerCreated",
      "jobAttemptCreated",
    ]),
  );
});

test.each<[Given, string]>([
  [{ sandbox: { seccompUnconfined: true } }, "needs its seccomp filter"],
  [{ limits: { memoryUnlimited: true } }, "need a limit of memory"],
  [{ limits: { pidsUnlimited: true } }, "need a limit of processes"],
  [{ user: "65535:65536" }, "its user cannot have 65536"],
  [{ image: "high" }, "its image's user cannot have 70000"],
  [{ sandbox: { groupAdd: ["staff", "70000"] } }, "a further group"],
  [{ sandbox: { tmpfs: [{ path: "/tmp", gid: 70_000 }] } }, "the owner of a tmpfs"],
])("containers, services and jobs cannot have %j", async (given, words) => {
  const { containers, drive, isolate, jobs, services } = scene();
  drive.must(
    command("imageAdded", {
      image: { ...sampleImage("high", "b"), config: ImageConfig.create({ user: "70000" }) },
    }),
  );
  const template = specOf({ ...given, name: "" });
  const plans = [
    () => containers.plan(specOf(given)),
    () => services.plan([{ spec: webSpec("a", { template }) }]),
    () => jobs.plan([{ spec: JobSpec.create({ name: "once", template }) }]),
  ];
  for (const plan of plans) plan();
  await isolate();
  for (const plan of plans) expect(plan).toThrow(new RegExp(`project default is isolated.*${words}`));
});

test.each([Feature.isolated, Feature.diskQuota])(
  "a host without %s gets no container, and converts none",
  async (feature) => {
    const { containers, convert, drive, isolate } = scene(feature);
    drive.run(1, "older", "n1");
    await isolate();
    expect(containers.plan(specOf({})).node).toBeUndefined();
    await containers.create(specOf({}));
    expect(() => drive.place(500, "n1")).toThrow("n1");
    await expect(convert(true)).rejects.toThrow("n1");
  },
);

test("a service keeps its replicas until it is restarted, and each new one follows the rule", async () => {
  const { isolate, services, warnings, world } = scene();
  const settled = (): boolean[] => {
    world.settle();
    return world.containers.map(follows);
  };
  const file = (labels = {}) => [{ spec: webSpec("a", { replicas: 2, template: { labels } }) }];
  await services.apply(file());
  world.settle();
  await isolate();
  expect(await services.apply(file())).toMatchObject([{ action: "none" }]);
  await services.scale("web", 3);
  expect(settled()).toEqual([false, false, true]);
  expect(warnings()).toMatch(/web-1.*web-2 yet: "godwit service restart web"/);
  await services.scale("web", 2);
  await services.restart("web");
  expect([settled(), warnings()]).toEqual([[true, true], ""]);

  const ids = world.containers.map(({ id }) => id);
  await isolate({ containerPids: 60 });
  await services.apply(file({ tier: "front" }));
  expect(settled()).toEqual([true, true]);
  expect(world.containers.map(({ id, spec }) => [id, spec?.labels["tier"]])).toEqual(
    ids.map((id) => [id, "front"]),
  );
  await services.rollBack("web", 1);
  expect(settled()).toEqual([true, true]);
});

test("no replica is given up for a revision that cannot be isolated", async () => {
  const { isolate, services, world } = scene();
  await services.apply([{ spec: webSpec("a", { template: { user: "70000" } }) }]);
  world.settle();
  await isolate();
  await expect(services.restart("web")).rejects.toThrow("70000");
  world.behaviour.set("b", "crashes");
  await services.apply([{ spec: webSpec("b") }]);
  world.settle();
  expect(world.service.revision).toBe(2);
  await expect(services.rollBack("web", 1)).rejects.toThrow("70000");
});

test("an older container is named, gets no other files before its conversion, and cannot go back", async () => {
  const { backups, convert, drive, isolate, kept, placement, warnings } = scene();
  const container = drive.run(1, "older", "n1", { sandbox: Sandbox.create({ seccompUnconfined: true }) });
  await isolate();
  expect(warnings()).toContain('older yet: "godwit update NAME --isolated --restart"');
  expect(() => backups.checkRevert(container.id)).toThrow("update older --isolated");
  await expect(kept.replaceBy("copy", "n1", container.id, "")).rejects.toThrow("update older --isolated");
  await convert(true);
  expect([follows(container), container.restartGeneration, warnings()]).toEqual([true, 1, ""]);
  await expect(convert(false)).rejects.toThrow("must keep user ids of its own");
  await placement.setProject("default", { isolated: false });
  await convert(false);
  expect(container.spec?.sandbox).toEqual(Sandbox.create());
});

test("a conversion needs a restart and no checkpoints, and changes nothing else of the sandbox", async () => {
  const { convert, drive } = scene();
  const { id: containerId } = drive.run(1, "one", "n1");
  await expect(convert(true, false)).rejects.toThrow("isolated needs a restart");
  await expect(convert(true, true, { system: true })).rejects.toThrow("cannot be changed: sandbox");
  await convert(true);
  drive.must(
    command("checkpointStarted", {
      id: idOf(9),
      containerId,
      epoch: 1,
      keepers: ["n2"],
      key: Buffer.alloc(32),
      reason: "operator",
      baseId: "",
    }),
  );
  await expect(convert(false)).rejects.toThrow("depend on its user ids");
});

test("a kept copy comes back under the rule, without the slot that its host remembers", async () => {
  const { drive, isolate, kept } = scene();
  await isolate();
  const given = { sandbox: { isolated: true, idSlot: 4_000 }, limits: { memoryUnlimited: true } };
  await kept.createFrom("copy", "n1", specOf({ ...given, imageDigest: digestOf("a") }));
  expect(follows(drive.container(500))).toBe(true);
  expect(drive.container(500).idSlot).not.toBe(4_000);
});

test("the rule outlasts other changes of the project, counts against its quota, and needs limits", async () => {
  const { containers, isolate, placement } = scene();
  await expect(placement.setProject("default", { containerPids: 9 })).rejects.toThrow("add --isolated");
  await expect(isolate({ containerDiskBytes: 0 })).rejects.toThrow("none can be 0");
  await isolate();
  await placement.setProject("default", { memoryBytes: 32 * MIB });
  expect(() => containers.plan(specOf({}))).toThrow("no room for 64 MiB");
});
