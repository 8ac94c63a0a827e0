/**
 * Upgrades a cluster of the newest release to this version while it works, in the order that the manual gives.
 * A client's one TCP connection must be kept, nothing may be restarted, and containers are
 * moved between hosts of both versions all the time. At the end, single parts are returned to the old version.
 *
 *   npm run test:long -- upgrade [NUMBER of schedulers and nats-servers: 1, 3 or 5; 3]
 */

import { deepStrictEqual, strictEqual } from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { devDown } from "../../services/dev/down.ts";
import { DevCluster } from "../../services/dev/mod.ts";
import { checkOut, NEWEST, REPOSITORY } from "../compat/tree.ts";
import { RedisClient } from "../demo/client-process.ts";
import { ClusterUser, type ContainerRow, type MoveRow } from "../e2e/cluster-user.ts";
import { REDIS_COMMAND, REDIS_IMAGE, until } from "../e2e/cluster.ts";
import { CommandProcess } from "../e2e/command-process.ts";
import { checkCompose, deployCompose } from "./compose-application.ts";
import { Parts } from "./parts.ts";
import { setUpRelease } from "./released-tools.ts";
import { checkWakes, putToSleep, SLEEPERS } from "./sleepers.ts";
import { checkStoredData, storeData } from "./stored-data.ts";

const run = promisify(execFile);
/** The path must be short, because it will contain sockets. */
const DATA = `/var/lib/godwit-upgrade-${process.pid}`;
const [, , SCHEDULERS = "3"] = process.argv;
const MEGABYTES = 20;
/**
 * Long enough that a host does not count as lost on a busy machine, on which an agent takes long to start.
 */
const LEASE_MS = 60_000;
const COMMAND_MS = 600_000;
const PATIENCE_MS = 180_000;
/** This program prints one line when it starts. A second line would show that it was restarted. */
const TELLS = ["sh", "-c", "echo begun; exec sleep 1000000"];
const SITE = `
name: site
replicas: 2
container: { image: redis, command: [sh, -c, "echo begun; exec sleep 1000000"], stopGrace: 1s }
`;

const startedMs = performance.now();
const say = (text: string): void =>
  void process.stdout.write(
    `${((performance.now() - startedMs) / 1000).toFixed(0).padStart(4)} s  ${text}\n`,
  );

await using old = await checkOut(NEWEST);
const oldTools = { GODWIT_PREFIX: await setUpRelease(old) };
const oldCli = join(old.folder, "services/cli/main.ts");
const scratch = await mkdtemp(join(tmpdir(), "godwit-upgrade-"));
await using cleanUp = new AsyncDisposableStack();
cleanUp.defer(() => rm(scratch, { recursive: true }));
cleanUp.defer(async () => void (await devDown(DATA)));

say(`a cluster of ${NEWEST.name} (${NEWEST.commit}): three hosts, ${SCHEDULERS} schedulers and nats-servers`);
const env = { ...process.env, ...oldTools, GODWIT_DEV_DATA: DATA };
const up = ["dev", "up", "--no-announce", "--schedulers", SCHEDULERS, "--lease-ms", String(LEASE_MS)];
await run(process.execPath, [oldCli, ...up], { env });
const dev = DevCluster.open(DATA);
const user = new ClusterUser(dev.api);
const parts = new Parts(dev);
const oldCommand = cleanUp.use(new CommandProcess(old.folder, { env: { ...env, GODWIT_API: dev.api } }));

/** Runs the released version's own command. */
async function released(...args: string[]): Promise<string> {
  const { code, stderr, stdout } = await oldCommand.run(args, COMMAND_MS);
  strictEqual(code, 0, `godwit ${args.join(" ")}: ${stderr}`);
  return stdout;
}

await released("image", "import", "redis", REDIS_IMAGE);
const backupId = await storeData(released);
await writeFile(join(scratch, "word"), "kept\n");
await released("secret", "set", "word", join(scratch, "word"));
await released("network", "create", "back");
await released("volume", "create", "data", "--size", "256m", "--copies", "2");
await released(
  "run",
  "--node",
  "n1",
  "--memory",
  "256m",
  "--publish",
  "6380:6379",
  ...["--volume", "data:/volume", "--secret", "word", "--network", "back", "--network", "default"],
  "cache",
  "redis",
  "--",
  ...REDIS_COMMAND,
);
await released(
  "run",
  "--node",
  "n2",
  "--migration",
  "cold",
  "--stop-grace",
  "1s",
  "cold",
  "redis",
  "--",
  ...TELLS,
);
await writeFile(join(scratch, "site.yaml"), SITE);
await released("apply", join(scratch, "site.yaml"));
await putToSleep(released);
await deployCompose(released, scratch);

