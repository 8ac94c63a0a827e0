/**
 * Moves Debian's programs with the default settings of their packages, and writes the table of them in the
 * manual.
 */

import { readFileSync, writeFileSync } from "node:fs";
import { fileURLToPath } from "node:url";

import { afterAll, beforeAll, expect, test } from "vitest";

import { type MoveRow, TestCluster, until } from "../../e2e/cluster.ts";
import { workload } from "../workload.ts";
import { type Program, PROGRAMS } from "./catalogue.ts";
import { buildShaped, SHAPES } from "./popular-images.ts";
import { partOf, withPart } from "../../reference/markdown.ts";

const ROUTE = ["n2", "n3", "n1"];
const PAGE = fileURLToPath(new URL("../../../docs/what-moves.md", import.meta.url));
const PART = "written by npm run test:long -- programs";
const CLIENT = readFileSync(new URL("client.py", import.meta.url), "utf8");

interface ClientState {
  readonly done: number;
  readonly failed: number;
  readonly longestMs: number;
  readonly error: string;
}

let cluster: TestCluster;
const rows = new Map<string, string>();

beforeAll(async () => {
  cluster = await TestCluster.start(3);
  await cluster.importImages("servers");
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  writeTable();
});

test.each(PROGRAMS)("$name", async (program) => {
  rows.set(program.name, "no");
  const shape = SHAPES[program.name];
  if (shape !== undefined) await buildShaped(cluster, program, shape);
  await using server = await start(program);
  const first = await server.transactions("the first transactions");
  // Tomcat listens long before it accepts, which counts as an obstacle until the next inspection.
  await until("it to be movable", async () => (await cluster.info("server")).blockers.length === 0, 60_000);
  const blackouts: number[] = [];
  for (const to of ROUTE) {
    const move = await cluster.json<MoveRow>("move", "server", to);
    expect(move).toMatchObject({ state: "finished", to });
    blackouts.push(Math.round(move.blackoutMs));
    expect(await cluster.container("server")).toMatchObject({ state: "running", node: to, restarts: 0 });
    await server.transactions(`transactions on ${to}`);
  }
  const { done, longestMs } = await server.transactions("more transactions");
  expect(done).toBeGreaterThan(first.done);
  expect((await cluster.info("server")).health).toBe(shape === undefined ? "" : "healthy");
  rows.set(program.name, "yes");
  process.stdout.write(
    `${program.name}: ${done} transactions, the longest of ${longestMs} ms, blackouts ${blackouts.join(", ")} ms\n`,
  );
});

interface Server extends AsyncDisposable {
  /** Waits until some more transactions are done. Fails as soon as a transaction has failed. */
  transactions(what: string): Promise<ClientState>;
}

async function start({
  client,
  inside,
  memory = "128m",
  name: programName,
  start: script,
  transactions = 10,
}: Program): Promise<Server> {
  const isInside = inside === true;
  const names = isInside ? ["server"] : ["server", "client"];
  const remove = async (): Promise<void> => {
    for (const name of names) await cluster.cli(["rm", "--force", name]);
  };
  const harness = ["-e", `HARNESS=${CLIENT}`, "-e", `CLIENT=${client}`];
  const background = isInside ? '(HOST=127.0.0.1 python3 -c "$HARNESS" &)\n' : "";
  const program = script.includes("$PROGRAM") ? ["-e", `PROGRAM=${workload("Server.java")}`] : [];
  try {
    await cluster.must(
      ...["run", "--node", "n1", "--memory", memory, ...(isInside ? harness : []), ...program],
      ...(programName in SHAPES
        ? ["--publish-all", "server", "shaped"]
        : ["server", "servers", "--", "bash", "-c", `${background}${script}`]),
    );
    if (!isInside) {
      const { address } = await cluster.container("server");
      await cluster.must(
        ...["run", "--node", "n3", "--memory", "128m", ...harness, "-e", `HOST=${address}`],
        ...["client", "servers", "--", "python3", "-c", CLIENT],
      );
    }
  } catch (error) {
    await remove();
    throw error;
  }
  const state = async (): Promise<ClientState | undefined> => {
    const log = await cluster.must("logs", "--tail", "100", names.at(-1) ?? "");
    const last = log.split("\n").findLast((line) => line.startsWith("client: "));
    return last === undefined ? undefined : (JSON.parse(last.slice("client: ".length)) as ClientState);
  };
  return {
    async transactions(what) {
      const before = (await state())?.done ?? 0;
      const after = await until(
        what,
        async () => {
          const now = await state();
          return now !== undefined && (now.failed > 0 || now.done >= before + transactions) ? now : undefined;
        },
        90_000,
      );
      expect(after).toMatchObject({ failed: 0, error: "" });
      return after;
    },
    [Symbol.asyncDispose]: remove,
  };
}

function writeTable(): void {
  const text = readFileSync(PAGE, "utf8");
  // Programs that this run has left out stay where they are.
  const [, movedBefore = ""] = /^\| --- \| --- \|\n\| (.*?) \|/m.exec(partOf(text, PART)) ?? [];
  const result = (name: string): string =>
    rows.get(name) ?? (`, ${movedBefore}, `.includes(`, ${name}, `) ? "yes" : "no");
  const by = (answer: string): string =>
    PROGRAMS.flatMap(({ name }) => (result(name) === answer ? name : [])).join(", ") || "none";
  const table = `| moved three times under load, nothing lost | not |\n| --- | --- |\n| ${by("yes")} | ${by("no")} |`;
  writeFileSync(PAGE, withPart(text, PART, table));
}
