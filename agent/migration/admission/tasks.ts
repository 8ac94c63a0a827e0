/** Checks what the processes of a dump may do: credentials, filters of system calls, scheduling and limits. Pure. */

import { ALLOW_LIST } from "../../runtime/container/allow-list.ts";
import type { Core, Credentials, SeccompFilter } from "./criu-messages.ts";
import { capabilityName, type HostRules } from "./host-rules.ts";
import type { Image } from "./image.ts";
import { refuse } from "../refusal.ts";
import { isStrict } from "./system-calls.ts";

/** CRIU's states of a process: it runs, it was stopped, or it has ended and nobody has asked for its exit code. */
const State = { alive: 1, dead: 2, stopped: 3, zombie: 6 } as const;
const SECCOMP_FILTER = 2;
/**
 * SECCOMP_FILTER_FLAG_TSYNC, with which the first thread sets the filter for all threads. The other known
 * flag is SECCOMP_FILTER_FLAG_LOG.
 */
const FOR_ALL_THREADS = 1;
const KNOWN_FILTER_FLAGS = 1 | 2;
/**
 * Largest number of filters that one thread may have. The kernel itself only limits the number of their
 * instructions.
 */
const MAX_FILTERS = 1024;
/**
 * Policies with realtime priority or deadlines. The others share the CPUs. SCHED_RESET_ON_FORK may be
 * combined with any.
 */
const REALTIME_POLICIES = new Set([1, 2, 6]);
const RESET_ON_FORK = 0x4000_0000;
/** RLIMIT_NICE and RLIMIT_RTPRIO. Anything else that a process could claim is limited by the container's cgroups. */
const Resource = { nice: 13, realtime: 14 } as const;

/** @param realtimeLimit the host's own hard limit of realtime priority */
export const isForbiddenPolicy = (policy: number, realtimeLimit: number): boolean =>
  REALTIME_POLICIES.has(policy & ~RESET_ON_FORK) && realtimeLimit === 0;

/** Checks all processes, and returns those that have not ended. */
export function checkTasks(image: Image, rules: HostRules): ReadonlySet<number> {
  const filters = image.seccomp.get("")?.[0]?.filters ?? [];
  const alive = new Set<number>();
  // Thousands of threads usually have the same few filters and capabilities.
  const isStrictAt = remembering((at: number) => isStrict(programOf(filters[at]), rules));
  const isAllowListAt = remembering((at: number) => ALLOW_LIST.equals(programOf(filters[at])));
  const suffices = (chain: readonly number[]): boolean =>
    (rules.isUnconfined || chain.some(isStrictAt)) && (!rules.isIsolated || chain.some(isAllowListAt));
  const surplusIn = remembering((set: string) =>
    numbersIn(set.split(",").map(Number)).find((number) => !rules.capabilities.has(number)),
  );
  for (const { pid = 0, threads } of image.pstree.get("") ?? []) {
    const leader = image.core.get(String(pid))?.[0];
    const state = leader?.task?.state;
    if (state === State.dead || state === State.zombie) continue;
    if (state !== State.alive && state !== State.stopped) refuse(`process ${pid} is in an unknown state`);
    alive.add(pid);
    const cores = threads.map(
      (tid) => image.core.get(String(tid))?.[0] ?? refuse(`thread ${tid} is missing`),
    );
    if (threads[0] !== pid) refuse(`the main thread of process ${pid} is not listed first`);
    for (const [index, core] of cores.entries()) checkThread(core, threads[index] ?? pid, rules, surplusIn);
    checkLimits(leader, pid, rules);
    checkFilters(cores, pid, filters, suffices);
  }
  return alive;
}

function remembering<K, V>(compute: (key: K) => V): (key: K) => V {
  const known = new Map<K, V>();
  return (key) => {
    if (!known.has(key)) known.set(key, compute(key));
    return known.get(key) as V;
  };
}

/** Takes a capability set as comma-separated 32-bit words, and returns a capability in it that is not allowed. */
type SurplusIn = (set: string) => number | undefined;

function checkThread({ thread }: Core, tid: number, rules: HostRules, surplusIn: SurplusIn): void {
  const credentials = thread?.credentials ?? refuse(`the credentials of thread ${tid} are missing`);
  checkCredentials(credentials, tid, rules, surplusIn);
  if (isForbiddenPolicy(thread?.schedulingPolicy ?? 0, rules.limits.realtime))
    refuse(`thread ${tid} has realtime priority, which containers may not have`);
}

