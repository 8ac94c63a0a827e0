/** Lists what one source tree offers to programs besides its command: the library, the web UI and the metrics. */

import { once } from "node:events";
import { readFile } from "node:fs/promises";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { Registry } from "prom-client";
import { WebSocket } from "ws";
import { silent } from "../../../scheduler/testing/sample.ts";
import { TestProvider } from "../../../services/web/testing/provider.ts";
import { importFrom, NEWEST } from "../tree.ts";
import { spokenFolder } from "./conversation.ts";
import { protocolOf, startStandInApi } from "./stand-in-api.ts";

const LIBRARY = "services/client/mod.ts";

/** Lists the library's exports with their members, the methods of a connection, and the codes of errors. */
async function library(tree: string): Promise<string[]> {
  type Errors = typeof import("../../../shared/error.ts");
  const exported = await importFrom<typeof import("../../../services/client/mod.ts")>(tree, LIBRARY);
  const { ERROR_CODES } = await importFrom<Errors>(tree, "shared/error.ts");
  await using api = await startStandInApi(await protocolOf(join(spokenFolder(NEWEST), "proto")));
  using godwit = await exported.connect({ address: api.address });
  const membersOf = (name: string, value: object): string[] =>
    Object.entries(value).map(
      ([key, member]) =>
        `${name}.${key}: ${typeof member === "function" ? "function" : JSON.stringify(member)}`,
    );
  return [
    ...Object.entries(exported).flatMap(([name, value]) => [
      `${name}: ${typeof value}`,
      ...membersOf(name, value as object),
    ]),
    ...membersOf("connect()", godwit),
    ...ERROR_CODES.map((code) => `GodwitError.code: ${code}`),
  ];
}

/** Returns a module that compiles only while the library exports all types that it does in this tree. */
export async function libraryTypesOf(tree: string): Promise<string> {
  const read = (file: string): Promise<string> => readFile(join(tree, file), "utf8");
  const [own, generated] = [await read(LIBRARY), await read("proto/gen/godwit/v1/api.ts")];
  const names = [
    ...[...own.matchAll(/^export (?:type )?\{(.*)\}/gm)].flatMap(
      ([, list = ""]) => list.match(/\b[A-Z]\w+/g) ?? [],
    ),
    ...[...`${own}${generated}`.matchAll(/^export (?:interface|type) (\w+)/gm)].map(([, name = ""]) => name),
  ];
  const list = [...new Set(names)].sort().map((name) => `  ${name},\n`);
  return `export type {\n${list.join("")}} from "../../../../${LIBRARY}";\n`;
}

/** Lists the server's routes with their answers, the calls on its WebSocket, and the views that links can name. */
async function page(tree: string): Promise<string[]> {
  type Server = typeof import("../../../services/web/server.ts");
  type Protocol = typeof import("../../../services/web/protocol.ts");
  const { uiServer } = await importFrom<Server>(tree, "services/web/server.ts");
  const { UI_CALLS } = await importFrom<Protocol>(tree, "services/web/protocol.ts");
  using provider = await TestProvider.start();
  await using server = uiServer(
    { api: "unix:/nonexistent", caFile: undefined, oidc: provider.config, pair: undefined },
    () => undefined,
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  const origin = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const lines: string[] = [];
  for (const path of ["/", "/style.css", "/login", "/login/return"]) {
    const { body, headers, status } = await fetch(`http://${origin}${path}`, { redirect: "manual" });
    await body?.cancel();
    // Operators register this address at their provider.
    const back = URL.parse(headers.get("location") ?? "")?.searchParams.get("redirect_uri");
    lines.push(
      `GET ${path}: ${status} ${back ? `returns to ${new URL(back).pathname}` : headers.get("content-type")}`,
    );
  }
  const socket = new WebSocket(`ws://${origin}/calls`);
  await once(socket, "open");
  socket.terminate();
  server.closeAllConnections();
  // Only a browser can follow these links, so they are read from the page's router.
  const router = await readFile(join(tree, "services/web/ui/main.ts"), "utf8");
  const views = [...router.matchAll(/(?:view === |^  \[)"(\w+)"/gm)].map(([, view]) => `#/${view}`);
  return [
    ...lines,
    ...UI_CALLS.map((call) => `WebSocket /calls: ${call}`),
    ...new Set([...views, ...(router.match(/#token=/) ?? [])]),
  ];
}

interface Registered {
  readonly part: string;
  readonly metric: { help: string; labelNames: string[]; name: string; type: string };
}

/** Returns Godwit's own metrics, as the API and the agent register them. */
export async function registeredMetrics(tree: string): Promise<Registered[]> {
  type Monitoring = typeof import("../../../services/api/monitoring/monitoring.ts");
  type Agent = typeof import("../../../agent/supervisor/metrics.ts");
  const { Monitoring } = await importFrom<Monitoring>(tree, "services/api/monitoring/monitoring.ts");
  const { serveMetrics } = await importFrom<Agent>(tree, "agent/supervisor/metrics.ts");
  const registered: Registered[] = [];
  let part = "api";
  // A scrape shows only the labels of series that have a value, so the metrics are noted as they are registered.
  const own = Object.getOwnPropertyDescriptor(Registry.prototype, "registerMetric") as PropertyDescriptor;
  Registry.prototype.registerMetric = (metric) => void registered.push({ part, metric: metric as never });
  try {
    const scheduler = { state: () => ({ migrations: {} }) };
    const monitoring = new Monitoring({ metricsListen: { kind: "tcp", host: "127.0.0.1", port: 0 } });
    await using _api = await monitoring.start({ scheduler } as never, silent);
    part = "agent";
    using _agent = serveMetrics({ logger: silent } as never, { containers: [] }, "127.0.0.1:0");
  } finally {
    Object.defineProperty(Registry.prototype, "registerMetric", own);
  }
  return registered.filter(({ metric }) => metric.name.startsWith("godwit_"));
}

/** Lists the metrics of the API and of the agent, with their types and labels. */
async function metrics(tree: string): Promise<string[]> {
  return (await registeredMetrics(tree)).flatMap(({ metric: { labelNames, name, type }, part: of }) => [
    `${of} ${name}: ${type}`,
    ...labelNames.map((label) => `${of} ${name}{${label}}`),
  ]);
}

/** Each of these is recorded in NAME.txt. A later version may have more lines, but never fewer. */
export const INTERFACES = { library, page, metrics };

/** Returns the number that says what the tree's schedulers and agents speak. */
export const spokenIn = async (tree: string): Promise<number> =>
  (await importFrom<{ SPEAKS: number }>(tree, "proto/contract/speaks.ts")).SPEAKS;
