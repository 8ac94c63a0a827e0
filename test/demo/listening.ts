/** Lets clients that never reconnect wait for their server: a container runs before its program listens. */

import { once } from "node:events";
import { connect } from "node:net";
import { setTimeout as delay } from "node:timers/promises";

const PATIENCE_MS = 60_000;

export async function untilListening(host: string, port: number): Promise<void> {
  const signal = AbortSignal.timeout(PATIENCE_MS);
  for (;;) {
    const socket = connect({ host, port });
    try {
      await once(socket, "connect", { signal });
      return;
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== "ECONNREFUSED") throw error;
      await delay(100);
    } finally {
      socket.destroy();
    }
  }
}
