/** Asks the shim how a container's init process has ended. */

import { setTimeout as delay } from "node:timers/promises";

const ASK_AGAIN_MS = 20;
const MAX_QUESTIONS = 50;

interface Watched {
  readonly container: string;
  readonly initPid?: number | undefined;
  readonly exit?: { readonly code: number } | undefined;
}

/**
 * Returns the exit code of a dead process, or undefined if the shim does not know it. The agent can see that
 * the process is dead before the shim has reaped it, so this waits up to a second while the shim watches it.
 */
export async function exitCodeFrom(
  shim: { status(): Promise<readonly Watched[]> },
  id: string,
  initPid: number,
): Promise<number | undefined> {
  for (let asked = 0; asked < MAX_QUESTIONS; asked += 1) {
    const watched = (await shim.status()).find(({ container }) => container === id);
    if (watched?.initPid !== initPid) return undefined;
    if (watched.exit !== undefined) return watched.exit.code;
    await delay(ASK_AGAIN_MS);
  }
  return undefined;
}
