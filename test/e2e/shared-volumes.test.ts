/** Checks that containers which share a volume lose no write, whatever happens to them and to their hosts. */

import { afterAll, afterEach, beforeAll, expect, test } from "vitest";

import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { CONTROL_ADDRESS } from "../../services/dev/plan.ts";
import { longTest } from "../ci/test-if.ts";
import { cutOff } from "../faults/partition.ts";
import { type MoveRow, REDIS_IMAGE, TestCluster, until } from "./cluster.ts";
import { FS } from "./volume-kind.ts";
import { PYTHON_IMAGE } from "./workload-program.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start(2, {
    leaseMs: 10_000,
    rehearsals: false,
    images: { redis: REDIS_IMAGE, python: PYTHON_IMAGE },
  });
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});
afterEach(async () => {
  for (const [list, remove] of [
    ["ps", "rm -f"],
    ["volume ls", "volume rm --now"],
  ] as const) {
    const names = (await cluster.json<{ name: string }[]>(...list.split(" "))).map(({ name }) => name);
    if (names.length > 0) await godwit(`${remove} ${names.join(" ")}`);
  }
});

const godwit = (line: string): Promise<string> => cluster.must(...line.split(" "));
const refusal = async (line: string): Promise<string> => (await cluster.cli(line.split(" "))).stderr;
const run = (name: string, script: string, flags = ""): Promise<string> =>
  cluster.must(
    ...`run --stop-signal KILL --volume data:/data:shared,size=100m${FS}${flags} ${name} redis -- sh -c`.split(
      " ",
    ),
    script,
  );
const nodesOf = (...names: string[]): Promise<(string | null)[]> =>
  Promise.all(names.map(async (name) => (await cluster.container(name)).node));
const settled = (): Promise<unknown> =>
  until("all moves to end", async () =>
    (await cluster.json<MoveRow[]>("migrations")).every(
      ({ state }) => !["running", "switched"].includes(state),
    ),
  );

/** The counter is only in the shell's memory, so a restart shows in the file as well as a lost write. */
const counter = (name: string): string =>
  `exec 3>>/data/lines; i=0; while :; do i=$((i+1)); echo ${name} $i >&3; usleep 30000; done`;

async function linesOf(name: string): Promise<number[]> {
  const lines = (await cluster.sh(name, "cat /data/lines")).split("\n");
  return lines.filter((line) => line.startsWith(`${name} `)).map((line) => Number(line.split(" ")[1]));
}

async function expectToCountOn(): Promise<void> {
  for (const name of ["a", "b"]) {
    const before = (await linesOf(name)).length;
    const numbers = await until(`${name} to write`, async () => {
      const now = await linesOf(name);
      return now.length > before && now;
    });
    expect(numbers.findIndex((number, at) => number !== at + 1)).toBe(-1);
  }
}

async function killAgentInMove(node: string, to: string): Promise<void> {
  await cluster.sh("a", "dd if=/dev/urandom of=/data/big bs=1M count=8");
  const { id } = await cluster.startMove("a", to, MigrationMode.AUTO, 500_000);
  await cluster.watchMigration(id, ({ phase }) => phase === "copying");
  process.kill(await cluster.dev.node(node).agentPid(), "SIGKILL");
  await settled();
}

test("two containers append to one file through moves, a drain and killed agents", async () => {
  await run("a", counter("a"), " --node n1");
  await run("b", counter("b"), " --volume own:/own:size=64m");
  await run("idle", "touch /own-file; sleep 9999");
  await godwit("stop idle");
  await cluster.sh("b", "echo mine >/own/file");

  await godwit("move b n2");
  await settled();
  expect(await nodesOf("a", "b", "idle")).toEqual(["n2", "n2", "n2"]);
  await expectToCountOn();

  for (const node of ["n1", "n2"]) {
    await killAgentInMove(node, "n1");
    expect(await nodesOf("a", "b", "idle")).toEqual(["n2", "n2", "n2"]);
    await expectToCountOn();
  }

  await godwit("node drain n2");
  await godwit("node uncordon n2");
  expect(await nodesOf("a", "b", "idle")).toEqual(["n1", "n1", "n1"]);
  await expectToCountOn();
  await godwit("start idle");
  expect(await cluster.sh("b", "cat /own/file")).toBe("mine\n");
  await godwit("rm -f idle");
  await expectToCountOn();
});

