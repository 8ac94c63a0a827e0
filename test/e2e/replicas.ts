/** Checks of replicas, which run in the cluster of volumes.test.ts. */

import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";

import { expect } from "vitest";

import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { CONTROL_ADDRESS } from "../../services/dev/plan.ts";
import { cutOff } from "../faults/partition.ts";
import { type MoveRow, type TestCluster, until } from "./cluster.ts";
import { FS } from "./volume-kind.ts";

interface VolumeRow {
  readonly id: string;
  readonly replica: { readonly node: string; readonly copiedAt: string | null } | null;
}

const MIB = 2 ** 20;
/** A round begins every two seconds, but a busy machine is far slower. */
const FRESH_WITHIN_MS = 30_000;

function commandsOf(cluster: TestCluster) {
  const godwit = (line: string): Promise<string> => cluster.must(...line.split(" "));
  const volume = (name: string): Promise<VolumeRow> => cluster.json("volume", "inspect", name);
  /** Returns the replica's node when that has all that was written until now. */
  const caughtUp = (): Promise<string> => {
    const writtenAtMs = Date.now();
    const look = async () => {
      const { replica } = await volume("db");
      return Date.parse(replica?.copiedAt ?? "") > writtenAtMs && replica?.node;
    };
    return until("the replica to catch up", look, FRESH_WITHIN_MS);
  };
  return {
    caughtUp,
    godwit,
    volume,
    run: (flags: string) => godwit(`run --stop-signal KILL --node n1 ${flags} db redis -- sleep 9999`),
    replicated: (script: string) => cluster.sh("db", script).then(caughtUp),
    /** Returns a path by which this machine reaches the files of the container on n1. */
    root: async () => `/proc/${cluster.processesOn("n1", (await cluster.container("db")).id)[0]}/root`,
  };
}

/** Cuts the host off, and does the work once the container runs on the other one. */
async function failOver(
  cluster: TestCluster,
  from: string,
  to: string,
  work: () => Promise<void>,
): Promise<void> {
  {
    const addresses = cluster.dev.nodes.map(({ underlayAddress }) => underlayAddress);
    await using _ = await cutOff(cluster, from, [CONTROL_ADDRESS, ...addresses]);
    await until(`it to run on ${to}`, async () => {
      const { node, state } = await cluster.container("db");
      return node === to && state === "running";
    });
    await work();
  }
  await until("the host to be back", async () =>
    (await cluster.nodes()).every(({ state }) => state === "ready"),
  );
}

export async function expectTakeOver(cluster: TestCluster): Promise<void> {
  const { godwit, replicated, run, volume } = commandsOf(cluster);
  await run(`--volume db:/data:size=100m${FS},copies=2`);
  const second = await replicated("dd if=/dev/urandom of=/data/big bs=1M count=10");
  const moved = await cluster.json<MoveRow>("move", "db");
  expect(moved.to).toBe(second);
  expect(moved.filesystemBytes).toBeLessThan(MIB);
  expect(await replicated("md5sum /data/big >/data/sum")).toBe("n1");

  const { id } = await volume("db");
  await failOver(cluster, second, "n1", async () => {
    expect(await cluster.sh("db", "md5sum -c /data/sum")).toContain("OK");
    expect(await godwit("events")).toMatch(/container.failed-over.*with its volume as it was at/);
    expect(await godwit("status")).toMatch(/container db failed over.*any writes to its volumes after/);
    await replicated("touch /data/later");
  });
  // The lost host's files may have writes that the replica lacks, so they must not be overwritten by a move there.
  await until("a move back", () => godwit(`move db ${second}`));
  expect(await cluster.sh("db", "ls /data")).toBe("big\nlater\nsum\n");
  expect(cluster.volumeFoldersOn(second).toSorted()).toEqual([id, expect.stringMatching(/\.replaced-/)]);
  expect(await cluster.json("kept", "ls")).toContainEqual(
    expect.objectContaining({ volume: "db", node: second }),
  );
}

export async function expectGroupToFollowInMove(cluster: TestCluster): Promise<void> {
  const { caughtUp, replicated, root, run } = commandsOf(cluster);
  await run(`--volume db:/data:size=100m${FS},copies=2 --volume log:/log:size=64m${FS},copies=2`);
  const second = await replicated("dd if=/dev/urandom of=/data/big bs=1M count=20");
  // The log's number is written first, so it is never behind and at most one ahead.
  const count = "i=0; while :; do i=$((i+1)); echo $i >>/log/count; echo $i >>/data/count; usleep 2000; done";
  await cluster.sh("db", `sh -c '${count}' >/dev/null 2>&1 &`);
  await until("it to count", () => cluster.sh("db", "test -s /data/count"));
  const { id } = await cluster.startMove("db", second === "n2" ? "n3" : "n2", MigrationMode.AUTO, 100_000);
  await cluster.watchMigration(id, ({ phase }) => phase === "copying");
  await caughtUp();
  // An exec would wait for the end of the move.
  const counted = readFileSync(`${await root()}/data/count`, "utf8").split("\n").length - 1;
  await caughtUp();
  expect(await cluster.migration(id)).toMatchObject({ phase: "copying" });

  await failOver(cluster, "n1", second, async () => {
    const last = async (file: string) => Number(await cluster.sh("db", `tail -n 1 ${file}`));
    const [data, log] = [await last("/data/count"), await last("/log/count")];
    expect(data).toBeGreaterThanOrEqual(counted);
    expect(log - data).toBeOneOf([0, 1]);
  });
}

export async function expectHolesAndFullVolume(cluster: TestCluster): Promise<void> {
  const { godwit, replicated, root, run } = commandsOf(cluster);
  await run(`--volume db:/data:size=64m${FS},copies=2`);
  await replicated(
    "truncate -s 4G /data/sparse; echo data | dd of=/data/sparse bs=1M seek=2048 conv=notrunc",
  );
  // BusyBox cannot punch holes.
  execFileSync("fallocate", ["--punch-hole", "-o", "2G", "-l", "4k", `${await root()}/data/sparse`]);
  await replicated("sync -f /data");
  const second = await replicated("! dd if=/dev/urandom of=/data/fill bs=64k count=9999");
  const sum = await cluster.sh("db", "md5sum /data/fill");
  expect(await godwit("status")).not.toContain("replica");

  // The move sends next to nothing, so these are the replica's files.
  expect((await cluster.json<MoveRow>("move", "db", second)).filesystemBytes).toBeLessThan(MIB);
  expect(await cluster.sh("db", "md5sum /data/fill; stat -c '%s %b' /data/sparse")).toBe(
    `${sum}${4 * 2 ** 30} 0\n`,
  );
}
