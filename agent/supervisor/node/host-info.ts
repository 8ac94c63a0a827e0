/** Describes this node and measures its load, for the reports to the leader. */

import { X509Certificate } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { arch, cpus, freemem, loadavg, networkInterfaces, release, totalmem } from "node:os";

import { interfaceFeature } from "../../../proto/contract/network.ts";
import { checkLabels } from "../../../proto/contract/node-labels.ts";
import { Feature } from "../../../proto/contract/sandbox.ts";
import { VERSION } from "../../../shared/daemon/version.ts";
import { fencedStorageFeature, storageFeature } from "../../../proto/contract/volumes.ts";
import type { Load } from "../../../proto/gen/godwit/v1/agent.ts";
import { NodeInfo } from "../../../proto/gen/godwit/v1/log.ts";
import type { Pressure } from "../../../proto/gen/godwit/v1/spec.ts";
import { roomIn } from "../../../shared/files/disk-room.ts";
import { findOwnProgram } from "../../../shared/programs/installed.ts";
import type { AgentContext } from "../agent-context.ts";
import { memoryRoomBytes } from "../../runtime/container/host-reserve.ts";
import { hasLxcfs } from "../../runtime/container/lxcfs.ts";
import { CONTAINERS_CGROUP } from "../../runtime/container/paths.ts";
import { supportedLimits } from "../../runtime/limits/host-support.ts";
import { HAS_IPV6 } from "../../runtime/network/ipv6.ts";
import { BRIDGE, WIREGUARD } from "../../runtime/network/names.ts";
import { hasWireGuard } from "../../runtime/network/wireguard.ts";
import { announced, SPEAKS } from "../../../proto/contract/speaks.ts";

const MAX_INTERFACES = 64;

/** Describes what this node is and can do. */
export async function describeNode(host: AgentContext): Promise<NodeInfo> {
  const { config } = host;
  const features = await featuresOf(host);
  return NodeInfo.fromPartial({
    name: config.node,
    cpuMillis: config.cpuMillis ?? cpus().length * 1000,
    memoryBytes: config.memoryBytes ?? totalmem(),
    underlayAddress: config.underlayAddress,
    kernel: release(),
    criuVersion: host.criuVersion,
    runcVersion: await host.runc.version(),
    godwitVersion: VERSION,
    arch: arch(),
    cgroupMode: host.cgroups.mode,
    cpuFlags: cpuFlags(),
    platform: host.platform,
    keepsCopies: true,
    streamKey: Buffer.from(host.identity.publicKey),
    features: announced(features),
    speaks: SPEAKS,
    prefersXfs: features.includes(Feature.xfsVolumes) || undefined,
    checkpointFault: host.criuFault,
    diskBytes: config.diskBytes ?? roomIn(config.dataDir).sizeBytes,
    labels: sortedLabels(checkLabels(config.labels ?? {}).valid),
    ...(config.natsTls === undefined
      ? {}
      : {
          certificateFingerprint: new X509Certificate(readFileSync(config.natsTls.certFile)).fingerprint256,
        }),
  });
}

/** Lists the features of this host that containers may rely on, and that other hosts may lack. */
async function featuresOf(host: AgentContext): Promise<string[]> {
  const { cgroups, config, segmentsProgram } = host;
  const limits = await supportedLimits(cgroups, config.dataDir);
  // Kernels that have /dev/userfaultfd also support idmapped mounts below an overlay.
  const mapsIds = ["/dev/userfaultfd", "/proc/self/ns/user"].every(existsSync);
  const has = {
    ipv6: HAS_IPV6,
    [Feature.lan6]: HAS_IPV6,
    [Feature.system]: cgroups.mode !== "v1" && mapsIds,
    [Feature.isolated]: mapsIds,
    [Feature.lxcfs]: hasLxcfs(),
    [Feature.cgroupV1]: cgroups.mode !== "v2",
    [Feature.cgroupV2]: cgroups.mode === "v2",
    [Feature.segments]: segmentsProgram !== undefined,
    [Feature.relay]: findOwnProgram("relay") !== undefined,
    [Feature.encryption]: await hasWireGuard(),
    ...Object.fromEntries(lanInterfaces().map((name) => [interfaceFeature(name), true])),
    ...limits,
    [Feature.volumes]: limits[Feature.diskQuota] === true,
    ...Object.fromEntries(Object.keys(config.storage ?? {}).map((name) => [storageFeature(name), true])),
    ...Object.fromEntries((config.fencedStorage ?? []).map((name) => [fencedStorageFeature(name), true])),
  };
  return Object.entries(has).flatMap(([feature, isThere]) => (isThere ? feature : []));
}

/** Lists the interfaces on which this host could answer for addresses of a LAN. */
function lanInterfaces(): string[] {
  return Object.entries(networkInterfaces())
    .filter(
      ([name, all = []]) =>
        ![BRIDGE, WIREGUARD].includes(name) &&
        all.some(({ family, internal }) => family === "IPv4" && !internal),
    )
    .map(([name]) => name)
    .sort()
    .slice(0, MAX_INTERFACES);
}

/** Flags of the first CPU; a restored program may have selected code paths based on them. */
function cpuFlags(): string[] {
  const line = /^flags\s*:\s*(.*)$/m.exec(readFileSync("/proc/cpuinfo", "utf8"))?.[1] ?? "";
  return line.split(" ").filter(Boolean).sort();
}

export function measureLoad(host: AgentContext, cpuMillisUsed: number, pressure: Pressure | undefined): Load {
  const residentBytes = host.cgroups.container(CONTAINERS_CGROUP).residentBytes();
  // A node with an enforced capacity is only a part of its machine, whose figures say nothing about it.
  const isPart = host.config.enforceCapacity === true;
  const waitingTasks = (pressure?.cpuSome?.avg60 ?? 0) / 100;
  return {
    cpuMillisUsed,
    memoryBytesUsed: isPart ? (residentBytes ?? 0) : totalmem() - freemem(),
    ...(residentBytes === undefined ? {} : { memoryRoomBytes: memoryRoomBytes(host.config, residentBytes) }),
    load1: isPart ? cpuMillisUsed / 1_000 + waitingTasks : (loadavg()[0] ?? 0),
    // Unlike performance.now(), this clock is not reset when the agent restarts.
    measuredAtMs: Number(process.hrtime.bigint() / 1_000n) / 1_000,
    diskBytesFree: roomIn(host.config.dataDir).freeBytes,
    ...host.kept.load,
    keptVolumes: host.volumes.kept.count,
    ...(pressure === undefined ? {} : { pressure }),
  };
}

/** Sorts the labels, so that a mere change of order in the file is not announced to the whole cluster. */
function sortedLabels(labels: Readonly<Record<string, string>>): Record<string, string> {
  return Object.fromEntries(Object.entries(labels).toSorted(([a], [b]) => (a < b ? -1 : 1)));
}
