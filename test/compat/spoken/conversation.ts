/**
 * Runs the `godwit` command of one source tree, and records its requests to the API, its output and its exit
 * code.
 */

import { execFile } from "node:child_process";
import { cp, mkdir, mkdtempDisposable, readFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import type { JsonValue } from "@bufbuild/protobuf";
import { parseAllDocuments } from "yaml";
import { CommandProcess } from "../../e2e/command-process.ts";
import type { Release } from "../tree.ts";
import type { Asked, StandInApi } from "./stand-in-api.ts";

export const spokenFolder = ({ name }: Release): string => join(import.meta.dirname, name);
const SHOW_FLAGS = new URL("show-flags.ts", import.meta.url).pathname;
const CLOCK = new URL("../clock.ts", import.meta.url).href;
/** This is so long after the times of the stand-in API that their ages do not change during a run. */
const CLOCK_MS = Date.parse("2026-07-01T12:30:00Z");
const COMMAND_MS = 120_000;
const DEV_VERBS = ["up", "start", "down", "exec", "status"];
/** Matches requests that only find or follow something. A later version may use others for that. */
const LOOKS = /^(Leader|Inspect|Watch)/;
const run = promisify(execFile);

export interface Exchange {
  /** Arguments of the command. */
  readonly godwit: string;
  readonly exitCode: number;
  readonly asks?: readonly Asked[];
  /** The output, if the arguments include `-o json`. */
  readonly prints?: JsonValue;
}

/** Returns the ways to call the command, one for each line. */
export async function commandsOf(tree: string): Promise<string[]> {
  const main = join(tree, "services/cli/main.ts");
  const calls = [[], ...DEV_VERBS.map((verb) => ["dev", verb])];
  const lists: string[][] = [];
  for (const args of calls) {
    const { stdout } = await run(process.execPath, ["--import", SHOW_FLAGS, main, ...args]);
    lists.push(stdout.trim().split("\n"));
  }
  return lists.flat();
}

/** Splits a line like a shell: "double quotes" keep spaces together. */
export const words = (line: string): string[] =>
  [...line.matchAll(/"([^"]*)"|(\S+)/g)].map(([, quoted, plain]) => quoted ?? plain ?? "");

export interface Said {
  readonly line: string;
  readonly exitCode: number;
  readonly stdout: string;
}

/**
 * Runs the tree's command with each line of arguments, one after the other. The arguments can name what is in the
 * folder `files`.
 */
export async function* speak(
  tree: string,
  address: string,
  lines: Iterable<string>,
  { files, token }: { readonly files?: string; readonly token?: string } = {},
): AsyncGenerator<Said> {
  // Some commands write files.
  await using scratch = await mkdtempDisposable(join(tmpdir(), "godwit-compat-"));
  // A compose file without a name is named after its folder.
  const cwd = join(scratch.path, "files");
  await (files === undefined ? mkdir(cwd) : cp(files, cwd, { recursive: true }));
  using command = new CommandProcess(tree, {
    cwd,
    env: {
      PATH: process.env["PATH"],
      GODWIT_API: address,
      GODWIT_TOKEN: token,
      GODWIT_PULL: "never",
      XDG_CONFIG_HOME: scratch.path,
      TZ: "UTC",
      NODE_OPTIONS: `--import ${CLOCK}`,
      GODWIT_CLOCK_MS: String(CLOCK_MS),
    },
  });
  for (const line of lines) {
    const { code, stdout } = await command.run(words(line), COMMAND_MS);
    yield { line, exitCode: code ?? -1, stdout };
  }
}

export const isJson = (stdout: string): boolean => /^\s*[[{]/.test(stdout);

/** Runs each line against the stand-in API, and yields the results. */
export async function* converse(
  tree: string,
  lines: Iterable<string>,
  api: StandInApi,
  files: string,
): AsyncGenerator<Exchange> {
  for await (const { exitCode, line, stdout } of speak(tree, api.address, lines, { files })) {
    const asks = api
      .takeAsked()
      .filter(({ call, request }) => !LOOKS.test(call) && Object.keys(request).length > 0);
    yield {
      godwit: line,
      exitCode,
      ...(asks.length === 0 ? {} : { asks }),
      ...(isJson(stdout) && !line.startsWith("version") ? { prints: documentsOf(stdout) } : {}),
    };
  }
}

/** Parses one document, or with --follow a document for each line. */
export function documentsOf(stdout: string): JsonValue {
  // The time that the command of `maintenance run` took differs each time.
  const parse = (text: string): JsonValue =>
    JSON.parse(text, (key, value: JsonValue) => (key === "ms" ? "a time" : value)) as JsonValue;
  try {
    return parse(stdout);
  } catch {
    return stdout.trim().split("\n").map(parse);
  }
}

export async function recordedExchanges(release: Release): Promise<Exchange[]> {
  const text = await readFile(join(spokenFolder(release), "exchanges.yaml"), "utf8");
  return [...parseAllDocuments(text)].map((document) => document.toJS() as Exchange);
}
