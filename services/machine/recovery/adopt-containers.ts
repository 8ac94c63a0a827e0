/** Gives each container of a restored state the host and the settings that it has now. Pure. */

import { amended, isAmended } from "../../../agent/model/amendment.ts";
import { type ContainerRecord, lacksMemory } from "../../../agent/model/record.ts";
import { withoutPrefix } from "../../../shared/net/ipv4.ts";
import { USUAL_LOG_BYTES } from "../../../proto/contract/limits-in-force.ts";
import { isOwnVolume } from "../../../proto/contract/volumes.ts";
import { withoutSlot } from "../../../proto/contract/isolation.ts";
import {
  Allocation,
  AllocationState,
  Container,
  DesiredState,
  type State,
} from "../../../proto/gen/godwit/v1/log.ts";
import { type ContainerSpec, DefaultLimits, Resources } from "../../../proto/gen/godwit/v1/spec.ts";
import {
  hostOf,
  imageOf,
  refsOf,
  secretOf,
  specWithDefaults,
  withoutVersions,
} from "../../../scheduler/mod.ts";
import type { Copy, Findings } from "./findings.ts";

type Settings = Pick<Container, "defaultLimits" | "spec">;

/**
 * A host knows only the effective limits. Those that equal the cluster's defaults become defaults again, because nodes
 * would otherwise reserve capacity for them.
 */
function withoutDefaults(spec: ContainerSpec, state: State, known: Container | undefined): Settings {
  const defaults = [known?.defaultLimits, state.defaultLimits].flatMap((one) => one ?? []);
  if (defaults.length === 0) return { spec, defaultLimits: undefined };
  const limits = Resources.create(spec.limits);
  const shares = Object.values(state.nodes).flatMap(({ info }) =>
    defaults.map(({ memoryPercent }) => Math.floor(((info?.memoryBytes ?? 0) * memoryPercent) / 100)),
  );
  const besides = { memoryBytes: shares, pids: [], openFiles: [], logBytes: [USUAL_LOG_BYTES] };
  const defaultLimits = DefaultLimits.create();
  for (const key of ["memoryBytes", "pids", "openFiles", "logBytes"] as const) {
    const value = limits[key] ?? 0;
    if (![...defaults.map((one) => one[key]), ...besides[key]].includes(value)) continue;
    defaultLimits[key] = value;
    if (key === "memoryBytes" || key === "pids") limits[key] = 0;
    else limits[key] = undefined;
  }
  return { spec: { ...spec, limits }, defaultLimits };
}

/** Returns undefined if the backup's settings are current. The backup is the better source for scheduler-only settings. */
function newerSettings(
  record: ContainerRecord,
  state: State,
  known: Container | undefined,
  service: string,
): Settings | undefined {
  const ordered = known && specWithDefaults(known);
  const isSameStart =
    ordered?.imageDigest === record.spec.imageDigest &&
    record.restartGeneration <= (known?.restartGeneration ?? 0);
  // A record that an earlier agent has written may lack changed rules of the network.
  const held = { ...record.spec, networking: ordered?.networking };
  if (isSameStart && !isAmended(held, ordered)) return undefined;
  // A host knows the volumes of a service's container by their full names.
  const volumes = record.spec.volumes.map((mount) =>
    service !== "" && isOwnVolume(mount)
      ? { ...mount, name: mount.name.slice(record.spec.name.length + 1) }
      : mount,
  );
  return withoutDefaults(
    isSameStart ? amended(ordered, held) : { ...withoutSlot(record.spec), volumes },
    state,
    known,
  );
}

function adopted({ node, record }: Copy, known: Container | undefined, nowMs: number): Container {
  const { epoch, health, restarts, status } = record;
  const ended = status.kind === "stopped" ? status : undefined;
  const allocation = Allocation.create({
    ...(known?.allocation?.epoch === epoch ? known.allocation : { placedAtMs: nowMs }),
    ...(health !== undefined && { health }),
    node,
    epoch,
    restarts,
    inheritsEpoch: 0,
    // The host's first report says whether it sleeps.
    asleep: undefined,
    hasRun: true,
    paused: (record.paused === true && ended === undefined) || undefined,
    state: ended === undefined ? AllocationState.RUNNING : AllocationState.EXITED,
    exitCode: ended?.exitCode ?? 0,
    readyAtMs: ended === undefined ? known?.allocation?.readyAtMs || nowMs : 0,
  });
  const { links = [], lan } = record.addresses ?? {};
  return Container.create({
    ...(known ?? { id: record.containerId, createdAtMs: nowMs }),
    allocation,
    address: withoutPrefix(record.address),
    mac: record.mac,
    idSlot: record.spec.sandbox?.idSlot ?? known?.idSlot,
    addresses: links.length === 0 && lan === undefined ? undefined : { links, lan },
    // An agent restarts a container by itself. One that stays stopped was told to, or has finished.
    desired:
      (ended !== undefined && ended.startAtMs <= nowMs) || known?.retiring
        ? DesiredState.STOPPED
        : DesiredState.RUNNING,
    restartGeneration: Math.max(record.restartGeneration, known?.restartGeneration ?? 0),
    migrationId: "",
    placementFailure: "",
    givenUpEpoch: 0,
    preemption: undefined,
    heldBack: undefined,
    sleepRequests: undefined,
  });
}

