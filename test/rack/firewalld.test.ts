/** Installs the package on Debian 13 with firewalld, and opens only what `doctor` says. */

import { copyFileSync } from "node:fs";
import { basename } from "node:path";

import { expect, test } from "vitest";

import type { Finding } from "../../proto/contract/verdict.ts";
import { REDIS_IMAGE, until } from "../e2e/cluster.ts";
import { INSTALL, json, PACKAGE, rackForTest, tokenIn } from "./operator.ts";
import type { Machine } from "./rack.ts";

const SERVER = "busybox httpd -f -p 80 -h /etc";
const SETTINGS =
  "for when in '' --permanent; do firewall-cmd $when --list-all-zones; firewall-cmd $when --list-all-policies; done";
const fetch = (address: string): string => `timeout 3 busybox wget -qO /dev/null http://${address}/group`;

const firewallOf = async (machine: Machine): Promise<Finding | undefined> =>
  (await json<Finding[]>(machine, "doctor")).find(({ check }) => check === "firewall");

test("containers get through firewalld, also after its reload, its restart and a reboot, until the host leaves", async () => {
  const rack = rackForTest();
  const boot = (number: number): Promise<Machine> => rack.boot(number, "firewalld");
  const [m1, outside] = await Promise.all([boot(1), boot(3)]);
  let m2 = await boot(2);
  await outside.sh(`systemctl stop firewalld; systemd-run ${SERVER}`);
  for (const one of [m1, m2]) {
    copyFileSync(PACKAGE, `${one.root}/root/${basename(PACKAGE)}`);
    await one.sh(`cd; ${INSTALL}`);
    const closed = await firewallOf(one);
    expect(closed?.found).toMatch(/^firewalld closes .*4789\/udp.* in the zone public$/);
    await one.sh(closed?.cure ?? "");
  }
  const before = await m2.sh(SETTINGS);

  // The agent must not discard a setting that is not permanent.
  await m2.sh("firewall-cmd --add-port=2222/tcp");
  await m2.sh(`godwit join ${tokenIn(await m1.sh("godwit init"))}`);
  await until("a warning", async () => /m2.*firewall-cmd --reload/.test(await m1.sh("godwit status 2>&1")));
  expect((await firewallOf(m2))?.cure).toContain("firewall-cmd --reload");
  await m2.sh("firewall-cmd --query-port=2222/tcp; firewall-cmd --reload");
  expect((await firewallOf(m2))?.result).toBe("ok");

  copyFileSync(REDIS_IMAGE, `${m1.root}/root/image.tar`);
  await m1.sh(`godwit image import box /root/image.tar
    godwit network create lan --external eth0 --range 10.0.0.50-10.0.0.59
    godwit network set --entry lan:10.0.0.50
    godwit run --node m1 --address lan:10.0.0.51 one box -- ${SERVER}
    godwit run --node m2 --publish 8080:80 two box -- ${SERVER}`);
  const expectTraffic = async (): Promise<void> => {
    const ways = [
      ...["10.0.0.1:8080", "10.0.0.2:8080", "10.0.0.50:8080", "10.0.0.51"].map(
        (to) => [outside, fetch(to)] as const,
      ),
      ...["one", "10.0.0.3", "10.0.0.2:8080"].map((to) => [m1, `godwit exec two -- ${fetch(to)}`] as const),
      ...["two", "10.0.0.3"].map((to) => [m1, `godwit exec one -- ${fetch(to)}`] as const),
    ];
    for (const [from, script] of ways) await until(script, async () => (await from.try(script)).code === 0);
    await until("no warning", async () => !(await m1.sh("godwit status 2>&1")).includes("firewall"));
  };
  await expectTraffic();
  for (const script of [
    "firewall-cmd --reload",
    "systemctl restart firewalld; firewall-cmd --state",
    "firewall-cmd --zone=drop --change-interface=gwbr0",
  ]) {
    await Promise.all([m1, m2].map((one) => one.sh(script)));
    await expectTraffic();
  }
  process.stdout.write(await m1.sh("godwit doctor m2; godwit doctor --try"));
  await rack.shutDown(2, "reboot");
  m2 = await boot(2);
  await until(
    "the container to return",
    async () => (await json<{ node: string }>(m1, "inspect two")).node === "m2",
    180_000,
  );
  await expectTraffic();

  await m1.sh("godwit rm -f one two; godwit node drain m2");
  await m2.sh("godwit leave");
  expect(await m2.sh(SETTINGS)).toBe(before);

  await m2.sh(`godwit join ${tokenIn(await m1.sh("godwit node invite"))}`);
  await until("the zone", async () => (await m2.sh("firewall-cmd --get-active-zones")).includes("godwit"));
  await m2.sh("systemctl stop firewalld; godwit leave --force; systemctl start firewalld");
  expect(await m2.sh(SETTINGS)).toBe(before);
});
