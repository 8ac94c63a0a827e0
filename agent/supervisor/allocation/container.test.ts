import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";

import { pino } from "pino";
import { expect, onTestFinished, test } from "vitest";

import { DesiredAllocation } from "../../../proto/gen/godwit/v1/agent.ts";
import { ContainerSpec, HealthState } from "../../../proto/gen/godwit/v1/spec.ts";
import type { AgentContext } from "../agent-context.ts";
import { decodeRecord, type RecordStatus } from "../../model/record.ts";
import { Amending } from "./amending.ts";
import { RecordedContainer } from "./container.ts";

const ID = "00000000000000aa";
const RUNNING: RecordStatus = { kind: "running", init: { pid: 7, startTicks: 8 }, startedAtMs: 9 };
const PAST = { restarts: 0, health: HealthState.UNSPECIFIED };

/** Creates a container whose record can be written only while the container's folder exists. */
const made = (): {
  container: RecordedContainer;
  setDisk: (works: boolean) => void;
  written: () => RecordStatus | undefined;
  told: () => number;
} => {
  const stateDir = mkdtempSync(join(tmpdir(), "gw-record-"));
  onTestFinished(() => rmSync(stateDir, { recursive: true }));
  const folder = join(stateDir, "containers", ID);
  const path = join(folder, "record.json");
  let changes = 0;
  const host = {
    config: { stateDir, dataDir: stateDir, node: "n1" },
    logger: pino({ level: "silent" }),
    cgroups: { container: () => ({}) },
  } as unknown as AgentContext;
  const container = new RecordedContainer(host, ID, () => void (changes += 1));
  container.begin(DesiredAllocation.fromPartial({ containerId: ID, epoch: 1 }), PAST);
  return {
    container,
    setDisk: (works) =>
      void (works ? mkdirSync(folder, { recursive: true }) : rmSync(folder, { recursive: true })),
    written: () => (existsSync(path) ? decodeRecord(readFileSync(path, "utf8")).status : undefined),
    told: () => changes,
  };
};

test("a status that precedes an action is set only if it can be written to disk", () => {
  const { container, setDisk, told, written } = made();
  expect(() => container.setStatus(RUNNING)).toThrow(/ENOENT/);
  expect([container.status?.kind, told()]).toEqual(["starting", 0]);
  setDisk(true);
  container.setStatus(RUNNING);
  expect([container.status, written(), told()]).toEqual([RUNNING, RUNNING, 1]);
  setDisk(false);
  expect(() => container.setStatus({ ...RUNNING, kind: "halted", migrationId: "m", sent: "no" })).toThrow(
    /ENOENT/,
  );
  expect(() => container.inherit(2)).toThrow(/ENOENT/);
  // The container runs and belongs to this host. It must not look like one that is being stopped.
  expect([container.status, container.record?.epoch, told()]).toEqual([RUNNING, 1, 1]);
});

test("a status that was observed is set in any case, and written to disk as soon as possible", () => {
  const { container, setDisk, told, written } = made();
  container.found(RUNNING);
  container.setHealth(HealthState.UNHEALTHY);
  expect([container.status, container.record?.health, told()]).toEqual([RUNNING, HealthState.UNHEALTHY, 2]);
  container.catchUp();
  setDisk(true);
  expect(written()).toBeUndefined();
  container.catchUp();
  expect(written()).toEqual(RUNNING);
  // The record is not written again without a change.
  setDisk(false);
  setDisk(true);
  container.catchUp();
  expect(written()).toBeUndefined();
});

test("a caller that waits for a status to be recorded waits for the disk, or gives up", async () => {
  const { container, setDisk, written } = made();
  await container.recorded(AbortSignal.timeout(1000));
  container.found(RUNNING);
  await expect(container.recorded(AbortSignal.timeout(10))).rejects.toThrow(/aborted/);
  const recorded = container.recorded(AbortSignal.timeout(10_000)).then(written);
  setDisk(true);
  container.catchUp();
  expect(await recorded).toEqual(RUNNING);
});

test("a container that is forgotten is no longer written to disk", () => {
  const { container, setDisk, written } = made();
  container.found(RUNNING);
  container.forget();
  setDisk(true);
  container.catchUp();
  expect([container.record, written()]).toEqual([undefined, undefined]);
});

test("a limit that the host cannot set is reported and set back, and the other settings take effect", async () => {
  const { container } = made();
  container.found(RUNNING);
  const pinned: (string | undefined)[] = [];
  Object.assign(container.runtime.cgroup, {
    exists: () => true,
    limitPids: () => {
      throw new Error("EINVAL");
    },
    pinTo: (cpus?: string) => {
      if (pinned.push(cpus) === 1) throw new Error("ENOSPC");
    },
    weighCpu: () => undefined,
  });
  const amending = new Amending(container);
  const wanted = ContainerSpec.create({
    stopGraceSeconds: 3,
    limits: { pids: 9, cpuWeight: 50, cpuset: "1" },
  });
  await amending.take(wanted);
  expect(amending.failureOf(wanted)).toBe("could not set --pids: EINVAL; could not set --cpuset: ENOSPC");
  expect(pinned).toEqual(["1", undefined]);
  expect(container.record?.spec).toEqual(
    ContainerSpec.create({ stopGraceSeconds: 3, limits: { cpuWeight: 50 } }),
  );
  expect([amending.isPending(wanted), amending.isPutOff(wanted)]).toEqual([true, true]);

  const other = ContainerSpec.create({ limits: { cpuset: "1" } });
  expect([amending.failureOf(other), amending.isPutOff(other)]).toEqual([undefined, false]);
  await amending.take(other);
  expect(amending.isPending(other)).toBe(false);
});