function adoptImage(state: State, { image, spec }: ContainerRecord, nowMs: number, notes: string[]): void {
  if (imageOf({ state }, spec) !== undefined) return;
  const same = Object.values(state.images).find(({ digest }) => digest === spec.imageDigest);
  const name = state.images[spec.image] === undefined ? spec.image : spec.imageDigest;
  state.images[name] = { ...(same ?? image), name, importedAtMs: nowMs };
  if (same === undefined)
    notes.push(
      `image ${spec.image} is newer than the backup: import it again, or only hosts that have it can run it`,
    );
}

/** Handles the containers that are in the backup but on no host. */
function forgetMissing(state: State, { copies, directory, gone }: Findings, notes: string[]): void {
  const names = new Set(copies.values().map(({ record }) => record.spec.name));
  for (const container of Object.values(state.containers)) {
    const { allocation, id, spec } = container;
    if (copies.has(id)) continue;
    container.migrationId = "";
    if (directory?.containers.has(id) === false || names.has(spec?.name ?? "")) {
      delete state.containers[id];
      notes.push(`container ${spec?.name} was removed after the backup`);
    } else if (allocation?.hasRun === true || allocation?.state === AllocationState.RUNNING) {
      // The container has moved to a host that is gone, and its former host must not start it as if it were new.
      if (!gone.includes(allocation.node))
        allocation.node = gone.find((name) => state.nodes[name]) ?? gone[0] ?? allocation.node;
      notes.push(`no host has the files of container ${spec?.name} any more`);
    }
  }
  for (const { id, name, service } of directory?.containers.values() ?? [])
    if (state.containers[id] === undefined && service === "" && !names.has(name))
      notes.push(`container ${name} is lost: it is newer than the backup, and no host has it`);
}

/** Returns the ids of the containers whose settings are not those of the backup. */
export function adoptContainers(state: State, findings: Findings, notes: string[]): Set<string> {
  const { copies, directory, nowMs } = findings;
  const changed = new Set<string>();
  for (const [id, copy] of copies) {
    const { node, record } = copy;
    const [known, listed] = [state.containers[id], directory?.containers.get(id)];
    const { epoch = 0, inheritsEpoch } = known?.allocation ?? {};
    // Skip a stale copy: even the backup has the container at a later epoch.
    if (epoch > record.epoch && inheritsEpoch !== record.epoch && known?.migrationId === "") continue;
    const service = known?.service ?? listed?.service ?? "";
    const settings = newerSettings(record, state, known, service);
    const lost = refsOf(settings?.spec).find(
      (ref) => ref.version !== undefined && secretOf(state, ref) === undefined,
    );
    if (lost !== undefined && settings?.spec !== undefined) {
      settings.spec = withoutVersions(settings.spec);
      notes.push(
        `the value of ${lost.name} in container ${record.spec.name} is newer than the backup: set it again`,
      );
    }
    const createdAtMs = known?.createdAtMs ?? listed?.createdAtMs ?? nowMs;
    state.containers[id] = { ...adopted(copy, known, nowMs), ...settings, service, createdAtMs };
    adoptImage(state, record, nowMs, notes);
    if (settings !== undefined) changed.add(id);
    const { name } = record.spec;
    if (known === undefined) notes.push(`container ${name} on ${node} is newer than the backup`);
    else if (known.allocation?.node !== node) notes.push(`container ${name} is on ${node} by now`);
    if (lacksMemory(record.status))
      notes.push(`container ${name} was in a post-copy move, and will be restarted`);
  }
  forgetMissing(state, findings, notes);
  const taken = [...Object.values(state.containers), ...(directory?.containers.values() ?? [])].map(
    ({ address }) => hostOf(address),
  );
  state.nextAddress = taken.reduce((next, host) => Math.max(next, host + 1), state.nextAddress);
  const isTaken = new Set(taken);
  state.freeAddresses = state.freeAddresses.filter((host) => !isTaken.has(host));
  return changed;
}
