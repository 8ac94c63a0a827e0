/** Starts a scheduler: opens and replays the log, then leads or stands by. */

import { readFileSync } from "node:fs";
import { hostname } from "node:os";
import { GodwitError } from "../../shared/error.ts";
import { isName } from "../../proto/contract/ids.ts";
import type { Scheduler, SchedulerOptions } from "../public.ts";
import { NatsLink } from "../log/link.ts";
import { thisMachine } from "../log/machine.ts";
import { openLog } from "../log/open.ts";
import { RunningScheduler } from "./scheduler.ts";

/** Shorter than a node's lease, which must not end while the leader changes. */
const LEADER_LEASE_MS = 3_000;
const SNAPSHOT_EVERY = 1_000;

/** os.networkInterfaces needs a netlink socket, which godwit-api.service forbids, so this reads the local routes. */
const ownNames = (): string[] => [
  hostname(),
  ...new Set(readFileSync("/proc/net/fib_trie", "utf8").match(/[\d.]+(?=\n +\/32 host LOCAL)/g)),
];

/** Resolves when this scheduler has replayed the log, and leads or stands by while another one does. */
export const startScheduler = async (options: SchedulerOptions): Promise<Scheduler> => {
  const {
    connection,
    id,
    logger,
    replicas = 1,
    leaseMs,
    leaderLeaseMs = Math.min(LEADER_LEASE_MS, leaseMs ?? Infinity),
    addresses = [],
    disks = () => [],
    expiries = () => ({}),
    snapshotEvery = SNAPSHOT_EVERY,
    settings,
  } = options;
  if (!isName(id))
    throw new GodwitError(
      "invalid",
      `invalid scheduler id ${JSON.stringify(id)}: use lower-case letters, digits and dashes`,
    );
  if (![1, 3, 5].includes(replicas))
    throw new GodwitError("invalid", `invalid number of log replicas ${replicas}: use 1, 3 or 5`);
  if ((leaseMs ?? Infinity) < 100 || leaderLeaseMs < 100 || snapshotEvery < 1)
    throw new GodwitError(
      "invalid",
      "a lease must last at least 100 ms, and a snapshot must cover at least one entry",
    );
  const machine = thisMachine(options.nowMs);
  const link = new NatsLink(connection, () => machine.nowMs(), logger);
  const writer = `${id}.${machine.randomHex(8)}`;
  const opened = await openLog(connection, { replicas, writer, logger, settings });
  const scheduler = new RunningScheduler({
    link,
    machine,
    id,
    logger,
    leaseMs,
    leaderLeaseMs,
    addresses,
    disks,
    expiries,
    version: options.version,
    onAppended: options.onAppended,
    power: options.power,
    controlHosts: [...ownNames(), ...[settings.servers ?? []].flat()],
    confirmBy: replicas === 1 ? "read" : "append",
    snapshotEvery,
    opened,
  });
  try {
    await scheduler.begin();
    return scheduler;
  } catch (error) {
    await scheduler[Symbol.asyncDispose]();
    throw error;
  }
};
