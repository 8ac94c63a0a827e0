import { expect, test } from "vitest";

import { TCP_ACK, TcpState } from "../../shared/linux/kernel-constants.ts";
import { hasUndelivered, keyOf, type Known, openRequestsOf, upgradeIn } from "./open-requests.ts";
import { tcpPacket } from "./packets.ts";
import type { TcpSocket } from "./tcp-socket.ts";

const [OWN, CLIENT, PROXY, LOOPBACK] = [2, 3, 4, 0].map((last) =>
  Buffer.from(last === 0 ? [127, 0, 0, 1] : [10, 80, 0, last]),
) as [Buffer, Buffer, Buffer, Buffer];

function socket({ peer = CLIENT, ...fields }: Partial<TcpSocket> & { peer?: Buffer } = {}): TcpSocket {
  const { ownPort = 80, peerPort = 40_000 } = fields;
  return {
    ...{ state: TcpState.established, isOwned: true, ownPort, peerPort, segmentsSent: 3 },
    ...{
      hasUnread: false,
      isSending: false,
      hasPeerSpokenLast: false,
      isOpeningFast: false,
      hasUrgent: false,
    },
    ends: () => ({ ownAddress: OWN, ownPort, peerAddress: peer, peerPort }),
    ...fields,
  };
}

const KEY = keyOf(socket());
const asked = { hasPeerSpokenLast: true };
const listener = socket({ state: TcpState.listening, ownPort: 50_051, peerPort: 0 });

test.each<[string, TcpSocket, Partial<Known>, boolean]>([
  ["an answered request", socket(), {}, false],
  ["a request without an answer", socket(asked), {}, true],
  ["one whose client has closed its side", socket({ ...asked, state: TcpState.closeWait }), {}, true],
  ["one that the program has not read", socket({ hasUnread: true }), {}, true],
  ["one to a listener on a high port", socket({ ...asked, ownPort: 50_051 }), {}, true],
  ["one that was open before", socket(), { open: new Map([[KEY, 3]]) }, true],
  ["one that has been answered since", socket(), { open: new Map([[KEY, 2]]) }, false],
  ["one after the container has closed its side", socket({ ...asked, state: TcpState.finWait2 }), {}, false],
  ["the answer to the container's own request", socket({ ...asked, ownPort: 45_000 }), {}, false],
  ["a request inside the container", socket({ ...asked, peer: LOOPBACK }), {}, false],
  ["half an answer to the proxy", socket({ peer: PROXY }), {}, true],
  ["a silent WebSocket of the proxy", socket({ peer: PROXY }), { upgraded: new Set([KEY]) }, false],
])("%s", (_, one, known, isOpen) => {
  const open = openRequestsOf([listener, one], { open: new Map(), upgraded: new Set(), ...known }, PROXY);
  expect([...open.keys()]).toEqual(isOpen ? [keyOf(one)] : []);
});

test.each<[string, TcpSocket, boolean]>([
  ["an idle connection", socket(), false],
  ["unacknowledged bytes", socket({ isSending: true }), true],
  ["unacknowledged bytes inside the container", socket({ isSending: true, peer: LOOPBACK }), false],
  ["a closed connection with bytes to send", socket({ isOwned: false, state: TcpState.finWait1 }), true],
  ["a connection that is not accepted yet", socket({ isOwned: false }), true],
  [
    "a closed connection that has delivered everything",
    socket({ isOwned: false, state: TcpState.finWait2 }),
    false,
  ],
])("undelivered: %s", (_, one, is) => {
  expect(hasUndelivered([listener, one])).toBe(is);
});

test("only the answer that switches protocols makes a WebSocket", () => {
  const frameWith = (text: string): Buffer => {
    const way = { from: OWN, fromPort: 80, to: PROXY, toPort: 40_000 };
    const packet = tcpPacket(way, {
      sequence: 1,
      acknowledged: 1,
      flags: TCP_ACK,
      window: 1,
      data: Buffer.from(text),
    });
    return Buffer.concat([Buffer.alloc(12), Buffer.from([8, 0]), packet]);
  };
  expect(upgradeIn(frameWith("HTTP/1.1 101 Switching Protocols\r\n"))).toBe(KEY);
  expect(upgradeIn(frameWith("HTTP/1.1 200 OK\r\n"))).toBeUndefined();
  expect(upgradeIn(frameWith(""))).toBeUndefined();
});
