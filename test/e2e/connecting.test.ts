import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";

import { type MoveRow, TestCluster, until } from "./cluster.ts";
import { expectLooseEndsKept } from "./loose-ends.ts";
import { slowLinkTo } from "./slow-link.ts";
import { workloadCommand, writtenBy } from "./workload-program.ts";

const MOVES = 4;

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.borrow("python");
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

test("every client that connects while a container moves gets an answer, however often it moves", async () => {
  await cluster.must(
    ...["run", "--node", "n1", "--memory", "256m", "server", "python", "--"],
    ...workloadCommand("network", ["short_connections"]),
  );
  const { address, id } = await cluster.container("server");
  await until(
    "the server to listen",
    () => "short_connections" in writtenBy(cluster, { node: "n1", id }, "ready"),
  );
  const script = fileURLToPath(new URL("connecting-client.ts", import.meta.url));
  const [program = "", ...rest] = cluster.scriptArgv("n3", script, address);
  const client = spawn(program, rest, {
    stdio: ["pipe", "pipe", "inherit"],
  });
  onTestFinished(() => void client.kill("SIGKILL"));
  const lines = createInterface(client.stdout)[Symbol.asyncIterator]();
  expect((await lines.next()).value).toBe("ready");

  for (let move = 1; move <= MOVES; move += 1) {
    const row = await cluster.json<MoveRow>(
      "move",
      "server",
      ...(move % 2 === 1 ? ["n2"] : ["n1", "--no-verify"]),
    );
    expect(row.state).toBe("finished");
  }
  const exited = once(client, "exit");
  client.stdin.end();
  const { answered = 0, ...others } = JSON.parse(String((await lines.next()).value)) as Record<
    string,
    number
  >;
  await exited;
  expect(answered).toBeGreaterThan(MOVES * 125);
  expect(others).toEqual({});
});

const ANSWERER = `
import socket
listener = socket.create_server(("", 7000), backlog=1000)
print("listening", flush=True)
while True:
    with listener.accept()[0] as end: end.send(b"x")
`;
/** With this, every other connection takes a second or more. */
const LOSE_SYNS = `add table ip lossy; add chain ip lossy in { type filter hook input priority 0; };
  add rule ip lossy in tcp flags == syn numgen random mod 2 == 0 drop`;
/** Its threads spend most of their time in a blocking connect(2). It prints each answer, or the error. */
const CALLER = `
import os, random, socket, sys, threading, time
def call():
    while True:
        time.sleep(random.random() / 5)
        try:
            with socket.create_connection((sys.argv[1], 7000)) as end: os.write(1, end.recv(1) + b"\\n")
        except OSError as error: os.write(1, f"{error}\\n".encode())
for _ in range(int(sys.argv[2])): threading.Thread(target=call).start()
call()
`;

test.for([60, 300])(
  "connect() succeeds in %i threads, also if its answer comes in the freeze",
  async (threads) => {
    for (const name of ["answerer", "caller"])
      onTestFinished(async () => void (await cluster.cli(["rm", "-f", name])));
    const run = (node: string, name: string, ...program: string[]) =>
      cluster.must(
        ...`run --node ${node} --stop-signal KILL ${name} python -- python3 -c`.split(" "),
        ...program,
      );
    await run("n3", "answerer", ANSWERER);
    await until("it to listen", async () => (await cluster.must("logs", "answerer")) !== "");
    const { address, id } = await cluster.container("answerer");
    const lossy = await cluster.dev.run("n3", ["ip", "netns", "exec", `gwc-${id}`, "nft", LOSE_SYNS]);
    expect(lossy).toMatchObject({ code: 0, stderr: "" });
    await run("n1", "caller", CALLER, address, String(threads));
    const answers = async (): Promise<string[]> =>
      (await cluster.must("logs", "caller")).split("\n").slice(0, -1);
    for (const step of ["n2", "n1 --no-verify", "n2", "n1 --no-verify", ""]) {
      const before = (await answers()).length;
      await until("more answers", async () => (await answers()).length > before + 3 * threads);
      if (step !== "") await cluster.must("move", "caller", ...step.split(" "));
    }
    expect(new Set(await answers())).toEqual(new Set(["x"]));
  },
);

