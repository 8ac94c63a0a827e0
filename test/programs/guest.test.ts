/** Moves a whole Debian server with systemd while its services are in use (`npm run test:long -- programs guest`). */

import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";

import { type MoveRow, TestCluster, until } from "../e2e/cluster.ts";
import { bootServer, startClients } from "./debian-server.ts";

const MOVES = 10;
const SERVICES = ["ssh", "mariadb", "php", "mail"];
/** A unit gets another invocation id each time it starts. */
const UNITS =
  "systemctl show -p Id,InvocationID,MainPID,SubState cron dbus install mariadb nginx 'php*-fpm.service' postfix ssh systemd-journald systemd-logind user@1000";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start(2);
  await cluster.importImages("guest");
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

const server = (script: string): Promise<string> => cluster.sh("server", script);
const clients = (script: string): Promise<string> => cluster.sh("clients", script);

async function untilAllAnswer(): Promise<void> {
  const counts = async (): Promise<number[]> =>
    (await clients(`for name in ${SERVICES.join(" ")}; do wc -l </answered/$name; done`))
      .trim()
      .split("\n")
      .map(Number);
  const before = await until("the clients to start", counts);
  await until("an answer of each service", async () =>
    (await counts()).every((count, at) => count > (before[at] ?? 0)),
  ).catch(async (cause: unknown) => {
    throw new Error(await clients("wc -l /answered/*; cat /errors"), { cause });
  });
}

/** Lists the mounts of three units, without the covers of files in /proc, which each host provides. */
const MOUNTS = `for pid in $(systemctl show -P MainPID mariadb postfix systemd-logind); do
  cut -d ' ' -f 4-6 /proc/$pid/mountinfo | grep -v '^/null /proc' | sort; done`;

test.each([
  ["plain", []],
  ["sandboxed", ["--cap-add", "SYS_ADMIN"]],
])(
  `a Debian server with %s units moves ${MOVES} times: none restarts, and no client loses anything`,
  async (kind, flags) => {
    onTestFinished(async () => void (await cluster.cli(["rm", "-f", "server", "clients"])));
    await bootServer(cluster, "server", flags);
    await startClients(cluster, "server", "n2");
    await untilAllAnswer();
    const units = await server(UNITS);
    expect(units.match(/SubState=running/g)).toHaveLength(11);
    const mounts = await server(MOUNTS);
    expect(mounts.includes("/systemd-private-")).toBe(kind === "sandboxed");
    await server("journalctl --cursor-file /cursor -n 1");

    const blackouts: number[] = [];
    for (let move = 1; move <= MOVES; move += 1) {
      const { blackoutMs } = await cluster.json<MoveRow>("move", "server", `n${(move % 2) + 1}`);
      blackouts.push(Math.round(blackoutMs));
      await untilAllAnswer();
      expect(await server(`systemctl is-system-running; ${UNITS}`)).toBe(`running\n${units}`);
    }
    expect(await server(MOUNTS)).toBe(mounts);
    process.stdout.write(`blackouts of the server, in ms: ${blackouts.join(", ")}\n`);

    // Without its trigger for memory pressure, a manager would spin instead of sleeping.
    await until(
      "systemd's managers to sleep",
      async () => (await server("ps -C systemd -o s=")) === "S\nS\n",
    );
    await Promise.all([clients("touch /finish"), server("touch /finish; rm -f ~alice/cron.log")]);
    await until("the clients to end", () => clients("ls /done"));
    expect(await clients("diff -r /sent /answered; cat /errors")).toBe("");
    const mails = await clients("wc -l </sent/mail");
    await until(
      "all mail to be delivered",
      async () => (await server("grep -c ^Subject: /var/mail/alice")) === mails,
    );
    await until("the package to be installed", () => server("dpkg -s slow | grep 'ok installed'"));
    await until("cron to run alice's job", () => server("sleep 2; ls ~alice/cron.log"));
    expect(await server("su alice -c 'sudo id -u'")).toBe("0\n");
    // systemd warns here if it no longer recognizes the journal's process.
    await server("systemctl restart cron; journalctl --sync");
    expect(await server("journalctl --cursor-file /cursor --quiet -p warning _PID=1")).toBe("");
  },
  1_800_000,
);
