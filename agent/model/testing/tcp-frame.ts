/** Makes frames for tests. */

/** Returns a frame from 10.80.0.1:40000 to 10.80.0.9:80, or its reply. The checksums are missing. */
export function tcpFrame({
  dataBytes = 0,
  flags = 0x10,
  fromPort = 40_000,
  isReply = false,
  sequence = 0,
}): Buffer {
  const frame = Buffer.alloc(54 + dataBytes);
  frame.set([0x08, 0, 0x45], 12);
  frame.writeUInt16BE(40 + dataBytes, 16);
  frame.writeUInt8(6, 23);
  frame.set([10, 80, 0, 1], isReply ? 30 : 26);
  frame.set([10, 80, 0, 9], isReply ? 26 : 30);
  frame.writeUInt16BE(fromPort, isReply ? 36 : 34);
  frame.writeUInt16BE(80, isReply ? 34 : 36);
  frame.writeUInt32BE(sequence, 38);
  frame.set([5 << 4, flags], 46);
  return frame;
}
