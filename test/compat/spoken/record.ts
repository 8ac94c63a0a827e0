/**
 * Records how the newest release behaves: `node test/compat/spoken/record.ts`. The files that people wrote
 * (service.yaml, agent.json, api.json) are used as they are; the answers come from the released code.
 */

import { writeFileSync } from "node:fs";
import { cp, mkdtemp, readdir, readFile, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { stringify } from "yaml";
import { checkOut, importFrom, NEWEST } from "../tree.ts";
import { CASES } from "./cases.ts";
import { configurationsOf } from "./configuration.ts";
import { commandsOf, converse, spokenFolder, type Exchange } from "./conversation.ts";
import { routesOf } from "./http.ts";
import { INTERFACES, libraryTypesOf, spokenIn } from "./interfaces.ts";
import { recordOutputs } from "./output.ts";
import { protocolOf, startStandInApi } from "./stand-in-api.ts";
import { tablesOf, type Tables } from "./tables.ts";

const VERSION_FOLDER = spokenFolder(NEWEST);
/** These commands work on machines or with other services than the API. Only their flags are recorded. */
const WITHOUT_API =
  /^(godwit|dev|init|join|leave|doctor|certificate|control-plane|upgrade|cluster|login|logout|access invite|image (pull|build)|report|node leaving --agent-config)\b/;

const write = (name: string, text: string): Promise<void> => writeFile(join(VERSION_FOLDER, name), text);
const lines = (list: readonly string[]): string => `${list.join("\n")}\n`;

/** Returns the kinds of events, which are literals in the scheduler's files about events. */
async function eventKindsOf(tree: string): Promise<string[]> {
  const folder = join(tree, "scheduler");
  const files = (await readdir(folder, { recursive: true })).filter((file) => file.endsWith("events.ts"));
  const texts = await Promise.all(files.map((file) => readFile(join(folder, file), "utf8")));
  const kinds = texts.flatMap((text) =>
    [...text.matchAll(/"([a-z]+\.[a-z-]+)"/g)].map(([, kind = ""]) => kind),
  );
  return [...new Set(kinds)].sort();
}

/** Fails if no case uses a flag, because its effect would not be recorded. */
function checkCoverage(commands: readonly string[]): void {
  const calls = CASES.map((line) => ` ${line} `);
  const missing = commands.filter((line) => {
    if (WITHOUT_API.test(line) || line.endsWith(" arguments") || / (--api|--context|--output|-o) /.test(line))
      return false;
    const [, name = "", flag = ""] = /^(.*) (--?[\w-]+)/.exec(line) ?? [];
    return !calls.some((call) => call.startsWith(` ${name} `) && call.includes(` ${flag} `));
  });
  if (missing.length > 0) throw new Error(`no case uses ${missing.join(", ")}`);
}

/** Fails if a column in the source is in no recorded table. */
async function checkColumns(tree: string, tables: Tables): Promise<void> {
  const folder = join(tree, "services/cli");
  const files = (await readdir(folder, { recursive: true })).filter((file) => /(?<!\.test)\.ts$/.test(file));
  const texts = await Promise.all(files.map((file) => readFile(join(folder, file), "utf8")));
  const seen = new Set(Object.values(tables).flat(2));
  const missing = [...texts.join().matchAll(/\btitle: "([^"]+)"/g)].filter(
    ([, title = ""]) => !seen.has(title),
  );
  if (missing.length > 0)
    throw new Error(`no case prints the columns ${missing.map(([, title]) => title).join(", ")}`);
}

await using tree = await checkOut(NEWEST);
const { folder } = tree;
const protos = join(VERSION_FOLDER, "proto");
await rm(protos, { recursive: true, force: true });
await cp(join(folder, "proto/godwit"), join(protos, "godwit"), { recursive: true });
await write("events.txt", lines(await eventKindsOf(folder)));
const commands = await commandsOf(folder);
await write("commands.txt", lines(commands));
checkCoverage(commands);
for (const [name, linesOf] of Object.entries(INTERFACES))
  await write(`${name}.txt`, lines(await linesOf(folder)));
await write("library-types.ts", await libraryTypesOf(folder));
await write("log.yaml", stringify({ version: await spokenIn(folder) }));

type AgentConfig = typeof import("../../../agent/config.ts");
type ApiConfig = typeof import("../../../services/api/config.ts");
const { readAgentConfig } = await importFrom<AgentConfig>(folder, "agent/config.ts");
const { parseConfig } = await importFrom<ApiConfig>(folder, "services/api/config.ts");
const scratch = await mkdtemp(join(tmpdir(), "godwit-compat-"));
const configurations = await configurationsOf(
  VERSION_FOLDER,
  (text) => {
    writeFileSync(join(scratch, "agent.json"), text);
    return readAgentConfig(join(scratch, "agent.json"));
  },
  parseConfig,
);
await rm(scratch, { recursive: true });
await write("configuration.yaml", stringify(configurations, { lineWidth: 0, keepUndefined: true }));

await using api = await startStandInApi(await protocolOf(protos));
const exchanges: Exchange[] = [];
for await (const exchange of converse(folder, CASES, api, VERSION_FOLDER)) {
  process.stderr.write(`${exchange.exitCode} godwit ${exchange.godwit}\n`);
  exchanges.push(exchange);
}
const documents = exchanges.map((exchange) =>
  stringify(exchange, { lineWidth: 0, aliasDuplicateObjects: false }),
);
await write("exchanges.yaml", documents.join("---\n"));
await recordOutputs(NEWEST, folder);
await write("http.yaml", stringify(await routesOf(folder, NEWEST), { lineWidth: 0 }));

// The first case of each command that can print JSON is enough.
const firstCases = Map.groupBy(
  CASES.filter((line) => line.includes(" -o json")),
  (line) => line.split(" -", 1)[0],
).values();
const tableCalls = [...firstCases].flatMap(([line = ""]) =>
  ["table", "wide"].map((format) => line.replace(" -o json", ` -o ${format}`)),
);
const tables = await tablesOf(
  folder,
  [...tableCalls, "run --dry-run web nginx", "migrations -o wide m1", "audit -o csv"],
  api,
  VERSION_FOLDER,
);
await checkColumns(folder, tables);
const tableLines = Object.entries(tables).map(
  ([call, list]) => `${call}:\n${list.map((headings) => `  - ${JSON.stringify(headings)}`).join("\n")}`,
);
await write("tables.yaml", lines(tableLines));
