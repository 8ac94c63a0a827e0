/** Says what runs in the container of a series, and gives it its load. */

import { readFileSync } from "node:fs";

import { REDIS_COMMAND, REDIS_IMAGE } from "../e2e/cluster.ts";
import { PYTHON_IMAGE } from "../e2e/workload-program.ts";

import type { LoadClient } from "./load-client.ts";
import type { SeriesPlan } from "./series.ts";

export interface Workload {
  readonly image: "python" | "redis";
  readonly imageTar: string;
  readonly command: readonly string[];
}

const megabytesEach = ({ crowd, sizeMegabytes }: SeriesPlan): number =>
  Math.ceil(sizeMegabytes / (crowd?.kind === "processes" ? crowd.count : 1));

/**
 * Returns the container's memory limit. Redis needs a fifth more memory than the size of its keys. Forked processes
 * need more after a move than before it, because CRIU does not share all of their pages again.
 */
export const limitMegabytes = (plan: SeriesPlan): number =>
  Math.ceil(plan.sizeMegabytes * 1.3) + 256 + (plan.crowd?.kind === "processes" ? 4 * plan.crowd.count : 0);

export function workloadOf(plan: SeriesPlan): Workload {
  if (plan.crowd === undefined) return { image: "redis", imageTar: REDIS_IMAGE, command: REDIS_COMMAND };
  const program = readFileSync(new URL("crowded.py", import.meta.url), "utf8");
  const words = [megabytesEach(plan), plan.crowd.kind, plan.crowd.count].map(String);
  return { image: "python", imageTar: PYTHON_IMAGE, command: ["python3", "-c", program, ...words] };
}

export const isGuest = ({ crowd }: SeriesPlan): boolean => crowd?.kind === "services";

/**
 * Returns a script that starts the services of a guest once it has booted. Each is a redis, and the client
 * talks to the one on the usual port.
 */
export const servicesScript = ({ crowd }: SeriesPlan): string =>
  [
    "systemctl is-system-running --wait",
    "set -e",
    "systemctl stop redis-server",
    `for port in $(seq 6379 ${6378 + (crowd?.count ?? 1)}); do`,
    `  systemd-run --unit "store-$port" ${REDIS_COMMAND.map((word) => `'${word}'`).join(" ")} --port "$port"`,
    "done",
  ].join("\n");

export async function putUnderLoad(client: LoadClient, plan: SeriesPlan): Promise<void> {
  await client.fill(megabytesEach(plan));
  if (plan.crowd?.kind === "connections") await client.idle(plan.crowd.count - 1);
  await client.rate(plan.writeMegabytesPerSecond);
}