function checkCredentials(
  credentials: Credentials,
  tid: number,
  { label, noNewPrivileges }: HostRules,
  surplusIn: SurplusIn,
): void {
  const { ambient, bounding, effective, inheritable, permitted } = credentials;
  for (const set of [bounding, permitted, effective, inheritable, ambient]) {
    const surplus = surplusIn(set.join());
    if (surplus !== undefined)
      refuse(`thread ${tid} has ${capabilityName(surplus)}, which containers do not have`);
  }
  if (noNewPrivileges && credentials.noNewPrivileges !== 1)
    refuse(`thread ${tid} could get new privileges (no_new_privs is not set)`);
  // On a host where containers have no label, any label is accepted, because it can only restrict a process
  // further. Some programs get one because of their path.
  const isFreer = label !== undefined && credentials.label !== label;
  if (isFreer || credentials.socketLabel !== undefined || credentials.apparmor !== undefined)
    refuse(`thread ${tid} does not have the security label of containers (AppArmor or SELinux)`);
}

/** Returns the numbers of the capabilities in a set of 32-bit words. */
function* numbersIn(set: readonly number[]): Generator<number> {
  for (const [index, word] of set.entries())
    for (let bit = 0, rest = word; rest > 0; bit += 1, rest = Math.floor(rest / 2))
      if (rest % 2 === 1) yield index * 32 + bit;
}

function checkLimits(leader: Core | undefined, pid: number, { limits }: HostRules): void {
  const own = leader?.task?.limits?.limits ?? refuse(`the resource limits of process ${pid} are missing`);
  const isBeyond = (resource: number, most: number): boolean => (own[resource]?.hard ?? 0) > most;
  if (isBeyond(Resource.nice, limits.nice) || isBeyond(Resource.realtime, limits.realtime))
    refuse(
      `process ${pid} may raise its priority further than containers may (RLIMIT_NICE or RLIMIT_RTPRIO)`,
    );
}

/**
 * Checks the filters of system calls. Either the first thread sets its filters for all, and the other threads
 * have none in the dump, or each thread sets its own.
 */
function checkFilters(
  cores: readonly Core[],
  pid: number,
  filters: readonly SeccompFilter[],
  suffices: (chain: readonly number[]) => boolean,
): void {
  const chains = cores.map((core) => chainOf(core, filters));
  const [first = []] = chains;
  const areShared = first.length > 0 && first.every((index) => hasFlag(filters[index], FOR_ALL_THREADS));
  for (const [index, chain] of chains.entries()) {
    if (areShared && index > 0) {
      // If a thread had a filter of its own, the kernel would silently not set the common one.
      if (chain.length > 0)
        refuse(`threads of process ${pid} have seccomp filters besides the one they share`);
    } else if (!suffices(chain)) {
      refuse(`the seccomp filter of process ${pid} allows system calls that containers may not make`);
    } else if (!areShared && chain.some((at) => hasFlag(filters[at], FOR_ALL_THREADS))) {
      refuse(`process ${pid} has seccomp filters for all of its threads and others for a single one`);
    }
  }
}

const programOf = (filter: SeccompFilter | undefined): Uint8Array => filter?.program ?? new Uint8Array(0);
const hasFlag = (filter: SeccompFilter | undefined, flag: number): boolean =>
  ((filter?.flags ?? 0) & flag) !== 0;

/** Returns the positions of a thread's filters in the list of filters. */
function chainOf({ task, thread }: Core, filters: readonly SeccompFilter[]): number[] {
  if (task?.oldSeccompMode !== undefined || task?.oldSeccompFilter !== undefined)
    refuse("its seccomp filters have a format that CRIU no longer uses");
  const chain: number[] = [];
  if ((thread?.seccompMode ?? 0) !== SECCOMP_FILTER) return chain;
  for (let at: number | undefined = thread?.seccompFilter ?? 0; at !== undefined;) {
    const filter: SeccompFilter = filters[at] ?? refuse("a seccomp filter is missing");
    if (((filter.flags ?? 0) & ~KNOWN_FILTER_FLAGS) !== 0) refuse("a seccomp filter has unknown flags");
    chain.push(at);
    if (chain.length > MAX_FILTERS || (filter.previous ?? -1) >= at)
      refuse("a thread has too many seccomp filters, or they refer to each other in a circle");
    at = filter.previous;
  }
  return chain;
}
