/** Moves a server with systemd, and a volume, between hosts that have pure cgroup v2 and kernels of their own. */

import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";

import { REDIS_IMAGE, until } from "../e2e/cluster.ts";
import { VmCluster } from "./cluster.ts";

const PATIENCE_MS = 600_000;
const MOVES = 10;
/** A unit gets another invocation id each time it starts. */
const STATE =
  "systemctl is-system-running; systemctl show -p Id,InvocationID,MainPID,SubState cron dbus redis-server systemd-journald; cat /proc/$(pidof cron)/cgroup";

let cluster: VmCluster;
beforeAll(async () => {
  cluster = await VmCluster.start([
    { name: "n1", kernel: "bookworm" },
    { name: "n2", kernel: "trixie" },
  ]);
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});
const godwit = (line: string): Promise<string> => cluster.must(...line.split(" "));

test("a volume moves to another kernel and back, with its snapshot", async () => {
  await godwit(
    "run --node n1 --system --stop-signal KILL --volume data:/data:size=64m db redis -- sleep 99999",
  );
  onTestFinished(async () => void (await godwit("rm -f db")));
  await godwit("volume snapshot create data empty");
  for (const node of ["n2", "n1"]) {
    await cluster.sh("db", `echo ${node} >>/data/route`);
    await godwit(`move db ${node}`);
  }
  expect(await cluster.sh("db", "cat /data/route; stat -c %u /data/route")).toBe("n2\nn1\n0\n");
  expect(await godwit("volume snapshot ls data")).toContain("empty");
});

// The full server of test/programs is four times as large: these machines need half an hour to import and unpack it.
test(`a Debian server with systemd moves ${MOVES} times, and no unit restarts`, async () => {
  await godwit(`image import debian ${REDIS_IMAGE.replace("redis.tar", "init-systemd.tar")}`);
  await Promise.all([
    godwit("run --node n1 --memory 256m --system server debian"),
    godwit("run --node n2 --stop-signal KILL unpacks debian -- sleep 99999"),
  ]);
  onTestFinished(async () => void (await godwit("rm -f server unpacks")));
  const server = (script: string): Promise<string> => cluster.sh("server", script);
  await until("systemd to boot", () => server("systemctl is-system-running --wait"), PATIENCE_MS);
  const before = await server(STATE);
  expect(before.match(/SubState=running/g)).toHaveLength(4);
  for (let move = 1; move <= MOVES; move += 1) {
    process.stdout.write(await godwit(`move server n${(move % 2) + 1}`));
    expect(await server(`${STATE}; redis-cli incr moves`)).toBe(`${before}${move}\n`);
  }
  expect(await server("systemd-run -qP --wait cat /proc/self/cgroup")).toMatch(/^0::\/system\.slice\/run-/);
});