/** Connects to a closed port all the time, and deletes /asked once its last attempt has been refused. */
const KNOCKER = `
import os, socket
while True:
    with socket.socket() as end: end.connect_ex(("127.0.0.1", 9))
    if os.path.exists("/asked"): os.remove("/asked")
`;

// One rule drops FINs and RSTs during a restore. Only a dropped RST shows in a counter: its SYN is sent again.
test("a container can end connections from the moment at which it runs again", async () => {
  await cluster.must("run", "--node", "n1", "knocker", "python", "--", "python3", "-c", KNOCKER);
  for (const steps of [
    ["move knocker n2"],
    ["move knocker n1 --no-verify"],
    ["sleep knocker", "wake knocker"],
  ]) {
    for (const step of steps) await cluster.must(...step.split(" "));
    const counters = await cluster.sh(
      "knocker",
      "touch /asked; while [ -e /asked ]; do sleep 0.1; done; grep Tcp: /proc/net/snmp",
    );
    const [names = [], values = []] = counters.split("\n").map((line) => line.split(" "));
    expect(values[names.indexOf("RetransSegs")], steps.join()).toBe("0");
  }
});

test("sockets keep their errors, and connections that belong to no process go on, through every kind of freeze", () =>
  expectLooseEndsKept(cluster, [
    "move loose n2 --dry-run",
    "checkpoint create loose",
    "move loose n2",
    "move loose n3 --no-verify --mode postcopy",
    "sleep loose",
    "move loose n1",
    "wake loose",
    "move loose n2 --mode checkpoint",
  ]));

/** Holds a connection with half an answer, and prints at SIGUSR1 what two reads give. */
const HALF_READ = `
import signal, socket
listener = socket.create_server(("127.0.0.1", 7000))
client, served = socket.create_connection(("127.0.0.1", 7000)), listener.accept()
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
print("ready", flush=True)
signal.sigwait([signal.SIGUSR1])
for _ in range(2):
    try: print(client.recv(9), flush=True)
    except OSError as error: print(type(error).__name__, flush=True)
signal.pause()
`;

test("the connections of a restored checkpoint end with an error, and not as if their answers were whole", async () => {
  onTestFinished(async () => void (await cluster.cli(["rm", "-f", "half"])));
  await cluster.must(..."run --stop-signal KILL half python -- python3 -c".split(" "), HALF_READ);
  await until("it to connect", async () => (await cluster.must("logs", "half")) !== "");
  const { id } = await cluster.json<{ id: string }>("checkpoint", "create", "half");
  await cluster.must("stop", "half");
  await cluster.must("checkpoint", "restore", id);
  await cluster.must("kill", "-s", "USR1", "half");
  await expect
    .poll(() => cluster.must("logs", "half"), { timeout: 30_000 })
    .toMatch(/ConnectionAbortedError\nb''\n$/);
});

const URGENT = `
import signal, socket
listener = socket.create_server(("127.0.0.1", 7000))
client, (served, _) = socket.create_connection(("127.0.0.1", 7000)), listener.accept()
client.send(b"ab!", socket.MSG_OOB), client.send(b"cd")
signal.pthread_sigmask(signal.SIG_BLOCK, [signal.SIGUSR1])
print("ready", flush=True)
signal.sigwait([signal.SIGUSR1])
print(served.recv(1, socket.MSG_OOB), served.recv(9), served.recv(9), flush=True)
signal.pause()
`;

test("unread urgent data keeps a container where it is, with all its bytes", async () => {
  onTestFinished(async () => void (await cluster.cli(["rm", "-f", "urgent"])));
  await cluster.must(..."run --node n1 --stop-signal KILL urgent python -- python3 -c".split(" "), URGENT);
  await until("it to send", async () => (await cluster.must("logs", "urgent")) !== "");
  expect(await cluster.cli(["move", "urgent", "n2"])).toMatchObject({
    code: 3,
    stderr: expect.stringContaining("urgent data"),
  });
  await cluster.must("kill", "-s", "USR1", "urgent");
  await expect.poll(() => cluster.must("logs", "urgent"), { timeout: 30_000 }).toContain("b'!' b'ab' b'cd'");
});

