/** Shows containers as JSON and as tables. Pure. */

import type { ContainerInfo } from "../../../proto/gen/godwit/v1/api.ts";
import { MigrationPolicy } from "../../../proto/gen/godwit/v1/spec.ts";
import type { Column } from "../output.ts";
import { formatAge, formatBytes } from "../../../shared/text/quantity.ts";
import { limitRows, limitsDocument, memoryLimitCell, memoryLimitText } from "../../text/limits.ts";
import { sleepDocument, sleepPhrases } from "../../text/sleep.ts";
import { dash, textOrNull, timeOrNull } from "../../text/words.ts";
import { SETTINGS } from "../../../proto/settings/all.ts";
import { labelText } from "../../../proto/settings/declared/names.ts";
import { inOrder } from "../../../proto/settings/order.ts";
import { unlessEmpty } from "../../../proto/settings/plain.ts";
import type { Rows } from "../../../proto/settings/setting.ts";
import { jsonOf, rowsOf } from "../../../proto/settings/table.ts";
import { policyWord } from "../../../proto/settings/words.ts";

/** Drops the prefix length: what remains is the address to connect to. */
export const plainAddress = (address: string): string => address.split("/", 1)[0] ?? "";

/** Whether the container's command has ended, so that its exit code counts. A preempted container will run again. */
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
  if (info.state === "paused" && info.sleep?.asleep) return "paused, asleep";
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
    spec: spec === undefined ? null : jsonOf(SETTINGS, spec, null),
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

function addressRows({ addresses }: ContainerInfo): Rows {
  const { lan, links = [] } = addresses ?? {};
  const inNetworks = links.map(
    ({ address, address6, network }) =>
      `${network} (${[address, address6].filter(Boolean).map(plainAddress).join(", ")})`,
  );
  return {
    "LAN address": lan && `${[lan.address, lan.address6].filter(Boolean).join(", ")} (${lan.network})`,
    Networks: unlessEmpty(inNetworks.join(", ")),
  };
}

/** Returns the rows of `inspect`, in which the container's state and its settings are mixed. */
export function containerFields(info: ContainerInfo, nowMs: number): (readonly [string, string])[] {
  const { health, healthOutput, message, spec, state } = info;
  const rows: Rows = {
    Name: spec?.name ?? info.id,
    Id: info.id,
    State: message === "" || message === state ? state : `${state}: ${message}`,
    Desired: info.desired,
    Node: dash(info.node),
    Epoch: String(info.epoch),
    Address: dash(plainAddress(info.address)),
    ...addressRows(info),
    Restarts: String(info.restarts),
    Memory: `${formatBytes(info.memoryBytes)}, limit ${memoryLimitText(info)}`,
    ...limitRows(info),
    Created: `${formatAge(nowMs - info.createdAtMs)} ago`,
    Sleep: unlessEmpty(sleepPhrases(info, nowMs).join("; ")),
    "Exit code": hasEnded(info) ? String(info.exitCode) : undefined,
    Health: unlessEmpty(health) && (healthOutput === "" ? health : `${health}: ${healthOutput}`),
    Killed: memoryKillsText(info),
    Restarting: info.restartInMs > 0 ? `in ${Math.ceil(info.restartInMs / 1_000)} s` : undefined,
    Job: info.job,
    Service: unlessEmpty(info.service) && `${info.service}, revision ${info.serviceRevision}`,
    Zone: info.zone === undefined ? undefined : `${info.zone}; it moves only within this zone`,
    Moving: unlessEmpty(info.migrationId),
    ...(spec && rowsOf(SETTINGS, spec)),
  };
  return inOrder("rows", Object.entries(rows), ([title]) => title).flatMap(([title, text]) =>
    text === undefined ? [] : [[title, text] as const],
  );
}
