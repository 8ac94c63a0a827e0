/** Turns bind mounts into what can move between hosts: a small read-only file becomes a config, and all else a volume. */

import { basename, isAbsolute, relative } from "node:path";

import { MAX_SECRET_BYTES, secretFolderAbove } from "../../../proto/contract/secrets.ts";
import { SecretMount, VolumeMount } from "../../../proto/gen/godwit/v1/spec.ts";
import { isPlainPath } from "../../../proto/settings/check/sandbox.ts";
import { isWithin } from "../../../proto/contract/volumes.ts";
import { formatBytes } from "../../../shared/text/quantity.ts";
import type { DeclaredVolume } from "../model.ts";
import type { Declarations } from "./declarations.ts";
import { type Access, NO_FILES, pathOf, whyMissing } from "./files.ts";
import { nameOfPath } from "../../../shared/text/path-name.ts";
import type { Value } from "./section.ts";

export interface Bind {
  readonly value: Value;
  readonly source: string;
  readonly path: string;
  readonly readOnly: boolean;
  /** Docker makes an empty folder of a source that is missing, unless the file forbids that. */
  readonly creates: boolean;
  /** False if the service can take no volume for this source: it has too many, or mounts the source twice. */
  readonly mayBeVolume: boolean;
  readonly settings: Pick<DeclaredVolume, "sizeBytes" | "copies" | "fileSystem">;
}

export type Mounted = { readonly volume: VolumeMount } | { readonly file: SecretMount };

/** Matches paths that expose the running host, so that a copy in a volume would be useless. */
const OF_THE_HOST =
  /^\/(|etc|var|usr|var\/log|(dev|proc|sys|run|boot|var\/run|var\/lib\/docker|(usr\/)?lib\/modules|usr\/src)(\/.*)?|.*\.sock(et)?)$/s;
const TIME_ZONE = /^\/etc\/(localtime|timezone)$/;
/** Most mounted files are settings, but a database of SQLite must have room to grow. */
const FILE_VOLUME_BYTES = 2 ** 30;
/** This waiver is apart from "volumes", so that whoever lets a folder be copied does not accept an empty one too. */
const MISSING_FOLDERS = "missing-folders";
const TOO_LARGE = `is larger than the ${formatBytes(MAX_SECRET_BYTES)} of a config`;

export class Binds {
  readonly #declarations: Declarations;
  readonly #folder: string;
  /** Says of each folder whether some container may write to it. */
  readonly #folders = new Map<string, { readonly value: Value; readonly isWritten: boolean }>();

  readonly #written = new Set<string>();

  /** @param folder Names derive from paths relative to this folder, so that they are the same on every machine. */
  constructor(declarations: Declarations, folder: string | undefined) {
    this.#declarations = declarations;
    this.#folder = folder ?? "/";
  }

  /** Call this for all binds before the first `mount`, because a read-only mount must see what another service writes. */
  announce({ readOnly, source, value }: Pick<Bind, "readOnly" | "source" | "value">): void {
    if (!readOnly) this.#written.add(pathOf(this.#declarations.files, value.origin, source));
  }

