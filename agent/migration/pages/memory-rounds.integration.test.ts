import { spawn } from "node:child_process";
import { once } from "node:events";
import { readFileSync } from "node:fs";

import { pino } from "pino";
import { expect, test } from "vitest";

import { senderInto } from "../../stream/testing/kept-sender.ts";
import { WriteTracker } from "../../memory/tracking/write-tracker.ts";
import { writeMemory } from "../../native/write-memory.ts";
import { MemoryRounds } from "./memory-rounds.ts";

/** Starts a process with this much private memory, and waits until it is allocated. */
async function withMemory(bytes: number): Promise<{ pid: number } & Disposable> {
  const program = `const held = Buffer.alloc(${bytes}, 1); console.log(held.length); setInterval(() => held, 1e6)`;
  const child = spawn(process.execPath, ["-e", program], { stdio: ["ignore", "pipe", "inherit"] });
  await once(child.stdout, "data");
  return { pid: child.pid ?? 0, [Symbol.dispose]: () => child.kill("SIGKILL") };
}

test("a process with much memory that began after the last round counts as missed", async () => {
  const { signal } = new AbortController();
  using tracker = new WriteTracker({ kind: "compare", reason: "for this test" }, pino({ level: "silent" }));
  const rounds = new MemoryRounds({ sender: senderInto(), tracker, held: undefined, recording: undefined });
  using early = await withMemory(20e6);
  expect(rounds.hasMissed([early.pid])).toBe(false);
  const round = await rounds.copyRunning([early.pid], signal);
  expect(round.changedPages).toBeGreaterThan(4_000);
  expect(rounds.hasMissed([early.pid])).toBe(false);
  using late = await withMemory(20e6);
  expect(rounds.hasMissed([early.pid, late.pid])).toBe(true);
  const second = await rounds.copyRunning([early.pid, late.pid], signal);
  expect(round.forkedPages).toBe(0);
  expect(second.forkedPages).toBeGreaterThan(4_000);
  expect(rounds.hasMissed([early.pid, late.pid])).toBe(false);
  // A process that has ended has no memory.
  expect(rounds.hasMissed([2 ** 22])).toBe(false);
});

test("a round skips a process until it has run again", async () => {
  const { signal } = new AbortController();
  using tracker = new WriteTracker({ kind: "compare", reason: "for this test" }, pino({ level: "silent" }));
  const rounds = new MemoryRounds({ sender: senderInto(), tracker, held: undefined, recording: undefined });
  const child = spawn("cat", { stdio: ["pipe", "pipe", "inherit"] });
  using _end = { [Symbol.dispose]: () => child.kill("SIGKILL") };
  const pid = child.pid ?? 0;
  const echo = async (): Promise<void> => {
    child.stdin.write("a line");
    await once(child.stdout, "data");
    await expect.poll(() => readFileSync(`/proc/${pid}/syscall`, "utf8")).not.toMatch("running");
  };
  await echo();
  const first = await rounds.copyRunning([pid], signal);
  // The lowest page of the stack is unused, so writing to it makes a new page.
  const stack = /^(\w+)-.*\[stack\]$/m.exec(readFileSync(`/proc/${pid}/maps`, "utf8"))?.[1] ?? "";
  expect(await writeMemory(pid, parseInt(stack, 16), Buffer.from("from outside"))).toBe(true);
  const { comparedPages, pages } = first;
  const skipping = await rounds.copyRunning([pid], signal);
  expect(skipping).toMatchObject({ changedPages: 0, skippedPages: pages, comparedPages, pages });
  await echo();
  expect((await rounds.copyRunning([pid], signal)).pages).toBe(pages + 1);
});
