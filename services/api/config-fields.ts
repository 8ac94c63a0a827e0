/** Reads single values of the API's configuration. Pure. */

import { GodwitError } from "../../shared/error.ts";
import { isLoopback } from "../../shared/net/loopback.ts";
import { formatList } from "../../shared/text/suggest.ts";
import { MAX_PORT } from "../../proto/contract/limits.ts";

export type ListenAddress =
  | { readonly kind: "unix"; readonly path: string }
  | { readonly kind: "tcp"; readonly host: string; readonly port: number };

/** sockaddr_un holds 108 bytes, including the NUL at the end (unix(7)). */
const MAX_SOCKET_PATH_BYTES = 107;

export const wrong = (message: string): GodwitError => new GodwitError("invalid", message);

/** @param prefix is prepended to the error's message */
export function refuseUnknown(settings: object, known: readonly string[], prefix = ""): void {
  const name = Object.keys(settings).find((one) => !known.includes(one));
  if (name === undefined) return;
  const { all, nearest } = formatList(name, known);
  const hint = nearest === undefined ? "" : ` (did you mean ${nearest}?)`;
  throw wrong(`${prefix}unknown setting ${JSON.stringify(name)}${hint}; valid settings are ${all}`);
}

export class Fields {
  readonly #fields: ReadonlyMap<string, unknown>;
  readonly #prefix: string;
  /** @param prefix is prepended to the names in errors */
  constructor(fields: ReadonlyMap<string, unknown>, prefix = "") {
    this.#prefix = prefix;
    this.#fields = fields;
  }
  optionalText(name: string): string | undefined {
    const value = this.#fields.get(name);
    if (value === undefined) return undefined;
    if (typeof value !== "string" || value === "")
      throw wrong(`${this.#prefix}${name} must be a non-empty string`);
    return value;
  }
  text(name: string): string {
    const value = this.optionalText(name);
    if (value === undefined) throw wrong(`${this.#prefix}${name} is missing`);
    return value;
  }
  /** Returns an object with the parsed setting under its name, or an empty one. */
  parsed<N extends string, T>(name: N, parse: (text: string) => T): Partial<Record<N, T>> {
    const text = this.optionalText(name);
    return text === undefined ? {} : ({ [name]: parse(text) } as Record<N, T>);
  }
  flag(name: string): boolean {
    const value = this.#fields.get(name) ?? false;
    if (typeof value !== "boolean") throw wrong(`${this.#prefix}${name} must be true or false`);
    return value;
  }
  texts(name: string): string[] {
    const value = this.#fields.get(name) ?? [];
    if (Array.isArray(value) && value.every((one) => typeof one === "string")) return value;
    throw wrong(`${this.#prefix}${name} must be a list of strings`);
  }
  integer(name: string, byDefault: number, least: number, most: number): number {
    const value = this.#fields.get(name) ?? byDefault;
    if (typeof value !== "number" || !Number.isSafeInteger(value) || value < least || value > most) {
      throw wrong(
        `${this.#prefix}${name} must be a whole number from ${least} to ${most}, not ${JSON.stringify(value)}`,
      );
    }
    return value;
  }
}

export function checkAbsolute(name: string, path: string): string {
  if (!path.startsWith("/")) throw wrong(`${name} must be an absolute path, not ${JSON.stringify(path)}`);
  return path;
}

/** @param mayBeOpen whether an address that other machines can reach is accepted */
export function parseAddress(setting: string, entry: string, mayBeOpen: boolean): ListenAddress {
  if (entry.startsWith("unix:")) {
    const path = checkAbsolute(setting, entry.slice("unix:".length));
    if (Buffer.byteLength(path) > MAX_SOCKET_PATH_BYTES)
      throw wrong(
        `${setting}: the path ${path} is too long; a socket's path may have at most ${MAX_SOCKET_PATH_BYTES} bytes`,
      );
    return { kind: "unix", path };
  }
  const match = /^(\[([0-9a-fA-F:.]+)\]|([^:]+)):([0-9]{1,5})$/.exec(entry);
  const host = match?.[2] ?? match?.[3];
  const port = Number(match?.[4]);
  if (host === undefined || port > MAX_PORT)
    throw wrong(`${setting}: ${JSON.stringify(entry)} is neither unix:/PATH nor HOST:PORT`);
  if (!mayBeOpen && !isLoopback(host)) {
    throw wrong(
      `${setting}: ${entry} would be open to the network without encryption; set tls, or listen on 127.0.0.1 or a unix socket`,
    );
  }
  return { kind: "tcp", host, port };
}
