/**
 * Follows docs/control-plane.md and docs/disasters.md on one rack, while a client keeps its connection. Each step
 * builds on the last.
 */

import { execFileSync } from "node:child_process";
import {
  copyFileSync,
  existsSync,
  globSync,
  mkdirSync,
  mkdtempDisposableSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename } from "node:path";
import { setTimeout as delay } from "node:timers/promises";

import { expect, test } from "vitest";

import { buildDeb } from "../../deploy/package/deb.ts";
import { IMAGE_STREAM } from "../../proto/contract/image-pieces.ts";
import { AUDIT_STREAM, EVENT_STREAM, LOG_STREAM, SNAPSHOT_STORE } from "../../proto/contract/subjects.ts";
import { VERSION } from "../../shared/daemon/version.ts";
import { until } from "../e2e/cluster.ts";
import { INSTALL, json, PACKAGE, Page, rackForTest, readyNodes, startCache, tokenIn } from "./operator.ts";
import type { Machine, Rack } from "./rack.ts";

const [changes, disasters] = [new Page("control-plane.md"), new Page("disasters.md")];
const upgrades = new Page("upgrades.md");
const NEWER = `${VERSION}.1`;
const SLOW_MS = 300_000;
const SLEEP = "redis -- sleep 99999";
const STREAMS = [AUDIT_STREAM, EVENT_STREAM, IMAGE_STREAM, LOG_STREAM, `OBJ_${SNAPSHOT_STORE}`];

interface Status {
  readonly leader: string;
  readonly schedulers: readonly { id: string; role: string; version: string }[];
  readonly servers: readonly { name: string; current: boolean }[];
}
interface Row {
  readonly id: string;
  readonly name: string;
  readonly node: string;
  readonly state: string;
  readonly address: string;
  readonly restarts: number;
}

const hasAuthority = ({ root }: Machine): boolean => existsSync(`${root}/etc/godwit/tls/ca.key`);
const isChanging = ({ root }: Machine): boolean => existsSync(`${root}/etc/godwit/control-change.json`);
const containers = async (control: Machine): Promise<Row[]> =>
  (await json<Row[]>(control, "ps")).map(({ address, id, name, node, restarts, state }) => ({
    address,
    id,
    name,
    node,
    restarts,
    state,
  }));

async function install(rack: Rack, number: number): Promise<Machine> {
  const machine = await rack.boot(number);
  copyFileSync(PACKAGE, `${machine.root}/root/${basename(PACKAGE)}`);
  await machine.sh(`cd; ${INSTALL}`);
  return machine;
}

async function join(control: Machine, machine: Machine): Promise<Machine> {
  await machine.sh(`godwit join ${tokenIn(await control.sh("godwit node invite"))}`);
  return machine;
}

/** Waits until exactly these machines have the log, and checks that each has the other streams too. */
async function expectControl(...machines: [Machine, ...Machine[]]): Promise<void> {
  const names = machines.map(({ name }) => name);
  const seen = async (): Promise<string[][]> => {
    const { schedulers, servers } = await json<Status>(machines[0], "status");
    return [
      schedulers.filter(({ role }) => role !== "silent").map(({ id }) => id),
      servers.filter(({ current }) => current).map(({ name }) => name),
    ];
  };
  await expect.poll(seen, { timeout: SLOW_MS, interval: 2_000 }).toEqual([names, names]);
  const patience = { timeout: 90_000, interval: 1_000 };
  const inStore = (one: Machine, command: string): Promise<string> =>
    one.sh(`cd /var/lib/godwit-nats/*/jetstream/*/streams && ${command}`);
  for (const one of machines) {
    await expect
      .poll(async () => (await inStore(one, "ls")).trim().split("\n").sort(), patience)
      .toEqual(STREAMS.toSorted());
    await expect
      .poll(async () => Number.parseInt(await inStore(one, `du -sm ${IMAGE_STREAM}`)), patience)
      .toBeGreaterThan(5);
  }
}

