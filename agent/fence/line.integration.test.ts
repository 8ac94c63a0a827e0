import { randomBytes } from "node:crypto";
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";

import { expect, test } from "vitest";

import { until } from "../../test/support/until.ts";
import { generateIdentity, type StreamIdentity } from "../stream/identity.ts";
import type { ListVersion } from "./lease.ts";
import { LeaseLine, type LeasePeer } from "./line.ts";
import { newNumber, PACKET_BYTES, PairSeal } from "./packet.ts";

const CLEARED: ListVersion = { epoch: 7, version: 2 ** 40 };
const logger = { info: () => undefined, warn: () => undefined };

/** Finds a port that is free on the loopback addresses of this test. */
async function freePort(): Promise<number> {
  const socket = createSocket("udp4");
  socket.bind(0, "0.0.0.0");
  await once(socket, "listening");
  const { port } = socket.address();
  await new Promise<void>((resolve) => socket.close(resolve));
  return port;
}

class Host implements Disposable {
  readonly line: LeaseLine;
  readonly vouched: string[] = [];
  readonly withheld = new Set<string>();
  readonly asked: { readonly node: string; readonly clearedBy: ListVersion | undefined }[] = [];

  constructor(identity: StreamIdentity, address: string, port: number) {
    this.line = new LeaseLine({
      identity,
      address,
      port,
      vouchesFor: (node, clearedBy) => {
        this.asked.push({ node, clearedBy });
        return !this.withheld.has(node);
      },
      vouched: (round, voter) => this.vouched.push(`${round} ${voter}`),
      logger,
    });
  }
  [Symbol.dispose](): void {
    this.line[Symbol.dispose]();
  }
}

const peer = (node: string, address: string, port: number, { publicKey }: StreamIdentity): LeasePeer => ({
  node,
  address,
  port,
  key: publicKey,
});

test("a host vouches for another one that asks, unless it withholds it", async () => {
  const port = await freePort();
  const keys = [generateIdentity(), generateIdentity(), generateIdentity()] as const;
  const peers = keys.map((key, at) => peer(`n${at + 1}`, `127.0.2.${at + 1}`, port, key));
  using a = new Host(keys[0], "127.0.2.1", port);
  using b = new Host(keys[1], "127.0.2.2", port);
  using c = new Host(keys[2], "127.0.2.3", port);
  for (const host of [a, b, c]) {
    host.line.setPeers(peers);
    await host.line.settled;
    expect(host.line.isOpen).toBe(true);
  }
  a.line.ask({ round: 1, voters: ["n2", "n3"], clearedBy: CLEARED });
  await until("both to vouch", () => a.vouched.length === 2);
  expect(a.vouched.toSorted()).toEqual(["1 n2", "1 n3"]);
  b.withheld.add("n1");
  a.line.ask({ round: 2, voters: ["n2", "n3"], clearedBy: CLEARED });
  await until("both to be asked again", () => b.asked.length === 2 && a.vouched.length === 3);
  expect(a.vouched[2]).toBe("2 n3");
  expect(b.asked).toEqual(Array(2).fill({ node: "n1", clearedBy: CLEARED }));
});

/** A host whose packets the test makes and reads itself. */
async function rawHost(address: string, port: number): Promise<{ socket: Socket; packets: Buffer[] }> {
  const socket = createSocket("udp4");
  const packets: Buffer[] = [];
  socket.on("message", (packet) => packets.push(packet));
  socket.bind(port, address);
  await once(socket, "listening");
  return { socket, packets };
}

test("a packet that is forged, damaged or from another address is ignored and gets no answer", async () => {
  const port = await freePort();
  const [own, other, stranger] = [generateIdentity(), generateIdentity(), generateIdentity()];
  using host = new Host(own, "127.0.3.1", port);
  host.line.setPeers([peer("n2", "127.0.3.2", port, other)]);
  await host.line.settled;
  const n2 = await rawHost("127.0.3.2", port);
  const elsewhere = await rawHost("127.0.3.9", port);
  try {
    const send = (packet: Uint8Array, from = n2): void => from.socket.send(packet, port, "127.0.3.1");
    const seal = new PairSeal(other, own.publicKey);
    host.line.ask({ round: 1, voters: ["n2"], clearedBy: CLEARED });
    await until("the question", () => n2.packets.length === 1);
    const question = seal.open(n2.packets[0] ?? Buffer.alloc(0));
    if (question?.kind !== "question") throw new Error("the question cannot be opened");
    const answer = seal.seal({ kind: "answer", number: question.number, vouches: true });
    expect(answer.length).toBe(n2.packets[0]?.length);

    // Packets to be ignored: sealed with another key under n2's mark, with another question's number,
    // damaged, of a wrong size, and the host's own question sent back.
    const forged = new PairSeal(stranger, own.publicKey).seal({
      kind: "answer",
      number: question.number,
      vouches: true,
    });
    answer.copy(forged, 0, 0, 12);
    send(forged);
    send(seal.seal({ kind: "answer", number: newNumber(), vouches: true }));
    for (let at = 0; at < answer.length; at += 1) {
      const damaged = Buffer.from(answer);
      damaged[at] = (damaged[at] ?? 0) ^ 1;
      send(damaged);
    }
    for (const length of [0, 1, 12, PACKET_BYTES - 1]) send(answer.subarray(0, length));
    send(Buffer.concat([answer, Buffer.alloc(1)]));
    send(Buffer.concat([answer, randomBytes(60_000)]));
    send(n2.packets[0] ?? Buffer.alloc(0));
    send(
      new PairSeal(stranger, own.publicKey).seal({
        kind: "question",
        number: newNumber(),
        clearedBy: CLEARED,
      }),
    );
    // These packets are right, but come from another address.
    send(answer, elsewhere);
    send(seal.seal({ kind: "question", number: newNumber(), clearedBy: CLEARED }), elsewhere);

    // A valid question is answered after all the others, so those have been read by then.
    const asked = newNumber();
    send(seal.seal({ kind: "question", number: asked, clearedBy: CLEARED }));
    await until("the answer to a good question", () => n2.packets.length === 2);
    expect(seal.open(n2.packets[1] ?? Buffer.alloc(0))).toEqual({
      kind: "answer",
      number: asked,
      vouches: true,
      isLong: true,
    });
    expect([host.vouched, host.asked, elsewhere.packets]).toEqual([
      [],
      [{ node: "n2", clearedBy: CLEARED }],
      [],
    ]);

    send(answer);
    await until("the good answer", () => host.vouched.length === 1);
    // A recorded answer that is sent again only repeats the same voter's vouch for the same round.
    host.line.ask({ round: 2, voters: ["n2"], clearedBy: CLEARED });
    send(answer);
    await until("the answer once more", () => host.vouched.length === 2);
    expect(host.vouched).toEqual(["1 n2", "1 n2"]);
  } finally {
    n2.socket.close();
    elsewhere.socket.close();
  }
});

test("a port that is in use is bound as soon as it is free", async () => {
  const port = await freePort();
  const other = await rawHost("127.0.4.1", port);
  using host = new Host(generateIdentity(), "127.0.4.1", port);
  await host.line.settled;
  expect(host.line.isOpen).toBe(false);
  other.socket.close();
  await until("the port", () => host.line.isOpen);
});
