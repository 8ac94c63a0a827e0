/** Tries the networks on the kernels of Debian, with busybox alone: Python takes a minute to start here. */

import { expect } from "vitest";

import { until } from "../e2e/cluster.ts";
import type { VmCluster } from "./cluster.ts";
import type { VirtualMachine } from "./machine.ts";

const PATIENCE_MS = 600_000;
const POLLING = { timeout: 300_000, interval: 3_000 };
const OUTSIDE = "10.9.0.250";
const ENTRY = "10.9.0.100";
const ECHO = "nc -ll -p 7000 -e cat";
/** Sends a line each second over one connection, and keeps the answers in a file. It never connects again. */
const talk = (to: string, file: string): string =>
  `(while echo x; do sleep 1; done | busybox nc ${to} >${file}) >/dev/null 2>&1 &`;

/** Puts a machine on the link between the hosts. It sits on n2's interface, so it reaches only n1. */
async function startOutside(n2: VirtualMachine): Promise<void> {
  await n2.sh(`set -e; ip netns add outside; link=$(ip -o -4 address show to ${n2.address} | cut -d' ' -f2)
    ip link add link $link name far netns outside type macvlan mode bridge
    ip -n outside address add ${OUTSIDE}/24 dev far; ip -n outside address add fd09::250/64 dev far nodad
    ip -n outside link set far up
    systemd-run --quiet --unit outside ip netns exec outside busybox ${ECHO}`);
}

export async function expectNetworks(cluster: VmCluster): Promise<void> {
  // An emulated machine is often too busy to answer within the time that a command waits.
  const godwit = (words: readonly string[], input?: string): Promise<boolean> =>
    until(
      `godwit ${words.join(" ")}`,
      async () => {
        const { code, stderr } = await cluster.cli(words, input);
        if (code !== 0 && !/already/.test(stderr)) throw new Error(stderr);
        return true;
      },
      PATIENCE_MS,
    );
  const moveApp = (node: string): Promise<boolean> =>
    until(
      `app to be on ${node}`,
      async () => {
        const { stderr } = await cluster.cli(["move", "app", node]);
        expect(await cluster.container("app"), stderr).toMatchObject({ node, state: "running" });
        return true;
      },
      PATIENCE_MS,
    );
  const [n1, n2] = [cluster.machine("n1"), cluster.machine("n2")];
  await startOutside(n2);
  const external = (await n1.sh(`ip -o -4 address show to ${n1.address} | cut -d' ' -f2`)).trim();
  await godwit([
    "network",
    "create",
    "lan",
    "--external",
    external,
    "--range",
    "10.9.0.100-10.9.0.199",
    "--range6",
    "fd09::/64",
  ]);
  await n1.sh(`ip address add fd09::1/64 dev ${external} nodad`);
  await godwit(["network", "create", "back", "--range", "10.1.0.0/24", "--range6", "fd00:1::/64"]);
  await godwit(["network", "set", "--entry", `lan:${ENTRY}`]);
  const template = { image: "redis", init: true, command: ["busybox", ...ECHO.split(" ")] };
  const service = JSON.stringify({ name: "echo", replicas: 1, container: template });
  await godwit(["apply", "-"], service);
  const run = (name: string, script: string, ...flags: string[]): Promise<boolean> =>
    godwit(["run", "--node", "n1", "--init", ...flags, name, "redis", "--", "sh", "-c", script]);
  await run("server", `exec busybox ${ECHO}`, "--network", "back:10.1.0.5", "--address", "lan:10.9.0.160");
  const { address } = await cluster.json<{ address: string }>("service", "inspect", "echo");
  const ways = { out: OUTSIDE, service: address, ipv4: "10.1.0.5", ipv6: "fd00:1::5" };
  const talks = Object.entries(ways).map(([name, to]) => talk(`${to} 7000`, `/${name}`));
  await run(
    "app",
    `${talks.join(" ")} exec busybox ${ECHO}`,
    "--network",
    "back",
    "--network",
    "default",
    "--publish",
    "8000:7000",
  );
  const inwards = {
    port: `${n1.address} 8000`,
    entry: `${ENTRY} 8000`,
    lan: "10.9.0.160 7000",
    lan6: "fd09::a09:a0 7000",
  };
  for (const [name, to] of Object.entries(inwards))
    await n2.sh(`ip netns exec outside sh -c '${talk(to, `/tmp/${name}`)}' </dev/null >/dev/null 2>&1`);

  const files = (names: object, folder: string): string =>
    Object.keys(names)
      .map((name) => `${folder}/${name}`)
      .join(" ");
  const inApp = (script: string): Promise<string> =>
    until("a command in app", async () => ({ said: await cluster.sh("app", script) }), PATIENCE_MS).then(
      ({ said }) => said,
    );
  const counts = async (): Promise<string[]> =>
    `${await inApp(`grep -c x ${files(ways, "")}; true`)}${await n2.sh(`grep -c x ${files(inwards, "/tmp")}; true`)}`
      .trim()
      .split("\n");
  async function expectAllToGoOn(): Promise<void> {
    const before = await counts();
    expect(before).toHaveLength(8);
    const stuck = async (): Promise<string[]> => (await counts()).filter((line) => before.includes(line));
    await expect.poll(stuck, POLLING).toEqual([]);
  }
  await expectAllToGoOn();
  expect(await inApp("busybox nslookup server")).toContain("fd00:1::5");
  expect(await inApp(`busybox nc -w 5 ${n1.address} 22 </dev/null; true`)).not.toContain("SSH");
  await moveApp("n2");
  await expectAllToGoOn();

  await godwit(["network", "set", "--encryption", "on"]);
  const handshake = (): Promise<string> => n2.sh("wg show gwwg0 latest-handshakes 2>&1; true");
  await expect.poll(handshake, POLLING).toMatch(/\t[1-9]/);
  expect(await n2.sh("ip -details link show gwwg0")).toContain("wireguard");
  await expectAllToGoOn();
  // Packets of full size no longer fit between these hosts, and the kernel has to tell containers and clients so.
  const bulk = "head -c 200000 /dev/zero | busybox nc -w 60 $to | head -c 100000 | wc -c";
  expect(await inApp(`for to in "10.1.0.5 7000" "fd00:1::5 7000"; do ${bulk}; done`)).toBe(
    "100000\n".repeat(2),
  );
  for (const to of [inwards.port, inwards.entry, inwards.lan, inwards.lan6])
    expect(await n2.sh(`to="${to}" ip netns exec outside timeout 120 sh -c '${bulk}'`), to).toBe("100000\n");
  await moveApp("n1");
  await expectAllToGoOn();
  await godwit(["network", "set", "--encryption", "off"]);
}
