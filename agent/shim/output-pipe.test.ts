import { execFileSync, spawn } from "node:child_process";
import { closeSync, constants, mkdtempSync, openSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";

import { TokenBucket } from "../stream/token-bucket.ts";
import { OutputPipe } from "./output-pipe.ts";

/** Returns once the kernel has counted at least 10 µs of CPU time for it. */
const useCpu = (): void => {
  const before = process.threadCpuUsage();
  for (;;) {
    const { system, user } = process.threadCpuUsage(before);
    if (system + user >= 10) return;
  }
};

test("reading pauses if a container writes too much, and drain still reads what is in the pipe", async () => {
  const folder = mkdtempSync(join(tmpdir(), "godwit-pipe-"));
  const path = join(folder, "output");
  execFileSync("mkfifo", [path]);
  // Without any writer the pipe would be at its end.
  const held = openSync(path, constants.O_RDWR);
  const writer = spawn("sh", ["-c", `yes '' > ${path}`], { detached: true, stdio: "ignore" });
  try {
    let bytes = 0;
    const take = (chunk: Buffer): void => {
      // The kernel may update the CPU time only every few milliseconds. The first chunk works until it has,
      // so that it alone uses up the budget.
      if (bytes === 0) useCpu();
      bytes += chunk.length;
    };
    // A budget of one microsecond, which grows by one each second. With slower growth, the pause after a few
    // milliseconds of work would be longer than the longest timer of Node (25 days), which then fires at once.
    using pipe = new OutputPipe(path, take, () => undefined, new TokenBucket(1, 1));
    await expect.poll(() => bytes).toBeGreaterThan(0);
    const first = bytes;
    await delay(200);
    expect(bytes).toBe(first);
    pipe.drain();
    expect(bytes).toBeGreaterThan(first);
    expect(bytes - first, "a pipe holds 64 KiB").toBeLessThan(128 * 1024);
  } finally {
    if (writer.pid !== undefined) process.kill(-writer.pid, "SIGKILL");
    closeSync(held);
    rmSync(folder, { recursive: true });
  }
});
