/** A cluster in which faults are caused, with one container whose every byte and answer is checked. */

import { execFile } from "node:child_process";
import { readFileSync, statSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

import type { ContainerInfo, MigrationInfo } from "../../proto/gen/godwit/v1/api.ts";
import { MigrationMode } from "../../proto/gen/godwit/v1/spec.ts";
import { RedisClient } from "../demo/client-process.ts";
import type { Window } from "../demo/redis-client.ts";
import { IS_ISOLATED, REDIS_COMMAND, redisClientArgv, TestCluster, until } from "../e2e/cluster.ts";
import { VERIFICATION_FAILED } from "../../proto/contract/verification.ts";
import { UNVERIFIED } from "../e2e/cluster-user.ts";
import { leftovers, switches } from "./host-view.ts";
import { FS } from "../e2e/volume-kind.ts";

const run = promisify(execFile);
const fixture = (name: string): string => fileURLToPath(new URL(`fixture/${name}.ts`, import.meta.url));
/** Programs of the cluster that can be stopped and disturbed; see the folder fixture. */
export const FIXTURES = {
  agentMain: fixture("agent"),
  apiMain: fixture(IS_ISOLATED ? "isolating-api" : "api"),
} as const;

/** Shorter than a pause or a partition, but longer than an agent takes to restart. */
export const LEASE_MS = 5_000;
/** Name of the container. */
export const CONTAINER = "cache";
/** File to which redis appends while it moves. It contains every answered request. */
const APPEND_FILE = "appendonlydir/appendonly.aof.1.incr.aof";
const FOLDER = "/var/lib/redis";
const APPENDED_MB = 8;
const KEYS_MB = 6;
const CLIENT_PAUSE_MS = 10;
const SETTLE_MS = 90_000;

export class Laboratory implements AsyncDisposable {
  readonly cluster: TestCluster;
  #megabytes = 0;
  #client: RedisClient | undefined;
  #id = "";
  /** Errors that the present container's client has noticed. */
  #harm = "";
  /** True if a host of the cluster is gone for good. */
  isSpent = false;
  #mayLackAgent = false;
  #agentDeaths = new Map<string, number>();

  readonly #hasVolume: boolean;

  private constructor(cluster: TestCluster, hasVolume: boolean) {
    this.#hasVolume = hasVolume;
    this.cluster = cluster;
  }

  /**
   * @param hasVolume redis keeps its file in a volume
   * @param agent name of the agent's program in the folder fixture
   */
  static async open(hasVolume = false, agent = "agent"): Promise<Laboratory> {
    const programs = { ...FIXTURES, agentMain: fixture(agent) };
    const cluster = await TestCluster.start(3, { leaseMs: LEASE_MS, rehearsals: false, ...programs });
    return new Laboratory(cluster, hasVolume);
  }

  get containerId(): string {
    return this.#id;
  }

  /** Returns the folder in which processes of this node look for the order to stop at a point. */
  holdFolder(side: string): string {
    return side === "scheduler" ? `${this.cluster.dev.dataDir}/api` : this.cluster.dev.node(side).stateDir;
  }

  /**
   * Provides a healthy container on n1 or n2, with its client on n3.
   * @param megabytes Size of the keys. From 48 on, memory is filled on demand after a move.
   */
  async ready(megabytes = KEYS_MB): Promise<{ source: string; target: string }> {
    if (this.#client !== undefined) {
      // A row can end before its killed agent is back, which would then call off the next row's move.
      if (this.#mayLackAgent)
        await until("its agent", () => this.cluster.must("logs", "--tail", "1", CONTAINER));
      this.#mayLackAgent = false;
      const { node } = await this.cluster.info(CONTAINER);
      const isShort = this.#appendedBytes(node) < (megabytes + APPENDED_MB) * 1024 * 1024;
      if (megabytes === this.#megabytes && isShort) return around(node);
      await this.discard();
    }
    this.#megabytes = megabytes;
    await this.cluster.must(
      ...[
        "run",
        "--node",
        "n1",
        "--failover",
        "never",
        "--memory",
        "512m",
        ...(this.#hasVolume ? ["--volume", `${CONTAINER}:${FOLDER}:size=500m${FS}`] : []),
        CONTAINER,
        "redis",
        "--",
        ...REDIS_COMMAND,
      ],
      ...["--dir", FOLDER, "--appendonly", "yes"],
      ...["--auto-aof-rewrite-percentage", "0", "--appendfsync", "no"],
    );
    const files = Number(process.env["GODWIT_FAULT_FILES"] ?? 0);
    if (files > 0) await this.cluster.sh(CONTAINER, `cd ${FOLDER} && seq ${files} | xargs touch`);
    const { id, address } = await this.cluster.info(CONTAINER);
    this.#id = id;
    const argv = redisClientArgv(this.cluster, "n3", address, CLIENT_PAUSE_MS);
    this.#client = new RedisClient(argv);
    await this.#client.fill(this.#megabytes);
    this.#harm = "";
    await this.#look(this.#client);
    return around("n1");
  }

  /** Makes the host fetch the image. Without it, a target starts CRIU only after its first phases. */
  async giveImageTo(node: string): Promise<void> {
    await this.cluster.must("run", "--node", node, "fetcher", "redis", "--", ...REDIS_COMMAND);
    await this.cluster.must("rm", "-f", "fetcher");
  }

  async container(): Promise<ContainerInfo> {
    return await this.cluster.info(CONTAINER);
  }

  /** Removes the container, whatever its state is. */
  async discard(): Promise<void> {
    await this.#client?.[Symbol.asyncDispose]();
    this.#client = undefined;
    await this.cluster.cli(["rm", "-f", CONTAINER]);
    if (this.#hasVolume) await this.cluster.cli(["volume", "rm", CONTAINER]);
  }

  /** Starts a move; resolves with its id. The rows of post-copy are about memory that follows the switch. */
  async startMove(
    target: string,
    mode: MigrationMode = MigrationMode.AUTO,
    bandwidthBytesPerSecond = 0,
    terms: { readonly verify?: boolean } = mode === MigrationMode.POSTCOPY ? UNVERIFIED : {},
  ): Promise<string> {
    return (await this.cluster.startMove(CONTAINER, target, mode, bandwidthBytesPerSecond, terms)).id;
  }

  async migration(id: string): Promise<MigrationInfo | undefined> {
    return await this.cluster.migration(id);
  }

  /** Returns the id of the present container's newest migration. */
  async newestMigration(): Promise<string | undefined> {
    return await this.cluster.newestMigration(this.#id);
  }

  async ended(id: string): Promise<MigrationInfo> {
    const ended = await until(
      `migration ${id} to end`,
      async () => {
        const info = await this.migration(id);
        return ["finished", "aborted", "lost"].includes(info?.state ?? "") ? info : undefined;
      },
      SETTLE_MS,
    );
    // A fault may call a move off, but not this way: without verification, the container would run on with wrong content.
    if (ended.error.includes(VERIFICATION_FAILED)) throw new Error(ended.error);
    return ended;
  }

  /** Returns true if the container's tasks run within that time. */
  async executesOn(node: string, withinMs = 500): Promise<boolean> {
    const before = switches(this.cluster, node, this.#id);
    await delay(withinMs);
    return switches(this.cluster, node, this.#id) > before;
  }

  /**
   * Checks everything that must be true after a move, whatever went wrong in it. There is one copy, which
   * runs on `home`. On its one connection, every answer was right and none was lost. Its keys and its file
   * are right, and nothing of the move is left anywhere.
   */
  async checkUnharmed(home: string, gone: readonly string[] = []): Promise<void> {
    const { cluster } = this;
    const client = this.#client;
    if (client === undefined) throw new Error("there is no container to check");
    await this.#runsOn(home);
    await until("the client to get answers again", async () => {
      const { requests } = await this.#look(client);
      return requests > 0 || this.#harm !== "";
    });
    if (this.#harm !== "") throw new Error(this.#harm);
    await this.#nothingLeft(home, gone);
    await until("a new connection to be accepted", () => this.#acceptsConnection());
    // The file may briefly contain a request that is not answered yet. If it still has one too many after
    // that, it was written twice.
    await until("the file to hold what was answered, once", async () => {
      const before = await this.#look(client);
      const appended = this.#appendedRequests(home);
      const after = await this.#look(client);
      if (this.#harm !== "") return true;
      if (appended < before.counter || appended > after.counter)
        throw new Error(
          `${appended} requests are in the file, ${before.counter} to ${after.counter} were answered`,
        );
      return true;
    });
    if (this.#harm !== "") throw new Error(this.#harm);
    const wrongKeys = await client.wrongKeys();
    if (wrongKeys > 0) throw new Error(`${wrongKeys} keys are not what they were`);
    const row = await cluster.info(CONTAINER);
    if (row.restarts !== 0) throw new Error(`it was started again ${row.restarts} times`);
    if (cluster.runningOn(this.#id).join() !== home) throw new Error("another copy came to life");
  }

  /** A move holds off new connections for a while, which the client's one connection would never notice. */
  async #acceptsConnection(): Promise<boolean> {
    const { address } = await this.container();
    const connect = ["bash", "-c", `exec 3<>/dev/tcp/${address}/6379`];
    await run("ip", ["netns", "exec", this.cluster.dev.node("n3").netns, ...connect], { timeout: 3_000 });
    return true;
  }

  async #runsOn(home: string): Promise<void> {
    await until(
      `one running copy, on ${home}`,
      () => this.cluster.runningOn(this.#id).join() === home,
      SETTLE_MS,
    );
    await until("ps to say that it runs there", async () => {
      const row = await this.cluster.info(CONTAINER);
      return row.state === "running" && row.node === home;
    });
  }

  async #nothingLeft(home: string, gone: readonly string[]): Promise<void> {
    await until(
      "nothing to be left of the move",
      () => {
        const left = this.cluster.dev.nodes
          .filter(({ name }) => !gone.includes(name))
          .flatMap(({ name }) => leftovers(this.cluster, name, this.#id, name === home, this.#hasVolume));
        if (left.length > 0) throw new Error(left.join("; "));
        return true;
      },
      20_000,
    );
  }

  /**
   * Checks the state after a cold move: one copy runs on `home`, and its file has every request that was
   * answered before the stop. Nothing of the move is left anywhere. Then removes the container, because its
   * client's connection is closed.
   */
  async checkStartedAgain(home: string): Promise<void> {
    const { cluster } = this;
    const client = this.#client;
    if (client === undefined) throw new Error("there is no container to check");
    await this.#runsOn(home);
    await until(
      "it to answer",
      async () => (await cluster.sh(CONTAINER, "redis-cli ping")).trim() === "PONG",
    );
    const { counter } = await client.mark();
    const appended = this.#appendedRequests(home);
    if (appended < counter)
      throw new Error(`${appended} requests are in the file, ${counter} were answered before the stop`);
    await this.#nothingLeft(home, []);
    if (cluster.runningOn(this.#id).join() !== home) throw new Error("another copy came to life");
    await this.discard();
  }

  /** Returns what the client has noticed since the last call, and keeps the first error. */
  async #look(client: RedisClient): Promise<Window> {
    const window = await client.mark();
    const { connections, error, lost, wrong } = window;
    if (connections !== 1 || wrong !== 0 || lost !== 0 || error !== "")
      this.#harm ||= `the client saw ${connections} connections, ${wrong} wrong answers, ${lost} lost: ${error}`;
    return window;
  }

  /** Records that an agent was killed on purpose. */
  agentDied(node: string): void {
    this.#mayLackAgent = true;
    this.#agentDeaths.set(node, (this.#agentDeaths.get(node) ?? 0) + 1);
  }

  /**
   * Replaces shims whose agents were killed often. A shim waits longer before each new agent when earlier
   * ones died early; a new shim does not.
   */
  async refreshShims(): Promise<void> {
    for (const [node, deaths] of this.#agentDeaths) {
      if (deaths < 2) continue;
      this.#agentDeaths.delete(node);
      await until("an agent that has found its feet", async () => {
        const stat = statSync(`/proc/${await this.cluster.dev.node(node).agentPid()}`);
        return Date.now() - stat.ctimeMs > 2_000;
      });
      await this.cluster.dev.killShim(node);
      await this.cluster.dev.startShim(node);
    }
  }

  #appendedBytes(node: string): number {
    return statSync(this.#appendFile(node), { throwIfNoEntry: false })?.size ?? 0;
  }

  #appendedRequests(node: string): number {
    return readFileSync(this.#appendFile(node), "latin1").split("\nincr\r").length - 1;
  }

  #appendFile(node: string): string {
    const host = this.cluster.dev.node(node);
    // A volume is mounted only in the host's own mount namespace.
    return this.#hasVolume
      ? `/proc/${host.shimPid()}/root${host.stateDir}/containers/${this.#id}/volume-0/${APPEND_FILE}`
      : `${host.dataDir}/containers/${this.#id}/upper${FOLDER}/${APPEND_FILE}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#client?.[Symbol.asyncDispose]();
    await this.cluster[Symbol.asyncDispose]();
  }
}

const around = (source: string): { source: string; target: string } => ({
  source,
  target: source === "n1" ? "n2" : "n1",
});
