/**
 * Starts a cluster for one test file, and drives it as a user does: with the command line and the public API.
 */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename } from "node:path";
import { fileURLToPath } from "node:url";

import type { CommandResult } from "../../services/cli/testing/run-command.ts";
import { DevCluster, devUp, type DevUpOptions } from "../../services/dev/mod.ts";
import { ClusterUser, type MoveRow } from "./cluster-user.ts";
import { keepLogs } from "../faults/kept-logs.ts";
import { imagePath } from "./image-path.ts";
import { newDataDir } from "./leftovers.ts";
import { harmedIn } from "./logged-harm.ts";
import { poolHasRoom, portraitOf, putIntoPool, takeFromPool, tidy } from "./pool.ts";
import { until as poll } from "../support/until.ts";
import { messageOf } from "../../shared/error.ts";
import { LONG_LEASE_MS } from "../../proto/contract/lease.ts";

export type { ContainerRow, MoveRow } from "./cluster-user.ts";
export { PREFIX } from "./image-path.ts";

const repo = fileURLToPath(new URL("../..", import.meta.url));
export const REDIS_IMAGE = imagePath("redis");
export const REDIS_COMMAND = ["redis-server", "--bind", "0.0.0.0", "--protected-mode", "no", "--save", ""];

/** A benchmark's moves are not verified, and its hosts write to this machine's disk without a loop device in between. */
export const AS_IN_PRODUCTION = { ownFileSystems: false, verifyMoves: false } as const;

/** With GODWIT_ISOLATED=1, the containers of all tests and benchmarks are isolated. */
export const IS_ISOLATED = process.env["GODWIT_ISOLATED"] === "1";

/** An id for tests of owners. It needs more than 16 bits, unless containers have no such ids. */
export const HIGH_ID = IS_ISOLATED ? 65_535 : 70_000;

export class TestCluster extends ClusterUser implements AsyncDisposable {
  readonly dev: DevCluster;
  /** A test adds the names of containers here whose processes share memory that CRIU is known not to share again. */
  readonly mayUnshare = new Set<string>();
  /** The memory of these containers is not checked at all. */
  readonly mayGrow = new Set<string>();
  readonly #reported = new Set<string>();
  /** How a borrowed cluster looked when this file got it. */
  #asBorrowed: Record<string, string> | undefined;

  private constructor(dev: DevCluster) {
    super(dev.api);
    this.dev = dev;
  }

  /**
   * Starts a cluster and imports its images, by default "redis" (redis and busybox). It verifies every move and
   * checkpoint. Tests that measure a time or a budget pass `verifyMoves: false`, and benchmarks `AS_IN_PRODUCTION`.
   */
  static async start(
    nodes = 3,
    {
      verifyMoves = true,
      ...options
    }: { readonly verifyMoves?: boolean } & Pick<
      DevUpOptions,
      | "leaseMs"
      | "lxcfs"
      | "ownFileSystems"
      | "agentMain"
      | "apiMain"
      | "apiSettings"
      | "agentSettings"
      | "clientDistance"
      | "hostDistance"
      | "cpuMillis"
      | "memoryBytes"
      | "diskBytesPerSecond"
      | "rehearsals"
      | "schedulers"
      | "uplink"
    > & { readonly images?: Readonly<Record<string, string>> } = {},
  ): Promise<TestCluster> {
    const agentSettings = {
      takesAllCrowds: process.env["GODWIT_CROWDS"] === "all",
      ...options.agentSettings,
    };
    const dev = await devUp({
      nodes,
      dataDir: newDataDir(),
      announce: false,
      ownFileSystems: true,
      // Several clusters share two cores, and tests pause daemons for seconds.
      leaseMs: LONG_LEASE_MS,
      ...(IS_ISOLATED ? { apiMain: `${repo}test/e2e/isolating-api.ts` } : {}),
      ...options,
      agentSettings,
    });
    const cluster = new TestCluster(dev);
    try {
      for (const [name, path] of Object.entries(options.images ?? { redis: REDIS_IMAGE }))
        await cluster.must("image", "import", name, path);
      if (verifyMoves) await cluster.must("verify-moves", "on");
    } catch (error) {
      await cluster[Symbol.asyncDispose]();
      throw error;
    }
    return cluster;
  }

