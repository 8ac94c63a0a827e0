/** Tests connections that must end: their clients get what was written for them, or learn at once that they will not. */

import { spawn } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { createInterface } from "node:readline";

import { afterAll, afterEach, beforeAll, describe, expect, test } from "vitest";

import { CLIENT, CLIENT_ADDRESS, ENTRY_ADDRESS } from "../../services/dev/plan.ts";
import { TestCluster, until } from "./cluster.ts";

const PROGRAM = ["python3", "-S", "-c", readFileSync(`${import.meta.dirname}/workload/endings.py`, "utf8")];
const [N1, N2, N3] = ["10.77.0.11", "10.77.0.12", "10.77.0.13"];
const ANSWER = "150000";

let cluster: TestCluster;
let clients = new DisposableStack();

beforeAll(async () => {
  cluster = await TestCluster.start(3, { leaseMs: 6_000, clientDistance: { rttMs: 100 } });
  await cluster.importImages("python");
});
afterEach(async () => {
  clients.dispose();
  clients = new DisposableStack();
  await cluster.reset();
});
afterAll(async () => {
  await cluster[Symbol.asyncDispose]();
});

async function serve(name: string, node: string, ...flags: string[]): Promise<string> {
  await cluster.must("run", "--node", node, ...flags, name, "python", "--", ...PROGRAM, "serve");
  await until(`${name} to listen`, async () => (await cluster.must("logs", name)).includes("ready"));
  return (await cluster.container(name)).address;
}

interface Client {
  /** Undefined while it waits. */
  readonly outcome: () => string | undefined;
}

/** Starts workload/endings.py on a machine, or in the network namespace of a container. */
async function start(place: string | { readonly pid: number }, ...args: string[]): Promise<Client> {
  const { netns } = cluster.dev.node(typeof place === "string" && place !== CLIENT ? place : "n1");
  const path =
    typeof place === "string" ? `/run/netns/${netns.replace(/n\d$/, place)}` : `/proc/${place.pid}/ns/net`;
  const child = spawn("nsenter", [`--net=${path}`, ...PROGRAM, ...args], {
    stdio: ["ignore", "pipe", "inherit"],
  });
  clients.defer(() => void child.kill());
  const lines: string[] = [];
  createInterface(child.stdout).on("line", (line) => lines.push(line));
  await until(`the client "${args.join(" ")}" to ask`, () => lines.length > 0);
  return { outcome: () => lines[1] };
}

/** Waits until the clients have these outcomes. */
const expectOutcomes = (all: Record<string, Client>, outcomes: object): Promise<void> =>
  expect
    .poll(() => Object.fromEntries(Object.entries(all).map(([name, one]) => [name, one.outcome()])), {
      timeout: 60_000,
    })
    .toEqual(outcomes);

const RESET = expect.stringMatching(/^\d+ reset$/) as string;

describe("a container that stops", () => {
  test("a cold move delivers closed answers, resets those that stall, and counts them", async () => {
    const address = await serve("web", "n1", "--publish", "8080:7000", "--stop-grace", "60s");
    const others = {
      published: await start(CLIENT, "ask", N3, "8080", ANSWER, "0"),
      entry: await start(CLIENT, "ask", ENTRY_ADDRESS, "8080", ANSWER, "0"),
      direct: await start("n2", "ask", address, "7000", ANSWER, "0"),
      idle: await start(CLIENT, "ask", N2, "8080", "wait"),
    };
    const slow = await start(CLIENT, "ask", N3, "8080", ANSWER, "20000");
    const moved = await cluster.json<object>("move", "web", "n2", "--mode", "cold");
    await expectOutcomes(
      { ...others, slow },
      {
        ...{ published: RESET, entry: RESET, direct: RESET },
        ...{ idle: "1 end", slow: `${ANSWER} end` },
      },
    );
    expect(moved).toMatchObject({ endedConnections: 4, resetConnections: 3 });
  });

  test("a removal by force resets a slow download", async () => {
    await serve("web", "n1", "--publish", "8080:7000");
    const slow = await start(CLIENT, "ask", N3, "8080", ANSWER, "4000");
    await cluster.must("rm", "-f", "web");
    await expectOutcomes({ slow }, { slow: RESET });
  });
});

