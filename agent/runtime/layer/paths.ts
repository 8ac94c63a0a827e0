/**
 * Handles paths within a layer.
 *
 * These paths are byte strings: each character is one byte (latin1), because a Linux file name consists of
 * bytes and need not be UTF-8. They are relative, without leading or trailing slash. They become bytes again
 * only at a system call (`atPath`) and in a tar header.
 */

import { GodwitError } from "../../../shared/error.ts";
import { NAME_MAX } from "../../../shared/linux/kernel-constants.ts";
import { fromByteString } from "../../../shared/text/byte-string.ts";

/** Path of the layer's root. */
export const ROOT_PATH = ".";

const invalid = (path: string, why: string): GodwitError =>
  new GodwitError("invalid", `refused the entry '${fromByteString(path)}': ${why}`);

/**
 * Splits a path that came from outside into its components. The root has none.
 * @throws GodwitError `invalid` for everything that could lead out of the root
 */
export function splitPath(path: string): string[] {
  if (path.includes("\0")) throw invalid(path, "its name contains a NUL byte");
  if (path.startsWith("/")) throw invalid(path, "its path is absolute");
  const components = path.split("/").filter((component) => component !== "" && component !== ".");
  for (const component of components) {
    if (component === "..") throw invalid(path, "its path contains '..'");
    if (component.length > NAME_MAX) throw invalid(path, "its name is too long");
  }
  return components;
}

export const joinPath = (components: readonly string[]): string =>
  components.length === 0 ? ROOT_PATH : components.join("/");

export const parentPath = (path: string): string => {
  const slash = path.lastIndexOf("/");
  return slash < 0 ? ROOT_PATH : path.slice(0, slash);
};

/** Returns the bytes for a system call. `path` must have gone through splitPath or come from a directory listing. */
export const atPath = (root: Buffer, path: string): Buffer =>
  path === ROOT_PATH ? root : Buffer.concat([root, Buffer.from(`/${path}`, "latin1")]);

/** Encodes the body of a LAYER_DELETIONS record. */
export const encodePaths = (paths: readonly string[]): Buffer => Buffer.from(paths.join("\0"), "latin1");

export function decodePaths(bytes: Uint8Array): string[] {
  if (bytes.byteLength === 0) return [];
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString("latin1").split("\0");
}
