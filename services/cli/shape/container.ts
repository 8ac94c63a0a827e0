/** Shows containers as JSON and as tables. Pure. */

import { DEFAULT_KEEP } from "../../../proto/contract/backups.ts";
import type { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { MigrationPolicy, type ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import type { Column } from "../output.ts";
import { formatAge, formatBytes, formatCpus, formatDuration } from "../../text/quantity.ts";
import { containerFields as writtenContainer } from "../../settings/container.ts";
import { allowanceText, networkingFields } from "../../settings/networking.ts";
import { sandboxFields } from "../../settings/sandbox.ts";
import { byKind, secretText } from "../../settings/secrets.ts";
import { volumeText } from "../../settings/volumes.ts";
import {
  diskAndRateFields,
  furtherLimitsDocument,
  limitsDocument,
  memoryLimitCell,
  memoryLimitText,
  processLimitFields,
} from "../../text/limits.ts";
import { constraintText, matchText, portText } from "./placement.ts";
import { sleepDocument, sleepPhrases } from "../../text/sleep.ts";
import {
  dash,
  failoverWord,
  policyWord,
  preemptionWord,
  restartWord,
  strategyWord,
  textOrNull,
  timeOrNull,
} from "../../text/words.ts";
import { routeText } from "../../settings/routes.ts";

/** Drops the prefix length: what remains is the address to connect to. */
export const plainAddress = (address: string): string => address.split("/", 1)[0] ?? "";
export const labelText = (labels: { readonly [key: string]: string }): string =>
  Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .sort()
    .join(",");

/** Whether the container's command is over, so that its exit code counts. One that makes room for another goes on. */
export const hasEnded = ({ desired, hadEnded, state }: ContainerInfo): boolean =>
  state === "exited" ||
  state === "failed" ||
  (state === "stopped" && desired === "stopped") ||
  hadEnded === true;

/** Returns the fields of `ps`. Scripts rely on the first nine. */
export function containerRow(info: ContainerInfo): Record<string, unknown> {
  return {
    name: info.spec?.name ?? info.id,
    id: info.id,
    image: info.spec?.image ?? "",
    node: info.node,
    state: info.state,
    address: plainAddress(info.address),
    restarts: info.restarts,
    epoch: info.epoch,
    labels: info.spec?.labels ?? {},
    message: textOrNull(info.message),
    createdAt: timeOrNull(info.createdAtMs),
    blockers: info.blockers,
    health: textOrNull(info.health),
    restartInMs: info.restartInMs === 0 ? null : info.restartInMs,
    service: textOrNull(info.service),
    waitsFor: info.waitsFor ?? null,
    limits: limitsDocument(info),
    zone: info.zone ?? null,
    memoryKills: info.memoryKills ?? null,
    diskUsedBytes: info.diskUsedBytes ?? null,
    exitCode:
      info.state === "exited" || info.state === "failed" || info.state === "stopped" ? info.exitCode : null,
    sleep: sleepDocument(info),
  };
}

/** Says which processes the kernel has killed because the container was out of memory; undefined if none. */
export function memoryKillsText({ memoryKills, node }: ContainerInfo): string | undefined {
  if (memoryKills === undefined || memoryKills.count === 0) return undefined;
  const { count, process } = memoryKills;
  const name = process === "" ? "" : count === 1 ? ` (${process})` : ` (the last one: ${process})`;
  return `out of memory: the kernel has killed ${count === 1 ? "1 process" : `${count} processes`} on ${node}${name}`;
}

/** Exit code of a process that was ended by SIGKILL. */
const KILLED = 128 + 9;

/**
 * Returns the state with the exit code or the result of the health check, or with the time until the next
 * restart, and with the process that was last killed for lack of memory.
 */
export function stateWord(info: ContainerInfo): string {
  const isUp = info.state === "running" || info.state === "migrating";
  const { count = 0, process = "" } = info.memoryKills ?? {};
  const isShort = count > 0 && (isUp || (info.state === "exited" && info.exitCode === KILLED));
  const kill = isShort ? `, out of memory${process === "" ? "" : `: ${process}`}` : "";
  const state = info.state === "exited" && info.exitCode >= 0 ? `exited (${info.exitCode})` : info.state;
  if (info.restartInMs > 0) return `${state}${kill}, restarting in ${Math.ceil(info.restartInMs / 1_000)}s`;
  if (info.waitsFor !== undefined) return `${info.state}, waits for ${info.waitsFor}`;
  if (info.state === "asleep" && info.sleep?.asleep?.lacks) return "asleep, waits for room";
  return `${isUp && info.health !== "" ? `${state} (${info.health})` : state}${kill}`;
}

/** Says in a few words whether the container can be moved, or what prevents it. */
function movableWord(info: ContainerInfo): string {
  if (info.state === "asleep") return info.spec?.migration === MigrationPolicy.NEVER ? "never" : "yes";
  if (info.state !== "running") return "-";
  if (info.spec?.migration === MigrationPolicy.NEVER || info.spec?.migration === MigrationPolicy.COLD)
    return policyWord(info.spec.migration);
  return info.blockers.length === 0 ? "yes" : info.blockers.map(({ kind }) => kind).join(",");
}

/** Returns all fields of one container, for `inspect`. */
export function containerDetail(info: ContainerInfo): Record<string, unknown> {
  const { spec } = info;
  return {
    ...containerRow(info),
    desired: info.desired,
    lanAddress: info.addresses?.lan?.address ?? null,
    lanAddress6: info.addresses?.lan?.address6 ?? null,
    networks: (info.addresses?.links ?? []).map(({ address, address6, network }) => ({
      name: network,
      address: plainAddress(address),
      address6: textOrNull(plainAddress(address6)),
    })),
    healthOutput: textOrNull(info.healthOutput),
    memoryBytes: info.memoryBytes,
    migration: textOrNull(info.migrationId),
    spec:
      spec === undefined
        ? null
        : {
            name: spec.name,
            image: spec.image,
            imageDigest: spec.imageDigest,
            command: spec.command,
            env: spec.env,
            workingDir: spec.workingDir,
            user: spec.user,
            limits: {
              memoryBytes: spec.limits?.memoryBytes ?? 0,
              cpus: (spec.limits?.cpuMillis ?? 0) / 1000,
              pids: spec.limits?.pids ?? 0,
              diskBytes: spec.limits?.diskBytes ?? 0,
              ...furtherLimitsDocument(spec.limits),
            },
            restart: restartWord(spec.restart),
            autoRemove: spec.autoRemove === true,
            migration: policyWord(spec.migration),
            failover: failoverWord(spec.failover),
            checkpointEverySeconds: spec.checkpointEverySeconds,
            backupEverySeconds: spec.backupEverySeconds,
            backupKeep: spec.backupKeep || DEFAULT_KEEP,
            blackoutBudgetMs: spec.blackoutBudgetMs,
            verifyMoves: spec.verifyMoves ?? null,
            sleepAfterSeconds: spec.sleepAfterSeconds ?? null,
            labels: spec.labels,
            node: textOrNull(spec.node),
            cures: !spec.noCures,
            stopGraceSeconds: spec.stopGraceSeconds,
            stopSignal: textOrNull(spec.stopSignal),
            hostname: textOrNull(spec.hostname),
            sandbox: spec.sandbox === undefined ? null : (sandboxFields(spec.sandbox) ?? {}),
            networking: spec.networking === undefined ? null : (networkingFields(spec.networking) ?? {}),
            volumes: spec.volumes.map(volumeText),
            secrets: byKind(spec.secrets).secrets.map(secretText),
            configs: byKind(spec.secrets).configs.map(secretText),
            health: writtenContainer(spec)["health"] ?? null,
            keepUnhealthy: spec.keepUnhealthy === true,
            backoff: spec.backoff ?? null,
            constraints: spec.constraints.map(constraintText),
            affinity: spec.affinity.map(matchText),
            antiAffinity: spec.antiAffinity.map(matchText),
            publish: spec.ports.map(portText),
            routes: spec.routing?.routes.map(routeText) ?? [],
            strategy: strategyWord(spec.strategy),
            project: spec.project || "default",
            priority: spec.priority,
            preemption: preemptionWord(spec.preemption),
          },
  };
}

export function containerColumns(nowMs: number): Column<ContainerInfo>[] {
  return [
    { title: "NAME", cell: (info) => info.spec?.name ?? info.id },
    { title: "ID", cell: (info) => info.id, wide: true },
    { title: "IMAGE", cell: (info) => info.spec?.image ?? "" },
    { title: "NODE", cell: (info) => dash(info.node) },
    { title: "STATE", cell: stateWord },
    { title: "ADDRESS", cell: (info) => dash(plainAddress(info.address)) },
    { title: "RESTARTS", cell: (info) => String(info.restarts), right: true },
    {
      title: "MEMORY",
      cell: (info) => (info.memoryBytes === 0 ? "-" : formatBytes(info.memoryBytes)),
      right: true,
    },
    { title: "LIMIT", cell: memoryLimitCell, right: true, wide: true },
    { title: "AGE", cell: (info) => formatAge(nowMs - info.createdAtMs), right: true },
    { title: "MOVABLE", cell: movableWord },
    { title: "EPOCH", cell: (info) => String(info.epoch), right: true, wide: true },
    { title: "LABELS", cell: (info) => dash(labelText(info.spec?.labels ?? {})), wide: true },
    { title: "MESSAGE", cell: (info) => info.message, wide: true },
  ];
}

/** Returns the placement rules that the container has. */
const ruleFields = (spec: ContainerSpec): (readonly [string, string])[] =>
  (
    [
      ["Constraints", spec.constraints.map(constraintText)],
      ["Affinity", spec.affinity.map(matchText)],
      ["Anti-affinity", spec.antiAffinity.map(matchText)],
      ["Published", spec.ports.map(portText)],
      ["Routes", spec.routing?.routes.map(routeText) ?? []],
      ["Aliases", spec.networking?.aliases ?? []],
      ["Allowed", [(spec.networking?.allow ?? []).map(allowanceText).join("; ")].filter(Boolean)],
      ["Outbound", spec.networking?.noOutbound === true ? ["no"] : []],
    ] as const
  )
    .filter(([, texts]) => texts.length > 0)
    .map(([name, texts]) => [name, texts.join(", ")] as const);

function addressFields({ addresses }: ContainerInfo): (readonly [string, string])[] {
  const { lan, links = [] } = addresses ?? {};
  const inNetworks = links.map(
    ({ address, address6, network }) =>
      `${network} (${[address, address6].filter(Boolean).map(plainAddress).join(", ")})`,
  );
  return [
    ...(lan === undefined
      ? []
      : [
          [
            "LAN address",
            `${[lan.address, lan.address6].filter(Boolean).join(", ")} (${lan.network})`,
          ] as const,
        ]),
    ...(links.length === 0 ? [] : [["Networks", inNetworks.join(", ")] as const]),
  ];
}

export function containerFields(info: ContainerInfo, nowMs: number): (readonly [string, string])[] {
  const { spec } = info;
  const limits = spec?.limits;
  const limit = (value: number, text: string): string => (value === 0 ? "none" : text);
  const rows: (readonly [string, string])[] = [
    ["Name", spec?.name ?? info.id],
    ["Id", info.id],
    [
      "State",
      info.message === "" || info.message === info.state ? info.state : `${info.state}: ${info.message}`,
    ],
    ["Desired", info.desired],
    ["Node", dash(info.node)],
    ["Epoch", String(info.epoch)],
    ["Address", dash(plainAddress(info.address))],
    ...addressFields(info),
    ["Image", `${spec?.image ?? ""} (${spec?.imageDigest ?? ""})`],
    ["Command", spec === undefined || spec.command.length === 0 ? "the image's own" : spec.command.join(" ")],
    ["Restarts", String(info.restarts)],
    ["Memory", `${formatBytes(info.memoryBytes)}, limit ${memoryLimitText(info)}`],
    ["Cpus", limit(limits?.cpuMillis ?? 0, formatCpus(limits?.cpuMillis ?? 0))],
    ...processLimitFields(info),
    ...diskAndRateFields(info),
    ["Restart", spec === undefined ? "-" : restartWord(spec.restart)],
    [
      "Migration",
      `${spec === undefined ? "-" : policyWord(spec.migration)}, blackout budget ${limit(spec?.blackoutBudgetMs ?? 0, formatDuration(spec?.blackoutBudgetMs ?? 0))}${spec?.verifyMoves === undefined ? "" : spec.verifyMoves ? ", verified" : ", not verified"}`,
    ],
    ["Failover", spec === undefined ? "-" : failoverWord(spec.failover)],
    [
      "Checkpoints",
      (spec?.checkpointEverySeconds ?? 0) === 0
        ? "by hand only"
        : `every ${formatDuration((spec?.checkpointEverySeconds ?? 0) * 1_000)}`,
    ],
    [
      "Backups",
      spec === undefined || spec.backupEverySeconds === 0
        ? "by hand only"
        : `every ${formatDuration(spec.backupEverySeconds * 1_000)}, keeps ${spec.backupKeep || DEFAULT_KEEP}`,
    ],
    ["Labels", dash(labelText(spec?.labels ?? {}))],
    ["Project", spec?.project || "default"],
    [
      "Priority",
      `${spec?.priority ?? 0}, preemption ${spec === undefined ? "-" : preemptionWord(spec.preemption)}`,
    ],
    ["Created", `${formatAge(nowMs - info.createdAtMs)} ago`],
  ];
  const sleep = sleepPhrases(info, nowMs);
  if (sleep.length > 0) rows.push(["Sleep", sleep.join("; ")]);
  if (hasEnded(info)) rows.push(["Exit code", String(info.exitCode)]);
  if (spec?.autoRemove === true) rows.push(["Removed", "when it ends"]);
  if (info.health !== "")
    rows.push(["Health", info.healthOutput === "" ? info.health : `${info.health}: ${info.healthOutput}`]);
  const sandbox = Object.entries(sandboxFields(spec?.sandbox) ?? {}).map(([name, value]) =>
    Array.isArray(value) ? `${name} ${value.join(", ")}` : name,
  );
  if (sandbox.length > 0) rows.push(["Sandbox", sandbox.join("; ")]);
  if (spec?.volumes[0] !== undefined) rows.push(["Volumes", spec.volumes.map(volumeText).join(" ")]);
  const { configs, secrets } = byKind(spec?.secrets ?? []);
  if (secrets.length > 0) rows.push(["Secrets", secrets.map(secretText).join(" ")]);
  if (configs.length > 0) rows.push(["Configs", configs.map(secretText).join(" ")]);
  const kills = memoryKillsText(info);
  if (kills !== undefined) rows.push(["Killed", kills]);
  if (info.restartInMs > 0) rows.push(["Restarting", `in ${Math.ceil(info.restartInMs / 1_000)} s`]);
  if (info.job !== undefined) rows.push(["Job", info.job]);
  if (info.service !== "") rows.push(["Service", `${info.service}, revision ${info.serviceRevision}`]);
  if (spec !== undefined) rows.push(...ruleFields(spec));
  if (info.zone !== undefined) rows.push(["Zone", `${info.zone}; it moves only within this zone`]);
  if (info.migrationId !== "") rows.push(["Moving", info.migrationId]);
  return rows;
}
