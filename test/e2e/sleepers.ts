/** Runs servers that can fall asleep, with clients that are quiet unless they are asked. */

import { existsSync, readdirSync, readFileSync, rmdirSync } from "node:fs";
import { fileURLToPath } from "node:url";

import { LoadClient } from "../demo/client-process.ts";
import { signal } from "../faults/faults.ts";
import { endFrozen } from "../faults/host-faults.ts";
import { hostProcesses, PAGER_PROGRAM } from "../faults/host-view.ts";
import { type ContainerRow, REDIS_COMMAND, type TestCluster, until } from "./cluster.ts";
import { LATE_SEGMENT } from "./workload-program.ts";

const CLIENT = fileURLToPath(new URL("quiet-redis.ts", import.meta.url));
/** A key with this much takes about a kilobyte of redis's memory. */
const VALUE_BYTES = 890;

export class QuietRedis extends LoadClient {
  readonly container: ContainerRow;

  /** Connects from the last host of the cluster. */
  constructor(cluster: TestCluster, container: ContainerRow) {
    super(cluster.scriptArgv(cluster.dev.nodes.at(-1)?.name ?? "", CLIENT, container.address));
    this.container = container;
  }

  /** Starts a redis on n1. */
  static async run(cluster: TestCluster, name: string, ...flags: string[]): Promise<QuietRedis> {
    const command = [...REDIS_COMMAND, "--enable-debug-command", "yes"];
    await cluster.must("run", "--node", "n1", ...flags, name, "redis", "--", ...command);
    return new QuietRedis(cluster, await cluster.container(name));
  }

  async timed(command: string): Promise<{ readonly reply: string; readonly ms: number }> {
    return (await this.ask(command)) as { reply: string; ms: number };
  }

  async say(command: string): Promise<string> {
    return (await this.timed(command)).reply;
  }

  async fill(megabytes: number): Promise<void> {
    await this.say(`debug populate ${megabytes * 1024} key ${VALUE_BYTES}`);
  }
}

export interface Sleeper extends AsyncDisposable {
  readonly container: ContainerRow;
  say(command: string): Promise<string>;
}

/** Starts workload/late-segment.py on n1. Each request is a new connection from the last host. */
export async function runSharer(cluster: TestCluster, name: string, ...flags: string[]): Promise<Sleeper> {
  await cluster.importImages("python");
  await cluster.must("run", "--node", "n1", ...flags, name, "python", "--", "python3", "-c", LATE_SEGMENT);
  const container = await cluster.container(name);
  const ended = new AbortController();
  const say = async (command: string): Promise<string> => {
    const argv = ["bash", "-c", `exec 3<>/dev/tcp/${container.address}/7000; echo ${command} >&3; cat <&3`];
    const signal = AbortSignal.any([ended.signal, AbortSignal.timeout(90_000)]);
    const { stderr, stdout } = await cluster.dev.run(cluster.dev.nodes.at(-1)?.name ?? "", argv, signal);
    return (stdout + stderr).trim();
  };
  await until(`${name} to listen`, async () => (await say("pipe")) === "ok");
  return { container, say, [Symbol.asyncDispose]: async () => ended.abort() };
}

export const sleepFolderOf = (cluster: TestCluster, { id, node }: ContainerRow): string =>
  `${cluster.dev.node(node).dataDir}/containers/${id}/sleep`;

/** Returns the entries of an agent's log about a container that have this message. */
export function loggedOf<Entry>(cluster: TestCluster, { id, node }: ContainerRow, message: string): Entry[] {
  return readFileSync(cluster.dev.node(node).logPath, "utf8")
    .split("\n")
    .filter((line) => line.includes(id) && line.includes(`"msg":"${message}"`))
    .map((line) => JSON.parse(line) as Entry);
}

/** Takes from a container all that a reboot of its host would: processes, mounts, namespaces, cgroups, and the agent. */
export async function reboot(cluster: TestCluster, { id, node }: ContainerRow): Promise<void> {
  const { agentPid, cgroupDirs } = cluster.dev.node(node);
  const agent = await agentPid();
  signal(agent, "SIGSTOP");
  for (const { command, pid } of hostProcesses(cluster, node))
    if (command.includes(PAGER_PROGRAM)) signal(pid, "SIGKILL");
  await endFrozen(cluster, node, id);
  const script = `ip link del gv${id.slice(0, 12)}; ip netns del gwc-${id}
    cut -d ' ' -f 5 /proc/self/mountinfo | grep -F ${id} | sort -r | xargs -r -n 1 umount --lazy`;
  await cluster.dev.run(node, ["sh", "-c", script]);
  await until("its cgroups to be removed", () => {
    for (const folder of cgroupDirs) removeCgroup(`${folder}/godwit/${id}`);
    return true;
  });
  signal(agent, "SIGKILL");
}

function removeCgroup(folder: string): void {
  if (!existsSync(folder)) return;
  for (const entry of readdirSync(folder, { withFileTypes: true }))
    if (entry.isDirectory()) removeCgroup(`${folder}/${entry.name}`);
  rmdirSync(folder);
}
