/** Follows docs/install.md on three plain Debian machines, with nothing but the package. Each step builds on the last. */

import { copyFileSync, readFileSync } from "node:fs";
import { basename } from "node:path";

import { expect, onTestFinished, test } from "vitest";

import { VERSION } from "../../proto/contract/version.ts";
import { REPOSITORY } from "../../deploy/package/contents.ts";
import { REDIS_COMMAND, REDIS_IMAGE, until } from "../e2e/cluster.ts";
import { type Machine, Rack } from "./rack.ts";

const PACKAGE = `${REPOSITORY}/dist/godwit_${VERSION}_amd64.deb`;
const MANUAL = new Set(
  [...readFileSync(`${REPOSITORY}/docs/install.md`, "utf8").matchAll(/^```\n(.*?)\n```/gms)]
    .flatMap(([, block = ""]) => block.split("\n"))
    .map((line) => line.replace(/ {2,}.*/, "")),
);
const tried = new Set<string>();

/** Returns a line of the manual as a script. */
function manual(line: string, token = ""): string {
  expect(MANUAL).toContain(line);
  tried.add(line);
  return `cd; ${line.replace("TOKEN", token)}`;
}
const INSTALL = "apt install -y ./godwit_*_amd64.deb";
const tokenIn = (text: string): string => /godwit join (\S+)/.exec(text)?.[1] ?? "";

/** Keeps one connection to the redis, and counts its answers in a file. */
async function startClient(machine: Machine, address: string): Promise<() => Promise<void>> {
  const loop = `exec 3<>/dev/tcp/${address}/6379; while echo INCR n >&3 && read -r line <&3; do echo "$line" >>/answers; sleep 0.05; done`;
  await machine.sh(
    `touch /answers; cat >/client <<'END'\n${loop}\nEND\nsystemd-run --quiet --unit client bash /client`,
  );
  const answers = (): string[] => readFileSync(`${machine.root}/answers`, "utf8").split("\r\n").slice(0, -1);
  return async () => {
    const before = answers().length;
    await until("answers on the client's one connection", () => answers().length > before + 3);
    const all = answers();
    expect(all).toEqual(all.map((_, at) => `:${at + 1}`));
  };
}

async function expectRefusals(control: Machine, other: Machine, usedToken: string): Promise<void> {
  const invite = async (flags = ""): Promise<string> =>
    tokenIn(await control.sh(`godwit node invite ${flags}`));
  const [brief, fresh] = [await invite("--valid 1s"), await invite()];
  for (const [words, why] of [
    [usedToken, /used already/],
    [fresh.slice(0, -3), /not a whole token/],
    [fresh.replace(/\/\w{64}/, `/${"0".repeat(64)}`), /not of the cluster/],
    [`--name m2 ${fresh}`, /a node named m2/],
    [`--address 10.9.9.9 ${fresh}`, /no interface has the address/],
    [brief, /has expired/],
  ] as const) {
    const { code, stderr } = await other.try(`godwit join ${words}`);
    expect([code === 0, stderr]).toEqual([false, expect.stringMatching(why)]);
  }
  expect(await other.sh("ls /etc/godwit")).not.toContain("agent.json");
}

async function expectAccess(control: Machine, host: Machine): Promise<void> {
  const settings = await control.sh(manual("godwit certificate create anna"));
  for (const file of ["ca.crt", "anna.crt", "anna.key"])
    copyFileSync(`${control.root}/root/${file}`, `${host.root}/root/${file}`);
  expect(await host.sh(`${settings}\ngodwit ps`)).toContain("cache");
  const asHost = "GODWIT_TLS_CERT=/etc/godwit/tls/host.crt GODWIT_TLS_KEY=/etc/godwit/tls/host.key godwit ps";
  expect((await host.try(`${settings}\n${asHost}`)).stderr).toContain("not of an operator");
}

