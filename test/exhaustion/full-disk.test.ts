/**
 * Fills a host's disk at each step of a move, and at moments all through a snapshot, a backup and a restore. The
 * command must succeed or name the cause, and once there is room again, the files must be whole and nothing be left.
 */

import { spawnSync } from "node:child_process";
import { readdirSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import { afterAll, beforeAll, beforeEach, describe, expect, onTestFailed, test } from "vitest";

import type { CommandResult } from "../../services/cli/testing/run-command.ts";
import { TestCluster, until } from "../e2e/cluster.ts";
import { heldProcess, orderHold, withdrawHold } from "../faults/hold.ts";
import { leftovers } from "../faults/host-view.ts";
import { keepLogs } from "../faults/kept-logs.ts";
import { FIXTURES } from "../faults/laboratory.ts";
import { POINTS } from "../faults/points.ts";
import { SmallDisk } from "./small-disk.ts";
import { FS } from "../e2e/volume-kind.ts";

const NODES = ["n1", "n2"];
const FILL = `dd if=/dev/urandom of=/data/big bs=1M count=8; dd if=/dev/urandom of=/own bs=1M count=4
  touch /dev/shm/same-run; sync -f /data; sync -f /`;
const SUMS = "md5sum /data/big /own";
const WRITE = "dd if=/dev/urandom of=/data/new bs=4k count=1 && sync -f /data && touch /new";
/** A step that only waits for room gets it back after this time. */
const FULL_MS = 4_000;
const SETTLE_MS = 20_000;
/** The shares of a command's usual duration after which the disk runs full. */
const MOMENTS = [0, 0.1, 0.2, 0.35, 0.5, 0.65, 0.8];

let cluster: TestCluster;
let sums = "";
let isWhole = false;
const disks = new Map<string, SmallDisk>();
const godwit = (line: string): Promise<string> => cluster.must(...line.split(" "));
const names = async (line: string): Promise<string[]> =>
  (await cluster.json<{ name: string }[]>(...line.split(" "))).map(({ name }) => name);
const homeOf = async (name: string): Promise<string> => (await cluster.container(name)).node;
const otherThan = (node: string): string => NODES.find((one) => one !== node) ?? "";

beforeAll(async () => {
  cluster = await TestCluster.start(NODES.length, { rehearsals: false, ...FIXTURES });
  for (const node of NODES) disks.set(node, await SmallDisk.giveTo(cluster, node));
  await godwit("backup init");
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});
beforeEach(async ({ task }) => {
  onTestFailed(() => {
    isWhole = false;
    process.stdout.write(`its logs: ${keepLogs(cluster, task.name)}\n`);
  });
  if (isWhole) return;
  for (const line of [
    "rm -f db",
    "rm -f copy",
    "volume rm --now data",
    "volume rm --now copy-data",
    "snapshot rm db moment",
  ])
    await cluster.cli(line.split(" "));
  await removeBackups();
  await until("a container", async () => {
    await cluster.cli(
      `run --stop-signal KILL --volume data:/data:size=100m${FS} db redis -- sleep 99999`.split(" "),
    );
    return await cluster.sh("db", FILL);
  });
  sums = await cluster.sh("db", SUMS);
  isWhole = true;
});

/** Keeps a disk full until a command ends, or for as long as it may wait. Returns whether it succeeded. */
async function endsOnFullDisk(
  node: string,
  command: Promise<CommandResult>,
  go = (): void => {},
): Promise<boolean> {
  {
    using _ = disks.get(node)?.fill();
    go();
    await Promise.race([command, delay(FULL_MS)]);
  }
  const { code, stderr } = await command;
  if (code !== 0) expect(stderr, stderr).toMatch(/no space left|no room|disk .*is full/i);
  return code === 0;
}

async function restartAsWarned(name: string): Promise<void> {
  await until(
    "a warning",
    async () => (await godwit("status")).includes(`godwit restart ${name}`),
    SETTLE_MS,
  );
  await godwit(`restart ${name}`);
  await cluster.sh(name, "touch /dev/shm/same-run");
}

async function expectWhole(name: string): Promise<void> {
  await until("it to answer", () => cluster.sh(name, "true"), SETTLE_MS);
  // The volume fails if the kernel wrote its records, which it does twice a minute, while the disk was full.
  await cluster.sh(name, WRITE).catch(() => restartAsWarned(name));
  expect(await cluster.sh(name, `${WRITE} && ${SUMS}`)).toBe(sums);
}

/**
 * A target cannot rule out that its copy of a volume has writes of its own if the move was rolled back after the switch.
 * It then keeps the copy, which the operator must be able to see and remove.
 */
async function removeKeptVolumes(): Promise<void> {
  for (const { id, volume } of await cluster.json<{ id: string; volume: string | null }[]>("kept", "ls"))
    if (volume === "data") await godwit(`kept rm --now ${id}`);
}

async function expectNothingLeft(tidy?: () => Promise<void>): Promise<void> {
  const { id, node: home } = await cluster.container("db");
  expect(cluster.runningOn(id)).toEqual([home]);
  const left = async (): Promise<string[]> => [
    ...NODES.flatMap((node) => leftovers(cluster, node, id, node === home, true)),
    ...NODES.flatMap((node) => readdirSync(`${cluster.dev.node(node).dataDir}/volumes`).slice(1)),
    ...(await names("volume snapshot ls data")).filter((name) => name !== "before-restore"),
    ...(await names("volume ls")).filter((name) => name !== "data"),
    ...(await names("image ls")).filter((name) => /moment|copy/.test(name)),
  ];
  await expect
    .poll(() => (tidy === undefined ? left() : tidy().then(left)), { timeout: SETTLE_MS })
    .toEqual([]);
}

test("a volume that was written to on a full disk has a warning, and all synced files after a restart", async () => {
  const { id, node } = await cluster.container("db");
  for (const line of ["create data early", "create data late", "rm data early"])
    await godwit(`volume snapshot ${line}`);
  {
    using _ = disks.get(node)?.fill();
    // No exec session starts on a full disk.
    const data = `/proc/${cluster.processesOn(node, id)[0]}/root/data`;
    spawnSync("sh", ["-c", `dd if=/dev/urandom of=${data}/lost bs=1M count=20; sync -f ${data}`], {
      timeout: SETTLE_MS,
    });
  }
  // XFS may go on, but a copy would lack what the container still reads from its cache.
  if (FS.endsWith("xfs")) await expect(godwit("volume snapshot create data")).rejects.toThrow(/restart|EIO/);
  else await expect(cluster.sh("db", WRITE)).rejects.toThrow(/Read-only|Input\/output error|I\/O error/);
  await godwit("volume snapshot rm data late");
  await restartAsWarned("db");
  await expectWhole("db");
  expect(await godwit("status")).not.toContain("godwit restart");
  // Snapshots that were deleted just before or after the failure do not come back.
  await expectNothingLeft();
});

const STEPS = POINTS.filter(
  (point) => point.side !== "scheduler" && !point.onAbort && !point.onSpoilt && !point.postcopy,
);
describe.each(["source", "target"])("the %s's disk runs full", (full) => {
  test.each(STEPS)("before $side: $name", async ({ cold, name, side }) => {
    const source = await homeOf("db");
    const nodeOf = (one: string): string => (one === "source" ? source : otherThan(source));
    const folder = cluster.dev.node(nodeOf(side)).stateDir;
    orderHold(folder, { point: name, when: "before" });
    const move = cluster.cli(["move", "db", nodeOf("target"), "--mode", cold ? "cold" : "auto"]);
    try {
      const held = await until("the step", () => heldProcess(folder), SETTLE_MS);
      const hasMoved = await endsOnFullDisk(nodeOf(full), move, () => void process.kill(held, "SIGCONT"));
      expect(await homeOf("db")).toBe(nodeOf(hasMoved ? "target" : "source"));
    } finally {
      withdrawHold(folder);
    }
    await expectWhole("db");
    await cluster.sh("db", `${cold ? "touch" : "ls"} /dev/shm/same-run`);
    const wasRolledBack = (await move).stderr.includes("could not restore it");
    await expectNothingLeft(wasRolledBack ? removeKeptVolumes : undefined);
  });
});

test("`volume rm --now` also deletes what an aborted move has left on its target", async () => {
  const folder = cluster.dev.node("n1").stateDir;
  const volumes = `${cluster.dev.node("n2").dataDir}/volumes`;
  const before = readdirSync(volumes);
  // Only new copies count: the full disk may make the agent delete a spare one that an earlier test has left.
  const copies = (): string[] => readdirSync(volumes).filter((name) => !before.includes(name));
  await godwit(
    `run --node n1 --stop-signal KILL --volume copy-data:/data:size=100m${FS} copy redis -- sleep 999`,
  );
  orderHold(folder, { point: "phase FROZEN", when: "before" });
  try {
    const move = cluster.cli(["move", "copy", "n2"]);
    const held = await until("the step", () => heldProcess(folder), SETTLE_MS);
    expect(await endsOnFullDisk("n2", move, () => void process.kill(held, "SIGCONT"))).toBe(false);
  } finally {
    withdrawHold(folder);
  }
  await godwit("rm -f copy");
  expect(copies()).toHaveLength(1);
  await godwit("volume rm --now copy-data");
  expect(copies()).toEqual([]);
  await expectWhole("db");
});

interface Operation {
  readonly what: string;
  readonly before?: () => Promise<unknown>;
  readonly line: (node: string) => string;
  /** Checks the result of a command that has succeeded or failed, and takes it away again. */
  readonly after: (isDone: boolean) => Promise<void>;
}

async function checkCopy(): Promise<void> {
  await expectWhole("copy");
  for (const line of ["rm -f copy", "volume rm --now copy-data"]) await godwit(line);
  for (const image of await names("image ls")) if (image.endsWith("/copy")) await godwit(`image rm ${image}`);
}
const backups = (): Promise<{ id: string }[]> => cluster.json("backup", "ls");
async function removeBackups(): Promise<void> {
  for (const { id } of await backups()) await godwit(`backup rm ${id}`);
}

const OPERATIONS: readonly Operation[] = [
  {
    what: "a snapshot",
    line: () => "snapshot create db moment",
    after: async (isDone) => {
      expect(await names("snapshot ls")).toEqual(isDone ? ["moment"] : []);
      if (!isDone) return;
      await godwit("clone db copy --from moment");
      await checkCopy();
      await godwit("snapshot rm db moment");
    },
  },
  {
    what: "the restore of a snapshot",
    before: async () => {
      await godwit("snapshot create db moment");
      await godwit("stop db");
    },
    line: () => "snapshot restore db moment",
    after: async (isDone) => {
      if (!isDone) await until("it to start", () => godwit("start db"));
      await expectWhole("db");
      await godwit("volume snapshot rm data moment");
      isWhole = false;
    },
  },
  {
    what: "a backup",
    before: removeBackups,
    line: () => "backup create db",
    after: async (isDone) => {
      expect(await backups()).toHaveLength(isDone ? 1 : 0);
      if (!isDone) return;
      await godwit("backup restore db --name copy");
      await checkCopy();
    },
  },
  {
    what: "the restore of a backup",
    before: async () => (await backups()).length > 0 || (await godwit("backup create db")),
    line: (node) => `backup restore db --name copy --node ${node}`,
    after: async () => {
      // A container that is complete, but could not start, does so by itself.
      if ((await names("ps")).includes("copy")) await checkCopy();
    },
  },
];

describe.each(OPERATIONS)("the disk runs full during $what", ({ after, before, line }) => {
  let usualMs = 0;
  test.each([undefined, ...MOMENTS])("after %s of its time", async (share) => {
    await before?.();
    const [node, beganMs] = [await homeOf("db"), performance.now()];
    const command = cluster.cli(line(node).split(" "));
    if (share === undefined) {
      expect(await command).toMatchObject({ code: 0 });
      usualMs = performance.now() - beganMs;
    } else await delay(share * usualMs);
    await after(share === undefined || (await endsOnFullDisk(node, command)));
    await expectWhole("db");
    if (isWhole) await expectNothingLeft();
  });
});
