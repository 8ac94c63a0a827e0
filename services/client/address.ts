/**
 * Finds the API's address where no context is used: --api, else $GODWIT_API, else the cluster in the folder $GODWIT_DEV_DATA,
 * else the cluster that `godwit dev up` recorded, else the API on this control machine. If the named API is not up, that is an
 * error: the command never falls back to another cluster.
 */

import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, resolve } from "node:path";
import { GodwitError, malformed } from "../../shared/error.ts";
import { isLoopback } from "../../shared/net/loopback.ts";
import type { Environment } from "./contexts.ts";

/** Written by `godwit dev up`, removed by `godwit dev down`. */
export const ADDRESS_FILE = "/run/godwit/api";

/** Socket of the API on a control machine. */
export const API_SOCKET = "/run/godwit-api/api.sock";
/** On a control machine: the addresses of all control machines' APIs, and the TLS files with which root uses them. */
export const CONTROL_ADDRESSES_FILE = "/etc/godwit/api-addresses";
const CONTROL_TLS = {
  ca: "/etc/godwit/tls/ca.crt",
  cert: "/etc/godwit/tls/control.crt",
  key: "/etc/godwit/tls/control.key",
};
const isControlRoot = (): boolean => process.getuid?.() === 0 && existsSync(CONTROL_ADDRESSES_FILE);

interface TlsFiles {
  /** A path, or the certificates themselves as PEM. */
  readonly ca: string;
  /** A client with a token needs no certificate. */
  readonly cert?: string;
  readonly key?: string;
}
export interface ApiAddress {
  readonly target: string;
  readonly tls?: TlsFiles;
  readonly token?: string;
}

/**
 * Returns one address for each scheduler; the text separates them with commas.
 * @throws GodwitError `invalid` or `unavailable`, saying what to do, when no API is known or an address is
 * malformed.
 */
export function apiAddresses(
  flag: string | undefined,
  env: Environment,
  file = ADDRESS_FILE,
): readonly [ApiAddress, ...ApiAddress[]] {
  const text =
    flag ??
    nonEmpty(env["GODWIT_API"]) ??
    fromFolder(nonEmpty(env["GODWIT_DEV_DATA"])) ??
    fromFile(file) ??
    (isControlRoot() ? fromFile(CONTROL_ADDRESSES_FILE) : undefined) ??
    (existsSync(dirname(API_SOCKET)) ? `unix:${API_SOCKET}` : noAddress(file));
  const [first = "", ...rest] = text.split(",").map((one) => one.trim());
  return [apiAddress(first, env), ...rest.map((one) => apiAddress(one, env))];
}

/** Parses the address of one scheduler. */
export function apiAddress(text: string, env: Environment): ApiAddress {
  const target = checkTarget(text);
  const [ca, cert, key] = ["GODWIT_TLS_CA", "GODWIT_TLS_CERT", "GODWIT_TLS_KEY"].map((name) =>
    nonEmpty(env[name]),
  );
  // An empty token is an error; it must not fall back to the rights of the socket or of a certificate.
  const token = env["GODWIT_TOKEN"]?.trim();
  if (token !== undefined)
    return withToken(target, token, ca ?? (isControlRoot() && !isOwn(target) ? CONTROL_TLS.ca : undefined));
  if (ca !== undefined && cert !== undefined && key !== undefined)
    return target.startsWith("unix:") ? { target } : { target, tls: { ca, cert, key } };
  if (isOwn(target)) return { target };
  if (isControlRoot()) return { target, tls: CONTROL_TLS };
  throw new GodwitError(
    "invalid",
    `${target} is on another host and needs TLS; run 'godwit login' and leave out --api and GODWIT_API, or set GODWIT_TLS_CA, GODWIT_TLS_CERT and GODWIT_TLS_KEY to the files of your certificate, or GODWIT_TLS_CA and GODWIT_TOKEN`,
  );
}

function withToken(target: string, token: string, ca: string | undefined): ApiAddress {
  if (!/^[!-~]+$/.test(token)) throw new GodwitError("invalid", "GODWIT_TOKEN is set, but not to a token");
  if (ca !== undefined && !target.startsWith("unix:")) return { target, token, tls: { ca } };
  if (isOwn(target)) return { target, token };
  throw new GodwitError(
    "invalid",
    `${target} is on another host and needs TLS; set GODWIT_TLS_CA to the cluster's ca.crt`,
  );
}

const nonEmpty = (text: string | undefined): string | undefined => (text === "" ? undefined : text);
export const isOwn = (target: string): boolean =>
  target.startsWith("unix:") || isLoopback(target.replace(/:\d+$/, ""));

/** Lists the API sockets of a `godwit dev` cluster's schedulers, which lie below its data folder. */
function fromFolder(folder: string | undefined): string | undefined {
  if (folder === undefined) return undefined;
  const sockets = join(resolve(folder), "run");
  let names: string[];
  try {
    names = readdirSync(sockets);
  } catch {
    names = []; // there is no such cluster, or it belongs to another user
  }
  const found = names.filter((name) => /^api.*\.sock$/.test(name)).sort();
  if (found.length > 0) return found.map((name) => `unix:${join(sockets, name)}`).join();
  throw new GodwitError(
    "unavailable",
    `no cluster is running in ${folder} ($GODWIT_DEV_DATA); start one with 'godwit dev up', or name another with --api or $GODWIT_API`,
  );
}

function fromFile(file: string): string | undefined {
  try {
    return nonEmpty(readFileSync(file, "utf8").trim());
  } catch (error) {
    if (error instanceof Error && "code" in error && error.code === "ENOENT") return undefined;
    throw new GodwitError(
      "invalid",
      `cannot read the API's address from ${file}: ${error instanceof Error ? error.message : String(error)}`,
      { cause: error },
    );
  }
}

function noAddress(file: string): never {
  throw new GodwitError(
    "unavailable",
    `no cluster found (${file} does not exist); start one on this machine with 'godwit dev up', or name another with --api or $GODWIT_API, or run 'godwit login ADDRESS'`,
  );
}

export function checkTarget(text: string): string {
  // People type a bare path when they mean a socket.
  const target = text.startsWith("/") ? `unix:${text}` : text;
  if (/^unix:\/[^,]+$/.test(target) || /^(\[[0-9a-fA-F:]+\]|[A-Za-z0-9._-]+):[0-9]{1,5}$/.test(target))
    return target;
  throw malformed("API address", text, "unix:/PATH or HOST:PORT, and separate several with commas");
}
