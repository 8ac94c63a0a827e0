import { describe, expect, test } from "vitest";
import { Feature } from "../../proto/contract/sandbox.ts";
import { AllocationState, DesiredState, type PortsSettled } from "../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec, Image, PublishedPort, RestartPolicy } from "../../proto/gen/godwit/v1/spec.ts";
import { command } from "./command.ts";
import { everything, listingsOf } from "../plan/listings.ts";
import { operationsOf } from "../operations/all.ts";
import { Drive, idOf } from "../testing/drive.ts";
import { JobWorld } from "../testing/job-world.ts";
import { contextOf } from "../testing/operations-context.ts";
import { digestOf, sampleImage, sampleSpec } from "../testing/sample.ts";
import { ServiceWorld, webSpec } from "../testing/service-world.ts";
import { decodeCluster } from "./decode.ts";
import { canonicalPieces } from "./hash.ts";
import { arePortsSettled, portsToWithhold } from "./port-owners.ts";
import { commandDuringUpgrade } from "./upgrade.ts";

/** Reads "80", "80-90", "53/udp" or "192.0.2.1:80". */
function port(text: string): PublishedPort {
  const [, hostAddress, first, last, protocol = ""] =
    /^(?:(.*):)?(\d+)(?:-(\d+))?(?:\/(.*))?$/.exec(text) ?? [];
  const [hostPort, lastHostPort] = [Number(first), last === undefined ? undefined : Number(last)];
  return PublishedPort.fromPartial({
    hostAddress,
    hostPort,
    lastHostPort,
    containerPort: hostPort,
    protocol,
  });
}
const publishing = (project: string, ...ports: string[]) => ({ project, ports: ports.map(port) });
const service = (name: string, project: string, ...ports: string[]) => ({
  spec: webSpec("a", { name, replicas: 0, template: publishing(project, ...ports) }),
});

let ids = 1_000;
/** As in the log, a command takes effect only after the operation has checked it. */
const operations = (drive: Drive, isUpgrading = false) =>
  operationsOf(
    contextOf(drive, {
      newId: () => idOf((ids += 1)),
      isUpgrading: () => isUpgrading,
      append: (one) => Promise.resolve().then(() => drive.try(isUpgrading ? commandDuringUpgrade(one) : one)),
    }),
  );
const run = (drive: Drive, name: string, project: string, ...ports: string[]) =>
  operations(drive).containers.create(sampleSpec(name, publishing(project, ...ports)));
const OF_SHOP = /belongs to the project shop/;

describe("a port of another project", () => {
  test.each([
    ["80", "80/tcp", "80/tcp"],
    ["80-90", "85-99", "85-90/tcp"],
    ["53/udp", "50-60/udp", "53/udp"],
    ["192.0.2.1:80", "80", "80/tcp"],
    ["80", "192.0.2.1:80", "80/tcp"],
    ["80", "80/udp", undefined],
    ["80-90", "91", undefined],
    ["192.0.2.1:80", "192.0.2.2:80", undefined],
  ])("%s against %s", async (first, second, common) => {
    const drive = new Drive("n1");
    await run(drive, "a", "shop", first);
    const refusal = await run(drive, "b", "blog", second).then(
      () => undefined,
      (error: Error) => error.message,
    );
    expect(refusal).toBe(common && `port ${common} belongs to the project shop: publish another one`);
  });

  test.each([false, true])("is refused on every way; during an upgrade: %s", async (isUpgrading) => {
    const drive = new Drive("n1");
    const { containers, kept, services } = operations(drive, isUpgrading);
    const config = { exposedPorts: ["8080/tcp"] };
    drive.must(command("imageAdded", { image: Image.fromPartial({ ...sampleImage("open", "b"), config }) }));
    await services.apply([service("old", "blog", "8080")]);
    await services.apply([service("old", "blog", "8081")]);
    // A service without a replica has its port all the same.
    await services.apply([service("api", "shop", "8080")]);
    const wanted = publishing("blog", "8080");
    const { id, spec } = drive.create(1, "b", { project: "blog" });
    const before = ContainerSpec.fromPartial(spec ?? {});
    const attempts = [
      () => containers.create(sampleSpec("c", wanted)),
      () => containers.create(sampleSpec("c", { project: "blog", image: "open", publishExposed: true })),
      async () => containers.plan(sampleSpec("c", wanted)),
      () => containers.update({ id, before, after: { ...before, ...wanted }, restart: false }),
      () => services.apply([service("new", "blog", "8080")]),
      async () => services.plan([service("new", "blog", "8080")]),
      () => services.rollBack("old", 1),
    ];
    for (const attempt of attempts) await expect(attempt()).rejects.toThrow(OF_SHOP);
    const saved = sampleSpec("c", { ...wanted, imageDigest: digestOf("a") });
    await expect(kept.createFrom("copy", "n1", saved)).rejects.toThrow(/--name restores/);
    await services.remove("api");
    drive.must(command("serviceRemoved", { name: "api" }));
    await containers.create(sampleSpec("c", wanted));
  });

  test("goes to one of two requests at once, and to no service of a file that gives it to two", async () => {
    const drive = new Drive("n1");
    const { services } = operations(drive);
    const outcomes = await Promise.allSettled([
      run(drive, "a", "shop", "80"),
      run(drive, "b", "blog", "80"),
      services.apply([service("c", "blog", "80")]),
    ]);
    expect(outcomes.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "rejected"]);
    expect(() => services.plan([service("d", "shop", "81"), service("e", "blog", "81")])).toThrow(OF_SHOP);
  });

  test("stays with a service that may still roll back to it, and follows one that changes its project", async () => {
    const world = new ServiceWorld();
    const apply = (project: string, text: string) =>
      operations(world.drive).services.apply([
        { spec: webSpec("a", { replicas: 1, template: publishing(project, text) }) },
      ]);
    await apply("shop", "80");
    world.settle();
    await apply("shop", "81");
    await expect(run(world.drive, "b", "blog", "80")).rejects.toThrow(OF_SHOP);
    world.settle();
    await run(world.drive, "b", "blog", "80");
    await apply("news", "81");
    expect(portsToWithhold(world.cluster)).toEqual([]);
  });
});

