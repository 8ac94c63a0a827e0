/** Checks the settings of volumes, and how a container mounts them. */

import { isFullName } from "../../contract/full-names.ts";
import { FILE_SYSTEMS, isRootVolume, isVolume, isWithin } from "../../contract/volumes.ts";
import type { ContainerSpec, VolumeMount } from "../../gen/godwit/v1/spec.ts";
import type { Volume } from "../../gen/godwit/v1/volume.ts";
import { invalid, quoted } from "../invalid.ts";
import { checkList, checkMountPoint, isPlainPath } from "./sandbox.ts";
import { formatFineBytes } from "../../../shared/text/quantity.ts";

/** Below this, a volume would have too little room for the volume snapshots with which it moves. */
const SMALLEST_BYTES = 64 * 2 ** 20;
const LARGEST_BYTES = 2 ** 50;
const MAX_MOUNTS = 16;

export const checkVolumeName = (name: string): void => {
  if (!isFullName(name))
    throw invalid(
      `${quoted(name)} is not a valid volume name: use 1 to 63 lower-case letters, digits and dashes, no dash at either end`,
    );
};

export const checkVolumeSettings = ({
  copies,
  fileSystem,
  sizeBytes,
}: Pick<Volume, "copies" | "fileSystem" | "sizeBytes">): void => {
  if (fileSystem !== undefined && !FILE_SYSTEMS.some((known) => known === fileSystem))
    throw invalid(
      `a volume cannot have the file system ${quoted(fileSystem)}: use ${FILE_SYSTEMS.join(" or ")}`,
    );
  if (sizeBytes < SMALLEST_BYTES || sizeBytes > LARGEST_BYTES)
    throw invalid(
      `a volume needs a size from ${formatFineBytes(SMALLEST_BYTES)} to ${formatFineBytes(LARGEST_BYTES)}`,
    );
  if (copies !== 1 && copies !== 2) throw invalid(`a volume cannot have ${copies} copies: use 1 or 2`);
};

const checkMount = (mount: VolumeMount): void => {
  const { copies, fileSystem, folder, name, path, sizeBytes } = mount;
  checkVolumeName(name);
  if (path !== "/") checkMountPoint(path, name, "/data");
  else if (!isVolume(mount))
    throw invalid(`cannot mount the storage ${name} at /: only a volume can hold a container's own files`);
  if (mount.shared && !isVolume(mount))
    throw invalid(`a folder of the storage ${name} cannot be "shared": only a volume can`);
  const hasSettings = sizeBytes + copies > 0 || fileSystem !== undefined;
  if (!hasSettings && (isVolume(mount) || folder === "/" || isPlainPath(folder))) return;
  if (isVolume(mount)) return checkVolumeSettings({ sizeBytes, copies: copies || 1, fileSystem });
  throw invalid(
    hasSettings
      ? `a folder of the storage ${name} has no size or copies of its own, nor a file system`
      : `${quoted(folder)} is not a valid folder of ${name}: use an absolute path of letters, digits and . _ - + @`,
  );
};

export const checkSubpath = (mount: VolumeMount, { sandbox }: ContainerSpec): void => {
  const { name, subpath } = mount;
  if (subpath === undefined) return;
  if (!isVolume(mount)) throw invalid(`the storage ${name} has no subpath: use ${name}:/FOLDER:/PATH`);
  if (isRootVolume(mount)) throw invalid(`the volume ${name} at / is mounted whole: leave out its subpath`);
  if (!isPlainPath(`/${subpath}`))
    throw invalid(
      `${quoted(subpath)} is not a valid subpath of ${name}: use a relative path of letters, digits and . _ - + @, without ".."`,
    );
  if (sandbox?.system === true && sandbox.capAdd.includes("SYS_ADMIN"))
    throw invalid(
      `a container that may mount gets all of ${name}: leave out the subpath, and bind it inside`,
    );
};

const checkRootVolume = ({ limits, sandbox, volumes }: ContainerSpec): void => {
  const [root, second] = volumes.filter(isRootVolume);
  if (root === undefined) return;
  if (second !== undefined) throw invalid(`cannot mount both ${root.name} and ${second.name} at /`);
  const holds = `the volume ${root.name} at / holds what the container writes`;
  if (root.shared) throw invalid(`${holds}, so it cannot be shared`);
  if (root.readOnly) throw invalid(`${holds}: leave out ":ro"`);
  if (sandbox?.readOnly === true) throw invalid(`${holds}: leave out --read-only`);
  if (limits?.diskBytes) throw invalid(`${holds}, and its size is the limit: leave out --disk`);
};

/** @throws GodwitError `invalid` with what is wrong */
export const checkVolumeMounts = (spec: ContainerSpec): void => {
  const { checkpointEverySeconds, sandbox, volumes } = spec;
  if (volumes.length === 0) return;
  if (volumes.length > MAX_MOUNTS) throw invalid(`a container can have at most ${MAX_MOUNTS} volumes`);
  volumes.forEach(checkMount);
  for (const mount of volumes) checkSubpath(mount, spec);
  checkRootVolume(spec);
  checkList(
    volumes.filter(isVolume).map(({ name }) => name),
    "volumes",
  );
  const inMemory = [
    ...(sandbox?.tmpfs ?? []).map(({ path }) => path),
    ...(sandbox?.system === true ? ["/run", "/tmp"] : []),
  ];
  const below = volumes.filter((mount) => !isRootVolume(mount));
  // Mounts cannot nest in shared storage, where others can add symlinks, or in a system container, whose init mounts freely.
  const isInClosed = (inner: string, outer: string): boolean =>
    isWithin(inner, outer) &&
    (sandbox?.system === true || below.some((one) => one.path === outer && !isVolume(one)));
  for (const [at, { name, path }] of below.entries()) {
    const others = [...inMemory, ...below.slice(0, at).map((one) => one.path)];
    const other = others.find((one) => one === path || isInClosed(path, one) || isInClosed(one, path));
    if (other !== undefined)
      throw invalid(`cannot mount ${name} at ${path}: it overlaps the mount at ${other}`);
  }
  if (checkpointEverySeconds > 0) throw invalid(NO_CHECKPOINTS);
};

export const NO_CHECKPOINTS =
  "a container with volumes cannot have checkpoints, because its old memory would not fit their newer files: use snapshots, or a volume with --copies 2";
