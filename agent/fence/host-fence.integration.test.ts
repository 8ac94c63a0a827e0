import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

import { expect, test } from "vitest";

import { findOwnProgram } from "../../shared/programs/installed.ts";
import { bootTimeNs } from "../native/clocks.ts";
import { HostFence } from "./host-fence.ts";
import { until } from "../../test/support/until.ts";

const program = findOwnProgram("fence");
/** A moment by the fence's clock, in so many milliseconds from now. */
const inMs = (ms: number): bigint => bootTimeNs() + BigInt(ms) * 1_000_000n;

/** A host whose freezer is a plain file: it reads back what was written to it. */
class Site implements Disposable {
  readonly dir = mkdtempSync(join(tmpdir(), "gw-fence-"));
  readonly #file = join(this.dir, "freezer");
  readonly #pids = new Set<number>();

  constructor() {
    writeFileSync(this.#file, "THAWED");
  }

  async agent(): Promise<HostFence> {
    if (program === undefined) throw new Error("godwit-fence is missing: run deploy/setup.sh");
    const fence = await HostFence.open({
      program,
      socketPath: join(this.dir, "fence.sock"),
      freezer: {
        control: this.#file,
        frozen: "FROZEN",
        thawed: "THAWED",
        confirm: this.#file,
        confirmed: "FROZEN",
      },
      link: "gw-none",
      hasContainers: () => true,
      logger: { info: () => undefined, warn: () => undefined, error: () => undefined },
      changed: () => undefined,
    });
    this.#pids.add(this.pid());
    return fence;
  }
  /** Pid of the running fence, which holds the lock; 0 if there is none. */
  pid(): number {
    const inode = statSync(join(this.dir, "fence.sock.lock"), { throwIfNoEntry: false })?.ino;
    const line = readFileSync("/proc/locks", "utf8")
      .split("\n")
      .find((one) => one.includes("FLOCK") && one.includes(`:${inode ?? "none"} `));
    return Number(/WRITE (\d+)/.exec(line ?? "")?.[1] ?? 0);
  }
  get isFrozen(): boolean {
    return readFileSync(this.#file, "utf8") === "FROZEN";
  }
  signal(signal: NodeJS.Signals): void {
    process.kill(this.pid(), signal);
  }

  [Symbol.dispose](): void {
    this.#pids.add(this.pid());
    for (const pid of this.#pids) {
      try {
        if (pid > 0) process.kill(pid, "SIGKILL");
      } catch {
        // The test has ended it already.
      }
    }
    rmSync(this.dir, { recursive: true, force: true });
  }
}

test("an armed fence closes at its deadline even without an agent, and opens only for a later deadline", async () => {
  using site = new Site();
  using agent = await site.agent();
  expect(agent.armedMs).toBeUndefined();
  await agent.extend(inMs(60_000), 60_000);
  expect([agent.armedMs, agent.isClosed, agent.fault]).toEqual([60_000, false, ""]);
  await agent.extend(inMs(250), 250);
  agent[Symbol.dispose]();
  await until("the fence to close without an agent", () => site.isFrozen);

  using next = await site.agent();
  expect(next.isClosed).toBe(true);
  // This lease has ended already, as that of a report sent long ago.
  await next.extend(inMs(-5_000), 5_000);
  expect(await next.lift()).toBe(false);
  expect(site.isFrozen).toBe(true);
  await next.extend(inMs(60_000), 60_000);
  expect(site.isFrozen).toBe(true);
  expect(await next.lift()).toBe(true);
  expect([site.isFrozen, next.isClosed]).toEqual([false, false]);
});

test("an agent freezes containers itself if its fence is stopped, and the fence then leaves them frozen", async () => {
  using site = new Site();
  using agent = await site.agent();
  await agent.extend(inMs(400), 400);
  site.signal("SIGSTOP");
  await until("the agent to freeze by itself", () => site.isFrozen);
  expect(agent.isClosed).toBe(true);
  site.signal("SIGCONT");
  await agent.extend(inMs(60_000), 60_000);
  expect(site.isFrozen).toBe(true);
  expect(await agent.lift()).toBe(true);
  expect(site.isFrozen).toBe(false);
});

test("a killed fence is replaced by one with the same deadline, which stays closed if the first one was", async () => {
  using site = new Site();
  using agent = await site.agent();
  await agent.extend(inMs(60_000), 60_000);
  const first = site.pid();
  site.signal("SIGKILL");
  await until("another fence", () => site.pid() !== first && site.pid() > 0);
  await until("the agent to have armed it", () => agent.armedMs === 60_000);
  // This is longer than a fence without a deadline stays open.
  await delay(800);
  expect(site.isFrozen).toBe(false);

  await agent.extend(inMs(100), 100);
  await until("the fence to close", () => site.isFrozen && agent.isClosed);
  const second = site.pid();
  site.signal("SIGKILL");
  await until("a third fence", () => site.pid() !== second && site.pid() > 0);
  await until("an answer", () => agent.isClosed);
  expect(site.isFrozen).toBe(true);
});

test("a fence that gets no deadline closes soon, and one that is told that there is no lease stays open", async () => {
  using site = new Site();
  const agent = await site.agent();
  agent[Symbol.dispose]();
  await until("the fence to close", () => site.isFrozen);
  using next = await site.agent();
  await next.extend(inMs(0), 0);
  expect(await next.lift()).toBe(true);
  expect([next.armedMs, site.isFrozen]).toEqual([0, false]);
});