/** Lists the ports that lead to each container, as the hosts are told. */
const listed = ({ cluster }: Drive): string[] =>
  [...listingsOf(cluster, { ...everything(cluster), nodes: new Set() })]
    .flatMap(({ item }) => (item?.$case === "container" ? item.value : []))
    .map(({ name, ports }) =>
      [name, ...ports.map((one) => `${one.hostPort}-${one.lastHostPort ?? ""}>${one.containerPort}`)].join(
        " ",
      ),
    )
    .sort();
const settle = (drive: Drive, settled: PortsSettled = { withinProjects: true }): void => {
  if (!arePortsSettled(drive.cluster, settled)) drive.must(command("portsSettled", settled));
  expect(arePortsSettled(drive.cluster, settled)).toBe(true);
};

describe("a port of the same project", () => {
  test.each([false, true])("is refused on every way; during an upgrade: %s", async (isUpgrading) => {
    const drive = new Drive("n1");
    const { containers, kept, services } = operations(drive, isUpgrading);
    await services.apply([service("old", "shop", "80")]);
    await services.apply([service("old", "shop", "81")]);
    await containers.setDesired((await run(drive, "prod", "shop", "80")).id, "stop");
    const wanted = publishing("shop", "192.0.2.1:79-80");
    const { id, spec } = drive.create(1, "b", { project: "shop" });
    const before = ContainerSpec.fromPartial(spec ?? {});
    const attempts = [
      () => containers.create(sampleSpec("c", wanted)),
      () => containers.update({ id, before, after: { ...before, ...wanted }, restart: false }),
      () => services.apply([service("new", "shop", "80")]),
      () => services.rollBack("old", 1),
    ];
    for (const attempt of attempts) await expect(attempt()).rejects.toThrow("80/tcp belongs to prod:");
    expect(kept.lostPorts(sampleSpec("c", wanted))).toEqual(wanted.ports);
    for (const first of [service("old", "shop", "81"), service("one", "shop", "82")]) {
      const second = { spec: { ...first.spec, name: "two" } };
      await expect(services.apply([first, second])).rejects.toThrow(/belongs to the service/);
    }
  });

  test("goes to one of several requests at once", async () => {
    const drive = new Drive("n1");
    const outcomes = await Promise.allSettled([
      run(drive, "a", "shop", "80"),
      run(drive, "b", "shop", "80"),
      operations(drive).services.apply([service("c", "shop", "80")]),
    ]);
    expect(outcomes.map(({ status }) => status)).toEqual(["fulfilled", "rejected", "rejected"]);
  });

  test("makes a job's run wait until it is free", () => {
    const world = new JobWorld();
    world.applyJob("first", { template: publishing("", "80") });
    world.applyJob("second", { template: publishing("", "80") });
    world.settle();
    expect(world.names).toEqual(["first-run1"]);
    world.exit("first-run1", 0);
    expect(world.names).toEqual(["second-run1"]);
  });

  test("is shared by a service's replicas, and passes to another service only when they have let go", async () => {
    const world = new ServiceWorld();
    const { drive } = world;
    const named = (name: string, replicas: number, ...ports: string[]) => ({
      spec: webSpec("a", { name, replicas, template: publishing("shop", ...ports) }),
    });
    await operations(drive).services.apply([named("web", 2, "80")]);
    world.settle();
    settle(drive);
    expect(listed(drive)).toEqual(["web-1 80->80", "web-2 80->80"]);
    drive.atMs += 1;
    await operations(drive).services.apply([named("proxy", 1, "80"), named("web", 2)]);
    settle(drive);
    expect(drive.cluster.state.withheldPorts?.list).toMatchObject([{ publisher: "service proxy" }]);
    world.settle();
    drive.place(parseInt(drive.cluster.index.idByName.get("proxy-1") ?? "", 16), "n1");
    settle(drive);
    expect(listed(drive).filter((line) => line.includes("80"))).toEqual(["proxy-1 80->80"]);
  });

  test("that an earlier version gave to several leads to the oldest that runs, and all keep running", async () => {
    const drive = new Drive("n1", "n2", "n3", "n4");
    await operations(drive).services.apply([service("unused", "shop", "80")]);
    for (const [at, name] of ["ended", "prod", "test"].entries()) {
      drive.atMs += 1;
      drive.run(at + 1, name, `n${at + 1}`, { ...publishing("shop", "80"), restart: RestartPolicy.NEVER });
    }
    // This is how a scheduler of 0.4 decides.
    settle(drive, {});
    expect(drive.cluster.state.withheldPorts).toBeUndefined();
    drive.observe(1, AllocationState.EXITED);
    settle(drive);
    expect(listed(drive)).toEqual(["ended", "prod 80->80", "test"]);
    expect(drive.container(3)).toMatchObject({ desired: DesiredState.RUNNING, restartGeneration: 0 });
    expect(drive.startMove(9, 3, "n4")).toBeUndefined();
    const { containers, placement } = operations(drive);
    expect(placement.portWarnings().map(({ text }) => text)).toContainEqual(
      expect.stringContaining("belongs to prod and leads only there, but test publishes it too"),
    );
    await containers.setDesired(idOf(2), "stop");
    settle(drive);
    expect(listed(drive)).toEqual(["ended", "prod", "test"]);
  });
});