  /**
   * Returns an empty cluster of three hosts with redis and these images, which an earlier file may have used (pool.ts).
   * Tests that need other settings, or leave its hosts changed, start their own.
   */
  static async borrow(...images: string[]): Promise<TestCluster> {
    const waiting = takeFromPool();
    await using stack = new AsyncDisposableStack();
    const cluster = stack.use(
      waiting === undefined ? await TestCluster.start() : new TestCluster(DevCluster.open(waiting)),
    );
    for (const line of harmedIn(cluster)) cluster.#reported.add(line);
    await cluster.importImages("redis", ...images);
    cluster.#asBorrowed = await portraitOf(cluster);
    stack.move();
    return cluster;
  }

  /** Waits until all hosts are ready, and removes what an earlier test of this file has left. */
  async reset(): Promise<void> {
    await until("all hosts to be ready", async () => {
      const nodes = await this.nodes();
      for (const { name, schedulable } of nodes) if (!schedulable) await this.must("node", "uncordon", name);
      const away = nodes.find(({ state }) => state !== "ready");
      if (away !== undefined) throw new Error(`${away.name} is ${away.state}`);
      return true;
    });
    await tidy(this);
  }

  /** Imports images that set-up has built, unless the cluster has them. */
  async importImages(...names: string[]): Promise<void> {
    const present = (await this.json<{ name: string }[]>("image", "ls")).map(({ name }) => name);
    for (const name of new Set(names).difference(new Set(present)))
      await this.must("image", "import", name, imagePath(name));
  }

  /** Returns the program and arguments that run a script of the tests inside a host, or in "client". */
  scriptArgv(node: string, script: string, ...args: string[]): string[] {
    const enter = [process.execPath, `${repo}services/dev/enter.ts`, this.dev.dataDir, node];
    return [...enter, process.execPath, script, ...args];
  }

  /** Returns the pids, in this pid namespace, of all processes in the container's cgroup on that node. */
  processesOn(node: string, containerId: string): number[] {
    for (const folder of this.dev.node(node).cgroupDirs) {
      if (!folder.includes("/freezer/") && !folder.startsWith("/sys/fs/cgroup/godwit")) continue;
      try {
        const text = readFileSync(`${folder}/godwit/${containerId}/cgroup.procs`, "utf8");
        return text.split("\n").filter(Boolean).map(Number);
      } catch {
        return [];
      }
    }
    throw new Error(`no freezer cgroup is known of ${node}`);
  }

  /** Returns the nodes on which the container has processes that are not frozen. */
  runningOn(containerId: string): string[] {
    return this.dev.nodes
      .filter(
        ({ name }) => this.processesOn(name, containerId).length > 0 && !this.#isFrozen(name, containerId),
      )
      .map(({ name }) => name);
  }

