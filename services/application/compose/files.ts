/** The compose reader accesses local files only through this module. */

import { lstatSync, readFileSync, readlinkSync, statSync } from "node:fs";
import { basename, dirname, isAbsolute, join, relative, resolve } from "node:path";

import { GodwitError } from "../../../shared/error.ts";
import { MAX_MANIFEST_BYTES } from "../../manifest/service.ts";
import { formatBytes } from "../../../shared/text/quantity.ts";
import { decodeText } from "../../local/read-input.ts";
import { cleanText } from "../input.ts";
import type { Origin } from "../../yaml/source.ts";

export type Access = Readonly<Record<"gid" | "mode" | "uid", number>>;

export type Found =
  | { readonly kind: "file"; readonly bytes: number; readonly access: Access }
  | { readonly kind: "folder" | "special" | "missing" };

/** Paths are absolute. The methods throw a GodwitError if the file cannot be read. */
export interface Files {
  /** "~" stands for this folder. */
  readonly home: string | undefined;
  look(path: string): Found;
  read(path: string): Buffer;
  /** Follows the symbolic links in a path, which need not exist. */
  realPath(path: string): string;
}

function attempt<T>(path: string, work: () => T): T {
  try {
    return work();
  } catch (cause) {
    throw new GodwitError("invalid", `cannot read ${path}: ${(cause as NodeJS.ErrnoException).code}`, {
      cause,
    });
  }
}

/** As in Linux, a path has at most this many links. */
const MAX_LINKS = 40;

function realPath(given: string): string {
  let links = 0;
  const follow = (path: string): string => {
    if (path === "/") return path;
    const folder = follow(dirname(path));
    const own = join(folder, basename(path));
    if (lstatSync(own, { throwIfNoEntry: false })?.isSymbolicLink() !== true) return own;
    if ((links += 1) > MAX_LINKS) throw Object.assign(new Error("too many links"), { code: "ELOOP" });
    return follow(resolve(folder, readlinkSync(own)));
  };
  return attempt(given, () => follow(given));
}

export const localFiles = (home: string | undefined): Files => ({
  home,
  look(path) {
    const stats = attempt(path, () => statSync(path, { throwIfNoEntry: false }));
    if (stats?.isFile())
      return {
        kind: "file",
        bytes: stats.size,
        access: { mode: stats.mode & 0o777, uid: stats.uid, gid: stats.gid },
      };
    return { kind: stats === undefined ? "missing" : stats.isDirectory() ? "folder" : "special" };
  },
  read: (path) => attempt(path, () => readFileSync(path)),
  realPath,
});

/** Used for texts that somebody else has sent, which must not read local files. */
export const NO_FILES: Files = {
  home: undefined,
  look: () => ({ kind: "missing" }),
  realPath: (path) => path,
  read(path) {
    throw new GodwitError("invalid", `cannot read ${path}`);
  },
};

/** Returns the absolute path that a value of a compose file stands for. */
export const pathOf = ({ home = "/~" }: Files, { file }: Origin, given: string): string =>
  /^~(\/|$)/.test(given) ? resolve(join(home, given.slice(1))) : resolve(file.folder ?? "/", given);

/** Messages name a file below the working directory by its relative path. */
export function shownPath(path: string): string {
  const short = relative(".", path);
  return short === "" || short.startsWith("..") || isAbsolute(short) ? path : short;
}

/** Returns undefined if the file is missing. */
export function readTextFile(files: Files, path: string): { name: string; text: string } | undefined {
  const [found, name] = [files.look(path), shownPath(path)];
  if (found.kind === "missing") return undefined;
  // Compose files often say /dev/null to mean no file.
  if (path === "/dev/null") return { name, text: "" };
  if (found.kind !== "file") throw new GodwitError("invalid", `${name} is not a file`);
  if (found.bytes > MAX_MANIFEST_BYTES)
    throw new GodwitError("invalid", `${name} is larger than ${formatBytes(MAX_MANIFEST_BYTES)}`);
  return { name, text: cleanText(decodeText(files.read(path), name)) };
}

export const whyMissing = (files: Files, given: string): string =>
  files === NO_FILES ? `${given} cannot be read, because only this text was sent` : `${given} does not exist`;