const rows = async (): Promise<ContainerRow[]> =>
  JSON.parse(await released("ps", "-o", "json")) as ContainerRow[];
const rowOf = async (name: string): Promise<ContainerRow> => {
  const row = (await rows()).find((one) => one.name === name);
  if (row === undefined) throw new Error(`the container ${name} is gone`);
  return row;
};
const before = await rows();
const { address } = await rowOf("cache");
const client = cleanUp.use(
  new RedisClient([
    ...[
      process.execPath,
      join(REPOSITORY, "services/cli/main.ts"),
      "dev",
      "exec",
      "--data",
      DATA,
      "n3",
      "--",
    ],
    ...[process.execPath, join(REPOSITORY, "test/demo/redis-client.ts"), address.replace(/\/.*/, ""), "2"],
  ]),
);
await client.fill(MEGABYTES);
await until("the client to get answers", async () => (await client.mark()).requests > 0, PATIENCE_MS);

/** Asks the published port on the container's present node, from another host. */
async function checkPort(): Promise<void> {
  const { node } = await rowOf("cache");
  const ask = `exec 3<>/dev/tcp/${dev.node(node).underlayAddress}/6380 && echo PING >&3 && head -n 1 <&3`;
  const argv = ["timeout", "5", "bash", "-c", ask];
  const answers = async (): Promise<boolean> =>
    (await dev.run(node === "n3" ? "n1" : "n3", argv)).stdout.includes("PONG");
  await until("the published port to answer", answers, PATIENCE_MS);
}

/** Number of lines that `checkVolume` has written. */
let lines = 0;

/** Appends the secret to a file in the volume, and checks that the file has all earlier lines. */
async function checkVolume(): Promise<void> {
  const script = "cat /run/secrets/word >>/volume/lines && cat /volume/lines";
  lines += 1;
  strictEqual(await released("exec", "cache", "--", "sh", "-c", script), "kept\n".repeat(lines));
}

/** Checks what must be true after each step. */
async function check(): Promise<void> {
  // The previous check may have been only a moment ago, so wait until the client has new answers.
  const windows: Awaited<ReturnType<typeof client.mark>>[] = [];
  await until(
    "the client to get answers",
    async () => {
      const window = await client.mark();
      windows.push(window);
      return window.requests > 0;
    },
    PATIENCE_MS,
  );
  for (const { connections, error, lost, wrong } of windows)
    deepStrictEqual({ connections, error, lost, wrong }, { connections: 1, error: "", lost: 0, wrong: 0 });
  const longestMs = Math.max(...windows.map((window) => window.longestMs));
  const now = await rows();
  deepStrictEqual(
    now.map(({ address: own, id, name, restarts, state }) => ({ own, id, name, restarts, state })),
    before.map(({ address: own, id, name }) => ({
      own,
      id,
      name,
      restarts: 0,
      state: SLEEPERS.includes(name) ? "asleep" : "running",
    })),
  );
  await checkPort();
  await checkVolume();
  say(`  all runs on; the client's longest wait was ${Math.round(longestMs)} ms`);
}

/** Number of moves of the cold container, which restarts with each of them. */
let coldMoves = 0;

/** Checks how often each container has started, by the lines in its log. */
async function checkBeginnings(): Promise<void> {
  for (const { name } of before.filter((one) => one.name !== "cache" && !SLEEPERS.includes(one.name))) {
    const begun = (await released("logs", name)).trim().split("\n").length;
    strictEqual(begun, name === "cold" ? 1 + coldMoves : 1, `${name} has begun ${begun} times`);
  }
}

async function move(name: string, to: string): Promise<void> {
  const mode = name === "cold" ? "cold" : "auto";
  const { from, ...row } = await user.json<MoveRow>("move", name, to, "--mode", mode);
  deepStrictEqual(
    { state: row.state, to: row.to, error: row.error ?? "" },
    { state: "finished", to, error: "" },
  );
  if (name === "cold") coldMoves += 1;
  say(`  ${name} moved from ${from} to ${to}`);
}

