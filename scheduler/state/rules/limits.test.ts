import { expect, test } from "vitest";
import { Resources, type DefaultLimits } from "../../../proto/gen/godwit/v1/spec.ts";
import { command } from "../command.ts";
import { desiredFor } from "../../testing/desired-for.ts";
import { Drive } from "../../testing/drive.ts";
import { FakeObservedCluster } from "../../testing/fake-observed-cluster.ts";
import { RECOMMENDED_LIMITS } from "./limits.ts";

const MIB = 1024 ** 2;
const set = (drive: Drive, limits: Partial<DefaultLimits>): void =>
  drive.must(
    command("defaultLimitsSet", {
      limits: { memoryBytes: 0, memoryPercent: 0, pids: 0, openFiles: 0, logBytes: 0, ...limits },
    }),
  );
/** Returns the limits that the host is told. */
const ordered = (drive: Drive, node: string): (Resources | undefined)[] =>
  (desiredFor(drive.cluster, new FakeObservedCluster(), node)?.allocations ?? []).map(
    ({ spec }) => spec?.limits,
  );

test("a container keeps the default limits of its creation, and its host applies them like its own", () => {
  const drive = new Drive("n1");
  const before = drive.run(1, "before", "n1");
  set(drive, { memoryBytes: 64 * MIB, pids: 100, openFiles: 1_000, logBytes: MIB });
  const first = drive.run(2, "first", "n1");
  set(drive, { memoryBytes: 32 * MIB });
  expect(before.defaultLimits).toBeUndefined();
  expect(first.defaultLimits).toEqual({
    ...{ memoryBytes: 64 * MIB, memoryPercent: 0, pids: 100, openFiles: 1_000, logBytes: MIB },
  });
  expect(drive.run(3, "second", "n1").defaultLimits).toMatchObject({ memoryBytes: 32 * MIB, pids: 0 });
  const [own, ...others] = ordered(drive, "n1");
  expect(own).toBeUndefined();
  expect(others).toMatchObject([
    { memoryBytes: 64 * MIB, pids: 100, openFiles: 1_000, logBytes: MIB },
    { memoryBytes: 32 * MIB, pids: 0 },
  ]);
});

test.each<[string, Partial<Resources>, Partial<Resources>]>([
  ["its own", { memoryBytes: 512 * MIB, pids: 7, openFiles: 99, logBytes: 2 * MIB }, {}],
  [
    "none",
    { memoryUnlimited: true, pidsUnlimited: true, openFiles: 0 },
    { memoryBytes: 0, pids: 0, openFiles: 0 },
  ],
])("a container's own limits take precedence: %s", (_, own, expected) => {
  const drive = new Drive("n1");
  set(drive, { memoryBytes: 64 * MIB, pids: 100, openFiles: 1_000 });
  drive.run(1, "web", "n1", { limits: Resources.fromPartial(own) });
  const { memoryUnlimited: _memory, pidsUnlimited: _pids, ...said } = own;
  expect(ordered(drive, "n1")).toMatchObject([{ ...said, ...expected }]);
});

test("a memory limit in percent becomes a fixed size on the first host", () => {
  const drive = new Drive("n1", "n2");
  set(drive, RECOMMENDED_LIMITS);
  const container = drive.create(1, "web");
  expect(container.defaultLimits).toMatchObject({ memoryPercent: 50, memoryBytes: 0 });
  const info = drive.cluster.state.nodes["n2"]?.info;
  if (info !== undefined) info.memoryBytes *= 4;
  const half = (drive.cluster.state.nodes["n1"]?.info?.memoryBytes ?? 0) / 2;
  drive.place(1, "n1");
  expect(container.defaultLimits).toMatchObject({ memoryPercent: 0, memoryBytes: half });
});

test("default limits reserve no room: fifty containers without --memory fit on one host", () => {
  const drive = new Drive("n1");
  set(drive, RECOMMENDED_LIMITS);
  for (let number = 1; number <= 50; number += 1) drive.run(number, `c${number}`, "n1");
  expect(drive.cluster.index.use.get("n1")).toMatchObject({ containers: 50, memoryBytes: 0, pids: 0 });
});

test.each<[Partial<DefaultLimits>, RegExp]>([
  [{ memoryBytes: MIB }, /too small/],
  [{ memoryBytes: 64 * MIB, memoryPercent: 50 }, /not both/],
  [{ memoryPercent: 101 }, /more than a host has/],
  [{ openFiles: 3 }, /3 open files is too small/],
  [{ logBytes: 1 }, /log limit of 1 B is out of range/],
])("%j is refused", (limits, message) => {
  const drive = new Drive("n1");
  expect(() => set(drive, limits)).toThrow(message);
  expect(drive.cluster.state.defaultLimits).toBeUndefined();
});