const stateOf = async (name: string): Promise<string> => (await cluster.container(name)).state;

test("a sleeper with an open file is drained asleep, and wakes before a second writer starts", async () => {
  await run("a", counter("a"), " --node n1");
  await godwit("sleep a");
  await godwit("node drain n1");
  await godwit("node uncordon n1");
  expect(await cluster.container("a")).toMatchObject({ node: "n2", state: "asleep" });
  await run("b", counter("b"));
  await expectToCountOn();
  expect(await refusal("sleep a")).toContain("it has /data/lines open, and b can write to the volume data");
  expect((await cluster.cli(["why", "a"])).stdout).toContain("could not sleep: it has /data/lines open");
});

longTest("a sleeper that holds nothing sleeps on beside writers, and moves with them", async () => {
  await run("c", "cd /data; sleep 9999", " --node n1");
  await godwit("sleep c");
  await run("a", counter("a"));
  await run("b", counter("b"));
  for (const move of ["move a n2", "move c n1"]) {
    await godwit(move);
    await settled();
    expect(await stateOf("c")).toBe("asleep");
    await expectToCountOn();
  }
  for (const verb of ["wake", "sleep", "wake"]) await godwit(`${verb} c`);
  expect(await cluster.container("c")).toMatchObject({ node: "n1", state: "running", restarts: 0 });
});

longTest(
  "what a container holds decides whether it sleeps beside a reader or a writer",
  async () => {
    await run("writer", "mkdir -p /data/in; echo x >/data/f; mkfifo /data/pipe; sleep 9999");
    await run("reader", "sleep 9999", ",ro");
    const holders = [
      ["f = open('/data/f')", "has /data/f open", true],
      ["os.chdir('/data/in')", "works in /data/in", true],
      ["f = os.open('/data/f', 0); c.mmap(None, 1, 1, 1, f, 0); os.close(f)", "has /data/f mapped", true],
      ["c.inotify_add_watch(c.inotify_init(), b'/data/in', 2)", "watches files", true],
      ["f = open('/data/f'); fcntl.flock(f, fcntl.LOCK_EX)", "holds a lock on /data/f", false],
      ["s = socket.socket(socket.AF_UNIX); s.bind('/data/sock'); s.listen()", "has a unix socket", false],
      ["os.open('/data/pipe', os.O_RDWR)", "has /data/pipe open", false],
    ] as const;
    for (const [code, what, toleratesReaders] of holders) {
      await cluster.must(
        ..."run --stop-signal KILL --volume data:/data:shared holder python -- python3 -uc".split(" "),
        `import ctypes, fcntl, os, socket, time; c = ctypes.CDLL(None); ${code}; print('ready'); time.sleep(9999)`,
      );
      await until("the holder", async () => (await godwit("logs holder")).includes("ready"));
      expect(await refusal("sleep holder")).toContain(what);
      await godwit("stop writer");
      if (!toleratesReaders) {
        expect(await refusal("sleep holder")).toContain(`${what}, and reader uses`);
        await godwit("stop reader");
      }
      await godwit("sleep holder");
      await godwit("restart reader");
      expect(await stateOf("holder"), what).toBe(toleratesReaders ? "asleep" : "running");
      await godwit("start writer");
      expect(await cluster.container("holder"), what).toMatchObject({ state: "running", restarts: 0 });
      await godwit("rm -f holder");
    }
  },
  280_000,
);

longTest(
  "a listening unix socket moves live, and a connection to it or a shared pipe only cold",
  async () => {
    await run("a", "exec redis-server --save '' --unixsocket /data/sock", " --node n1");
    await until("the socket", () => cluster.sh("a", "test -S /data/sock"));
    await run("b", "sleep 9999");
    await godwit("move a n2");
    await settled();
    expect(await cluster.sh("b", "redis-cli -s /data/sock ping")).toBe("PONG\n");

    await run("c", "mkfifo /data/pipe; exec 3<>/data/pipe; sleep 9999");
    await run("d", "exec 3<>/data/pipe; sleep 9999");
    expect(await refusal("move a n1")).toMatch(/both have the named pipe \/data\/pipe open; move it cold/);
    await godwit("rm -f c d");

    await run("client", "while :; do redis-cli -s /data/sock blpop never 0; sleep 0.1; done");
    await until("it to connect", () => cluster.sh("a", "redis-cli info clients | grep blocked_clients:1"));
    expect(await refusal("move a n1")).toContain("connected to another container through a unix socket");
    expect(await cluster.sh("a", "redis-cli info clients")).toContain("blocked_clients:1");
    await godwit("move a n1 --mode cold");
    await settled();
    expect(await nodesOf("a", "b", "client")).toEqual(["n1", "n1", "n1"]);
  },
);

