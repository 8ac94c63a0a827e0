import { spawn, spawnSync } from "node:child_process";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";

import { expect, onTestFinished, test } from "vitest";

import { readText } from "../../shared/linux/proc.ts";
import { findProgram } from "../../shared/programs/installed.ts";
import { environmentOf } from "./criu-session.ts";
import { beginPlan, type Plan } from "./plan.ts";

const PROGRAM = `
import os, signal, socket
a, b = socket.socketpair()
b.setsockopt(socket.SOL_SOCKET, socket.SO_PASSCRED, 1)
if os.fork() == 0: a.send(b"last words"); os._exit(0)
os.wait()
os.kill(os.getpid(), signal.SIGSTOP)`;

test("a dump is refused rather than dropping the message of a sender that has ended", async () => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-senders-`);
  const child = spawn(
    "unshare",
    ["--net", "sh", "-c", 'ip link set lo up && exec python3 -c "$0"', PROGRAM],
    {
      cwd: "/",
      detached: true,
      stdio: "ignore",
    },
  );
  onTestFinished(() => void child.kill("SIGKILL"));
  const { pid = 0 } = child;
  await expect.poll(() => readText(`/proc/${pid}/status`), { timeout: 30_000 }).toContain("T (stopped)");
  const plan: Plan = {
    imagesDir: folder.path,
    without: ["tracking"],
    entries: [{ kind: "dump", text: "/" }],
  };
  beginPlan(plan);
  const options = "dump --leave-stopped --network-lock skip --manage-cgroups=ignore -o dump.log".split(" ");
  const criu = [findProgram("criu"), ...options, "-t", String(pid), "-D", folder.path];
  const { status } = spawnSync("nsenter", [`--net=/proc/${pid}/ns/net`, ...criu], {
    env: environmentOf(plan),
    timeout: 60_000,
  });
  expect(status).toBe(1);
  expect(readText(`${folder.path}/dump.log`)).toContain("Control messages in queue");
});
