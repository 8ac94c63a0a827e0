/** Records and compares what commands print on standard output, unless that is JSON. */

import { readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { parse, stringify } from "yaml";
import type { Release } from "../tree.ts";
import { isJson, recordedExchanges, speak, spokenFolder } from "./conversation.ts";
import { protocolOf, startStandInApi } from "./stand-in-api.ts";

/** The text that each call prints. */
export interface Outputs {
  readonly [call: string]: string;
}

const fileOf = (release: Release): string => join(spokenFolder(release), "output.yaml");

export const recordedOutputs = async (release: Release): Promise<Outputs> =>
  parse(await readFile(fileOf(release), "utf8")) as Outputs;

/** Replaces what differs from run to run: the versions of the command and of Node, a measured time, and the API's port. */
export const steadyText = (text: string): string =>
  text
    .replaceAll(/(?<![\d.])0\.\d+\.\d+(\+\w+)?(?![\d.])/g, "VERSION")
    .replace(`node ${process.versions.node}`, "node VERSION")
    .replaceAll(/(?<=command finished in ).*/g, "TIME")
    .replaceAll(/127\.0\.0\.1:\d{5}/g, "API");

/** Lists the recorded lines that are gone or out of order. Further lines, and further columns at the end, are allowed. */
export function missingLines(recorded: string, now: string): string[] {
  // The width of a column depends on its other cells, but indentation has a meaning in YAML.
  const linesOf = (text: string): string[] =>
    text.split("\n").flatMap((line) => line.trimEnd().replaceAll(/(?<=\S) {2,}/g, "  ") || []);
  const lines = linesOf(now);
  if (recorded === "") return lines.slice(0, 1).map((line) => `printed nothing, and now prints "${line}"`);
  let next = 0;
  return linesOf(recorded).flatMap((line) => {
    const at = lines.findIndex((one, index) => index >= next && `${one}  `.startsWith(`${line}  `));
    if (at < 0) return `no longer prints "${line}"`;
    next = at + 1;
    return [];
  });
}

/** Runs the release's exchanges, and those that ask for JSON without that flag. */
export async function recordOutputs(release: Release, tree: string): Promise<void> {
  const files = spokenFolder(release);
  const calls = (await recordedExchanges(release)).map(({ godwit }) =>
    godwit.replace(/ (-o|--output) json/, ""),
  );
  await using api = await startStandInApi(await protocolOf(join(files, "proto")));
  const outputs: { [call: string]: string } = {};
  for await (const { line, stdout } of speak(tree, api.address, new Set(calls), { files }))
    if (!isJson(stdout)) outputs[line] = steadyText(stdout);
  await writeFile(fileOf(release), stringify(outputs, { lineWidth: 0 }));
}
