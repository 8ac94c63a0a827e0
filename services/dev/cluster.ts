/** A cluster that is up on this machine. Its processes can be paused, killed and started again. */

import { type ChildProcess, spawn, type SpawnOptions } from "node:child_process";
import { join } from "node:path";

import type { CommandResult } from "../../shared/programs/command.ts";
import { isAlive, signalExactly } from "../../shared/linux/process.ts";
import { isListening } from "../../shared/net/socket-probe.ts";
import { GodwitError } from "../../shared/error.ts";
import { scriptWith } from "../../shared/programs/node-arguments.ts";
import { roomIn } from "../../shared/files/disk-room.ts";
import { answers, listNodes, logStuckMs } from "./api.ts";
import { devDown } from "./down.ts";
import { lastWords } from "./launch.ts";
import { CLIENT, type ClusterPlan, planCluster } from "./plan.ts";
import { recordedAgent } from "./namespaces.ts";
import { launchApi, launchNats, relaunchShim, startUplink, UPLINK } from "./processes.ts";
import { canonicalDataDir, clusterGroups, type DevRecord, processLives, readRecord } from "./record.ts";
import { START_TIMEOUT_MS, waitFor } from "./wait.ts";
import { setPlugged } from "./ip.ts";
import { startWire, wiresOf } from "./wires.ts";

const DEATH_TIMEOUT_MS = 10_000;
/** Time without a stored entry after which nats-server counts as stuck, longer than an election of JetStream. */
const STUCK_MS = 10_000;
/** Free space that is needed to restart a stuck nats-server. */
const ROOM_BYTES = 64 * 2 ** 20;

interface DevNode {
  readonly name: string;
  readonly netns: string;
  /** Address on the network between the hosts. */
  readonly underlayAddress: string;
  /** Returns the pid of the host's shim, which startShim changes. */
  readonly shimPid: () => number;
  /** The host's folder in each cgroup hierarchy, as seen from outside the host. */
  readonly cgroupDirs: readonly string[];
  readonly stateDir: string;
  readonly dataDir: string;
  readonly configPath: string;
  readonly logPath: string;
  /** Resolves with the pid of the host's agent, also when the shim is just starting another one. */
  readonly agentPid: () => Promise<number>;
}

export class DevCluster implements AsyncDisposable {
  readonly dataDir: string;
  /**
   * Addresses of all APIs, "unix:/…" with commas between them, as the CLI takes them. gRPC
   * clients take a single one.
   */
  readonly api: string;
  readonly nodes: readonly DevNode[];
  readonly #plan: ClusterPlan;

  private constructor(plan: ClusterPlan, record: DevRecord) {
    this.#plan = plan;
    this.dataDir = plan.dataDir;
    this.api = plan.api;
    const groups = clusterGroups(record);
    this.nodes = plan.nodes.map(({ name, netns, underlayAddress, stateDir, dataDir, configPath }) => ({
      name,
      netns,
      underlayAddress,
      stateDir,
      dataDir,
      shimPid: () => this.#record().processes[name]?.pid ?? 0,
      cgroupDirs: groups.map((group) => join(group, name)),
      configPath,
      logPath: join(plan.logsDir, `${name}.log`),
      agentPid: () => agentPid(name, stateDir),
    }));
  }

  /** Opens the cluster in this folder, whoever has started it. Throws `not-found` when none is up there. */
  static open(path: string): DevCluster {
    const dataDir = canonicalDataDir(path);
    const record = readRecord(dataDir);
    if (record?.state !== "up") {
      throw new GodwitError(
        "not-found",
        `no cluster is up in ${dataDir}; start one with 'godwit dev up --data ${dataDir}'`,
      );
    }
    return new DevCluster(planCluster(dataDir, record.nodeCount, record.schedulerCount), record);
  }

  /** Schedulers with their APIs, in the order of their names. */
  get schedulers(): readonly { readonly name: string; readonly id: string; readonly api: string }[] {
    return this.#plan.schedulers.map(({ id, name, socketPath }) => ({ name, id, api: `unix:${socketPath}` }));
  }
  /** Names of the nats-servers. */
  get servers(): readonly string[] {
    return this.#plan.servers.map(({ name }) => name);
  }

  /** Lists the recorded processes (hosts, "nats", "api") and whether they are alive. */
  processes(): { name: string; pid: number; lives: boolean }[] {
    const record = this.#record();
    return Object.entries(record.processes).map(([name, process]) => ({
      name,
      pid: process.pid,
      lives: processLives(record, process),
    }));
  }

  node(name: string): DevNode {
    const node = this.nodes.find((candidate) => candidate.name === name);
    if (node !== undefined) return node;
    const names = this.nodes.map((known) => known.name).join(", ");
    throw new GodwitError("not-found", `there is no host '${name}'; use ${names}`);
  }

