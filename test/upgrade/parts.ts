/**
 * Stops single processes of a `godwit dev` cluster like systemd, and starts them from another source tree.
 */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { isAlive, signalExactly } from "../../shared/linux/process.ts";
import {
  daemonEnvironment,
  lastWords,
  launch,
  type Launched,
  type LaunchOrder,
} from "../../services/dev/launch.ts";
import type { DevCluster } from "../../services/dev/mod.ts";
import { ownGroups } from "../../services/dev/namespaces.ts";
import { NATS_READY } from "../../services/dev/nats.ts";
import { planCluster } from "../../services/dev/plan.ts";
import { CONTROL_GROUP } from "../../services/dev/processes.ts";
import { clusterGroups, readRecord, type DevRecord } from "../../services/dev/record.ts";
import { findProgram } from "../../shared/programs/installed.ts";
import { until } from "../e2e/cluster.ts";

const STOP_MS = 60_000;
const START_MS = 120_000;
/** The same flags as in deploy/systemd/godwit-agent.service. */
const SHIM_FLAGS = ["--max-old-space-size=32", "--max-semi-space-size=1"];

/** Message of a scheduler that finds entries written by a later version. */
const NEWER_LOG = "does not know: run the version that wrote it";

type Order = Pick<LaunchOrder, "argv" | "groups" | "place"> & Partial<LaunchOrder>;

export class Parts {
  readonly #dev: DevCluster;

  constructor(dev: DevCluster) {
    this.#dev = dev;
  }

  async restartNats(name: string): Promise<void> {
    await this.#stop(name);
    const config = join(this.#dev.dataDir, `${name}.conf`);
    await this.#start(name, this.#control([findProgram("nats-server"), "--config", config]), NATS_READY);
  }

  /** Restarts a scheduler from this source tree. */
  async restartApi(name: string, tree: string): Promise<void> {
    await this.#stop(name);
    await this.#start(name, this.#api(name, tree), "the API listens");
  }

  /**
   * Restarts a scheduler that may refuse the cluster's log. Returns its reason, or undefined if it accepts
   * the log.
   */
  async tryApi(name: string, tree: string, answers: () => Promise<boolean>): Promise<string | undefined> {
    await this.#stop(name);
    const scheduler = this.#launch(name, this.#api(name, tree));
    const refusal = (): string | undefined =>
      !scheduler.lives() || scheduler.log().includes(NEWER_LOG) ? lastWords(scheduler.log()) : undefined;
    await until(
      `${name} to answer or to refuse`,
      async () => refusal() !== undefined || (await answers()),
      START_MS,
    );
    return refusal();
  }

  #api(name: string, tree: string): Order {
    const config = join(this.#dev.dataDir, `${name}.json`);
    return this.#control([process.execPath, join(tree, "services/api/main.ts"), "--config", config]);
  }

  /** Restarts a host's shim, and with it the agent. */
  async restartHost(name: string, tree: string, variables: Record<string, string> = {}): Promise<void> {
    const { dataDir } = this.#dev;
    // On a real host, the namespaces do not depend on the agent. Here, a process must keep them.
    const holder = this.#dev.exec(name, ["sleep", "infinity"], { stdio: "ignore" });
    try {
      const pid = holder.pid ?? 0;
      await until("a process in the host", () => commandOf(pid) === "sleep");
      await this.#stop(name);
      const config = join(dataDir, "hosts", name, "agent.json");
      const shim = join(tree, "agent/shim/main.ts");
      const order: Order = {
        argv: [process.execPath, ...SHIM_FLAGS, shim, "--config", config],
        groups: ownGroups(this.#record, name),
        place: { kind: "inside", pid },
        environment: { ...daemonEnvironment(), ...variables },
      };
      await this.#start(name, order, "the agent is up");
    } finally {
      holder.kill("SIGKILL");
    }
  }

  get #record(): DevRecord {
    const record = readRecord(this.#dev.dataDir);
    if (record === undefined) throw new Error(`no cluster is up in ${this.#dev.dataDir}`);
    return record;
  }

  /** Describes how to start a process that does not belong to a host. */
  #control(argv: readonly string[]): Order {
    const { dataDir, nodeCount, schedulerCount } = this.#record;
    const { controlNetns } = planCluster(dataDir, nodeCount, schedulerCount);
    return {
      argv,
      groups: clusterGroups(this.#record).map((group) => join(group, CONTROL_GROUP)),
      place: { kind: "control", netnsPath: `/run/netns/${controlNetns}` },
    };
  }

  async #stop(name: string): Promise<void> {
    const recorded = this.#record.processes[name];
    if (recorded === undefined) throw new Error(`the cluster has no process ${name}`);
    const { pid, startTicks } = recorded;
    signalExactly(pid, startTicks, "SIGTERM");
    await until(`${name} to end`, () => !isAlive(pid, startTicks), STOP_MS);
  }

  #launch(name: string, order: Order): Launched {
    const { dataDir } = this.#dev;
    return launch(name, join(dataDir, "logs", `${name}.log`), {
      dataDir,
      clusterId: this.#record.clusterId,
      environment: daemonEnvironment(),
      ...order,
    });
  }

  async #start(name: string, order: Order, ready: string): Promise<void> {
    const launched = this.#launch(name, order);
    await until(`${name} to be up`, () => launched.log().includes(ready) || !launched.lives(), START_MS);
    if (!launched.lives()) throw new Error(`${name} has ended; ${lastWords(launched.log())}`);
  }
}

function commandOf(pid: number): string {
  try {
    return readFileSync(`/proc/${pid}/comm`, "utf8").trim();
  } catch {
    return "";
  }
}
