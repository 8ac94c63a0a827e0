/** Plants a canary in each place where a secret can be, and looks for it in reports. */

import { mkdirSync, mkdtempDisposableSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";

import { afterAll, afterEach, beforeAll, expect, test, vi } from "vitest";

import { SimulatedAgent } from "../../../scheduler/testing/simulated-agent.ts";
import { NatsServer } from "../../../test/support/nats-server.ts";
import { tarOf } from "../../api/image/testing/archives.ts";
import { PowerCommands } from "../../api/power-commands.ts";
import { ApiCluster } from "../../api/testing/api-cluster.ts";
import { runCommand } from "../testing/run-command.ts";
import { clusterSections } from "./cluster.ts";
import { gather } from "./gather.ts";
import { installedSections } from "./machine.ts";
import { connectApi } from "../../local/connect.ts";

const folder = mkdtempDisposableSync(join(tmpdir(), "report-"));
const HEX = "c0ffee00".repeat(8);
const CANARIES = /.*(CANARY|c0ffee00).*/g;
let cluster: ApiCluster;

beforeAll(async () => {
  cluster = await ApiCluster.start(
    () => NatsServer.start(),
    (url, name) => SimulatedAgent.start(url, name),
  );
});
afterEach(() => void vi.unstubAllEnvs());
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
  folder.remove();
});

const godwit = (...argv: string[]) =>
  runCommand(argv, { api: cluster.unixAddress, env: { GODWIT_DEV_DATA: folder.path }, timeoutMs: 90_000 });

function plant(name: string, ...lines: (string | object)[]): void {
  const path = join(folder.path, name);
  mkdirSync(dirname(path), { recursive: true });
  const texts = lines.map((line) => (typeof line === "string" ? line : JSON.stringify(line)));
  writeFileSync(path, `${texts.join("\n")}\n`, { mode: 0o700 });
}

async function plantMachine(): Promise<void> {
  const command = ["/bin/sh", "-c", "echo CANARY >&2; exit 3"];
  const power = { on: command, off: command, commandMs: 1, onMs: 1, offMs: 1 };
  plant("dev.json", { version: 1, dataDir: folder.path, nodeCount: 2, processes: {} });
  plant("api.json", {
    sealKey: HEX,
    natsUrl: "nats://api:CANARY@one.test:4222,nats://CANARY@two.test:4222",
    backupRepository: "rest:https://me:CANARY/@CANARY@store.test/godwit",
    tracesUrl: "https://traces.test/?key=CANARY",
    oidc: { clientSecret: "CANARY", cliClientSecret: "CANARY", webParameters: "a=CANARY" },
    hooks: [{ url: "https://chat.test/CANARY", secret: "CANARY" }, { command }],
    power,
  });
  plant("hosts/n1/agent.json", { natsUrl: "n1:CANARY@one.test:4222", natsPassword: "CANARY" });
  plant("hosts/n2/agent.json", '{"natsPassword": CANARY}');
  for (const name of ["nats.conf", "secrets/n1", "backup-password", "hosts/n1/state/containers/c/log"])
    plant(name, "CANARY");
  plant(
    "logs/api.log",
    { about: "command=[mysql -pCANARY]", msg: "call" },
    { command: { $case: "containerCreated", value: { spec: { env: { A: "CANARY" } } } } },
    { reason: "Command failed: /bin/notify CANARY\nCANARY" },
    { reason: await new PowerCommands(power).run("off", "n1", () => 30_000).catch(String) },
    { err: { spawnargs: command, message: "-----BEGIN PRIVATE KEY-----\nCANARY" } },
    `godwit_ci_${HEX} ticket_01_${HEX} 192.0.2.1:7444/${"a".repeat(64)}/${HEX.slice(32)}`,
    `Bearer CANARY eyJhbGci.CANARY.CANARY ${"SACANARY".padEnd(58, "A")} /#token=CANARY`,
  );
  plant(
    "logs/n1.log",
    { output: "CANARY ".repeat(100_000) },
    { output: "CANARY", why: "exit code 1: CANARY\nCANARY" },
    { why: "/health?key=CANARY answers 500: CANARY" },
    { reason: 'exec: "mysql -pCANARY": executable file not found' },
    '{"level":30,"output":"CANARY',
    'CANARY","msg":"the second half"}',
    { err: { message: "Error (criu/tty.c:1): no terminal" } },
  );
}