  /**
   * Starts a command inside a host, in its namespaces and its cgroups, or in the network of "client". The child's pid
   * is the command's.
   */
  exec(node: string, argv: readonly string[], options: SpawnOptions = {}): ChildProcess {
    const name = node === CLIENT ? node : this.node(node).name;
    return spawn(
      process.execPath,
      scriptWith(join(import.meta.dirname, "enter.ts"), [this.dataDir, name, ...argv]),
      options,
    );
  }

  /** Runs a command like `exec`, waits for its end, and returns what it wrote. */
  async run(
    node: string,
    argv: readonly string[],
    signal: AbortSignal = AbortSignal.timeout(60_000),
  ): Promise<CommandResult> {
    const child = this.exec(node, argv, { stdio: ["ignore", "pipe", "pipe"], signal, killSignal: "SIGKILL" });
    let stdout = "";
    let stderr = "";
    child.stdout?.setEncoding("utf8").on("data", (text: string) => (stdout += text));
    child.stderr?.setEncoding("utf8").on("data", (text: string) => (stderr += text));
    const code = await new Promise<number>((resolve, reject) => {
      child.once("error", (error) => reject(GodwitError.from(error)));
      child.once("close", (exit) => resolve(exit ?? 128));
    });
    return { code, stdout, stderr };
  }

  /** Kills an API with SIGKILL. `name` is the name of its process, and is not needed when there is only one. */
  async killApi(name = this.#only(this.#plan.schedulers)): Promise<void> {
    await this.#kill(name);
  }

  /** Sends a signal to the process with this name. */
  signal(name: string, signal: "SIGSTOP" | "SIGCONT" | "SIGTERM"): void {
    const recorded = this.#record().processes[name];
    if (recorded === undefined || !signalExactly(recorded.pid, recorded.startTicks, signal))
      throw new GodwitError("not-found", `${name} is not running`);
  }