/** Switches a machine off when the new control machines have begun to get their copy. */
async function interruptGrowth(
  rack: Rack,
  [m1, m2]: readonly [Machine, Machine],
  victim: number,
): Promise<string> {
  const adding = m1.try("godwit control-plane add m2 m3");
  await until("the new nats-server", () => globSync(`${m2.root}/var/lib/godwit-nats/*/jetstream`).length > 0);
  await rack.switchOff(victim);
  const { code, stderr } = await adding;
  expect(code).not.toBe(0);
  return stderr;
}

async function upgrade(control: Machine): Promise<void> {
  using work = mkdtempDisposableSync(`${tmpdir()}/godwit-packages-`);
  const broken = `${work.path}/broken/DEBIAN`;
  mkdirSync(broken, { recursive: true });
  writeFileSync(
    `${broken}/control`,
    "Package: godwit\nVersion: 99\nArchitecture: amd64\nMaintainer: none\nDescription: broken\n",
  );
  writeFileSync(`${broken}/preinst`, "#!/bin/sh\nexit 1\n", { mode: 0o755 });
  execFileSync("dpkg-deb", ["--build", `${work.path}/broken`, `${control.root}/root/broken.deb`]);
  const { code, stderr } = await control.try("godwit upgrade --to /root/broken.deb");
  expect([code, stderr]).toEqual([
    1,
    expect.stringMatching(/Upgraded: none. Not touched: m., m., m4.*To go back/s),
  ]);
  expect((await control.try("godwit upgrade --to /etc/passwd")).stderr).toContain(
    "not a Debian package of Godwit",
  );

  buildDeb(`${work.path}/newer`, NEWER, `${control.root}/root/new.deb`);
  expect(await control.sh(upgrades.line("godwit upgrade --to new.deb"))).toBe(`all machines run ${NEWER}\n`);
  expect((await json<Status>(control, "status")).schedulers.map(({ version }) => version)).toEqual([
    NEWER,
    NEWER,
    NEWER,
  ]);

  await control.sh(": >/etc/apt/sources.list");
  expect((await control.try("godwit upgrade")).stderr).toContain("give one with --to");
  const index =
    "dpkg-deb -f new.deb; echo Filename: ./new.deb; echo Size: $(stat -c %s new.deb); echo SHA256: $(sha256sum <new.deb | cut -c-64)";
  await control.sh(`mkdir /repo; cd /repo; cp /root/new.deb .; (${index}) >Packages
    echo 'deb [trusted=yes] file:/repo ./' >/etc/apt/sources.list`);
  expect(await control.sh("godwit upgrade")).toBe(`all machines run ${NEWER}\n`);

  const before = await containers(control);
  expect(await control.sh(`godwit upgrade --evacuate --to /root/${basename(PACKAGE)}`)).toContain(
    `all machines run ${VERSION}\n`,
  );
  expect(await containers(control)).toEqual(before);
  expect(await json<object[]>(control, "migrations")).toHaveLength(2 * before.length);
}

async function replaceAuthority(control: Machine, host: Machine): Promise<void> {
  const useApi = `${await control.sh("godwit certificate create thief --role admin --out /root/stolen")}godwit ps`;
  await control.sh(useApi);
  await control.sh(disasters.line("godwit certificate replace-authority"));
  await control.sh(
    `${await control.sh(disasters.line("godwit certificate create anna --role admin"))}godwit ps`,
  );
  expect((await control.try(useApi.replace("/root/stolen/ca.crt", "/etc/godwit/tls/ca.crt"))).code).not.toBe(
    0,
  );
  expect(readFileSync(`${host.root}/etc/godwit/tls/ca.crt`)).toEqual(
    readFileSync(`${control.root}/root/ca.crt`),
  );
  expect(await control.sh("godwit exec cache -- echo here")).toBe("here\n");
}

