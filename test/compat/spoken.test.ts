/**
 * Checks today's version against what programs rely on: commands, flags, exit codes, JSON, text, events,
 * tables, configuration and the protocol of each release (spoken/v1 and so on). Each test names what is missing
 * or has changed.
 */

import { execFile } from "node:child_process";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { parse } from "yaml";
import { describe, expect, test } from "vitest";
import { readAgentConfig } from "../../agent/config.ts";
import { parseConfig } from "../../services/api/config.ts";
import { configurationsOf, type Configurations } from "./spoken/configuration.ts";
import { commandsOf, converse, recordedExchanges, speak, spokenFolder } from "./spoken/conversation.ts";
import { routesOf } from "./spoken/http.ts";
import { INTERFACES, logVersionsOf, type LogVersions } from "./spoken/interfaces.ts";
import { missing } from "./spoken/missing.ts";
import { missingLines, recordedOutputs, steadyText } from "./spoken/output.ts";
import { protocolOf, startStandInApi, type Asked } from "./spoken/stand-in-api.ts";
import { tablesOf, type Tables } from "./spoken/tables.ts";
import { RELEASES, releasesSince, REPOSITORY, type Release } from "./tree.ts";

/** These tests start programs, and the machine may be busy. */
const SLOW = { timeout: 240_000 };

/** Errors are worded for people, and may get a better wording. Programs read the exit code. */
const REWORDED = /: output\.\d+\.error was ".+", is ".+"$/;
/** Intended changes, where a release was wrong. */
const CORRECTED: { readonly [release: string]: readonly RegExp[] } = {
  // It told the API, without being asked to, to give up a container's files with its host.
  v1: [/^godwit run .*Run\.spec\.failover was "FAILOVER_POLICY_AUTO", is missing$/],
  // It published a service by its Traefik labels, without being asked to.
  v4: [/ routed\.yaml: PlanApplication\.services\.1\.template\.routing was an object, is missing$/],
};

/** Without `--copies` the cluster's default holds, which is 1 in every release until an admin changes it. */
const COPIES_LEFT_OPEN = /^godwit volume create (?!.*--copies).*\.copies was 1, is missing$/;

const textOf = (release: Release, name: string): string =>
  readFileSync(join(spokenFolder(release), name), "utf8");
const linesOf = (release: Release, name: string): string[] => textOf(release, name).trim().split("\n");

let todaysCommands: Promise<string[]> | undefined;
const commands = (): Promise<string[]> => (todaysCommands ??= commandsOf(REPOSITORY));

/** Checks that a recorded request is still made. Further requests are allowed. */
function notAsked(asked: Asked, now: readonly Asked[]): string[] {
  const among = now.filter(({ call }) => call === asked.call);
  if (among.some((one) => missing(asked, one).length === 0)) return [];
  const [first] = among;
  return first === undefined
    ? [`${asked.call} is not called`]
    : missing(asked.request, first.request, asked.call);
}

