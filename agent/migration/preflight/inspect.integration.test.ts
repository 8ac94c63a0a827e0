import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { createInterface } from "node:readline";

import { expect, onTestFinished, test, vi } from "vitest";

import { inspect } from "./inspect.ts";
import { WatchedPaths, watchesOf } from "../../criu/watches.ts";
import { testIf } from "../../../test/ci/test-if.ts";
import { listFolder, readText } from "../../../shared/linux/proc.ts";

/** Starts a Python program, and waits until it has run the script. Returns its pid. */
async function program(script: string): Promise<number> {
  const child = spawn("python3", ["-u", "-c", `${script}\nprint("ready")\nimport time; time.sleep(600)`], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  const exited = once(child, "exit");
  onTestFinished(async () => {
    child.kill("SIGKILL");
    await exited;
  });
  const lines = createInterface({ input: child.stdout });
  expect(await Promise.race([once(lines, "line"), once(lines, "close")])).toEqual(["ready"]);
  return child.pid ?? 0;
}

const subject = (pid: number) => ({ initPid: pid, pids: [pid], watchedPaths: new WatchedPaths() });

async function kinds(script: string): Promise<string[]> {
  const pid = await program(script);
  const { blockers } = await inspect(subject(pid));
  // The test does not run in a container, so the host's own mounts are found, too.
  return blockers.map(({ kind }) => kind).filter((kind) => kind !== "mount");
}

const MANY_FILES = "import resource; resource.setrlimit(resource.RLIMIT_NOFILE, (4_096, 4_096))\n";
const LIBC = "import ctypes, os, socket\nlibc = ctypes.CDLL(None)\n";

test.each([
  [
    "ordinary descriptors are no blocker",
    "s = socket.socket(); e = libc.eventfd(1, 0); n = open('/dev/urandom'); p = os.pipe()",
    [],
  ],
  ["an eventfd semaphore is a blocker", "e = libc.eventfd(1, 1)", ["eventfd-semaphore"]],
  ["a pipe in packet mode is a blocker", "p = os.pipe2(os.O_DIRECT)", ["packet-pipe"]],
  ["as many pipes as CRIU can keep are no blocker", `${MANY_FILES}p = [os.pipe() for _ in range(1_024)]`, []],
  [
    "one pipe more than CRIU can keep is a blocker",
    `${MANY_FILES}p = [os.pipe() for _ in range(1_025)]`,
    ["pipes"],
  ],
  ["a pidfd is no blocker", "p = os.pidfd_open(os.getpid())", []],
  [
    "a deleted file of more than 1 GiB is a blocker",
    "f = os.open('/tmp', os.O_TMPFILE | os.O_RDWR); os.posix_fallocate(f, 0, 2**30 + 2**20)",
    ["deleted-file"],
  ],
  ["an inotify instance without a watch is no blocker", "i = libc.inotify_init1(0)", []],
  [
    "an inotify watch is no blocker",
    "i = libc.inotify_init1(0); libc.inotify_add_watch(i, b'/etc', 256)",
    [],
  ],
  [
    "an inotify watch for one event is a blocker",
    "i = libc.inotify_init1(0); libc.inotify_add_watch(i, b'/etc', ctypes.c_uint(0x80000100))",
    ["inotify-oneshot"],
  ],
])("%s", async (_, script, expected) => {
  expect(await kinds(LIBC + script)).toEqual(expected);
});

// The kernel asks for four requests for each CPU, so this is the ring that it would make with that many CPUs.
test.each([
  [255, 255],
  [256, 271],
])("the smallest AIO ring of a host with %i CPUs fits hosts with up to %i", async (cpus, mostCpus) => {
  const pid = await program(
    `${LIBC}assert libc.syscall(206, ${4 * cpus}, ctypes.byref(ctypes.c_ulong())) == 0`,
  );
  expect(await inspect(subject(pid))).toMatchObject({ mostCpus });
});

testIf(readText("/proc/sys/net/mptcp/enabled") === "1\n", "multipath TCP is missing or switched off")(
  "a multipath TCP socket is a blocker",
  async () => {
    expect(await kinds(`${LIBC}s = socket.socket(socket.AF_INET, socket.SOCK_STREAM, 262)`)).toEqual([
      "mptcp",
    ]);
  },
);

test("a program that was started from memory is a blocker", async () => {
  const script = `import os, shutil, sys
program = os.memfd_create("program")
with open(sys.executable, "rb") as source, open(program, "wb", closefd=False) as target: shutil.copyfileobj(source, target)
if os.fork() == 0: os.execve(program, ["python3", "-c", "import time; print('started', flush=True); time.sleep(600)"], {})`;
  const pid = await program(script);
  const child = Number(readFileSync(`/proc/${pid}/task/${pid}/children`, "utf8"));
  onTestFinished(() => void process.kill(child, "SIGKILL"));
  await expect
    .poll(async () => (await inspect(subject(child))).blockers.map(({ kind }) => kind))
    .toContain("memfd-program");
});

test("a stopped process is a blocker that may pass by itself", async () => {
  const pid = await program("");
  process.kill(pid, "SIGSTOP");
  await expect
    .poll(async () => (await inspect(subject(pid))).blockers.find(({ kind }) => kind === "stopped")?.passing)
    .toBe(true);
});

test("TCP connections that are never accepted are no blocker", async () => {
  const pid = await program(
    "import socket\nl = socket.create_server(('127.0.0.1', 0)); c = socket.create_connection(l.getsockname())",
  );
  const second = await inspect(subject(pid), await inspect(subject(pid)));
  expect(second.blockers.map(({ kind }) => kind)).not.toContain("not-accepted");
});

test("sockets that CRIU would refuse or change are blockers if they stay that way", async () => {
  const UNIX = "def unix(way):\n s = socket.socket(socket.AF_UNIX, way); s.bind(''); return s\n";
  const cases = {
    "u = socket.socket(type=2); u.setsockopt(17, 1, 1)": ["corked"],
    "a, b = socket.socketpair(); b.setsockopt(1, socket.SO_PASSCRED, 1); a.send(b'x')": ["unread"],
    "a, b = socket.socketpair(type=2); a.send(b'')": ["unread"],
    "a, b = unix(2), unix(2); a.sendto(b'x', b.getsockname())": ["unread"],
    "a, b = unix(2), unix(2); a.connect(b.getsockname()); a.send(b'x')": [],
    "a, b = unix(1), unix(1); b.listen(); a.connect(b.getsockname())": [],
    "a, b = unix(1), unix(1); b.listen(); a.connect(b.getsockname()); a.send(b'x')": ["not-accepted"],
    "a, b = unix(1), unix(1); b.listen(); a.connect(b.getsockname()); a.close()": ["not-accepted"],
    "n = socket.socket(16, 3); n.send(bytes([16, 0, 0, 0, 1, 0, 5, 0] + [0] * 8))": ["unread"],
    "n = socket.socket(16, 3); n.bind((0, 1 << 17))": [],
    "n = socket.socket(16, 3); n.bind((0, 0)); n.setsockopt(270, 1, 33)": ["netlink"],
  };
  const found = await Promise.all(
    Object.keys(cases).map(async (script) => {
      const pid = await program(`${LIBC}${UNIX}${script}`);
      const { blockers } = await inspect(subject(pid), await inspect(subject(pid)));
      return [script, blockers.map(({ kind }) => kind).filter((kind) => kind !== "mount")];
    }),
  );
  expect(Object.fromEntries(found)).toEqual(cases);
});

test("an inspection does not hold the sockets of a process that uses epoll", async () => {
  const pid = await program(`${LIBC}import select
u = socket.socket(type=2); u.setsockopt(17, 1, 1); watcher = select.epoll()`);
  // Only its holder can tell that a socket is corked.
  const { blockers } = await inspect(subject(pid), await inspect(subject(pid)));
  expect(blockers.map(({ kind }) => kind)).not.toContain("corked");
});

test("a process whose main thread has ended is a blocker only if its other threads live on", async () => {
  const pid = await program(`${LIBC}import signal, threading, time
threading.Thread(target=time.sleep, args=(600,)).start()
signal.signal(signal.SIGUSR1, lambda *_: libc.syscall(60, 0))`);
  process.kill(pid, "SIGUSR1");
  await expect.poll(() => readText(`/proc/${pid}/status`), { timeout: 10_000 }).toMatch(/^State:\s*Z/m);
  const first = await inspect(subject(pid));
  expect(first.blockers).toEqual([]);
  expect((await inspect(subject(pid), first)).blockers).toMatchObject([{ kind: "main-thread" }]);
});

test("processes that end during an inspection do not fail it", async () => {
  const pid = await program(`
import mmap, os, threading, time
maps = [mmap.mmap(-1, 4096) for _ in range(200)]
def breed():
    while True:
        if os.fork() == 0: time.sleep(0.002); os._exit(0)
        os.wait()
threading.Thread(target=breed, daemon=True).start()`);
  let seen = 0;
  while (seen < 100) {
    const children = listFolder(`/proc/${pid}/task`).flatMap((thread) =>
      readText(`/proc/${pid}/task/${thread}/children`).split(" ").filter(Boolean).map(Number),
    );
    seen += children.length;
    const { blockers } = await inspect({ ...subject(pid), pids: children });
    expect(blockers.filter(({ kind }) => kind !== "mount")).toEqual([]);
  }
});

test("a process's name is not taken for a line of its status", async () => {
  expect(await kinds(`${LIBC}libc.prctl(15, b"\\rState: T")`)).toEqual([]);
});

test("watches count once, however many descriptors show them", async () => {
  const pid = await program(
    `${LIBC}i = libc.inotify_init(); libc.inotify_add_watch(i, b"/usr", 2); d = [os.dup(i) for _ in range(9)]`,
  );
  expect(await watchesOf([pid], new AbortController().signal)).toHaveLength(1);
});

test("an inspection that takes too long ends with what it has", async () => {
  const pid = await program(`${LIBC}d = [os.dup(1) for _ in range(500)]; p = os.pipe2(os.O_DIRECT)`);
  let nowMs = 0;
  using _ = vi.spyOn(performance, "now").mockImplementation(() => (nowMs += 100));
  const { blockers, partial } = await inspect(subject(pid));
  expect([partial, blockers.some(({ kind }) => kind === "packet-pipe")]).toEqual([true, false]);
});
