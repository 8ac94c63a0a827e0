/** Follows docs/install.md on three plain Debian machines, with nothing but the package. Each step builds on the last. */

import { copyFileSync } from "node:fs";
import { basename } from "node:path";

import { expect, test } from "vitest";

import { VERSION } from "../../shared/daemon/version.ts";
import { until } from "../e2e/cluster.ts";
import { INSTALL, PACKAGE, Page, rackForTest, readyNodes, startCache, tokenIn } from "./operator.ts";
import type { Machine } from "./rack.ts";

const page = new Page("install.md");
const manual = (line: string, token = ""): string => page.line(line).replace("TOKEN", token);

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
  const settings = await control.sh(manual("godwit certificate create anna --role admin"));
  for (const file of ["ca.crt", "anna.crt", "anna.key"])
    copyFileSync(`${control.root}/root/${file}`, `${host.root}/root/${file}`);
  expect(await host.sh(`${settings}\ngodwit ps`)).toContain("cache");
  const asHost = "GODWIT_TLS_CERT=/etc/godwit/tls/host.crt GODWIT_TLS_KEY=/etc/godwit/tls/host.key godwit ps";
  expect((await host.try(`${settings}\n${asHost}`)).stderr).toContain("not of an operator");
  const token = (await control.sh("godwit token create team --role operator:team")).trim();
  const asTeam = `${settings}\nunset GODWIT_TLS_CERT GODWIT_TLS_KEY; export GODWIT_TOKEN=${token}\n`;
  const withSecret =
    "echo s3 | godwit secret set key; godwit run --node m1 --stop-grace 1s --secret key app redis -- sleep 999";
  expect(
    await host.sh(`${asTeam}${withSecret}; godwit exec app -- cat /run/secrets/key; godwit rm -f app`),
  ).toContain("\ns3\n");
  const browser = `openssl s_client -quiet -verify_return_error -CAfile /root/ca.crt -connect ${control.address}:7446`;
  expect((await host.try(`printf 'GET / HTTP/1.0\\r\\nHost: a\\r\\n\\r\\n' | ${browser}`)).stdout).toContain(
    "<title>Godwit</title>",
  );
  // Neither of the two may give orders to a machine.
  for (const pair of ["/etc/godwit/tls/host", "/root/anna"]) {
    const request = "printf 'POST /describe HTTP/1.0\\r\\ngodwit-order: e30=\\r\\n\\r\\n'";
    const client = `openssl s_client -quiet -connect ${control.address}:7445 -cert ${pair}.crt -key ${pair}.key`;
    expect((await host.try(`${request} | ${client}`)).stdout).toContain("only control machines give orders");
  }
}

test("a rack becomes a cluster, is upgraded and is taken apart again", async () => {
  const rack = rackForTest();
  const all = await Promise.all([rack.boot(1), rack.boot(2), rack.boot(3)]);
  const [m1, m2, m3] = all;
  for (const { root } of all) copyFileSync(PACKAGE, `${root}/root/${basename(PACKAGE)}`);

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
  expect(await readyNodes(m1)).toEqual(["m1", "m2", "m3"]);
  expect(await m2.sh(manual("godwit doctor"))).toMatch(
    /ok +MTU +1500 on eth0 and to 10.0.0.1.*ok +certificates/s,
  );
  expect(await m1.sh(manual("godwit doctor m2"))).toMatch(/ok +MTU +1500 on eth0 and to 10.0.0.1/);
  expect(await m1.sh(manual("godwit doctor --try"))).toMatch(/ok +checkpoint +m3/);
  expect(await m2.sh("godwit version")).toContain(`godwit ${VERSION} `);
  const complete = 'COMP_LINE="godwit node dr"; COMP_POINT=14; _godwit; echo "${COMPREPLY[@]}"';
  expect(await m2.sh(`. /usr/share/bash-completion/completions/godwit; ${complete}`)).toBe("drain\n");

  const expectClientToGoOn = await startCache(m1, "m2", m1);
  await expectClientToGoOn();
  await m1.sh("godwit move cache m3");
  await expectClientToGoOn();
  await expectAccess(m1, m2);

  const certificates = (): Promise<string[]> =>
    Promise.all(
      all.map((one) => one.sh("sha256sum /etc/godwit/tls/{host,api,nats,control}.crt 2>/dev/null || true")),
    );
  const before = (await certificates()).join("").trim().split("\n");
  for (const one of all) await one.sh("systemctl start godwit-renew; godwit certificate renew --force");
  const after = (await certificates()).join("");
  expect([before.length, before.filter((line) => after.includes(line))]).toEqual([6, []]);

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
  expect(await readyNodes(m1)).toEqual(["m1", "m3"]);
  expect(
    await m2.sh("ip -o link | wc -l; nft list tables; pgrep -l godwit || true; find /etc/godwit -type f"),
  ).toBe("2\n");
  await m2.sh(`godwit join ${tokenIn(await m1.sh("godwit node invite"))}`);

  // The host that was marked as stolen keeps its files, and they no longer open nats-server.
  const putOut = /^ +(.*put-out.*)$/m.exec(await m1.sh("godwit node rm --stolen m2"))?.[1];
  await m1.sh(putOut ?? "false");
  await until("m2 to be refused", async () =>
    /authorization/i.test(await m2.sh("journalctl -n 5 -o cat -u godwit-agent")),
  );
  expect((await m2.try("godwit certificate renew --force")).stderr).toContain("was removed");

  expect(await m2.sh("godwit leave --force")).toContain("m2 has left");
  await m2.sh(manual("apt remove -y godwit"));
  await m2.sh(manual("apt purge -y godwit"));
  expect(
    await m2.sh(
      "ls -d /opt/godwit /etc/godwit /etc/systemd/system/*/godwit* 2>/dev/null || true; pgrep -l 'godwit|node' || true",
    ),
  ).toBe("");
  await expectClientToGoOn();
  expect(page.untried).toEqual([]);
});