test("a rack becomes a cluster, is upgraded and is taken apart again", async () => {
  const rack = new Rack();
  onTestFinished(() => rack[Symbol.asyncDispose]());
  const all = await Promise.all([rack.boot(1), rack.boot(2), rack.boot(3)]);
  const [m1, m2, m3] = all;
  // This runs before the machines are switched off.
  onTestFinished(async ({ task }) => {
    for (const one of task.result?.state === "fail" ? all : [])
      process.stdout.write(`--- ${one.name}
${(await one.try("journalctl -n 15 -o cat -u 'godwit*' -u nats-server")).stdout}`);
  });
  for (const { root } of all) copyFileSync(PACKAGE, `${root}/root/${basename(PACKAGE)}`);
  copyFileSync(REDIS_IMAGE, `${m1.root}/root/redis.tar`);
  const readyNodes = async (): Promise<string[]> =>
    (JSON.parse(await m1.sh("godwit node ls -o json")) as { name: string; state: string }[])
      .filter(({ state }) => state === "ready")
      .map(({ name }) => name);

  const beganMs = performance.now();
  await Promise.all(all.map((one) => one.sh(manual(INSTALL))));
  const first = tokenIn(await m1.sh(manual("godwit init")));
  expect(await m2.sh(manual("godwit join TOKEN", first))).toBe("m2 is ready at 10.0.0.2\n");
  const twoHostsMs = performance.now() - beganMs;
  await expectRefusals(m1, m3, first);
  const againMs = performance.now();
  const second = tokenIn(await m1.sh(manual("godwit node invite")));
  await m3.sh(`godwit join ${second}`);
  process.stdout.write(
    `three hosts were ready after ${Math.round((twoHostsMs + performance.now() - againMs) / 1_000)} s\n`,
  );
  await m3.sh(`godwit join ${second}`);
  await m1.sh("godwit init");
  expect(await readyNodes()).toEqual(["m1", "m2", "m3"]);
  expect(await m2.sh(manual("godwit doctor"))).toMatch(
    /ok +MTU +1500 on eth0 and to 10.0.0.1.*ok +certificates/s,
  );
  expect(await m2.sh("godwit version")).toContain(`godwit ${VERSION} `);
  const complete = 'COMP_WORDS=(godwit node dr); COMP_CWORD=2; _godwit; echo "${COMPREPLY[@]}"';
  expect(await m2.sh(`. /usr/share/bash-completion/completions/godwit; ${complete}`)).toBe("drain\n");

  await m1.sh("godwit image import redis /root/redis.tar");
  await m1.sh(`godwit run --node m2 cache redis -- ${REDIS_COMMAND.map((word) => `'${word}'`).join(" ")}`);
  const { address } = JSON.parse(await m1.sh("godwit inspect cache -o json")) as { address: string };
  await until("redis to listen", async () => (await m1.try(`: </dev/tcp/${address}/6379`)).code === 0);
  const expectClientToGoOn = await startClient(m1, address);
  await expectClientToGoOn();
  await m1.sh("godwit move cache m3");
  await expectClientToGoOn();
  await expectAccess(m1, m2);

  const certificates = (): Promise<string[]> =>
    Promise.all(all.map((one) => one.sh("sha256sum /etc/godwit/tls/[^c]*.crt")));
  const before = (await certificates()).join("").trim().split("\n");
  for (const one of all) await one.sh("systemctl start godwit-renew; godwit certificate renew --force");
  const after = (await certificates()).join("");
  expect([before.length, before.filter((line) => after.includes(line))]).toEqual([5, []]);

  // Installing the package again takes all the steps of an upgrade, and the agents connect with their new certificates.
  for (const one of all) {
    const agent = (): Promise<string> => one.sh("systemctl show -P MainPID godwit-agent");
    const old = await agent();
    await one.sh(`dpkg -i /root/${basename(PACKAGE)}`);
    expect(await agent()).not.toBe(old);
    await until(`${one.name} to run commands again`, () => m1.sh("godwit exec cache -- echo here"));
  }
  await until("a move", () => m1.sh("godwit move cache m2"));
  await expectClientToGoOn();

  expect((await m2.try("godwit leave")).stderr).toContain("still has containers");
  expect((await m2.try("apt remove -y godwit 2>&1")).stdout).toContain("still has containers");
  expect((await m1.try("godwit leave")).stderr).toContain("control machine");
  await m1.sh("godwit node drain m2");
  await m2.sh(manual("godwit leave"));
  expect(await readyNodes()).toEqual(["m1", "m3"]);
  expect(
    await m2.sh("ip -o link | wc -l; nft list tables; pgrep -l godwit || true; find /etc/godwit -type f"),
  ).toBe("2\n");
  await m2.sh(`godwit join ${tokenIn(await m1.sh("godwit node invite"))}`);

  // The host that was put out keeps its files, and they no longer open nats-server.
  const putOut = /^ +(.*put-out.*)$/m.exec(await m1.sh("godwit node rm --stolen m2"))?.[1];
  await m1.sh(putOut ?? "false");
  await until("m2 to be refused", async () =>
    /authorization/i.test(await m2.sh("journalctl -n 5 -o cat -u godwit-agent")),
  );
  expect((await m2.try("godwit certificate renew --force")).stderr).toContain("was removed");

  await m2.sh(manual("apt remove -y godwit"));
  await m2.sh(manual("apt purge -y godwit"));
  expect(
    await m2.sh(
      "ls -d /opt/godwit /etc/godwit /etc/systemd/system/*/godwit* 2>/dev/null || true; pgrep -l 'godwit|node' || true",
    ),
  ).toBe("");
  await expectClientToGoOn();
  expect(tried).toEqual(MANUAL);
});
