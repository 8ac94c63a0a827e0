/** Runs a redis that can fall asleep, with a client that is quiet unless it is asked. */

import { existsSync, readdirSync, readFileSync, rmdirSync } from "node:fs";
import { fileURLToPath } from "node:url";

import { LoadClient } from "../demo/client-process.ts";
import { signal } from "../faults/faults.ts";
import { endFrozen } from "../faults/host-faults.ts";
import { hostProcesses, PAGER_PROGRAM } from "../faults/host-view.ts";
import { type ContainerRow, REDIS_COMMAND, type TestCluster, until } from "./cluster.ts";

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