  mount(bind: Bind): Mounted | undefined {
    const { source, value } = bind;
    const { files } = this.#declarations;
    const local = pathOf(files, value.origin, source);
    const isInside = this.#folder !== "/" && isWithin(local, this.#folder);
    const isOutside = /^[/~]/.test(source) && !isInside;
    if ((isOutside || (!isInside && source.includes(".."))) && OF_THE_HOST.test(local))
      return value.lose(`${source} belongs to one host, and a container that moves cannot take it along`);
    const found = value.attempt(() => files.look(local));
    const title = isOutside ? (isAbsolute(source) ? local : source) : `./${relative(this.#folder, local)}`;
    if (found === undefined) return undefined;
    if (found.kind === "special") return value.lose(`${source} is neither a file nor a folder`);
    if (TIME_ZONE.test(local)) {
      if (found.kind !== "file")
        return value.remark(`${whyMissing(files, source)}, so the image's time zone holds`);
      value.remark(`${source} is copied from this machine, whose time zone so holds on every node`);
      return this.#config({ ...bind, readOnly: true }, local, title, undefined);
    }
    const isLarge = found.kind === "file" && found.bytes > MAX_SECRET_BYTES;
    if (isLarge && !isPlainPath(`/${basename(local)}`))
      return value.lose(`${source} ${TOO_LARGE}, so it needs a name of letters, digits and . _ - + @`);
    if (found.kind === "missing" && (files === NO_FILES || !bind.creates))
      value.lose(whyMissing(files, source), "it becomes an empty volume");
    else if (found.kind !== "missing" && isOutside)
      value.lose(
        `${source} is outside the application's folder, and would no longer be shared with this machine`,
        "it is copied",
      );
    if (found.kind === "file" && !isLarge) {
      const isKept =
        bind.mayBeVolume && isPlainPath(`/${basename(local)}`) && secretFolderAbove(bind.path) === undefined;
      if (!isKept || !this.#written.has(local)) return this.#config(bind, local, title, found.access);
      const settings = { ...bind.settings, sizeBytes: bind.settings.sizeBytes || FILE_VOLUME_BYTES };
      return this.#volume({ ...bind, settings }, local, title, "small");
    }
    this.#folders.set(local, { value, isWritten: this.#written.has(local) });
    const isLacking =
      found.kind === "missing" && files !== NO_FILES && bind.creates && !this.#isOwn(local, value);
    const refusal =
      isLacking && !value.report.waives(MISSING_FOLDERS)
        ? `${value.owner}: ${source} is outside the application's folder, and does not exist on this machine: apply from the one that has it; with --waive ${MISSING_FOLDERS}, it becomes an empty volume`
        : undefined;
    return this.#volume(bind, local, title, found.kind, refusal);
  }

  /** Whether the path lies in the application's folder, or in that of an included file, and no link leads out of it. */
  #isOwn(local: string, value: Value): boolean {
    const real = (path: string): string =>
      value.attempt(() => this.#declarations.files.realPath(path)) ?? path;
    return [this.#folder, value.origin.file.folder ?? "/"].some(
      (folder) => folder !== "/" && isWithin(real(local), real(folder)),
    );
  }

  #config(
    { path, readOnly, source, value }: Bind,
    local: string,
    title: string,
    access: Access | undefined,
  ): Mounted {
    const name = title
      .replaceAll("../", "up/")
      .replaceAll(/[^\w.-]+/g, "-")
      .slice(-127)
      .replace(/^[\W_]+/, "");
    const declarations = this.#declarations;
    declarations.configs.claim(name, title, value, () => ({
      name,
      ...declarations.fileContent(local, value),
      bind: true,
      place: value.place,
    }));
    if (!readOnly) value.remark(`${source} becomes the config ${name}, which the container cannot change`);
    return {
      file: SecretMount.fromPartial({
        name,
        config: true,
        path,
        ...(access && {
          readOnly: true,
          mode: access.mode,
          uid: access.uid || undefined,
          gid: access.gid || undefined,
        }),
      }),
    };
  }

  #volume(
    { path, readOnly, settings, source, value }: Bind,
    local: string,
    title: string,
    kind: "small" | "file" | "folder" | "missing",
    refusal?: string,
  ): Mounted {
    const name = title === "./" ? "folder" : nameOfPath(title.replaceAll("../", "up/").replace(/^~/, "home"));
    this.#declarations.volumes.claim(name, title.replace(/(?<=..)\/+$/, ""), value, () => {
      const remarks = {
        small: `may be written, so it goes into the volume ${name}, which ties its containers to one node; add :ro if they only read it`,
        file: `${TOO_LARGE} and goes into the volume ${name}, to which each apply brings its changes`,
        folder: `becomes the volume ${name}, to which each apply brings its changes`,
        missing: `is not on this machine, and becomes the new volume ${name}`,
      };
      if (refusal === undefined) value.remark(`${source} ${remarks[kind]}`);
      return {
        name,
        external: false,
        ...settings,
        fillFrom: kind === "missing" ? undefined : local,
        follows: kind !== "missing" || undefined,
        bind: kind === "missing" || undefined,
        refusal,
        place: value.place,
      };
    });
    const subpath = kind === "file" || kind === "small" ? basename(local) : undefined;
    return { volume: VolumeMount.fromPartial({ name, path, readOnly, shared: true, subpath }) };
  }

  /** Reports folders inside each other: as two volumes, neither would show what is written to the other. */
  finish(): void {
    for (const [path, inner] of this.#folders)
      for (let end = path.lastIndexOf("/"); end > 0; end = path.lastIndexOf("/", end - 1)) {
        const outer = this.#folders.get(path.slice(0, end));
        if (outer !== undefined && (outer.isWritten || inner.isWritten))
          inner.value.lose(
            `this lies in a folder that ${outer.value.owner} mounts`,
            "they become separate volumes",
          );
      }
  }
}
