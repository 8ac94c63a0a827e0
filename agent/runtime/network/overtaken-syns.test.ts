import { expect, test, vi } from "vitest";

import { ETHERTYPE_IPV4, TCP_ACK, TCP_SYN, TcpState } from "../../../shared/linux/kernel-constants.ts";
import { ETHERNET_BYTES } from "../../model/frames.ts";
import { tcpPacket } from "../../model/packets.ts";
import { VNET_HEADER_BYTES } from "../../native/packet-socket.ts";
import { unlessOvertaken } from "./overtaken-syns.ts";

function held(fromPort: number, flags: number): Buffer {
  const head = Buffer.alloc(VNET_HEADER_BYTES + ETHERNET_BYTES);
  head.writeUInt16BE(ETHERTYPE_IPV4, head.byteLength - 2);
  const way = { from: Buffer.of(10, 0, 0, 1), to: Buffer.of(10, 0, 0, 2), fromPort, toPort: 80 };
  return Buffer.concat([head, tcpPacket(way, { sequence: 1, acknowledged: 0, flags, window: 1 })]);
}

test("a late delivery leaves out the SYNs of open connections, and a quick one lists no sockets", () => {
  const sockets = vi.fn<Parameters<typeof unlessOvertaken>[0]>(() => [
    { ownPort: 80, peerPort: 1, state: TcpState.closeWait },
    { ownPort: 80, peerPort: 2, state: TcpState.synReceived },
  ]);
  let nowMs = 0;
  const isWanted = unlessOvertaken(sockets, () => nowMs);
  const packets = [held(1, TCP_SYN), held(1, TCP_ACK), held(2, TCP_SYN), held(3, TCP_SYN)];
  expect(packets.map(isWanted)).toEqual([true, true, true, true]);
  expect(sockets).not.toHaveBeenCalled();
  nowMs = 300;
  expect(packets.map(isWanted)).toEqual([false, true, true, true]);
  expect(sockets).toHaveBeenCalledOnce();
});
