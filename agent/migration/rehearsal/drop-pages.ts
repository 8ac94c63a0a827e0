/** Serves CRIU's page socket during a rehearsal, and discards the memory. */

import { pageServerHeader } from "../../criu/page-server.ts";
import { hearDump, takeDumpBuffers } from "../pages/dump-listener.ts";
import { processOf } from "../../model/address-space.ts";

/**
 * Tells CRIU that the private memory of each process has been sent before. Whatever CRIU still sends, mainly
 * shared memory, is discarded. Returns the numbers of pages.
 */
export async function dropPages(
  descriptor: number,
  criuVersion: string,
): Promise<Record<"leftOut" | "sent", number>> {
  const buffers = takeDumpBuffers();
  const counts = { leftOut: 0, sent: 0 };
  await hearDump({ descriptor, header: pageServerHeader(criuVersion), isSentAhead: () => false }, buffers, {
    opened: (space) => processOf(space) !== undefined,
    take: ({ offset, pages }) => void (counts[offset === undefined ? "leftOut" : "sent"] += pages),
    flush: () => Promise.resolve(),
  });
  return counts;
}