/** Changes the cluster in ways that a restored log knows nothing of. */
async function goOnAfterBackup(control: Machine): Promise<void> {
  const service = { name: "later", replicas: 1, container: { image: "redis", command: ["sleep", "99999"] } };
  await control.sh(`godwit node cordon m1 m2 m3; godwit move cache m5; godwit rm -f removed; godwit stop paused
    godwit network create back
    godwit run --node m5 --network back --volume data:/data:size=64m newer ${SLEEP}
    godwit exec newer -- sh -c 'echo kept >/data/file'
    echo '${JSON.stringify(service)}' | godwit apply -`);
  await until(
    "the hosts to store their directory",
    async () => (await control.try("grep -q later-1 /var/lib/godwit/state/directory")).code === 0,
  );
}

test("a control plane grows, is upgraded, is damaged, burns down and is restored", async () => {
  const rack = rackForTest();
  let [m1, m2, m3, m4] = await Promise.all([
    install(rack, 1),
    install(rack, 2),
    install(rack, 3),
    install(rack, 4),
  ]);
  await m1.sh("godwit init");
  await Promise.all([m2, m3, m4].map((one) => join(m1, one)));
  const expectClientToGoOn = await startCache(m1, "m4", m4);
  for (const name of ["removed", "paused"])
    await m1.sh(`godwit run --node m4 --stop-signal KILL ${name} ${SLEEP}`);
  const events = await json<object[]>(m1, "events");

  expect((await m1.try("godwit control-plane add m2")).stderr).toContain("must be 1, 3 or 5");
  expect(await interruptGrowth(rack, [m1, m2], 3)).toContain("the control machines are as before");
  m3 = await rack.boot(3);
  await until("m3 to give up its part", () => !hasAuthority(m2) && !hasAuthority(m3) && !isChanging(m3));
  await until("m3 to be ready", async () => (await readyNodes(m1)).length === 4);
  await interruptGrowth(rack, [m1, m2], 1);
  m1 = await rack.boot(1);
  await until("m1 to go back by itself", () => ![m1, m2, m3].some(isChanging), SLOW_MS);
  await expectControl(m1);
  await m1.sh(changes.line("godwit control-plane add m2 m3"));
  await expectControl(m1, m2, m3);
  expect((await json<object[]>(m3, "events")).slice(0, events.length)).toEqual(events);
  await expectClientToGoOn();

  await upgrade(m2);
  await expectClientToGoOn();

  await m3.sh(
    "for file in /var/lib/godwit-nats/*/jetstream/*/streams/*/msgs/*.blk; do echo damaged >$file; done",
  );
  for (const line of [
    "systemctl stop nats-server",
    "rm -r /var/lib/godwit-nats/*",
    "systemctl start nats-server",
  ])
    await m3.sh(disasters.line(line));
  await expectControl(m1, m2, m3);

  // A nats-server that hangs while it stops must not hold the next change up until systemd gives up on it.
  const hang = "/run/systemd/system/nats-server.service.d/hang.conf";
  await m3.sh(`printf '[Service]\\nExecStop=sleep 999\\n' | install -D -m 644 /dev/stdin ${hang}
    systemctl daemon-reload`);
  // The first machine is lost for good, in the middle of a change that it has begun.
  const changing = m1.try("godwit control-plane replace m3 m4");
  await until("m4 to be told", () => isChanging(m4));
  await m3.sh(`rm ${hang}; systemctl daemon-reload`);
  await rack.switchOff(1, { losesDisk: true });
  await changing;
  expect((await m2.try("godwit control-plane finish")).stderr).toContain("m1 has not ended its change");
  await m2.sh("godwit control-plane finish --take-over");
  expect([hasAuthority(m4), [m2, m3, m4].some(isChanging)]).toEqual([false, false]);
  await until("m1 to be lost", () => m2.sh(disasters.line("godwit node rm --is-off m1")), SLOW_MS);
  m1 = await install(rack, 1);
  await m1.sh(
    disasters
      .line("godwit join TOKEN")
      .replace("TOKEN", tokenIn(await m2.sh(disasters.line("godwit node invite")))),
  );
  await m2.sh(disasters.line("godwit control-plane replace m1 m1"));
  await expectControl(m1, m2, m3);

  await replaceAuthority(m1, m4);
  await m3.sh(disasters.line("godwit cluster backup cluster.age --key backup.key"));
  const m5 = await join(m1, await install(rack, 5));
  await m1.sh(changes.line("godwit control-plane add m4 m5"));
  await expectControl(m1, m2, m3, m4, m5);
  await m1.sh(changes.line("godwit control-plane remove m4 m5"));
  await expectControl(m1, m2, m3);
  expect([m4, m5].some(hasAuthority)).toBe(false);
  await goOnAfterBackup(m1);
  const before = await containers(m1);

  const m6 = await install(rack, 6);
  for (const file of ["cluster.age", "backup.key"])
    copyFileSync(`${m3.root}/root/${file}`, `${m6.root}/root/${file}`);
  const restore = "cd; godwit cluster restore cluster.age --key backup.key";
  expect((await m6.try(restore)).stderr).toMatch(/the control machine at .* works/);
  for (const number of [1, 2, 3]) await rack.switchOff(number, { losesDisk: true });
  expect((await m6.try(`${restore} --gone m1`)).stderr).toMatch(/no answer from m., m.,/);
  const said = await m6.sh(
    disasters.line("godwit cluster restore cluster.age --key backup.key --gone m1 --gone m2 --gone m3"),
  );
  expect(said).toMatch(/node m5 has joined.*container removed was removed.*volume data on m5 is newer/s);
  await expectClientToGoOn();
  expect(await readyNodes(m6)).toEqual(["m4", "m5", "m6"]);
  await m6.sh(`godwit run fresh ${SLEEP}; godwit rm -f fresh`);
  expect(await containers(m6)).toEqual(before);
  await m6.sh("godwit move newer m6; godwit move cache m6");
  expect(await m6.sh("godwit exec newer -- cat /data/file")).toBe("kept\n");
  await expectClientToGoOn();
  expect([changes.untried, disasters.untried]).toEqual([[], []]);
});

