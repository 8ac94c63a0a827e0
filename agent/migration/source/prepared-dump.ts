/**
 * A CRIU process that waits for the command to dump, and the socket to which it will write memory. It is
 * started while the container still runs, because its start takes longer than the freeze.
 */

import { closeSync } from "node:fs";

import { CriuSession } from "../../criu/criu-session.ts";
import type { AgentContext } from "../../agent-context.ts";
import { openStreamPair } from "../../native/sockets.ts";

/** How much CRIU may write to the socket before it is read. */
const PAGE_SOCKET_BYTES = 8 * 1024 * 1024;

export class PreparedDump implements AsyncDisposable {
  readonly session: CriuSession;
  readonly pageSocket: number;

  private constructor(session: CriuSession, pageSocket: number) {
    this.session = session;
    this.pageSocket = pageSocket;
  }

  static async start(
    {
      criuPath,
      criuCorrections,
      writeTracking,
    }: Pick<AgentContext, "criuPath" | "criuCorrections" | "writeTracking">,
    initPid: number,
  ): Promise<PreparedDump> {
    const trackingLibrary = writeTracking.kind === "write-protect" ? writeTracking.criuLibrary : undefined;
    const [pageSocket, criusEnd] = openStreamPair(PAGE_SOCKET_BYTES);
    using opened = new DisposableStack();
    opened.defer(() => closeSync(pageSocket));
    try {
      const session = await CriuSession.start({
        criuPath,
        inherit: [criusEnd],
        trackingLibrary,
        correctionsLibrary: criuCorrections,
        containerRoot: `/proc/${initPid}/root`,
      });
      opened.move();
      return new PreparedDump(session, pageSocket);
    } finally {
      closeSync(criusEnd);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    try {
      await this.session[Symbol.asyncDispose]();
    } finally {
      closeSync(this.pageSocket);
    }
  }
}
