/** The faults that are caused at a point of a move, and how the cluster is repaired afterwards. */

import { readFileSync } from "node:fs";
import { setTimeout as delay } from "node:timers/promises";

import { until } from "../e2e/cluster.ts";
import { hasReported } from "./agent-lives.ts";
import { PAGER_PROGRAM, movers } from "./host-view.ts";
import { type Laboratory, LEASE_MS } from "./laboratory.ts";
import { cutOffPeer, cutOffScheduler } from "./partition.ts";
import type { PointFault } from "./rows.ts";

/**
 * Length of a pause, which exceeds a lease, so that the cluster notices it. GODWIT_FAULT_PAUSE_MS=20000 sets
 * 20 s.
 */
export const PAUSE_MS = Number(process.env["GODWIT_FAULT_PAUSE_MS"] ?? LEASE_MS + 2_000);

export interface Scene {
  readonly laboratory: Laboratory;
  readonly source: string;
  readonly target: string;
  /** The host on the point's side, or "scheduler". */
  readonly here: string;
  /** Pid of the process that was stopped when it reached the point. */
  readonly held: number;
  readonly migration: string;
  /** True if the target may have the complete dump. The source's copy must not run then, whatever dies. */
  readonly mayBeElsewhere: boolean;
}

/** Causes the fault. When this returns, the process at the point continues, unless it is dead. */
export async function inflict(fault: PointFault, scene: Scene): Promise<void> {
  const { laboratory, source, target, here, held } = scene;
  const { dev } = laboratory.cluster;
  const peer = here === source ? target : source;
  const goOn = (): void => signal(held, "SIGCONT");
  switch (fault) {
    case "kill agent":
      signal(held, "SIGKILL");
      return laboratory.agentDied(here);
    case "pause agent":
      await delay(PAUSE_MS);
      return goOn();
    case "kill peer's agent":
      signal(await dev.node(peer).agentPid(), "SIGKILL");
      goOn();
      return laboratory.agentDied(peer);
    case "pause peer's agent": {
      const pid = await dev.node(peer).agentPid();
      await paused(pid, goOn);
      return;
    }
    case "kill criu":
      for (const { pid } of criuOf(laboratory, here, held)) signal(pid, "SIGKILL");
      if (scene.mayBeElsewhere && (await laboratory.executesOn(source)))
        throw new Error("the source's copy runs although the target may have the whole image");
      return goOn();
    case "pause criu": {
      const pids = criuOf(laboratory, here, held).map(({ pid }) => pid);
      for (const pid of pids) signal(pid, "SIGSTOP");
      goOn();
      await delay(PAUSE_MS);
      for (const pid of pids) signal(pid, "SIGCONT");
      return;
    }
    case "kill scheduler":
      await dev.killApi();
      goOn();
      return await dev.startApi();
    case "pause scheduler":
      await paused(processId(laboratory, "api"), goOn);
      return;
    case "kill nats":
      await dev.killNats();
      goOn();
      return await dev.startNats();
    case "pause nats":
      await paused(processId(laboratory, "nats"), goOn);
      return;
    case "cut source|target": {
      await using _ = await cutOffPeer(laboratory.cluster, source, target);
      goOn();
      return await delay(PAUSE_MS);
    }
    case "cut source|scheduler":
    case "cut target|scheduler": {
      await using _ = await cutOffScheduler(
        laboratory.cluster,
        fault.startsWith("cut source") ? source : target,
      );
      goOn();
      return await delay(PAUSE_MS);
    }
    case "silence source":
    case "silence target": {
      const node = fault === "silence source" ? source : target;
      await dev.setSilent(node, true);
      goOn();
      await delay(PAUSE_MS);
      return void (await dev.setSilent(node, false));
    }
    case "cancel":
      await cancel(scene);
      return goOn();
  }
}

/**
 * Cancels the move with the API, as `migrations --cancel` does. The request is in the log when this returns.
 * If the target already has everything, the switch happens even while the source is paused. A cancellation
 * after that is refused, and the move continues.
 */
async function cancel({ laboratory, migration }: Scene): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    laboratory.cluster.api.cancelMigration({ id: migration }, (error) =>
      error === null || error.details.includes("already belongs to the target") ? resolve() : reject(error),
    );
  });
}

/** Returns the CRIU that the agent has started. The processes that CRIU forks are the container's tasks. */
export function criuOf(
  { cluster, containerId }: Pick<Laboratory, "cluster" | "containerId">,
  here: string,
  held: number,
): { pid: number }[] {
  const found = movers(cluster, here, containerId).filter(
    ({ pid, command }) =>
      new RegExp(`^PPid:\\s*${held}$`, "m").test(readFileSync(`/proc/${pid}/status`, "utf8")) &&
      !command.includes(PAGER_PROGRAM),
  );
  if (found.length === 0) throw new Error(`no CRIU is at work on ${here}`);
  return found;
}

async function paused(pid: number, goOn: () => void): Promise<void> {
  signal(pid, "SIGSTOP");
  goOn();
  await delay(PAUSE_MS);
  signal(pid, "SIGCONT");
}

export function processId(laboratory: Laboratory, name: string): number {
  const found = laboratory.cluster.dev.processes().find((one) => one.name === name);
  if (found === undefined) throw new Error(`no ${name} is recorded`);
  return found.pid;
}

export function signal(pid: number, name: NodeJS.Signals): void {
  try {
    process.kill(pid, name);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "ESRCH") throw error; // it has already ended
  }
}

/** Waits until both control processes answer and every host reports. */
export async function whole(laboratory: Laboratory): Promise<void> {
  await until(
    "all nodes to be ready",
    async () => {
      const nodes = await laboratory.cluster.nodes();
      return (
        nodes.length === 3 &&
        nodes.every(({ name, state }) => state === "ready" && hasReported(laboratory.cluster.dev, name))
      );
    },
    60_000,
  );
}
