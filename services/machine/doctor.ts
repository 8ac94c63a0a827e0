/** Checks whether this machine can be a host, and suggests a fix for each problem. It changes nothing. */

import {
  closeSync,
  existsSync,
  fdatasyncSync,
  globSync,
  mkdtempDisposableSync,
  openSync,
  writeSync,
} from "node:fs";
import { basename, dirname } from "node:path";

import { readAgentConfig } from "../../agent/config.ts";
import { runCommand } from "../../shared/programs/command.ts";
import { messageOf } from "../../shared/error.ts";
import { expiriesOf, natsExpiries } from "../../shared/net/certificate-expiry.ts";
import { DAY_MS, HOW_TO_RENEW, WARN_BEFORE_MS } from "../../shared/net/expiry-words.ts";
import { openHoles } from "../../scheduler/mod.ts";
import { formatBytes } from "../../shared/text/quantity.ts";
import { examineFastPaths } from "../../agent/machine/fast-paths.ts";
import { firewall } from "../../agent/machine/firewall.ts";
import { cgroups, criu, kernel, mtu, runcVersion } from "../../agent/machine/requirements.ts";
import {
  failed,
  type Finding,
  ok,
  type Surroundings,
  type Verdict,
  warning,
} from "../../proto/contract/verdict.ts";
import { roomIn } from "../../shared/files/disk-room.ts";
import { ask } from "./control-client.ts";
import { DATA_DIR, FILES, isControlMachine, pairOf, readMembership } from "./files.ts";
import { lineOf } from "./host.ts";

const SLOW_SYNC_MS = 50;
const LITTLE_BYTES = 5 * 2 ** 30;
const SKEW_MS = 2_000;

const agentConfig = () => (existsSync(FILES.agent) ? readAgentConfig(FILES.agent) : undefined);

async function runc(): Promise<Verdict> {
  const version = await runcVersion();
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
  const { freeBytes } = roomIn(folder);
  const found = `${formatBytes(freeBytes)} in ${folder}`;
  return freeBytes > LITTLE_BYTES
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