const FAST_SERVER = `
import socket
listener = socket.create_server(("", 7000))
listener.setsockopt(socket.IPPROTO_TCP, socket.TCP_FASTOPEN, 9)
print("listening", flush=True)
end = listener.accept()[0]
print(end.recv(9), flush=True)
end.send(end.recv(9))
listener.accept()
`;
/** Sends its first bytes with the SYN, and the others at the end of its input. Option 34 is TCP_FASTOPEN_NO_COOKIE. */
const FAST_CLIENT = `
import socket, sys
end = socket.socket()
end.setsockopt(socket.IPPROTO_TCP, 34, 1)
end.sendto(b"first", socket.MSG_FASTOPEN, (sys.argv[1], 7000))
sys.stdin.read()
end.send(b"second")
sys.exit(end.recv(9) != b"second")
`;

test("a move waits for the handshake of a connection that TCP Fast Open has given to the program", async () => {
  onTestFinished(async () => void (await cluster.cli(["rm", "-f", "fast"])));
  const flags = "--node n1 --sysctl net.ipv4.tcp_fastopen=514 --stop-signal KILL fast python -- python3 -c";
  await cluster.must("run", ...flags.split(" "), FAST_SERVER);
  await until("it to listen", async () => (await cluster.must("logs", "fast")) !== "");
  const { address, id } = await cluster.container("fast");
  const inside = async (...argv: string[]): Promise<string> =>
    (await cluster.dev.run("n1", ["ip", "netns", "exec", `gwc-${id}`, ...argv])).stdout;
  await inside(
    "nft",
    "table ip lossy { chain in { type filter hook input priority 0; tcp flags & syn == 0 drop; }; }",
  );
  const client = cluster.dev.exec("n3", ["python3", "-c", FAST_CLIENT, address], {
    stdio: ["pipe", "inherit", "inherit"],
  });
  onTestFinished(() => void client.kill("SIGKILL"));
  const exited = once(client, "exit");
  await until("the first bytes", async () => (await cluster.must("logs", "fast")).includes("first"));

  const moved = cluster.cli(["move", "fast", "n2"]);
  await until(
    "new connections to be held off",
    async () => !(await inside("ip", "link", "show", "eth0")).includes("group default"),
  );
  await inside("nft", "delete table ip lossy");
  client.stdin?.end();
  expect(await moved).toMatchObject({ code: 0 });
  expect(await exited).toEqual([0, null]);
});

test("hosts that have never spoken to a container can connect during a freeze that outlasts ARP's patience", async () => {
  onTestFinished(async () => void (await cluster.cli(["rm", "-f", "large"])));
  const program = `import os; ballast = os.urandom(4_000_000)${ANSWERER}`;
  await cluster.must(..."run --node n1 --stop-signal KILL large python -- python3 -c".split(" "), program);
  await until("it to listen", async () => (await cluster.must("logs", "large")) !== "");
  const { address, id } = await cluster.container("large");
  await using _slow = await slowLinkTo(cluster, "n2", "5mbit");
  const moved = cluster.json<MoveRow>("move", "large", "n2", "--mode", "checkpoint", "--no-verify");
  const master = async (): Promise<string> =>
    (await cluster.dev.run("n1", ["ip", "link", "show", `gv${id.slice(0, 12)}`])).stdout;
  await until("it to be unplugged", async () => !(await master()).includes("master"));
  const ask = `import socket; print(socket.create_connection(("${address}", 7000), 60).recv(1))`;
  const answers = await Promise.all(
    ["n1", "n3"].map((node) => cluster.dev.run(node, ["python3", "-c", ask])),
  );
  expect((await moved).blackoutMs).toBeGreaterThan(4_000);
  expect(answers.map(({ stderr, stdout }) => stdout + stderr)).toEqual(["b'x'\n", "b'x'\n"]);
});
