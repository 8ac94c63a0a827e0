/** Fetches what application files refer to on this machine: the values of configs and secrets, and folders. */

import { stat } from "node:fs/promises";
import { resolve } from "node:path";
import { MAX_REQUEST_BYTES } from "../../../proto/contract/request-size.ts";
import { MAX_SECRET_BYTES } from "../../../proto/contract/secrets.ts";
import { GodwitError } from "../../../shared/error.ts";
import { formatBytes } from "../../../shared/text/quantity.ts";
import { readInput } from "../../local/read-input.ts";
import type { Input, ReadOptions } from "../input.ts";
import type { ValueSource } from "./keys.ts";

const mistake = (message: string): GodwitError => new GodwitError("invalid", message);

const REASONS: Readonly<Record<string, string>> = {
  ENOENT: "does not exist",
  ENOTDIR: "does not exist",
  EACCES: "cannot be read: permission denied",
};

/** Returns the absolute path of a file or a folder that the input names. */
export async function pathOf(
  { folder }: Input,
  given: string,
  kind: "file" | "file or folder",
): Promise<string> {
  if (folder === undefined) throw mistake(`${given} cannot be read, because only this text was sent`);
  const path = resolve(folder, given);
  const found = await stat(path).catch((error: unknown) => unreadable(given, error));
  // Reading a pipe or a device might never end.
  if (!found.isFile() && (kind === "file" || !found.isDirectory()))
    throw mistake(`${given} is not a ${kind}`);
  return path;
}

function unreadable(given: string, error: unknown): never {
  if (error instanceof GodwitError) throw error;
  const { code = "" } = error as NodeJS.ErrnoException;
  throw mistake(`${given} ${REASONS[code] ?? `cannot be read: ${code}`}`);
}

/** Failures are thrown as GodwitError. No message contains a value. */
export class Values {
  readonly #options: ReadOptions;
  #bytes = 0;

  constructor(options: ReadOptions) {
    this.#options = options;
  }

  async value(input: Input, source: ValueSource, isSecret: boolean): Promise<Buffer | "external"> {
    if (source.key === "external") return "external";
    if (this.#bytes > MAX_REQUEST_BYTES) return Buffer.alloc(0);
    const value = await this.#fetch(input, source);
    if (value.length > MAX_SECRET_BYTES) throw mistake(`it is larger than ${formatBytes(MAX_SECRET_BYTES)}`);
    // A script that has failed to fetch a password must not wipe it.
    if (isSecret && value.length === 0) throw mistake(`${source.text} is empty`);
    this.#bytes += value.length;
    if (this.#bytes > MAX_REQUEST_BYTES)
      throw mistake(`the configs and secrets add up to more than ${formatBytes(MAX_REQUEST_BYTES)}`);
    return value;
  }

  async #fetch(input: Input, { key, text }: ValueSource): Promise<Buffer> {
    if (key === "text") return Buffer.from(text);
    if (key === "file") {
      const path = await pathOf(input, text, "file");
      return await readInput(path, MAX_SECRET_BYTES).catch((error: unknown) => unreadable(text, error));
    }
    const { environment = {} } = this.#options;
    const value = Object.hasOwn(environment, text) ? environment[text] : undefined;
    if (value !== undefined) return Buffer.from(value);
    const why = input.folder === undefined ? "cannot be read, because only this text was sent" : "is not set";
    throw mistake(`the variable ${text} ${why}`);
  }
}
