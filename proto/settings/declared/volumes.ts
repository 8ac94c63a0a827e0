/** A container's volumes and folders of storage, in the short form that Docker's users know. */

import { GodwitError } from "../../../shared/error.ts";
import { sameValue } from "../../../shared/same-value.ts";
import { parseBytes } from "../../../shared/text/quantity.ts";
import { type ContainerSpec, VolumeMount } from "../../gen/godwit/v1/spec.ts";
import { checkVolumeMounts } from "../check/volumes.ts";
import { list, shownAs } from "../forms.ts";
import { invalid } from "../invalid.ts";
import { sizeText } from "../plain.ts";
import { FIXED, type Settings } from "../setting.ts";

const FORM = "NAME:/PATH[:ro,shared,subpath=a/b,size=10g,copies=2,fs=xfs], or STORAGE:/FOLDER:/PATH[:ro]";

export function parseVolume(text: string): VolumeMount {
  const wrong = (why: string): GodwitError => invalid(`invalid volume ${JSON.stringify(text)}; ${why}`);
  if (/^[./~]/.test(text))
    throw wrong(
      `a host's folder needs a name in "storage" of its agent.json, and is then mounted as STORAGE:/FOLDER:/PATH`,
    );
  const [, name, folder = "", path = "", options] =
    /^([^:]+)(?::(\/[^:]*))?:(\/[^:]*)(?::([^:/][^:]*))?$/.exec(text) ?? [];
  if (name === undefined) throw wrong(`use ${FORM}`);
  const trimmed = (given: string): string => given.replace(/(.)\/$/, "$1");
  const mount = VolumeMount.fromPartial({ name, folder: trimmed(folder), path: trimmed(path) });
  for (const option of options?.split(",") ?? []) {
    if (option === "ro" || option === "rw") mount.readOnly = option === "ro";
    else if (option === "shared") mount.shared = true;
    else if (option.startsWith("subpath=")) mount.subpath = trimmed(option.slice("subpath=".length));
    else if (option.startsWith("size=")) mount.sizeBytes = parseBytes(option.slice("size=".length));
    else if (/^copies=\d$/.test(option)) mount.copies = Number(option.at(-1));
    else if (option.startsWith("fs=")) mount.fileSystem = option.slice("fs=".length);
    else throw wrong("its options are ro, shared, subpath=PATH, size=SIZE, copies=2 and fs=xfs");
  }
  return mount;
}

export function volumeText(mount: VolumeMount): string {
  const { copies, fileSystem, folder, name, path, readOnly, shared, sizeBytes, subpath } = mount;
  const options = [
    readOnly && "ro",
    shared && "shared",
    subpath !== undefined && `subpath=${subpath}`,
    sizeBytes > 0 && `size=${sizeText(sizeBytes)}`,
    copies > 0 && `copies=${copies}`,
    fileSystem !== undefined && `fs=${fileSystem}`,
  ];
  return [name, folder, path, options.filter(Boolean).join()].filter(Boolean).join(":");
}

/** Clears the size, copies and file system, which belong to the volume and can change independently of the container. */
const mountsOf = (spec: ContainerSpec): VolumeMount[] =>
  spec.volumes.map((mount) => ({ ...mount, sizeBytes: 0, copies: 0, fileSystem: "" }));

export const volumes: Settings["volumes"] = {
  ...list(
    ["volumes", FORM],
    "-v, --volume <name:/path[:options]>",
    "mount a volume (options: ro; shared lets several containers mount it; subpath=a/b mounts only that file or folder; size=10g, copies=2 and fs=xfs create it; at / it holds the container's own files), or shared storage as STORAGE:/FOLDER:/PATH",
    parseVolume,
    volumeText,
  ),
  change: {
    ...FIXED,
    replicas: (before, after) => (sameValue(mountsOf(before), mountsOf(after)) ? "in-place" : "rolling"),
  },
  check: (_, spec) => checkVolumeMounts(spec),
  ...shownAs("volumes", "Volumes", volumeText, " "),
};
