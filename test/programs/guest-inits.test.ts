/** Boots, moves, reboots and shuts down a Debian 12 server with each init (`npm run test:long -- programs guest`). */

import { afterAll, beforeAll, expect, onTestFinished, test } from "vitest";

import { TestCluster, until } from "../e2e/cluster.ts";

let cluster: TestCluster;
beforeAll(async () => {
  cluster = await TestCluster.start(2, { lxcfs: true });
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

/** Starts a server, and returns a function that waits until it has booted and runs a script in it. */
async function boot(
  name: string,
  init: string,
  ...flags: string[]
): Promise<(script: string) => Promise<string>> {
  await cluster.importImages(`init-${init}`);
  await cluster.must("run", "--node", "n1", "--memory", "256m", "--system", ...flags, name, `init-${init}`);
  onTestFinished(async () => void (await cluster.must("rm", "-f", name)));
  return async (script) => {
    await until(`${name} to boot`, () => cluster.sh(name, "redis-cli ping && pidof cron || ! sleep 1"));
    return await cluster.sh(name, script);
  };
}

test.each(["systemd", "sysvinit", "openrc", "runit"])("%s", async (init) => {
  const sh = await boot(init, init);
  await sh("redis-cli set word kept; su nobody -s /bin/sh -c 'ping -c 1 $(hostname)'");
  await sh("setsid -f top -b -d 1 </dev/null >/dev/null 2>&1");
  // Most of runit's other services are gettys, which remove themselves soon after the boot.
  const supervisor = "pgrep -f '^runsv default-syslog'";
  if (init === "runit") await until("runit's services", () => sh(supervisor));
  const look = `free -m | awk '/Mem/ {print $2}'; pidof cron redis-server top; echo $(${supervisor})`;
  const before = await sh(look);
  expect(before).toMatch(/^256\n\d+ \d+ \d+\n\d*\n$/);
  for (const to of ["n2", "n1"]) {
    await cluster.must("move", init, to);
    // runsvdir looks at its services every five seconds.
    expect(await sh(`sleep 6; ${look}`)).toBe(before);
  }
  // Redis saves its data this early only if it is shut down in order.
  await cluster.must("stop", init);
  expect(await cluster.info(init)).not.toMatchObject({ exitCode: 137 });
  await cluster.must("start", init);
  expect(await sh("redis-cli get word")).toBe("kept\n");
  const { restarts } = await cluster.container(init);
  await cluster.cli(["exec", init, "--", "reboot"]);
  await until("the reboot", async () => (await cluster.container(init)).restarts > restarts);
  expect(await sh("redis-cli get word")).toBe("kept\n");
});

test("with SYS_ADMIN, systemd's units have namespaces of their own", async () => {
  const sh = await boot("strict", "systemd", "--cap-add", "SYS_ADMIN");
  const unit =
    "systemd-run -qP --wait -p PrivateTmp=yes -p ProtectSystem=strict sh -c 'ls /tmp; touch /file 2>&1; true'";
  expect(await sh(`touch /tmp/outside; ${unit}`)).toMatch(/^touch: .*Read-only file system\n$/);
  await sh("redis-cli set word kept");
  await cluster.must("move", "strict", "n2");
  expect(await sh("redis-cli get word")).toBe("kept\n");
});
