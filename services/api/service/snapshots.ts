/** Handles the API's calls about snapshots of containers: an image of the files, and a snapshot of each volume. */

import type { NatsConnection } from "@nats-io/transport-node";
import { fullName } from "../access/own-names.ts";
import { GodwitError } from "../../../shared/error.ts";
import { lookUp } from "../../../proto/contract/lookup.ts";
import { checkSnapshotName, snapshotImageName, snapshotOfImage } from "../../../proto/contract/snapshots.ts";
import { mountsOfCopy, specOfCopy } from "../../../proto/contract/spec-copy.ts";
import { isVolume } from "../../../proto/contract/volumes.ts";
import { projectOfSpec } from "../../../proto/contract/rights.ts";
import type {
  CopySnapshotRequest,
  CopySnapshotResponse,
  SnapshotInfo,
  SnapshotRequest,
} from "../../../proto/gen/godwit/v1/backup.ts";
import type { CommitProgress } from "../../../proto/gen/godwit/v1/commit.ts";
import { ContainerSpec, type Image } from "../../../proto/gen/godwit/v1/spec.ts";
import type { Scheduler } from "../../../scheduler/mod.ts";
import { addImageTo, seesImage } from "../access/images.ts";
import { demand, ownName } from "../access/scope.ts";
import { findContainer, findNode } from "../find.ts";
import type { ImageRemoval } from "../image/image-removal.ts";
import type { ImportSettings } from "../image/import.ts";
import type { ProjectImports } from "../image/project-imports.ts";
import type { PieceSource } from "../image/serve-pieces.ts";
import { commitContainer } from "./commit.ts";
import type { VolumeService } from "./volumes.ts";
import { type Handlers, inProject } from "../access/policy.ts";
import type { Calls } from "../calls.ts";

/** The parts of the API that copying a container's files needs. */
export interface Copying {
  readonly scheduler: Scheduler;
  readonly connection: NatsConnection;
  readonly settings: ImportSettings;
  readonly imports: ProjectImports;
  readonly layers: PieceSource;
  readonly volumes: VolumeService;
}

function withWords(error: unknown, words: string): unknown {
  const { code, message } = GodwitError.from(error);
  return words === "" ? error : new GodwitError(code, message + words, { cause: error });
}

export class SnapshotService {
  readonly #copying: Copying;
  readonly #images: ImageRemoval;

  constructor(copying: Copying, images: ImageRemoval) {
    this.#images = images;
    this.#copying = copying;
  }

