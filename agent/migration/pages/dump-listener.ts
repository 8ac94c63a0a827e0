/** Reads what CRIU says on its page socket: which pages a frozen container has, and the content of some of them. */

import { GodwitError } from "../../../shared/error.ts";
import { type PageSegment, type PageServerHeader, PageStreamParser } from "../../criu/page-server.ts";
import { segmentOf } from "../../model/address-space.ts";
import { PAGE_BYTES } from "../../model/page-size.ts";
import { receiveInto, sendPacket } from "../../native/sockets.ts";
import { BUFFER_BYTES, type PageBuffer, pageBuffers } from "./page-copier.ts";

/** Answers that tell CRIU which content of an address space to leave out. They match agent/c/criu/corrections/tracking.c. */
const LeftOut = { nothing: 0, privatePages: 1, segment: 2 } as const;

export interface DumpListener {
  /** Called when CRIU begins with an address space. Returns whether it is a process whose pages the agent reads itself. */
  opened(space: string): boolean;
  take(segment: PageSegment, buffer: PageBuffer): void;
  /** Called before the buffer is used again. */
  flush(buffer: PageBuffer): Promise<void>;
}

/** One buffer is filled while the pages of the other are processed. Take them before the freeze. */
export const takeDumpBuffers = () => [pageBuffers.take(), pageBuffers.take()] as const;

export interface DumpSocket {
  /** The socket that CRIU writes to. */
  readonly descriptor: number;
  readonly header: PageServerHeader;
  /** Tells whether CRIU may leave out the content of a segment of shared memory. */
  readonly isSentAhead: (inode: number) => boolean;
}

/** Reads from CRIU's page socket until CRIU has finished, and then gives the buffers back. */
export async function hearDump(
  { descriptor, header, isSentAhead }: DumpSocket,
  buffers: readonly [PageBuffer, PageBuffer],
  listener: DumpListener,
): Promise<void> {
  const parser = new PageStreamParser(header, PAGE_BYTES);
  const seen = new Set<string>();
  let [filling, hashing] = buffers;
  let filled = await receive(descriptor, filling, 0);
  for (;;) {
    [filling, hashing] = [hashing, filling];
    const { opened, segments, consumed, finished } = parser.parse(hashing.bytes, filled);
    for (const space of opened) {
      // CRIU would mix up the pages of two address spaces with the same name.
      if (seen.has(space))
        throw new GodwitError(
          "refused",
          "a System V segment has the same number as other shared memory, and CRIU cannot tell them apart; restart the container",
        );
      seen.add(space);
      const inode = segmentOf(space);
      const ofProcess = listener.opened(space) ? LeftOut.privatePages : LeftOut.nothing;
      const isSent = inode !== undefined && isSentAhead(inode);
      // CRIU waits for this byte.
      sendPacket(descriptor, Uint8Array.of(isSent ? LeftOut.segment : ofProcess));
    }
    const rest = filled - consumed;
    hashing.bytes.copy(filling.bytes, 0, consumed, filled);
    const more = finished ? undefined : receive(descriptor, filling, rest);
    more?.catch(() => undefined); // awaited below, unless something else fails first
    for (const segment of segments) listener.take(segment, hashing);
    await listener.flush(hashing);
    if (more === undefined) break;
    filled = await more;
  }
  sendPacket(descriptor, new Uint8Array(4));
  // After a failure the buffers are not given back, because a thread might still be receiving into one.
  for (const buffer of buffers) pageBuffers.giveBack(buffer);
}

/** Returns how many bytes the buffer holds afterwards. */
async function receive(descriptor: number, buffer: PageBuffer, filled: number): Promise<number> {
  const received = await receiveInto(descriptor, buffer.address + filled, BUFFER_BYTES - filled);
  if (received === 0)
    throw new GodwitError("internal", "CRIU closed its page socket before the dump was complete");
  return filled + received;
}