  #isFrozen(node: string, containerId: string): boolean {
    return this.dev.node(node).cgroupDirs.some((folder) => {
      const group = `${folder}/godwit/${containerId}`;
      return (
        readOr(`${group}/freezer.state`, "").trim() === "FROZEN" ||
        /^frozen 1$/m.test(readOr(`${group}/cgroup.events`, ""))
      );
    });
  }

  /** Returns true if the host still has a folder of the container. */
  isKnownOn(node: string, containerId: string): boolean {
    const { stateDir, dataDir } = this.dev.node(node);
    return [`${stateDir}/containers/${containerId}`, `${dataDir}/containers/${containerId}`].some(
      (path) => statSync(path, { throwIfNoEntry: false }) !== undefined,
    );
  }

  /** Kills a host's agent, and resolves when the next one has reported. That report calls off any move begun before it. */
  async restartAgent(name: string): Promise<void> {
    // The same shim would wait twice as long each time.
    await this.dev.killShim(name);
    await this.dev.startShim(name);
    const { agentPid, logPath } = this.dev.node(name);
    const earlier = statSync(logPath).size;
    process.kill(await agentPid(), "SIGKILL");
    await until("a report of another agent", () =>
      /"the agent is up".*"the scheduler accepts reports"/s.test(
        readFileSync(logPath).toString("utf8", earlier),
      ),
    );
  }

  /** Returns how many threads, siblings and connections the source has taken aside, if any. */
  crowdOf({ from, id }: MoveRow): Record<string, number> | undefined {
    const line = readFileSync(this.dev.node(from).logPath, "utf8")
      .split("\n")
      .findLast((one) => one.includes(id) && one.includes("took the crowd aside"));
    return line === undefined ? undefined : (JSON.parse(line) as Record<string, number>);
  }

  /** Lists the folders of the host's volumes, replicas and kept copies of volumes. */
  volumeFoldersOn(node: string): string[] {
    return readdirSync(`${this.dev.node(node).dataDir}/volumes`);
  }

  /** Throws if a restore since the last call has left a container with more memory than it had, or in another state. */
  checkRestores(): void {
    const harmed = harmedIn(this).filter((line) => !this.#reported.has(line));
    for (const line of harmed) this.#reported.add(line);
    if (harmed.length > 0) throw new Error(`a restore has harmed a container:\n${harmed.join("\n")}`);
  }

  async #makeFitForPool(): Promise<boolean> {
    const before = this.#asBorrowed;
    if (before === undefined || !poolHasRoom()) return false;
    await tidy(this);
    const now = await portraitOf(this);
    const changed = Object.keys(now).filter((part) => now[part] !== before[part]);
    if (changed.length > 0)
      process.stdout.write(`this cluster is not used again: see ${changed.join(", ")}\n`);
    return changed.length === 0;
  }

  /** A command that hangs says nothing, and may not hang again, so the cluster's logs are kept. */
  override async cli(args: readonly string[], input?: string): Promise<CommandResult> {
    try {
      return await super.cli(args, input);
    } catch (cause) {
      throw this.#withLogs(cause);
    }
  }

  /** Keeps the logs too if a command fails and leaves its reason to them. */
  override async must(...args: string[]): Promise<string> {
    try {
      return await super.must(...args);
    } catch (cause) {
      if (!messageOf(cause).includes("log has the details")) throw cause;
      throw this.#withLogs(cause);
    }
  }

  #withLogs(cause: unknown): Error {
    const logs = keepLogs(this, basename(this.dev.dataDir));
    return new Error(`${messageOf(cause)}; the cluster's logs are in ${logs}`, { cause });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    let isFit = false;
    try {
      if (process.env["GODWIT_KEEP_LOGS"] === "1") keepLogs(this, basename(this.dev.dataDir));
      this.checkRestores();
      isFit = await this.#makeFitForPool();
    } finally {
      this.close();
      if (isFit) putIntoPool(this.dev.dataDir);
      else await this.dev.down();
    }
  }
}

/** Reads a file that may disappear meanwhile, as files of cgroups do. */
function readOr(path: string, absent: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return absent;
  }
}

/** Waits for a condition of a cluster. Each look may start a command, and one that fails counts as not yet. */
export function until<T>(
  what: string,
  look: () => Promise<T | undefined | false> | T | undefined | false,
  timeoutMs = 90_000,
): Promise<T> {
  let why = "";
  let lookMs = 0;
  const tolerant = async (): Promise<T | undefined | false> => {
    const beganMs = performance.now();
    try {
      return await look();
    } catch (error) {
      why = ` (last: ${messageOf(error)})`;
      return false;
    } finally {
      lookMs = performance.now() - beganMs;
    }
  };
  return poll(
    () => `${what}${why}`,
    tolerant,
    timeoutMs,
    // A look that runs a command would otherwise take the CPU time of what it waits for.
    (looks) => Math.min(50 + looks * 10, 250) + Math.min(2 * lookMs, 750),
  );
}

/**
 * Returns the arguments that run the demo's redis client in a host of the cluster.
 * @param pauseMs Time between two requests. Without any, the client and redis take a whole core.
 */
export const redisClientArgv = (
  cluster: TestCluster,
  node: string,
  address: string,
  pauseMs = 15,
): string[] => cluster.scriptArgv(node, `${repo}test/demo/redis-client.ts`, address, String(pauseMs));
