/**
 * Records what the newest release stores: `unshare --uts node test/compat/stored/record.ts`, as root. Runs every kind of
 * operation on a real cluster of that version, switches it off, and packs its folders.
 */

import { execFile, spawn } from "node:child_process";
import { cp, mkdir, mkdtemp, readFile, readlink, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { promisify } from "node:util";
import { CommandProcess } from "../../e2e/command-process.ts";
import { words } from "../spoken/conversation.ts";
import { checkOut, NEWEST } from "../tree.ts";
import { pack, storedFolder } from "./archive.ts";
import { backUpCluster } from "./cluster-backup.ts";
import { storeContexts } from "./contexts.ts";
import { describe } from "./describe.ts";
import { stateOf } from "./host.ts";
import { answersOf, switchedOffMs } from "./questions.ts";
import { imagePath } from "../../e2e/image-path.ts";
import { until } from "../../support/until.ts";

const run = promisify(execFile);
const FILES_SCRIPT = new URL("files.sh", import.meta.url).pathname;
const PAUSE = new URL("pause.c", import.meta.url).pathname;
/** The path must be short, because it becomes part of the paths of sockets. */
const DATA = "/var/lib/godwit-compat";
const COMMAND_MS = 300_000;

const service = (env: string): string => `
name: site
replicas: 2
spread: [{ over: node }]
update: { batch: 1, pause: 0s, order: start-first, monitor: 1s, timeout: 2m, onFailure: rollback }
disruption: { maxUnavailable: 1 }
container: { image: tiny, env: { VERSION: ${env} }, stopGrace: 1s, project: team, limits: { memory: 16m, cpus: 0.1, disk: 64m } }
`;

const APPLICATION = `
application: shop
x-container: &container { image: tiny, stopGrace: 1s }
services:
  writer:
    after: { migrate: succeeded }
    container: { <<: *container, volumes: ["common:/volume"], configs: ["greeting:/etc/greeting:mode=0440"], aliases: [store] }
  reader:
    container: { <<: *container, volumes: ["common:/volume:ro"], networks: [inner] }
jobs:
  migrate: { retries: 2, container: { <<: *container, command: [/once] } }
  nightly: { schedule: "0 3 * * *", timeZone: Europe/Berlin, container: { <<: *container, command: [/once] } }
volumes: { common: { size: 512m, copies: 2, fs: xfs } }
networks: { inner: {} }
configs: { greeting: { text: hello } }
`;

const PAGES = `
application: pages
services:
  front:
    build: { context: context, args: { MODE: production } }
    container: { image: front, stopGrace: 1s, isolated: true, volumes: ["content:/volume"], routes: [pages.localhost] }
volumes: { content: { from: content, follow: true, size: 256m, copies: 2 } }
`;
const DOCKERFILE = "FROM tiny\nARG MODE\nCOPY built /etc/built\nENV MODE=$MODE\n";

// The recordings must not name this machine. restic notes the host name, and agents report the kernel's release.
if ((await readlink("/proc/self/ns/uts")) === (await readlink(`/proc/${process.ppid}/ns/uts`)))
  throw new Error("run this with 'unshare --uts'");
await writeFile("/proc/sys/kernel/hostname", "recorder");
await using tree = await checkOut(NEWEST);
await tree.patch("agent/supervisor/node/host-info.ts", "kernel: release()", 'kernel: "6.12.0"');
const main = join(tree.folder, "services/cli/main.ts");
const scratch = await mkdtemp(join(tmpdir(), "godwit-compat-"));
const outside = join(scratch, "outside");
const [proxyImage, proxyFiles] = [join(scratch, "ingress.tar"), join(scratch, "certificates.tar")];
await tree.patch("services/api/ingress/proxy.ts", /`.*\/images\/ingress\.tar`/g, JSON.stringify(proxyImage));

const env = {
  ...process.env,
  GODWIT_DEV_DATA: DATA,
  GODWIT_API: `unix:${DATA}/run/api.sock`,
  GODWIT_BUILDER: "buildah",
  GODWIT_PULL: "never",
};
using command = new CommandProcess(tree.folder, { env });

async function godwit(line: string): Promise<string> {
  process.stderr.write(`godwit ${line}\n`);
  // `godwit dev` prints from a process of its own.
  if (line.startsWith("dev ")) return (await run(process.execPath, [main, ...words(line)], { env })).stdout;
  const { code, stderr, stdout } = await command.run(words(line), COMMAND_MS);
  if (code !== 0) throw new Error(stderr);
  return stdout;
}

interface Row {
  readonly name: string;
  readonly id: string;
  readonly state: string;
  readonly node: string;
}
const containers = async (): Promise<Row[]> => JSON.parse(await godwit("ps -o json")) as Row[];

async function importImage(): Promise<void> {
  const root = join(scratch, "root");
  await mkdir(join(root, "etc/old"), { recursive: true });
  await mkdir(join(root, "data"));
  const flags = ["-Os", "-static", "-nostdlib", "-fno-stack-protector", "-s", PAUSE];
  await run("gcc", [...flags, "-o", join(root, "pause")]);
  await run("gcc", [...flags, "-DENDS", "-o", join(root, "once")]);
  for (const name of ["etc/goes", "etc/changes", "etc/old/one", "etc/old/two"])
    await writeFile(join(root, name), `${name} of the image\n`);
  await run("tar", ["-C", root, "-cf", join(scratch, "tiny.tar"), "."]);
  await godwit(`image import tiny ${join(scratch, "tiny.tar")} --entrypoint /pause`);
}

/** Returns the root of a container on n1, as that host sees it. */
async function rootOf(container: string): Promise<string> {
  const { id = "" } = (await containers()).find(({ name }) => name === container) ?? {};
  return join(DATA, "hosts/n1/state/containers", id, "root");
}

async function initOf(container: string): Promise<number> {
  const text = await readFile(join(await rootOf(container), "../record.json"), "utf8");
  return (JSON.parse(text) as { status: { init: { pid: number } } }).status.init.pid;
}

/** Runs the host's shell in an isolated container's files and user namespace, so that owners pass through its mapping. */
async function runAsRootOf(container: string, script: string): Promise<void> {
  const pid = await initOf(container);
  await run("nsenter", ["--target", String(pid), "--user", "sh", "-ec", `cd /proc/${pid}/root; ${script}`]);
}

async function untilReplicated(volume: string): Promise<void> {
  const writtenAtMs = Date.now();
  await until("the replica to have everything", async () => {
    const { replica } = JSON.parse(await godwit(`volume inspect ${volume} -o json`)) as {
      readonly replica: { readonly node: string; readonly copiedAt: string | null } | null;
    };
    return replica?.node === "n2" && Date.parse(replica.copiedAt ?? "") > writtenAtMs;
  });
}

/** Makes a container with a secret, networks and a replicated volume, and takes snapshots and a backup of it. */
async function fillDatabase(): Promise<void> {
  const value = join(scratch, "value");
  for (const [kind, name] of [
    ["secret", "password"],
    ["config", "motd"],
  ]) {
    await writeFile(value, `the ${kind} ${name}\n`);
    await godwit(`${kind} set --project team ${name} ${value}`);
  }
  await godwit("network create back --project team --range 10.1.0.0/24 --range6 fd00:1::/64");
  await godwit("network create office --external eth0 --range 192.0.2.50-192.0.2.99");
  await godwit("volume create data --size 64m --copies 2 --project team --node n1");
  await godwit(
    "run --stop-grace 1s --node n1 --project team --memory 32m --cpus 0.1 --disk 64m --volume data:/volume --secret password --config motd:/etc/motd " +
      "--network back:10.1.0.5 --address office --allow from=project:default,port=5432 --hostname database --cap-drop MKNOD --tmpfs /tmp:1m db tiny",
  );
  await godwit(`dev exec n1 -- sh ${FILES_SCRIPT} ${await rootOf("db")}`);
  const pid = await initOf("db");
  const volume = `/proc/${pid}/root/volume`;
  await run("cp", ["-a", `/proc/${pid}/root/data/plain`, `/proc/${pid}/root/data/attributes`, volume]);
  await writeFile(`${volume}/day`, "monday\n");
  await godwit("volume snapshot create data monday");
  await writeFile(`${volume}/day`, "tuesday\n");
  await godwit("snapshot create db tuesday");
  await writeFile(`${volume}/day`, "wednesday\n", { flush: true });
  await untilReplicated("data");
  await godwit("backup init");
  await godwit("backup create db");
  await godwit("stop db");
}

/** Makes an application with jobs, whose services share a replicated XFS volume with a snapshot. */
async function fillApplication(): Promise<void> {
  const file = join(outside, "shop.yaml");
  await writeFile(file, APPLICATION);
  await godwit("node cordon n2");
  await godwit(`apply ${file}`);
  await godwit("node uncordon n2");
  const volume = `/proc/${await initOf("writer-1.shop")}/root/volume`;
  await writeFile(`${volume}/day`, "thursday\n");
  await godwit("volume snapshot create common.shop thursday");
  await writeFile(`${volume}/day`, "friday\n", { flush: true });
  await untilReplicated("common.shop");
  await godwit("job run nightly.shop");
  await godwit("job suspend nightly.shop");
  await godwit("backup definitions create");
}

/** Makes an isolated service with a built image and a route, whose replicated XFS volume follows a folder. */
async function fillPages(): Promise<void> {
  const write = (name: string, text: string): Promise<void> => writeFile(join(outside, name), text);
  for (const folder of ["context", "content/old"]) await mkdir(join(outside, folder), { recursive: true });
  await write("pages.yaml", PAGES);
  await write("context/Dockerfile", DOCKERFILE);
  await write("context/built", "of the build\n");
  await write("content/index.html", "first\n");
  await write("content/old/page.html", "goes\n");
  await godwit("node cordon n2");
  await godwit(`apply ${join(outside, "pages.yaml")}`);
  await godwit("node uncordon n2");
  await runAsRootOf("front-1.pages", "echo uploaded >volume/upload");
  await write("content/index.html", "second\n");
  await rm(join(outside, "content/old"), { recursive: true });
  await godwit(`apply ${join(outside, "pages.yaml")}`);
  await untilReplicated("content.pages");
}

/** Makes an isolated project with a stopped container on an XFS quota, and a sleeper. */
async function fillIsolated(): Promise<void> {
  await godwit(
    "project set guests --isolated --container-memory 32m --container-pids 50 --container-disk 256m",
  );
  await godwit("project set guests --domain own.localhost");
  await godwit("network share back guests");
  await godwit("protect guests --copies 2");
  const pair = join(scratch, "pair.pem");
  const { stdout } = await run("openssl", [
    ...words("req -x509 -newkey ed25519 -nodes -keyout - -days 36500 -subj /CN=Own"),
    ...["-addext", "subjectAltName=DNS:own.localhost"],
  ]);
  await writeFile(pair, stdout);
  await godwit(`secret set --project guests pair ${pair}`);
  const start = "run --stop-grace 1s --node n1 --project guests";
  await godwit(`${start} --route own.localhost/api,port=8080,certificate=pair walled tiny`);
  await runAsRootOf(
    "walled",
    "echo root >data/root; echo user >data/user; chown 1000:1001 data/user; rm etc/goes",
  );
  await godwit("stop walled");
  await godwit(`${start} --disk 64m dozer tiny`);
  await godwit("sleep dozer");
}

/** Has the real proxy obtain a certificate, and exports its volume. Its image is too large for the recorded cluster. */
async function obtainCertificate(): Promise<void> {
  await cp(imagePath("ingress"), proxyImage);
  await godwit("dev up --nodes 1 --no-announce --lease-ms 180000");
  try {
    await godwit(`image import redis ${imagePath("redis")}`);
    await godwit("run --route pages.localhost first redis -- sleep 9999");
    await godwit("ingress on --internal");
    await until("a certificate", async () => (await godwit("route ls -o json")).includes("fingerprint"));
    await godwit(`volume export godwit-ingress ${proxyFiles}`);
  } finally {
    await godwit("dev down");
  }
}

/** Turns the ingress on with that volume, and a tiny image in the place of Caddy's. The command would wait for Caddy, so it is ended. */
async function turnIngressOn(): Promise<void> {
  const root = join(scratch, "root");
  await mkdir(join(root, "bin"));
  await cp(join(root, "pause"), join(root, "bin/sh"));
  await run("tar", ["-C", root, "-cf", proxyImage, "."]);
  await godwit(
    `volume create godwit-ingress --project godwit-ingress --node n1 --size 256m --copies 2 --from ${proxyFiles}`,
  );
  const starting = spawn(process.execPath, [main, "ingress", "on", "--internal"], { env, stdio: "ignore" });
  try {
    await until("the proxy to run", async () =>
      (await containers()).some(({ name, state }) => name === "godwit-ingress" && state === "running"),
    );
  } finally {
    starting.kill();
  }
  await godwit("stop godwit-ingress");
  await untilReplicated("godwit-ingress");
}

async function fillAccess(): Promise<void> {
  await writeFile(join(outside, "token"), (await godwit("token create ci --role operator:team")).trim());
  await godwit("token create former --role viewer");
  await godwit("token revoke former");
  await godwit("access set cert:anna --role viewer --role operator:team");
  await godwit("access set group:platform --role admin");
  await godwit("limits set --pids 2000 --log-size 8m");
  await godwit("kept for 3d");
}

async function fill(): Promise<void> {
  await importImage();
  await fillAccess();
  await godwit("node label n1 zone=a disk=ssd");
  await godwit("node label n2 zone=b");
  await godwit("project set team --memory 1g --cpus 4 --disk 10g --containers 20");
  await godwit("placement pack");
  await godwit("drain-on-shutdown on --deadline 4m");
  await godwit("direct-moves on");
  await godwit('balance set --policy recommend --threshold 25 --window "Mon-Fri 22:00-06:00"');

  // Without n3, the volume's replica goes to n2.
  await godwit("node cordon n3");
  // This comes before there is a repository, so that the proxy gets no scheduled backups.
  await turnIngressOn();
  await fillDatabase();
  await fillApplication();
  await fillPages();
  await fillIsolated();
  await godwit("node uncordon n3");

  const run = (rest: string): Promise<string> => godwit(`run --stop-grace 1s ${rest}`);
  const limits = "--memory 32m --cpus 0.5 --pids 50 --disk 64m";
  await run(`--node n1 --project team --priority 5 --label app=web -e A=1 ${limits} web tiny`);
  await run("--node n1 --publish 8080:80 files tiny");
  await run("--node n2 --migration never --constraint zone=b pinned tiny");
  await run("--node n1 --restart on-failure moved tiny");
  await run("--node n3 gone tiny");
  await run("--node n1 --sleep-after 1h --tmpfs /tmp:1m --verify-moves sleeper tiny");
  await godwit("sleep sleeper");

  await godwit(`dev exec n1 -- sh ${FILES_SCRIPT} ${await rootOf("files")}`);
  await godwit("stop files");
  await godwit("rm -f gone");

  const file = join(scratch, "service.yaml");
  for (const version of ["one", "two"]) {
    await writeFile(file, service(version));
    await godwit(`apply ${file}`);
  }
  await godwit("service scale site 3");
  await run("--node n2 --checkpoint-every 15s guarded tiny");
  await godwit("checkpoint create pinned");
  // After this, n1 keeps pages of the container's memory for a while.
  await godwit("move moved n2");
  await until("a checkpoint that builds upon another one", async () => {
    const list = JSON.parse(await godwit("checkpoint ls guarded -o json")) as {
      readonly state: string;
      readonly base: string | null;
    }[];
    return list.some(({ base, state }) => state === "stored" && base !== null);
  });
  await godwit("node evacuate n3 --deadline 1s");
  await writeFile(join(outside, "audit.jsonl"), await godwit("audit -o json"));
  // Pause the target's agent, so that the drain of n1 is still under way when everything is switched off.
  process.kill(await agentOf("n2"), "SIGSTOP");
  await godwit("node drain n1 --detach --deadline 12h");
  await until("a container to be on its way", async () =>
    (await containers()).some(({ state }) => state === "migrating"),
  );
}

async function agentOf(node: string): Promise<number> {
  const text = await readFile(join(DATA, "hosts", node, "state/agent.json"), "utf8");
  return (JSON.parse(text) as { readonly pid: number }).pid;
}

/**
 * Kills all processes as a power failure would, so that nothing is cleaned up. The scheduler is first, so
 * that it changes nothing more.
 */
async function switchOff(): Promise<void> {
  const status = JSON.parse(await godwit("dev status -o json")) as {
    readonly processes: readonly { readonly name: string; readonly pid: number }[];
  };
  const pidOf = (wanted: string): number => status.processes.find(({ name }) => name === wanted)?.pid ?? 0;
  for (const pid of [pidOf("api"), pidOf("n1"), await agentOf("n1"), pidOf("nats")]) {
    process.kill(pid, "SIGKILL");
    await delay(500);
  }
}

/** These files describe running processes, and with them this machine. `npm run test:long -- upgrade` covers them. */
const OF_PROCESSES = ["./state/runc", "bundle"];

const store = join(scratch, "log");
try {
  await mkdir(outside);
  await mkdir(storedFolder(NEWEST), { recursive: true });
  await obtainCertificate();
  process.stderr.write(
    await godwit("dev up --nodes 3 --no-announce --lease-ms 180000 --snapshot-every 1000000"),
  );
  try {
    await fill();
    await switchOff();
    // The file systems of volumes and quotas are still mounted.
    await run("sync");
    await cp(join(DATA, "nats"), store, { recursive: true, preserveTimestamps: true });
    await pack(NEWEST, join(DATA, "hosts/n1"), "host", OF_PROCESSES);
    await pack(NEWEST, join(DATA, "hosts/n2/data/volumes"), "replicas");
    await pack(NEWEST, store, "log");
    for (const name of ["backups", "backup-password"])
      await cp(join(DATA, name), join(outside, name), { recursive: true });
    const { sealKey } = JSON.parse(await readFile(join(DATA, "api.json"), "utf8")) as { sealKey: string };
    await writeFile(join(outside, "seal-key"), sealKey);
    await backUpCluster(tree, store, sealKey, outside);
    await storeContexts(tree.folder, outside);
    await pack(NEWEST, outside, "outside");
  } finally {
    await godwit("dev down");
  }
  // Record the same cluster again, with snapshots made by the released version.
  const clockMs = switchedOffMs(await stateOf(tree.folder, store));
  await answersOf(tree.folder, store, { questions: [], clockMs, settings: { snapshotEvery: 1 } });
  await pack(NEWEST, store, "snapshots");
} finally {
  await rm(scratch, { recursive: true });
}
await describe(tree.folder);