describe("a port that earlier versions gave to two projects", () => {
  test("stays with the first service through its updates, and passes on when that is removed", async () => {
    const world = new ServiceWorld();
    const { drive } = world;
    const web = (value: string, replicas = 1) =>
      webSpec(value, { replicas, template: publishing("shop", "80") });
    world.apply(web("a"));
    world.settle();
    drive.create(100, "second", publishing("blog", "80"));
    world.apply(web("b"));
    world.settle();
    const { containers, placement, services } = operations(drive);
    expect(placement.portWarnings()[0]?.text).toContain("once all schedulers are upgraded");
    drive.cluster.relisted.containers.clear();
    settle(drive);
    expect([...drive.cluster.relisted.containers]).toEqual([idOf(100)]);
    expect(listed(drive)).toEqual(["second", "web-1 80->80"]);
    expect(placement.portWarnings()).toEqual([
      {
        projects: ["shop", "blog"],
        text: expect.stringMatching(/shop and leads only there.*give second another port/),
      },
    ]);
    await services.apply([{ spec: web("c", 0) }]);
    world.settle();
    settle(drive);
    expect(listed(drive)).toEqual(["second"]);
    await expect(run(drive, "third", "blog", "80")).rejects.toThrow(OF_SHOP);
    const before = ContainerSpec.fromPartial(drive.container(100).spec ?? {});
    await containers.update({ id: idOf(100), before, after: { ...before, priority: -1 }, restart: false });
    await services.remove("web");
    drive.must(command("serviceRemoved", { name: "web" }));
    settle(drive);
    expect([listed(drive), placement.portWarnings()]).toEqual([["second 80->80"], []]);
  });

  test("stays with the first project when its container is stopped or replaced, also after a log snapshot", async () => {
    const drive = new Drive("n1");
    drive.create(1, "first", publishing("shop", "80"));
    drive.atMs += 1;
    drive.create(2, "second", publishing("blog", "80"));
    settle(drive);
    drive.atMs += 1;
    const { id } = drive.create(3, "newer", publishing("shop", "80"));
    drive.must(command("containerRemoveRequested", { id: idOf(1), force: true }));
    drive.must(command("containerRemoved", { id: idOf(1) }));
    await operations(drive).containers.setDesired(id, "stop");
    const copy = decodeCluster(Buffer.concat([...canonicalPieces(drive.cluster)]));
    expect([drive.cluster, copy].map((one) => arePortsSettled(one, {}))).toEqual([true, true]);
    expect(listed(drive)).toEqual(["newer", "second"]);
  });

  test("is cut out of a range, and is not taken from a running container by a stopped one", async () => {
    const drive = new Drive("n1");
    const { id } = drive.create(1, "stopped", publishing("news", "89"));
    await operations(drive).containers.setDesired(id, "stop");
    drive.create(2, "first", publishing("shop", "82-83", "85"));
    drive.atMs += 1;
    drive.create(3, "second", { project: "blog", ports: [{ ...port("80-90"), containerPort: 1080 }] });
    settle(drive);
    expect(listed(drive)).toEqual([
      "first 82-83>82 85->85",
      "second 80-81>1080 84->1084 86-90>1086",
      "stopped",
    ]);
  });
});

test("WireGuard's port belongs to the tunnel or to a container, whichever had it first", async () => {
  const drive = new Drive("n1");
  const encrypt = (encryption: boolean) => operations(drive).networks.set({ encryption, entry: undefined });
  drive.cluster.state.nodes["n1"]?.info?.features.push(Feature.encryption);
  await encrypt(true);
  await expect(run(drive, "vpn", "shop", "4200-4300/udp")).rejects.toThrow(/4224\/udp belongs to the tunnel/);
  await run(drive, "web", "shop", "4224");
  await encrypt(false);
  await run(drive, "vpn", "shop", "4224/udp");
  await expect(encrypt(true)).rejects.toThrow(/project shop publishes UDP port 4224/);
});
