import { mkdtempDisposableSync } from "node:fs";
import { tmpdir } from "node:os";
import { setTimeout as delay } from "node:timers/promises";

import { pino } from "pino";
import { afterEach, beforeEach, describe, expect, test } from "vitest";

import { OwnerlessConnection, OwnerlessStage } from "../../../proto/gen/godwit/v1/connection.ts";
import { TcpState } from "../../../shared/linux/kernel-constants.ts";
import { mustRun } from "../../../shared/programs/command.ts";
import { isUnfinished, type TcpSocket } from "../../model/tcp-socket.ts";
import { takeDescriptor } from "../../native/descriptors.ts";
import { InetSocket } from "../../native/inet-socket.ts";
import { SocketQueues } from "../../native/socket-queues.ts";
import { type KernelTcp, kernelTcp } from "../../native/kernel-tcp.ts";
import { CLOSING_RULES, MUTED, releaseClosings } from "../../runtime/network/closings.ts";
import { runNft } from "../../runtime/network/packet-filter.ts";
import { ADDRESS, MAC, TestWire } from "../../runtime/network/testing/wire.ts";
import { CarriedConnections } from "./carried.ts";
import { addCarried } from "./carried-file.ts";
import { socketProgram } from "./testing/socket-program.ts";
import { CAN_RESTORE_ARRIVING } from "./arriving.ts";
import { testIf } from "../../../test/ci/test-if.ts";

const ADDRESS6 = "fd00::9";
const NONE = { connectingSockets: [], failedSockets: [] };
const logger = pino({ level: "silent" });
const arrivingTest = testIf(CAN_RESTORE_ARRIVING, "it needs Linux 6.10");

let wire: TestWire;
beforeEach(async () => {
  wire = await TestWire.make();
  await wire.ip(wire.host, ["link set inner master br0"]);
  await wire.ip(wire.far, [
    "addr add fd00::1/64 dev br0 nodad",
    `neigh add ${ADDRESS6} lladdr ${MAC} dev br0`,
  ]);
  for (const namespace of [wire.inside, wire.away])
    await wire.ip(namespace, [
      `addr add ${ADDRESS6}/64 dev eth0 nodad`,
      ...["10.80.0.1", "fd00::1"].map((peer) => `neigh add ${peer} lladdr 02:57:0a:50:00:01 dev eth0`),
    ]);
});
afterEach(async () => {
  await wire[Symbol.asyncDispose]();
});

function kernel(): KernelTcp {
  const found = kernelTcp();
  if (found instanceof Error) throw found;
  return found;
}

/** Drops packets at the client until the returned function is called. */
async function losing(rules: {
  readonly input?: string;
  readonly output?: string;
}): Promise<() => Promise<void>> {
  const chains = Object.entries(rules).map(
    ([hook, match]) => `chain ${hook}_loss { type filter hook ${hook} priority 0; ${match} drop; }\n`,
  );
  await runNft(`table inet loss {\n${chains.join("")}}\n`, wire.path(wire.far));
  return () => runNft("delete table inet loss\n", wire.path(wire.far));
}

