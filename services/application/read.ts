/** Reads an application from files and folders, or from texts, with the reader that fits them. */

import { dirname, resolve } from "node:path";
import { MAX_MANIFEST_BYTES, readManifest } from "../cli/manifest/service.ts";
import { inputName, readText } from "../cli/read-input.ts";
import { findingsOf } from "./findings.ts";
import { cleanText, type Input, type ReadOptions } from "./input.ts";
import { EMPTY_APPLICATION, type Reading } from "./model.ts";

/**
 * Reads files and folders of this machine. The path "-" stands for standard input.
 * @throws GodwitError when one of the paths cannot be read. Mistakes in the files are returned instead.
 */
export async function readApplication(paths: readonly string[], options: ReadOptions = {}): Promise<Reading> {
  const inputs: Input[] = [];
  for (const path of paths) {
    const text = cleanText(await readText(path, MAX_MANIFEST_BYTES));
    inputs.push({ name: inputName(path), text, folder: resolve(dirname(path)) });
  }
  return await readInputs(inputs, { environment: process.env, ...options });
}

/** Reads texts that come from somebody else. It never looks at this machine's files or environment. */
export async function readApplicationTexts(
  texts: readonly Pick<Input, "name" | "text">[],
  options: ReadOptions = {},
): Promise<Reading> {
  return await readInputs(
    texts.map(({ name, text }) => ({ name, text: cleanText(text), folder: undefined })),
    options,
  );
}

async function readInputs(inputs: readonly Input[], _options: ReadOptions): Promise<Reading> {
  const manifests = inputs.map(({ name, text }) => readManifest(name, text));
  const services = manifests.flatMap(({ services, source: { name: file } }) =>
    services.map(({ imageLine, line, spec }) => ({
      spec,
      place: { file, line },
      imagePlace: { file, line: imageLine },
    })),
  );
  return {
    application: { ...EMPTY_APPLICATION, services },
    mistakes: manifests.flatMap(({ source }) => findingsOf(source)),
  };
}