  /**
   * Makes a machine fall silent without closing a socket, or lets it speak again. The n-th host stands for the machine of
   * the n-th scheduler and nats-server, if there are several of those.
   * @returns the names of the host and of the daemons that were paused or resumed
   */
  async setSilent(node: string, isSilent: boolean): Promise<string[]> {
    const host = this.node(node);
    const at = this.nodes.indexOf(host);
    const control = this.servers.length > 1 ? [this.servers[at], this.schedulers[at]?.name] : [];
    const daemons = this.processes()
      .filter(({ lives, name }) => lives && control.includes(name))
      .map(({ name }) => name);
    await setPlugged(this.#plan, host.name, !isSilent);
    for (const name of daemons) this.signal(name, isSilent ? "SIGSTOP" : "SIGCONT");
    return [host.name, ...daemons];
  }

  /** Starts an API. Resolves when it is ready: a single one leads then, one of several may stand by. */
  async startApi(signal?: AbortSignal, name = this.#only(this.#plan.schedulers)): Promise<void> {
    this.#mustBeDead(name);
    const plan = this.#plan.schedulers.find((one) => one.name === name);
    if (plan === undefined) throw new GodwitError("not-found", `there is no scheduler '${name}'`);
    const launched = launchApi(this.#plan, this.#record(), plan);
    await waitFor(
      async () => {
        if (!launched.lives())
          throw new GodwitError("unavailable", `the API has ended; ${lastWords(launched.log())}`);
        if (this.#plan.schedulers.length === 1) return await listNodes(this.api);
        return (await answers(`unix:${plan.socketPath}`)) ? [] : undefined;
      },
      START_TIMEOUT_MS,
      () => `the API does not answer after ${START_TIMEOUT_MS / 1000} s; ${lastWords(launched.log())}`,
      signal,
    );
  }

  async restartApi(signal?: AbortSignal): Promise<void> {
    await this.killApi();
    await this.startApi(signal);
  }

  /**
   * Kills a nats-server with SIGKILL. `name` is the name of its process, and is not needed
   * when there is only one.
   */
  async killNats(name = this.#only(this.#plan.servers)): Promise<void> {
    await this.#kill(name);
  }

  /** Starts a nats-server. Resolves when it takes connections. */
  async startNats(signal?: AbortSignal, name = this.#only(this.#plan.servers)): Promise<void> {
    this.#mustBeDead(name);
    const plan = this.#plan.servers.find((one) => one.name === name);
    if (plan === undefined) throw new GodwitError("not-found", `there is no nats-server '${name}'`);
    const launched = launchNats(this.#plan, this.#record(), plan);
    await waitFor(
      () => {
        if (launched.isReady()) return true;
        if (!launched.lives())
          throw new GodwitError("unavailable", `nats-server has ended; ${lastWords(launched.log())}`);
        return undefined;
      },
      START_TIMEOUT_MS,
      () => `nats-server is not ready after ${START_TIMEOUT_MS / 1000} s; ${lastWords(launched.log())}`,
      signal,
    );
  }

  /** Kills a host's shim with SIGKILL. The host's agent goes on and keeps the host's namespaces. */
  async killShim(node: string): Promise<void> {
    await this.#kill(this.node(node).name);
  }

  /** Starts a host's shim. Resolves when the host's agent can connect to it. */
  async startShim(node: string, signal?: AbortSignal): Promise<void> {
    const { name, stateDir } = this.node(node);
    this.#mustBeDead(name);
    const plan = this.#plan.nodes.find((candidate) => candidate.name === name);
    if (plan === undefined) throw new GodwitError("internal", `${name} is not planned`);
    const launched = relaunchShim(this.#plan, this.#record(), plan);
    await waitFor(
      async () => {
        if (!launched.lives())
          throw new GodwitError("unavailable", `the shim has ended; ${lastWords(launched.log())}`);
        return (await isListening(join(stateDir, "shim.sock"))) ? true : undefined;
      },
      START_TIMEOUT_MS,
      () => `the shim of ${name} does not answer; ${lastWords(launched.log())}`,
      signal,
    );
  }

  /**
   * Kills nats-servers that answer but store nothing. They do so once their disk was full, even
   * when there is space again. On a full disk they are left alone, because one that starts there
   * may lose what it cannot write.
   */
  async #endStuckNats(): Promise<void> {
    const stuck = await Promise.all(
      this.#plan.schedulers.map(({ socketPath }) => logStuckMs(`unix:${socketPath}`)),
    );
    if (Math.max(...stuck) < STUCK_MS) return;
    const { freeBytes } = roomIn(this.dataDir);
    if (freeBytes < ROOM_BYTES)
      throw new GodwitError(
        "refused",
        `nats-server cannot store anything because the disk with ${this.dataDir} is full: free some space, then run this again`,
      );
    for (const name of this.servers) await this.killNats(name);
  }

  /**
   * Starts everything that has died or no longer stores anything: wires, nats-servers, APIs and hosts' shims, in this
   * order. Containers keep running in the meantime.
   *
   * @returns the names of the processes that were started
   */
  async startDead(signal?: AbortSignal): Promise<string[]> {
    await this.#endStuckNats();
    const dead = this.processes()
      .filter(({ lives }) => !lives)
      .map(({ name }) => name);
    for (const wire of wiresOf(this.#plan, this.#record()))
      if (dead.includes(wire.name)) await startWire(this.#plan, this.#record(), wire, signal);
    for (const name of this.servers) if (dead.includes(name)) await this.startNats(signal, name);
    for (const { name } of this.schedulers) if (dead.includes(name)) await this.startApi(signal, name);
    for (const { name } of this.nodes) if (dead.includes(name)) await this.startShim(name, signal);
    if (dead.includes(UPLINK)) await startUplink(this.#plan, this.#record(), signal);
    return dead;
  }

  /** @returns what was removed */
  down(): Promise<string[]> {
    return devDown(this.dataDir);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.down();
  }

  #record(): DevRecord {
    const record = readRecord(this.dataDir);
    if (record === undefined) throw new GodwitError("not-found", `the cluster in ${this.dataDir} is down`);
    return record;
  }

  #only(processes: readonly { readonly name: string }[]): string {
    const [first, ...others] = processes;
    if (first === undefined || others.length > 0)
      throw new GodwitError(
        "invalid",
        `there are several; choose one of ${processes.map(({ name }) => name).join(", ")}`,
      );
    return first.name;
  }

  #mustBeDead(name: string): void {
    const record = this.#record();
    if (processLives(record, record.processes[name]))
      throw new GodwitError("exists", `${name} is already running`);
  }

  async #kill(name: string): Promise<void> {
    const recorded = this.#record().processes[name];
    if (recorded === undefined) return;
    const { pid, startTicks } = recorded;
    signalExactly(pid, startTicks, "SIGKILL");
    const timeoutS = DEATH_TIMEOUT_MS / 1000;
    await waitFor(
      () => (isAlive(pid, startTicks) ? undefined : true),
      DEATH_TIMEOUT_MS,
      () => `${name} (process ${pid}) is still alive ${timeoutS} s after SIGKILL`,
    );
  }
}

/** Resolves with the pid of the agent that the host's shim has recorded. */
async function agentPid(name: string, stateDir: string): Promise<number> {
  return waitFor(
    () => recordedAgent(stateDir)?.pid,
    START_TIMEOUT_MS,
    () => `no agent is running on ${name}; see the end of its log`,
  );
}
