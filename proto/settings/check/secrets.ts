/** Checks how a container mounts secrets and configuration files. */

import {
  checkSecretName,
  kindOf,
  MAX_SECRET_MOUNTS,
  secretFolders,
  targetOf,
} from "../../contract/secrets.ts";
import { isRootVolume, isWithin } from "../../contract/volumes.ts";
import type { ContainerSpec, SecretMount } from "../../gen/godwit/v1/spec.ts";
import { invalid } from "../invalid.ts";
import { checkList, checkMountPoint, MAX_ID } from "./sandbox.ts";

const inMemoryOf = ({ sandbox }: ContainerSpec): string[] => (sandbox?.tmpfs ?? []).map(({ path }) => path);
const ofVolumesOf = ({ volumes }: ContainerSpec): string[] =>
  volumes.filter((mount) => !isRootVolume(mount)).map(({ path }) => path);
const mountsOf = (spec: ContainerSpec): string[] => [
  ...secretFolders(spec.secrets),
  ...inMemoryOf(spec),
  ...ofVolumesOf(spec),
  ...(spec.sandbox?.system === true ? ["/run", "/tmp"] : []),
];

/** Whether the secrets need a mount each, because they are more than plain files in their usual folder. */
export const needsBoundFiles = ({ secrets }: ContainerSpec): boolean =>
  new Set(secrets.map((one) => `${kindOf(one)} ${one.name}`)).size < secrets.length ||
  secrets.some(
    ({ gid, mode, path, readOnly, uid }) => path !== "" || (mode ?? uid ?? gid ?? readOnly) !== undefined,
  );

const checkOwnership = ({ gid = 0, mode = 0, name, uid = 0 }: SecretMount): void => {
  if (mode > 0o777) throw invalid(`the mode ${mode.toString(8)} of ${name} is not between 0 and 777`);
  if (Math.max(uid, gid) > MAX_ID) throw invalid(`the uid and the gid of ${name} can be at most ${MAX_ID}`);
};

export const checkSecretMounts = (spec: ContainerSpec): void => {
  const { secrets } = spec;
  if (secrets.length === 0) return;
  if (secrets.length > MAX_SECRET_MOUNTS)
    throw invalid(`a container can have at most ${MAX_SECRET_MOUNTS} secrets and configs`);
  secrets.forEach(checkSecretName);
  secrets.forEach(checkOwnership);
  const targets = secrets.map(targetOf);
  checkList(targets, "paths of secrets and configs");
  const ofVolumes = ofVolumesOf(spec);
  for (const folder of secretFolders(secrets)) {
    const other =
      [...inMemoryOf(spec), ...ofVolumes].find((path) => isWithin(path, folder)) ??
      ofVolumes.find((path) => isWithin(folder, path));
    if (other !== undefined) throw invalid(`cannot mount ${folder}: it overlaps the mount at ${other}`);
  }
  const mounts = mountsOf(spec);
  for (const mount of secrets) {
    const [target, { name }] = [targetOf(mount), mount];
    if (mount.path !== "") checkMountPoint(target, name, "/etc/app.conf");
    // Only bound files are checked against each other, because existing log entries may have nested symbolic links.
    const others = mount.bound === true ? targets.filter((one) => one !== target) : [];
    const below = [...mounts, ...others].find((one) => isWithin(one, target));
    if (below !== undefined)
      throw invalid(`cannot put ${name} at ${target}: it overlaps the mount at ${below}`);
  }
};