describe("connections that are gone without a word", () => {
  test("a sleeper keeps its clients waiting, until its memory is given up", async () => {
    await serve("web", "n1", "--publish", "8080:7000");
    const idle = await start(CLIENT, "ask", N3, "8080", "wait");
    await cluster.must("sleep", "web");
    expect(idle.outcome()).toBeUndefined();
    await cluster.must("kill", "web");
    await expectOutcomes({ idle }, { idle: RESET });
  });

  test("a lost host's clients are reset when the log gives their container up, and not before", async () => {
    await cluster.must("network", "create", "back", "--range", "10.1.0.0/24", "--range6", "fd00:1::/64");
    const networks = ["--network", "back", "--network", "default"];
    await serve("stays", "n3", "--publish", "8081:7000");
    const removed = await serve("removed", "n3", "--publish", "8082:7000", ...networks);
    const web = await serve("web", "n2", "--publish", "8080:7000", "--failover", "auto");
    const file = `${cluster.dev.dataDir}/service.json`;
    const container = { image: "python", command: [...PROGRAM, "serve"] };
    writeFileSync(file, JSON.stringify({ name: "replicas", update: { monitor: "0s" }, container }));
    for (const node of ["n1", "n2"]) await cluster.must("node", "cordon", node);
    await cluster.must("apply", file);
    for (const node of ["n1", "n2"]) await cluster.must("node", "uncordon", node);
    await until("the replica to listen", async () =>
      (await cluster.must("service", "logs", "replicas")).includes("ready"),
    );
    const [{ address: service = "" } = {}] = await cluster.json<{ address?: string }[]>("service", "ls");
    await serve("client", "n2", ...networks);
    const [pid = 0] = cluster.processesOn("n2", (await cluster.container("client")).id);

    // The container's outbound connection keeps going through the host on which it began.
    const called = await start(CLIENT, "listen", "9000");
    const caller = await start("n1", "ask", web, "7000", `call ${CLIENT_ADDRESS} 9000`);
    const waitingFor = async (address: string, port: string): Promise<Record<string, Client>> => ({
      published: await start(CLIENT, "ask", N2, port, "wait"),
      entry: await start(CLIENT, "ask", ENTRY_ADDRESS, port, "wait"),
      host: await start("n1", "ask", address, "7000", "wait"),
      hostByPort: await start("n1", "ask", N1, port, "wait"),
      container: await start({ pid }, "ask", address, "7000", "wait"),
      containerByPort: await start({ pid }, "ask", N2, port, "wait"),
    });
    const ofReplaced = {
      ...{ ...(await waitingFor(web, "8080")), called, caller },
      hostByService: await start("n1", "ask", service, "7000", "wait"),
      containerByService: await start({ pid }, "ask", service, "7000", "wait"),
    };
    const ofRemoved = {
      ...(await waitingFor(removed, "8082")),
      private: await start({ pid }, "ask", "10.1.0.1", "7000", "wait"),
      private6: await start({ pid }, "ask", "fd00:1::1", "7000", "wait"),
    };
    const kept = await start(CLIENT, "ask", N2, "8081", "wait");
    const hasEnded = (all: Record<string, Client>) =>
      Object.values(all).some((one) => one.outcome() !== undefined);
    const allReset = (all: Record<string, Client>) =>
      Object.fromEntries(Object.keys(all).map((name) => [name, RESET]));
    await cluster.must("move", "web", "n3");
    expect(hasEnded(ofReplaced)).toBe(false);

    await cluster.dev.setSilent("n3", true);
    try {
      await expectOutcomes(ofReplaced, allReset(ofReplaced));
      expect(hasEnded({ ...ofRemoved, kept })).toBe(false);
      // No successor answers for this one.
      await cluster.must("rm", "-f", "removed");
      await expectOutcomes(ofRemoved, allReset(ofRemoved));
    } finally {
      await cluster.dev.setSilent("n3", false);
    }
    await until("n3 to be back", async () => (await cluster.container("stays")).state === "running");
    await cluster.must("stop", "stays");
    await expectOutcomes({ kept }, { kept: "1 end" });
  });
});

test("a drain waits for a half-closed connection through its node, and counts what its cold moves end", async () => {
  await serve("web", "n1", "--publish", "8080:7000");
  await serve("cold", "n2", "--publish", "8081:7000", "--migration", "cold");
  await start(CLIENT, "ask", N2, "8080", "half");
  await start(CLIENT, "ask", N3, "8081", "wait");
  const plan = async () => (await cluster.cli(["node", "drain", "n2", "--dry-run"])).stderr;
  await until("the connection to be counted", async () =>
    (await plan()).includes("1 connection goes through n2"),
  );
  expect(await cluster.json("node", "drain", "n2", "--wait-connections", "1s")).toMatchObject({
    moved: [{ container: "cold", endedConnections: 1, resetConnections: 0 }],
    notices: [expect.stringContaining("1 connection goes through n2")],
  });
});
