/**
 * Does what Godwit is for on the hosts that people have: the package on two machines with Debian 13 and firewalld, and a drain
 * of a database and a Java server under load.
 */

import { execFileSync } from "node:child_process";
import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";

import { expect, test } from "vitest";

import { buildDeb } from "../../deploy/package/deb.ts";
import type { Finding } from "../../proto/contract/verdict.ts";
import { VERSION } from "../../shared/daemon/version.ts";
import { type ContainerRow, type MoveRow, PREFIX } from "../e2e/cluster.ts";
import { tokenIn } from "../rack/operator.ts";
import { bootMachines, CONTAINERS, journalsOf } from "./cluster.ts";
import { compileAsInstalled, COMPILED, REPOSITORY, useCompiledCode } from "./compiled-code.ts";
import type { VirtualMachine } from "./machine.ts";

const THREADS = 200;
const POSTGRES = `initdb -A trust --locale=C --no-sync; echo host all all all trust >>$PGDATA/pg_hba.conf; exec postgres -h 0.0.0.0`;
const SUMS = `select sum(delta) = (select sum(abalance) from pgbench_accounts), count(*) from pgbench_history`;
/** Asks on one lasting connection and on new ones in turn, prints a line for each pair, and ends at the first failure. */
const HTTP_CLIENT = `
import http.client, itertools, sys, time
def ask(connection, body):
    connection.request("POST", "/", body)
    answer = connection.getresponse()
    assert (answer.status, answer.read()) == (200, body)
    return int(answer.headers["X-Serial"])
kept = http.client.HTTPConnection(sys.argv[1], 8080)
for n in itertools.count(1):
    assert ask(kept, b"%d" % n) == n
    ask(http.client.HTTPConnection(sys.argv[1], 8080), b"new")
    print(n, flush=True)
    time.sleep(0.5)`;

const say = (text: string): void =>
  void process.stdout.write(`${Math.round(performance.now() / 1000)} s: ${text}\n`);
const json = async <T>(machine: VirtualMachine, words: string): Promise<T> =>
  JSON.parse(await machine.sh(`godwit ${words} -o json`)) as T;
/** Waits by the machine's own clock. */
const waitIn = (machine: VirtualMachine, script: string): Promise<string> =>
  machine.sh("timeout 300 bash", `until ${script}; do sleep 1; done`);

/** Follows docs/install.md. */
async function installOn(machine: VirtualMachine): Promise<void> {
  await machine.sh(`set -e; umount /opt/godwit; rmdir /opt/godwit; mount /dev/vdb /mnt
    ip route add default dev eth1; systemctl enable --now firewalld; apt-get install -y /mnt/godwit.deb`);
  await useCompiledCode(machine, "/mnt/compiled");
  const closed = (await json<Finding[]>(machine, "doctor")).find(({ check }) => check === "firewall");
  expect(closed?.found).toContain("firewalld closes");
  await machine.sh(closed?.cure ?? "false");
}

/** Starts both servers on n2, and their clients on n1. Returns the id of the Java server. */
async function startServers(n1: VirtualMachine): Promise<string> {
  await n1.sh(`set -e; godwit image import java /mnt/java.tar
    godwit run --node n2 --memory 512m -e THREADS=${THREADS} -e "PROGRAM=$(cat /mnt/Server.java)" jvm java -- \
      sh -c 'echo "$PROGRAM" >/tmp/Server.java; exec java -Xms64m -Xmx64m -XX:+AlwaysPreTouch /tmp/Server.java'
    godwit image import postgres /mnt/postgres.tar
    godwit run --node n2 --memory 512m --volume data:/var/lib/postgresql:size=1g -u postgres -e PGDATA=/var/lib/postgresql/data \
      db postgres -- sh -ec '${POSTGRES}'
    godwit run --node n1 --restart never -e PGHOST=db -e PGUSER=postgres bench postgres -- \
      sh -ec 'until pg_isready -q; do sleep 2; done; pgbench -iq; exec pgbench -n -c 8 -R 10 -P 5 -T 99999'`);
  const { address, id } = await json<ContainerRow>(n1, "inspect jvm");
  await waitIn(n1, `(: </dev/tcp/${address}/8080)`);
  await n1.writeFile("/client.py", HTTP_CLIENT);
  await n1.sh(`systemd-run --unit client -p StandardOutput=file:/answers python3 /client.py ${address}`);
  await waitIn(n1, "godwit logs bench 2>&1 | grep progress");
  return id;
}

