import { execFileSync } from "node:child_process";
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setImmediate } from "node:timers/promises";

import { pino } from "pino";
import { afterEach, beforeEach, expect, test, vi } from "vitest";

import { HealthState, ContainerSpec, Image } from "../../../proto/gen/godwit/v1/spec.ts";
import type { AgentConfig } from "../../config.ts";
import { fillEtc } from "../container/etc-files.ts";
import { type ContainerPaths, containerPaths } from "../container/paths.ts";
import type { ContainerRecord } from "../../model/record.ts";
import { KeptStore } from "./kept-store.ts";

const ID = "00000000000000ab";
const KEPT = `${ID}-3`;
const logger = pino({ level: "silent" });

let root: string;
let folder: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "godwit-kept-"));
  folder = join(root, "data/kept");
});
afterEach(() => rmSync(root, { recursive: true }));

const pathsOf = (id: string): ContainerPaths =>
  containerPaths({ stateDir: join(root, "state"), dataDir: join(root, "data") } as AgentConfig, id);
const record: ContainerRecord = {
  containerId: ID,
  epoch: 3,
  spec: ContainerSpec.fromPartial({ name: "db", image: "redis" }),
  image: Image.fromPartial({}),
  address: "",
  mac: "",
  restartGeneration: 0,
  restarts: 0,
  health: HealthState.UNSPECIFIED,
  status: { kind: "stopped", exitCode: 0, message: "", failed: false, startAtMs: 0 },
};
/** Makes the container's files as if it had written them. */
const write = (text: string): ContainerPaths => {
  const paths = pathsOf(ID);
  mkdirSync(paths.upper, { recursive: true });
  writeFileSync(join(paths.upper, "file"), text);
  return paths;
};

test("a container that has written nothing leaves no kept files, though Godwit wrote some at its start", async () => {
  const paths = pathsOf(ID);
  mkdirSync(paths.upper, { recursive: true });
  fillEtc(paths.upper, record);
  await using store = KeptStore.open(folder, logger);
  await store.keep(record, paths);
  expect(store.list()).toEqual([]);
});

test("kept files survive a restart of the agent and can be given to a container", async () => {
  const paths = write("precious");
  {
    await using store = KeptStore.open(folder, logger);
    await store.keep(record, paths);
    expect(existsSync(paths.upper)).toBe(false);
    // Doing it again after a crash changes nothing.
    await store.keep(record, paths);
  }
  await using store = KeptStore.open(folder, logger);
  expect(store.list()).toMatchObject([{ id: KEPT, containerId: ID, epoch: 3, spec: { name: "db" } }]);
  const other = pathsOf("00000000000000cd");
  // Doing this again changes nothing either, when the agent died before it recorded that the container runs.
  for (let times = 0; times < 2; times += 1) {
    store.giveBack(KEPT, other);
    expect(readFileSync(join(other.upper, "file"), "utf8")).toBe("precious");
  }
  expect(store.list()).toEqual([]);
  expect(() => store.giveBack(KEPT, paths)).toThrow(/no longer keeps/);
});

test("a crash before the files were taken over leaves them where they are", async () => {
  const paths = write("precious");
  mkdirSync(join(folder, KEPT), { recursive: true });
  writeFileSync(join(folder, KEPT, "copy.json"), "{");
  await using store = KeptStore.open(folder, logger);
  expect(store.list()).toEqual([]);
  await store.keep(record, paths);
  expect(store.list()).toMatchObject([{ id: KEPT }]);
});

test("no files are kept of a container that wrote none, and removed copies are gone", async () => {
  await using store = KeptStore.open(folder, logger);
  mkdirSync(pathsOf(ID).upper, { recursive: true });
  await store.keep(record, pathsOf(ID));
  expect(store.list()).toEqual([]);
  await store.keep(record, write("old"));
  await store.keep({ ...record, epoch: 5 }, write("new"));
  expect(
    store
      .list()
      .map(({ id }) => id)
      .toSorted(),
  ).toEqual([KEPT, `${ID}-5`]);
  await store.remove(KEPT);
  await expect(store.remove(KEPT)).rejects.toThrow(/no kept copy/);
  expect(readdirSync(folder)).toEqual([`${ID}-5`]);
});

/** Advances the store's clock and waits for what the store then does. vi.waitFor would advance the clock too. */
const pass = async (ms: number, settled: () => boolean): Promise<void> => {
  vi.advanceTimersByTime(ms);
  const untilMs = Date.now() + 20_000;
  do await setImmediate();
  while (!settled() && Date.now() < untilMs);
  expect(settled()).toBe(true);
};

test("expired copies are removed, but none before a leader has set how long they are kept", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] });
  try {
    await using store = KeptStore.open(folder, logger);
    await store.keep(record, write("old"));
    await pass(3_600_000, () => true);
    expect(store.list()).toMatchObject([{ leftSeconds: 0 }]);
    store.follow(7_200);
    await store.keep({ ...record, epoch: 5 }, write("new"));
    await pass(3_000_000, () => store.list()[0]?.leftSeconds === 600);
    await pass(700_000, () => readdirSync(folder).join() === `${ID}-5`);
    expect(store.list()).toMatchObject([{ epoch: 5, leftSeconds: 3_500 }]);
  } finally {
    vi.useRealTimers();
  }
});

test("files with data below a VOLUME never expire, unless a job has left them", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] });
  try {
    await using store = KeptStore.open(folder, logger);
    store.follow(60);
    for (const [epoch, hasData, ofJob] of [
      [1, true, false],
      [2, false, false],
      [3, true, true],
      [4, false, true],
    ] as const) {
      const paths = write("other");
      mkdirSync(join(paths.upper, "var/db"), { recursive: true });
      if (hasData) writeFileSync(join(paths.upper, "var/db/rows"), "");
      await store.keep({ ...record, epoch }, paths, { data: ["/var/db"], ofJob });
    }
    expect(store.list().map(({ epoch }) => epoch)).toEqual([1, 2, 3]);
    await pass(70_000, () => readdirSync(folder).join() === `${ID}-1`);
    expect(store.list()).toMatchObject([{ epoch: 1, stays: true }]);
  } finally {
    vi.useRealTimers();
  }
});

test("when the disk fills up, the oldest copies are removed first, and no more than necessary", async () => {
  const MIB = 1024 * 1024;
  execFileSync("mount", ["-t", "tmpfs", "-o", "size=16m", "tmpfs", root]);
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval", "performance"] });
  try {
    await using store = KeptStore.open(folder, logger);
    store.follow(7 * 86_400);
    for (const epoch of [3, 4, 5]) {
      await store.keep({ ...record, epoch }, write("x".repeat(4 * MIB)));
      // Copies are sorted by the time of day in milliseconds, so the next one must be made later.
      await pass(0, () => Date.now() > (store.list().at(-1)?.keptAtMs ?? 0));
    }
    const { keptUntilFreeBytes } = store.load;
    // A report with a fraction of a byte could not be encoded.
    expect(keptUntilFreeBytes).toBe(Math.floor(1.6 * MIB));
    writeFileSync(join(root, "neighbour"), "x".repeat(3 * MIB));
    await pass(10_000, () => store.list().length < 3);
    expect(store.list().map(({ epoch }) => epoch)).toEqual([4, 5]);
  } finally {
    vi.useRealTimers();
    execFileSync("umount", [root]);
  }
});
