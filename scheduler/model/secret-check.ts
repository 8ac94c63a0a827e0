/** Checks how a container mounts secrets and configuration files; part of spec-check.ts. */

import { checkSecretName, kindOf, MAX_SECRET_MOUNTS, secretFolders } from "../../proto/contract/secrets.ts";
import { isRootVolume } from "../../proto/contract/volumes.ts";
import type { ContainerSpec } from "../../proto/gen/godwit/v1/spec.ts";
import { invalid } from "./invalid.ts";
import { checkList, checkMountPoint } from "./sandbox-check.ts";
import { isWithin } from "./volume-check.ts";

export const checkSecretMounts = ({ sandbox, secrets, volumes }: ContainerSpec): void => {
  if (secrets.length === 0) return;
  if (secrets.length > MAX_SECRET_MOUNTS)
    throw invalid(`a container can have at most ${MAX_SECRET_MOUNTS} secrets and configs`);
  secrets.forEach(checkSecretName);
  const links = secrets.filter(({ path }) => path !== "");
  checkList(
    secrets.map((one) => `${kindOf(one)} ${one.name}`),
    "secrets",
  );
  checkList(
    links.map(({ path }) => path),
    "secrets",
  );
  const folders = secretFolders(secrets);
  const inMemory = (sandbox?.tmpfs ?? []).map(({ path }) => path);
  const ofVolumes = volumes.filter((mount) => !isRootVolume(mount)).map(({ path }) => path);
  for (const folder of folders) {
    const other =
      [...inMemory, ...ofVolumes].find((path) => isWithin(path, folder)) ??
      ofVolumes.find((path) => isWithin(folder, path));
    if (other !== undefined) throw invalid(`cannot mount ${folder}: it overlaps the mount at ${other}`);
  }
  const mounts = [
    ...folders,
    ...inMemory,
    ...ofVolumes,
    ...(sandbox?.system === true ? ["/run", "/tmp"] : []),
  ];
  for (const { name, path } of links) {
    checkMountPoint(path, name, "/etc/app.conf");
    // The link is made in the container's root file system, where a mount would hide it.
    const other = mounts.find((one) => isWithin(path, one) || isWithin(one, path));
    if (other !== undefined)
      throw invalid(`cannot put ${name} at ${path}: it overlaps the mount at ${other}`);
  }
};
