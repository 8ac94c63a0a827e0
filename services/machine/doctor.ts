/** Checks whether this machine can be a host, and suggests a fix for each problem. It changes nothing. */

import {
  closeSync,
  existsSync,
  fdatasyncSync,
  globSync,
  mkdtempDisposableSync,
  openSync,
  readFileSync,
  statfsSync,
  writeSync,
} from "node:fs";
import { release } from "node:os";
import { basename, dirname } from "node:path";

import { findProgram, readAgentConfig } from "../../agent/config.ts";
import { criuVersion } from "../../agent/criu/criu.ts";
import { runCommand } from "../../shared/programs/command.ts";
import { parseCgroupMounts } from "../../agent/runtime/container/cgroup-layout.ts";
import { Runc } from "../../agent/runtime/container/runc.ts";
import { findPathMtu, pinging } from "../../agent/runtime/network/path-mtu.ts";
import { messageOf } from "../../shared/error.ts";
import { expiriesOf, natsExpiries } from "../../shared/net/certificate-expiry.ts";
import { DAY_MS, HOW_TO_RENEW, WARN_BEFORE_MS } from "../../shared/net/expiry-words.ts";
import { openHoles } from "../../scheduler/mod.ts";
import { formatBytes } from "../../shared/text/quantity.ts";
import { examineFastPaths } from "./checks/fast-paths.ts";
import { firewall } from "./checks/firewall.ts";
import { interfaceWith } from "./checks/own-address.ts";
import { failed, type Finding, ok, type Surroundings, type Verdict, warning } from "./checks/verdict.ts";
import { ask } from "./control-client.ts";
import { DATA_DIR, FILES, isControlMachine, pairOf, readMembership } from "./files.ts";
import { lineOf } from "./host.ts";
import { checkpointFault } from "../../agent/migration/self-test/fitness.ts";

const SLOW_SYNC_MS = 50;
const LITTLE_BYTES = 5 * 2 ** 30;
const SKEW_MS = 2_000;

const agentConfig = () => (existsSync(FILES.agent) ? readAgentConfig(FILES.agent) : undefined);

/** Tests the kernel features in a temporary network namespace. */
async function kernel(): Promise<Verdict> {
  const [major = 0, minor = 0] = release().split(".").map(Number);
  if (major * 100 + minor < 516) return failed(`Linux ${release()}`, "install Linux 5.16 or later");
  const parts = {
    veth: "ip link add type veth",
    bridge: "ip link add type bridge",
    vxlan: "ip link add type vxlan id 1 dstport 1",
    macvlan: "ip link add name base type veth && ip link add link base type macvlan",
    nftables:
      "nft 'add table ip t; add chain ip t c { type nat hook postrouting priority 0; }; add rule ip t c masquerade'",
    overlay: "grep -qw overlay /proc/filesystems || modprobe overlay",
  };
  const missing: string[] = [];
  for (const [name, script] of Object.entries(parts))
    if ((await runCommand("unshare", ["--net", "sh", "-c", script])).code !== 0) missing.push(name);
  return missing.length === 0
    ? ok(`Linux ${release()}`)
    : failed(
        `Linux ${release()} lacks ${missing.join(", ")}`,
        "boot Debian's own kernel (linux-image-amd64)",
      );
}

function cgroups(): Verdict {
  const { mode } = parseCgroupMounts(
    readFileSync("/proc/self/mountinfo", "utf8"),
    readFileSync("/proc/self/cgroup", "utf8"),
  );
  const controllers =
    mode === "v2" ? readFileSync("/sys/fs/cgroup/cgroup.controllers", "utf8").split(/\s/) : [];
  const missing = ["cpu", "memory", "pids"].filter(
    (name) => !controllers.includes(name) && !existsSync(`/sys/fs/cgroup/${name}`),
  );
  return missing.length === 0
    ? ok(mode)
    : failed(
        `${mode}, without ${missing.join(", ")}`,
        "take cgroup_disable off the kernel's command line, and reboot",
      );
}

async function criu(): Promise<Verdict> {
  const path = findProgram("criu");
  const version = await criuVersion(path);
  const fault = await checkpointFault(path, version);
  return fault === ""
    ? ok(version)
    : failed(fault, "boot Debian's own kernel, or upgrade Godwit, which brings CRIU");
}

async function runc(): Promise<Verdict> {
  const version = await new Runc(findProgram("runc"), "/nonexistent").version();
  const holes = openHoles(version);
  return holes.length === 0
    ? ok(version)
    : warning(`${version} is vulnerable to ${holes.join(", ")}`, "upgrade Godwit or runc");
}

async function membership({ controlTimeMs }: Surroundings): Promise<Verdict | undefined> {
  return await controlTimeMs?.().then(
    () => ok("it knows this host"),
    (error: unknown) =>
      failed(
        messageOf(error),
        "see 'godwit status' on a control machine; a host that was removed has to join again",
      ),
  );
}

