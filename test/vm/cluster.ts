/** A cluster of virtual machines for one test file: hosts that share nothing but a network link. */

import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

import { API_SOCKET } from "../../services/client/address.ts";
import { REDIS_IMAGE, until } from "../e2e/cluster.ts";
import { ClusterUser } from "../e2e/cluster-user.ts";
import { compileAsInstalled, COMPILED, REPOSITORY, useCompiledCode } from "./compiled-code.ts";
import { install } from "./installation.ts";
import { type MachineOptions, SLOW_CLOCK, VirtualMachine } from "./machine.ts";

const here = fileURLToPath(new URL("./", import.meta.url));
const APP = "/opt/godwit/app";
/** Folder in which godwit-containers.service keeps the containers' cgroups on a host with cgroup v2. */
export const CONTAINERS = "/sys/fs/cgroup/system.slice/godwit-containers.service/godwit";
const COMMAND_TIMEOUT_MS = 900_000;
const READY_TIMEOUT_MS = 900_000;

type Wanted = Omit<MachineOptions, "address" | "links" | "runDir">;

export class VmCluster extends ClusterUser implements AsyncDisposable {
  readonly machines: readonly VirtualMachine[];
  readonly #stack: AsyncDisposableStack;

  private constructor(target: string, machines: readonly VirtualMachine[], stack: AsyncDisposableStack) {
    // The command runs on this machine, and its deadlines must pass as slowly as the time of the others.
    super(target, COMMAND_TIMEOUT_MS, SLOW_CLOCK);
    this.machines = machines;
    this.#stack = stack;
  }

  /**
   * Boots the machines and installs Godwit on them. Resolves when all nodes are ready and "redis" is
   * imported.
   */
  static async start(wanted: readonly Omit<Wanted, "clock">[]): Promise<VmCluster> {
    await using stack = new AsyncDisposableStack();
    compileAsInstalled(REPOSITORY);
    const slow = wanted.map((one) => ({ ...one, clock: "slow" as const }));
    const { machines, runDir } = await bootMachines(slow, stack, ["--checkout", COMPILED]);
    await Promise.all(machines.map((one) => useCompiledCode(one, "/opt/godwit/compiled")));
    await install(machines, runDir);
    const socket = `${runDir}/api.sock`;
    const cluster = new VmCluster(`unix:${socket}`, machines, stack.move());
    try {
      await cluster.machine(wanted[0]?.name ?? "").forward(socket, API_SOCKET);
      await until("all nodes to be ready", () => cluster.#allReady(), READY_TIMEOUT_MS);
      // While its agent starts, an emulated machine may miss the command's keepalives.
      await until("the image", () => cluster.must("image", "import", "redis", REDIS_IMAGE), READY_TIMEOUT_MS);
      // Start a container on each machine beforehand, because the first one has to unpack the image. That
      // takes longer than a move waits for its target.
      for (const { name } of wanted) {
        await cluster.must("run", "--node", name, `first-${name}`, "redis", "--", "sleep", "100000");
        await cluster.must("rm", "-f", `first-${name}`);
      }
    } catch (error) {
      const logs = await journalsOf(machines);
      await cluster[Symbol.asyncDispose]();
      throw new Error(`the cluster does not start: ${String(error)}\n${logs}`, { cause: error });
    }
    return cluster;
  }

  async #allReady(): Promise<boolean> {
    const nodes = await this.json<{ name: string; state: string }[]>("node", "ls");
    return this.machines.every(({ name }) =>
      nodes.some((node) => node.name === name && node.state === "ready"),
    );
  }

  machine(name: string): VirtualMachine {
    const found = this.machines.find((machine) => machine.name === name);
    if (found === undefined) throw new Error(`there is no machine ${name}`);
    return found;
  }

