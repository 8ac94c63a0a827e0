/** Handles the API's calls about volumes. The log says where a volume is; its node knows what is in it. */

import type { NatsConnection } from "@nats-io/transport-node";
import { fullName } from "../access/own-names.ts";
import { GodwitError, messageOf } from "../../../shared/error.ts";
import { isName } from "../../../proto/contract/ids.ts";
import type { LookUpOptions } from "../../../proto/contract/lookup.ts";
import { checkSnapshotName } from "../../../proto/contract/snapshots.ts";
import { fileSystemOf, isVolume, MAX_SNAPSHOTS, volumeNameOf } from "../../../proto/contract/volumes.ts";
import { DesiredState, NodeState } from "../../../proto/gen/godwit/v1/log.ts";
import type { ContainerSpec, VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import {
  type CreateVolumeRequest,
  type ExportVolumeRequest,
  type ImportVolumeRequest,
  type ListVolumesResponse,
  type MoveVolumeRequest,
  type RemoveVolumeRequest,
  type RemoveVolumeResponse,
  type UpdateVolumeRequest,
  type Volume,
  type VolumeAnswer,
  VolumeInfo,
  type VolumeQuestion,
  type VolumeSnapshotRequest,
} from "../../../proto/gen/godwit/v1/volume.ts";
import { defaultFileSystem, type Scheduler } from "../../../scheduler/mod.ts";
import { lookUpOwn, projectFor, sight } from "../access/scope.ts";
import { findNode } from "../find.ts";
import { decompress } from "../image/decompress.ts";
import { fetchLayer } from "../session/layer.ts";
import { askAboutVolume } from "../session/volume-question.ts";
import { splitUpload } from "../upload.ts";
import { eraseCopies, keepOneCopy } from "./removed-volumes.ts";
import { type Handlers, inProject } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

/** A piece of a tar must fit into a NATS message. */
const PIECE_BYTES = 512 * 1024;
/** A list does not wait longer than this for a node that is busy. */
const LOOK_MS = 3_000;
const LOOKS_AT_A_TIME = 64;

export class VolumeService {
  readonly #scheduler: Scheduler;
  readonly #connection: NatsConnection;
  /** Ids of the volumes that this process is importing. */
  readonly #filling = new Set<string>();

  constructor(scheduler: Scheduler, connection: NatsConnection) {
    this.#scheduler = scheduler;
    this.#connection = connection;
  }

  find(name: string, options?: LookUpOptions): Volume {
    const all = Object.values(this.#scheduler.state().volumes);
    return structuredClone(
      lookUpOwn(all, name, "volume", "'godwit volume ls' lists them", options),
    ) as Volume;
  }

  usersOf({ name }: Volume) {
    return this.#scheduler.volumes
      .usersOf(name)
      .flatMap((id) => this.#scheduler.state().containers[id] ?? []);
  }

  async ask(volume: Volume, action?: VolumeQuestion["action"], patienceMs?: number): Promise<VolumeAnswer> {
    return await askAboutVolume(
      this.#connection,
      this.#nodeOf(volume),
      { volumeId: volume.id, action },
      patienceMs,
    );
  }

  #nodeOf({ name, node }: Volume): string {
    if (node === "")
      throw new GodwitError("refused", `the volume ${name} has no files yet: no container has used it`);
    const state = this.#scheduler.state().nodes[node]?.state;
    if (state === NodeState.READY) return node;
    throw new GodwitError(
      "unavailable",
      `the volume ${name} is on ${node}, which ${state === undefined ? "was removed" : "is lost"}`,
    );
  }

  async #info(volume: Volume): Promise<VolumeInfo> {
    const info = VolumeInfo.fromPartial({
      volume,
      container: this.usersOf(volume)
        .map(({ spec }) => spec?.name)
        .join(),
      copiedAtMs: this.#scheduler.volumes.copiedAtMs(volume.name),
    });
    if (volume.node === "") return info;
    try {
      const { snapshots, usedBytes, ...answer } = await this.ask(volume, undefined, LOOK_MS);
      const valid = snapshots.filter(
        ({ name, takenAtMs }) => isName(name) && !Number.isNaN(new Date(takenAtMs).getTime()),
      );
      return {
        ...info,
        usedBytes,
        fileSystem: fileSystemOf(answer),
        snapshots: valid.slice(0, 2 * MAX_SNAPSHOTS),
      };
    } catch (error) {
      return { ...info, fault: messageOf(error) };
    }
  }

  async list(): Promise<ListVolumesResponse> {
    const sees = sight();
    const own = Object.values(this.#scheduler.state().volumes).filter(({ project }) => sees(project));
    const all = structuredClone(own) as Volume[];
    const waiting = all.values();
    const volumes: VolumeInfo[] = [];
    const work = async (): Promise<void> => {
      for (const volume of waiting) volumes.push(await this.#info(volume));
    };
    await Promise.all(Array.from({ length: LOOKS_AT_A_TIME }, work));
    return { volumes: volumes.sort((a, b) => ((a.volume?.name ?? "") < (b.volume?.name ?? "") ? -1 : 1)) };
  }

  async inspect(name: string): Promise<VolumeInfo> {
    return await this.#info(this.find(name, { byPrefix: true }));
  }

  async #create(request: CreateVolumeRequest, importing: boolean): Promise<Volume> {
    const node = request.node === "" ? "" : findNode(this.#scheduler.state(), request.node).name;
    const project = projectFor(request.project, "run", request.name);
    const name = fullName(this.#scheduler, "volume", request.name, project);
    await this.#scheduler.volumes.create({ ...request, node, name, project }, importing);
    return this.find(name);
  }

  async create(request: CreateVolumeRequest): Promise<VolumeInfo> {
    return await this.#info(await this.#create(request, false));
  }

  async import(requests: AsyncIterable<ImportVolumeRequest>, signal: AbortSignal): Promise<VolumeInfo> {
    const { data, header } = await splitUpload<CreateVolumeRequest>(requests);
    return await this.fill(header, decompress(data, "the archive"), signal);
  }

  /** Creates a volume with the files of a tar. If that fails, the volume is removed. */
  async fill(
    request: CreateVolumeRequest,
    tar: AsyncIterable<Buffer>,
    signal: AbortSignal,
  ): Promise<VolumeInfo> {
    const volume = await this.#create(request, true);
    this.#filling.add(volume.id);
    try {
      await this.#unpack(volume, tar, signal);
      await this.#scheduler.volumes.change({ name: volume.name, imported: true });
    } catch (error) {
      const { code, message } = GodwitError.from(error);
      const left = await this.remove({ name: volume.name, now: true }).then(
        () => "",
        () => `; remove the incomplete volume ${volume.name}`,
      );
      throw new GodwitError(
        code === "internal" ? "invalid" : code,
        `cannot import the files: ${message}${left}`,
        { cause: error },
      );
    } finally {
      this.#filling.delete(volume.id);
    }
    return await this.#info(this.find(volume.name));
  }

  /** A volume that is marked as importing and is not being filled was left behind by a scheduler that died. */
  isFilling(id: string): boolean {
    return this.#filling.has(id);
  }

  /**
   * Creates the volumes of a container that is about to be created, on a node where it fits. If that or `finish`
   * fails, they are removed.
   * @param tarOf returns the files for the mount with this index, or undefined if its volume exists
   */
  async fillFor(
    spec: ContainerSpec,
    tarOf: (at: number) => AsyncIterable<Buffer> | undefined,
    signal: AbortSignal,
    finish: () => Promise<void>,
  ): Promise<void> {
    const { node, why } = this.#scheduler.containers.plan(spec);
    const made: string[] = [];
    try {
      for (const [at, mount] of spec.volumes.entries()) {
        const tar = isVolume(mount) ? tarOf(at) : undefined;
        if (tar === undefined) continue;
        if (node === undefined) throw new GodwitError("exhausted", `no node can take ${spec.name}: ${why}`);
        const { copies, fileSystem, name, sizeBytes } = mount;
        await this.refill({ name, sizeBytes, copies, fileSystem, node, project: spec.project }, tar, signal);
        made.push(name);
      }
      await finish();
    } catch (error) {
      for (const name of made) await this.remove({ name, now: true }).catch(() => undefined); // "volume ls" shows what stays
      throw error;
    }
  }

  /** Like `fill`, for a former volume's files. If the request names no file system, that volume had btrfs, not the default. */
  async refill(
    request: CreateVolumeRequest,
    tar: AsyncIterable<Buffer>,
    signal: AbortSignal,
  ): Promise<VolumeInfo> {
    const isDefault = defaultFileSystem(this.#scheduler.state(), request.sizeBytes) === undefined;
    return await this.fill(
      isDefault ? request : { ...request, fileSystem: fileSystemOf(request) },
      tar,
      signal,
    );
  }

  /** Returns a container's mounts, with the real names and present settings of its volumes. */
  mountsOf(containerId: string): VolumeMount[] {
    const container = this.#scheduler.state().containers[containerId];
    return (container?.spec?.volumes ?? []).map((mount) => {
      if (container === undefined || !isVolume(mount)) return { ...mount };
      const { copies, fileSystem, name, sizeBytes } = this.find(volumeNameOf(container, mount));
      return { ...mount, name, sizeBytes, copies, fileSystem };
    });
  }

  /** Throws unless all of the volumes have the volume snapshot, or none of them, as `wanted` says. */
  async checkSnapshots(
    mounts: readonly { name: string }[],
    snapshot: string,
    wanted: boolean,
  ): Promise<void> {
    for (const { name } of mounts) {
      const { snapshots } = await this.ask(this.settled(name));
      if (snapshots.some((one) => one.name === snapshot) === wanted) continue;
      throw wanted
        ? new GodwitError("not-found", `the volume ${name} has no snapshot ${snapshot}`)
        : new GodwitError("exists", `the volume ${name} has a snapshot ${snapshot} already`);
    }
  }

  /** Deletes the volume snapshot from those of the volumes that have it. */
  async dropSnapshots(mounts: readonly VolumeMount[], snapshot: string): Promise<void> {
    for (const { name } of mounts) {
      const volume = this.settled(name);
      const { snapshots } = await this.ask(volume);
      if (snapshots.some((one) => one.name === snapshot))
        await this.ask(volume, { $case: "drop", value: snapshot });
    }
  }

  async *export({ name, snapshot }: ExportVolumeRequest): AsyncGenerator<{ data: Buffer }> {
    const volume = this.settled(name);
    for await (const { data } of fetchLayer(this.#connection, this.#nodeOf(volume), {
      volumeId: volume.id,
      snapshot,
    }))
      if (data.length > 0) yield { data };
  }

  async #unpack(volume: Volume, tar: AsyncIterable<Buffer>, signal: AbortSignal): Promise<void> {
    let number = 0;
    for await (const data of inPieces(tar))
      await this.ask(volume, { $case: "unpack", value: { number: number++, data } });
    // The stream of a client that has disconnected ends like a complete one.
    signal.throwIfAborted();
    await this.ask(volume, { $case: "unpack", value: { number, data: Buffer.alloc(0) } });
  }

  /** Fills a new volume with a tar, and yields a tar of the result. The caller removes the volume, which nobody can use. */
  async *roundTrip(
    request: CreateVolumeRequest,
    tar: AsyncIterable<Buffer>,
    signal: AbortSignal,
  ): AsyncGenerator<{ data: Buffer }> {
    const volume = await this.#create(request, true);
    await this.#unpack(volume, tar, signal);
    yield* fetchLayer(this.#connection, this.#nodeOf(volume), { volumeId: volume.id, snapshot: "" });
  }

  /** Refuses a size that is less than the volume holds. */
  async checkSize(name: string, sizeBytes: number | undefined): Promise<void> {
    const volume = this.find(name);
    if (sizeBytes !== undefined && sizeBytes < volume.sizeBytes && volume.node !== "") {
      const { usedBytes = 0 } = await this.ask(volume);
      if (usedBytes > sizeBytes)
        throw new GodwitError(
          "refused",
          `${volume.name} holds ${Math.ceil(usedBytes / 2 ** 20)} MiB, which is more than that: delete files or snapshots first`,
        );
    }
  }

  async update({ copies, fileSystem, name, sizeBytes }: UpdateVolumeRequest): Promise<VolumeInfo> {
    const volume = this.find(name);
    await this.checkSize(volume.name, sizeBytes);
    if (fileSystem !== undefined) await this.#convert(this.settled(name), fileSystem);
    const change = { name: volume.name, sizeBytes, copies, fileSystem, imported: false };
    await this.#scheduler.volumes.change(change);
    return await this.#info(this.find(volume.name));
  }

  /** The log records the conversion afterwards. Until then, other copies harmlessly keep their file system. */
  async #convert(volume: Volume, fileSystem: string): Promise<void> {
    this.#scheduler.volumes.checkConversion(volume, fileSystem);
    if (volume.node === "" || fileSystemOf(await this.ask(volume)) === fileSystem) return;
    this.#checkStopped(volume);
    await this.ask(volume, { $case: "convert", value: fileSystem });
  }

  #checkStopped(volume: Volume): void {
    const user = this.usersOf(volume).find(({ desired }) => desired === DesiredState.RUNNING);
    if (user !== undefined)
      throw new GodwitError(
        "refused",
        `${user.spec?.name} is not stopped: run "godwit stop ${user.spec?.name}" first`,
      );
  }

  async move({ name, node }: MoveVolumeRequest): Promise<VolumeInfo> {
    const { volumes } = this.#scheduler;
    const volume = this.find(name);
    const to = node === "" ? "" : findNode(this.#scheduler.state(), node).name;
    const atMs = await (to === "" ? volumes.cancelMove(volume.name) : volumes.move(volume.name, to));
    const notices = atMs
      ? [
          `its files on ${volume.node} were out of reach; it continues with its replica of ${new Date(atMs).toISOString()}`,
        ]
      : [];
    return { ...(await this.#info(this.find(volume.name))), notices };
  }

  async remove({ name, now }: RemoveVolumeRequest): Promise<RemoveVolumeResponse> {
    const volume = this.find(name);
    await this.#scheduler.volumes.remove(volume.name);
    const clearing = { scheduler: this.#scheduler, connection: this.#connection };
    return await (now ? eraseCopies(clearing, volume) : keepOneCopy(clearing, volume));
  }

  /** Finds a volume that has its files and is not moving. */
  settled(name: string): Volume {
    const volume = this.find(name);
    if (volume.importing)
      throw new GodwitError("refused", `the import of the volume ${volume.name} has not finished`);
    this.#scheduler.volumes.checkNotCarried(volume.name);
    return volume;
  }

  async changeSnapshot(
    what: "take" | "restore" | "drop",
    { name, snapshot }: VolumeSnapshotRequest,
  ): Promise<VolumeInfo> {
    const volume = this.settled(name);
    if (what === "take") checkSnapshotName(snapshot);
    if (what === "restore") {
      this.#checkStopped(volume);
      await this.checkSnapshots([volume], snapshot, true);
      await this.#scheduler.volumes.change({ name: volume.name, imported: false, rewound: true });
    }
    const { dropped } = await this.ask(volume, { $case: what, value: snapshot });
    const notices = dropped
      .filter(isName)
      .map((one) => `${one} was deleted, because too many earlier restores are kept`);
    return { ...(await this.#info(volume)), notices };
  }
}

/** Cuts and joins a stream to pieces of one size, because each costs a round trip. */
async function* inPieces(stream: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  let [piece, filled] = [Buffer.allocUnsafe(PIECE_BYTES), 0];
  for await (const chunk of stream)
    for (let from = 0; from < chunk.length;) {
      const copied = chunk.copy(piece, filled, from);
      from += copied;
      filled += copied;
      if (filled < PIECE_BYTES) continue;
      yield piece;
      [piece, filled] = [Buffer.allocUnsafe(PIECE_BYTES), 0];
    }
  if (filled > 0) yield piece.subarray(0, filled);
}

export const volumeHandlers = (calls: Calls, volumes: VolumeService) =>
  ({
    createVolume: [inProject("run"), calls.change((request) => volumes.create(request))],
    importVolume: [
      inProject("run"),
      calls.clientStream((requests, signal) => volumes.import(requests, signal)),
    ],
    exportVolume: [inProject("files"), calls.bulkStream((request) => volumes.export(request))],
    listVolumes: [inProject("view"), calls.unary(() => volumes.list())],
    inspectVolume: [inProject("view"), calls.unary(({ name }) => volumes.inspect(name))],
    moveVolume: [inProject("move"), calls.change((request) => volumes.move(request))],
    updateVolume: [inProject("run"), calls.change((request) => volumes.update(request))],
    removeVolume: [inProject("run"), calls.change((request) => volumes.remove(request))],
    createVolumeSnapshot: [
      inProject("files"),
      calls.change((request) => volumes.changeSnapshot("take", request)),
    ],
    restoreVolumeSnapshot: [
      inProject("files"),
      calls.change((request) => volumes.changeSnapshot("restore", request)),
    ],
    removeVolumeSnapshot: [
      inProject("files"),
      calls.change((request) => volumes.changeSnapshot("drop", request)),
    ],
  }) satisfies Handlers;
