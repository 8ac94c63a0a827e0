import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempDisposableSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { setTimeout as delay } from "node:timers/promises";

import { expect, onTestFinished, test } from "vitest";

import { readText } from "../../../shared/linux/proc.ts";
import { findOwnProgram } from "../../../shared/programs/installed.ts";
import { savedSockets, SocketSettings } from "./socket-settings.ts";

/** This program replaces its sockets all the time. Like nginx, it leaves it to `close` to end their watches. */
const PROGRAM = `
import select, socket
watcher = select.epoll()
def watched():
    end = socket.socket(); watcher.register(end, select.EPOLLET); return end
ends = [watched() for _ in range(600)]
lasting = socket.socket(); lasting.setsockopt(socket.SOL_TCP, socket.TCP_SYNCNT, 3)
print(lasting.fileno(), flush=True)
while True:
    for at, end in enumerate(ends):
        watcher.modify(end, select.EPOLLOUT)
        number = end.fileno(); end.close()
        assert number not in dict(watcher.poll(0)), "epoll reports a closed socket"
        ends[at] = watched()`;

test("the settings of many sockets are read only in turns, in which their program stands still", async () => {
  const program = findOwnProgram("sockets") ?? expect.unreachable("deploy/setup.sh has not run");
  const folder = mkdtempSync(`${tmpdir()}/godwit-socket-settings-`);
  const child = spawn("python3", ["-c", PROGRAM], { stdio: ["ignore", "pipe", "inherit"] });
  onTestFinished(() => {
    child.kill("SIGKILL");
    rmSync(folder, { recursive: true });
  });
  const { pid = 0 } = child;
  const lasting = Number(String((await once(child.stdout, "data"))[0]));
  const stop = async (): Promise<void> => {
    child.kill("SIGSTOP");
    await expect
      .poll(() => readText(`/proc/${pid}/status`), { interval: 1, timeout: 10_000 })
      .toContain("T (stopped)");
  };
  for (let round = 0; round < 5; round += 1) {
    await using settings = new SocketSettings(program, folder, { initPid: pid, pids: () => [pid] });
    for await (const _ of settings.turns()) {
      child.kill("SIGCONT");
      await delay(5);
      await stop();
    }
    await stop();
    await settings.save();
    child.kill("SIGCONT");
    expect(savedSockets(folder)).toContain(`S ${pid} ${lasting} 2 1 6\nO 6 7 03000000\n`);
  }
});

test("an option that is changed or cleared after its turn has its last value", async () => {
  const program = findOwnProgram("sockets") ?? expect.unreachable("deploy/setup.sh has not run");
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-socket-settings-`);
  const script = `
import socket
ends = [socket.socket() for _ in range(300)]
for values in ([9, 9], [0, 3]):
    for end, value in zip(ends[-2:], values): end.setsockopt(socket.SOL_TCP, socket.TCP_USER_TIMEOUT, value)
    print(ends[-1].fileno(), flush=True); input()`;
  const child = spawn("python3", ["-c", script], { stdio: ["pipe", "pipe", "inherit"] });
  onTestFinished(() => void child.kill("SIGKILL"));
  const { pid = 0 } = child;
  const last = Number(String((await once(child.stdout, "data"))[0]));
  await using settings = new SocketSettings(program, folder.path, { initPid: pid, pids: () => [pid] });
  await Array.fromAsync(settings.turns());
  child.stdin.write("\n");
  await once(child.stdout, "data");
  await settings.save();
  expect(savedSockets(folder.path).match(/^S .*\nO .*/gm)).toEqual([
    `S ${pid} ${last} 2 1 6\nO 6 18 03000000`,
  ]);
});
