/** Freezes a container at a moment when CRIU can dump it and no data in flight to a process is lost. */

import { setTimeout as delay } from "node:timers/promises";

import { DumpRefused } from "../../criu/dump-refused.ts";
import { findUnsettled, type Unsettled } from "../../criu/forking.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import { hasUnreadNetlink } from "../../native/netlink-backlog.ts";
import type { NetworkPlug } from "../../runtime/network/plug.ts";
import type { Stragglers } from "../../runtime/network/stragglers.ts";
import { hasUnreadAncillary, LOST_SENDERS, lostSenders } from "../preflight/sockets.ts";
import { finishAsyncIo } from "./finish-io.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { halfReadFolder } from "../preflight/folders.ts";
import { firstObstacle, awaitPassing } from "./passing.ts";
import type { Uncarried } from "../connections/uncarried.ts";

const TRIES = 40;
/**
 * How long to retry for a moment when no process exits or waits in vfork, which CRIU cannot dump. On a busy host the
 * children of some programs wait for a core most of the time, so few attempts succeed. The container runs between attempts.
 */
const DUMPABLE_MS = 10_000;
/** Timeout for half-read folders. It is shorter than the one before the freeze, because new connections wait meanwhile. */
const FOLDER_MS = 5_000;
const PATIENCE_MS = 15;
/** A zombie's exit code that nobody has collected after this many attempts is not waited for any longer. */
const EXIT_CODE_LOOKS = 20;

/**
 * Pending connections to unix sockets are ignored after this many attempts. CRIU dumps them, unless something was sent
 * on them.
 */
const LOCAL_CONNECTION_LOOKS = 10;
/**
 * Unread netlink messages are ignored after this many attempts: a program that has not read them by then hardly ever
 * will. CRIU refuses netlink sockets that have some.
 */
const NETLINK_LOOKS = 20;

export interface Link {
  readonly plug: NetworkPlug;
  readonly stragglers: Stragglers;
  readonly uncarried?: Uncarried | undefined;
}

/** State that the freeze has found in the container and that a dump by CRIU does not preserve. */
export interface AtRest {
  readonly exitCodes: Unsettled["exitCodes"];
}

/**
 * Freezes the container when no process is between a vfork and its exec, and no connection, exit code or
 * sender's credentials would be lost. Each clears when the processes run a little longer, so the
 * container is thawed between attempts ("looks"). New connections must have been held off before.
 *
 * @param folders With these, it also waits until no folder is half read. A dump that is never restored need not.
 */
export async function freezeAtRest(
  runtime: ContainerRuntime,
  initPid: number,
  { plug, uncarried }: Omit<Link, "stragglers">,
  folders: Pick<ContainerSpec, "volumes"> | undefined,
  signal: AbortSignal,
): Promise<AtRest> {
  const looks = new Map<string, number>();
  const isFresh = (pid: string): boolean => (looks.get(pid) ?? 0) < EXIT_CODE_LOOKS;
  const beganMs = performance.now();
  const halfRead = (pid: number) => folders && halfReadFolder(pid, folders.volumes);
  const pids = (): number[] => runtime.cgroup.processes();
  for (let tries = 1; ; tries += 1) {
    await runtime.cgroup.freeze(signal);
    const local = plug.localSockets();
    const losesSenders = lostSenders(local).length > 0;
    if (losesSenders && tries >= TRIES) throw new DumpRefused(`${LOST_SENDERS}; try again`);
    const arriving =
      losesSenders ||
      (uncarried?.count() ?? 0) > 0 ||
      hasUnreadAncillary(local, pids) ||
      (tries <= LOCAL_CONNECTION_LOOKS && local.some(({ waiting }) => waiting.length > 0)) ||
      (tries <= NETLINK_LOOKS && hasUnreadNetlink(initPid));
    const { vfork, ending, exitCodes } = await settled(initPid, signal);
    for (const pid of exitCodes.keys()) looks.set(pid, (looks.get(pid) ?? 0) + 1);
    const fresh = [...exitCodes.keys()].some(isFresh);
    const isAtRest = !arriving && !ending && !fresh;
    const reader = firstObstacle(pids(), halfRead);
    if (reader !== undefined && performance.now() - beganMs > FOLDER_MS)
      throw new DumpRefused(reader.blocker.reason);
    const givesUp = tries >= TRIES && (!(vfork || ending) || performance.now() - beganMs > DUMPABLE_MS);
    // In the end the container stays frozen as it is, and CRIU may still refuse it.
    if (!vfork && reader === undefined && (isAtRest || givesUp)) {
      await finishAsyncIo(runtime.cgroup, signal);
      return { exitCodes };
    }
    if (vfork && givesUp)
      throw new DumpRefused(
        "a process keeps waiting in vfork, which CRIU cannot dump; try again when the container starts fewer programs",
      );
    runtime.cgroup.thaw();
    if (reader !== undefined) await awaitPassing(pids, halfRead, beganMs + FOLDER_MS, signal);
    else if (vfork) await until(({ vfork }) => !vfork, PROGRAM_MS, initPid, signal);
    else if (fresh)
      await until(({ exitCodes }) => ![...exitCodes.keys()].some(isFresh), PATIENCE_MS, initPid, signal);
    else await delay(arriving || ending ? PATIENCE_MS : 1, undefined, { signal });
  }
}

/** Disconnects the container from the network. Packets for it are kept and sent to the target. */
export function unplug({ plug, stragglers }: Link): void {
  // In this order, as in NetworkPlug.plugIn, a packet may arrive twice, but none is lost.
  stragglers.hearTunnel();
  plug.stopTcp();
  plug.unplug();
}

/** Longest wait for exiting processes while the others are frozen. */
const ENDING_MS = 50;

/** Waits until no process is in the middle of its exit, and returns what is still unsettled. */
async function settled(initPid: number, signal: AbortSignal): Promise<Unsettled> {
  const deadlineMs = performance.now() + ENDING_MS;
  for (;;) {
    const unsettled = findUnsettled(initPid);
    if (!unsettled.ending || performance.now() > deadlineMs) return unsettled;
    await delay(1, undefined, { signal });
  }
}

/** How long the child of a vfork may take to exec, on a busy host, before the next attempt. */
const PROGRAM_MS = 100;

/**
 * Waits until `isSo` holds or the timeout expires, while the container runs. Polls every millisecond, because the gap
 * between two vforks or two exits may be short.
 */
async function until(
  isSo: (unsettled: Unsettled) => boolean,
  patienceMs: number,
  initPid: number,
  signal: AbortSignal,
): Promise<void> {
  const deadlineMs = performance.now() + patienceMs;
  do await delay(1, undefined, { signal });
  while (!isSo(findUnsettled(initPid)) && performance.now() < deadlineMs);
}
