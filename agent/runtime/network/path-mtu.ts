/** Finds the path MTU to another host by probing, which also works where larger packets are dropped silently. */

import { runCommand } from "../../../shared/programs/command.ts";

/** Every IPv4 path carries this much. */
const SMALLEST_BYTES = 576;
const PING_HEADER_BYTES = 28;

/** Whether a packet of this size gets there and back. */
export type Probe = (bytes: number) => Promise<boolean>;

/** Tries five times within a second. */
export const pinging =
  (from: string, to: string): Probe =>
  async (bytes) => {
    const size = String(bytes - PING_HEADER_BYTES);
    const words = ["-nq", "-c", "1", "-i", "0.2", "-w", "1", "-M", "do", "-s", size, "-I", from, to];
    return (await runCommand("ping", words)).code === 0;
  };

/**
 * Returns undefined if the host does not answer at all.
 * @param likely a size to try before searching, because each probe that fails takes a second
 */
export async function findPathMtu(passes: Probe, most: number, likely: number): Promise<number | undefined> {
  if (await passes(most)) return most;
  if (!(await passes(SMALLEST_BYTES))) return undefined;
  let [good, bad] = [SMALLEST_BYTES, most];
  const tryOut = async (bytes: number): Promise<void> => {
    if (bytes <= good || bytes >= bad) return;
    if (await passes(bytes)) good = bytes;
    else bad = bytes;
  };
  await tryOut(likely);
  await tryOut(likely + 1);
  while (bad - good > 1) await tryOut((good + bad) >> 1);
  // The first probe may have been lost for another reason, such as a host that was just starting.
  return bad === most && (await passes(most)) ? most : good;
}