describe.for(RELEASES)("$name", (release) => {
  const recordings = spokenFolder(release);
  const corrected = [REWORDED, COPIES_LEFT_OPEN, ...(CORRECTED[release.name] ?? [])];

  test("every command can be called as before", SLOW, async () => {
    const now = new Set(await commands());
    expect(linesOf(release, "commands.txt").filter((line) => !now.has(line))).toEqual([]);
  });

  test("commands request, print and return the same as before", SLOW, async () => {
    const recorded = await recordedExchanges(release);
    expect(recorded.length).toBeGreaterThan(100);
    await using api = await startStandInApi(await protocolOf(join(recordings, "proto")));
    const changes: string[] = [];
    let at = 0;
    for await (const now of converse(
      REPOSITORY,
      recorded.map(({ godwit }) => godwit),
      api,
      recordings,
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
    expect(changes.filter((change) => !corrected.some((one) => one.test(change)))).toEqual([]);
  });

  test("events keep their names", () => {
    const folder = join(REPOSITORY, "scheduler");
    const sources = readdirSync(folder, { recursive: true, encoding: "utf8" })
      .filter((file) => file.endsWith(".ts") && !file.endsWith(".test.ts"))
      .map((file) => readFileSync(join(folder, file), "utf8"))
      .join("\n");
    expect(linesOf(release, "events.txt").filter((kind) => !sources.includes(`"${kind}"`))).toEqual([]);
  });

  test("configuration files can be read, and each key has the same effect as before", async () => {
    const scratch = await mkdtemp(join(tmpdir(), "godwit-compat-"));
    const path = join(scratch, "agent.json");
    try {
      const recorded = parse(
        await readFile(join(recordings, "configuration.yaml"), "utf8"),
      ) as Configurations;
      const now = await configurationsOf(
        recordings,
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
      expect(changes).toEqual([]);
    } finally {
      await rm(scratch, { recursive: true });
    }
  });

  /**
   * "FILE" is buf's strictest category. It protects the names and types in the generated code, and the names of
   * the files, because programs are built with them. Version 1 did not say which calls may be repeated; that
   * has no effect on generated code.
   */
  test("the protocol keeps all its calls, messages and fields", async () => {
    const config = JSON.stringify({
      version: "v2",
      breaking: { use: ["FILE"], except: ["RPC_SAME_IDEMPOTENCY_LEVEL"] },
    });
    const { promise, resolve } = Promise.withResolvers<string>();
    execFile(
      join(REPOSITORY, "node_modules/.bin/buf"),
      ["breaking", "--against", join(recordings, "proto"), "--config", config],
      { cwd: join(REPOSITORY, "proto") },
      (error, stdout, stderr) => resolve(error === null ? "" : `${stdout}${stderr}` || error.message),
    );
    expect(await promise).toBe("");
  });
});

// v1 has no recordings of these: it had no library, web UI or metrics, and v2 changed its tables.
describe.for(releasesSince("v2"))("$name", (release) => {
  test("columns keep their heading and place, and new ones go last", SLOW, async () => {
    const recorded = parse(textOf(release, "tables.yaml")) as Tables;
    await using api = await startStandInApi(await protocolOf(join(spokenFolder(release), "proto")));
    const now = await tablesOf(REPOSITORY, Object.keys(recorded), api, spokenFolder(release));
    expect(missing(recorded, now)).toEqual([]);
  });

  test.for(Object.entries(INTERFACES))("nothing is missing from the %s", SLOW, async ([name, describeIn]) => {
    const now = new Set(await describeIn(REPOSITORY));
    expect(linesOf(release, `${name}.txt`).filter((line) => !now.has(line))).toEqual([]);
  });
});

// v3 changed some lines of the releases before it, and today's command cannot print both.
describe.for(releasesSince("v3"))("$name", (release) => {
  test("commands print the same lines as before", SLOW, async () => {
    const [recorded, files] = [await recordedOutputs(release), spokenFolder(release)];
    await using api = await startStandInApi(await protocolOf(join(files, "proto")));
    const changes: string[] = [];
    for await (const { line, stdout } of speak(REPOSITORY, api.address, Object.keys(recorded), { files }))
      changes.push(
        ...missingLines(recorded[line] ?? "", steadyText(stdout)).map((one) => `godwit ${line}: ${one}`),
      );
    expect(changes).toEqual([]);
  });

  test("HTTP routes answer as before", SLOW, async () => {
    expect(missing(parse(textOf(release, "http.yaml")), await routesOf(REPOSITORY, release))).toEqual([]);
  });
});

test("the log's version rises at most once for each release", async () => {
  const released = releasesSince("v2").map((one) => (parse(textOf(one, "log.yaml")) as LogVersions).version);
  const newest = Math.max(...released);
  const now = await logVersionsOf(REPOSITORY);
  expect([newest, newest + 1]).toContain(now.version);
  // Each number that released schedulers announce is a level, and whatever came later has the one level above them.
  expect(Object.values(now.since)).toEqual([...new Set([...released, now.version])]);
});
