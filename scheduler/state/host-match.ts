/** Tells whether a running container can continue on another host without a restart. Pure functions. */

import { canRestore } from "../../proto/contract/criu-release.ts";
import { platformDifference } from "../../proto/contract/platform.ts";
import { Feature } from "../../proto/contract/sandbox.ts";
import type { NodeInfo } from "../../proto/gen/godwit/v1/log.ts";
import { someOf } from "../model/quantity.ts";

/**
 * CPU flags, as named in /proc/cpuinfo, by which a program may choose its code. The other flags say how the
 * kernel uses the CPU (timers, virtualization, mitigations) and differ between kernels on the same CPU.
 */
const INSTRUCTIONS =
  /^(fpu|mmx.*|3dnow.*|sse.*|ssse3|pni|avx.*|amx.*|fma4?|f16c|aes|vaes|v?pclmulqdq|gfni|sha.*|sm[34]|popcnt|abm|lzcnt|bmi[12]|tbm|xop|movbe|movdiri|movdir64b|adx|rdrand|rdseed|rdtscp?|rdpid|fsgsbase|xsave.*|xgetbv1|fxsr.*|cmov|cx8|cx16|cmpccxadd|clflush.*|clwb|clzero|cldemote|prefetch.*|erms|fsrm|fsrc|fsrs|fzrm|lahf_lm|rtm|hle|mpx|ospke|waitpkg|serialize|tsxldtrk|enqcmd.*|ptwrite|misalignsse|monitorx|mwaitx|user_shstk|ibt|lam|uintr|apx.*|la57)$/;

const MISSING_SHOWN = 5;

/**
 * The properties of each host that matter here, as text. Hosts with equal texts need no comparison, and most
 * hosts of a cluster have equal ones.
 */
const signatures = new WeakMap<NodeInfo, string>();
const signatureOf = (info: NodeInfo): string => {
  let signature = signatures.get(info);
  if (signature === undefined) {
    const instructions = info.cpuFlags.filter((flag) => INSTRUCTIONS.test(flag));
    signature = JSON.stringify([
      info.arch,
      info.criuVersion,
      info.checkpointFault,
      instructions,
      info.platform,
    ]);
    signatures.set(info, signature);
  }
  return signature;
};

/** Whether two hosts certainly have no `hostDifferences`. This is cheap enough to be called for every node. */
export const isAlike = (from: NodeInfo, to: NodeInfo): boolean =>
  from === to || (from.checkpointFault === "" && signatureOf(from) === signatureOf(to));

const missingInstructions = (from: NodeInfo, to: NodeInfo): string[] => {
  const there = new Set(to.cpuFlags);
  return from.cpuFlags.filter((flag) => INSTRUCTIONS.test(flag) && !there.has(flag));
};

/** CPU flags that each stand for registers in the XSAVE area. */
const REGISTERS = ["xsave", "avx", "mpx", "avx512f", "ospke", "amx_tile"];
const RESTART = "move the container with --mode cold, which restarts it";

/**
 * Returns why processes cannot continue on a host although it has all their CPU instructions. The check is skipped if
 * neither node has a `platform`, so that older log entries replay unchanged.
 */
const otherPlatform = (from: NodeInfo, to: NodeInfo): string | undefined => {
  if (from.platform === undefined && to.platform === undefined) return undefined;
  // Compare the CPU flags first: they cover agents that report no XSAVE size, and they name the difference.
  const more = REGISTERS.filter((flag) => to.cpuFlags.includes(flag) && !from.cpuFlags.includes(flag));
  const difference =
    more.length > 0
      ? `has more registers (${more.join(", ")}) and thus another XSAVE area, which would overwrite the stacks of running programs`
      : platformDifference(from.platform, to.platform);
  return difference && `unlike ${from.name}, node ${to.name} ${difference}: ${RESTART}`;
};

/** Returns why `to` cannot restore the dumps of `from`. */
export const otherCriu = (from: Pick<NodeInfo, "criuVersion" | "name">, to: NodeInfo): string | undefined =>
  from.criuVersion === to.criuVersion || canRestore(to.criuVersion, from.criuVersion)
    ? undefined
    : `node ${to.name} has CRIU ${to.criuVersion}, but ${from.name} has ${from.criuVersion}, and dumps go only to the same or a newer release: upgrade ${to.name}`;

