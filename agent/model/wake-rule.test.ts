import fc from "fast-check";
import { expect, test } from "vitest";

import { announcementOf, announcementOf6 } from "./addresses.ts";
import { tcpFrame } from "./testing/tcp-frame.ts";
import { connectionKey, type SleepingConnection, type Verdict, verdictOn } from "./wake-rule.ts";

const [FIN, SYN, RST, ACK] = [0x01, 0x02, 0x04, 0x10];
const MAC = "02:57:0a:50:00:01";
const QUIET = {
  peer: "0a500001",
  peerPort: 40_000,
  port: 80,
  nextSequence: 1_000,
  window: 502,
  isSending: false,
};

const judge = (frame: Buffer, connection: SleepingConnection = QUIET): Verdict =>
  verdictOn(frame, (key) => (key === connectionKey(connection) ? connection : undefined));

function withBytes(changes: Record<number, number>): Buffer {
  const frame = tcpFrame({});
  for (const [at, value] of Object.entries(changes)) frame.writeUInt8(value, Number(at));
  return frame;
}

test.each<[string, Buffer, Verdict["kind"]]>([
  ["a new connection", tcpFrame({ fromPort: 1, flags: SYN }), "wake"],
  ["a single byte of data", tcpFrame({ sequence: 1_000, dataBytes: 1 }), "wake"],
  ["data that begins with an old byte", tcpFrame({ sequence: 999, dataBytes: 2 }), "wake"],
  ["the end of a connection", tcpFrame({ sequence: 1_000, flags: FIN | ACK }), "wake"],
  ["the reset of a connection", tcpFrame({ sequence: 1_000, flags: RST }), "wake"],
  ["the reset of an unknown connection", tcpFrame({ fromPort: 1, flags: RST }), "ignore"],
  ["a probe on an unknown connection", tcpFrame({ fromPort: 1, sequence: 999 }), "wake"],
  ["a keepalive probe", tcpFrame({ sequence: 999 }), "answer"],
  ["a keepalive probe with one byte", tcpFrame({ sequence: 999, dataBytes: 1 }), "answer"],
  ["a padded keepalive probe", Buffer.concat([tcpFrame({ sequence: 999 }), Buffer.alloc(6)]), "answer"],
  ["a bare ACK", tcpFrame({ sequence: 1_000 }), "ignore"],
  ["a bare ACK after lost data", tcpFrame({ sequence: 1_001 }), "wake"],
  ["a datagram", withBytes({ 23: 17 }), "wake"],
  ["a later fragment", withBytes({ 21: 1 }), "wake"],
  ["a ping", withBytes({ 23: 1, 34: 8 }), "wake"],
  ["an ICMP error", withBytes({ 23: 1, 34: 3 }), "ignore"],
  ["ARP", announcementOf("10.80.0.1", MAC), "ignore"],
  ["NDP", announcementOf6("fd00::1", MAC), "ignore"],
])("%s", (_, frame, kind) => {
  expect(judge(frame).kind).toBe(kind);
});

test("a bare ACK wakes a container that has more to send", () => {
  expect(judge(tcpFrame({ sequence: 1_000 }), { ...QUIET, isSending: true }).kind).toBe("wake");
});

test("the answer to a probe acknowledges what the container has, also where sequence numbers wrap", () => {
  const verdict = judge(tcpFrame({ sequence: 2 ** 32 - 1 }), { ...QUIET, nextSequence: 0 });
  expect(verdict.kind === "answer" && verdict.frame.toString("hex", 14)).toBe(
    "4500002800004000400626270a5000090a500001" + "00509c400000000000000000501001f6fca40000",
  );
});

test("no frame makes it throw", () => {
  const changes = fc.array(fc.tuple(fc.nat(73), fc.nat(255)), { maxLength: 8 });
  fc.assert(
    fc.property(changes, fc.nat(74), (bytes, length) => {
      const frame = tcpFrame({ sequence: 999, dataBytes: 20 });
      for (const [at, value] of bytes) frame.writeUInt8(value, at);
      judge(frame.subarray(0, length));
    }),
  );
});
