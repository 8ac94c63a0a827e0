/** Limits all containers of a host together, so that they cannot use up its memory and pids. */

import { readFileSync } from "node:fs";
import { freemem, totalmem } from "node:os";

import type { Logger } from "pino";

import { GodwitError } from "../../../shared/error.ts";
import { Resources } from "../../../proto/gen/godwit/v1/spec.ts";
import type { AgentConfig } from "../../config.ts";
import type { CgroupTree } from "./cgroup.ts";
import { CONTAINERS_CGROUP } from "./paths.ts";

const MIB = 1024 ** 2;
const RESERVED_PART = 1 / 20;
const MIN_BYTES = 256 * MIB;
const MAX_BYTES = 2048 * MIB;
/** On a small host, at most this share of all memory and pids is reserved. */
const MAX_PART = 1 / 4;
const MAX_PIDS = 4_096;

export interface Room {
  readonly memoryBytes: number;
  /** Number of processes and threads. */
  readonly pids: number;
}

/**
 * Returns what all containers of a host may use together. The rest stays free for Godwit, NATS and an
 * operator's login. Pure.
 */
export function roomForContainers({ memoryBytes, pids }: Room): Room {
  const bytes = Math.min(Math.max(memoryBytes * RESERVED_PART, MIN_BYTES), MAX_BYTES);
  return {
    memoryBytes: Math.floor(memoryBytes - Math.min(bytes, memoryBytes * MAX_PART)),
    pids: Math.floor(pids - Math.min(MAX_PIDS, pids * MAX_PART)),
  };
}

type Capacity = Pick<AgentConfig, "cpuMillis" | "enforceCapacity" | "memoryBytes">;

const memoryOf = ({ enforceCapacity, memoryBytes = Infinity }: Capacity): number =>
  Math.min(totalmem(), enforceCapacity === true ? memoryBytes : Infinity);

/**
 * Returns how much resident memory all containers together can have before the kernel kills one of their processes:
 * their combined limit, or less if other programs have taken more than their reserve.
 */
export function memoryRoomBytes(capacity: Capacity, residentBytes: number): number {
  const limit = roomForContainers({ memoryBytes: memoryOf(capacity), pids: 0 }).memoryBytes;
  return Math.min(limit, residentBytes + freemem());
}

/** Returns how much more resident memory the containers of this host could take. */
export function spareMemoryBytes(cgroups: CgroupTree, capacity: Capacity): number {
  const usedBytes = cgroups.container(CONTAINERS_CGROUP).residentBytes() ?? 0;
  return memoryRoomBytes(capacity, usedBytes) - usedBytes;
}

/**
 * Sets a combined limit for all containers. Otherwise a single one without limits could take the host's last pid or
 * page of memory. The agent is outside of that cgroup, so an enforced capacity does not slow it down.
 */
export function reserveForHost(cgroups: CgroupTree, capacity: Capacity, logger: Logger): void {
  const room = roomForContainers({ memoryBytes: memoryOf(capacity), pids: mostPids() });
  const cpuMillis = capacity.enforceCapacity === true ? (capacity.cpuMillis ?? 0) : 0;
  const all = cgroups.container(CONTAINERS_CGROUP);
  try {
    all.create();
    // The memory of running containers, apart from caches, cannot be taken away from them. If they already
    // use more than the limit, no memory limit is set.
    const fits = (all.ownMemoryBytes() ?? all.memoryBytes()) < room.memoryBytes;
    all.applyLimits(Resources.fromPartial({ ...room, cpuMillis, memoryBytes: fits ? room.memoryBytes : 0 }));
  } catch (error) {
    logger.warn(
      { err: GodwitError.from(error) },
      "could not limit all containers together; they may use up this host's memory and process ids",
    );
  }
}

const mostPids = (): number =>
  Math.min(
    ...["pid_max", "threads-max"].map((name) => Number(readFileSync(`/proc/sys/kernel/${name}`, "utf8"))),
  );
