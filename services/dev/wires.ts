/**
 * Puts a distance into links. VDE's wirefilter delays and drops the frames between two tap devices, because not every
 * kernel has netem. All of a wire is in the control namespace, so its process can be started again:
 *
 *   eth0 of NAME ═ end-NAME ─ bridge link-NAME ─ far-NAME ┄ wirefilter ┄ to-NAME
 */

import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { setPriority } from "node:os";
import { join } from "node:path";

import { GodwitError } from "../../shared/error.ts";
import { mustRun } from "../../shared/programs/command.ts";
import { findProgram } from "../../shared/programs/installed.ts";
import { type Distances, type Impairment, perLink } from "./distance.ts";
import { lastWords, launch } from "./launch.ts";
import { CLIENT, type ClusterPlan } from "./plan.ts";
import { control } from "./processes.ts";
import type { DevRecord } from "./record.ts";
import { START_TIMEOUT_MS, waitFor } from "./wait.ts";

export interface Wire extends Impairment {
  /** Name of its process. */
  readonly name: string;
  /** The host or the client at its far end. */
  readonly to: string;
}

/** A wire that has to wait for a CPU would add to the distance. */
const PRIORITY = -15;
/** A link with a rate queues packets for this long, and drops further ones. */
const QUEUE = "100ms";

export function wiresOf({ nodes }: ClusterPlan, { clientDistance, hostDistance }: Distances): Wire[] {
  const wire = (to: string, impairment: Impairment): Wire => ({ name: `wire-${to}`, to, ...impairment });
  return [
    ...(clientDistance === undefined ? [] : [wire(CLIENT, perLink(clientDistance, 1))]),
    ...(hostDistance === undefined ? [] : nodes.map(({ name }) => wire(name, perLink(hostDistance, 2)))),
  ];
}

/** Resolves when the wire carries frames. Its devices must exist. */
export async function startWire(
  plan: ClusterPlan,
  record: DevRecord,
  wire: Wire,
  signal?: AbortSignal,
): Promise<void> {
  const { name, to, delayMs, jitterMs, lossPercent, bytesPerSecond } = wire;
  const taps = [`to-${to}`, `far-${to}`];
  if (bytesPerSecond !== undefined) for (const tap of taps) await limitRate(plan, tap, bytesPerSecond);

  // wirefilter splits its two ends at the first colon, so the first cannot be a URL. An empty one is read from this file.
  const home = join(plan.dataDir, name);
  mkdirSync(join(home, ".vde2"), { recursive: true });
  writeFileSync(join(home, ".vde2/default.switch"), `tap://to-${to}\n`);
  // It exits at the end of its input, and a named pipe that is also open for writing has none.
  const inputPath = join(home, "console");
  if (!existsSync(inputPath)) await mustRun("mkfifo", ["--mode=600", inputPath]);

  const flags = ["-v", `:tap://far-${to}`, "-d", `${delayMs}+${jitterMs}`, "-l", lossPercent.toFixed(6)];
  const order = { ...control(plan, record), argv: [findProgram("wirefilter"), ...flags] };
  const logPath = join(plan.logsDir, `${name}.log`);
  const launched = launch(name, logPath, { ...order, environment: { HOME: home } }, inputPath);
  setPriority(launched.process.pid, PRIORITY);
  const failure = (): string => `${name} does not start; ${lastWords(launched.log())}`;
  const isReady = async (): Promise<true | undefined> => {
    if (!launched.lives()) throw new GodwitError("unavailable", failure());
    const { stdout } = await mustRun("ip", ["-netns", plan.controlNetns, "-brief", "link"], { signal });
    return taps.every((tap) => new RegExp(`^${tap} +UP `, "m").test(stdout)) || undefined;
  };
  await waitFor(isReady, START_TIMEOUT_MS, failure, signal);
}

/** The kernel does this, because wirefilter's own limit makes each direction wait for the queue of the other. */
async function limitRate({ controlNetns }: ClusterPlan, tap: string, bytesPerSecond: number): Promise<void> {
  const burstBytes = Math.max(3_000, Math.ceil(bytesPerSecond / 100));
  const bucket = `tbf rate ${bytesPerSecond}bps burst ${burstBytes} latency ${QUEUE}`;
  await mustRun("tc", ["-netns", controlNetns, "qdisc", "replace", "dev", tap, "root", ...bucket.split(" ")]);
}
