/**
 * Keeps a container's writable layer in the volume that is mounted at "/".
 *
 * The layer at `ContainerPaths.upper` then stays empty. So moves, container snapshots, backups and kept copies find
 * nothing there, and the container's files go wherever its volumes go.
 */

import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";

import { GodwitError } from "../../../shared/error.ts";
import { isRootVolume, isVolume, layerFolderOf, RootFolder } from "../../../proto/contract/volumes.ts";
import type { ContainerSpec } from "../../../proto/gen/godwit/v1/spec.ts";
import { VolumeRole } from "../../../proto/gen/godwit/v1/volume.ts";
import type { VolumeHost } from "../../volumes/volume-host.ts";
import { isGuest } from "../../model/guest.ts";
import { isReadOnly } from "../../../shared/linux/read-only.ts";
import { mount, MountFlag } from "../../../shared/linux/process.ts";
import { unmountBelow } from "../../native/remove-tree.ts";
import { type ContainerPaths, volumeFolder } from "../container/paths.ts";
import { claim } from "../../volumes/claim.ts";
import { lendCopy } from "../../volumes/taking.ts";

const NEARLY_FULL_BYTES = 8 * 2 ** 20;

export interface LayerFolders {
  readonly upper: string;
  readonly work: string;
  /** Holds copies of the files that Godwit put in /etc for the previous container. */
  readonly givenEtc: string;
}

const foldersIn = (top: string, spec: ContainerSpec): LayerFolders => ({
  upper: `${top}/${layerFolderOf(spec)}`,
  work: `${top}/${RootFolder.work}`,
  givenEtc: `${top}/${RootFolder.givenEtc}`,
});

/** Returns where the layer is while the root file system is mounted; undefined if it is not in a volume. */
export function layerInVolume(spec: ContainerSpec, paths: ContainerPaths): LayerFolders | undefined {
  const index = spec.volumes.findIndex(isRootVolume);
  return index < 0 ? undefined : foldersIn(volumeFolder(paths, index), spec);
}

/** Refuses a volume with anything but RootFolder's folders at its top. A symlink there could lead to host files. */
function checkContent(top: string, name: string, spec: ContainerSpec): void {
  const known: readonly string[] = Object.values(RootFolder);
  const refusal = (why: string): GodwitError => new GodwitError("refused", `the volume ${name} ${why}`);
  const other = readdirSync(top, { withFileTypes: true }).find(
    (entry) => !entry.isDirectory() || !known.includes(entry.name),
  );
  if (other !== undefined)
    throw refusal(`has ordinary files, such as ${JSON.stringify(other.name)}; mount an empty volume at /`);
  if (existsSync(`${top}/${isGuest(spec) ? RootFolder.layer : RootFolder.systemLayer}`))
    throw refusal(
      isGuest(spec)
        ? "has the files of a container without --system, whose owners have other ids; leave out --system"
        : "has the files of a system container, whose owners have other ids; add --system",
    );
}

/**
 * Bind-mounts the container's root volume on the host, and calls `mountOverlay`. The container must not be running.
 * @param adjust runs afterwards and may change a few small files; it has space for that even if the volume is full
 */
export async function mountRootVolume(
  host: VolumeHost,
  spec: ContainerSpec,
  paths: ContainerPaths,
  mountOverlay: (folders: LayerFolders) => Promise<void>,
  adjust: (folders: LayerFolders) => void = () => undefined,
): Promise<void> {
  const index = spec.volumes.findIndex(isRootVolume);
  const [name, place] = [spec.volumes[index]?.name ?? "", volumeFolder(paths, index)];
  await unmountBelow(place);
  mkdirSync(place, { recursive: true });
  const volume = host.volumes.find({ name }, VolumeRole.HOME, VolumeRole.ARRIVING);
  await volume.change(async () => {
    claim(volume, place);
    checkContent(volume.files.live, name, spec);
    if (volume.freeBytes() < NEARLY_FULL_BYTES) await volume.makeRoom();
    if (volume.notes?.isUnused === true) volume.note({ isUnused: false });
    mount(volume.files.live, place, null, MountFlag.bind);
    mount("none", place, null, MountFlag.private);
    const folders = foldersIn(place, spec);
    mkdirSync(folders.givenEtc, { recursive: true });
    await mountOverlay(folders);
    // Overlayfs becomes read-only, without an error, if it has no room to renew its work folder.
    if (isReadOnly(paths.rootfs))
      throw new GodwitError("exhausted", `the volume ${name} is too full to be mounted at /; resize it`);
    adjust(folders);
    if (volume.order.role === VolumeRole.HOME) await volume.enforce();
  });
}

/**
 * Returns the spec for the placeholder of a container whose volumes are still on their way. runc looks for the command
 * and the user. Both may be in a root volume, and the command in any other.
 *
 * @param upper the placeholder's writable layer, before it is mounted
 */
export function placeholderOf(spec: ContainerSpec, upper: string): ContainerSpec {
  const hasRoot = spec.volumes.some(isRootVolume);
  if (!spec.volumes.some(isVolume)) return spec;
  mkdirSync(upper, { recursive: true });
  writeFileSync(`${upper}/.placeholder`, "", { mode: 0o755 });
  return { ...spec, command: ["/.placeholder"], user: hasRoot ? "0" : spec.user, workingDir: "/" };
}

/** Returns a read-only copy of the container's layer as it is now; undefined if no volume has one. */
export async function lendLayer(
  host: VolumeHost,
  spec: ContainerSpec,
): Promise<({ readonly upper: string } & AsyncDisposable) | undefined> {
  const wanted = spec.volumes.find(isRootVolume);
  if (wanted === undefined) return undefined;
  const volume = host.volumes.find(wanted, VolumeRole.HOME);
  await using undo = new AsyncDisposableStack();
  const { path } = undo.use(await lendCopy(volume));
  checkContent(path, wanted.name, spec);
  const { upper } = foldersIn(path, spec);
  return existsSync(upper) ? Object.assign(undo.move(), { upper }) : undefined;
}
