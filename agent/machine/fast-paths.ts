/** Finds the fast paths and features that this host lacks, with the probes that the agent itself uses. */

import { existsSync, mkdirSync, mkdtempDisposableSync } from "node:fs";

import { type AgentConfig } from "../config.ts";
import { aioStateOf } from "../memory/io/aio.ts";
import { kernelTcp } from "../native/kernel-tcp.ts";
import { detectWriteTracking, possibleTracking } from "../memory/tracking/support.ts";
import { Journal } from "../runtime/layer/journal.ts";
import { WrittenBlocks } from "../runtime/layer/written-blocks.ts";
import { diskOf } from "../runtime/limits/data-disk.ts";
import { hasFileSystem } from "../runtime/limits/host-support.ts";
import { messageOf } from "../../shared/error.ts";
import { readText } from "../../shared/linux/proc.ts";
import { mustRun } from "../../shared/programs/command.ts";
import { type Finding, ok, warning } from "../../proto/contract/verdict.ts";
import { findOwnProgram } from "../../shared/programs/installed.ts";

interface Host {
  /** The data folder, or the nearest one above it that exists. */
  readonly folder: string;
  readonly config: Pick<AgentConfig, "writeTracking">;
}

interface FastPath {
  /** Returns or throws the reason why the host lacks this fast path. */
  readonly probe: (host: Host) => Promise<string | undefined> | string | undefined;
  readonly gain: string;
  readonly cost: string;
  readonly cure: (host: Host) => string;
}

function tracking({ config }: Host): string | undefined {
  const { kind, reason } = detectWriteTracking(config.writeTracking);
  if (kind === "write-protect") return undefined;
  return kind === "soft-dirty" ? "only soft-dirty bits" : `none, not even for the freeze (${reason})`;
}

/** Has godwit-crowd survey this process, as it would a container. Its input then ends, so it goes no further. */
async function crowds(): Promise<string | undefined> {
  const program = findOwnProgram("crowd");
  if (program === undefined) return "deploy/setup.sh has not built godwit-crowd";
  const { stdout } = await mustRun(program, ["/", "", "", "0"], { input: `${process.pid}\n` });
  return (JSON.parse(stdout) as { missed: string }).missed || undefined;
}

async function journal({ folder }: Host): Promise<undefined> {
  using parent = mkdtempDisposableSync(`${folder}/.godwit-doctor-`);
  mkdirSync(`${parent.path}/upper`);
  using _ = await Journal.start(`${parent.path}/upper`, true);
}

async function blocks({ folder }: Host): Promise<string | undefined> {
  let why: unknown;
  return (await WrittenBlocks.isAvailable(folder, (reason) => (why = reason))) ? undefined : messageOf(why);
}

function nativeAio(): string | undefined {
  try {
    aioStateOf(process.pid);
    return undefined;
  } catch (error) {
    return messageOf((error as Error).cause);
  }
}

/** Returns the remedy if something keeps all of Godwit's BPF programs from loading. */
function bpfCure(): string | undefined {
  if (!existsSync("/sys/kernel/btf/vmlinux"))
    return "boot a kernel with BTF (CONFIG_DEBUG_INFO_BTF), such as Debian's";
  return readText("/sys/kernel/security/lockdown").includes("[confidentiality]")
    ? "boot with lockdown=integrity: with confidentiality, BPF may not read the kernel's memory"
    : undefined;
}

const FAST_PATHS: Record<string, FastPath> = {
  tracking: {
    probe: tracking,
    gain: "write protection finds the written pages",
    cost: "each round of a move reads all memory, and the blackout grows faster with its size",
    cure: () =>
      possibleTracking().includes("write-protect")
        ? 'take "writeTracking" out of agent.json, or install what is missing'
        : "boot Linux 6.7 or later, as Debian 13 has it",
  },
  crowds: {
    probe: crowds,
    gain: "BPF lists threads, files and mappings",
    cost: "CRIU moves each thread, child and connection itself, in a longer blackout; a move ends timed waits early, and loses Landlock and SEM_UNDO",
    cure: () => bpfCure() ?? "boot Linux 6.1 or later",
  },
  connections: {
    probe: () => {
      const kernel = kernelTcp();
      return kernel instanceof Error ? kernel.message : undefined;
    },
    gain: "BPF reads the connections that belong to no process",
    cost: "a move waits for connections that are being opened or closed, and is refused if they do not finish",
    cure: () => bpfCure() ?? "boot Linux 5.19 or later",
  },
  "file journal": {
    probe: journal,
    gain: "fanotify names the changed files",
    cost: "the blackout grows with the number of files that a container has written",
    cure: ({ folder }) => `use Linux 6.5 or later, with ${folder} on ext4, XFS, or btrfs outside a subvolume`,
  },
  "large files": {
    probe: blocks,
    gain: "BPF names the changed blocks",
    cost: "a changed file outside volumes is hashed whole in the blackout",
    cure: ({ folder }) => bpfCure() ?? `put ${folder} on ext4, XFS or btrfs, or keep large files in volumes`,
  },
  "native AIO": {
    probe: nativeAio,
    gain: "BPF counts the requests in flight",
    cost: "programs that use io_submit cannot move live",
    cure: () => bpfCure() ?? "boot Linux 5.19 or later",
  },
  btrfs: {
    probe: async () => ((await hasFileSystem("btrfs")) ? undefined : "not available"),
    gain: "for volumes and disk quotas",
    cost: "this host takes no volumes, and no containers with --disk",
    cure: () => "install btrfs-progs, and boot a kernel with btrfs and loop devices",
  },
  XFS: {
    probe: async () => ((await hasFileSystem("xfs")) ? undefined : "not available"),
    gain: "for the volumes of databases",
    cost: "this host takes no volumes with XFS",
    cure: () => "install xfsprogs, and boot a kernel with XFS and loop devices",
  },
  "data disk": {
    probe: async ({ folder }) =>
      (await diskOf(folder)) === undefined ? `${folder} is on no block device` : undefined,
    gain: "a block device, as I/O limits need it",
    cost: "this host cannot enforce I/O limits",
    cure: ({ folder }) => `put ${folder} on ext4, XFS or btrfs; with ZFS, make one in a zvol`,
  },
};

/** A missing fast path is only a warning, because the agent works without it. */
export async function examineFastPaths(host: Host): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const [check, { cost, cure, gain, probe }] of Object.entries(FAST_PATHS)) {
    const lack = await Promise.try(probe, host).catch(messageOf);
    findings.push({ check, ...(lack === undefined ? ok(gain) : warning(`${lack}: ${cost}`, cure(host))) });
  }
  return findings;
}
