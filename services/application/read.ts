/** Reads an application from files and folders, or from texts, with the reader that fits them. */

import { readdir, stat } from "node:fs/promises";
import { dirname, join, resolve } from "node:path";
import { GodwitError } from "../../shared/error.ts";
import { MAX_MANIFEST_BYTES } from "../manifest/service.ts";
import { formatBytes } from "../../shared/text/quantity.ts";
import { inputName, readText } from "../local/read-input.ts";
import { readCompose } from "./compose/read.ts";
import { composeFilesAmong } from "./compose/usual-files.ts";
import { type FileKind, kindOf } from "./file-kind.ts";
import { cleanText, type Input, type ReadOptions } from "./input.ts";
import { EMPTY_APPLICATION, type Reading } from "./model.ts";
import { readNative, valueFilesOf } from "./native/read.ts";
import { readServiceFiles } from "./service-files.ts";

const MAX_FILES = 256;

type KnownInput = Input & { readonly kind: FileKind | undefined };

/** Makes inputs of texts, as long as all of them together stay within the limits. */
class Inputs {
  #files = 0;
  #characters = 0;

  of(name: string, text: string, folder: string | undefined): KnownInput {
    this.#files += 1;
    this.#characters += text.length;
    if (this.#files > MAX_FILES)
      throw new GodwitError("invalid", `more than ${MAX_FILES} files are too many`);
    if (this.#characters > MAX_MANIFEST_BYTES)
      throw new GodwitError(
        "invalid",
        `the files have more than ${formatBytes(MAX_MANIFEST_BYTES)} together`,
      );
    const input = { name, text: cleanText(text), folder };
    return { ...input, kind: kindOf(input) };
  }

  async ofFile(path: string): Promise<KnownInput> {
    return this.of(inputName(path), await readText(path, MAX_MANIFEST_BYTES), resolve(dirname(path)));
  }

  /** A folder stands for Godwit's own files in it, or else for its compose file with the override file. */
  async ofFolder(folder: string): Promise<KnownInput[]> {
    const names = (await readdir(folder)).filter((name) => /^[^.].*\.ya?ml$/i.test(name)).sort();
    const found = new Map<string, KnownInput>();
    for (const name of names)
      if ((await stat(join(folder, name))).isFile()) found.set(name, await this.ofFile(join(folder, name)));
    const ofCompose = composeFilesAmong([...found.keys()]).flatMap((name) => found.get(name) ?? []);
    const own = [...found.values()].filter(
      (input) => input.kind !== "compose" && (input.kind || !ofCompose.includes(input)),
    );
    if (ofCompose.length > 0 && own.every(({ kind }) => kind === undefined)) return ofCompose;
    // A config such as prometheus.yml is no part of the application's definition. All other files are, so that a
    // mistake in one cannot make `--prune` remove what it defines.
    const all = [...found.values()].filter((input) => own.includes(input) || !ofCompose.includes(input));
    const values = new Set(valueFilesOf(all.filter(({ kind }) => kind !== "service")));
    const inputs = all.filter(({ name }) => !values.has(resolve(name)));
    if (inputs.length === 0)
      throw new GodwitError("invalid", `${folder} has no file that ends with .yaml or .yml`);
    return inputs;
  }
}

/**
 * Reads files and folders of this machine. The path "-" stands for standard input.
 * @throws GodwitError when one of the paths cannot be read. Mistakes in the files are returned instead.
 */
export async function readApplication(paths: readonly string[], options: ReadOptions = {}): Promise<Reading> {
  return await readInputs(await inputsAt(paths), { environment: process.env, ...options });
}

export async function inputsAt(paths: readonly string[]): Promise<KnownInput[]> {
  const inputs = new Inputs();
  const found: KnownInput[] = [];
  for (const path of new Set(paths)) {
    const isFolder = path !== "-" && (await stat(path)).isDirectory();
    found.push(...(isFolder ? await inputs.ofFolder(path) : [await inputs.ofFile(path)]));
  }
  const once = new Map(found.map((input) => [resolve(input.name), input]));
  return [...once.values()];
}

/** Reads texts that come from somebody else. It never looks at this machine's files or environment. */
export async function readApplicationTexts(
  texts: readonly Pick<Input, "name" | "text">[],
  options: ReadOptions = {},
): Promise<Reading> {
  const inputs = new Inputs();
  return await readInputs(
    texts.map(({ name, text }) => inputs.of(name, text, undefined)),
    options,
  );
}

const KINDS = { application: "an application file", service: "a service file", compose: "a compose file" };

async function readInputs(inputs: readonly KnownInput[], options: ReadOptions): Promise<Reading> {
  const known = inputs.flatMap(({ kind, name }) => (kind === undefined ? [] : { kind, name }));
  const first = known.find(({ kind }) => kind === "application") ?? known[0];
  const mistakes = known
    .filter(({ kind }) => kind !== first?.kind)
    .map(({ kind, name }) => ({
      place: { file: name, line: 1 },
      message: `this is ${KINDS[kind]}, but ${first?.name} is ${KINDS[first?.kind ?? kind]}; apply them separately`,
    }));
  if (mistakes.length > 0) return { application: EMPTY_APPLICATION, mistakes };
  const kind = first?.kind ?? (inputs.some(({ name }) => /compose[^/]*$/.test(name)) ? "compose" : "service");
  if (kind === "application") return await readNative(inputs, options);
  return kind === "compose" ? readCompose(inputs, options) : readServiceFiles(inputs);
}
