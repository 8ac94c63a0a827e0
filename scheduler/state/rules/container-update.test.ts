import { expect, test } from "vitest";
import { DesiredState, Project } from "../../../proto/gen/godwit/v1/log.ts";
import { ContainerSpec, Sandbox } from "../../../proto/gen/godwit/v1/spec.ts";
import { command } from "../command.ts";
import { Drive, idOf } from "../../testing/drive.ts";
import { memoryLimit, MIB, sampleNode } from "../../testing/sample.ts";
import { useOf } from "../capacity.ts";

const ports = (...numbers: number[]): Pick<ContainerSpec, "ports"> => ({
  ports: numbers.map((hostPort) => ({ hostPort, containerPort: 80, protocol: "tcp" })),
});

/** The node n1 has 1 GiB, of which "web" and "db" have 400 MiB each. */
function setUp(): Drive {
  const drive = new Drive("n2");
  drive.must(command("nodeJoined", { info: sampleNode("n1"), incarnation: "i" }));
  drive.run(1, "web", "n1", { ...memoryLimit(400), ...ports(80) });
  drive.run(2, "db", "n1", {
    ...memoryLimit(400),
    ...ports(90),
    antiAffinity: [{ key: "app", value: "db" }],
  });
  return drive;
}
function update(drive: Drive, change: Partial<ContainerSpec>, { number = 1, restart = false } = {}): string {
  const before = ContainerSpec.fromPartial(drive.container(number).spec ?? {});
  const after = { ...before, ...change };
  return (
    drive.try(command("containerUpdated", { id: idOf(number), before, after, restart }))?.message ?? "done"
  );
}

test("limits, ports and the name change without a restart, and what was given up is free", () => {
  const drive = setUp();
  expect(update(drive, { ...memoryLimit(624), ...ports(80, 81), name: "shop", hostname: "web" })).toBe(
    "done",
  );
  expect(useOf(drive.cluster, "n1").memoryBytes).toBe(1024 * MIB);
  expect(update(drive, ports(81))).toBe("done");
  expect(update(drive, { ...ports(80), name: "web", hostname: "db" }, { number: 2 })).toBe("done");
  expect(drive.container(1).restartGeneration).toBe(0);
});

test.each<[Partial<ContainerSpec>, RegExp]>([
  [memoryLimit(625), /n1 lacks 225 MiB of memory/],
  [ports(80, 90), /port 90\/tcp of node n1 is already published/],
  [{ labels: { app: "db" } }, /must not run beside app=db/],
  [{ name: "db", hostname: "web" }, /named db already/],
  [{ name: "Web!", hostname: "web" }, /not a valid container name/],
  [{ sandbox: Sandbox.create(), project: "other" }, /cannot be changed: sandbox, project/],
  [{ env: { A: "b" } }, /env needs a restart/],
])("the change %j is refused and changes nothing", (change, reason) => {
  const drive = setUp();
  const { spec } = drive.container(1);
  expect(update(drive, change)).toMatch(reason);
  expect(drive.container(1).spec).toBe(spec);
});

test("variables change with a restart, or while the container is stopped, which it then stays", () => {
  const drive = setUp();
  expect(update(drive, { env: { A: "b" } }, { restart: true })).toBe("done");
  expect(drive.container(1).restartGeneration).toBe(1);
  drive.must(
    command("containerDesiredSet", { id: idOf(1), desired: DesiredState.STOPPED, restartGeneration: 1 }),
  );
  expect([update(drive, { env: { A: "c" } }), update(drive, {}, { restart: true })]).toEqual([
    "done",
    "done",
  ]);
  expect(drive.container(1).desired).toBe(DesiredState.STOPPED);
});

test("a project's quota counts only the increase", () => {
  const drive = setUp();
  drive.cluster.state.projects["default"] = Project.fromPartial({ memoryBytes: 900 * MIB, containers: 2 });
  expect(update(drive, memoryLimit(500))).toBe("done");
  expect(update(drive, memoryLimit(501))).toMatch(/no room for 1 MiB more/);
  expect(update(drive, memoryLimit(0))).toMatch(/need one too/);
});

test("an update is refused after somebody else's, and during a move", () => {
  const drive = setUp();
  const before = ContainerSpec.fromPartial(drive.container(1).spec ?? {});
  update(drive, memoryLimit(300));
  const late = command("containerUpdated", { id: idOf(1), before, after: before, restart: false });
  expect(drive.try(late)?.message).toMatch(/changed by somebody else/);
  expect(drive.startMove(11, 1, "n2")).toBeUndefined();
  expect(update(drive, memoryLimit(200))).toMatch(/being moved/);
});
