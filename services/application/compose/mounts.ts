/** Reads what a service mounts: volumes, tmpfs, configs and secrets. */

import { posix } from "node:path";

import { APPLICATION_VOLUME_BYTES } from "../../../proto/contract/applications.ts";
import { SecretMount, type Tmpfs, VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { parseCount } from "../../../shared/text/quantity.ts";
import { tmpfsOption } from "../../../proto/settings/declared/sandbox.ts";
import type { Binds } from "./binds.ts";
import { type Declarations, volumeSettings } from "./declarations.ts";
import { nameOfPath } from "../../../shared/text/path-name.ts";
import { quoted } from "../../yaml/source.ts";
import type { Section, Value } from "./section.ts";

export type Mount = { readonly value: Value; readonly path: string } & (
  { readonly volume: VolumeMount } | { readonly file: SecretMount } | { readonly tmpfs: Tmpfs }
);

export interface Mounting {
  readonly declarations: Declarations;
  readonly binds: Binds;
  /** The service's name in Godwit. */
  readonly name: string;
  readonly replicas: number;
}

/** An entry of `volumes`, in its short or its long form. */
export interface Entry {
  readonly value: Value;
  readonly long: Section;
  readonly type: string;
  readonly source: string;
  readonly path: string;
  readonly readOnly: boolean;
}

/** These options concern SELinux, or the file sharing of Docker Desktop. */
const WITHOUT_EFFECT = ["rw", "z", "Z", "cached", "delegated", "consistent", "private", "rprivate"];
const NO_COPY = "a new volume begins with the files that the image has at its path";
/** No container can have more mounts than this, so longer lists need not be compared. */
const MAX_MOUNTS = 128;
/** Limits writable volumes. A container has up to 16 volumes, and read-only folders and its image need some of them. */
const MAX_WRITTEN = 12;

const cleanPath = (path: string): string => posix.normalize(path).replace(/(?<=.)\/$/, "");

function entryOf(value: Value): Entry {
  if (value.tree?.kind === "map") {
    const long = value.section();
    const [type = "volume", source = "", target = ""] = ["type", "source", "target"].map((key) =>
      long.get(key).text(),
    );
    long.ignore("consistency");
    return {
      value,
      long,
      type,
      source,
      path: cleanPath(target),
      readOnly: long.get("read_only").flag() === true,
    };
  }
  const text = value.text() ?? "";
  const parts = text.split(":");
  const [source = "", target = "", mode] = parts.length === 1 ? ["", text] : parts;
  const options = mode?.split(",") ?? [];
  if (parts.length > 3 || parts.includes(""))
    value.mistake(`expected SOURCE:/PATH[:ro], found ${quoted(text)}`);
  for (const option of options.filter((one) => one !== "ro" && !WITHOUT_EFFECT.includes(one)))
    value.lose(
      option === "nocopy" ? NO_COPY : `Godwit has no option ${quoted(option)}`,
      "the option is left out",
    );
  const [long, type] = [value.child(undefined).section(), /^[./~]/.test(source) ? "bind" : "volume"];
  return { value, long, type, source, path: cleanPath(target), readOnly: options.includes("ro") };
}

function volumeOf(
  { long, path, readOnly, source, value }: Entry,
  { declarations, name, replicas }: Mounting,
): VolumeMount {
  const options = long.within("volume");
  options.ignore("labels");
  const inner = cleanPath(options.get("subpath").text() ?? "");
  const subpath = inner === "." ? undefined : inner;
  if (subpath !== undefined && source === "")
    value.mistake("a subpath needs a named volume, in which it exists");
  // A subpath never gets the files of the image.
  if (subpath === undefined) options.refuse(["nocopy"], NO_COPY, ["false"]);
  else options.ignore("nocopy");
  if (source !== "")
    return VolumeMount.fromPartial({
      name: declarations.volume(source, value),
      path,
      readOnly,
      shared: true,
      subpath,
    });
  const settings = volumeSettings(long);
  if (replicas > 1)
    return VolumeMount.fromPartial({
      name: nameOfPath(path),
      path,
      readOnly,
      ...settings,
      sizeBytes: settings.sizeBytes || APPLICATION_VOLUME_BYTES,
    });
  const own = nameOfPath(`${name}${path}`);
  const declared = { name: own, external: false, ...settings, fillFrom: undefined, place: value.place };
  declarations.volumes.claim(own, `${path} of ${name}`, value, () => declared);
  return VolumeMount.fromPartial({ name: own, path, readOnly, shared: true });
}

function mountOf(entry: Entry, all: readonly Entry[], mounting: Mounting): Mount | undefined {
  const { long, path, type, value } = entry;
  if (!path.startsWith("/") || path === "/")
    return value.mistake(`expected an absolute path below / in the container, found ${quoted(path)}`);
  if (type === "volume") return { value, path, volume: volumeOf(entry, mounting) };
  if (type === "tmpfs") {
    const options = long.within("tmpfs");
    // A YAML number without a leading zero is decimal, but people who write 1777 always mean octal.
    const mode = options
      .get("mode")
      .parsed((text) =>
        /^(0o?[0-7]{1,4}|1777)$/.test(text)
          ? Number.parseInt(text.replace("o", ""), 8)
          : parseCount(text, "mode"),
      );
    return {
      value,
      path,
      tmpfs: { path, sizeBytes: options.get("size").bytes() ?? 0, mode: mode === 0o1777 ? undefined : mode },
    };
  }
  if (type !== "bind") {
    long.ignore(type);
    return value.lose(`Godwit has no mounts of the type ${quoted(type)}`);
  }
  if (entry.source === "") return value.mistake("a bind mount needs a source");
  const options = long.within("bind");
  options.ignore("selinux", "recursive");
  options.refuse(["propagation"], "no mounts propagate to or from a container", WITHOUT_EFFECT);
  const creates = options.get("create_host_path").flag() !== false;
  const mayBeVolume =
    all.filter(({ readOnly }) => !readOnly).length <= MAX_WRITTEN &&
    all.every((one) => one === entry || one.source !== entry.source);
  const mounted = mounting.binds.mount({ ...entry, creates, mayBeVolume, settings: volumeSettings(long) });
  return mounted && { value, path, ...mounted };
}

function tmpfsOf(value: Value): Mount {
  const [given = "", options = ""] = (value.text() ?? "").split(/:(.*)/s);
  const tmpfs = { path: cleanPath(given), sizeBytes: 0 };
  for (const option of options.split(","))
    value.attempt(() =>
      Object.assign(
        tmpfs,
        tmpfsOption(option) ??
          value.lose(`a tmpfs has no option ${quoted(option)}`, "the option is left out"),
      ),
    );
  return { value, path: tmpfs.path, tmpfs };
}

/** YAML's 0440 and 0o440 are octal, and so is the text "440". */
const modeOf = (value: Value): number | undefined =>
  value.parsed((text) =>
    /^(0o?)?[0-7]{1,3}$/.test(text)
      ? Number.parseInt(text.replace("o", ""), 8) & 0o555
      : value.mistake(`expected permissions such as 0440, found ${quoted(text)}`),
  );

function fileOf(value: Value, kind: "config" | "secret", declarations: Declarations): Mount | undefined {
  const long = (value.tree?.kind === "map" ? value : value.child(undefined)).section();
  const title = (long.value.isGiven ? long.get("source") : value).text();
  const [target, uid, gid, mode] = [
    long.get("target").text(),
    long.get("uid").count(),
    long.get("gid").count(),
    modeOf(long.get("mode")),
  ];
  if (!title) return value.mistake(`the name of the ${kind} is missing`);
  const name = declarations.value(kind, title, value);
  const path = posix.resolve(kind === "secret" ? "/run/secrets" : "/", target || title);
  const isUsual = path === `/run/${kind}s/${name}`;
  const file = SecretMount.fromPartial({
    name,
    config: kind === "config",
    path: isUsual ? "" : path,
    uid,
    gid,
    mode,
  });
  return { value, path, file };
}

/** The last entry for a target counts, and earlier ones are not checked. */
const lastOfEach = <T extends { readonly path: string }>(list: readonly T[]): T[] => [
  ...new Map(list.map((one) => [one.path, one])).values(),
];

/** Reads the key `volumes`. */
export function volumeEntriesOf(service: Section, binds: Binds): Entry[] {
  const all = service.get("volumes").items().map(entryOf);
  const used = lastOfEach(all);
  for (const { long } of new Set(all).difference(new Set(used))) long.ignore("bind", "volume", "tmpfs");
  if (used.length > MAX_MOUNTS) return service.value.mistake(`more than ${MAX_MOUNTS} mounts`) ?? [];
  for (const entry of used) if (entry.type === "bind") binds.announce(entry);
  return used;
}

/** Other services may take these mounts over with `volumes_from`. */
export const volumesOf = (entries: readonly Entry[], mounting: Mounting): Mount[] =>
  entries.flatMap((entry) => mountOf(entry, entries, mounting) ?? []);

/** Returns all mounts of a service that Godwit can make together. */
export function mountsOf(service: Section, volumes: readonly Mount[], declarations: Declarations): Mount[] {
  const all = lastOfEach([
    ...volumes,
    ...service.get("tmpfs").items().map(tmpfsOf),
    ...(["secret", "config"] as const).flatMap((kind) =>
      service
        .get(`${kind}s`)
        .items()
        .flatMap((one) => fileOf(one, kind, declarations) ?? []),
    ),
  ]);
  if (all.length > MAX_MOUNTS) return service.value.mistake(`more than ${MAX_MOUNTS} mounts`) ?? [];
  const folders = all.filter((one) => !("file" in one));
  return all.filter((mount) => {
    const { path, value } = mount;
    if (/^\/(dev|proc|sys)(\/|$)/.test(path)) return value.lose(`nothing can be mounted at ${path}`);
    if ("file" in mount) return true;
    const first = folders.find(
      (one) => "volume" in one && "volume" in mount && one.volume.name === mount.volume.name,
    );
    return (
      (first ?? mount) === mount ||
      value.lose(`the volume is mounted at ${first?.path} already, and can be mounted only once`)
    );
  });
}
