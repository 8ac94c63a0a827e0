/** Checks what agents report about themselves, before it goes into the log. */

import { isIpv4 } from "../../shared/net/ipv4.ts";
import { isId, isName } from "../../proto/contract/ids.ts";
import { MAX_PORT } from "../../proto/contract/limits.ts";
import { checkLabels } from "../../proto/contract/node-labels.ts";
import { STREAM_KEY_BYTES } from "../../proto/contract/stream-key.ts";
import type { Report } from "../../proto/gen/godwit/v1/agent.ts";
import type { NodeInfo, Standstill } from "../../proto/gen/godwit/v1/log.ts";
import { quoted } from "../../proto/settings/invalid.ts";

export const MAX_TEXT = 256;
const MAX_CPU_MILLIS = 16_384_000;
const MAX_CPU_FLAGS = 1024;
const MAX_FEATURES = 256;
const MAX_INCARNATION = 64;
export const MAX_STOPPED = 64;
const STANDSTILL_ID = /^[0-9A-Za-z]{1,32}$/u;

const textFields = [
  "kernel",
  "criuVersion",
  "runcVersion",
  "godwitVersion",
  "arch",
  "cgroupMode",
  "checkpointFault",
] as const;

/** Returns what is wrong with the labels of a node, or undefined. */
export const nodeLabelsFault = (labels: { readonly [key: string]: string }): string | undefined =>
  checkLabels(labels).faults[0];

/**
 * Returns what is wrong with a node's description of itself, or undefined. The description goes into the log,
 * so it is bounded.
 */
export const nodeInfoFault = (info: NodeInfo): string | undefined => {
  if (!isName(info.name))
    return `${quoted(info.name)} is not a valid node name: use 1 to 63 lower-case letters, digits and dashes`;
  if (info.cpuMillis <= 0 || info.cpuMillis > MAX_CPU_MILLIS)
    return `the node reports ${info.cpuMillis / 1000} cpus, which is out of range`;
  const labels = nodeLabelsFault(info.labels);
  if (labels !== undefined) return labels;
  if (!Number.isSafeInteger(info.diskBytes) || info.diskBytes < 0)
    return `the node reports a disk of ${info.diskBytes} bytes, which is out of range`;
  if (info.memoryBytes <= 0) return "the node reports that it has no memory";
  if (!isIpv4(info.underlayAddress))
    return `${quoted(info.underlayAddress)} is not an IPv4 address to which other nodes can send`;
  for (const field of textFields)
    if (info[field].length > MAX_TEXT) return `the field ${field} is longer than ${MAX_TEXT} characters`;
  if ((info.certificateFingerprint ?? "").length > MAX_TEXT)
    return "the fingerprint of its certificate is too long";
  if (Object.values(info.platform ?? {}).some((value) => String(value).length > MAX_TEXT))
    return `a field of its platform is longer than ${MAX_TEXT} characters`;
  if (info.cpuFlags.length > MAX_CPU_FLAGS) return `the node reports more than ${MAX_CPU_FLAGS} cpu flags`;
  if (info.features.length > MAX_FEATURES) return `the node reports more than ${MAX_FEATURES} features`;
  if (info.streamKey.length !== 0 && info.streamKey.length !== STREAM_KEY_BYTES)
    return `a stream key has ${STREAM_KEY_BYTES} bytes, not ${info.streamKey.length}`;
  if (info.tunnelKey !== undefined && info.tunnelKey.length !== STREAM_KEY_BYTES)
    return `a tunnel key has ${STREAM_KEY_BYTES} bytes, not ${info.tunnelKey.length}`;
  if (info.leasePort > MAX_PORT) return `the lease port ${info.leasePort} is not a port number`;
  for (const text of [...info.cpuFlags, ...info.features])
    if (text.length > MAX_TEXT) return `a cpu flag or feature is longer than ${MAX_TEXT} characters`;
  return undefined;
};

/**
 * Returns what is wrong with a host's record of a time in which its containers were frozen, or undefined. The
 * record goes into the log.
 */
export const standstillFault = (standstill: Standstill): string | undefined => {
  const { beganAtMs, containerIds, id, lastedMs, reason } = standstill;
  if (!STANDSTILL_ID.test(id)) return "a freeze in the report has no valid id";
  if (!Number.isSafeInteger(beganAtMs) || beganAtMs < 0 || !Number.isSafeInteger(lastedMs))
    return "a freeze in the report has no valid time";
  if (reason.length > MAX_TEXT) return "the reason of a freeze in the report is too long";
  if (containerIds.length > MAX_STOPPED || !containerIds.every(isId))
    return "a freeze in the report has no valid list of containers";
  return undefined;
};

/**
 * Returns a fault for which the whole report must be refused, or undefined. `boundReport` corrects all other
 * faults.
 */
export const reportFault = (report: Report): string | undefined => {
  if (report.info === undefined && report.base === 0) return "the report does not name its node";
  if (report.base !== 0 && report.base >= report.number)
    return "the report builds on one that is not older than itself";
  if (report.incarnation === "" || report.incarnation.length > MAX_INCARNATION)
    return "the report has no valid incarnation";
  return report.info === undefined ? undefined : nodeInfoFault(report.info);
};