  /** Returns the machines on which the container has processes that are not frozen. */
  async runningOn(containerId: string): Promise<string[]> {
    const group = `${CONTAINERS}/${containerId}`;
    const script = `if [ -s ${group}/cgroup.procs ] || grep -qs 'populated 1' ${group}/cgroup.events; then grep -q 'frozen 1' ${group}/cgroup.events || echo yes; fi`;
    const answers = await Promise.all(this.machines.map((machine) => machine.sh(script)));
    return this.machines.filter((_, index) => answers[index]?.trim() === "yes").map(({ name }) => name);
  }

  /** Returns the folders, cgroups, mounts and network devices of the container that a host still has. */
  async leftOn(name: string, containerId: string): Promise<string> {
    const script = [
      `ls -d /var/lib/godwit/{state,data}/containers/${containerId} ${CONTAINERS}/${containerId} 2>/dev/null`,
      `grep -o '[^ ]*${containerId}[^ ]*' /proc/self/mountinfo`,
      `ls /run/netns 2>/dev/null | grep ${containerId.slice(0, 8)}`,
      "true",
    ].join("; ");
    return (await this.machine(name).sh(`bash -c "${script.replaceAll('"', '\\"')}"`)).trim();
  }

  async cgroupFile(name: string, containerId: string, file: string): Promise<string> {
    return (await this.machine(name).sh(`cat ${CONTAINERS}/${containerId}/${file}`)).trim();
  }

  async agentPid(name: string): Promise<number> {
    const text = await this.machine(name).sh("cat /var/lib/godwit/state/agent.json");
    return (JSON.parse(text) as { pid: number }).pid;
  }

  /** Returns program and arguments of the demo's redis client, to run on that host. */
  redisClientArgv(name: string, address: string): string[] {
    return this.machine(name).argv(
      `exec ${APP}/node_modules/.bin/node ${APP}/test/demo/redis-client.ts ${address}`,
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.close();
    await this.#stack.disposeAsync();
  }
}

/** Returns the last log lines of Godwit's units on each machine, for the message of a failure. */
export async function journalsOf(machines: readonly VirtualMachine[]): Promise<string> {
  const script = "journalctl --no-pager -n 40 -o cat -u nats-server -u 'godwit-*'";
  const said = machines.map(
    async (machine) => `--- ${machine.name}\n${await machine.sh(script).catch(String)}`,
  );
  return (await Promise.all(said)).join("\n");
}

/**
 * Boots machines that are linked to each other. Disposing of the stack removes them and all their files.
 * @param files what app-disk.sh puts on their second disk
 */
export async function bootMachines(
  wanted: readonly Wanted[],
  stack: AsyncDisposableStack,
  files: readonly string[] = [],
): Promise<{ machines: VirtualMachine[]; runDir: string }> {
  const runDir = await mkdtemp(`${tmpdir()}/godwit-vm-`);
  stack.defer(() => rm(runDir, { recursive: true, force: true }));
  const execute = promisify(execFile);
  await execute("ssh-keygen", ["-q", "-t", "ed25519", "-N", "", "-f", `${runDir}/key`]);
  await execute(`${here}app-disk.sh`, [`${runDir}/app.img`, `${runDir}/key.pub`, ...files], {
    timeout: 300_000,
  });
  const booting: Promise<VirtualMachine>[] = [];
  const cables = wanted.slice(1).map(({ name }) => `${runDir}/${name}.link`);
  for (const [index, machine] of wanted.entries()) {
    const links = { serves: index === 0, paths: index === 0 ? cables : cables.slice(index - 1, index) };
    if (index > 0) await until("the link between the machines", () => cables.every(existsSync));
    booting.push(VirtualMachine.boot({ ...machine, address: `10.9.0.${index + 1}`, links, runDir }));
  }
  const settled = await Promise.allSettled(booting);
  const machines = settled.flatMap((one) => (one.status === "fulfilled" ? [one.value] : []));
  for (const machine of machines) stack.use(machine);
  for (const one of settled) if (one.status === "rejected") throw one.reason;
  return { machines, runDir };
}
