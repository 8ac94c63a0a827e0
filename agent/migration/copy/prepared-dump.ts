/**
 * A CRIU process that waits for the command to dump, and the socket to which it will write memory. It is
 * started while the container still runs, because its start takes longer than the freeze.
 */

import { closeSync } from "node:fs";

import { attemptAll } from "../../../shared/attempt-all.ts";
import { CriuSession } from "../../criu/criu-session.ts";
import { makeParentImage } from "../../criu/dump-files/parent-image.ts";
import type { MigrationHost } from "../migration-host.ts";
import { openStreamPair } from "../../native/sockets.ts";
import { GodwitError } from "../../../shared/error.ts";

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
    { config, criuFault, criuPath }: Pick<MigrationHost, "config" | "criuFault" | "criuPath">,
    initPid: number,
    imagesDir: string,
  ): Promise<PreparedDump> {
    if (criuFault !== "")
      throw new GodwitError("refused", `the CRIU of this host cannot be used: ${criuFault}`);
    makeParentImage(imagesDir);
    const [pageSocket, criusEnd] = openStreamPair(PAGE_SOCKET_BYTES);
    using opened = new DisposableStack();
    opened.defer(() => closeSync(pageSocket));
    try {
      const session = await CriuSession.start({
        criuPath,
        inherit: [criusEnd],
        plan: {
          imagesDir,
          without: config.withoutShortcuts,
          entries: [{ kind: "dump", text: `/proc/${initPid}/root` }],
        },
      });
      opened.move();
      return new PreparedDump(session, pageSocket);
    } finally {
      closeSync(criusEnd);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await attemptAll([() => this.session[Symbol.asyncDispose](), () => closeSync(this.pageSocket)]);
  }
}
