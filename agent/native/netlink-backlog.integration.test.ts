import { spawn } from "node:child_process";
import { once } from "node:events";

import { expect, onTestFinished, test, vi } from "vitest";

import { TestWire } from "../runtime/network/testing/wire.ts";
import { hasUnreadNetlink } from "./netlink-backlog.ts";

test("netlink messages that a program has not read yet are detected", async () => {
  await using wire = await TestWire.make();
  const monitor = spawn("ip", ["netns", "exec", wire.inside, "ip", "monitor", "link"], {
    stdio: ["ignore", "pipe", "ignore"],
  });
  onTestFinished(() => void monitor.kill("SIGKILL"));
  const pid = monitor.pid ?? 0;
  const change = (group: number): Promise<unknown> => wire.ip(wire.inside, [`link set eth0 group ${group}`]);
  // The program is listening once it has reported a change.
  const told = once(monitor.stdout, "data");
  const changing = setInterval(() => void change(1), 100);
  await told;
  clearInterval(changing);
  await vi.waitUntil(() => !hasUnreadNetlink(pid), { timeout: 60_000 });
  monitor.kill("SIGSTOP");
  await change(2);
  expect(hasUnreadNetlink(pid)).toBe(true);
  monitor.kill("SIGCONT");
  await vi.waitUntil(() => !hasUnreadNetlink(pid), { timeout: 60_000 });
});