interface NodeRow {
  readonly state: string;
  readonly lease: number;
}
const allReady = (): Promise<unknown> =>
  until(
    "all nodes to be ready",
    async () =>
      (await user.json<NodeRow[]>("node", "ls")).every(({ lease, state }) => state === "ready" && lease > 0),
    PATIENCE_MS,
  );

interface Status {
  readonly leader: string;
  readonly schedulers: readonly { readonly id: string; readonly role: string }[];
  readonly servers: readonly { readonly current: boolean }[];
}
const status = (): Promise<Status> => user.json<Status>("status");
const processOf = (id: string): string =>
  dev.schedulers.find((one) => one.id === id || dev.schedulers.length === 1)?.name ?? "";

await check();

for (const name of dev.servers) {
  say(`${name} is restarted`);
  await parts.restartNats(name);
  await until(
    "every nats-server to have all of the log",
    async () => (await status()).servers.every(({ current }) => current),
    PATIENCE_MS,
  );
}
await check();

// Upgrade the leader last, because the old version might not know what the new one writes.
const { leader } = await status();
const leads = ({ id }: { readonly id: string }): number => Number(id === leader);
for (const { id, name } of dev.schedulers.toSorted((a, b) => leads(a) - leads(b))) {
  say(`scheduler ${id}${id === leader ? ", which leads," : ""} becomes today's`);
  await parts.restartApi(name, REPOSITORY);
  await until(
    "every scheduler to follow",
    async () => (await status()).schedulers.every(({ role }) => role !== "silent"),
    PATIENCE_MS,
  );
}
await allReady();
await check();

say("host n1 becomes today's");
await parts.restartHost("n1", REPOSITORY);
await allReady();
await check();
await checkBeginnings();
await move("cache", "n2");
await move("cache", "n1");
await move("cold", "n1");
await move("cold", "n2");
await check();

say("host n2 becomes today's");
await parts.restartHost("n2", REPOSITORY);
await allReady();
await check();
await move("cache", "n3");
await move("cache", "n2");
await check();

say("host n3 becomes today's");
await parts.restartHost("n3", REPOSITORY);
await allReady();
await check();

say("the cluster turns encryption on by itself");
const isEncrypted = async (): Promise<boolean> =>
  (JSON.parse(await released("network", "show", "-o", "json")) as { encryption: boolean }).encryption;
await until("encryption", isEncrypted, PATIENCE_MS);
await check();

for (const [to, state] of Object.entries({ n3: "off", n1: "on", n2: "off" })) {
  say(`encryption is turned ${state}`);
  await user.must("network", "set", "--encryption", state);
  await move("cache", to);
  await check();
}

say("host n1 is of the old version again");
await parts.restartHost("n1", old.folder, oldTools);
await allReady();
await move("cache", "n1");
await move("cache", "n2");
await check();
await parts.restartHost("n1", REPOSITORY);
await allReady();

const { schedulers } = await status();
const back = processOf(schedulers.find(({ role }) => role === "standby")?.id ?? "");
const ownApi = dev.schedulers.find(({ name }) => name === back)?.api ?? "";
say(`${back} is of the old version again`);
const refusal = await parts.tryApi(back, old.folder, async () => {
  // A single scheduler must lead to answer `node ls`. One of several answers `status` for itself, once it
  // follows the log.
  const question = dev.schedulers.length === 1 ? ["node", "ls"] : ["status"];
  return (await user.cli(["--api", ownApi, ...question])).code === 0;
});
say(refusal === undefined ? "  it goes on" : `  it refuses: ${refusal}`);
await parts.restartApi(back, REPOSITORY);
await allReady();
await check();
await checkBeginnings();
strictEqual(await client.wrongKeys(), 0);
say("the cluster is today's, and nobody has noticed");

await checkWakes(user, "cache");
say("the release's sleepers have woken with their memory, one of them on another host");

await checkCompose((...args) => user.must(...args), scratch);
say("a compose application is unchanged, has kept what it had written, and follows its folder");

await checkStoredData(user, backupId);
say("the release's volume, snapshots and backup are restored, and no retention has deleted them");
