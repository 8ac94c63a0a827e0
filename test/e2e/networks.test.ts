import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";

import { longTest } from "../ci/test-if.ts";
import { TestCluster, until } from "./cluster.ts";
import { Outside, PEER, peerIn, runPeer } from "./peers.ts";

const [N1, N2, N3] = ["10.77.0.11", "10.77.0.12", "10.77.0.13"];
const NODES_OWN = /^\S+ 10\.95\.224\.\d+$/;

let cluster: TestCluster;
let outside: Outside;
/** A program of the host n3. */
let onHost: Outside;

beforeAll(async () => {
  cluster = await TestCluster.start(3);
  await cluster.importImages("python");
  const { netns } = cluster.dev.node("n3");
  [outside, onHost] = await Promise.all([Outside.start(cluster), Outside.in(netns)]);
  // The hosts' name server is in the control namespace.
  await (await Outside.in(netns.replace(/n3$/, "ctl"))).ask("name-server");
});
afterEach(async () => {
  const services = await cluster.json<{ name: string }[]>("service", "ls");
  for (const { name } of services) await cluster.must("service", "rm", name);
  const names = (await cluster.json<{ name: string }[]>("ps")).map(({ name }) => name);
  if (names.length > 0) await cluster.must("rm", "-f", ...names);
  for (const { name } of await cluster.json<{ name: string }[]>("network", "ls"))
    await cluster.must("network", "rm", name);
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

const addressOf = async (name: string): Promise<string> => (await cluster.container(name)).address;
const eventually = (look: () => Promise<string>) => expect.poll(look, { timeout: 60_000 });

describe("the way out", () => {
  test("open connections keep their host through two moves, and new ones leave by the present host", async () => {
    // The kernel allows less in the network namespace of a system container than in others.
    await cluster.must(
      "run",
      "--node",
      "n1",
      "--system",
      "--stop-grace",
      "1s",
      "app",
      "python",
      "--",
      ...PEER,
    );
    const app = await peerIn(cluster, "app");
    expect(await app.open("first", Outside.ADDRESS)).toBe(`outside ${N1}`);
    expect(await app.open("datagrams", Outside.ADDRESS, 7000, "udp")).toBe(`outside ${N1}`);
    await cluster.must("move", "app", "n2");
    expect(await app.again("first")).toBe(`outside ${N1}`);
    expect(await app.open("second", Outside.ADDRESS)).toBe(`outside ${N2}`);
    await cluster.must("move", "app", "n3");
    expect(await app.again("first")).toBe(`outside ${N1}`);
    expect(await app.again("datagrams")).toBe(`outside ${N1}`);
    expect(await app.again("second")).toBe(`outside ${N2}`);
    expect(await app.call(Outside.ADDRESS)).toBe(`outside ${N3}`);
    expect(await app.ask("resolve www.example.org")).toBe("203.0.113.7");
  });

  test("is closed by a container's setting and by its project's, also for names", async () => {
    const app = await runPeer(
      cluster,
      "app",
      "n1",
      "--no-outbound",
      "--project",
      "sealed",
      "--publish",
      "8000:7000",
    );
    expect(await app.knock(Outside.ADDRESS)).toBe("no");
    expect(await app.ask("resolve www.example.org")).toBe("no");
    expect(await outside.call(N2, 8000)).toBe(`app ${Outside.ADDRESS}`);
    await cluster.must("update", "app", "--outbound");
    await eventually(() => app.knock(Outside.ADDRESS)).toBe(`outside ${N1}`);
    await cluster.must("project", "set", "sealed", "--no-outbound");
    await eventually(() => app.knock(Outside.ADDRESS)).toBe("no");
  });

  test("does not lead to programs of the hosts, unless they are allowed", async () => {
    const [here, away] = await Promise.all([runPeer(cluster, "here", "n3"), runPeer(cluster, "away", "n1")]);
    const nodeAddress = (await onHost.call(await addressOf("away"))).split(" ")[1] ?? "";
    for (const peer of [here, away])
      for (const host of [N3, nodeAddress]) {
        expect(await peer.knock(host)).toBe("no");
        expect(await peer.knock(host, 7000, "udp")).toBe("no");
      }
    expect(await away.knock("10.77.0.1")).toBe("no");
    await cluster.must("update", "away", "--allow", "to=hosts,port=7000");
    await eventually(() => away.knock(N3)).toBe(`outside ${N1}`);
    await eventually(() => away.knock(nodeAddress)).toBe(`outside ${await addressOf("away")}`);
    expect(await here.knock(N3)).toBe("no");
  });
});

describe("published ports", () => {
  test("answer on every node with the client's address, also when the server speaks first after a move", async () => {
    const ports = ["8000:7000", "6000-8000/udp", `${N2}:9000-9009:6995-7004`].flatMap((port) => [
      "--publish",
      port,
    ]);
    const web = await runPeer(cluster, "web", "n1", ...ports);
    const seen = `web ${Outside.ADDRESS}`;
    for (const node of [N1, N2, N3]) expect(await outside.open(node, node, 8000)).toBe(seen);
    expect(await outside.open("datagrams", N2, 7000, "udp")).toBe(seen);
    expect(await outside.call(N2, 9005)).toBe(seen);
    expect(await outside.knock(N1, 9005)).toBe("no");
    expect(await onHost.call(N3, 8000)).toBe(`web ${N3}`);
    const stranger = await runPeer(cluster, "stranger", "n2", "--project", "other");
    expect(await web.call(N1, 8000)).toMatch(NODES_OWN);
    expect(await stranger.open("web", N2, 8000)).toMatch(NODES_OWN);
    expect(await stranger.call(N2, 7000, "udp")).toMatch(NODES_OWN);
    // The program of n3 keeps its own port.
    expect(await outside.call(N3, 7000, "udp")).toBe(`outside ${Outside.ADDRESS}`);

    await cluster.must("move", "web", "n2");
    await web.ask("push");
    for (const node of [N1, N2, N3]) expect(await outside.ask(`read ${node}`)).toBe("pushed");
    expect(await stranger.ask("read web")).toBe("pushed");
    expect(await outside.again("datagrams")).toBe(seen);
    for (const node of [N1, N2, N3]) await outside.ask(`close ${node}`);
  });

  test("a drain names the connections through its node, and waits for them", async () => {
    await runPeer(cluster, "web", "n2", "--publish", "8000:7000");
    await outside.open("kept", N1, 8000);
    const notice = `1 connection goes through n1, and would end if it were switched off: ${Outside.ADDRESS} to port 8000 (web)`;
    await eventually(async () => (await cluster.cli(["node", "drain", "n1", "--dry-run"])).stderr).toContain(
      notice,
    );
    try {
      const impatient = await cluster.json<object>("node", "drain", "n1", "--wait-connections", "1s");
      expect(impatient).toMatchObject({ state: "drained", notices: [notice] });
      const patient = cluster.json<object>("node", "drain", "n1", "--wait-connections", "5m");
      await until("the drain to begin", async () => (await cluster.must("node", "ls")).includes("draining"));
      expect(await outside.again("kept")).toBe(`web ${Outside.ADDRESS}`);
      await outside.ask("close kept");
      expect(await patient).toMatchObject({ state: "drained", notices: [] });
    } finally {
      await cluster.must("node", "uncordon", "n1");
    }
  });
});

describe("projects", () => {
  test("are closed to each other, on one host as well, except for what is allowed", async () => {
    const [db, web, stranger] = await Promise.all([
      runPeer(cluster, "db", "n1", "--project", "data", "--allow", "from=project:shop,port=7000"),
      runPeer(cluster, "web", "n2", "--project", "shop"),
      runPeer(cluster, "stranger", "n1"),
    ]);
    const [dbAddress = "", webAddress = ""] = await Promise.all(["db", "web"].map(addressOf));
    expect(await web.open("db", "db.data")).toBe(`db ${webAddress}`);
    expect(await db.ask(`reverse ${webAddress}`)).toBe("web.shop");
    expect(await stranger.ask("resolve db")).toBe("no");
    for (const node of ["", "n3"]) {
      if (node !== "") await cluster.must("move", "db", node);
      expect(await web.again("db")).toBe(`db ${webAddress}`);
      expect(await web.knock(dbAddress, 7000, "udp")).toBe("no");
      expect(await stranger.knock(dbAddress)).toBe("no");
      expect(await db.knock(webAddress)).toBe("no");
    }
    expect(await db.ask("heard")).toBe("");

    await cluster.must(
      "update",
      "db",
      "--allow",
      "from=container:stranger,port=7000/udp",
      "--disallow",
      "from=project:shop,port=7000",
    );
    await eventually(() => stranger.knock("db", 7000, "udp")).toBe(`db ${await addressOf("stranger")}`);
    expect(await web.knock(dbAddress)).toBe("no");
  });

  test("a container cannot send with another address, or reach a neighbour by way of its host", async () => {
    const [liar, friend, other] = await Promise.all([
      runPeer(cluster, "liar", "n1", "--cap-add", "NET_ADMIN", "--cap-add", "NET_RAW"),
      runPeer(cluster, "friend", "n1"),
      runPeer(cluster, "other", "n1", "--project", "other"),
    ]);
    const [own = "", friends = "", others = ""] = await Promise.all(
      ["liar", "friend", "other"].map(addressOf),
    );
    await cluster.sh(
      "liar",
      `ip addr add 10.80.9.9/32 dev eth0; ip route add ${others} via $(ip route | awk '/default/ {print $3}')`,
    );
    expect(await liar.call(friends, 7000, "udp")).toBe(`friend ${own}`);
    await liar.knock(friends, 7000, "udp", "10.80.9.9");
    await liar.knock(others, 7000, "udp");
    expect([await friend.ask("heard"), await other.ask("heard")]).toEqual([own, ""]);
    await cluster.sh("liar", "ip link set eth0 address 02:57:0a:5f:e0:77");
    expect(await liar.knock(friends)).toBe("no");
  });
});

test("private networks may have the same addresses, do not see each other, and move with IPv4 and IPv6", async () => {
  for (const name of ["red", "blue"])
    await cluster.must("network", "create", name, "--range", "10.1.0.0/24", "--range6", "fd00:1::/64");
  await cluster.must("network", "create", "green");
  const [red, reds, blue, blues, both] = await Promise.all([
    runPeer(cluster, "red-1", "n1", "--network", "red:10.1.0.5"),
    runPeer(cluster, "red-2", "n2", "--network", "red:10.1.0.6", "--network", "green"),
    runPeer(cluster, "blue-1", "n1", "--network", "blue:10.1.0.5"),
    runPeer(cluster, "blue-2", "n2", "--network", "blue:10.1.0.6"),
    runPeer(cluster, "both", "n3", "--network", "green", "--network", "default"),
  ]);
  expect(await red.ask("resolve red-2")).toBe("10.1.0.6 fd00:1::6");
  expect(await red.ask("reverse fd00:1::6")).toBe("red-2.default");
  expect(await red.ask("resolve blue-2")).toBe("no");
  expect(await red.open("4", "10.1.0.6")).toBe("red-2 10.1.0.5");
  expect(await red.open("6", "fd00:1::6")).toBe("red-2 fd00:1::5");
  expect(await blue.call("10.1.0.6")).toBe("blue-2 10.1.0.5");
  expect(await blues.call("fd00:1::5")).toBe("blue-1 fd00:1::6");
  expect(await blue.knock(await addressOf("red-1"))).toBe("no");
  expect(await both.knock(await addressOf("red-1"))).toBe("no");
  expect(await both.call("red-2")).toMatch(/^red-2 10\.78\.0\.\d$/);

  await cluster.must("move", "red-2", "n3");
  await cluster.must("move", "red-1", "n2");
  expect([await red.again("4"), await red.again("6")]).toEqual(["red-2 10.1.0.5", "red-2 fd00:1::5"]);
  expect(await reds.ask("shout")).toBe("red-1 red-2");
  const refused = await cluster.cli(["network", "rm", "red"]);
  expect(refused).toMatchObject({ code: 3, stderr: expect.stringContaining("in use by red-1") });
});

test("a service's address spreads connections, which outlast moves of both ends and new replicas", async () => {
  const file = (replicas: number): string =>
    JSON.stringify({
      name: "api",
      replicas,
      update: { monitor: "0s" },
      container: { image: "python", init: true, command: PEER },
    });
  expect(await cluster.cli(["apply", "-"], file(2))).toMatchObject({ code: 0 });
  const client = await runPeer(cluster, "client", "n1");
  const service = await cluster.json<{ address: string; containers: { name: string; node: string }[] }>(
    "service",
    "inspect",
    "api",
  );
  for (const { name } of service.containers) await peerIn(cluster, name);
  expect(await client.ask("resolve api.default")).toBe(service.address);

  const kept = new Map<string, string>();
  for (let key = 0; new Set(kept.values()).size < 2 && key < 40; key += 1)
    kept.set(`${key}`, await client.open(`${key}`, "api"));
  const from = await addressOf("client");
  expect(new Set(kept.values())).toEqual(new Set(service.containers.map(({ name }) => `${name} ${from}`)));
  expect(await client.call("api", 7000, "udp")).toMatch(/^api-/);
  expect(await onHost.call(service.address)).toMatch(/^api-/);

  const [{ name, node } = { name: "", node: "" }] = service.containers;
  expect(await (await peerIn(cluster, name)).call("api")).toMatch(new RegExp(`^${name} `));
  await cluster.must("move", name, node === "n3" ? "n2" : "n3");
  await cluster.must("move", "client", "n2");
  expect(await cluster.cli(["apply", "-"], file(3))).toMatchObject({ code: 0 });
  for (const [key, answer] of kept) expect(await client.again(key)).toBe(answer);
});

test("names and rules come back after a restart of the agent, and after a flush of the host's firewall", async () => {
  const [app] = await Promise.all([
    runPeer(cluster, "app", "n1"),
    runPeer(cluster, "other", "n1", "--project", "other"),
  ]);
  await app.open("kept", Outside.ADDRESS);
  process.kill(await cluster.dev.node("n1").agentPid(), "SIGKILL");
  await eventually(() => app.ask("resolve app.default").catch(() => "")).toBe(await addressOf("app"));
  expect(await app.again("kept")).toBe(`outside ${N1}`);
  await cluster.dev.run("n1", ["nft", "flush", "ruleset"]);
  await eventually(() => app.knock(Outside.ADDRESS)).toBe(`outside ${N1}`);
  expect(await app.knock(await addressOf("other"))).toBe("no");
});

longTest("a download from outside goes on through two moves", async () => {
  const app = await runPeer(cluster, "app", "n1");
  await app.ask(`download ${Outside.ADDRESS} 1000000 0.02`);
  for (const node of ["n2", "n3", undefined]) {
    // This is more than the sockets' buffers hold.
    await app.downloaded(Number(await app.ask("downloaded")) + 50);
    if (node !== undefined) await cluster.must("move", "app", node);
  }
  expect(await cluster.container("app")).toMatchObject({ node: "n3", restarts: 0 });
});