async function clock({ controlTimeMs }: Surroundings): Promise<Verdict> {
  const cure =
    "install systemd-timesyncd or chrony: certificates and the times of events depend on the clock";
  const beforeMs = Date.now();
  const otherMs = await controlTimeMs?.().catch(() => undefined);
  const skewMs = otherMs === undefined ? 0 : Math.max(beforeMs - otherMs, otherMs - Date.now());
  if (skewMs > SKEW_MS)
    return warning(`${Math.round(skewMs / 1_000)} s away from the control machine's`, cure);
  const said = await runCommand("timedatectl", ["show", "--value", "--property", "NTPSynchronized"]).catch(
    () => undefined,
  );
  return said?.stdout.trim() === "yes" ? ok("synchronized") : warning("not known to be synchronized", cure);
}

async function mtu({ address, controlAddress }: Surroundings): Promise<Verdict | undefined> {
  if (address === undefined) return undefined;
  const name = interfaceWith(address);
  if (name === undefined)
    return failed(`no interface has the address ${address}`, "give one of this machine's with --address");
  const own = Number(readFileSync(`/sys/class/net/${name}/mtu`, "utf8"));
  if (controlAddress === undefined || controlAddress === address) return ok(`${own} on ${name}`);
  const path = await findPathMtu(pinging(address, controlAddress), own, 1_500);
  if (path === undefined)
    return warning(
      `${controlAddress} answers no ping`,
      "let pings pass between hosts, so that a smaller MTU is found",
    );
  return path === own
    ? ok(`${own} on ${name} and to ${controlAddress}`)
    : warning(
        `${own} on ${name}, but ${path} to ${controlAddress}`,
        `moves may stall: set the MTU of ${name} to ${path}, or mend the path`,
      );
}

function dataFolder(): string {
  let folder = agentConfig()?.dataDir ?? DATA_DIR;
  while (!existsSync(folder)) folder = dirname(folder);
  return folder;
}

function syncTime(): Verdict {
  using folder = mkdtempDisposableSync(`${dataFolder()}/.godwit-doctor-`);
  const file = openSync(`${folder.path}/probe`, "w");
  const times = Array.from({ length: 9 }, () => {
    const beganMs = performance.now();
    writeSync(file, Buffer.alloc(4_096, 1));
    fdatasyncSync(file);
    return performance.now() - beganMs;
  });
  closeSync(file);
  const ms = times.sort((a, b) => a - b)[4] ?? 0;
  const found = `${ms.toFixed(1)} ms`;
  return ms < SLOW_SYNC_MS
    ? ok(found)
    : warning(found, "put /var/lib on a faster disk: each blackout waits for one such write");
}

function freeSpace(): Verdict {
  const folder = dataFolder();
  const { bavail, bsize } = statfsSync(folder);
  const found = `${formatBytes(bavail * bsize)} in ${folder}`;
  return bavail * bsize > LITTLE_BYTES
    ? ok(found)
    : warning(found, "make room for images and the files of containers");
}

/** Covers the usual folder, the files that the agent's configuration names, and the agent's nats-servers. */
async function certificates(): Promise<Verdict | undefined> {
  const { natsTls, natsUrl = "" } = agentConfig() ?? {};
  const caFile = pairOf("ca").certFile;
  const files = globSync(`${dirname(caFile)}/*.crt`).map((path) =>
    path === caFile ? { caFile } : { certFile: path },
  );
  const all = [
    ...[...files, natsTls].map(expiriesOf),
    natsTls === undefined ? {} : await natsExpiries(natsUrl, natsTls),
  ];
  const [first] = all.flatMap((some) => Object.entries(some)).sort(([, a], [, b]) => a - b);
  if (first === undefined) return undefined;
  const [[name, atMs], nowMs] = [first, Date.now()];
  const renewsItself = readMembership() !== undefined && name !== caFile && name.startsWith("/");
  const cure = renewsItself
    ? "run 'godwit certificate renew', and see why godwit-renew.timer has not"
    : HOW_TO_RENEW;
  if (atMs <= nowMs) return failed(`${basename(name)} has expired`, cure);
  const found = `${basename(name)} ends first, in ${Math.floor((atMs - nowMs) / DAY_MS)} days`;
  return atMs < nowMs + WARN_BEFORE_MS ? warning(found, cure) : ok(found);
}

const CHECKS: Record<string, (around: Surroundings) => Promise<Verdict | undefined> | Verdict | undefined> = {
  kernel,
  cgroups,
  CRIU: criu,
  runc,
  cluster: membership,
  clock,
  MTU: mtu,
  firewall,
  "disk sync": syncTime,
  "free space": freeSpace,
  certificates,
};

/** Examines this machine, including its cluster membership if it has one. */
export function examineHost(): Promise<Finding[]> {
  const own = readMembership();
  const address = agentConfig()?.underlayAddress;
  return examine({
    address,
    controlAddress: own?.hosts.find((one) => one !== address) ?? own?.hosts[0],
    isOnlyHost: own !== undefined && !isControlMachine(),
    controlTimeMs: own && (async () => (await ask(lineOf(own), "status", { node: own.node })).nowMs),
  });
}

export async function examine(around: Surroundings): Promise<Finding[]> {
  const findings: Finding[] = [];
  for (const [check, run] of Object.entries(CHECKS)) {
    const verdict = await Promise.try(run, around).catch((error: unknown) => failed(messageOf(error), ""));
    if (verdict !== undefined) findings.push({ check, ...verdict });
  }
  return [...findings, ...(await examineFastPaths({ folder: dataFolder(), config: agentConfig() ?? {} }))];
}
