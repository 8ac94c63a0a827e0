/**
 * Moves one container that stands still, with all shortcuts and without each. After each move a plain CRIU dumps it,
 * and that dump must say the same as after a move without any shortcut. The moves' verification compares the memory.
 */

import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";

import { afterAll, beforeAll, expect, test } from "vitest";

import { type Shortcut, SHORTCUTS } from "../../agent/criu/changes.ts";
import { SHARING_STEP } from "../../agent/migration/steps.ts";
import { parseMountinfo } from "../../shared/linux/mountinfo.ts";
import { type MoveRow, PREFIX, TestCluster, until } from "../e2e/cluster.ts";
import { loggedOf } from "../e2e/sleepers.ts";
import { kindsOf, PYTHON_IMAGE, workloadCommand, writtenBy } from "../e2e/workload-program.ts";
import { decodedDump } from "./decoded-dump.ts";

const KINDS = kindsOf("crowds");
/** This much shared memory is left to the pager in a wake. */
const SHARER =
  "import mmap, signal; m = mmap.mmap(-1, 64 << 20); m.write(b'x' * len(m)); open('/shared', 'w'); signal.pause()";
const OWN_FILE_SYSTEMS = new Set(["proc", "sysfs", "devpts", "mqueue"]);

let cluster: TestCluster;
let plain: ReadonlyMap<string, string>;

async function dump(): Promise<ReadonlyMap<string, string>> {
  const { id, node } = await cluster.container("still");
  const isInit = (pid: number): boolean => /^NSpid:.*\t1$/m.test(readFileSync(`/proc/${pid}/status`, "utf8"));
  const pid = cluster.processesOn(node, id).find(isInit);
  const provided = parseMountinfo(readFileSync(`/proc/${pid}/mountinfo`, "utf8"))
    .filter(({ fileSystem, mountPoint }) => mountPoint !== "/" && !OWN_FILE_SYSTEMS.has(fileSystem))
    .map(({ mountPoint }) => `mnt[${mountPoint}]:${mountPoint}`);
  const folder = mkdtempSync(`${cluster.dev.dataDir}/dump-`);
  // Without the lock, the answer to a window probe would make the kernel count a dumped socket's whole queue as sent.
  const { code, stderr } = await cluster.dev.run(node, [
    `${PREFIX}/tools/bin/criu`,
    ..."dump --leave-running --tcp-established --network-lock nftables --manage-cgroups=ignore".split(" "),
    ...["-t", `${pid}`, "-D", folder, "--root", `${cluster.dev.node(node).stateDir}/containers/${id}/root`],
    ...[`net[${statSync(`/proc/${pid}/ns/net`).ino}]:net`, ...provided].flatMap((one) => ["--external", one]),
  ]);
  expect(code, stderr).toBe(0);
  const values = decodedDump(folder);
  rmSync(folder, { recursive: true });
  // The agent may have taken that CRIU for a debugger.
  await until("it to be movable", async () => (await cluster.info("still")).blockers.length === 0);
  return values;
}

async function expectPlainDump(): Promise<void> {
  const values = await dump();
  const paths = [...new Set([...plain.keys(), ...values.keys()])].filter(
    (path) => plain.get(path) !== values.get(path),
  );
  const brief = (value = "nothing"): string => value.slice(0, 40);
  const differences = paths
    .slice(0, 20)
    .map((path) => `${path}: ${brief(values.get(path))}, not ${brief(plain.get(path))}`);
  expect(differences, differences.join("\n")).toEqual([]);
}

async function turnOff(withoutShortcuts: readonly Shortcut[]): Promise<void> {
  for (const { configPath } of cluster.dev.nodes)
    writeFileSync(
      configPath,
      JSON.stringify({ ...JSON.parse(readFileSync(configPath, "utf8")), withoutShortcuts }),
    );
  await Promise.all(cluster.dev.nodes.map(({ name }) => cluster.restartAgent(name)));
}

/** Returns the kinds of crowd that were taken aside. */
async function move(): Promise<string[]> {
  const { node } = await cluster.container("still");
  const moved = await cluster.json<MoveRow>("move", "still", node === "n1" ? "n2" : "n1");
  expect(moved.verified).toBe(true);
  return KINDS.filter((kind) => (cluster.crowdOf(moved)?.[kind] ?? 0) > 0);
}

beforeAll(async () => {
  const agentSettings = { withoutShortcuts: SHORTCUTS };
  cluster = await TestCluster.start(2, {
    images: { python: PYTHON_IMAGE },
    rehearsals: false,
    agentSettings,
  });
  // At this pace each kind does one piece of work, and then sleeps for hours. `sleep` is a child of another program.
  await cluster.must(
    ..."run --node n1 --memory 1g -e PACE=1000000 still python -- sh -c".split(" "),
    ...['sleep 99999 & python3 -c "$0" & exec "$@"', SHARER, ...workloadCommand("crowds", KINDS)],
  );
  const { id } = await cluster.container("still");
  await until("the workload", () =>
    KINDS.every((kind) => kind in writtenBy(cluster, { node: "n1", id }, "count")),
  );
  await until("the shared memory", () => cluster.sh("still", "ls /shared"));
  // The first dump interrupts the threads' system calls, which changes their registers.
  await dump();
  await move();
  plain = await dump();
});
afterAll(() => cluster[Symbol.asyncDispose]());

test("a container arrives the same with all shortcuts as with none", async () => {
  expect(plain.size).toBeGreaterThan(100_000);
  await turnOff([]);
  expect(await move()).toEqual(KINDS);
  await expectPlainDump();
});

const IN_MOVES = SHORTCUTS.filter((one) => one !== "late-segments" && one !== "one-core");

test.each(IN_MOVES)("it arrives the same without the shortcut %s", async (shortcut) => {
  await turnOff([shortcut]);
  // A sibling has a connection, and cannot be taken aside without it.
  const left: string[] = shortcut === "connections" ? ["siblings", shortcut] : [shortcut];
  expect(await move()).toEqual(KINDS.filter((kind) => !left.includes(kind)));
  await expectPlainDump();
});

test.each(["with", "without"])(
  "it arrives the same %s one-core, which needs it to have no crowd",
  async (how) => {
    await turnOff(["threads", "siblings", "connections", ...(how === "with" ? [] : ["one-core" as const])]);
    expect(await move()).toEqual([]);
    await expectPlainDump();
  },
);

test.each(["with", "without"])("it wakes the same %s late-segments", async (how) => {
  await turnOff(how === "with" ? [] : ["late-segments"]);
  await cluster.must("sleep", "still");
  await cluster.must("wake", "still");
  const wake = loggedOf<{ steps: { name: string }[] }>(cluster, await cluster.container("still"), "woke").at(
    -1,
  );
  expect(wake?.steps.some(({ name }) => name === SHARING_STEP)).toBe(how === "with");
  await expectPlainDump();
});