test("the leader's machine restores the cluster when both other control machines are lost", async () => {
  const rack = rackForTest();
  const machines = await Promise.all([install(rack, 1), install(rack, 2), install(rack, 3)]);
  const [m1, ...others] = machines;
  await m1.sh("godwit init");
  for (const one of others) await join(m1, one);
  await m1.sh("godwit control-plane add m2 m3");
  const { leader } = await json<Status>(m1, "status");
  const survivor = machines.find(({ name }) => name === leader) ?? expect.fail(`${leader} is no machine`);
  const expectClientToGoOn = await startCache(survivor, leader, survivor);
  await survivor.sh("godwit cluster backup /cluster.age --key /backup.key");
  expect(await json(survivor, "status")).toMatchObject({ leader });

  const gone = [1, 2, 3].filter((number) => `m${number}` !== leader);
  const restore = `godwit cluster restore /cluster.age --key /backup.key --gone m${gone.join(" --gone m")}`;
  // Their disks stay, because deleting one can take longer than the 30 s for which the leader still counts.
  await Promise.all(gone.map((number) => rack.switchOff(number)));
  // So far, the nats-servers may only be holding an election.
  expect((await survivor.try(restore)).stderr).toMatch(/the control machine at .* works/);
  await delay(30_000);
  await survivor.sh(restore);
  await expectClientToGoOn();
  expect(await json(survivor, "node ls")).toMatchObject([{ name: leader, state: "ready" }]);
  expect(await containers(survivor)).toMatchObject([{ name: "cache", state: "running", restarts: 0 }]);
});