async function expectDrainAndReturn(n1: VirtualMachine, n2: VirtualMachine): Promise<void> {
  await Promise.all([n1, n2].map(installOn));
  say("installed");
  await n2.sh(`godwit join ${tokenIn(await n1.sh(`godwit init --address ${n1.address}`))}`);
  say("joined");
  const cgroup = `${CONTAINERS}/${await startServers(n1)}`;
  const usedOn = async (host: VirtualMachine): Promise<number> =>
    Number(
      await host.sh(`awk '/^(anon|kernel) / {sum += $2} END {print int(sum / 2^20)}' ${cgroup}/memory.stat`),
    );
  const used = await usedOn(n2);
  const limit = Math.floor(used / 0.8);
  await n1.sh(`godwit update jvm --memory ${limit}m`);
  say(`the Java server has ${used} of ${limit} MiB`);

  for (const [words, host] of [
    ["node drain n2", n1],
    ["node uncordon n2 && godwit move db n2 && godwit move jvm n2", n2],
  ] as const) {
    say(await n1.sh(`godwit ${words} 2>&1`));
    const answers = Number(await n1.sh("wc -l </answers"));
    await waitIn(n1, `[ $(wc -l </answers) -gt ${answers + 4} ] || ! systemctl is-active client`);
    expect(await n1.sh("tail -n 9 /answers")).toMatch(/^[\d\n]+$/);
    const there = { node: host.name, state: "running", restarts: 0 };
    expect(await json(n1, "ps")).toMatchObject([{ name: "bench", state: "running" }, there, there]);
    expect(Number(await host.sh(`cat ${cgroup}/pids.current`))).toBeGreaterThan(THREADS);
    say(`the Java server has ${await usedOn(host)} MiB, and has answered ${2 * answers} requests`);
  }
  const moves = await json<MoveRow[]>(n1, "migrations");
  expect(moves.map(({ mode, state }) => `${mode} ${state}`)).toEqual(Array(4).fill("precopy finished"));
  // SIGALRM ends pgbench as its own time limit would.
  await n1.sh("godwit kill --signal ALRM bench");
  await waitIn(n1, "godwit logs bench | grep ^tps");
  const report = await n1.sh("godwit logs bench 2>&1");
  say(report);
  expect(report).toContain("number of failed transactions: 0 ");
  expect(report).not.toMatch(/error|aborted/);
  expect(await n1.sh(`godwit exec db -- psql -Atc '${SUMS}'`)).toBe(
    `t|${/actually processed: (\d+)/.exec(report)?.[1]}\n`,
  );
  expect(await n1.sh("firewall-cmd --state; godwit status 2>&1")).not.toContain("firewall");
}

test("PostgreSQL and a Java server near its memory limit are drained and return, without a failed request", async () => {
  await using stack = new AsyncDisposableStack();
  const { path } = stack.use(mkdtempDisposableSync(`${tmpdir()}/godwit-packages-`));
  execFileSync(`${REPOSITORY}/deploy/images/build.sh`, ["postgres", "java"]);
  buildDeb(`${path}/root`, VERSION, `${path}/godwit.deb`);
  compileAsInstalled(`${path}/root/opt/godwit/app`);
  const machine = { suite: "trixie", clock: "slow", memoryMegabytes: 4096 } as const;
  const { machines } = await bootMachines(
    ["n1", "n2"].map((name) => ({ ...machine, name })),
    stack,
    [
      `${path}/godwit.deb`,
      COMPILED,
      ...["postgres", "java"].map((name) => `${PREFIX}/images/${name}.tar`),
      `${REPOSITORY}/test/programs/workload/Server.java`,
    ],
  );
  try {
    await expectDrainAndReturn(...(machines as [VirtualMachine, VirtualMachine]));
  } catch (error) {
    say(await journalsOf(machines));
    throw error;
  }
});