test("they fail over together, and a snapshot is restored only when all have stopped", async () => {
  await run("a", "sleep 9999", ",copies=2 --node n1");
  await run("b", "sleep 9999");
  await cluster.sh("a", "echo first >/data/file");
  await godwit("snapshot create b monday");
  await cluster.sh("b", "echo second >/data/file");
  const writtenAtMs = Date.now();
  await until("the replica to catch up", async () => {
    const { replica } = await cluster.json<{ replica: { copiedAt: string } }>("volume", "inspect", "data");
    return Date.parse(replica.copiedAt) > writtenAtMs;
  });
  {
    const addresses = cluster.dev.nodes.map(({ underlayAddress }) => underlayAddress);
    await using _ = await cutOff(cluster, "n1", [CONTROL_ADDRESS, ...addresses]);
    await until("both to be on n2", async () => (await nodesOf("a", "b")).every((node) => node === "n2"));
    for (const name of ["a", "b"])
      expect(await until(`${name} to run`, () => cluster.sh(name, "cat /data/file"))).toBe("second\n");
  }
  await until("n1 to be back", async () => (await cluster.nodes()).every(({ state }) => state === "ready"));
  await godwit("stop a");
  expect(await refusal("volume snapshot restore data monday")).toContain("b is not stopped");
  await godwit("stop b");
  await godwit("volume snapshot restore data monday");
  await godwit("start a");
  expect(await cluster.sh("a", "cat /data/file")).toBe("first\n");
});

/** Takes turns with others to raise a counter in a mapped file. It exits if that changes while it has the lock. */
const lockedCounter = (lock: "flock" | "lockf"): string => `
import fcntl, mmap, os, time
file = os.open("/data/${lock}", os.O_RDWR | os.O_CREAT)
os.ftruncate(file, 8)
count = memoryview(mmap.mmap(file, 8)).cast("q")
last = -1
while True:
    fcntl.${lock}(file, fcntl.LOCK_EX)
    seen = count[0]
    time.sleep(0.05)
    assert count[0] == seen >= last
    last = count[0] = seen + 1
    fcntl.${lock}(file, fcntl.LOCK_UN)
    print(last)
    time.sleep(0.002)
`;

test("file locks and shared mappings hold between them through live moves", async () => {
  const locks = { a: "flock", b: "flock", c: "lockf", d: "lockf" } as const;
  for (const [name, lock] of Object.entries(locks)) {
    const flags = `--stop-signal KILL --restart never --node n1 --volume data:/data:shared,size=100m${FS}`;
    await cluster.must(...`run ${flags} ${name} python -- python3 -u -c`.split(" "), lockedCounter(lock));
  }
  const countsOf = async (name: string): Promise<number[]> =>
    (await godwit(`logs ${name}`)).split("\n").filter(Boolean).map(Number);
  for (const node of ["n2", "n1", "n2"]) await godwit(`move a ${node}`);
  for (const name of Object.keys(locks)) {
    const { length } = await countsOf(name);
    await until(`${name} to count on`, async () => (await countsOf(name)).length > length);
  }
  await godwit("stop a b c d");
  for (const pair of [
    ["a", "b"],
    ["c", "d"],
  ]) {
    const counts = (await Promise.all(pair.map(countsOf))).flat();
    expect(new Set(counts).size).toBe(counts.length);
  }
});

longTest("their backups bring all of them back, with the newest files of the volume", async () => {
  await godwit("backup init");
  for (const name of ["a", "b"]) {
    await run(name, "sleep 9999");
    await cluster.sh(name, `echo ${name} >/own; echo ${name} >/data/last`);
    await godwit(`backup create ${name}`);
  }
  await godwit("rm -f a b");
  await godwit("volume rm --now data");
  const { stderr } = await cluster.cli(["backup", "restore", "--all"]);
  expect(stderr).toContain("the shared volume data exists");
  for (const name of ["a", "b"]) expect(await cluster.sh(name, "cat /own /data/last")).toBe(`${name}\nb\n`);
});
