import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";

import { expect, onTestFinished, test } from "vitest";

import type { NetworkPlug } from "../../runtime/network/plug.ts";
import { listLocal } from "../preflight/sockets.ts";
import { freezeAtRest } from "./freeze-processes.ts";

const PYTHON = ["--pid", "--kill-child", "--mount-proc", "python3", "-c"];

/** Runs the freeze on a program that takes its next step at each attempt in `stepsAt`. Returns the number of attempts. */
async function countFreezes(
  child: ChildProcessWithoutNullStreams,
  stepsAt: readonly number[],
  pids: readonly number[],
  network: Partial<NetworkPlug>,
): Promise<number> {
  let freezes = 0;
  const freeze = async (): Promise<void> => {
    freezes += 1;
    if (!stepsAt.includes(freezes)) return;
    child.stdin.write("\n");
    await once(child.stdout, "data");
  };
  const plug = {
    localSockets: () => [],
    unfinishedConnections: () => 0,
    ...network,
  };
  await freezeAtRest(
    { cgroup: { freeze, thaw: () => {}, processes: () => pids } } as never,
    child.pid ?? 0,
    {
      plug,
      uncarried: { count: plug.unfinishedConnections },
    } as never,
    undefined,
    new AbortController().signal,
  );
  return freezes;
}

/** The first process of a pid namespace cannot finish its exit until all others in there have been reaped. */
const SLOW_EXIT = `
import ctypes, os, signal
input("ready")
assert ctypes.CDLL(None).unshare(0x20000000) == 0  # CLONE_NEWPID
first, other = [os.fork() or signal.pause() for _ in range(2)]
os.kill(first, signal.SIGKILL)
os.waitid(os.P_PID, other, os.WEXITED | os.WNOWAIT)
input("exiting")
os.wait(), os.wait()
input("gone")`;

test("the freeze waits for a process that is exiting, also when other reasons have used up its attempts", async () => {
  const child = spawn("unshare", [...PYTHON, SLOW_EXIT]);
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child.stdout, "data");
  const freezes = await countFreezes(child, [39, 42], [], { unfinishedConnections: () => 1 });
  expect(freezes).toBe(42);
});

const UNREAD = `
import socket, sys
sender, reader = socket.socketpair(type=getattr(socket, sys.argv[1]))
reader.setsockopt(socket.SOL_SOCKET, int(sys.argv[2]), 1)
sender.send(b"message")
input("sent")
reader.recv(10)
input("read")`;

test.each([
  ["waits for messages with credentials in a stream", "SOCK_STREAM", 16, 3],
  ["waits for datagrams with credentials", "SOCK_DGRAM", 16, 3],
  ["waits for datagrams with a time stamp", "SOCK_DGRAM", 29, 3],
  ["does not wait for other messages in a unix socket", "SOCK_STREAM", 9, 1],
])("the freeze %s", async (_, type, option, expected) => {
  const child = spawn("unshare", ["--net", ...PYTHON, UNREAD, type, String(option)]);
  onTestFinished(() => void child.kill("SIGKILL"));
  await once(child.stdout, "data");
  const { pid = 0 } = child;
  const reader = Number(readFileSync(`/proc/${pid}/task/${pid}/children`, "latin1"));
  const freezes = await countFreezes(child, [3], [reader], { localSockets: () => listLocal(pid) });
  expect(freezes).toBe(expected);
});
