/** Follows the example of docs/applications.md, with a registry on loopback in the place of Docker Hub. */

import { execFileSync } from "node:child_process";
import { cp, mkdtempDisposable, readFile, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { fileURLToPath } from "node:url";

import { expect, test } from "vitest";

import { runCommand } from "../../services/cli/testing/run-command.ts";
import { LoadClient } from "../demo/client-process.ts";
import { type ContainerRow, TestCluster, until } from "../e2e/cluster.ts";
import type { NotesWindow } from "./load/notes.ts";
import { type Registry, startRegistry } from "./registry.ts";

const pathOf = (relative: string): string => fileURLToPath(new URL(relative, import.meta.url));

/** It does as much as the example needs of what the entrypoint of Docker Hub's image does. */
const POSTGRES_ENTRYPOINT = `#!/bin/sh -e
chown postgres:postgres $PGDATA; chmod 700 $PGDATA
if [ ! -e $PGDATA/PG_VERSION ]; then
  su postgres -c "initdb --locale=C -E UTF8 -A scram-sha-256 --pwfile=$POSTGRES_PASSWORD_FILE"
  echo "host all all all scram-sha-256" >>$PGDATA/pg_hba.conf
fi
exec su postgres -c "exec postgres -h 0.0.0.0"`;

async function pushImages(registry: Registry): Promise<void> {
  await registry.push("nginx:1.27", "nginx", { Cmd: ["nginx", "-g", "daemon off;"], StopSignal: "SIGQUIT" });
  await registry.push("python:3.11", "python", { Cmd: ["python3"] });
  await registry.push("redis:7", "redis", { Cmd: ["redis-server", "--protected-mode", "no"] });
  const config = { Cmd: ["start-postgres"], Env: ["PGDATA=/var/lib/postgresql/data"], StopSignal: "SIGINT" };
  await registry.push("postgres:15", "postgres", config, { "start-postgres": POSTGRES_ENTRYPOINT });
}

class NotesClient extends LoadClient {
  async window(): Promise<NotesWindow> {
    return (await this.ask("mark")) as NotesWindow;
  }
}

const requestsIn = (windows: readonly NotesWindow[]): number =>
  windows.reduce((sum, { requests }) => sum + requests, 0);

/** Checks that no request has failed since the last call, and that this version answers the next forty. */
async function expectServed(load: NotesClient, step: string, version: number): Promise<void> {
  const during = await load.window();
  const after: NotesWindow[] = [];
  await until(`requests after the step "${step}"`, async () => {
    after.push(await load.window());
    return requestsIn(after) >= 40;
  });
  const all = [during, ...after];
  const longestMs = Math.round(Math.max(...all.map((one) => one.longestMs)));
  process.stdout.write(`${step}: ${requestsIn(all)} requests, the longest of them took ${longestMs} ms\n`);
  const failures = all.filter(({ failed }) => failed > 0);
  const versions = [...new Set(after.flatMap((one) => one.versions))];
  expect.soft({ step, failures, versions }).toEqual({ step, failures: [], versions: [version] });
}

test("the manual's example is applied, updated, broken, rolled back and drained without a failed request", async () => {
  await using registry = await startRegistry();
  await pushImages(registry);
  await using work = await mkdtempDisposable(`${tmpdir()}/godwit-example-`);
  const folder = work.path;
  await cp(pathOf("../../docs/example"), folder, { recursive: true });
  const edit = async (name: string, change: (text: string) => string): Promise<void> =>
    await writeFile(`${folder}/${name}`, change(await readFile(`${folder}/${name}`, "utf8")));
  await edit("notes.yaml", (text) => text.replaceAll("image: ", `image: ${registry.address}/`));
  const [makeCertificate = "false"] =
    /^openssl .*/m.exec(await readFile(pathOf("../../docs/applications.md"), "utf8")) ?? [];
  execFileSync("sh", ["-c", makeCertificate], { cwd: folder, stdio: "pipe" });

  await using cluster = await TestCluster.start(3, { images: {}, verifyMoves: false });
  /** Runs the command, checks its exit code, and returns all that it has printed. */
  const godwit = async (code: number, ...args: string[]): Promise<string> => {
    const env = { DB_PASSWORD: "correct-horse", GODWIT_PULL: "missing" };
    const result = await runCommand(args, { api: cluster.target, env, timeoutMs: 300_000 });
    const output = result.stdout + result.stderr;
    expect(result.code, `godwit ${args.join(" ")}\n${output}`).toBe(code);
    return output;
  };
  const nodeOf = async (service: string): Promise<string | undefined> =>
    (await cluster.json<ContainerRow[]>("ps")).find(({ name }) => name.startsWith(`${service}-`))?.node;

  expect(await godwit(4, "diff", folder)).toContain("+ web.notes: new");
  await godwit(0, "apply", folder);
  await godwit(0, "diff", folder);

  // Connections to a node's own address end with that node, so the clients use one that is not drained.
  const busy = [await nodeOf("db"), await nodeOf("proxy")];
  const [entry = "", ...drained] = ["n1", "n2", "n3"].sort(
    (a, b) => Number(busy.includes(a)) - Number(busy.includes(b)),
  );
  const { underlayAddress } = cluster.dev.node(entry);
  await using load = new NotesClient(
    cluster.scriptArgv(entry, pathOf("load/notes.ts"), underlayAddress, "8443", `${folder}/tls.crt`),
  );
  await expectServed(load, "up", 1);

  // The second version cannot work before the migration has added its column.
  await edit("schema.sql", (text) => `${text}alter table notes add column if not exists source text;\n`);
  await edit("web.py", (text) =>
    text.replace("VERSION = 1", "VERSION = 2").replace("(body) values (", "(source, body) values ('web', "),
  );
  await godwit(0, "apply", folder);
  await expectServed(load, "updated", 2);

  await edit("web.py", (text) => text.replace("VERSION = 2", "VERSION = three"));
  expect(await godwit(1, "apply", folder)).toContain("NameError: name 'three' is not defined");
  expect(await godwit(0, "service", "logs", "--failed", "web.notes")).toContain("NameError");
  await expectServed(load, "broken program", 2);

  await edit("web.py", (text) => text.replace("VERSION = three", "VERSION = 3"));
  await edit("schema.sql", (text) => `${text}alter table nothing add column a text;\n`);
  expect(await godwit(1, "apply", folder)).toContain('relation "nothing" does not exist');
  await expectServed(load, "broken migration", 2);

  await edit("schema.sql", (text) => text.replace(/alter table nothing.*\n/, ""));
  await godwit(0, "apply", folder);
  await expectServed(load, "mended", 3);
  await godwit(0, "service", "rollback", "web.notes");
  await expectServed(load, "rolled back", 2);

  expect(await godwit(0, "job", "run", "dump.notes")).toMatch(/\d+ \/dumps\/\w+\.sql/);
  for (const node of drained) {
    await godwit(0, "node", "drain", node);
    await expectServed(load, `${node} drained`, 2);
    await godwit(0, "node", "uncordon", node);
  }
  expect(await load.wrongKeys()).toBe(0);
  expect((await cluster.json<ContainerRow[]>("ps")).filter(({ restarts }) => restarts > 0)).toEqual([]);
  await load[Symbol.asyncDispose]();

  await godwit(0, "down", folder);
  expect(await cluster.json("ps")).toEqual([]);
  expect(await cluster.json("volume", "ls")).toMatchObject([{ name: "data.notes" }, { name: "dumps.notes" }]);
}, 900_000);