/** Carries the ownerless connections to the other namespace, and returns their stages. */
async function move(
  how: "released" | "recovered" | "late" = "released",
  listeners: InetSocket[] = [],
): Promise<OwnerlessStage[]> {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-connections-`);
  const namespacePath = wire.path(wire.away);
  await wire.ip(wire.host, ["link set inner nomaster"]);
  const all = kernel().ownerless(kernel().list(wire.path(wire.inside)));
  addCarried(folder.path, { connections: all });
  await runNft(CLOSING_RULES, namespacePath);
  await wire.ip(wire.away, [`link set eth0 group ${MUTED}`]);
  using connections = new CarriedConnections(folder.path, namespacePath, logger);
  connections.restore(NONE, [], true, () => listeners);
  await connections.ready;
  // A slow switch lasts until the kernel repeats the answers to handshakes.
  if (how === "late") await delay(1_300);
  await wire.ip(wire.away, ["link set eth0 group default"]);
  if (how === "recovered") connections[Symbol.dispose]();
  await wire.ip(wire.far, ["link set inner master br0"]);
  await mustRun("ip", [
    "netns",
    "exec",
    wire.far,
    "bridge",
    "fdb",
    "replace",
    MAC,
    "dev",
    "inner",
    "master",
    "static",
  ]);
  if (how === "recovered") connections.recover();
  releaseClosings({ namespace: wire.away, namespacePath, hostInterface: "" });
  connections.release();
  return all.map(({ stage }) => stage);
}

describe.each([ADDRESS, ADDRESS6])("at %s", (address) => {
  test.each(["released", "recovered"] as const)(
    "closed connections deliver all their bytes once %s",
    async (how) => {
      const [server, client] = [socketProgram(wire.inside), socketProgram(wire.far)];
      const sizes = [0, 1, 1_447, 30_001, 700_001];
      const all = sizes.flatMap((size) =>
        ["write", "send_file"].flatMap((verb) =>
          ["slow", "cut off", "half closed"].map((kind) => ({
            size,
            verb: size === 0 ? "write" : verb,
            kind,
          })),
        ),
      );
      await server("listen(5000)");
      for (const [at, { kind }] of all.entries()) {
        const port = (kind === "slow" ? 7_000 : 8_000) + at;
        await client(`connect(${at}, "${address}", 5000, ${port}, ${kind === "slow" ? 4096 : 0})`);
        if (kind === "half closed") await client(`end(${at})`);
        await server(`accept(${at}, 5000)`);
      }
      const mend = await losing({ input: "tcp dport >= 8000" });
      for (const [at, { size, verb }] of all.entries())
        await server(`${verb}(${at}, ${size})`, `close(${at})`);

      const stages = await move(how);
      await mend();

      const { CLOSED, FIN_ACKNOWLEDGED, FIN_SENT } = OwnerlessStage;
      expect(stages).toHaveLength(all.length);
      expect(stages).toEqual(expect.arrayContaining([CLOSED, FIN_SENT, FIN_ACKNOWLEDGED]));
      for (const [at, { size }] of all.entries())
        expect(await client(`read_all(${at})`)).toBe(`${size} right bytes, end`);
      await client(...all.map((_, at) => `close(${at})`));
      const left = () =>
        kernel()
          .list(wire.path(wire.away))
          .filter(({ state }) => state !== TcpState.timeWait);
      await expect.poll(left, { timeout: 10_000 }).toEqual([]);
    },
  );

  for (const bufferBytes of [0, 2_000, 1_000_000])
    arrivingTest(
      `connections that wait to be accepted keep their order, bytes and endings (buffer ${bufferBytes})`,
      async () => {
        const [server, next, client] = [wire.inside, wire.away, wire.far].map(socketProgram) as [
          Program,
          Program,
          Program,
        ];
        const all = [0, 1, 40_001, 2_500_000].flatMap((size) =>
          ["", "end", "reset"].map((ending) => ({ size, ending })),
        );
        const fitting = all.filter(
          ({ ending, size }) => ending !== "reset" || size < (bufferBytes || 100_000) / 2,
        );
        // The queue is full: the kernel takes one more than the backlog.
        for (const one of [server, next]) await one(`listen(5000, ${fitting.length - 1}, ${bufferBytes})`);
        for (const [at, { ending, size }] of fitting.entries()) {
          await client(`connect(${at}, "${address}", 5000, ${7_000 + at})`, `write(${at}, ${size})`);
          if (ending === "reset") await expect.poll(() => unreadAt(7_000 + at)).toBe(size);
          if (ending !== "") await client(`${ending}(${at})`);
        }

        const [pid = 0, descriptor = 0] = (await next("[os.getpid(), held[5000].fileno()]")) as number[];
        using listener = new InetSocket(takeDescriptor(pid, descriptor));
        const room = (): Promise<unknown> =>
          next("held[5000].getsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF)");
        const before = await room();
        expect(await move("released", [listener])).toEqual(fitting.map(() => OwnerlessStage.WAITING));
        expect(await room()).toBe(before);

        for (const [at, { ending, size }] of fitting.entries()) {
          expect(await next(`accept(${at}, 5000)`)).toBe(7_000 + at);
          if (ending === "") await client(`end(${at})`);
          const expected = ending === "reset" ? "ConnectionResetError" : "end";
          expect(await next(`read_all(${at})`)).toBe(`${size} right bytes, ${expected}`);
          if (ending === "reset") continue;
          await next(`write(${at}, 100000)`, `close(${at})`);
          expect(await client(`read_all(${at})`)).toBe("100000 right bytes, end");
        }
      },
    );

  arrivingTest("handshakes whose last packets were lost are completed, also beyond the backlog", async () => {
    const [server, next, client] = [wire.inside, wire.away, wire.far].map(socketProgram) as [
      Program,
      Program,
      Program,
    ];
    await Promise.all([server("listen(5000)"), next("listen(5000, 2)")]);
    const mend = await losing({ output: "tcp flags & syn == 0" });
    const ports = [7_000, 7_001, 7_002, 7_003, 7_004];
    for (const port of ports) await client(`connect(${port}, "${address}", 5000, ${port})`);

    expect(await move("late")).toEqual(ports.map(() => OwnerlessStage.HANDSHAKE));
    await mend();

    for (const port of ports) await client(`write(${port}, ${port})`, `end(${port})`);
    for (const _ of ports) {
      const port = String(await next("accept(0, 5000)"));
      expect(await next("read_all(0)")).toBe(`${port} right bytes, end`);
      await next("write(0, 300000)", "close(0)");
      expect(await client(`read_all(${port})`)).toBe("300000 right bytes, end");
    }
  });

  arrivingTest("a carried handshake's connection acknowledges the peer's last FIN", async () => {
    const [server, next, client] = [wire.inside, wire.away, wire.far].map(socketProgram) as [
      Program,
      Program,
      Program,
    ];
    await Promise.all([server("listen(5000)"), next("listen(5000)")]);
    const mend = await losing({ output: "tcp flags & syn == 0" });
    // Half of all clocks are ahead of any other, so one connection could pass by chance.
    const ports = Array.from({ length: 12 }, (_, at) => 7_000 + at);
    for (const port of ports) await client(`connect(${port}, "${address}", 5000, ${port})`);
    await move();
    await mend();

    for (const port of ports) await client(`write(${port}, 1)`);
    for (const _ of ports) await next("accept(0, 5000)", "len(held[0].recv(1))", "close(0)");
    for (const port of ports) await client(`read_all(${port})`, `end(${port})`);
    const closing = () =>
      kernel()
        .list(wire.path(wire.far))
        .filter(({ state }) => state === TcpState.lastAck);
    await expect.poll(() => closing().length, { timeout: 10_000 }).toBe(0);
  });
});

test("both ways to list sockets agree on who waits for whom", async () => {
  const [server, client] = [socketProgram(wire.inside), socketProgram(wire.far)];
  await server("listen(5000)");
  const ports = {
    silent: 7_000,
    answered: 7_001,
    asked: 7_002,
    stalled: 7_003,
    closed: 7_004,
    waiting: 7_005,
  };
  for (const port of Object.values(ports)) {
    await client(`connect(${port}, "${ADDRESS}", 5000, ${port}, 4096)`);
    if (port !== ports.waiting) await server(`accept(${port}, 5000)`);
  }
  for (const port of [ports.answered, ports.asked]) {
    await client(`write(${port}, 10)`);
    await server(`len(held[${port}].recv(10))`);
  }
  await server(
    `write(${ports.answered}, 10)`,
    `write(${ports.stalled}, 99999)`,
    `write(${ports.closed}, 99999)`,
  );
  await server(`close(${ports.closed})`);

  using queues = SocketQueues.openIn(wire.path(wire.inside));
  for (const list of [() => kernel().list(wire.path(wire.inside)), () => [...queues.tcpSockets()]]) {
    const peersOf = (isSo: (socket: TcpSocket) => boolean): number[] =>
      list()
        .flatMap((socket) => (socket.peerPort !== 0 && isSo(socket) ? socket.ends().peerPort : []))
        .sort((a, b) => a - b);
    await expect.poll(() => peersOf((one) => one.isOwned && one.isSending)).toEqual([ports.stalled]);
    expect(peersOf((one) => one.isOwned && one.hasPeerSpokenLast)).toEqual([ports.asked]);
    expect(peersOf(isUnfinished)).toEqual([ports.closed, ports.waiting]);
  }
});

type Program = ReturnType<typeof socketProgram>;

function unreadAt(port: number): number | undefined {
  const all = kernel().ownerless(kernel().list(wire.path(wire.inside)));
  return all.find(({ ends }) => ends?.peerPort === port)?.unread.byteLength;
}

test.each([
  ["an address that is not the container's", [10, 80, 0, 77], /bind/],
  ["a damaged address", [10, 80, 0], /damaged/],
])("a dump with a connection at %s is refused", (_, own, reason) => {
  using folder = mkdtempDisposableSync(`${tmpdir()}/godwit-connections-`);
  const ends = {
    ownAddress: Buffer.from(own),
    ownPort: 80,
    peerAddress: Buffer.from([10, 80, 0, 1]),
    peerPort: 81,
  };
  using connections = new CarriedConnections(folder.path, wire.path(wire.away), logger);
  const failed = { inode: 1, ends, isUdp: true, errno: 111, sendSequence: 0, hasPeerFin: false };
  expect(() => connections.restore({ ...NONE, failedSockets: [failed] }, [], true)).toThrow(reason);
  addCarried(folder.path, {
    connections: [OwnerlessConnection.fromPartial({ ends, stage: OwnerlessStage.CLOSED })],
  });
  expect(() => connections.restore(NONE, [], true)).toThrow(reason);
});
