/**
 * Starts a cluster for one test file, and drives it as a user does: with the command line and the public API.
 */

import { readdirSync, readFileSync, statSync } from "node:fs";
import { fileURLToPath } from "node:url";

import { type DevCluster, devUp, type DevUpOptions } from "../../services/dev/mod.ts";
import { ClusterUser, type MoveRow } from "./cluster-user.ts";
import { until as poll } from "../support/until.ts";
import { messageOf } from "../../shared/error.ts";

export type { ContainerRow, MoveRow } from "./cluster-user.ts";

const repo = fileURLToPath(new URL("../..", import.meta.url));
export const PREFIX = process.env["GODWIT_PREFIX"] ?? "/opt/godwit";
export const REDIS_IMAGE = `${PREFIX}/images/redis.tar`;
export const REDIS_COMMAND = ["redis-server", "--bind", "0.0.0.0", "--protected-mode", "no", "--save", ""];

export class TestCluster extends ClusterUser implements AsyncDisposable {
  readonly dev: DevCluster;

  private constructor(dev: DevCluster) {
    super(dev.api);
    this.dev = dev;
  }

  /**
   * Starts a cluster and imports its images, by default "redis" (redis and busybox). It verifies every move and
   * checkpoint. Benchmarks, and tests that measure a time or a budget, pass `verifyMoves: false`.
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
      | "agentMain"
      | "apiMain"
      | "apiSettings"
      | "agentSettings"
      | "cpuMillis"
      | "memoryBytes"
      | "diskBytesPerSecond"
      | "rehearsals"
      | "schedulers"
      | "uplink"
    > & { readonly images?: Readonly<Record<string, string>> } = {},
  ): Promise<TestCluster> {
    const dataDir = `/var/lib/godwit-test-${process.pid}-${Math.random().toString(36).slice(2, 8)}`;
    const agentSettings = {
      takesAllCrowds: process.env["GODWIT_CROWDS"] === "all",
      ...options.agentSettings,
    };
    const dev = await devUp({ nodes, dataDir, announce: false, ...options, agentSettings });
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

  /** Returns the program and arguments that run a script of the tests inside a host. */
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

  /** Kills a host's agent, and resolves when the shim has started another. */
  async restartAgent(name: string): Promise<void> {
    // The same shim would wait twice as long each time.
    await this.dev.killShim(name);
    await this.dev.startShim(name);
    const node = this.dev.node(name);
    const pid = await node.agentPid();
    process.kill(pid, "SIGKILL");
    await until("another agent", async () => (await node.agentPid()) !== pid);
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

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
    await this.dev.down();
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
  const tolerant = async (): Promise<T | undefined | false> => {
    try {
      return await look();
    } catch (error) {
      why = ` (last: ${messageOf(error)})`;
      return false;
    }
  };
  return poll(
    () => `${what}${why}`,
    tolerant,
    timeoutMs,
    (looks) => Math.min(50 + looks * 10, 250),
  );
}

/**
 * Returns the arguments that run the demo's redis client in a host of the cluster.
 * @param pauseMs Time between two requests. Without any, the client and redis take a whole core.
 */
export const redisClientArgv = (cluster: TestCluster, node: string, address: string, pauseMs = 5): string[] =>
  cluster.scriptArgv(node, `${repo}test/demo/redis-client.ts`, address, String(pauseMs));