  /** Container snapshots outlive their container, so the named container need not exist. */
  list(given: string): SnapshotInfo[] {
    const all = Object.values(this.#copying.scheduler.state().images)
      .filter(seesImage)
      .flatMap(({ importedAtMs, name }) => {
        const snapshot = snapshotOfImage(name);
        return snapshot === undefined ? [] : { ...snapshot, takenAtMs: importedAtMs };
      })
      .sort((a, b) => a.takenAtMs - b.takenAtMs);
    const container = ownName(given, (own) => all.some((one) => one.container === own));
    return all.filter((snapshot) => container === "" || snapshot.container === container);
  }

  #container(nameOrId: string) {
    const { id, spec } = findContainer(this.#copying.scheduler.state(), nameOrId);
    const mounts = this.#copying.volumes.mountsOf(id);
    return { id, container: spec?.name ?? "", spec, mounts, own: mounts.filter(isVolume) };
  }

  #imageOf(container: string, name: string): string {
    const found = lookUp(
      this.list(container),
      name,
      "snapshot",
      `'godwit snapshot ls ${container}' lists them`,
    );
    const image = snapshotImageName(container, found.name);
    // The image may be left over from another project's container of the same name.
    demand(this.#copying.scheduler.state().images[image]?.project);
    return image;
  }

  async *create(request: SnapshotRequest, signal: AbortSignal): AsyncGenerator<CommitProgress> {
    const { container, id, own } = this.#container(request.container);
    const { name } = request;
    const { scheduler, volumes } = this.#copying;
    checkSnapshotName(name);
    const image = snapshotImageName(container, name);
    const exists = (): boolean => Object.hasOwn(scheduler.state().images, image);
    if (exists()) throw new GodwitError("exists", `${container} has a snapshot ${name} already`);
    await volumes.checkSnapshots(own, name, false);
    let isSettled = false;
    /** Resolves with a note for the error message if the volume snapshots could not be removed. */
    const undo = async (): Promise<string> => {
      if (isSettled || exists()) return "";
      isSettled = true;
      return await volumes.dropSnapshots(own, name).then(
        () => "",
        () => `; its volumes may have the snapshot ${name}: remove that with "godwit volume snapshot rm"`,
      );
    };
    try {
      yield* commitContainer(this.#copying, { nameOrId: id, image, config: undefined }, signal, name);
    } catch (error) {
      // With "exists", the volumes' snapshots are those of another call.
      isSettled = GodwitError.from(error).code === "exists";
      throw withWords(error, await undo());
    } finally {
      await undo(); // the client may have gone
    }
  }

  async restore(request: SnapshotRequest): Promise<void> {
    const { container, id, own } = this.#container(request.container);
    const { scheduler, volumes } = this.#copying;
    const image = this.#imageOf(container, request.name);
    scheduler.backups.checkRevert(id);
    await volumes.checkSnapshots(own, request.name, true);
    const restored: string[] = [];
    try {
      for (const { name } of own) {
        await volumes.changeSnapshot("restore", { name, snapshot: request.name });
        restored.push(name);
      }
      await scheduler.backups.revert(id, image);
    } catch (error) {
      const half = `; of ${container}, only the volumes ${restored.join(", ")} were restored: restore it again before you start it`;
      throw withWords(error, restored.length === 0 ? "" : half);
    }
  }

  async remove(request: SnapshotRequest): Promise<void> {
    const { scheduler, volumes } = this.#copying;
    const left = request.container === "" ? undefined : this.list(request.container)[0]?.container;
    const { container, own } =
      left !== undefined && scheduler.idOf(left) === undefined
        ? { container: left, own: [] }
        : this.#container(request.container);
    const image = this.#imageOf(container, request.name);
    this.#images.check(image);
    try {
      await volumes.dropSnapshots(own, request.name);
      await this.#images.remove(image);
    } catch (error) {
      throw withWords(error, own.length === 0 ? "" : "; the snapshot may be incomplete now: remove it again");
    }
  }

  async copy(request: CopySnapshotRequest, signal: AbortSignal): Promise<CopySnapshotResponse> {
    const { container, mounts, own, spec: original } = this.#container(request.container);
    const { scheduler, volumes } = this.#copying;
    const { name: snapshot } = request;
    const newContainer = fullName(scheduler, "container", request.newContainer, original?.project ?? "");
    const source = scheduler.state().images[this.#imageOf(container, snapshot)];
    const node = request.node === "" ? "" : findNode(scheduler.state(), request.node).name;
    await volumes.checkSnapshots(own, snapshot, true);
    const spec = {
      ...specOfCopy(ContainerSpec.fromPartial(original as ContainerSpec), newContainer, node),
      image: source?.name ?? "",
      volumes: mountsOfCopy(mounts, newContainer),
    };
    async function* tarOf(at: number): AsyncGenerator<Buffer> {
      for await (const { data } of volumes.export({ name: mounts[at]?.name ?? "", snapshot })) yield data;
    }
    const image = `clone/${newContainer}`;
    const copy = { ...(structuredClone(source) as Image), name: image };
    scheduler.images.checkQuota(projectOfSpec(spec), copy);
    await volumes.fillFor(spec, tarOf, signal, () => addImageTo(scheduler, projectOfSpec(spec), copy));
    return { image, volumes: spec.volumes };
  }
}

export const snapshotHandlers = (calls: Calls, snapshots: SnapshotService) =>
  ({
    createSnapshot: [
      inProject("files"),
      calls.leaderStream((request, signal) => snapshots.create(request, signal)),
    ],
    listSnapshots: [
      inProject("view"),
      calls.unary(async ({ container }) => ({ snapshots: snapshots.list(container) })),
    ],
    restoreSnapshot: [
      inProject("files"),
      calls.change((request) => snapshots.restore(request).then(() => ({}))),
    ],
    removeSnapshot: [
      inProject("files"),
      calls.change((request) => snapshots.remove(request).then(() => ({}))),
    ],
    copySnapshot: [
      inProject("files"),
      calls.leaderStream(async function* (request, signal) {
        yield await snapshots.copy(request, signal);
      }),
    ],
  }) satisfies Handlers;
