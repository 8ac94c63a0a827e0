import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync } from "node:fs";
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
