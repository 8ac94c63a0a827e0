import { pbkdf2 } from "node:crypto";
import { closeSync, readFileSync } from "node:fs";
import { promisify } from "node:util";

import { expect, test } from "vitest";

import { findCollect } from "../stream/garbage.ts";
import { attachProgram, EXIT, loadProgram, set } from "./bpf.ts";

const THREADS = Number(process.env["UV_THREADPOOL_SIZE"] ?? 4);

test("a program is attached although garbage is collected while the call waits for a thread", async () => {
  using opened = new DisposableStack();
  const program = opened.adopt(loadProgram([set(0, 0), EXIT]), closeSync);
  const busy = Array.from({ length: THREADS }, () => promisify(pbkdf2)("", "", 500_000, 32, "sha256"));
  const attached = attachProgram(program, "block_rq_complete");
  // The second collection waits until the first has freed its buffers.
  findCollect()({ type: "major" });
  findCollect()({ type: "major" });
  const [link] = await Promise.all([attached, ...busy]);
  opened.adopt(link, closeSync);
  expect(readFileSync(`/proc/self/fdinfo/${link}`, "utf8")).toContain("block_rq_complete");
});

test("a failure names the tracepoint and the kernel's reason", async () => {
  using opened = new DisposableStack();
  const program = opened.adopt(loadProgram([set(0, 0), EXIT]), closeSync);
  await expect(attachProgram(program, "nowhere")).rejects.toThrow("attaching to nowhere: ENOENT");
});