test("a report has the cluster and the machine, and none of their secrets", async () => {
  await plantMachine();
  await cluster.importTar("base", await tarOf([{ name: "bin/app", content: "app" }]));
  const flags = ["--node=n1", "--env=DB=CANARY", "--label=auth=CANARY", "--health-cmd=check CANARY"];
  expect(await godwit("run", "--detach", ...flags, "web", "base", "--", "app", "CANARY")).toMatchObject({
    code: 0,
  });
  await cluster.untilState("web", "running");
  expect(await godwit("move", "web", "n2")).toMatchObject({ code: 0 });

  const path = join(folder.path, "report.txt");
  const { code, stderr } = await godwit("report", path);
  expect(code, stderr).toBe(0);
  expect(stderr).toContain("n2/agent.json: it is not valid JSON");
  expect(statSync(path).mode & 0o777).toBe(0o600);
  const text = readFileSync(path, "utf8");
  expect(text.match(CANARIES)).toBeNull();
  const ofCluster = ["as root", "leader=", "name=n2", "env={DB}", "from=n1 to=n2", "container.created"];
  for (const fact of [...ofCluster, "## doctor", "@two.test", "exit code 3", "criu/tty.c"])
    expect(text).toContain(fact);
  expect(await godwit("report", path)).toMatchObject({ code: 1, stderr: expect.stringContaining("exists") });
}, 120_000);

test("a report names what is refused, late or too long, and has the rest", async () => {
  vi.stubEnv("GODWIT_TOKEN", `godwit_nobody_${HEX}`);
  using api = await connectApi(cluster.unixAddress);
  const refused = await gather({ ...clusterSections(Promise.resolve(api)), rest: () => ["here"] });
  expect(refused.text).toMatch(
    /^## not gathered\n.*status, nodes, containers, .*token.*\n\n## rest\nhere\n$/,
  );
  vi.unstubAllEnvs();
  const { stdout } = await godwit("token", "create", "member", "--role=viewer:shop");
  vi.stubEnv("GODWIT_TOKEN", stdout.trim());
  using member = await connectApi(cluster.unixAddress);
  const partial = await gather(clusterSections(Promise.resolve(member)));
  expect(partial.gaps).toEqual([expect.stringContaining("token:member has no role for the whole cluster")]);
  const { gaps, text } = await gather(
    { late: () => new Promise(() => undefined), long: () => ["x".repeat(2 ** 22)] },
    10,
  );
  expect(gaps).toEqual(["late: no answer within 0.01 s", "long: all after the first MiB"]);
  expect(text.length).toBeLessThan(2 ** 21);
});

test("journals are in the order of time and without secrets, and one that may not be read is a gap", async () => {
  plant("bin/systemctl", "#!/bin/sh");
  plant(
    "bin/journalctl",
    "#!/bin/sh",
    'case "$*" in *--dmesg*) echo "-- No entries --"; echo "Hint: no right" >&2; exit;; esac',
    `echo '2 node[7]: {"output":"CANARY"}'; echo '1 systemd[1]: Started'`,
  );
  vi.stubEnv("PATH", join(folder.path, "bin"));
  const { gaps, text } = await gather(installedSections());
  expect(text).toContain('godwit-agent\n1 systemd[1]: Started\n2 node[7]: {"output":"(hidden)"}\n');
  expect(gaps).toEqual(["the kernel's warnings: Hint: no right"]);
});
