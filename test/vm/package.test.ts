/**
 * Takes the package through a cluster's life on virtual machines with Debian 12 and 13, one beside Docker and one without
 * IPv6. Each step builds on the last.
 */

import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";

import { expect, test } from "vitest";

import { buildDeb } from "../../deploy/package/deb.ts";
import { VERSION } from "../../shared/daemon/version.ts";
import { REDIS_COMMAND, REDIS_IMAGE, until } from "../e2e/cluster.ts";
import { tokenIn } from "../rack/operator.ts";
import { bootMachines } from "./cluster.ts";
import { compileAsInstalled, COMPILED, useCompiledCode } from "./compiled-code.ts";
import type { VirtualMachine } from "./machine.ts";

const PATIENCE_MS = 900_000;
const NEWER = `${VERSION}.1`;
/** An agent or a scheduler on an emulated processor takes a minute to start. */
const LEADER_LEASE_MS = 60_000;
const SETTINGS = `api: { leaseMs: 240000, leaderLeaseMs: ${LEADER_LEASE_MS} }`;

/** An emulated machine is often too busy to answer within the time that a command waits. */
const repeat = (machine: VirtualMachine, script: string): Promise<string> =>
  until(script, () => machine.sh(`${script} && echo`), PATIENCE_MS);

async function timed(what: string, work: () => Promise<unknown>): Promise<void> {
  const beganMs = performance.now();
  await work();
  process.stdout.write(`${what}: ${Math.round((performance.now() - beganMs) / 1_000)} s\n`);
}

/** Returns a check that the client still gets answers on its one connection, and that none was lost or repeated. */
async function startCache(control: VirtualMachine, client: VirtualMachine): Promise<() => Promise<void>> {
  await repeat(control, "godwit image import redis /mnt/redis.tar");
  const run = `godwit run --node n2 cache redis -- ${REDIS_COMMAND.map((word) => `'${word}'`).join(" ")}`;
  const { address } = JSON.parse(
    await repeat(control, `${run} >/dev/null; godwit inspect cache -o json`),
  ) as { address: string };
  await repeat(client, `bash -c ': </dev/tcp/${address}/6379'`);
  const loop = `exec 3<>/dev/tcp/${address}/6379; while echo INCR n >&3 && read -r line <&3; do echo "$line" >>/answers; sleep 2; done`;
  await client.writeFile("/client", loop);
  await client.sh("touch /answers; systemd-run --quiet --unit client bash /client");
  const answers = async (): Promise<string[]> => (await client.sh("cat /answers")).split("\r\n").slice(0, -1);
  return async () => {
    const before = (await answers()).length;
    await expect
      .poll(async () => (await answers()).length, { timeout: PATIENCE_MS, interval: 3_000 })
      .toBeGreaterThan(before);
    const all = await answers();
    expect(all).toEqual(all.map((_, at) => `:${at + 1}`));
  };
}

test("three machines become a cluster, get three control machines, are upgraded, and are lost one by one", async () => {
  await using stack = new AsyncDisposableStack();
  const { path } = stack.use(mkdtempDisposableSync(`${tmpdir()}/godwit-packages-`));
  buildDeb(`${path}/first`, VERSION, `${path}/first.deb`);
  buildDeb(`${path}/newer`, NEWER, `${path}/newer.deb`);
  compileAsInstalled(`${path}/first/opt/godwit/app`);
  const wanted = [
    { name: "n1", suite: "trixie", clock: "slow" },
    { name: "n2", suite: "bookworm", clock: "slow", bootWords: "ipv6.disable=1" },
    { name: "n3", suite: "bookworm", clock: "slow" },
  ] as const;
  const { machines } = await bootMachines(wanted, stack, [
    `${path}/first.deb`,
    `${path}/newer.deb`,
    REDIS_IMAGE,
    COMPILED,
  ]);
  // The first machine has the hub, so it is the one that stays.
  const [n1, n2, n3] = machines as [VirtualMachine, VirtualMachine, VirtualMachine];
  await Promise.all(
    machines.map((one) => one.sh("umount /opt/godwit && rmdir /opt/godwit && mount /dev/vdb /mnt")),
  );

  await n1.sh(
    "modprobe br_netfilter; systemctl start docker; iptables -S FORWARD | grep -e '-P FORWARD DROP'",
  );

  await timed("install, init and two joins", async () => {
    await Promise.all(machines.map((one) => one.sh("apt-get install -y /mnt/first.deb")));
    await Promise.all(machines.map((one) => useCompiledCode(one, "/mnt/compiled")));
    await n1.writeFile("/settings.yaml", SETTINGS);
    const first = await n1.sh(
      `godwit init --address ${n1.address} --api-name api.example --config /settings.yaml`,
    );
    const second = await repeat(n1, "godwit node invite");
    await Promise.all([n2.sh(`godwit join ${tokenIn(first)}`), n3.sh("godwit join -", tokenIn(second))]);
  });
  expect(await n1.sh("openssl x509 -noout -ext subjectAltName -in /etc/godwit/tls/api.crt")).toContain(
    "api.example",
  );
  const expectClientToGoOn = await startCache(n1, n1);
  await timed("move", () =>
    repeat(n1, 'godwit move cache n1; godwit inspect cache -o json | grep \'"node": "n1"\''),
  );
  await expectClientToGoOn();

  await timed("from one control machine to three", () => n1.sh("godwit control-plane add n2 n3"));
  await timed("upgrade", async () =>
    expect(await repeat(n1, "godwit upgrade --to /mnt/newer.deb --timeout 15m")).toContain(
      `all machines run ${NEWER}`,
    ),
  );
  await expectClientToGoOn();

  await n3[Symbol.asyncDispose]();
  await timed("loss of one", () => repeat(n2, "godwit node label n1 rack=a"));
  await timed("backup", () => n1.sh("godwit cluster backup /cluster.age --key /backup.key"));
  await n2[Symbol.asyncDispose]();
  // A restore is refused while a scheduler leads, and n1 may do so for the rest of its lease.
  await n1.sh(`sleep ${LEADER_LEASE_MS / 1_000}`);
  await timed("restore", () =>
    n1.sh("godwit cluster restore /cluster.age --key /backup.key --gone n2 --gone n3"),
  );
  await expectClientToGoOn();
  expect(JSON.parse(await repeat(n1, "godwit node ls -o json"))).toMatchObject([
    { name: "n1", labels: { rack: "a" } },
  ]);
  expect(JSON.parse(await repeat(n1, "godwit ps -o json"))).toMatchObject([{ name: "cache", restarts: 0 }]);
});
