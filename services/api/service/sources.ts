/** Handles the calls with which `apply` brings files into volumes; see services/application/source. */

import type { NatsConnection } from "@nats-io/transport-node";

import { targetOf } from "../../../proto/contract/secrets.ts";
import { volumeNameOf } from "../../../proto/contract/volumes.ts";
import {
  type EditVolumeRequest,
  type ExportPathRequest,
  type InspectVolumeFilesRequest,
  SourceFile,
  type SourceFiles,
  VolumeSource,
} from "../../../proto/gen/godwit/v1/source.ts";
import { isWithin, type Scheduler } from "../../../scheduler/mod.ts";
import { GodwitError } from "../../../shared/error.ts";
import { type Handlers, inProject } from "../access/policy.ts";
import type { Calls } from "../calls.ts";
import { findContainer } from "../find.ts";
import type { LayerObjects } from "../image/layer-ledger.ts";
import type { PieceSource } from "../image/serve-pieces.ts";
import { fetchLayer } from "../session/layer.ts";
import type { StateContainer } from "../view/container.ts";
import { listingObject } from "../view/image.ts";
import type { VolumeService } from "./volumes.ts";

interface Parts {
  readonly scheduler: Scheduler;
  readonly connection: NatsConnection;
  readonly volumes: VolumeService;
  readonly layers: LayerObjects & PieceSource;
}

async function read({ layers, volumes }: Parts, given: string): Promise<VolumeSource> {
  const { createdAtMs, id, name } = volumes.find(given);
  const { count = 0, pieces = "" } = (await layers.find(listingObject(id))) ?? {};
  const all: Uint8Array[] = [];
  for (let from = 0; all.length < count;) {
    const piece = await layers.piece(pieces, from);
    if (piece === undefined) throw new GodwitError("unavailable", `the source of ${name} is being recorded`);
    all.push(piece.data);
    from = piece.sequence + 1;
  }
  return { name, listing: Buffer.concat(all), createdAtMs };
}

async function store(
  { layers, volumes }: Parts,
  source: VolumeSource,
  signal: AbortSignal,
): Promise<VolumeSource> {
  const { createdAtMs, id, name } = volumes.find(source.name);
  await layers.put(listingObject(id), ReadableStream.from([source.listing]), signal);
  return VolumeSource.create({ name, createdAtMs });
}

async function inspect(parts: Parts, { name, paths }: InspectVolumeFilesRequest): Promise<SourceFiles> {
  const volume = parts.volumes.find(name);
  const files = paths.map((path) => SourceFile.create({ path }));
  return { files: (await parts.volumes.ask(volume, { $case: "inspect", value: { files } })).files };
}

/** Returns the paths in the volume that the container has mounted, or has mounted something else on. */
function mountedBy(container: StateContainer, volume: string): string[] {
  const { sandbox, secrets = [], volumes = [] } = container.spec ?? {};
  const own = volumes.find((mount) => volumeNameOf(container, mount) === volume);
  if (own === undefined) return [];
  return [...[...volumes, ...(sandbox?.tmpfs ?? [])].map(({ path }) => path), ...secrets.map(targetOf)]
    .filter((path) => isWithin(path, own.path))
    .map((path) => `${own.subpath ?? ""}${path.slice(own.path.length)}`.replace(/^\//, ""));
}

async function edit(parts: Parts, { edits, name }: EditVolumeRequest): Promise<VolumeSource> {
  const { volumes } = parts;
  const volume = volumes.settled(name);
  const mounted = [...new Set(volumes.usersOf(volume).flatMap((user) => mountedBy(user, volume.name)))];
  await volumes.ask(volume, { $case: "edit", value: { edits, mounted } });
  return VolumeSource.create({ name: volume.name, createdAtMs: volume.createdAtMs });
}

async function* exportPath(
  parts: Parts,
  { nameOrId, path }: ExportPathRequest,
): AsyncGenerator<{ data: Buffer }> {
  const { allocation, id } = findContainer(parts.scheduler.state(), nameOrId);
  if (!path.startsWith("/")) throw new GodwitError("invalid", "the path must be absolute");
  if (allocation === undefined) throw new GodwitError("refused", `${nameOrId} has no files yet`);
  for await (const { data } of fetchLayer(parts.connection, allocation.node, { containerId: id, path }))
    if (data.length > 0) yield { data };
}

export const sourceHandlers = (calls: Calls, parts: Parts) =>
  ({
    readVolumeSource: [inProject("run"), calls.unary(({ name }) => read(parts, name))],
    setVolumeSource: [inProject("run"), calls.change((request, signal) => store(parts, request, signal))],
    inspectVolumeFiles: [inProject("files"), calls.unary((request) => inspect(parts, request))],
    editVolume: [inProject("files"), calls.change((request) => edit(parts, request))],
    exportPath: [inProject("files"), calls.bulkStream((request) => exportPath(parts, request))],
  }) satisfies Handlers;
