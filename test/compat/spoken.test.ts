/**
 * Checks today's version against what programs rely on: commands, flags, exit codes, JSON, text, events,
 * tables, configuration and the protocol of the newest release. Each test names what is missing or has changed.
 */

import { execFile } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { mkdtemp, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { expect, test } from "vitest";
import { readAgentConfig } from "../../agent/config.ts";
import { parseConfig } from "../../services/api/config.ts";
import { configurationsOf, type Configurations } from "./spoken/configuration.ts";
import { commandsOf, converse, recordedExchanges, speak, spokenFolder } from "./spoken/conversation.ts";
import { routesOf } from "./spoken/http.ts";
import { INTERFACES, spokenIn } from "./spoken/interfaces.ts";
import { missing } from "./spoken/missing.ts";
import { missingLines, recordedOutputs, steadyText } from "./spoken/output.ts";
import { protocolOf, startStandInApi, type Asked } from "./spoken/stand-in-api.ts";
import { tablesOf, type Tables } from "./spoken/tables.ts";
import { NEWEST, REPOSITORY } from "./tree.ts";

/** These tests start programs, and the machine may be busy. */
const SLOW = { timeout: 240_000 };

/** Errors are worded for people, and may get a better wording. Programs read the exit code. */
const REWORDED = /: output\.\d+\.error was ".+", is ".+"$/;
/** Intended changes. The changelog gives the step for each. */
const INTENDED: readonly RegExp[] = [
  // Traefik's labels become routes only with consent.
  / routed\.yaml: PlanApplication\.services\.1\.template\.routing was an object, is missing$/,
  // `convert` prints no service files, and no note by which `apply` finds such services.
  /^godwit convert --services\b/,
  /^godwit convert compose\.yaml: no longer prints "(x-godwit-converted:| {2}project: shop| {2}implied:| {4}- (db|migrate) (restart|health \w+))"$/,
  // `kept rm` hides nothing.
  /^godwit kept ls --all\b/,
  /^godwit kept ls\b.*(\.hidden was true, is missing| \(hidden\)")$/,
  // `top` was another name for `stats`.
  /^godwit top\b/,
  // This key had no effect.
  /^agent\.json: criuTrackingLibrary\b/,
];

const unintended = (changes: readonly string[]): string[] =>
  changes.filter((change) => !INTENDED.some((one) => one.test(change)));

const RECORDINGS = spokenFolder(NEWEST);
const textOf = (name: string): string => readFileSync(join(RECORDINGS, name), "utf8");
const linesOf = (name: string): string[] => textOf(name).trim().split("\n");

/** Checks that a recorded request is still made. Further requests are allowed. */
function notAsked(asked: Asked, now: readonly Asked[]): string[] {
  const among = now.filter(({ call }) => call === asked.call);
  if (among.some((one) => missing(asked, one).length === 0)) return [];
  const [first] = among;
  return first === undefined
    ? [`${asked.call} is not called`]
    : missing(asked.request, first.request, asked.call);
}

test("every command can be called as before", SLOW, async () => {
  const now = new Set(await commandsOf(REPOSITORY));
  const gone = linesOf("commands.txt").filter((line) => !now.has(line));
  expect(unintended(gone.map((line) => `godwit ${line}`))).toEqual([]);
});

test("commands request, print and return the same as before", SLOW, async () => {
  const recorded = await recordedExchanges(NEWEST);
  expect(recorded.length).toBeGreaterThan(100);
  await using api = await startStandInApi(await protocolOf(join(RECORDINGS, "proto")));
  const changes: string[] = [];
  let at = 0;
  for await (const now of converse(
    REPOSITORY,
    recorded.map(({ godwit }) => godwit),
    api,
    RECORDINGS,
  )) {
    const { asks = [], exitCode, prints } = recorded[at] ?? {};
    const found = [
      ...missing(exitCode, now.exitCode, "exit code"),
      ...(prints === undefined ? [] : missing(prints, now.prints, "output")),
      ...asks.flatMap((asked) => notAsked(asked, now.asks ?? [])),
    ];
    changes.push(...found.map((change) => `godwit ${now.godwit}: ${change}`));
    at += 1;
  }
  expect(unintended(changes.filter((change) => !REWORDED.test(change)))).toEqual([]);
});

test("events keep their names", () => {
  const folder = join(REPOSITORY, "scheduler");
  const sources = readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((file) => file.endsWith(".ts") && !file.endsWith(".test.ts"))
    .map((file) => readFileSync(join(folder, file), "utf8"))
    .join("\n");
  expect(linesOf("events.txt").filter((kind) => !sources.includes(`"${kind}"`))).toEqual([]);
});

test("configuration files can be read, and each key has the same effect as before", async () => {
  const scratch = await mkdtemp(join(tmpdir(), "godwit-compat-"));
  const path = join(scratch, "agent.json");
  try {
    const recorded = parse(textOf("configuration.yaml")) as Configurations;
    const now = await configurationsOf(
      RECORDINGS,
      (text) => {
        writeFileSync(path, text);
        return readAgentConfig(path);
      },
      parseConfig,
    );
    const changes = (["agent", "api"] as const).flatMap((part) =>
      Object.entries(recorded[part]).flatMap(([key, values]) =>
        // A key that was required in the released version may be optional now.
        values === null ? [] : missing(values, now[part][key], `${part}.json: ${key}`),
      ),
    );
    expect(unintended(changes)).toEqual([]);
  } finally {
    await rm(scratch, { recursive: true });
  }
});

/**
 * "FILE" is buf's strictest category. It protects the names and types in the generated code, and the names of
 * the files, because programs are built with them.
 */
test("the protocol keeps all its calls, messages and fields", async () => {
  const config = JSON.stringify({ version: "v2", breaking: { use: ["FILE"] } });
  const { promise, resolve } = Promise.withResolvers<string>();
  execFile(
    join(REPOSITORY, "node_modules/.bin/buf"),
    ["breaking", "--against", join(RECORDINGS, "proto"), "--config", config],
    { cwd: join(REPOSITORY, "proto") },
    (error, stdout, stderr) => resolve(error === null ? "" : `${stdout}${stderr}` || error.message),
  );
  expect(await promise).toBe("");
});

test("columns keep their heading and place, and new ones go last", SLOW, async () => {
  const recorded = parse(textOf("tables.yaml")) as Tables;
  await using api = await startStandInApi(await protocolOf(join(RECORDINGS, "proto")));
  const now = await tablesOf(REPOSITORY, Object.keys(recorded), api, RECORDINGS);
  expect(unintended(missing(recorded, now).map((change) => `godwit ${change}`))).toEqual([]);
});

test.for(Object.entries(INTERFACES))("nothing is missing from the %s", SLOW, async ([name, describeIn]) => {
  const now = new Set(await describeIn(REPOSITORY));
  expect(linesOf(`${name}.txt`).filter((line) => !now.has(line))).toEqual([]);
});

test("commands print the same lines as before", SLOW, async () => {
  const [recorded, files] = [await recordedOutputs(NEWEST), RECORDINGS];
  await using api = await startStandInApi(await protocolOf(join(files, "proto")));
  const changes: string[] = [];
  for await (const { line, stdout } of speak(REPOSITORY, api.address, Object.keys(recorded), { files }))
    changes.push(
      ...missingLines(recorded[line] ?? "", steadyText(stdout)).map((one) => `godwit ${line}: ${one}`),
    );
  expect(unintended(changes)).toEqual([]);
});

test("HTTP routes answer as before", SLOW, async () => {
  expect(missing(parse(textOf("http.yaml")), await routesOf(REPOSITORY, NEWEST))).toEqual([]);
});

test("what peers speak rises at most once for each release", async () => {
  const { version } = parse(textOf("log.yaml")) as { version: number };
  expect([version, version + 1]).toContain(await spokenIn(REPOSITORY));
});