/** Returns why a program that ran on `from` cannot even be started on `to`; undefined means that it can. */
export const otherArchitecture = (from: NodeInfo, to: NodeInfo): string | undefined =>
  from.arch === to.arch
    ? undefined
    : `node ${to.name} has another architecture: ${to.arch}, not ${from.arch} like ${from.name}`;

/**
 * Returns why nothing that runs on `from` can be moved to `to`, in words for an operator; empty means that it can.
 */
export const hostDifferences = (from: NodeInfo, to: NodeInfo): string[] => {
  const reasons: string[] = [];
  const foreign = otherArchitecture(from, to);
  if (foreign !== undefined) reasons.push(foreign);
  else {
    const missing = missingInstructions(from, to);
    if (missing.length > 0)
      reasons.push(
        `the CPU of node ${to.name} lacks ${someOf(missing, MISSING_SHOWN)}, which programs on ${from.name} may be using: ` +
          `move the container to a node with these features, or remove it and run it again on ${to.name}`,
      );
    const other = missing.length > 0 ? undefined : otherPlatform(from, to);
    if (other !== undefined) reasons.push(other);
  }
  if (from.checkpointFault !== "")
    reasons.push(
      `CRIU and the kernel of node ${from.name} (${from.criuVersion}, ${from.kernel}) are incompatible (${from.checkpointFault}): run deploy/setup.sh there`,
    );
  if (to.checkpointFault !== "")
    reasons.push(
      `CRIU and the kernel of node ${to.name} (${to.criuVersion}, ${to.kernel}) are incompatible (${to.checkpointFault}): run deploy/setup.sh there`,
    );
  const criu = otherCriu(from, to);
  if (criu !== undefined) reasons.push(criu);
  return reasons;
};

const MAX_CPUS = "most-cpus:";
/** Returns the need that stands for ObservedAllocation.mostCpus. */
export const atMostCpus = (count: number): string => `${MAX_CPUS}${count}`;

export const provides = ({ features, platform }: NodeInfo, need: string): boolean =>
  need.startsWith(MAX_CPUS)
    ? (platform?.possibleCpus ?? 0) <= Number(need.slice(MAX_CPUS.length))
    : features.includes(need);

const lackOf = ({ platform }: NodeInfo, need: string): string =>
  need.startsWith(MAX_CPUS)
    ? `has ${platform?.possibleCpus} possible CPUs, and a process has an AIO ring that can be restored with at most ${need.slice(MAX_CPUS.length)}: ${RESTART}`
    : (LACKS.get(need) ?? `lacks ${need}, which the container uses`);

/**
 * Returns the kernel features that the container uses (as its node reports them) and the other host lacks, as
 * messages.
 */
export const missingFeatures = (needs: readonly string[], to: NodeInfo): string[] =>
  needs.filter((need) => !provides(to, need)).map((need) => `node ${to.name} ${lackOf(to, need)}`);

const OTHER_CGROUPS = "has another version of cgroups than the container sees: move it with --mode cold";
const LACKS: ReadonlyMap<string, string> = new Map([
  [Feature.encryption, "cannot encrypt the container network, which needs WireGuard"],
  [Feature.lan6, "cannot give IPv6 addresses of a LAN, which need IPv6"],
  [Feature.volumes, "cannot have volumes, which need btrfs-progs and loop devices"],
  [Feature.xfsVolumes, "cannot have volumes with XFS, which need xfsprogs and loop devices"],
  [Feature.diskQuota, "cannot enforce --disk, which needs btrfs-progs and loop devices"],
  [Feature.ioRates, "cannot limit I/O, which needs a data folder on a block device"],
  [Feature.ioWeight, "cannot follow --io-weight, which needs BFQ or io.cost on its data disk"],
  [Feature.netRate, "cannot enforce --net-rate, which needs tc"],
  [Feature.cpuShares, "cannot follow --cpu-weight and --cpuset, which need their controllers"],
  [Feature.swap, "cannot enforce --swap, which needs a kernel that accounts for swap"],
  [
    "ipv6",
    "has no IPv6, and a process has an IPv6 socket open: enable IPv6 there, or let the program listen only on IPv4",
  ],
  [
    Feature.system,
    "cannot run system containers: they need Linux 6.1, user namespaces and a mounted cgroup v2 hierarchy",
  ],
  [Feature.isolated, "cannot isolate containers, which needs Linux 6.1 and user namespaces"],
  [Feature.lxcfs, "has no lxcfs, which the container needs: start that service there, and restart the agent"],
  [Feature.cgroupV1, OTHER_CGROUPS],
  [Feature.cgroupV2, OTHER_CGROUPS],
]);
